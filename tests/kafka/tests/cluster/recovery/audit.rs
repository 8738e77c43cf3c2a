//! Checks a restored cluster: each surviving record is served or listed in the forecast, and each
//! new record reaches every consumer. The expected records are read from the disks before any
//! command runs.

use std::collections::BTreeSet;
use std::thread::sleep;
use std::time::Duration;

use krabka_format_kafka_tests::cluster::until;
use krabka_format_tests::stored_records::{StoredRecord, records_below};
use serde_json::json;

use super::{Order, steps};
use crate::base::Baseline;
use crate::cluster::{Cluster, Quorum};

pub(super) type Records = BTreeSet<StoredRecord>;

/// With these, Kafka cleans up and ends transactions within seconds of a start.
pub(super) const FAST_CLEANUP: [(&str, &str); 5] = [
    ("log.cleaner.backoff.ms", "1000"),
    ("log.initial.task.delay.ms", "500"),
    ("log.retention.check.interval.ms", "1000"),
    (
        "transaction.abort.timed.out.transaction.cleanup.interval.ms",
        "1000",
    ),
    ("unclean.leader.election.interval.ms", "1000"),
];

/// Reads the records below `directory` in the log directories of all nodes.
pub(super) fn on_disks(cluster: &Cluster, directory: &str) -> Records {
    let disks = cluster
        .nodes()
        .into_iter()
        .flat_map(|id| cluster.log_directories(id));
    disks
        .flat_map(|disk| records_below(format!("{disk}/{directory}").as_ref()))
        .collect()
}

/// Reads topics with librdkafka.
pub(super) fn consume<'a>(
    cluster: &Cluster,
    topics: impl IntoIterator<Item = &'a String>,
    flags: &str,
) -> Records {
    let servers = &cluster.client()["bootstrap.servers"];
    let mut all = Records::new();
    for topic in topics {
        let lines = cluster.run(&format!(
            "timeout 90 kcat -b {servers} -C -e -q -t {topic} -f '%t-%p %o %s\\n' -X check.crcs=true \
             -X fetch.wait.max.ms=20 -X auto.offset.reset=earliest {flags}"));
        all.extend(lines.lines().map(parse));
    }
    all
}

pub(super) fn parse(line: &str) -> StoredRecord {
    let [partition, offset, value] = line.splitn(3, ' ').collect::<Vec<_>>()[..] else {
        panic!("{line}");
    };
    StoredRecord {
        partition: partition.into(),
        offset: offset.parse().unwrap(),
        value: value.into(),
    }
}

/// Returns the offsets that a group gets from a topic of one partition. This consumer does not join
/// the group, and commits when it ends.
pub(super) fn consume_as(cluster: &Cluster, group: &str, topic: &str) -> Vec<i64> {
    let flags = format!("-o stored -X 'group.id={group}'");
    let records = consume(cluster, [&topic.to_owned()], &flags);
    records.iter().map(|record| record.offset).collect()
}

#[track_caller]
pub(super) fn assert_contains(found: &Records, expected: &Records, reader: &str) {
    let missing: Vec<_> = expected
        .difference(found)
        .map(|it| (&it.partition, it.offset))
        .collect();
    assert!(missing.is_empty(), "{reader} lacks {missing:?}");
}

/// The result of an audited restore.
pub(super) struct AuditReport {
    pub(super) forecast: serde_json::Value,
    /// The output of `finish.sh`.
    pub(super) transcript: String,
    pub(super) row: String,
}

