//! Tests a format on a disk that runs out of blocks or inodes at each file in turn.

use krabka_format_tests::forms::{Form, Unavailable};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::tree::Tree;
use serde_json::Value;

use super::mount::Disk;
use super::{assert_formatted, dry_then_real, format};
use crate::OWN_FORMS;

const CHECKPOINT: &str = "/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

/// The files of a run, in the order in which they are written. Each file takes
/// a page of tmpfs, so with room for N pages, the file at index N does not fit.
const FILES: [&str; 4] = [
    CHECKPOINT,
    "/bootstrap.records.bin",
    "/bootstrap.json",
    "/meta.properties.tmp",
];

/// The files and directories of a run, in the order in which they are created.
/// Each of them takes an inode.
const ENTRIES: [&str; 6] = [
    "",
    "/__cluster_metadata-0",
    CHECKPOINT,
    "/bootstrap.records.bin",
    "/bootstrap.json",
    "/meta.properties.tmp",
];

const PAGE: [u8; 4096] = [b'x'; 4096];

const RETRY: &str = "A retry can help when there are free blocks (df) and free inodes (df -i).";

pub(crate) fn add(mut suite: Suite, mounts: &Result<(), Unavailable>) -> Suite {
    for (room, file) in FILES.into_iter().enumerate() {
        let name = format!("reports_a_full_disk_with_room_for_{room}_files");
        suite = suite.case_requiring(mounts, &Form::ALL, "", &name, move |context| {
            // There are enough inodes for the run and for the files that fill
            // the pages.
            let disk = Disk::mount(mount_point(context), "size=128k,nr_inodes=1k");
            assert_fails_when_full(
                &disk,
                &PAGE,
                room,
                context,
                &format!("cannot write ~{file}"),
            );
        });
    }
    for (room, entry) in ENTRIES.into_iter().enumerate() {
        let name = format!("reports_a_full_disk_with_room_for_{room}_entries");
        let reason =
            "the other forms fail in another operation, and the cases about files cover them";
        suite = suite.case_requiring(mounts, &OWN_FORMS, reason, &name, move |context| {
            let disk = Disk::mount(mount_point(context), "size=1m,nr_inodes=24");
            assert_fails_when_full(
                &disk,
                &[],
                room,
                context,
                &format!("cannot create ~{entry}"),
            );
        });
    }
    let reason = "in a foreign runtime, the limit would also apply to the runtime itself";
    suite
        .case_in(
            &OWN_FORMS,
            reason,
            "reports_the_file_size_limit_of_the_process",
            reports_the_file_size_limit_of_the_process,
        )
        .case_in(
            &[Form::Sandboxed],
            "only wasmtime reserves addresses",
            "reports_the_address_space_limit_of_the_process",
            reports_the_address_space_limit_of_the_process,
        )
}

/// Checks the limit that `ulimit -f` sets. The checkpoint at offset 0 is
/// the first file that exceeds the limit.
fn reports_the_file_size_limit_of_the_process(context: &Context) {
    let run = format(context, "node")
        .under(["prlimit", "--fsize=400"])
        .run();
    let file = context.path("node") + CHECKPOINT;
    run.assert_code(4).assert_stderr_lines(&[
        format!("cannot write {file}: the file is too large"),
        "A retry cannot help until larger files are allowed (ulimit -f).".to_owned(),
    ]);
    format(context, "node").run().assert_code(0);
    assert_formatted(context, "node");
}

/// Checks the limit that `ulimit -v` sets.
fn reports_the_address_space_limit_of_the_process(context: &Context) {
    let node = format(context, "node");
    let limit = ["prlimit", "--as=4000000000"];
    for (schema, invocation) in [
        ("report", node.clone().argument("--json")),
        ("info", context.invocation(&["info", "--json", "node"])),
    ] {
        let run = invocation.under(limit).run();
        run.assert_code(4);
        let answer: Value = serde_json::from_str(&run.stdout).expect("it is JSON");
        assert_valid(schema, &answer);
        assert_eq!(answer["error"]["code"], "sandbox-setup", "{run}");
    }
    let run = node.clone().under(limit).run();
    run.assert_code(4).assert_stdout("").assert_stderr_lines(&[
        "the sandbox can't be set up: it needs 4 GiB of address space. Raise ulimit -v, or run without --sandbox",
        "A retry can help if the cause is temporary.",
    ]);
    node.run().assert_code(0);
    assert_formatted(context, "node");
}

fn mount_point(context: &Context) -> std::path::PathBuf {
    context.create("disk");
    context.dir().join("disk")
}

/// Fills the disk with files that contain `filler_bytes`, and removes `room` of them. Then formats
/// a directory, and asserts the failure. In `failure`, `~` stands for the log directory. The same
/// command must finish when there is more room.
fn assert_fails_when_full(
    disk: &Disk,
    filler_bytes: &[u8],
    room: usize,
    context: &Context,
    failure: &str,
) {
    // The run must not change a foreign directory next to the log directory
    // (INV-3).
    context.write("disk/other/topic-0/00000000000000000000.log", "records");
    let other = disk.root().join("other");
    let before = Tree::capture(&other);
    let mut filler = disk.fill(filler_bytes);
    filler.remove(room);

    let run = dry_then_real(context, &format(context, "disk/node"));
    let node = context.path("disk/node");
    let is_created = !failure.ends_with('~');
    let failure = failure.replace('~', &node);
    let voter = "Formatting dynamic metadata voter directory";
    // A directory that cannot be created is not announced.
    let mut announced = vec![format!("{voter} {node} with metadata.version 4.3-IV0.")];
    announced.retain(|_| is_created);
    run.assert_code(4)
        .assert_stderr_lines(&[
            format!("{failure}: no space left on the device"),
            RETRY.to_owned(),
        ])
        .assert_stdout_lines(&announced);
    let properties = disk.root().join("node/meta.properties");
    assert!(!properties.exists(), "INV-1\n{run}");
    let differences = before.differences(&Tree::capture(&other));
    assert!(differences.is_empty(), "INV-3\n{differences}");

    // The same command fails again on the full disk, which now holds the
    // leftovers of the first run.
    dry_then_real(context, &format(context, "disk/node")).assert_code(4);

    filler.remove_all();
    format(context, "disk/node").run().assert_code(0);
    assert_formatted(context, "disk/node");
    let differences = before.differences(&Tree::capture(&other));
    assert!(differences.is_empty(), "INV-3\n{differences}");
}
