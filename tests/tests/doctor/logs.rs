//! Tests `doctor` on the server logs of real nodes in their common layouts, and `explain`.

use std::fs;

use krabka_format_core::Code;
use krabka_format_tests::command_line::terminal_output;
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::kept_logs::{KeptLogs, codes};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{golden, schema};
use serde_json::{Value, json};

pub(crate) const OTHER_NODE: &str = "other-node.node-id-mismatch";
const LOST_FOUND: &str = "lost-found.lost-and-found";
pub(crate) const WAITING: &str = "controller-down.controller-unreachable";
pub(crate) const HEALTHY: &str = "first-of-three.healthy";

const PROCESSES: [&str; 3] = ["processes-3.5.2", "processes-3.9.1", "processes-4.4.0"];

pub(crate) fn cases(suite: Suite) -> Suite {
    let (native, why) = ([Form::Native], "the other forms have the same reader");
    suite
        .case("log_names_the_cause_from_a_file_and_a_pipe", file_and_pipe)
        .case("log_shows_no_secret_and_no_control_character", secrets)
        .case_in(
            &native,
            why,
            "slow_logs_of_real_nodes_get_their_causes",
            kept,
        )
        .case_in(&native, why, "log_is_read_in_each_layout", layouts)
        .case_in(&native, why, "log_names_the_fault_behind_a_sum", sums)
        .case_in(&native, why, "log_is_judged_by_its_last_start", last_start)
        .case_in(
            &native,
            why,
            "log_of_several_services_fits_a_screen",
            services,
        )
        .case_in(
            &native,
            why,
            "log_that_is_cut_short_gets_no_false_cause",
            cut_short,
        )
        .case_in(
            &native,
            why,
            "log_of_a_running_node_outlives_its_errors",
            running,
        )
        .case_in(
            &native,
            why,
            "log_is_no_configuration_and_no_directory",
            told_apart,
        )
        .case_in(&native, why, "explain_prints_the_row_of_each_code", explain)
}

fn unpack(context: &Context) {
    golden::unpack("kept-logs.tar.gz", context.dir());
}

/// Returns a log of Kafka 4.4.0.
pub(crate) fn log(context: &Context, name: &str) -> String {
    if !context.dir().join(PROCESSES[2]).exists() {
        unpack(context);
    }
    fs::read_to_string(context.path(&format!("{}/{name}.log", PROCESSES[2]))).unwrap()
}

pub(crate) fn piped(context: &Context, log: impl Into<Vec<u8>>) -> Run {
    context.invocation(&["doctor", "-"]).stdin(log).run()
}

pub(crate) fn ask(context: &Context, log: impl Into<Vec<u8>>) -> Value {
    let run = context
        .invocation(&["doctor", "--json", "-"])
        .stdin(log)
        .run();
    let answer = serde_json::from_str(&run.stdout).unwrap();
    schema::assert_valid("doctor", &answer);
    run.assert_code(if answer["verdict"] == "unknown" { 4 } else { 3 });
    answer
}

#[track_caller]
pub(crate) fn assert_says(answer: &Value, verdict: &str, code: &str) {
    assert!(
        answer["verdict"] == verdict && codes(answer).contains(&code),
        "{answer:#}"
    );
}

pub(crate) fn each_line(log: &str, change: impl Fn(&str) -> String) -> String {
    log.lines().map(|line| change(line) + "\n").collect()
}

fn file_and_pipe(context: &Context) {
    let log = log(context, OTHER_NODE);
    context.write("server.log", &log);
    let number = log
        .lines()
        .position(|line| line.contains("Stored node id"))
        .unwrap()
        + 1;
    let invocation = context.invocation(&["doctor", "server.log"]);
    let run = invocation.preopened(context.dir(), ".").run();
    run.assert_code(3)
        .assert_stdout_contains(&format!(
            "Line {number}: java.lang.RuntimeException: Stored node id 2"
        ))
        .assert_stdout_contains("Do not delete meta.properties")
        .assert_stdout_contains("krabka-format explain node-id-mismatch");
    piped(context, log)
        .assert_code(3)
        .assert_stdout(&run.stdout);
    piped(context, "").assert_code(4);
}

