//! Notes of `--ignore-formatted` about differences between the request and the disk.

use std::fs;

use krabka_format_tests::command_line::{codes, run_line};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden};

use crate::decisions::support::{
    CHECKPOINT, CLUSTER, DIRECTORY, OTHER_DIRECTORY, assert_notes, notes, run, write_file,
};

const ALICE: &str = "-SSCRAM-SHA-256=[name=alice,password=secret]";

const ACL: &str = "--add-acl=principal=User:alice,host=*,operation=All,permission=Allow,\
    resource=Topic:orders";

const LISTENER: &str = "--controller-listener=h1:9093";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            the_same_command_is_repeated_without_a_note,
            only_the_last_credential_of_a_user_is_compared,
            prints_a_note_for_each_difference_from_the_files_on_disk,
            notes_that_a_data_directory_has_no_bootstrap_records,
            compares_only_requested_values,
            names_the_voter_that_differs_in_a_long_list,
            levels_and_voters_of_a_running_node_are_not_compared,
            compares_the_voters_of_a_node_without_records,
            notes_partitions_without_a_metadata_log,
            compares_a_directory_that_kafka_formatted,
            notes_a_damaged_file_instead_of_comparing_it,
        ]
    )
}

/// Repeats the command, like an init container at each start of a pod.
fn the_same_command_is_repeated_without_a_note(context: &Context) {
    let voters = format!("-I2@h2:9093:{OTHER_DIRECTORY},1@h1:9093:{DIRECTORY}");
    for (name, mode) in [
        ("static", &[][..]),
        ("standalone", &["-s", LISTENER]),
        ("initial", &[&voters]),
        ("none", &["-N"]),
    ] {
        let seeds = ["-t", CLUSTER, "-r4.2", "-fgroup.version=0", ALICE, ACL];
        let flags = [mode, &seeds].concat();
        let start = || run(context, &[name], &[&flags[..], &["-g"]].concat());
        let first: &[&[&str]] = if mode == ["-N"] {
            &[&["have no effect"]]
        } else {
            &[]
        };
        assert_notes(start().assert_code(0), first);
        assert_notes(start().assert_code(0), &[]);
    }
}

fn only_the_last_credential_of_a_user_is_compared(context: &Context) {
    let other = "-SSCRAM-SHA-256=[name=alice,password=other]";
    let start = || {
        run(
            context,
            &["d"],
            &[other, ALICE, "-g", "--ignore=credentials-ignored"],
        )
    };
    assert_notes(start().assert_code(0), &[&["only the last one"]]);
    assert_notes(start().assert_code(0), &[]);
    let expected: &[&str] = &["other passwords", "alice (SCRAM-SHA-256)"];
    assert_differences(context, "d", &[ALICE, other], &[expected]);
}

/// Runs the command for the node again, with different flags. Asserts the
/// notes, and that nothing changes.
#[track_caller]
fn assert_differences(context: &Context, name: &str, flags: &[&str], expected: &[&[&str]]) {
    let before = context.tree();
    for extra in [&["-g"][..], &["-g", "--dry-run"]] {
        let run = run(context, &[name], &[flags, extra].concat());
        assert_notes(run.assert_code(0), expected);
        for note in notes(&run) {
            let path = context.path(name);
            assert!(
                note.starts_with(&path),
                "the note does not name the directory\n{run}"
            );
        }
    }
    context.assert_unchanged(&before);
}

