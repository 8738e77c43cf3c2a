//! Collects the records that a `read_committed` consumer gets from a real node, and compares them
//! with those of the undamaged disk.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::{Mutex, PoisonError};
use std::thread::sleep;
use std::time::{Duration, Instant};

use krabka_format_kafka_tests::cluster::{Partition, Phase};
use krabka_format_tests::accidents::{Ledger, StartupPrediction};
use krabka_format_tests::golden;

use crate::disk::{Disk, client_port};
use crate::log;
use crate::node_runner::{MIN_FETCH_ATTEMPTS, NodeRunner, SERVE_TIMEOUT, SETTLE_TIME};
use crate::table::Verdict;

/// Errors that a retry cannot fix. That includes an unknown topic, since a ready node has caught up
/// with the metadata.
const PERMANENT_ERRORS: [&str; 4] = [
    "CorruptRecordException",
    "KafkaStorageException",
    "UnknownServerException",
    "UnknownTopicOrPartitionException",
];

/// The partitions that have aborted transactions.
const TRANSACTIONAL: [&str; 2] = ["tx-0", "txc-0"];

/// The name of a partition's directory, and an offset.
pub(crate) type Record = (&'static str, u64);

/// The result of one start, compared with that of the unchanged disk.
#[derive(Debug, Clone)]
pub(crate) struct ServedRecords {
    /// Why the node has stopped, if it has.
    pub(crate) stop: Option<String>,
    /// The records of the unchanged disk that are served.
    pub(crate) served: BTreeSet<Record>,
    /// The records of the unchanged disk that are not served.
    pub(crate) missing: BTreeSet<Record>,
    /// The aborted records that have returned.
    pub(crate) aborted: BTreeSet<Record>,
    /// The deleted records that have returned, also those that compaction has deleted.
    deleted: BTreeSet<Record>,
}

impl ServedRecords {
    /// Starts the node, reads each partition but Kafka's own, and stops the node.
    pub(crate) fn measure(runner: &mut NodeRunner, ledger: &'static Ledger, disk: &Disk) -> Self {
        let result = consume(runner, ledger, disk);
        let baseline = baseline_records(runner, ledger);
        let stop = result.clone().err();
        let records = result.unwrap_or_default();
        let is_aborted = |(name, offset): &Record| {
            TRANSACTIONAL.contains(name)
                && ledger.logs[*name]
                    .batches
                    .iter()
                    .any(|batch| batch.contains_offset(*offset))
        };
        let (aborted, deleted) = (&records - &baseline).into_iter().partition(is_aborted);
        Self {
            stop,
            served: &records & &baseline,
            missing: &baseline - &records,
            aborted,
            deleted,
        }
    }

    /// Returns the records that the unchanged disk does not serve.
    pub(crate) fn extra(&self) -> BTreeSet<Record> {
        &self.aborted | &self.deleted
    }

    pub(crate) fn verdict(&self) -> Verdict {
        match self.stop {
            Some(_) => Verdict::Fails,
            None if self.missing.is_empty() && self.aborted.is_empty() => Verdict::Starts,
            None => Verdict::Degraded,
        }
    }

    /// Describes how the node differs from the prediction, if it does.
    pub(crate) fn difference(
        &self,
        ledger: &Ledger,
        prediction: &StartupPrediction,
    ) -> Option<String> {
        let is_predicted = |(name, offset): &Record| {
            ledger.logs[*name]
                .batches
                .iter()
                .any(|batch| batch.contains_offset(*offset) && prediction.served.contains(batch))
        };
        let more = self.served.iter().filter(|record| !is_predicted(record));
        let fewer = self.missing.iter().filter(|record| is_predicted(record));
        let partitions: BTreeSet<&str> = more.chain(fewer).map(|record| record.0).collect();
        (!partitions.is_empty())
            .then(|| format!("the node {self}, unlike the prediction in {partitions:?}"))
    }
}

impl fmt::Display for ServedRecords {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(line) = &self.stop {
            return write!(f, "fails ({line})");
        }
        let served = self.served.len();
        write!(f, "serves {served} of {}", served + self.missing.len())?;
        for (kind, records) in [("aborted", &self.aborted), ("deleted", &self.deleted)] {
            if !records.is_empty() {
                write!(f, " and {} {kind}", records.len())?;
            }
        }
        Ok(())
    }
}

