//! Tests `doctor` on the server logs of real nodes in their common layouts, and `explain`.

use std::fs;

use krabka_format_formatter::Code;
use krabka_format_tests::command_line::terminal_output;
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::kept_logs::{SavedLogs, codes};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, cases_in, golden, schema};
use serde_json::{Value, json};

/// The logs of `kept-logs.tar.gz` are named `SCENARIO.EXPECTED-CODE`.
pub(crate) const OTHER_NODE: &str = "other-node.node-id-mismatch";
const LOST_FOUND: &str = "lost-found.lost-and-found";
pub(crate) const WAITING: &str = "controller-down.controller-unreachable";
pub(crate) const HEALTHY: &str = "first-of-three.healthy";

const LOG_SETS: [&str; 3] = ["processes-3.5.2", "processes-3.9.1", "processes-4.4.0"];

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases!(
        suite,
        [
            log_names_the_cause_from_a_file_and_a_pipe,
            log_shows_no_secret_and_no_control_character
        ]
    );
    cases_in!(
        suite,
        &[Form::Native],
        "the other forms have the same reader",
        [
            slow_logs_of_real_nodes_get_their_causes,
            log_is_read_in_each_layout,
            reports_the_root_cause_of_a_failed_log_directory,
            diagnoses_the_last_start_in_a_log,
            log_of_several_services_fits_a_screen,
            log_that_is_cut_short_gets_no_false_cause,
            ignores_errors_that_the_node_survived,
            distinguishes_logs_from_configurations_and_directories,
            explain_prints_the_row_of_each_code
        ]
    )
}

fn unpack(context: &Context) {
    golden::unpack("kept-logs.tar.gz", context.dir());
}

/// Returns a log of Kafka 4.4.0.
pub(crate) fn read_log(context: &Context, name: &str) -> String {
    if !context.dir().join(LOG_SETS[2]).exists() {
        unpack(context);
    }
    fs::read_to_string(context.path(&format!("{}/{name}.log", LOG_SETS[2]))).unwrap()
}

pub(crate) fn pipe_to_doctor(context: &Context, log: impl Into<Vec<u8>>) -> Run {
    context.invocation(&["doctor", "-"]).stdin(log).run()
}

/// Pipes a log to `doctor --json`, and checks the schema and the exit code.
pub(crate) fn diagnose(context: &Context, log: impl Into<Vec<u8>>) -> Value {
    let invocation = context.invocation(&["doctor", "--json", "-"]);
    let run = invocation.stdin(log).run();
    let answer = serde_json::from_str(&run.stdout).unwrap();
    schema::assert_valid("doctor", &answer);
    run.assert_code(if answer["verdict"] == "unknown" { 4 } else { 3 });
    answer
}

#[track_caller]
pub(crate) fn assert_verdict(answer: &Value, verdict: &str, code: &str) {
    assert!(
        answer["verdict"] == verdict && codes(answer).contains(&code),
        "{answer:#}"
    );
}

#[track_caller]
pub(crate) fn assert_diagnosis(
    context: &Context,
    log: impl Into<Vec<u8>>,
    verdict: &str,
    code: &str,
) {
    assert_verdict(&diagnose(context, log), verdict, code);
}

pub(crate) fn map_lines(log: &str, change: impl Fn(&str) -> String) -> String {
    log.lines().map(|line| change(line) + "\n").collect()
}

fn log_names_the_cause_from_a_file_and_a_pipe(context: &Context) {
    let log = read_log(context, OTHER_NODE);
    context.write("server.log", &log);
    let index = log.lines().position(|line| line.contains("Stored node id"));
    let number = index.unwrap() + 1;
    let invocation = context.invocation(&["doctor", "server.log"]);
    let run = invocation.preopened(context.dir(), ".").run();
    run.assert_code(3)
        .assert_stdout_contains(&format!(
            "Line {number}: java.lang.RuntimeException: Stored node id 2"
        ))
        .assert_stdout_contains("Do not delete meta.properties")
        .assert_stdout_contains("krabka-format explain node-id-mismatch");
    pipe_to_doctor(context, log)
        .assert_code(3)
        .assert_stdout(&run.stdout);
    pipe_to_doctor(context, "").assert_code(4);
}

fn slow_logs_of_real_nodes_get_their_causes(context: &Context) {
    unpack(context);
    for log_set in SavedLogs(context.dir().into()).paths() {
        let score = SavedLogs(log_set).score();
        assert!(score.failed > 0);
        score.assert_acceptable();
    }
}

