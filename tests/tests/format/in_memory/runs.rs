//! The command lines and initial disks into which the other modules inject crashes and I/O errors.

use krabka_format_formatter::ids::{ClusterId, DirectoryId, NodeId, Uuid};
use krabka_format_formatter::meta_properties::MetaProperties;
use krabka_format_tests::interruptions::Run;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::{FIXED_MS, SimulatedPlatform};

/// The cluster of the directories that are formatted before a run.
pub(crate) const CLUSTER: [u8; 16] = *b"\x10cluster\x40\0\x80\0....";

/// The entropy seed of a rerun. The first run has seed 1, so the two generate different ids.
pub(crate) const RERUN_SEED: u64 = 2;

const VOTERS: &str = "1@c1.example:9093:AQIDBAUGBwgJCgsMDQ4PEA,2@[::1]:9093:ERITFBUWFxgZGhscHR4fIA";
const OTHER_VOTERS: &str = "2@c2:9093:ERITFBUWFxgZGhscHR4fIA";

/// Returns a `meta.properties` of node 1, with a directory id that ends in `number`.
pub(crate) fn marker(number: u8) -> Vec<u8> {
    let mut directory_id = *b"\x20directo\x40\0\x80\0....";
    directory_id[15] = number;
    MetaProperties::new(
        ClusterId(Uuid::from_bytes(CLUSTER)),
        NodeId::new(1).unwrap(),
        DirectoryId(Uuid::from_bytes(directory_id)),
    )
    .write(FIXED_MS / 1000)
}

/// Creates a disk with foreign files beside the log directories.
fn disk() -> SimulatedFilesystem {
    SimulatedFilesystem::new()
        .file("/neighbour/data", "not ours")
        .file("/d10/meta.properties.tmp", "nor this")
}

pub(crate) fn with_directories(paths: &[&str]) -> SimulatedFilesystem {
    paths.iter().fold(disk(), |disk, path| disk.directory(path))
}

pub(crate) fn two_directories() -> SimulatedFilesystem {
    with_directories(&["/d1", "/d2"])
}

/// Adds every file of an unfinished run, some of them incomplete.
pub(crate) fn with_leftovers(disk: SimulatedFilesystem, path: &str) -> SimulatedFilesystem {
    disk.file(&format!("{path}/bootstrap.json"), "{\n")
        .file(&format!("{path}/bootstrap.records.bin"), "")
        .file(&format!("{path}/meta.properties.tmp"), "#\n#Tue")
        .file(
            &format!("{path}/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint"),
            [0; 12],
        )
}

/// Adds a formatted data directory that has data.
fn with_formatted(disk: SimulatedFilesystem, path: &str, number: u8) -> SimulatedFilesystem {
    disk.file(&format!("{path}/meta.properties"), marker(number))
        .file(&format!("{path}/topic-0/00000000000000000000.log"), "data")
}

/// Returns all runs of the table.
pub(crate) fn all() -> Vec<Run> {
    let mut runs = in_every_mode();
    runs.extend(in_every_directory_state());
    runs.extend([
        interrupted(),
        interrupted_in_another_role(),
        resumed(),
        resumed_again(),
    ]);
    runs.extend(resumed_with_other_flags());
    runs.extend(killed());
    runs.extend(for_kafka());
    runs
}

/// Returns [`all`], a nested run, and runs whose names begin with `kafka-storage`, which selects
/// the policy of that command.
pub(crate) fn all_with_kafka_storage() -> Vec<Run> {
    let foreign = run(
        "kafka-storage, beside foreign entries",
        || {
            disk()
                .directory("/d1/lost+found")
                .file("/d2/orders-0/0.log", "data")
        },
        &[
            "--log-dir=/d1,/d2",
            "--kafka-version=4.4.0",
            "-r4.1",
            "-I",
            VOTERS,
            "--ignore=replaced-voter",
        ],
        &["/d1", "/d2"],
    );
    let after_kafka = Run {
        name: "kafka-storage, after Kafka's tool was interrupted",
        build: || {
            disk()
                .file("/d1/README", "not ours")
                .file("/d1/bootstrap.checkpoint", [0; 12])
                .file("/d1/meta.properties.tmp", marker(1))
                .file("/d2/bootstrap.checkpoint.tmp", [0; 12])
        },
        leftovers: &["/d1/bootstrap.checkpoint", "/d1/meta.properties.tmp"],
        ..foreign
    };
    let nested = run(
        "a log directory inside the metadata log directory",
        disk,
        &[
            "--metadata-log-dir=/d1",
            "--log-dir=/d1/in",
            "--kafka-version=4.4.0",
            "-r4.1",
            "-I",
            VOTERS,
        ],
        &["/d1", "/d1/in"],
    );
    all()
        .into_iter()
        .chain([foreign, after_kafka, nested])
        .collect()
}

