//! Tests restores with unusual source logs and settings, such as unclean leader elections.

use std::thread::sleep;

use krabka_format_kafka_tests::cluster::until;
use krabka_format_kafka_tests::release::Release;
use serde_json::json;

use super::start_order::PAST_TIMEOUTS;
use super::steps::{self, RestoreResult};
use super::{Disaster, Order};
use crate::base::Baseline;
use crate::cluster::{Cluster, Quorum, Roles, VOTERS};
use crate::ledger::History;
use crate::segments::{self, LOG};

const UNCLEAN: &str = "unclean.leader.election.enable";

/// A `BeginTransactionRecord` without a name.
const BEGIN_TRANSACTION: &[u8] = b"\x01\x17\x00\x00";
const END_TRANSACTION: &[u8] = b"\x01\x18\x00\x00";
/// A `RemoveUserScramCredentialRecord`, which would delete a user in the ledger.
const REMOVE_USER: &[u8] = b"\x01\x16\x00\x06early\x01\x00";

impl Baseline {
    fn restore_from(&mut self, survivor: u32) -> RestoreResult {
        steps::restore_after(&mut self.cluster, Disaster::OnlySurvivor(survivor))
    }

    /// The script also runs before the survivor is up.
    fn with_unclean_elections(&mut self, survivor: u32) -> String {
        let restored = self.restore_from(survivor);
        self.cluster.start(&restored.empty);
        let flags = format!(
            "--abort --release-all --timeout {}",
            PAST_TIMEOUTS.as_secs()
        );
        let early = steps::run_script(&self.cluster, "sh", &flags);
        assert_eq!(early.exit, 4, "{early:#?}");
        assert!(!early.stdout.contains(steps::CLIENTS_MAY_RUN), "{early:#?}");
        self.start_and_finish(Order::Mixed, &restored);
        let topic = json!({"topic": "ledger", "key": UNCLEAN});
        until("the setting to be in force again", || {
            (self.ledger.call(&self.cluster, "setting", &topic) == "true").then_some(())
        });
        self.assert_recovered(None)
    }

    /// A negative control: the ledger detects the loss that `finish.sh` prevents.
    fn with_unclean_elections_too_early(&mut self) -> String {
        let restored = self.restore_from(1);
        self.cluster.start(&restored.empty);
        self.ledger.configure(&self.cluster, UNCLEAN, "true");
        sleep(PAST_TIMEOUTS);
        self.cluster.start(&VOTERS);
        let lost = self.ledger.lost_entries(&self.cluster, None).len();
        assert!(lost >= 600, "{lost}");
        format!("lost {lost}, as expected")
    }

    /// Appends records to the log of node 2, which `restore plan` must refuse.
    fn assert_refused(&self, records: &[&[u8]], cause: &str) -> String {
        segments::append(&format!("{}/{LOG}", self.cluster.directory(2)), records);
        steps::run_json(&self.cluster, "collect aside/kit -c node-2.properties");
        let answer = steps::run_json(&self.cluster, "plan aside/kit");
        assert!(answer["error"].to_string().contains(cause), "{answer:#}");
        "refused".into()
    }

    /// Adds a trial that starts no node. If the segment aborts the transaction, brokers lose the user.
    pub(crate) fn open_transaction(mut self) -> Self {
        self.trial("OpenTransaction", |base| {
            base.assert_refused(
                &[BEGIN_TRANSACTION, REMOVE_USER],
                "that has been open since",
            )
        });
        self
    }

    /// A controller dies on this log, restored or not.
    fn with_transaction_at_snapshot(&mut self) -> String {
        let log = format!("{}/{LOG}", self.cluster.directory(2));
        let end = segments::snapshot_end(&log);
        assert_eq!(segments::last_batch(&log).unwrap().last_offset + 1, end);
        let records = [BEGIN_TRANSACTION, REMOVE_USER, END_TRANSACTION];
        self.assert_refused(&records, "where its snapshot ends")
    }

    /// The survivor looks like a follower that has just fetched a snapshot.
    fn with_only_a_snapshot(&mut self) -> String {
        let log = format!("{}/{LOG}", self.cluster.directory(3));
        let end = segments::snapshot_end(&log);
        assert_eq!(segments::last_batch(&log).unwrap().last_offset + 1, end);
        self.cluster.run(&format!(
            "cd {log}; ls | grep -v -e '^{end:020}-' -e quorum-state -e partition.metadata | xargs rm
             : > {end:020}.log"
        ));
        let restored = self.restore_from(3);
        self.start_and_verify(&restored, Order::Mixed)
    }

