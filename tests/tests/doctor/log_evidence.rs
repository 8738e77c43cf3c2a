//! Tests that `doctor` claims only what a server log proves, and quotes no secret from it.

use std::fs;

use krabka_format_tests::forms::Form;
use krabka_format_tests::kept_logs::{SavedLogs, codes};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, cases_in, golden};

use crate::logs::{
    HEALTHY, OTHER_NODE, assert_diagnosis, assert_verdict, diagnose, map_lines, pipe_to_doctor,
    read_log,
};

/// The expected output for a model-labelled log.
struct Label {
    name: &'static str,
    verdict: &'static str,
    present: &'static [&'static str],
    absent: &'static [&'static str],
}

#[rustfmt::skip]
const LABELS: [Label; 13] = [
    Label { name: "flattened", verdict: "fails", present: &["list of controllers"], absent: &[] },
    Label { name: "windows", verdict: "fails", present: &["Windows", "snapshot"], absent: &["chown", "fsGroup"] },
    Label { name: "zookeeper-on-8", verdict: "fails", present: &["no ZooKeeper mode"], absent: &[] },
    Label { name: "one-variable", verdict: "fails", present: &["drops its default"], absent: &[] },
    Label { name: "tail", verdict: "unknown", present: &["more of the log"], absent: &["no-leader", "Stop"] },
    Label { name: "mask-listener", verdict: "fails", present: &["controller.KafkaServer"], absent: &["***"] },
    Label { name: "kraft-disk-zookeeper-config", verdict: "fails", present: &["formatted for KRaft"], absent: &["migrat"] },
    Label { name: "offline-directory", verdict: "degraded", present: &["offline", "/d2", "[no-access]"], absent: &[] },
    Label { name: "full-disk", verdict: "fails", present: &["no-space"], absent: &[] },
    Label { name: "mask-host", verdict: "unknown", present: &["kafka-0.kafka-hl.prod.svc"], absent: &[] },
    Label { name: "mask-option", verdict: "fails", present: &["UseConcMarkSweepGC"], absent: &[] },
    Label { name: "secret-unbound", verdict: "fails", present: &["unbound variable"], absent: &["Zq7"] },
    Label { name: "secret-file", verdict: "fails", present: &["/etc/kafka/secrets/"], absent: &["Zq7"] },
];

/// The logs in `tests/data/commands/doctor/files`.
#[rustfmt::skip]
const START_SCRIPT_LOGS: [Label; 6] = [
    Label { name: "masked-answer-a", verdict: "fails", present: &["arr2", "listeners"], absent: &["***", "Set the variable"] },
    Label { name: "masked-answer-b", verdict: "fails", present: &["unexpected token `fi'", "sed"], absent: &["***", "tools"] },
    Label { name: "start-option-a", verdict: "fails", present: &["D is not", "KAFKA_OPTS"], absent: &["***", "check"] },
    Label { name: "controller-advertised-a", verdict: "fails", present: &["Remove advertised.listeners", "image"], absent: &[] },
    Label { name: "quiet-format-a", verdict: "fails", present: &["format has failed", "BITNAMI_DEBUG=true"], absent: &["killed"] },
    Label { name: "cluster-id-unset-a", verdict: "fails", present: &["Set CLUSTER_ID", "random-uuid", "meta.properties"], absent: &[] },
];

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases!(suite, [labelled_logs_get_the_expected_diagnosis]);
    cases_in!(
        suite,
        &[Form::Native],
        "the other forms have the same reader",
        [
            slow_tails_of_real_logs_get_no_wrong_cause,
            reports_no_leader_only_for_a_complete_leaderless_start,
            unserved_data_degrades_only_its_start,
            fields_are_masked_by_their_types,
            advice_points_to_a_visible_name_or_to_the_log,
            a_quiet_format_fails_only_with_its_exit_code,
            an_option_of_another_tool_is_no_cause
        ]
    )
}

fn read_labelled(context: &Context, name: &str) -> String {
    if !context.dir().join("server-logs").exists() {
        golden::unpack("server-logs.tar.gz", context.dir());
    }
    fs::read_to_string(context.path(&format!("server-logs/{name}"))).unwrap()
}

fn labelled_logs_get_the_expected_diagnosis(context: &Context) {
    assert_eq!(
        read_labelled(context, "cases.tsv").lines().skip(1).count(),
        LABELS.len()
    );
    for label in LABELS {
        let log = read_labelled(context, &format!("{}.log", label.name));
        assert_label(context, &label, log);
    }
    for label in START_SCRIPT_LOGS {
        let log = golden::text(&format!("commands/doctor/files/{}.log", label.name));
        assert_label(context, &label, log);
    }
}