fn kept(context: &Context) {
    unpack(context);
    for folder in KeptLogs(context.dir().into()).paths() {
        let score = KeptLogs(folder).score();
        assert!(score.failed > 0);
        score.assert_acceptable();
    }
}

/// One thread of Kafka says that a log directory has failed, and another says why.
fn sums(context: &Context) {
    unpack(context);
    let read = |name| fs::read_to_string(context.path(&format!("disks-4.3.1/{name}.log"))).unwrap();
    let fault_after = read("states-foreign-log-in-partition.foreign-name");
    let fault_before = read("more-partition-is-file.not-a-directory");
    assert_says(&ask(context, &*fault_after), "fails", "foreign-name");
    assert_says(&ask(context, &*fault_before), "fails", "not-a-directory");

    // An error of the shutdown explains nothing.
    let unknown = fault_after.replace("NumberFormatException", "OtherException");
    let late = "ERROR kafka.log.LogManager - java.io.IOException: Not a directory\n";
    assert_says(&ask(context, unknown + late), "fails", "damaged-files");
    // Nor does one that the node has survived.
    let last_line = fault_before.find("Shutdown broker because").unwrap();
    let (run, end) = fault_before.split_at(fault_before[..last_line].rfind('\n').unwrap());
    let later = [run, &"\nINFO kafka.log.LogManager - idle".repeat(3000), end].concat();
    assert_says(&ask(context, later), "fails", "damaged-files");
}

fn layouts(context: &Context) {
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
        let log = log(context, name);
        let plain = ask(context, &*log);
        let wide = ["\u{feff}", &log.replace('\n', "\r\n")].concat();
        let wide: Vec<u8> = wide.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let changed = forms.map(|form| each_line(&log, form).into_bytes());
        for (number, bytes) in changed
            .into_iter()
            .chain([wide, log.replace('\n', "\r").into()])
            .enumerate()
        {
            assert_eq!(ask(context, bytes), plain, "{name}, form {number}");
        }
    }
    let log = log(context, OTHER_NODE);
    let trace = &log[log.find("java.lang.RuntimeException").unwrap()..];
    for pasted in [
        trace.into(),
        trace.replace("\n\t", " "),
        trace.replace('\t', ""),
    ] {
        assert_says(&ask(context, pasted), "fails", "node-id-mismatch");
    }
}

fn last_start(context: &Context) {
    let [first, second, healthy] = [OTHER_NODE, LOST_FOUND, HEALTHY].map(|name| log(context, name));
    assert_says(
        &ask(context, [&*first, &second].concat()),
        "fails",
        "lost-and-found",
    );
    assert_says(
        &ask(context, [&*healthy, &first].concat()),
        "fails",
        "node-id-mismatch",
    );
    assert_says(
        &ask(context, [&*first, &healthy].concat()),
        "unknown",
        "no-cause-in-log",
    );
    let begun = healthy.lines().next().unwrap();
    assert_says(
        &ask(context, [&*first, begun].concat()),
        "unknown",
        "node-id-mismatch",
    );
    // The format has failed, and the script has gone on.
    let script =
        "===> User\nkafka-storage: error: argument --cluster-id/-t: expected one argument\n";
    let unformatted = log(context, "unformatted.not-formatted");
    assert_says(
        &ask(context, [script, &unformatted].concat()),
        "fails",
        "start-script",
    );
    assert_says(
        &ask(context, [script, &second].concat()),
        "fails",
        "lost-and-found",
    );
    let restarted =
        "a  | Unrecognized VM option 'X'\na exited with code 1\na  | exec format error\n";
    assert_says(&ask(context, restarted), "fails", "command-fails");
}