fn prints_a_note_for_each_difference_from_the_files_on_disk(context: &Context) {
    let flags = ["-t", CLUSTER, "-s", LISTENER, "-r4.2", ALICE, ACL];
    let own = ["--directory-id", DIRECTORY];
    run(context, &["d"], &[&flags[..], &own].concat()).assert_code(0);
    let voter = |host: &str, id: &str| format!("1@{host}:9093:{id}");
    let stored = voter("h1", DIRECTORY);
    let other = voter("h2", DIRECTORY);
    let moved = format!("-I{}", voter("h1", OTHER_DIRECTORY));
    let listed = format!("-I{stored}");
    for (flags, expected) in [
        (
            &[&*moved][..],
            &[&[DIRECTORY, OTHER_DIRECTORY, "node 1"][..]][..],
        ),
        (&[&*listed], &[]),
        (
            &["-s", "--controller-listener=h2:9093"],
            &[&[&stored, &other]],
        ),
        (
            &["-s", LISTENER, "--controller-listener-name=ctl"],
            &[&["CONTROLLER", "CTL"]],
        ),
        (
            &["-r4.3"],
            &[&[
                "metadata.version=29 (4.2-IV1)",
                "metadata.version=30 (4.3-IV0)",
            ]],
        ),
        (
            &["-fmetadata.version=28"],
            &[&["metadata.version=29", "metadata.version=28 (4.2-IV0)"]],
        ),
        (
            &["-fshare.version=0", "-fkrabka.version=1"],
            &[
                &["share.version=1", "share.version=0"],
                &["krabka.version=0", "krabka.version=1"],
            ],
        ),
        (
            &[
                "-SSCRAM-SHA-512=[name=alice,password=secret]",
                "-SSCRAM-SHA-256=[name=bob,password=p]",
            ],
            &[&[
                "alice (SCRAM-SHA-512) and bob (SCRAM-SHA-256)",
                "kafka-configs",
            ]],
        ),
        (
            &["-SSCRAM-SHA-256=[name=alice,password=other]"],
            &[&["other passwords", "alice (SCRAM-SHA-256)"]],
        ),
        (
            &[&*ACL.replace("operation=All", "operation=Read")],
            &[&["User:alice", "kafka-acls"]],
        ),
    ] {
        assert_differences(context, "d", flags, expected);
    }
    // A static quorum has no voters on disk.
    run(context, &["static"], &[]).assert_code(0);
    assert_differences(
        context,
        "static",
        &["-s", LISTENER],
        &[&["with no voters", "1@h1:9093:"]],
    );
    assert_differences(
        context,
        "static",
        &["-N"],
        &[&["static quorum", "--no-initial-controllers"]],
    );
}

/// Checks a data directory that becomes the metadata log directory, since the separate metadata log
/// directory is no longer configured. A node would start with the default feature levels.
fn notes_that_a_data_directory_has_no_bootstrap_records(context: &Context) {
    run(context, &["m", "d"], &["-r3.9", "-s", LISTENER, ALICE]).assert_code(0);
    let expected: &[&str] = &[
        "as a data directory",
        "make that directory the metadata log directory",
    ];
    for flags in [
        &["-r3.9"][..],
        &["-N"],
        &["-s", LISTENER],
        &[ALICE],
        &["-r3.9", "-s", LISTENER, ALICE, ACL],
    ] {
        assert_differences(context, "d", flags, &[expected]);
    }
    assert_differences(context, "d", &[], &[]);
}

/// Checks that a node gets no note if only the defaults of the release differ.
fn compares_only_requested_values(context: &Context) {
    run(context, &["d"], &["-r3.9", "-s", LISTENER, ALICE]).assert_code(0);
    for flags in [&[][..], &["--unstable-feature-versions-enable"], &["-N"]] {
        assert_differences(context, "d", flags, &[]);
    }
    // The default name of the listener is not compared.
    let named = ["-s", LISTENER, "--controller-listener-name=ctl"];
    run(context, &["named"], &named).assert_code(0);
    assert_differences(context, "named", &["-s", LISTENER], &[]);
}

/// Checks that the note shows the difference, although it shows only the first voters.
fn names_the_voter_that_differs_in_a_long_list(context: &Context) {
    let list = |host: &str| {
        let others = (2..=6).map(|id| format!("{id}@h{id}:9093:{OTHER_DIRECTORY}"));
        let voters: Vec<String> = [format!("1@h1:9093:{DIRECTORY}")]
            .into_iter()
            .chain(others)
            .chain([format!("7@{host}:9093:{OTHER_DIRECTORY}")])
            .collect();
        format!("-I{}", voters.join(","))
    };
    let consent = "--ignore=voters-same-directory-id";
    run(context, &["d"], &["-t", CLUSTER, &list("h7"), consent]).assert_code(0);
    let run = run(context, &["d"], &["-g", &list("other")]);
    run.assert_code(0);
    let voters = [
        format!("7@h7:9093:{OTHER_DIRECTORY}"),
        format!("7@other:9093:{OTHER_DIRECTORY}"),
    ];
    let is_shown = |note: &str| voters.iter().all(|voter| note.contains(voter));
    assert!(notes(&run).into_iter().any(is_shown), "{run}");
}

/// Checks that levels and voters of a running node are not compared. Kafka's tools can change them,
/// so the bootstrap records no longer show the current values.
fn levels_and_voters_of_a_running_node_are_not_compared(context: &Context) {
    run(context, &["d"], &["-r4.2", "-s", LISTENER, ALICE]).assert_code(0);
    write_file(context, "d", "__cluster_metadata-0/quorum-state", "{}");
    let flags = ["-r4.3", "-s", "--controller-listener=h2:9093", ALICE];
    assert_differences(context, "d", &flags, &[]);
    let bob = "-SSCRAM-SHA-256=[name=bob,password=p]";
    assert_differences(context, "d", &[bob], &[&["bob", "kafka-configs"]]);
    // Hashing the passwords would slow every start, so only a dry run compares them.
    let other = "-SSCRAM-SHA-256=[name=alice,password=other]";
    assert_notes(run(context, &["d"], &[other, "-g"]).assert_code(0), &[]);
    let dry_run = run(context, &["d"], &[other, "-g", "--dry-run"]);
    assert_notes(&dry_run, &[&["other passwords"]]);
}