fn run(
    name: &'static str,
    build: fn() -> SimulatedFilesystem,
    arguments: &'static [&'static str],
    directories: &'static [&'static str],
) -> Run {
    Run {
        name,
        build,
        arguments,
        directories,
        leftovers: &[],
    }
}

/// Returns runs over empty directories, in each quorum mode.
fn in_every_mode() -> Vec<Run> {
    vec![
        run(
            "static, one directory",
            || with_directories(&["/d1"]),
            &["--log-dir", "/d1"],
            &["/d1"],
        ),
        run(
            "static, three directories",
            || with_directories(&["/d1", "/d2", "/d3"]),
            &["--log-dir", "/d1,/d2,/d3"],
            &["/d1", "/d2", "/d3"],
        ),
        run(
            "initial controllers, five directories",
            || with_directories(&["/d1", "/d2", "/d3", "/d4", "/d5"]),
            &["--log-dir=/d1,/d2,/d3,/d4,/d5", "-I", VOTERS],
            &["/d1", "/d2", "/d3", "/d4", "/d5"],
        ),
        run(
            "standalone, two directories",
            two_directories,
            &["--log-dir=/d1,/d2", "-s", "--controller-listener=c:9093"],
            &["/d1", "/d2"],
        ),
        run(
            "standalone, ids given",
            two_directories,
            &[
                "--log-dir=/d1,/d2",
                "--standalone",
                "--controller-listener=c:9093",
                "--cluster-id=AQIDBAUGBwgJCgsMDQ4PEA",
                "--directory-id=ERITFBUWFxgZGhscHR4fIA",
            ],
            &["/d1", "/d2"],
        ),
        run(
            "initial controllers, a voter, a separate metadata log directory",
            two_directories,
            &["--log-dir=/d1", "--metadata-log-dir=/d2", "-I", VOTERS],
            &["/d2", "/d1"],
        ),
        run(
            "initial controllers, no voter",
            || with_directories(&["/d1"]),
            &["--log-dir=/d1", "-I", OTHER_VOTERS],
            &["/d1"],
        ),
        run(
            "no initial controllers",
            two_directories,
            &["--log-dir=/d1,/d2", "-N"],
            &["/d1", "/d2"],
        ),
    ]
}

/// Returns runs over absent, unreadable and formatted directories, and on another platform.
fn in_every_directory_state() -> Vec<Run> {
    vec![
        run(
            "an unreadable data directory",
            || with_directories(&["/d1", "/d2", "/d3"]).denied("/d3"),
            &["--log-dir=/d1,/d2,/d3"],
            &["/d1", "/d2"],
        ),
        run(
            "absent directories with shared missing parents",
            disk,
            &["--log-dir=/x/y/d1,/x/y/d2,/x/z/d3", "-N"],
            &["/x/y/d1", "/x/y/d2", "/x/z/d3"],
        ),
        run(
            "mixed, a data directory is formatted",
            || with_formatted(with_directories(&["/d1"]), "/d2", 2),
            &[
                "--log-dir=/d1,/d2,/d3",
                "-N",
                "-g",
                "--ignore=new-directory",
            ],
            &["/d1", "/d2", "/d3"],
        ),
        run(
            "mixed, the metadata log directory is formatted",
            || {
                with_formatted(disk(), "/d1", 1)
                    .file("/d1/bootstrap.json", "{}")
                    .file("/d1/bootstrap.records.bin", "records")
            },
            &["--log-dir=/d1,/d2", "-g", "--ignore=new-directory"],
            &["/d1", "/d2"],
        ),
        run(
            "all are formatted",
            || with_formatted(with_formatted(disk(), "/d1", 1), "/d2", 2),
            &["--log-dir=/d1,/d2", "--ignore-formatted"],
            &["/d1", "/d2"],
        ),
        run(
            "a marker of krabka 0.x",
            || disk().file("/d1/meta.properties.json", "{}"),
            &["--log-dir=/d1"],
            &["/d1"],
        ),
        run(
            "standalone, directories can't be synced",
            || two_directories().without_directory_sync(),
            &["--log-dir=/d1,/d2", "-s", "--controller-listener=c:9093"],
            &["/d1", "/d2"],
        ),
    ]
}