/// One thread of Kafka says that a log directory has failed, and another says why.
fn reports_the_root_cause_of_a_failed_log_directory(context: &Context) {
    unpack(context);
    let read = |name| fs::read_to_string(context.path(&format!("disks-4.3.1/{name}.log"))).unwrap();
    let cause_after = read("states-foreign-log-in-partition.foreign-name");
    let cause_before = read("more-partition-is-file.not-a-directory");
    assert_diagnosis(context, &*cause_after, "fails", "foreign-name");
    assert_diagnosis(context, &*cause_before, "fails", "not-a-directory");

    // An error of the shutdown explains nothing.
    let unknown = cause_after.replace("NumberFormatException", "OtherException");
    let late = "ERROR kafka.log.LogManager - java.io.IOException: Not a directory\n";
    assert_diagnosis(context, unknown + late, "fails", "damaged-files");
    // Neither does an error that the node has survived.
    let last_line = cause_before.find("Shutdown broker because").unwrap();
    let (run, end) = cause_before.split_at(cause_before[..last_line].rfind('\n').unwrap());
    let later = [run, &"\nINFO kafka.log.LogManager - idle".repeat(3000), end].concat();
    assert_diagnosis(context, later, "fails", "damaged-files");
}

fn log_is_read_in_each_layout(context: &Context) {
    let forms: [fn(&str) -> String; 12] = [
        |line| format!("kafka-1  | {line}"),
        |line| format!("\x1b[36mshop_kafka_1  |\x1b[0m 2026-01-31T12:00:00.123456789Z {line}\r"),
        |line| format!("stack_kafka.1.x2y@host    | {line}"),
        |line| format!("[kafka] | {line}"),
        |line| line.replace(' ', "\u{a0}").replace('\'', "’"),
        |line| format!("[pod/kafka-0/kafka] {line}"),
        |line| format!("2026-01-31T12:00:00.123456789Z stdout F {line}"),
        |line| {
            format!(
                "Jan 31 12:00:00 host kafka-server-start.sh[42]: {}",
                line.replace('\t', "        ")
            )
        },
        |line| format!("2026-01-31T12:00:00+0100 host java[42]: {line}"),
        |line| line.replace(" ERROR ", " \x1b[1;31mERROR\x1b[m "),
        |line| {
            json!({"log": format!("{line}\n"), "stream": "stdout", "time": "2026-01-31T12:00:00Z"})
                .to_string()
        },
        |line| json!({"MESSAGE": line, "_PID": "42", "SYSLOG_IDENTIFIER": "java"}).to_string(),
    ];
    for name in [OTHER_NODE, WAITING, HEALTHY] {
        let log = read_log(context, name);
        let plain = diagnose(context, &*log);
        let utf16 = ["\u{feff}", &log.replace('\n', "\r\n")].concat();
        let utf16: Vec<u8> = utf16.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let changed = forms.map(|form| map_lines(&log, form).into_bytes());
        let reencoded = [utf16, log.replace('\n', "\r").into()];
        for (number, bytes) in changed.into_iter().chain(reencoded).enumerate() {
            assert_eq!(diagnose(context, bytes), plain, "{name}, form {number}");
        }
    }
    let log = read_log(context, OTHER_NODE);
    let trace = &log[log.find("java.lang.RuntimeException").unwrap()..];
    for pasted in [
        trace.into(),
        trace.replace("\n\t", " "),
        trace.replace('\t', ""),
    ] {
        assert_diagnosis(context, pasted, "fails", "node-id-mismatch");
    }
}

fn diagnoses_the_last_start_in_a_log(context: &Context) {
    let [first, second, healthy] =
        [OTHER_NODE, LOST_FOUND, HEALTHY].map(|name| read_log(context, name));
    let first_line = healthy.lines().next().unwrap();
    for (starts, verdict, code) in [
        ([&*first, &second], "fails", "lost-and-found"),
        ([&*healthy, &first], "fails", "node-id-mismatch"),
        ([&*first, &healthy], "unknown", "no-cause-in-log"),
        ([&*first, first_line], "unknown", "node-id-mismatch"),
    ] {
        assert_diagnosis(context, starts.concat(), verdict, code);
    }
    // The start script continued after the format failed.
    let script =
        "===> User\nkafka-storage: error: argument --cluster-id/-t: expected one argument\n";
    let unformatted = read_log(context, "unformatted.not-formatted");
    let input = [script, &unformatted].concat();
    assert_diagnosis(context, input, "fails", "start-script");
    let input = [script, &second].concat();
    assert_diagnosis(context, input, "fails", "lost-and-found");
    let restarted =
        "a  | Unrecognized VM option 'X'\na exited with code 1\na  | exec format error\n";
    assert_diagnosis(context, restarted, "fails", "command-fails");
}

