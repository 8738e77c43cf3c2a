//! Tests that `doctor` raises no alarm on healthy nodes.

use std::fs;
use std::thread::sleep;
use std::time::Duration;

use krabka_format_kafka_tests::cluster::{Load, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden::shell;

use crate::bases;
use crate::disk::{Disk, client_port};
use crate::node_runner::NodeRunner;
use crate::report::Report;
use crate::table::Verdict;

const KILLS: usize = 5;

/// Settings with which a node cleans, deletes and takes snapshots within seconds.
const FAST_CLEANUP: [(&str, &str); 10] = [
    ("log.cleaner.backoff.ms", "200"),
    ("log.retention.check.interval.ms", "500"),
    ("log.segment.delete.delay.ms", "3000"),
    ("metadata.log.max.record.bytes.between.snapshots", "3000"),
    ("metadata.max.idle.interval.ms", "500"),
    ("transaction.state.log.min.isr", "1"),
    ("transaction.state.log.num.partitions", "2"),
    ("transaction.state.log.replication.factor", "1"),
    ("broker.heartbeat.interval.ms", "1000"),
    ("broker.session.timeout.ms", "6000"),
];

/// Returns the offset at which `doctor` says that the topic with deleted records should start. A
/// kill before the next checkpoint brings such records back, so the next start judges this claim.
fn claimed_start(report: &Report) -> Option<u64> {
    let mut findings = report.findings.iter();
    let finding =
        findings.find(|finding| finding.code == "deleted-records-return" && finding.count == 1)?;
    let message = finding.message.split_once("/deleted-records-0 ")?.1;
    number_after(message, "begins at offset ")
}

fn number_after(text: &str, label: &str) -> Option<u64> {
    let rest = text.split_once(label)?.1;
    rest.split(|digit: char| !digit.is_ascii_digit())
        .next()?
        .parse()
        .ok()
}

/// Requires that Kafka has loaded the topic with records before `claimed`.
fn assert_records_came_back(log: &str, claimed: u64) {
    let is_load =
        |line: &&str| line.contains("Completed load") && line.contains("/deleted-records-0,");
    let line = log.lines().rfind(is_load).expect("Kafka loads the topic");
    let start = number_after(line, "logStartOffset=").expect("the line has the offset");
    assert!(
        start < claimed,
        "a false alarm for offset {claimed}: {line}"
    );
    println!("true alarm: the deleted records from {start} to {claimed} have come back");
}

/// Returns the number of alarms, with and without `--deep`.
pub(crate) fn count_alarms(disk: &Disk, moment: &str) -> usize {
    let is_alarm = |flags: &&[&str]| {
        let report = Report::run(disk, flags);
        let is_alarm = report.verdict() != Some(Verdict::Starts)
            && !report.is_unknown_for("node-running")
            && !(report.is_unknown_for("deleted-records-return")
                && claimed_start(&report).is_some());
        let word = if is_alarm { "disagreement" } else { "healthy" };
        println!("{word}: {moment}: doctor {flags:?} says {report}");
        is_alarm
    };
    let count = [&[][..], &["--deep"]].into_iter().filter(is_alarm).count();
    if count > 0 {
        let copy = tempfile::tempdir().unwrap().keep();
        // The files of a running node may vanish during the copy.
        shell(
            &format!("cp -a . '{}' || true", copy.display()),
            disk.path(),
        );
        println!(
            "disagreement: {moment}: the disk is kept in {}",
            copy.display()
        );
    }
    count
}

fn has_compacted(disk: &Disk) -> bool {
    let checkpoint = |name| disk.path().join(name).join("cleaner-offset-checkpoint");
    let text = |name| fs::read_to_string(checkpoint(name)).unwrap_or_default();
    (text("d1") + &text("d2")).contains("compaction")
}

/// A kill during a move between disks can leave a disk that is not healthy. After the first of the
/// two final renames, both disks have the partition, and Kafka does not start: "Duplicate log
/// directories". Before that, Kafka may replace the live log with a future log that has fewer bytes.
fn repair_interrupted_move(runner: &NodeRunner, disk: &Disk) {
    let has_partition = |log_dir: &str| disk.path().join(log_dir).join("moves-0").exists();
    let report = Report::run(disk, &[]);
    let is_reported = report.codes().contains(&"duplicate-partition");
    if has_partition("d1") && has_partition("d2") {
        assert_eq!(report.verdict(), Some(Verdict::Fails), "{report}");
        assert!(is_reported, "{report}");
    } else if is_reported {
        let is_shorter =
            "test $(cat d?/moves-0.*-future/*.log | wc -c) -lt $(cat d?/moves-0/*.log | wc -c)";
        shell(is_shorter, disk.path());
    } else {
        return;
    }
    println!("the kill has interrupted a move: doctor says {report}");
    let rounds = runner.operator(disk).follow_remedies();
    assert!(rounds.failures.is_empty(), "{:?}", rounds.failures);
}

/// Each start shows that the disk of the kill before it was healthy.
fn assert_no_alarm_under_load(release: Release) {
    let disk = Disk::empty();
    let mut settings = Disk::unpacked("base").properties();
    settings.extend(FAST_CLEANUP.map(|(key, value)| (key.to_owned(), value.to_owned())));
    settings.remove("initial.broker.registration.timeout.ms");
    bases::format(release, disk.path(), &settings, &["--standalone"]);
    let mut node = disk.nodes().remove(0);
    node.remove("controlled.shutdown.enable");
    let mut runner = NodeRunner::new(release);
    let log_dirs: Vec<&str> = node["log.dirs"].split(',').collect();
    let mut load = Load::start(runner.directory(), client_port(&node).unwrap(), &log_dirs);
    let mut count = 0;
    let mut claimed = None;
    for round in 0..=KILLS {
        runner.host.start(&node);
        runner.assert_ready();
        if let Some(offset) = claimed.take() {
            assert_records_came_back(&runner.host.log(), offset);
        }
        load.wait_for(3);
        until("a compaction", || has_compacted(&disk).then_some(()));
        count += count_alarms(&disk, &format!("{release} running under load"));
        if round < KILLS {
            sleep(Duration::from_millis(
                (getrandom::u32().unwrap() % 2000).into(),
            ));
            runner.host.kill();
            repair_interrupted_move(&runner, &disk);
            claimed = claimed_start(&Report::run(&disk, &[]));
            count += count_alarms(&disk, &format!("{release} after a kill"));
        }
    }
    assert!(runner.host.stop(), "the node shuts down");
    count += count_alarms(&disk, &format!("{release} after a shutdown"));
    assert_eq!(count, 0, "alarms");
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn raises_no_alarm_under_load_on_3_9_1() {
    assert_no_alarm_under_load(Release::V3_9_1);
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn raises_no_alarm_under_load_on_4_1_1() {
    assert_no_alarm_under_load(Release::V4_1_1);
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn raises_no_alarm_under_load_on_4_3_1() {
    assert_no_alarm_under_load(Release::V4_3_1);
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn raises_no_alarm_under_load_on_4_4_0() {
    assert_no_alarm_under_load(Release::V4_4_0);
}

#[test]
fn reports_a_running_node_without_an_alarm() {
    let disk = Disk::unpacked("base");
    let is_named = || {
        let findings = Report::run(&disk, &[]).findings;
        findings
            .iter()
            .any(|finding| finding.code.contains("running"))
    };
    assert!(!is_named());
    let mut runner = NodeRunner::new(Release::V4_3_1);
    runner.start(&disk);
    runner.assert_ready();
    assert!(is_named());
    assert_eq!(count_alarms(&disk, "running"), 0);
}
