//! Tests a partition that root owns, while the node and `doctor` run as another user.

use std::fs;
use std::io::{self, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::os::unix::process::CommandExt as _;
use std::process::Command;

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden::shell;

use crate::disk::Disk;
use crate::killed_nodes::{ledger, served};
use crate::node_runner::{NodeRunner, USER};
use crate::report::Report;
use crate::table::Verdict;
use crate::trial::Trial;
use crate::{full, log, remedy};

fn with_a_partition_of_root(partition: &str) -> Disk {
    let disk = Disk::unpacked("base");
    let command = format!("chown -R {USER}:{USER} . && chown -R 0:0 {partition}");
    shell(&command, disk.path());
    disk
}

#[test]
#[allow(
    clippy::explicit_write,
    reason = "the test framework would hide what `eprintln` prints"
)]
fn a_partition_of_root_stops_the_node_of_another_user() {
    let mut runner = NodeRunner::new(Release::V4_3_1);
    if fs::metadata(runner.directory()).unwrap().uid() != 0 {
        let is_ci = std::env::var_os("CI").is_some_and(|value| !value.is_empty());
        assert!(!is_ci, "this test needs root");
        writeln!(io::stderr(), "owners were NOT tested: this needs root").unwrap();
        return;
    }
    runner.become_user();
    let copy = runner.directory().join("krabka-format");
    let run_doctor = |disk: &Disk| {
        let mut program = Command::new(&copy);
        program.uid(USER).gid(USER);
        Report::run_with(program, disk, &[])
    };
    // Only the loss of the directory with the metadata log ends the process.
    for (partition, expected) in [
        ("d1/events-0", Verdict::Fails),
        ("d2/users-0", Verdict::Degraded),
    ] {
        let disk = || with_a_partition_of_root(partition);
        let node = runner.trial(&disk());
        assert_eq!(node.verdict, expected, "{node}");
        let report = run_doctor(&disk());
        assert_eq!(report.verdict(), Some(expected), "{report}");
        let predicted = report.predicted_lines();
        let is_logged = predicted.iter().any(|line| log::has(&node.log, line));
        assert!(is_logged, "{predicted:?}, but the node {node}");

        let disk = disk();
        for command in run_doctor(&disk).commands() {
            remedy::run(&disk, command).unwrap();
        }
        assert_eq!(run_doctor(&disk).verdict(), Some(Verdict::Starts));
        let node = runner.trial(&disk);
        assert_eq!(node.verdict, Verdict::Starts, "{node}");
    }
}

/// A killed node that can write the segments of `orders-1`, but no new producer snapshot beside them.
fn killed_with_a_directory_of_root() -> Trial {
    let mut trial = Trial::new(
        Release::V4_3_1,
        "commands/doctor/files/healthy-killed.tar.gz",
    );
    trial.runner.become_user();
    trial.runner.chown_to_node_user(&trial.disk);
    trial.shell("cp -a d2/orders-1 old && rm d2/orders-1/*.snapshot && chown 0:0 d2/orders-1");
    assert!(trial.assert_verdict("degraded").mentions("erase records"));
    trial
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_start_with_a_directory_of_root_erases_records() {
    let mut trial = killed_with_a_directory_of_root();
    trial.runner.start(&trial.disk);
    trial.runner.assert_ready();
    trial.runner.host.kill();
    trial.shell("test $(cat d2/orders-1/*.log | wc -c) -lt $(cat old/*.log | wc -c)");
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn no_record_is_lost_if_the_owner_is_changed_before_the_start() {
    let mut trial = killed_with_a_directory_of_root();
    trial.run_repairs();
    trial.assert_verdict("starts");
    assert_eq!(served(&mut trial, &full::PARTITIONS), ledger(&trial));
}
