//! Tests that `quorum` tells the logs of one restore from those of two.

use std::fs;

use krabka_format_tests::cases;
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::json;

use super::disasters::{BACKUP, TORN, WITH_BROKERS};
use super::operator::{partitions, restore, state, truncate_indexes, unpack_disaster};
use super::quorum_json;

pub(super) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            quorum_finds_the_logs_of_two_plans,
            quorum_accepts_old_brokers_if_all_voters_are_restored,
            takes_over_the_restores_of_released_versions,
        ]
    )
}

fn quorum_finds_the_logs_of_two_plans(context: &Context) {
    unpack_disaster(context, TORN);
    restore(context, &WITH_BROKERS);
    quorum_json(
        context,
        &["new1", "new2", "new3", "new4", "new5", "new6"],
        0,
    );
    shell("mv new2 first2", context.dir());
    shell("truncate -s -1 n5/t-0/*.log", context.dir());
    restore(context, &WITH_BROKERS);
    let all = ["n1", "first2", "new3", "n4", "n5", "n6"];
    assert!(
        quorum_json(context, &all, 3)
            .1
            .starts_with("restores-differ")
    );
    super::reports::assert_equivalent(context, &all, 3);

    // Simulates two plans that chose the same epoch, which is in bytes 12 to 15 of each batch.
    let path = |node| context.path(&format!("{node}/__cluster_metadata-0/{:020}.log", 71));
    let mut log = fs::read(path("new3")).unwrap();
    let other = fs::read(path("first2")).unwrap();
    let mut at = 0;
    while at < log.len() {
        log[at + 12..at + 16].copy_from_slice(&other[12..16]);
        at += 12 + u32::from_be_bytes(log[at + 8..at + 12].try_into().unwrap()) as usize;
    }
    fs::write(path("new3"), log).unwrap();
    assert!(quorum_json(context, &all, 3).1.starts_with("logs-conflict"));
    super::reports::assert_equivalent(context, &all, 3);
}

/// Kafka has deleted the beginning of the brokers' logs, so no disk shows the first voters.
fn quorum_accepts_old_brokers_if_all_voters_are_restored(context: &Context) {
    unpack_disaster(context, BACKUP);
    let script = "rm n?/__cluster_metadata-0/00000000000000000000[.-]*";
    shell(script, context.dir());
    restore(context, &["n4", "n5", "n6"]);
    let (answer, _) = quorum_json(context, &["new1", "new2", "new3", "n4", "n5", "n6"], 0);
    assert_eq!(answer["canElect"], true);
    let (_, codes) = quorum_json(context, &["n1", "new2", "new3", "n4", "n5", "n6"], 3);
    assert!(codes.contains("founded-separately"), "{codes}");
}

/// Node 3 of three combined nodes has survived. `--restore-from` has finished on node 1, and was
/// interrupted on node 2.
fn takes_over_the_restores_of_released_versions(context: &Context) {
    for (release, report) in [("e6c78285", "report.json"), ("c13163f3", "reports/3.json")] {
        shell("rm -rf ./*", context.dir());
        unpack(&format!("released/{release}.tar.gz"), context.dir());
        truncate_indexes(context);
        let script = format!("mv {release}-restore/* .; rm -r {release}-*");
        shell(&script, context.dir());
        assert_eq!(partitions(&state(context, "restored"), "t").len(), 3);
        assert_eq!(
            quorum_json(context, &[report], 3).0["recovery"]["survivor"],
            3
        );
        let doctor = context.invocation(&["doctor", "--codes", "interrupted"]);
        let run = doctor.preopened(context.dir(), ".").run();
        run.assert_code(3)
            .assert_stdout_contains("[restore-unfinished]");

        let done = restore(context, &["restored", "survivor"]);
        assert_eq!(done.plan["forecast"]["losses"], json!([]));
        for partition in partitions(&state(context, "new2"), "t") {
            assert_eq!(partition["isr"], json!([3]));
        }
        quorum_json(context, &["new1", "new2", "new3"], 0);
    }
}
