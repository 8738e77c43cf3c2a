//! Tests a partition that root owns, while the node and `doctor` run as another user.

use std::fs;
use std::io::{self, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::os::unix::process::CommandExt as _;
use std::process::Command;

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden::shell;

use crate::disk::Disk;
use crate::node_runner::{NodeRunner, USER};
use crate::report::Report;
use crate::table::Verdict;
use crate::{log, remedy};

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
    let mut judge = NodeRunner::new(Release::V4_3_1);
    if fs::metadata(judge.directory()).unwrap().uid() != 0 {
        let is_ci = std::env::var_os("CI").is_some_and(|value| !value.is_empty());
        assert!(!is_ci, "this test needs root");
        writeln!(io::stderr(), "owners were NOT tested: this needs root").unwrap();
        return;
    }
    judge.become_user();
    let copy = judge.directory().join("krabka-format");
    let ask = |disk: &Disk| {
        let mut program = Command::new(&copy);
        program.uid(USER).gid(USER);
        Report::ask_with(program, disk, &[])
    };
    // Only the loss of the directory with the metadata log ends the process.
    for (partition, expected) in [
        ("d1/events-0", Verdict::Fails),
        ("d2/users-0", Verdict::Degraded),
    ] {
        let disk = || with_a_partition_of_root(partition);
        let node = judge.trial(&disk());
        assert_eq!(node.verdict, expected, "{node}");
        let report = ask(&disk());
        assert_eq!(report.verdict(), Some(expected), "{report}");
        let foretold = report.foretold();
        let is_logged = foretold.iter().any(|line| log::has(&node.log, line));
        assert!(is_logged, "{foretold:?}, but the node {node}");

        let disk = disk();
        for command in ask(&disk).commands() {
            remedy::run(&disk, command).unwrap();
        }
        assert_eq!(ask(&disk).verdict(), Some(Verdict::Starts));
        let node = judge.trial(&disk);
        assert_eq!(node.verdict, Verdict::Starts, "{node}");
    }
}
