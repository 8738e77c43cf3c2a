//! A restore that could lose data is refused, names the cause, and writes nothing (INV-4).

use std::fs::File;

use krabka_format_tests::cases;
use krabka_format_tests::doctor::{HOST_FORMS, while_running};
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};

use super::{FIRST_SEGMENT, command, for_node_2, report, unpack_cluster};

/// A change of the disks or of the command line, and the refusal.
struct Row {
    /// A script, in which `$L` is the metadata log of the source.
    change: &'static str,
    /// A part of the command line, and what replaces it.
    flags: [&'static str; 2],
    code: &'static str,
    cause: &'static str,
}

const fn disk(change: &'static str, code: &'static str, cause: &'static str) -> Row {
    Row {
        change,
        flags: ["", ""],
        code,
        cause,
    }
}

const fn flags(flags: [&'static str; 2], code: &'static str, cause: &'static str) -> Row {
    Row {
        change: ":",
        flags,
        code,
        cause,
    }
}

const UNFIT: &str = "source-unfit";
const UNACCOUNTED: &str = "nodes-unaccounted";
const LOST: &str = "--lost-nodes 2,3";

/// The source has a snapshot at offset 341, and segments at 308, 345 and 375. It ends at 383.
const UNUSABLE_SOURCES: [Row; 10] = [
    disk("rm -r n1", UNFIT, "n1/d1 has no readable meta.properties"),
    disk(
        "rm n1/d1/meta.properties",
        UNFIT,
        "has no readable meta.properties",
    ),
    disk("rm -r $L", UNFIT, "Use another survivor"),
    disk("spoil $L/*345.log 100", UNFIT, "345.log"),
    disk("spoil $L/*375.log 70", UNFIT, "375.log"),
    disk("spoil $L/*341-*.checkpoint 900", UNFIT, ".checkpoint"),
    disk("truncate -s 900 $L/*345.log", UNFIT, "345.log"),
    disk("rm $L/*345.log", UNFIT, "Use another survivor"),
    disk("rm -f $L/*.checkpoint", UNFIT, "Use another survivor"),
    flags(
        [LOST, "--lost-nodes 2,3 --cluster-id AQIDBAUGBwgJCgsMDQ4PEA"],
        "cluster-id-mismatch",
        "belongs to cluster 4L6g3nShT-eMCtK--X86sw",
    ),
];

const UNSAFE_FLAGS: [Row; 9] = [
    flags(
        [
            LOST,
            "--lost-nodes 2 --survivor node=3,offset=384,epoch=2,known-epoch=2",
        ],
        "source-behind",
        "Node 3 has later records",
    ),
    flags([LOST, "--lost-nodes 2"], UNACCOUNTED, "declared lost: 3."),
    flags([LOST, "--lost-nodes 2,3,9"], UNACCOUNTED, "know them: 9."),
    flags(
        [
            LOST,
            "--lost-nodes 2 --survivor node=3,offset=383,epoch=2,known-epoch=2",
        ],
        "survivors-can-elect",
        "voters 1, 3 can still elect",
    ),
    flags(
        ["--node-id 2", "--node-id 1"],
        UNACCOUNTED,
        "Node 1 is a survivor",
    ),
    flags(
        ["--node-id 2", "--node-id 1 --replaced-logs 1"],
        UNACCOUNTED,
        "some of its log directories are missing",
    ),
    flags(["new/d2", "n2/d2 -g"], UNACCOUNTED, "n2/d2 has partitions"),
    flags(
        ["4znU-", "5znU-"],
        "voter-directory-id-mismatch",
        "Node 1 keeps its disk",
    ),
    flags(
        ["new/d2", "n1/d1/new"],
        "nested-log-directories",
        "n1/d1/new is inside the source",
    ),
];

pub(super) fn cases(suite: Suite) -> Suite {
    const LOCKS: &str = "WASI has no locks";
    const SLOW: &str = "the same guest takes long to start elsewhere";
    let suite = cases!(
        suite,
        [
            restore_refuses_the_layout_of_krabka,
            restore_refuses_a_broker_that_is_unaccounted_for_or_ahead
        ]
    );
    suite
        .case_in(
            &HOST_FORMS,
            SLOW,
            "restore_refuses_an_unusable_source",
            |context| assert_rows_refused(context, &UNUSABLE_SOURCES),
        )
        .case_in(
            &HOST_FORMS,
            SLOW,
            "restore_refuses_unsafe_flags",
            |context| {
                assert_rows_refused(context, &UNSAFE_FLAGS);
            },
        )
        .case_in(
            &HOST_FORMS,
            LOCKS,
            "restore_refuses_a_running_source",
            restore_refuses_a_running_source,
        )
        .case_in(
            &HOST_FORMS,
            LOCKS,
            "restore_refuses_a_locked_directory",
            restore_refuses_a_locked_directory,
        )
}

fn assert_rows_refused(context: &Context, rows: &[Row]) {
    for row in rows {
        let context = &Context::new(context.form());
        unpack_cluster(context);
        let prelude = "L=n1/d1/__cluster_metadata-0; chmod -R u+w $L; spoil() { \
                   printf spoilt | dd of=$1 bs=1 seek=$2 conv=notrunc status=none; }";
        shell(&format!("{prelude}; {}", row.change), context.dir());
        let line = for_node_2("").replacen(row.flags[0], row.flags[1], 1);
        assert_refused(context, &line, row.code, row.cause);
    }
}

#[track_caller]
fn assert_refused(context: &Context, line: &str, code: &str, cause: &str) {
    let before = context.tree();
    for flags in ["--json", "--json --dry-run"] {
        let run = command(context, &format!("{line} {flags}")).run();
        let report = report(&run);
        assert_eq!(report["error"]["code"], code, "{cause}: {run}");
        assert_eq!(report["changed"], false);
        run.assert_code(
            if matches!(code, "locked" | "voter-directory-id-mismatch") {
                4
            } else {
                3
            },
        );
        run.assert_stderr_contains(cause);
    }
    context.assert_unchanged(&before);
}

fn restore_refuses_a_running_source(context: &Context) {
    unpack_cluster(context);
    shell("mv n1/d1 n1/d2 .", context.dir());
    let line = for_node_2("").replace("n1/d1", "d1");
    while_running(context, || {
        assert_refused(context, &line, "source-in-use", "is running");
    });
}

/// The directory has an unfinished restore, which another run may be writing.
fn restore_refuses_a_locked_directory(context: &Context) {
    unpack_cluster(context);
    let interrupted = command(context, &for_node_2("")).failing_after(FIRST_SEGMENT);
    interrupted.run().assert_code(4);
    let other = File::open(context.path("new/d1")).unwrap();
    other.lock().unwrap();
    let line = for_node_2("");
    assert_refused(context, &line, "locked", "new/d1 is locked by process");
}

fn restore_refuses_the_layout_of_krabka(context: &Context) {
    unpack_cluster(context);
    let before = context.tree();
    command(context, &for_node_2("").replace("--kafka-layout", ""))
        .run()
        .assert_code(2)
        .assert_stderr_contains("--restore-from needs --kafka-layout");
    context.assert_unchanged(&before);
}

/// Node 4 is a registered broker, and no voter.
fn restore_refuses_a_broker_that_is_unaccounted_for_or_ahead(context: &Context) {
    unpack("quorums/static-idle.tar.gz", context.dir());
    let line = "--kafka-layout --restore-from n1 --node-id 2 --log-dir new --lost-nodes 2,3";
    assert_refused(context, line, UNACCOUNTED, "declared lost: 4.");
    let ahead = format!("{line} --survivor node=4,offset=22,epoch=2,known-epoch=2");
    assert_refused(context, &ahead, "source-behind", "Node 4 has later records");
}