fn services(context: &Context) {
    let database = "FATAL: could not open file: Permission denied\n".repeat(9);
    let logs = [
        ("postgres-1", database),
        ("one-1", log(context, WAITING)),
        ("two-1", log(context, WAITING)),
        ("three-1", log(context, LOST_FOUND)),
        ("four-1", log(context, HEALTHY)),
    ];
    let mut lines = logs
        .each_ref()
        .map(|(name, log)| log.lines().map(move |line| format!("{name} | {line}\n")));
    let mut mixed = String::from("Attaching to postgres-1, one-1\n");
    for _ in 0..logs
        .iter()
        .map(|(_, log)| log.lines().count())
        .max()
        .unwrap()
    {
        mixed.extend(lines.iter_mut().filter_map(Iterator::next));
    }
    let answer = ask(context, &*mixed);
    assert_says(&answer, "fails", "lost-and-found");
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

fn cut_short(context: &Context) {
    unpack(context);
    for folder in PROCESSES {
        let log =
            fs::read_to_string(context.path(&format!("{folder}/left-alone.healthy.log"))).unwrap();
        let troubles = log.match_indices(" WARN ").map(|(at, _)| at);
        let ends = troubles.filter_map(|at| Some(at + log[at..].find('\n')?));
        for at in ends.take(12).chain((1..8).map(|part| part * log.len() / 8)) {
            for part in [&log[..at], &log[at..]] {
                let answer = ask(context, part);
                assert_eq!(
                    answer["verdict"], "unknown",
                    "{folder}, byte {at}: {answer:#}"
                );
            }
        }
    }
}

fn running(context: &Context) {
    let entry = |time: &str, text: &str| format!("[2026-01-31 {time},000] {text}\n");
    let full = entry(
        "12:00:00",
        "ERROR Error while appending\njava.io.IOException: No space left on device",
    );
    let dies = |time| entry(time, "ERROR Encountered fatal fault: unknown");
    let later = entry("13:00:00", "INFO Rolled new log segment");
    let started = entry("11:00:00", "INFO Kafka Server started");
    assert_says(
        &ask(context, [&*started, &full, &dies("12:00:01")].concat()),
        "fails",
        "no-space",
    );
    for log in [
        [&*started, &full, ""],
        ["", &full, &later],
        [&started, &full, &dies("13:00:00")],
    ] {
        assert_says(&ask(context, log.concat()), "unknown", "no-cause-in-log");
    }
}

fn secrets(context: &Context) {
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
        let run = piped(context, format!("{error} {line}\n"));
        let is_harmful = |next: char| next != '\n' && (next.is_control() || next == '\u{202e}');
        assert!(
            run.stdout.contains("Line 2: ") && !run.stdout.contains("hunter"),
            "{run:?}"
        );
        assert!(!run.stdout.contains(is_harmful), "{run:?}");
    }
    let role = piped(context, format!("{error} password=\"controller\"\n"));
    role.assert_stdout_contains("Line 2: ");
    assert!(!role.stdout.contains("controller\""), "{role:?}");
    let long = format!(
        "{error} password={} hunter Permission denied",
        "x ".repeat(900)
    );
    let run = piped(context, long + &"y".repeat(70_000));
    run.assert_code(3)
        .assert_stdout_contains("after the first 64 KiB");
    assert!(!run.stdout.contains("hunter"), "{run:?}");
}

fn told_apart(context: &Context) {
    context.write("output", log(context, HEALTHY));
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
        &["output", PROCESSES[0]][..],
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
    let script = format!("\"$@\" <(cat {}/{OTHER_NODE}.log)", PROCESSES[2]);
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

fn explain(context: &Context) {
    let page = include_str!("../../../docs/reference/codes.md");
    for code in Code::ALL {
        let mut rows = page.lines().filter(|line| line.starts_with("| `"));
        let row = rows.find(|line| {
            line.split(" | ")
                .next()
                .unwrap()
                .contains(&format!("`{code}`"))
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
    }
    context
        .run(&["explain", "cluster/too-few-brokers"])
        .assert_stdout_contains("too-few-brokers: ");
    let slip = context.run(&["explain", "no-lead"]);
    slip.assert_code(2)
        .assert_stderr_contains("Did you mean no-leader?");
}