fn interrupted() -> Run {
    Run {
        name: "interrupted",
        build: || with_leftovers(with_directories(&["/d2"]), "/d1"),
        arguments: &["--log-dir=/d1,/d2", "-N"],
        directories: &["/d1", "/d2"],
        leftovers: LEFTOVERS_OF_D1,
    }
}

fn interrupted_in_another_role() -> Run {
    Run {
        name: "interrupted when a data directory was the metadata log directory",
        build: || with_leftovers(with_directories(&["/d2"]), "/d1"),
        arguments: &["--log-dir=/d2,/d1"],
        directories: &["/d2", "/d1"],
        leftovers: LEFTOVERS_OF_D1,
    }
}

/// The entries that [`with_leftovers`] creates in `/d1`.
const LEFTOVERS_OF_D1: &[&str] = &[
    "/d1/bootstrap.json",
    "/d1/bootstrap.records.bin",
    "/d1/meta.properties.tmp",
    "/d1/__cluster_metadata-0",
    "/d1/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
];

/// Returns a run that finishes the job of a run that was interrupted while
/// publishing. It does not need `--ignore-formatted`.
fn resumed() -> Run {
    Run {
        name: "interrupted while publishing",
        build: || {
            with_leftovers(disk(), "/d1")
                .file("/d2/meta.properties", marker(2))
                .file("/d3/meta.properties.tmp", marker(3))
        },
        arguments: &["--log-dir=/d1,/d2,/d3", "-N"],
        directories: &["/d1", "/d2", "/d3"],
        leftovers: &[
            "/d1/bootstrap.json",
            "/d1/bootstrap.records.bin",
            "/d1/meta.properties.tmp",
            "/d1/__cluster_metadata-0",
            "/d1/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
            "/d3/meta.properties.tmp",
        ],
    }
}

/// Returns a run on the leftovers of two other runs. One of them published a directory that the
/// other had staged. This run is not in the table of [`all`], because the mutation tests also
/// search the runs of that table for unneeded syncs.
pub(crate) fn resumed_after_a_race() -> Run {
    Run {
        name: "interrupted while another run published",
        build: || {
            with_leftovers(disk(), "/d1")
                .file("/d2/meta.properties", marker(2))
                .file("/d2/meta.properties.tmp", marker(3))
                .file("/d3/meta.properties", marker(4))
                .file("/d3/meta.properties.tmp", "nor this")
        },
        arguments: &["--log-dir=/d1,/d2,/d3"],
        directories: &["/d1", "/d2", "/d3"],
        leftovers: &[
            "/d1/bootstrap.json",
            "/d1/bootstrap.records.bin",
            "/d1/meta.properties.tmp",
            "/d1/__cluster_metadata-0",
            "/d1/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
            "/d2/meta.properties.tmp",
        ],
    }
}

/// Returns runs on the disk of [`resumed`], with other command lines.
fn resumed_with_other_flags() -> [Run; 3] {
    [
        Run {
            name: "resumed in another quorum mode",
            arguments: &["--log-dir=/d1,/d2,/d3"],
            ..resumed()
        },
        Run {
            name: "resumed with another metadata log directory",
            arguments: &["--log-dir=/d1,/d2", "--metadata-log-dir=/d3", "-N"],
            directories: &["/d3", "/d1", "/d2"],
            ..resumed()
        },
        Run {
            name: "resumed with one more directory",
            arguments: &["--log-dir=/d1,/d2,/d3,/d4", "-N"],
            directories: &["/d1", "/d2", "/d3", "/d4"],
            ..resumed()
        },
    ]
}