fn log_of_several_services_fits_a_screen(context: &Context) {
    let database = "FATAL: could not open file: Permission denied\n".repeat(9);
    let logs = [
        ("postgres-1", database),
        ("one-1", read_log(context, WAITING)),
        ("two-1", read_log(context, WAITING)),
        ("three-1", read_log(context, LOST_FOUND)),
        ("four-1", read_log(context, HEALTHY)),
    ];
    let mut lines = logs
        .each_ref()
        .map(|(name, log)| log.lines().map(move |line| format!("{name} | {line}\n")));
    let mut mixed = String::from("Attaching to postgres-1, one-1\n");
    let line_counts = logs.iter().map(|(_, log)| log.lines().count());
    for _ in 0..line_counts.max().unwrap() {
        mixed.extend(lines.iter_mut().filter_map(Iterator::next));
    }
    let answer = diagnose(context, &*mixed);
    assert_verdict(&answer, "fails", "lost-and-found");
    let findings = answer["findings"].as_array().unwrap().iter();
    let nodes: Value = findings.map(|finding| finding["nodes"].clone()).collect();
    assert_eq!(nodes, json!([["three-1"], ["one-1", "two-1"], ["four-1"]]));
    context.write("all.log", mixed);
    let screen = terminal_output(context, "doctor all.log", 3);
    assert!(
        screen.lines().count() <= 22 && screen.lines().all(|line| line.len() <= 80),
        "{screen}"
    );
}

fn log_that_is_cut_short_gets_no_false_cause(context: &Context) {
    unpack(context);
    for log_set in LOG_SETS {
        let log =
            fs::read_to_string(context.path(&format!("{log_set}/left-alone.healthy.log"))).unwrap();
        let warnings = log.match_indices(" WARN ").map(|(at, _)| at);
        let ends = warnings.filter_map(|at| Some(at + log[at..].find('\n')?));
        for at in ends.take(12).chain((1..8).map(|part| part * log.len() / 8)) {
            for part in [&log[..at], &log[at..]] {
                let answer = diagnose(context, part);
                assert_eq!(
                    answer["verdict"], "unknown",
                    "{log_set}, byte {at}: {answer:#}"
                );
            }
        }
    }
}

fn ignores_errors_that_the_node_survived(context: &Context) {
    let entry = |time: &str, text: &str| format!("[2026-01-31 {time},000] {text}\n");
    let full = entry(
        "12:00:00",
        "ERROR Error while appending\njava.io.IOException: No space left on device",
    );
    let fatal_at = |time| entry(time, "ERROR Encountered fatal fault: unknown");
    let later = entry("13:00:00", "INFO Rolled new log segment");
    let started = entry("11:00:00", "INFO Kafka Server started");
    let input = [&*started, &full, &fatal_at("12:00:01")].concat();
    assert_diagnosis(context, input, "fails", "no-space");
    for log in [
        [&*started, &full, ""],
        ["", &full, &later],
        [&started, &full, &fatal_at("13:00:00")],
    ] {
        assert_diagnosis(context, log.concat(), "unknown", "no-cause-in-log");
    }
}