fn compares_the_voters_of_a_node_without_records(context: &Context) {
    run(context, &["failed"], &["-s", LISTENER]).assert_code(0);
    let segment = "__cluster_metadata-0/00000000000000000000.log";
    write_file(context, "failed", segment, "");
    let moved = ["-s", "--controller-listener=h2:9093"];
    assert_differences(context, "failed", &moved, &[&["has no record yet"]]);

    // A node that has joined a quorum can never start standalone.
    run(context, &["joined"], &["-t", CLUSTER, "-N"]).assert_code(0);
    write_file(context, "joined", "__cluster_metadata-0/quorum-state", "{}");
    assert_differences(context, "joined", &["-s", LISTENER], &[&["no voters"]]);
}

fn notes_partitions_without_a_metadata_log(context: &Context) {
    let restart = |name: &str, flags: &str| {
        let line = format!("--node-id 1 -t {CLUSTER} -g --log-dir @/{name} {flags}");
        run_line(context, &line).assert_code(0).clone()
    };
    let kafka = "--kafka-version 4.3.1";
    let standalone = &format!("{kafka} -s {LISTENER}");
    for (name, flags) in [("krabka", ""), ("kafka", kafka), ("emptied", standalone)] {
        restart(name, flags);
        context.create(&format!("{name}/orders-0"));
    }
    // A krabka node that is only a broker needs no metadata log.
    assert_notes(&restart("krabka", ""), &[]);
    // The node may be a broker that fetches the log, so this is no warning.
    let restarted = restart("kafka", kafka);
    assert_eq!(codes(&restarted), ["metadata-log-missing"]);
    assert!(!restarted.stderr.contains("Warning: "), "{restarted}");
    // New bootstrap files would start an empty cluster beside the partitions.
    fs::remove_file(context.path(&format!("emptied/{CHECKPOINT}"))).unwrap();
    restart("emptied", standalone).assert_stderr_contains("although a node has used the directory");
}

/// Checks a node that Kafka formatted. Kafka 4.4 writes the bootstrap records into the zero
/// checkpoint. Kafka 4.3 writes them into `bootstrap.checkpoint`.
fn compares_a_directory_that_kafka_formatted(context: &Context) {
    for (release, own, level) in [
        ("kafka-4.3.1", "-r4.3", "metadata.version=30 (4.3-IV0)"),
        ("kafka-4.4-trunk", "-r4.4", "metadata.version=33 (4.4-IV2)"),
    ] {
        let from = golden::path(&format!("{release}/standalone/d1"));
        for name in ["meta.properties", CHECKPOINT] {
            let bytes = fs::read(from.join(name)).unwrap();
            write_file(context, release, name, bytes);
        }
        if let Ok(bytes) = fs::read(from.join("bootstrap.checkpoint")) {
            write_file(context, release, "bootstrap.checkpoint", bytes);
        }
        let differs = |flags: &[&str], notes: &[&[&str]]| {
            assert_differences(
                context,
                release,
                &[flags, &["--kafka-version=4.4.0"]].concat(),
                notes,
            );
        };
        differs(&[own, "-s", "--controller-listener=localhost:9093"], &[]);
        differs(&["-r3.9"], &[&[level, "=21 (3.9-IV0)"]]);
        differs(
            &[own, "-s", "--controller-listener=h:9093"],
            &[&["@localhost:9093:", "@h:9093:"]],
        );
        differs(
            &[own, ALICE],
            &[&["alice (SCRAM-SHA-256)", "kafka-configs"]],
        );
    }
}

fn notes_a_damaged_file_instead_of_comparing_it(context: &Context) {
    let flags = ["-s", LISTENER, "-r4.2"];
    run(context, &["d"], &flags).assert_code(0);
    write_file(context, "d", "bootstrap.records.bin", "no records");
    write_file(context, "d", CHECKPOINT, "no snapshot");
    let other = ["-s", "--controller-listener=h2:9093", "-r4.3", "-g", ALICE];
    let notes: [&[&str]; 3] = [
        &["no effect"],
        &[".checkpoint is corrupt"],
        &[".bin is corrupt"],
    ];
    assert_notes(&run(context, &["d"], &other), &notes);
}
