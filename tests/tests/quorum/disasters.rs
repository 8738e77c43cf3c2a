//! Regression tests on disks where a restore by 0.2.0, or its advice, lost records.

use std::fs;

use krabka_format_tests::cases;
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use super::operator::{Restore, partitions, plan, restore, state, unpack_disaster};
use super::{quorum, quorum_json, reports};

pub(super) const TORN: &str = "power-torn4-4.3.1";
pub(super) const BACKUP: &str = "backup-4.4.0";
pub(super) const WITH_BROKERS: [&str; 4] = ["n1", "n4", "n5", "n6"];

/// The increases with which real clusters have kept all records.
const MIN_EPOCH_JUMP: i64 = 10_000;
const MIN_PRODUCER_ID_JUMP: i64 = 1_000_000_000;

pub(super) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            restore_lets_no_torn_replica_lead,
            restore_detects_a_hole_before_an_intact_tail,
            restore_lets_no_counter_go_back,
            restore_jumps_past_an_earlier_restore,
            restore_jumps_past_the_epochs_on_the_disks,
            quorum_finds_voters_that_are_backups,
            quorum_finds_old_disks_after_a_restore
        ]
    )
}

/// Broker 4 has 10 of the 20 records of each partition.
fn restore_lets_no_torn_replica_lead(context: &Context) {
    unpack_disaster(context, TORN);
    reports::assert_equivalent(context, &WITH_BROKERS, 3);
    let done = restore(context, &WITH_BROKERS);
    assert_eq!(done.plan["forecast"]["losses"], json!([]));
    let state = state(context, "new2");
    assert_eq!(partitions(&state, "t").len(), 4);
    for partition in partitions(&state, "t") {
        assert_eq!(partition["isr"], json!([5, 6]));
        assert!([5, 6].contains(&partition["leader"].as_i64().unwrap()));
    }
    let defaults = &state["configurations"]["broker defaults"];
    assert_eq!(defaults["unclean.leader.election.enable"], "FaLsE");
    let (answer, _) = quorum_json(context, &["--log-dir", "n4"], 0);
    assert_eq!(answer["brokers"][0]["findings"][0]["code"], "cut-at-start");
}

/// Repeats the last batch of `t-0` at further offsets, which no checksum covers, and lets the index
/// name the last copy.
fn extend_log(context: &Context, node: &str, batches: u32) {
    let file = |suffix| context.path(&format!("{node}/t-0/00000000000000000000.{suffix}"));
    let mut log = fs::read(file("log")).unwrap();
    let read_u32 = |log: &[u8], at: usize| u32::from_be_bytes(log[at..][..4].try_into().unwrap());
    // Batch header: the low half of the offset at 4, the length at 8, the last offset delta at 23.
    let mut at = 0;
    while at + 12 + (read_u32(&log, at + 8) as usize) < log.len() {
        at += 12 + read_u32(&log, at + 8) as usize;
    }
    let mut batch = log[at..].to_vec();
    let records = read_u32(&log, at + 23) + 1;
    for _ in 0..batches {
        let base = read_u32(&batch, 4) + records;
        batch[4..8].copy_from_slice(&base.to_be_bytes());
        at = log.len();
        log.extend(&batch);
    }
    let entry = [read_u32(&batch, 4) + records - 1, at.try_into().unwrap()];
    fs::write(file("index"), entry.map(u32::to_be_bytes).concat()).unwrap();
    fs::write(file("log"), log).unwrap();
}

