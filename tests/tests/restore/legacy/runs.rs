//! The restores into which the other modules inject faults. Each writes node 1 from the source
//! `/old`.

use std::path::Path;
use std::sync::LazyLock;

use krabka_format_tests::environment::temporary_directory;
use krabka_format_tests::golden;
use krabka_format_tests::interruptions::Run;
use krabka_format_tests::memory::{Content, Contents, SimulatedFilesystem};
use krabka_format_tests::tree::Tree;
use krabka_format_tests::used_disks::killed_cluster;

pub(super) const ZERO_CHECKPOINT: &str =
    "/d1/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

/// Three combined nodes with snapshots, after a kill.
static COMBINED: LazyLock<Tree> = LazyLock::new(|| tree(killed_cluster));
/// Three controllers and broker 4. Their logs begin with the zero checkpoint.
static DYNAMIC: LazyLock<Tree> = LazyLock::new(|| quorum("three-leader-killed"));
static STATIC: LazyLock<Tree> = LazyLock::new(|| quorum("static-idle"));

const COMBINED_VOTERS: &str = "--initial-controllers=1@c1:9093:AQIDBAUGBwgJCgsMDQ4PEA,\
    2@c2:9093:MvDxzVmcRsaTz33bUuRU6A,3@c3:9093:ERITFBUWFxgZGhscHR4fIA";
const DYNAMIC_VOTERS: &str = "--initial-controllers=1@c1:9093:AQIDBAUGBwgJCgsMDQ4PEA,\
    2@c2:9093:2QIDBAUGBwgJCgsMDQ4PEA,3@c3:9093:ERITFBUWFxgZGhscHR4fIA";

fn tree(unpack: impl FnOnce(&Path)) -> Tree {
    let directory = temporary_directory();
    unpack(directory.path());
    Tree::capture(directory.path())
}

/// The checks of the suites need a cluster id of 16 bytes.
fn quorum(name: &str) -> Tree {
    tree(|directory| {
        golden::unpack(&format!("quorums/{name}.tar.gz"), directory);
        let rename = "sed -i s/my-cluster/4L6g3nShT-eMCtK--X86sw/ n?/meta.properties";
        golden::shell(rename, directory);
    })
}

/// Adds the files of a directory, without partitions, indexes and deleted files: each state of the
/// suites is a copy of the whole disk.
fn add_directory(
    disk: SimulatedFilesystem,
    tree: &Tree,
    from: &str,
    to: &str,
) -> SimulatedFilesystem {
    tree.paths().into_iter().fold(disk, |disk, path| {
        let Some((name, bytes)) = path.strip_prefix(from).zip(tree.bytes(path)) else {
            return disk;
        };
        let is_needed = match name.strip_prefix("/__cluster_metadata-0/") {
            None => name.rfind('/') == Some(0),
            Some(file) => {
                let ends = [".log", ".checkpoint", "quorum-state"];
                to == "/old" && ends.iter().any(|end| file.ends_with(end))
            }
        };
        if is_needed {
            disk.file(&format!("{to}{name}"), bytes)
        } else {
            disk
        }
    })
}

fn source(tree: &Tree, from: &str) -> SimulatedFilesystem {
    add_directory(SimulatedFilesystem::new(), tree, from, "/old")
}

pub(super) const ONE_DIRECTORY: Run = Run {
    name: "restore, one directory",
    build: || source(&DYNAMIC, "n2"),
    arguments: &[
        "--kafka-layout",
        "--restore-from=/old",
        "--log-dir=/d1",
        "--lost-nodes=1,3",
        "--survivor=node=4,offset=26,epoch=3,known-epoch=3",
        DYNAMIC_VOTERS,
    ],
    directories: &["/d1"],
    leftovers: &[],
};

pub(super) const TWO_DIRECTORIES: Run = Run {
    name: "restore, two directories",
    build: || source(&COMBINED, "n2/d1").directory("/d2"),
    arguments: &[
        "--kafka-layout",
        "--restore-from=/old",
        "--log-dir=/d1,/d2",
        "--lost-nodes=1,3",
        COMBINED_VOTERS,
    ],
    directories: &["/d1", "/d2"],
    leftovers: &[],
};

pub(super) const BESIDE_FORMATTED: Run = Run {
    name: "restore, beside the formatted directories of a broker",
    build: || {
        let disk = add_directory(source(&COMBINED, "n2/d1"), &COMBINED, "n1/d1", "/kept1");
        add_directory(disk, &COMBINED, "n1/d2", "/kept2").file("/kept2/rep-1/0.log", "records")
    },
    arguments: &[
        "--kafka-layout",
        "--restore-from=/old",
        "-g",
        "--metadata-log-dir=/d1",
        "--log-dir=/kept1,/kept2",
        "--lost-nodes=3",
        "--survivor=node=1,offset=383,epoch=2,known-epoch=2",
        "--replaced-logs=1",
        COMBINED_VOTERS,
    ],
    directories: &["/d1", "/kept1", "/kept2"],
    leftovers: &[],
};

pub(super) const OVER_A_FORMAT: Run = Run {
    name: "restore of a static quorum, two directories, over an interrupted format",
    build: || {
        let zero = DYNAMIC.bytes(&ZERO_CHECKPOINT.replace("/d1", "n1"));
        source(&STATIC, "n2")
            .file(ZERO_CHECKPOINT, zero.expect("it is in the archive"))
            .file("/d1/meta.properties.tmp", "#\n#Mon Nov 30")
    },
    arguments: &[
        "--kafka-layout",
        "--restore-from=/old",
        "--log-dir=/d1,/d2",
        "--lost-nodes=1,3",
        "--survivor=node=4,offset=21,epoch=2,known-epoch=2",
    ],
    directories: &["/d1", "/d2"],
    leftovers: &[ZERO_CHECKPOINT, "/d1/meta.properties.tmp"],
};

pub(super) const ALL: [Run; 4] = [
    ONE_DIRECTORY,
    TWO_DIRECTORIES,
    BESIDE_FORMATTED,
    OVER_A_FORMAT,
];

/// Returns the files in the metadata log of `/d1`.
pub(super) fn log_of(disk: &SimulatedFilesystem) -> Contents {
    let mut log = disk.contents();
    log.retain(|path, content| {
        path.starts_with("/d1/__cluster_metadata-0/") && matches!(content, Content::File(_))
    });
    log
}