/// Returns the records of the unchanged disk. The first caller starts a node for that.
fn baseline_records(runner: &mut NodeRunner, ledger: &'static Ledger) -> BTreeSet<Record> {
    static CACHE: Mutex<BTreeMap<&str, BTreeSet<Record>>> = Mutex::new(BTreeMap::new());
    let mut cache = CACHE.lock().unwrap_or_else(PoisonError::into_inner);
    let records = cache.entry(ledger.archive).or_insert_with(|| {
        let disk = Disk::empty();
        golden::unpack(ledger.archive, disk.path());
        runner.chown_to_node_user(&disk);
        let records = consume(runner, ledger, &disk).unwrap();
        // The number of records that each undamaged archive serves.
        let expected = if ledger.archive.contains("rich") {
            416
        } else if ledger.archive.starts_with("backups/") {
            272
        } else {
            120
        };
        assert_eq!(records.len(), expected, "{}", ledger.archive);
        records
    });
    records.clone()
}

/// Returns the records, or else the line with which the node has stopped.
fn consume(
    runner: &mut NodeRunner,
    ledger: &'static Ledger,
    disk: &Disk,
) -> Result<BTreeSet<Record>, String> {
    let names = ledger.logs.keys().map(String::as_str);
    let names = names.filter(|name| !name.starts_with("__"));
    consume_partitions(runner, names.collect(), disk)
}

/// Does what [`consume`] does, for the partitions with these names.
pub(crate) fn consume_partitions(
    runner: &mut NodeRunner,
    names: Vec<&'static str>,
    disk: &Disk,
) -> Result<BTreeSet<Record>, String> {
    // Turn retention off, or the recorded disks would lose their records as they age.
    golden::shell(
        "printf '\\nlog.retention.ms=-1\\n' >> server.properties",
        disk.path(),
    );
    let port = client_port(&runner.start(disk)[0]).unwrap();
    let records = runner.wait_until_ready().then(|| read(runner, names, port));
    let phase = runner.host.phase();
    let records = records.filter(|_| phase == Phase::Ready);
    let result = records.ok_or_else(|| log::fatal_line(&runner.host.log()));
    if phase == Phase::Starting {
        runner.host.kill();
    }
    runner.host.stop();
    result
}

/// Reads all partitions under one deadline, so that an offline disk causes only one timeout.
fn read(runner: &mut NodeRunner, mut pending: Vec<&'static str>, port: u16) -> BTreeSet<Record> {
    let mut records = BTreeSet::new();
    let mut rounds = 0;
    let deadline = Instant::now() + SERVE_TIMEOUT;
    sleep(SETTLE_TIME);
    loop {
        pending.retain(|name| {
            let (offsets, error) = runner.probe.read_committed(port, partition(name));
            records.extend(
                offsets
                    .iter()
                    .map(|offset| (*name, offset.parse().unwrap())),
            );
            error.is_some_and(|error| !PERMANENT_ERRORS.contains(&error.as_str()))
        });
        rounds += 1;
        let is_last = rounds >= MIN_FETCH_ATTEMPTS && Instant::now() > deadline;
        if pending.is_empty() || is_last || runner.host.phase() == Phase::Ended {
            return records;
        }
        sleep(Duration::from_millis(500));
    }
}

fn partition(name: &'static str) -> Partition {
    let (topic, number) = name.rsplit_once('-').unwrap();
    (topic, number.parse().unwrap())
}
