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

/// The expected output for a log of `server-logs/cases.tsv`.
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
            fields_are_masked_by_their_types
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
        let run = pipe_to_doctor(context, log);
        let is_printed = |text: &&str| run.stdout.contains(text);
        assert_eq!(run.stdout.lines().next(), Some(label.verdict), "{run:?}");
        assert!(
            label.present.iter().all(is_printed) && !label.absent.iter().any(is_printed),
            "{run:?}"
        );
    }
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
