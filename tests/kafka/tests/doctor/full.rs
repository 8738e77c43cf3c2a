//! Tests `doctor` on a file system without free blocks or inodes. Mounting one needs root.

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden::shell;

use crate::disk::Disk;
use crate::killed_nodes::{ledger, served};
use crate::log;
use crate::node_runner::NodeRunner;
use crate::report::Report;
use crate::table::Verdict;
use crate::trial::Trial;

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn only_a_full_metadata_disk_is_sure_to_stop_a_node() {
    let mut runner = NodeRunner::new(Release::V4_3_1);
    let blocks = "cat /dev/zero > filler";
    let inodes = "seq 200 | xargs touch";
    for (name, expected) in [("d1", Some(Verdict::Fails)), ("d2", None)] {
        for fill in [blocks, inodes] {
            let disk = Disk::unpacked("base");
            let command = format!(
                "mv {name} old && mkdir {name} && mount -t tmpfs -o size=1m,nr_inodes=200 tmpfs \
                 {name} && cp -a old/. {name} && cd {name} && ! {fill} 2>/dev/null"
            );
            shell(&command, disk.path());
            let report = Report::deep(&disk);
            let node = runner.trial(&disk);
            shell(&format!("umount --lazy {name}"), disk.path());
            println!("{name}, {fill}: {node}");
            assert_eq!(report.verdict(), expected, "{report}");
            let is_logged = |line: &&str| log::has(&node.log, line);
            let stops =
                node.verdict == Verdict::Fails && report.predicted_lines().iter().any(is_logged);
            assert_eq!(stops, expected.is_some(), "{report}: {node}");
        }
    }
}

pub(crate) const PARTITIONS: [&str; 5] = ["big-0", "orders-0", "orders-1", "pay-0", "pay-1"];

/// A killed node whose disk `name` is filled by `fill`. A segment that was written in the last run has
/// no producer snapshot yet, so that the recovery needs room for one.
fn killed_on_a_full_disk(release: Release, name: &str, fill: &str) -> Trial {
    let trial = Trial::new(release, "commands/doctor/files/healthy-killed.tar.gz");
    trial.shell(&format!(
        "mv {name} old && mkdir {name} && mount -t tmpfs -o size=2m,nr_inodes=200 tmpfs {name} && \
         cp -a old/. {name} && cd {name} && rm */*[46]0.snapshot && ! {fill} 2>/dev/null"
    ));
    trial
}

/// Each disk, what fills it, the verdict, and the segments among which a start empties some. Which
/// ones depends on the order in which the recovery frees and takes blocks.
const FULL_DISKS: [(&str, &str, &str, &str); 2] = [
    ("d2", "cat /dev/zero > filler", "unknown", "*/*.log"),
    (
        "d1",
        "seq -f filler%g 200 | xargs touch",
        "fails",
        "__cluster_metadata-0/*.log",
    ),
];

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_start_on_a_full_disk_erases_records() {
    for (name, fill, verdict, segment) in FULL_DISKS {
        let mut trial = killed_on_a_full_disk(Release::V4_3_1, name, fill);
        assert!(trial.assert_verdict(verdict).mentions("erase records"));
        trial.runner.start(&trial.disk);
        trial.runner.wait_until_ready();
        trial.runner.host.kill();
        trial.shell(&format!(
            "test $(cat {name}/{segment} | wc -c) -lt $(cat old/{segment} | wc -c); erased=$?; umount --lazy {name}; exit $erased"
        ));
    }
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn no_record_is_lost_if_a_full_disk_is_freed_before_the_start() {
    for (name, fill, verdict, _) in FULL_DISKS {
        let mut trial = killed_on_a_full_disk(Release::V4_3_1, name, fill);
        assert!(
            trial
                .assert_verdict(verdict)
                .mentions("move other files off it")
        );
        trial.shell(&format!("rm {name}/filler*"));
        trial.assert_verdict("starts");
        let records = served(&mut trial, &PARTITIONS);
        trial.shell(&format!("umount --lazy {name}"));
        assert_eq!(records, ledger(&trial));
    }
}