fn log_shows_no_secret_and_no_control_character(context: &Context) {
    let error = "12:00:00 ERROR Exiting Kafka\njava.lang.IllegalArgumentException:";
    let lines = [
        "Value not specified for key 'hunter' in JAAS config",
        "Invalid login module control flag 'hunter' in JAAS config",
        "Invalid value hunter for configuration my.plugin.auth: Not a number",
        "Invalid value hunter for configuration ssl.key.password: Expected a string",
        "Unable to parse A://a:1 ssl.key.password=hunter to a broker endpoint",
        "Unable to parse A://a:1 DB_AUTH = a hunter to a broker endpoint",
        "For input string: \"hunter\"",
        "cannot reach https://me:hunter@host/",
        "cannot reach https://host/?k=hunter",
        "cannot use hunter2 here",
        "Unrecognized option: hunter",
        "Error: Could not find or load main class hunter",
        "run: line 3: hunter: command not found",
        "Permission denied: \x1b]0;title\x07 \u{202e} \x00 \x1b[2J \u{9b}",
    ];
    // These begin like a tool, a class or a variable, or end like the key of a plugin.
    let passwords = [
        "hunter",
        "kafka-hunter",
        "kafka.hunter",
        "KAFKA_hunter",
        "sun.hunter",
        "hunter.class.name",
    ];
    let with_each = |line: &'static str| passwords.map(|password| line.replace("hunter", password));
    for line in lines.into_iter().flat_map(with_each) {
        let run = pipe_to_doctor(context, format!("{error} {line}\n"));
        let is_harmful = |next: char| next != '\n' && (next.is_control() || next == '\u{202e}');
        assert!(
            run.stdout.contains("Line 2: ") && !run.stdout.contains("hunter"),
            "{run:?}"
        );
        assert!(!run.stdout.contains(is_harmful), "{run:?}");
    }
    let role = pipe_to_doctor(context, format!("{error} password=\"controller\"\n"));
    role.assert_stdout_contains("Line 2: ");
    assert!(!role.stdout.contains("controller\""), "{role:?}");
    let long = format!(
        "{error} password={} hunter Permission denied",
        "x ".repeat(900)
    );
    let run = pipe_to_doctor(context, long + &"y".repeat(70_000));
    run.assert_code(3)
        .assert_stdout_contains("after the first 64 KiB");
    assert!(!run.stdout.contains("hunter"), "{run:?}");
}

fn distinguishes_logs_from_configurations_and_directories(context: &Context) {
    context.write("output", read_log(context, HEALTHY));
    context
        .run(&["doctor", "output"])
        .assert_code(4)
        .assert_stdout_contains("succeeded");
    let checked = context.run(&["check", "output"]);
    checked
        .assert_code(4)
        .assert_stderr_contains("Pass it to krabka-format doctor");
    assert_eq!(checked.stderr.lines().count(), 1, "{checked:?}");
    for words in [
        &["output", LOG_SETS[0]][..],
        &["--deep", "output"],
        &["-c", "output"],
    ] {
        context
            .run(&[&["doctor"], words].concat())
            .assert_code(2)
            .assert_stderr_contains("log");
    }
    let run = context.run(&["doctor", "--log-dir", "output"]);
    run.assert_code(3).assert_stdout_contains("not a directory");
    let script = format!("\"$@\" <(cat {}/{OTHER_NODE}.log)", LOG_SETS[2]);
    let several = context.invocation(&["doctor", "output", "absent"]);
    let run = several.under(["bash", "-c", &script, "bash"]).run();
    for text in [
        "[node-id-mismatch]",
        "output: The last start succeeded",
        "absent",
    ] {
        run.assert_code(3).assert_stdout_contains(text);
    }
}

fn explain_prints_the_row_of_each_code(context: &Context) {
    let page = include_str!("../../../docs/reference/codes.md");
    for code in Code::ALL {
        let mut rows = page.lines().filter(|line| line.starts_with("| `"));
        let row = rows.find(|line| {
            let first_cell = line.split(" | ").next().unwrap();
            first_cell.contains(&format!("`{code}`"))
        });
        let cells: Vec<&str> = row.unwrap().trim_end_matches(" |").split(" | ").collect();
        let run = context.run(&["explain", code.name()]);
        for cell in &cells[1..] {
            let before_link = cell.split('[').next().unwrap();
            assert!(
                !cell.trim().is_empty() && run.stdout.contains(before_link),
                "{cell}: {run:?}"
            );
        }
        assert!(
            cells.len() == 3 && !run.assert_code(0).stdout.contains("]("),
            "{run:?}"
        );
        let (_, section) = run.stdout.rsplit_once("\nSee \"").unwrap();
        let section = section.strip_suffix("\" in docs/reference/codes.md.\n");
        assert!(page.contains(&format!("\n## {}\n", section.unwrap())));
    }
    context
        .run(&["explain", "cluster/too-few-brokers"])
        .assert_stdout_contains("too-few-brokers: ");
    let typo = context.run(&["explain", "no-lead"]);
    typo.assert_code(2)
        .assert_stderr_contains("Did you mean no-leader?");
}