impl Baseline {
    pub(super) fn restore_and_audit(
        &mut self,
        surviving: &Records,
        flags: &str,
        order: Order,
    ) -> AuditReport {
        for (key, value) in FAST_CLEANUP {
            self.cluster.set_all(key, value);
        }
        let restored = steps::restore(&self.cluster, flags);
        self.start_in(order, &restored.empty);
        // Kafka's image has BusyBox.
        let shell = match self.cluster.quorum {
            Quorum::Dynamic => "busybox sh",
            Quorum::Static => "sh",
        };
        let transcript = steps::finish_in(&self.cluster, shell, "");
        let topics = self.rebalance();
        // Wait for Kafka's first retention check and compaction.
        sleep(Duration::from_secs(2));
        let cluster = &self.cluster;
        let served = consume(
            cluster,
            &topics,
            "-o beginning -X isolation.level=read_uncommitted",
        );
        let (forecast_losses, kept): (Records, Records) = surviving
            .iter()
            .cloned()
            .partition(|it| it.is_set_aside_in(&restored.forecast, served.contains(it)));
        assert_contains(&served, &kept, "the cluster");
        assert_contains(
            &on_disks(cluster, "__cluster_metadata-999"),
            &forecast_losses,
            "what was set aside",
        );
        // Any replica may lead one day.
        for (name, row) in self.ledger.describe(cluster) {
            let expected = kept
                .iter()
                .filter(|it| it.partition == name)
                .cloned()
                .collect();
            for id in row.replicas.into_iter().filter(|_| !name.starts_with("__")) {
                let disks = cluster.log_directories(id).into_iter();
                let found = disks.flat_map(|disk| records_below(format!("{disk}/{name}").as_ref()));
                assert_contains(&found.collect(), &expected, &format!("node {id}"));
            }
        }
        let new = self.assert_new_records_arrive(&topics);
        let row = format!(
            "served {}, named {}, new {new}, aborted {}, unsaved {}, offsets reset {}",
            kept.len(),
            forecast_losses.len(),
            transcript.matches("Aborted").count(),
            self.cluster
                .run("find aside/kit -name '*.partial'")
                .lines()
                .count(),
            transcript.matches("Reset group").count()
        );
        AuditReport {
            forecast: restored.forecast,
            transcript,
            row,
        }
    }

    /// Lets the preferred replicas lead, and returns the topics.
    pub(super) fn rebalance(&mut self) -> BTreeSet<String> {
        let partitions = until("the preferred leaders", || {
            self.ledger
                .call(&self.cluster, "electPreferred", &json!({}));
            let all = self.ledger.describe(&self.cluster);
            all.values()
                .all(|row| {
                    row.leader() == Some(row.replicas[0]) && row.isr.len() == row.replicas.len()
                })
                .then_some(all)
        });
        self.ledger.partitions = partitions
            .into_keys()
            .filter(|name| !name.starts_with("__"))
            .collect();
        self.ledger
            .partitions
            .iter()
            .map(|name| name.rsplit_once('-').unwrap().0.into())
            .collect()
    }

    pub(super) fn assert_new_records_arrive(&mut self, topics: &BTreeSet<String>) -> usize {
        let cluster = &self.cluster;
        let ledger = &mut self.ledger;
        ledger.acknowledged();
        // Write enough records that a stale offset lies among them, and is not merely out of range.
        for topic in topics {
            ledger.write(cluster, topic, 120);
        }
        let parse_records = |entries: BTreeSet<String>| -> Records {
            entries
                .iter()
                .filter_map(|it| it.strip_prefix("record "))
                .map(parse)
                .collect()
        };
        let new = parse_records(ledger.acknowledged());
        let request = json!({"partitions": ledger.partitions, "groups": []});
        let read = serde_json::from_value(ledger.call(cluster, "read", &request)).unwrap();
        assert_contains(&parse_records(read), &new, "Java's read_committed consumer");
        let read = consume(
            cluster,
            topics,
            "-o beginning -X isolation.level=read_committed",
        );
        assert_contains(&read, &new, "librdkafka's read_committed consumer");
        for (group, topics) in ledger
            .call(cluster, "groups", &json!({}))
            .as_object()
            .unwrap()
        {
            let topics: BTreeSet<String> = serde_json::from_value(topics.clone()).unwrap();
            let read = consume(
                cluster,
                &topics,
                &format!("-o stored -X 'group.id={group}' -X enable.auto.commit=false"),
            );
            let expected = new
                .iter()
                .filter(|it| topics.contains(it.partition.rsplit_once('-').unwrap().0));
            assert_contains(
                &read,
                &expected.cloned().collect(),
                &format!("group {group}"),
            );
        }
        new.len()
    }
}