fn assert_label(context: &Context, label: &Label, log: String) {
    let run = pipe_to_doctor(context, log);
    let is_printed = |text: &&str| run.stdout.contains(text);
    assert_eq!(run.stdout.lines().next(), Some(label.verdict), "{run:?}");
    assert!(
        label.present.iter().all(is_printed) && !label.absent.iter().any(is_printed),
        "{run:?}"
    );
}

fn slow_tails_of_real_logs_get_no_wrong_cause(context: &Context) {
    golden::unpack("kept-logs.tar.gz", context.dir());
    let log_sets = SavedLogs(context.dir().into()).paths();
    let mut failures = Vec::new();
    for path in log_sets
        .into_iter()
        .flat_map(|log_set| SavedLogs(log_set).paths())
    {
        let name = path.file_name().unwrap().to_str().unwrap();
        let expected_codes: Vec<&str> = name.split('.').nth(1).unwrap().split('+').collect();
        let text = fs::read_to_string(&path).unwrap();
        let lines: Vec<&str> = text.lines().collect();
        for count in [100, 50, 20]
            .into_iter()
            .filter(|count| *count < lines.len())
        {
            let answer = diagnose(context, lines[lines.len() - count..].join("\n"));
            let found = codes(&answer);
            if found != ["no-cause-in-log"]
                && !found.iter().any(|code| expected_codes.contains(code))
            {
                failures.push(format!("{name}, last {count} lines: {found:?}"));
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

fn reports_no_leader_only_for_a_complete_leaderless_start(context: &Context) {
    let beginning = "INFO Registered signal handlers for TERM, INT, HUP\n";
    let leader = "WARN [RaftManager id=1] Connection to node 2 could not be established\n\
                  INFO The loader finished catching up to the current high water mark of 9\n";
    let end = read_labelled(context, "tail.log");
    assert_diagnosis(context, [beginning, &end].concat(), "fails", "no-leader");
    let input = [beginning, leader, &end].concat();
    assert_diagnosis(context, input, "unknown", "no-cause-in-log");
}

fn unserved_data_degrades_only_its_start(context: &Context) {
    let healthy = read_log(context, HEALTHY);
    let offline = read_labelled(context, "offline-directory.log");
    let started = "INFO Kafka Server started\n";
    let stray = "WARN Log in /data/a-0 marked stray and renamed to /data/a-0.1f-stray\n";
    let input = [stray, started].concat();
    assert_diagnosis(context, input, "degraded", "stray-partition");
    let earlier = diagnose(
        context,
        ["WARN Loaded stray log: /data/a-0.1f-stray\n", started].concat(),
    );
    assert_verdict(&earlier, "unknown", "no-cause-in-log");
    assert_eq!(earlier["findings"][1]["code"], "stray-directory");

    let input = [&*offline, &healthy].concat();
    assert_diagnosis(context, input, "unknown", "no-cause-in-log");
    let input = [&*offline, &read_log(context, OTHER_NODE)].concat();
    assert_diagnosis(context, input, "fails", "node-id-mismatch");
    let services = map_lines(&healthy, |line| format!("a | {line}"))
        + &map_lines(&offline, |line| format!("b | {line}"));
    assert_diagnosis(context, services, "degraded", "no-access");

    let full = "ERROR Error while appending records to a-0 in dir /data\n\
                java.io.IOException: No space left on device\n\
                WARN Stopping serving logs in dir /data\n";
    for before in [
        "",
        started,
        &format!("{started}ERROR PKIX path building failed\n"),
    ] {
        let answer = diagnose(context, [before, full].concat());
        assert_eq!(answer["verdict"], "degraded");
        assert_eq!(codes(&answer), ["no-space"]);
    }
    let fatal = "ERROR Shutdown broker because all log dirs in /data have failed\n";
    let input = [started, full, fatal].concat();
    assert_diagnosis(context, input, "fails", "no-space");
}

fn fields_are_masked_by_their_types(context: &Context) {
    for line in [
        "java.net.UnknownHostException: token-2.example: Name or service not known",
        "Improperly specified VM option 'MaxRAMPercentage'",
        "Unrecognized option: --add-opens",
        "Missing required configuration \"plugin.token\" which has no default value.",
        "Error: environment variable \"KAFKA_SSL_KEY_CREDENTIALS\" is not set",
        "/etc/kafka/docker/run: line 3: KAFKA_NODE_ID: unbound variable",
        "Command [/usr/local/bin/dub path /etc/kafka/secrets/b1.jks exists] FAILED !",
    ] {
        pipe_to_doctor(context, line).assert_stdout_contains(line);
    }
    for line in [
        "java.net.UnknownHostException: me:hunter2@host",
        "java.net.UnknownHostException: hunter2@host",
        "Error: auth=a UnknownHostException: hunter2",
        "Error: password a VM option 'hunter'",
        "Unrecognized VM option 'Auth=hunter'",
        "run: line 3: hunter: unbound variable",
        "run: line 3: KAFKA_hunter: unbound variable",
        "sh: 1: hunter_two: parameter not set",
        "/opt/bitnami/scripts/libkafka.sh: line 3: Xhunter2: unbound variable",
        "run: line 3: syntax error near unexpected token `hunter'",
        "run: line 3: syntax error near unexpected token `fihunter'",
        "ConfigException: Invalid value hunter for configuration plugin.pin: hunter is short",
        "Found non argument parameters: hunter",
        "Command [/usr/local/bin/dub path /etc/kafka/secrets/!hunter a#hunter exists] FAILED !",
        "java.nio.file.NoSuchFileException: /etc/kafka/secrets/hunter",
    ] {
        let run = pipe_to_doctor(context, line);
        assert!(
            run.stdout.contains("Line 1: ") && !run.stdout.contains("hunter"),
            "{run:?}"
        );
    }
}

fn advice_points_to_a_visible_name_or_to_the_log(context: &Context) {
    const READ_THE_LOG: &str = "read it in the log itself";
    for line in [
        "/scripts/setup.sh: line 3: MY_POD_NAME: unbound variable",
        "bash: line 1: STORE_PASSWORD: unbound variable",
        "start.sh: 4: K8S_NODE: parameter not set",
        "/etc/kafka/docker/configure: line 18: !1: unbound variable",
        "/opt/bitnami/scripts/libkafka.sh: line 9: passwords[i]: unbound variable",
        "KAFKA_SSL_KEYSTORE_CREDENTIALS environment variable not set",
        "/entrypoint.sh: line 9: syntax error: unexpected end of file",
        "./run: 7: Syntax error: \"done\" unexpected (expecting \"fi\")",
    ] {
        let run = pipe_to_doctor(context, line);
        assert!(
            run.stdout.contains(line) && !run.stdout.contains(READ_THE_LOG),
            "{run:?}"
        );
    }
    pipe_to_doctor(
        context,
        "kafka 10:00:00.10 ERROR ==> Set a password in KAFKA_CLIENT_PASSWORDS",
    )
    .assert_stdout_contains("KAFKA_CLIENT_PASSWORDS");
    pipe_to_doctor(
        context,
        "ConfigException: Invalid value x for configuration plugin.pin: short",
    )
    .assert_stdout_contains("plugin.pin");
    for secret in ["HUNTER", "X7Q9_K2M4", "hunter_two"] {
        let run = pipe_to_doctor(context, format!("bash: line 1: {secret}: unbound variable"));
        assert!(
            !run.stdout.contains(secret) && run.stdout.contains(READ_THE_LOG),
            "{run:?}"
        );
    }
}

fn a_quiet_format_fails_only_with_its_exit_code(context: &Context) {
    let log = golden::text("commands/doctor/files/quiet-format-a.log");
    let exit = "bus-1 exited with code 1";
    for end in ["", "bus-1 exited with code 137"] {
        assert_diagnosis(
            context,
            log.replace(exit, end),
            "unknown",
            "no-cause-in-log",
        );
        pipe_to_doctor(context, log.replace(exit, end)).assert_stdout_contains("BITNAMI_DEBUG");
    }
    let later = format!("bus-1  | kafka 10:00:04.00 INFO  ==> ** Starting Kafka **\n{exit}");
    let run = pipe_to_doctor(context, log.replace(exit, &later));
    assert!(!run.stdout.contains("format has failed"), "{run:?}");
}

fn an_option_of_another_tool_is_no_cause(context: &Context) {
    let log = "joptsimple.UnrecognizedOptionException: zookeeper is not a recognized option\n\
               \tat kafka.admin.TopicCommand.main(TopicCommand.scala)\n";
    assert_diagnosis(context, log, "unknown", "no-cause-in-log");
}