/// Returns a run on the leftovers of two other runs. The second run resumed the first, and was
/// interrupted. It had already removed the temporary marker of the metadata log directory.
fn resumed_again() -> Run {
    Run {
        name: "interrupted while resuming",
        build: || {
            disk()
                .file("/d1/bootstrap.json", "{\n")
                .file("/d1/bootstrap.records.bin", [0, 0, 30])
                .file("/d2/meta.properties", marker(2))
        },
        arguments: &["--log-dir=/d1,/d2"],
        directories: &["/d1", "/d2"],
        leftovers: &["/d1/bootstrap.json", "/d1/bootstrap.records.bin"],
    }
}

/// Returns runs on the leftovers of a run that was killed while it created
/// directories. The directory that it created last is not on stable storage.
fn killed() -> [Run; 3] {
    [
        Run {
            name: "killed after creating a parent directory",
            build: || killed_before(&["--log-dir=/x/y/d1"], "sync /"),
            arguments: &["--log-dir=/x/y/d1"],
            directories: &["/x/y/d1"],
            leftovers: &["/x"],
        },
        Run {
            name: "killed after creating a log directory",
            build: || killed_before(&["--log-dir=/x/y/d1"], "sync /x/y"),
            arguments: &["--log-dir=/x/y/d1"],
            directories: &["/x/y/d1"],
            leftovers: &["/x/y/d1"],
        },
        Run {
            name: "killed after creating the second log directory",
            build: || killed_before(&["--log-dir=/d1,/x/d2", "-N"], "sync /x"),
            arguments: &["--log-dir=/d1,/x/d2", "-N"],
            directories: &["/d1", "/x/d2"],
            leftovers: &[
                "/d1",
                "/d1/bootstrap.json",
                "/d1/bootstrap.records.bin",
                "/d1/meta.properties.tmp",
                "/d1/__cluster_metadata-0",
                "/d1/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
                "/x",
                "/x/d2",
            ],
        },
    ]
}

/// Returns runs with `--kafka-version`, which writes `bootstrap.checkpoint`.
fn for_kafka() -> [Run; 4] {
    [
        run(
            "Kafka, static",
            two_directories,
            &["--log-dir=/d1,/d2", "--kafka-version=4.4.0", "-r4.1"],
            &["/d1", "/d2"],
        ),
        run(
            "Kafka, a voter",
            two_directories,
            &[
                "--log-dir=/d1,/d2",
                "--kafka-version=4.4.0",
                "-r4.1",
                "-I",
                VOTERS,
            ],
            &["/d1", "/d2"],
        ),
        Run {
            name: "Kafka, resumed",
            build: || {
                disk()
                    .file("/d1/bootstrap.checkpoint", [0; 12])
                    .file("/d1/meta.properties.tmp", marker(1))
                    .file("/d2/meta.properties", marker(2))
                    .file("/d3/meta.properties.tmp", marker(3))
            },
            arguments: &[
                "--log-dir=/d1,/d2,/d3",
                "--kafka-version=4.4.0",
                "-r4.1",
                "-N",
            ],
            directories: &["/d1", "/d2", "/d3"],
            leftovers: &[
                "/d1/bootstrap.checkpoint",
                "/d1/meta.properties.tmp",
                "/d3/meta.properties.tmp",
            ],
        },
        Run {
            name: "Kafka, after a run for krabka",
            arguments: &["--log-dir=/d1,/d2", "--kafka-version=4.4.0", "-r4.1"],
            ..interrupted()
        },
    ]
}

/// Returns the disk after a run that was killed before the step `line`. The
/// machine kept running, so unsynced changes are still pending.
fn killed_before(arguments: &[&str], line: &str) -> SimulatedFilesystem {
    let arguments: Vec<&str> = ["--node-id=1"].iter().chain(arguments).copied().collect();
    let baseline = disk();
    assert_eq!(SimulatedPlatform::new(&baseline).run(&arguments), 0);
    let step = baseline.steps().iter().position(|step| step == line);
    let killed = disk();
    killed.crash_at(step.unwrap_or_else(|| panic!("no step is {line}")));
    assert_eq!(SimulatedPlatform::new(&killed).run(&arguments), 4);
    killed.restart_process();
    killed
}