/// After a power cut, Kafka checks all that was not synced, and cuts the log at the first damage.
fn restore_detects_a_hole_before_an_intact_tail(context: &Context) {
    unpack_disaster(context, TORN);
    extend_log(context, "n5", 1000);
    extend_log(context, "n6", 900);
    let isr = |context| {
        restore(context, &WITH_BROKERS);
        partitions(&state(context, "new2"), "t")[0]["isr"].clone()
    };
    assert_eq!(isr(context), json!([5]));
    let zeros = "dd if=/dev/zero of=n5/t-0/00000000000000000000.log bs=4096 seek=2 count=1";
    shell(&format!("{zeros} conv=notrunc status=none"), context.dir());
    // Node 6 has the records of the hole, and node 5 has later ones. Only the operator may choose.
    let refused = plan(context, &WITH_BROKERS);
    assert_eq!(refused["error"]["code"], "loss-not-accepted");
    assert_eq!(refused["forecast"]["holes"][0]["topic"], "t");
    assert_eq!(refused["forecast"]["setAside"][0]["nodeId"], 6);
}

/// The counters in a metadata log.
#[derive(Debug, Clone, Copy)]
struct Counters {
    lowest_epochs: [i64; 2],
    highest_epochs: [i64; 2],
    next_producer_id: i64,
    quorum_epoch: i64,
}

impl Counters {
    fn of(context: &Context, directory: &str) -> Self {
        let state = state(context, directory);
        let all = |name: &str| -> Vec<i64> {
            let partitions = partitions(&state, "t").into_iter();
            partitions.map(|row| row[name].as_i64().unwrap()).collect()
        };
        let epochs = ["leaderEpoch", "partitionEpoch"].map(all);
        let log = format!("{directory}/__cluster_metadata-0");
        let dump = context.invocation(&["dump", &log]);
        let dump = dump.preopened(context.dir(), ".").run().stdout;
        let (_, last) = dump.rsplit_once("\"nextProducerId\":").unwrap();
        Self {
            lowest_epochs: epochs.each_ref().map(|all| *all.iter().min().unwrap()),
            highest_epochs: epochs.each_ref().map(|all| *all.iter().max().unwrap()),
            next_producer_id: last.split('}').next().unwrap().parse().unwrap(),
            quorum_epoch: state["log"]["epoch"].as_i64().unwrap(),
        }
    }

    #[track_caller]
    fn assert_past(self, earlier: Self) {
        let both = format!("{self:?} after {earlier:?}");
        for (new, old) in self.lowest_epochs.into_iter().zip(earlier.highest_epochs) {
            assert!(new >= old + MIN_EPOCH_JUMP, "{both}");
        }
        let skipped = self.next_producer_id - earlier.next_producer_id;
        assert!(skipped >= MIN_PRODUCER_ID_JUMP, "{both}");
        assert!(self.quorum_epoch >= earlier.quorum_epoch + 1000, "{both}");
    }
}

fn restore_lets_no_counter_go_back(context: &Context) {
    unpack_disaster(context, "stale-restart-4.1.1");
    let done = restore(context, &["n3"]);
    let restored = Counters::of(context, "new1");
    restored.assert_past(Counters::of(context, "n3"));
    assert_eq!(
        done.plan["forecast"]["sourceEndsAt"],
        "2026-12-26T21:56:58.740Z"
    );
    let text = quorum(context, &["n3"]).stdout;
    assert!(text.contains("offset 38, at 2026-12-26T21:56:58"), "{text}");
    assert!(text.contains("which no survivor can list"), "{text}");
}

fn restore_jumps_past_an_earlier_restore(context: &Context) {
    unpack_disaster(context, "stale-restart-4.1.1");
    restore(context, &["n3"]);
    let first = Counters::of(context, "new1");
    // With its repair folder, a node that has not started refuses another restore.
    shell("mv new1 first; rm -r first/*-999", context.dir());

    // No disk has a trace of the first restore.
    restore(context, &["n3", "--earlier-restores=1"]);
    Counters::of(context, "new1").assert_past(first);

    // The survivor has the restored log.
    restore(context, &["first"]);
    Counters::of(context, "new2").assert_past(first);

    // Its log is from a backup, but one partition has had a leader since.
    let epochs = format!("0\n2\n0 0\n{} 2\n", first.highest_epochs[0]);
    context.write("n3/t-1/leader-epoch-checkpoint", epochs);
    restore(context, &["n3"]);
    Counters::of(context, "new1").assert_past(first);
}

