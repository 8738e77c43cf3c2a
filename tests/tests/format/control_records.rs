//! Tests the control records of the zero checkpoint. krabka requires that the header is followed by
//! both `KRaftVersion` and `KRaftVoters`, or by neither.

use krabka_format_formatter::internal::records::ControlRecord::{
    KRaftVersion, KRaftVoters, SnapshotFooter, SnapshotHeader,
};
use krabka_format_formatter::internal::records::kafka::Snapshot;
use krabka_format_tests::cases;
use krabka_format_tests::command_line::{CLUSTER, codes, run_line};
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};

const CHECKPOINT: &str = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            control_records_are_in_krabkas_order_in_every_mode,
            notes_a_missing_voters_record_until_it_is_added,
        ]
    )
}

/// Asserts the order of the control records, and returns the number of voters.
fn voter_count(context: &Context, directory: &str) -> Option<usize> {
    let tree = context.tree();
    let bytes = tree.bytes(&format!("{directory}/{CHECKPOINT}"))?;
    let snapshot = Snapshot::decode(bytes).expect("it is a snapshot");
    match snapshot
        .into_control_records()
        .collect::<Vec<_>>()
        .as_slice()
    {
        [
            SnapshotHeader { .. },
            KRaftVersion { level: 1 },
            KRaftVoters { voters },
            SnapshotFooter,
        ] => Some(voters.len()),
        other => panic!("{directory}: {other:?}"),
    }
}

fn control_records_are_in_krabkas_order_in_every_mode(context: &Context) {
    let two = "-I 1@a:1:4znU-ou9Taa06bmEJxsjnw,2@b:1:ApbGM78q7uK-2lSHPNyFDw";
    for (name, mode, krabka, kafka) in [
        ("static", "", None, None),
        ("alone", "-s --controller-listener=a:1", Some(1), Some(1)),
        ("two", two, Some(2), Some(2)),
        ("joiner", "-N", Some(0), None),
    ] {
        let line = format!("--node-id=1 -r4.3 {mode} --log-dir=@/{name}");
        run_line(context, &line).assert_code(0);
        assert_eq!(voter_count(context, name), krabka);
        run_line(context, &format!("{line}-k --kafka-version=4.4.0")).assert_code(0);
        assert_eq!(voter_count(context, &format!("{name}-k")), kafka);
    }
}

/// Release 7f3c32c wrote no `VotersRecord` for `--no-initial-controllers`.
fn notes_a_missing_voters_record_until_it_is_added(context: &Context) {
    unpack("released/directories.tar.gz", context.dir());
    let flags = format!("--node-id=1 -t {CLUSTER} -N -S SCRAM-SHA-256=[name=ops,password=example]");
    let assert_notes = |expected: &[&str]| {
        let before = context.tree();
        for command in [&format!("{flags} -g --log-dir"), "info", "dump --verify"] {
            let run = run_line(context, &format!("{command} @/7f3c32c-joiner/a"));
            assert_eq!(codes(run.assert_code(0)), expected, "{command}");
        }
        context.assert_unchanged(&before);
    };
    assert_notes(&["voters-record-missing"]);

    run_line(context, &format!("{flags} --log-dir=@/new")).assert_code(0);
    let script = "cp -r new/bootstrap.* new/__cluster_metadata-0 7f3c32c-joiner/a";
    shell(script, context.dir());
    assert_notes(&[]);

    let line = format!("{flags} --log-dir=@/7f3c32c-interrupted/a");
    run_line(context, &line).assert_code(0);
    assert_eq!(voter_count(context, "7f3c32c-interrupted/a"), Some(0));
}
