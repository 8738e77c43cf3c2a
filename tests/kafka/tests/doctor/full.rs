//! Tests `doctor` on a file system without free blocks or inodes. Mounting one needs root.

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden::shell;

use crate::disk::Disk;
use crate::log;
use crate::node_runner::NodeRunner;
use crate::report::Report;
use crate::table::Verdict;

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