/// Gives the brokers the log of the backup `b1`, and restores from it.
pub(super) fn restore_from_backup(context: &Context, change: &str) -> Restore {
    unpack_disaster(context, BACKUP);
    let script = "for node in n1 n4 n5 n6; do
        rm -r $node/__cluster_metadata-0; cp -r b1/__cluster_metadata-0 $node
    done; rm n[456]/*/quorum-state";
    shell(&format!("{script}; {change}"), context.dir());
    restore(context, &WITH_BROKERS)
}

/// The backup has leader epoch 2, and the partitions have 10.
fn restore_jumps_past_the_epochs_on_the_disks(context: &Context) {
    restore_from_backup(context, ":");
    Counters::of(context, "new2").assert_past(Counters::of(context, "n2"));
    for partition in partitions(&state(context, "new2"), "t") {
        assert_eq!(partition["isr"], json!([4, 5, 6]));
    }
}

fn assert_behind(context: &Context, directories: &[&str], proof: &str) -> Value {
    let (answer, codes) = quorum_json(context, directories, 3);
    assert_eq!(codes, "voters-behind");
    assert_eq!(answer["canElect"], false);
    let message = answer["findings"][0]["message"].as_str().unwrap();
    assert!(message.contains(proof), "{message}");
    let text = quorum(context, directories).stdout;
    assert!(!text.contains("disks can elect"), "{text}");
    answer
}

fn quorum_finds_voters_that_are_backups(context: &Context) {
    unpack_disaster(context, BACKUP);
    let all = ["b1", "b2", "b3", "n4", "n5", "n6"];
    let proof = "voters 1, 2, 3 are a majority, and lack committed";
    assert_behind(context, &all, proof);
    reports::assert_equivalent(context, &all, 3);
    let done = restore(context, &all);
    assert_eq!(done.source, 4);
    assert_eq!(
        state(context, "new1")["topics"]["late"]["id"],
        state(context, "n1")["topics"]["late"]["id"]
    );
    quorum_json(
        context,
        &["new1", "new2", "new3", "new4", "new5", "new6"],
        0,
    );

    // One backup among current voters merely catches up.
    quorum_json(context, &["b1", "n2", "n3", "n4", "n5", "n6"], 0);
    let done = restore(context, &["b1", "b2", "n3", "n4", "n5", "n6"]);
    assert_eq!(done.source, 3);

    // Without a snapshot, nothing shows a commit. Node 2 was the leader.
    shell("rm n[456]/*/*.checkpoint", context.dir());
    assert_behind(context, &all, "fetched from one of them");
    assert_behind(context, &all[1..], "fetched from one of them");
}

fn quorum_finds_old_disks_after_a_restore(context: &Context) {
    unpack_disaster(context, "olddisk-back-static-3.9.1");
    // The log has node 1 in sync, but its disk is from before the restore.
    assert_eq!(
        quorum_json(context, &["n1", "n2", "n3"], 3).1,
        "leader-lacks-records"
    );
    shell("mv n2 restored2; mv lost2 n2", context.dir());
    let all = ["n1", "n2", "n3"];
    let proof = "voters 1, 2 are a majority, and lack committed";
    assert_behind(context, &all, proof);
    let done = restore(context, &all);
    assert_eq!(done.source, 3);
    let state = state(context, "new1");
    for partition in [partitions(&state, "t"), partitions(&state, "late")].concat() {
        assert_eq!(partition["isr"], json!([3]));
    }

    // The restored nodes have not started yet.
    unpack_disaster(context, "olddisk-back-static-3.9.1");
    restore(context, &["n1"]);
    assert_behind(context, &["n1", "lost2", "new3"], "lack the restored log");
}