    /// The restored cluster runs and takes records. Then the lost disks turn up again.
    fn roll_back(&mut self) -> String {
        let restored = self.restore_from(1);
        self.start_and_verify(&restored, Order::Mixed);
        self.cluster.stop(&VOTERS);
        self.cluster
            .run("rm -r n?; mv aside/kept/n1 aside/lost/n2 aside/lost/n3 .");
        self.cluster.start(&VOTERS);
        steps::run_script(&self.cluster, "sh", "").assert_output(2, "not run on the restored log");
        let partitions = self.ledger.describe(&self.cluster);
        assert!(
            partitions.keys().eq(&self.ledger.partitions),
            "{partitions:?}"
        );
        self.assert_recovered(None)
    }

    /// A group has an offset in a topic that neither the metadata nor a disk has any more.
    fn with_a_lost_topic(&mut self) -> String {
        self.start_and_sync();
        let topic = json!({"topic": "lost", "assignment": [[1]]});
        self.ledger.call(&self.cluster, "createTopic", &topic);
        self.ledger.write(&self.cluster, "lost", 9);
        self.ledger.call(
            &self.cluster,
            "commit",
            &json!({"group": "g", "partition": "lost-0", "offset": 9}),
        );
        self.cluster.stop(&VOTERS);
        self.cluster
            .run(&format!("rm -r n2/{LOG}; cp -a base/n2/{LOG} n2/d1"));
        self.restore_from(2);
        self.start_and_sync();
        steps::run_script(&self.cluster, "sh", "").assert_output(3, "Group g has offset");
        self.ledger.call(&self.cluster, "createTopic", &topic);
        self.ledger.wait_until_in_sync(&self.cluster, &|_| true);
        let transcript = steps::finish(&self.cluster, "--release-all");
        assert!(
            transcript.contains("from offset 9 to 0 in lost-0"),
            "{transcript}"
        );
        self.assert_recovered(None)
    }

    /// The script does not run before the second disaster, and the old commands run again.
    fn restore_twice(&mut self) -> String {
        self.restore_from(2);
        self.start_and_sync();
        self.ledger.write(&self.cluster, "ledger", 30);
        self.ledger.add(&self.cluster, [].into());
        self.cluster.stop(&VOTERS);
        self.cluster.run("rm -r n1 n3");
        for id in VOTERS {
            for command in [
                &format!("apply aside/kit -c node-{id}.properties"),
                "verify aside/kit",
            ] {
                assert_eq!(
                    steps::run_json(&self.cluster, command)["exitCode"],
                    3,
                    "{command}"
                );
            }
        }
        let restored = steps::restore(&self.cluster, "");
        let first = self.start_and_verify(&restored, Order::Mixed);
        self.cluster.stop(&VOTERS);
        self.cluster.start(&VOTERS);
        format!("{first}; after a restart {}", self.assert_recovered(None))
    }
}

fn cluster_with_fast_elections(release: Release, quorum: Quorum) -> Cluster {
    let mut cluster = Cluster::new(release, Roles::Combined, quorum);
    cluster.set_all("unclean.leader.election.interval.ms", "1000");
    cluster
}

fn unclean_in_the_file(release: Release, quorum: Quorum) {
    let mut cluster = cluster_with_fast_elections(release, quorum);
    cluster.set_all(UNCLEAN, "true");
    let mut base = Baseline::fill_and_stop(cluster, History::Killed, |_, _| {});
    base.trial("UncleanInFile", |base| base.with_unclean_elections(2));
    base.trial("LostTopic", Baseline::with_a_lost_topic);
    base.assert_passed();
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn unclean_elections_in_the_file_of_3_9_1_take_no_empty_replica() {
    unclean_in_the_file(Release::V3_9_1, Quorum::Static);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn unclean_elections_in_the_file_of_4_4_0_take_no_empty_replica() {
    unclean_in_the_file(Release::V4_4_0, Quorum::Dynamic);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn unclean_elections_of_a_topic_take_no_empty_replica() {
    let cluster = cluster_with_fast_elections(Release::V4_4_0, Quorum::Static);
    let mut base = Baseline::fill_and_stop(cluster, History::Killed, |cluster, ledger| {
        ledger.configure(cluster, UNCLEAN, "true");
    });
    base.trial("UncleanOfTopic", |base| base.with_unclean_elections(3));
    base.trial(
        "UncleanTooEarly",
        Baseline::with_unclean_elections_too_early,
    );
    base.assert_passed();
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn handles_unusual_sources_a_rollback_and_a_second_restore() {
    let mut cluster = Cluster::new(Release::V4_4_0, Roles::Combined, Quorum::Dynamic);
    cluster.set_all("metadata.log.max.record.bytes.between.snapshots", "1");
    let mut base = Baseline::fill_and_stop(cluster, History::Killed, |_, _| {});
    base.trial(
        "TransactionAtSnapshot",
        Baseline::with_transaction_at_snapshot,
    );
    base.trial("OnlySnapshot", Baseline::with_only_a_snapshot);
    base.trial("WayBack", Baseline::roll_back);
    base.trial("Twice", Baseline::restore_twice);
    base.assert_passed();
}
