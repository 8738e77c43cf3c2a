//! Starts a real node on a disk, and classifies the result as `starts`, `degraded` or `fails`.

use std::path::Path;
use std::thread::sleep;
use std::time::{Duration, Instant};
use std::{fmt, fs};

use krabka_format_kafka_tests::cluster::{Host, Partition, Phase, Probe};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::accidents::Operator;
use krabka_format_tests::forms::binary;
use krabka_format_tests::golden::shell;
use krabka_format_tests::volumes::User;
use tempfile::TempDir;

use crate::disk::{Disk, Properties, client_port};
use crate::log;
use crate::table::Verdict;

/// The partitions of every disk.
pub(crate) const PARTITIONS: [Partition; 4] =
    [("events", 0), ("orders", 0), ("orders", 1), ("users", 0)];

/// Each partition has this many records, with the values `value-0`, `value-1` and so on.
pub(crate) const RECORDS: usize = 30;

/// The id of a user who is not root, and of that user's group.
pub(crate) const USER: u32 = 65_534;

const NEW_VALUE: &str = "written after the start";
const LISTENING_LINE: &str = "Awaiting socket connections";
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The time in which a ready node writes its checkpoints and runs its first periodic tasks.
pub(crate) const SETTLE_TIME: Duration = Duration::from_secs(2);

// A trial is never retried, so a healthy node must reach no timeout, even on a busy machine. Only a
// node that hangs, or refuses a partition, waits that long.

/// The timeout for a start.
const START_TIMEOUT: Duration = Duration::from_mins(3);

/// The timeout for a ready node to serve a partition, if it is alone, and if it has to catch up.
pub(crate) const SERVE_TIMEOUT: Duration = Duration::from_secs(20);
const CATCH_UP_TIMEOUT: Duration = Duration::from_mins(2);

/// The minimum number of fetches. Unlike a timeout, it allows more time on a slow machine.
pub(crate) const MIN_FETCH_ATTEMPTS: u32 = 20;

/// A broker's timeouts in milliseconds. A heartbeat must be answered before the next is due.
const TIMEOUTS: [(&str, u32); 3] = [
    ("initial.broker.registration.timeout.ms", 60_000),
    ("broker.heartbeat.interval.ms", 1_000),
    ("broker.session.timeout.ms", 9_000),
];

/// The result of starting a node.
#[derive(Debug, Clone)]
pub(crate) struct Outcome {
    pub(crate) verdict: Verdict,
    /// Why the verdict is not `starts`.
    pub(crate) fatal_line: String,
    /// The log, in which paths are relative to the disk.
    pub(crate) log: String,
    pub(crate) peer_log: String,
    /// The number of the disk's records that were read.
    pub(crate) read: usize,
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ({})", self.verdict, self.fatal_line)
    }
}

/// The result of reading and writing one partition.
#[derive(Debug, Clone, Default)]
struct PartitionStatus {
    read: usize,
    acknowledged: bool,
    read_back: bool,
    error: Option<String>,
}

impl PartitionStatus {
    fn is_healthy(&self) -> bool {
        self.read == RECORDS && self.read_back
    }
}

/// Starts a node of one Kafka version on one disk after another.
#[derive(Debug)]
pub(crate) struct NodeRunner {
    pub(crate) host: Host,
    peers: Host,
    pub(crate) probe: Probe,
    directory: TempDir,
    user: Option<u32>,
}

impl NodeRunner {
    pub(crate) fn new(release: Release) -> Self {
        let directory = tempfile::tempdir().unwrap();
        Self {
            host: Host::new(release, &directory.path().join("node.log")),
            peers: Host::new(release, &directory.path().join("peers.log")),
            probe: Probe::start(directory.path()),
            directory,
            user: None,
        }
    }

    /// Returns the directory of the logs.
    pub(crate) fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// Runs the nodes and the program as [`USER`] from now on, which needs root.
    pub(crate) fn become_user(&mut self) {
        if self.user.replace(USER).is_none() {
            // The user may have no access to the project.
            fs::copy(binary(), self.directory().join("krabka-format")).unwrap();
            shell(&format!("chown -R {USER} ."), self.directory());
            self.host.run_as(User::alone(USER));
        }
    }

    /// Gives a disk to the user of the nodes.
    pub(crate) fn chown_to_node_user(&self, disk: &Disk) {
        if let Some(user) = self.user {
            shell(&format!("chown -R {user}:{user} ."), disk.path());
        }
    }

    /// Returns an operator who is the user of the nodes.
    pub(crate) fn operator(&self, disk: &Disk) -> Operator {
        let program = self
            .user
            .map_or_else(binary, |_| self.directory().join("krabka-format"));
        Operator {
            program,
            user: self.user,
            ..Operator::new(disk.path())
        }
    }

    /// Starts the nodes of a disk, reads and writes every partition, and stops the nodes.
    pub(crate) fn trial(&mut self, disk: &Disk) -> Outcome {
        let nodes = self.start(disk);
        let ready = self.wait_until_ready();
        let statuses = if ready {
            self.probe_partitions(&nodes)
        } else {
            Vec::new()
        };
        let phase = self.host.phase();
        let log = self.host.log();
        let log = log.replace(&format!("{}/", disk.path().display()), "");
        let (verdict, fatal_line) = match phase {
            Phase::Ended => (Verdict::Fails, log::fatal_line(&log)),
            _ if !ready => (Verdict::Fails, log::with_cause(&log, log::NEVER_READY)),
            _ if statuses.iter().all(PartitionStatus::is_healthy) => {
                (Verdict::Starts, "-".to_owned())
            }
            _ => (
                Verdict::Degraded,
                log::with_cause(&log, &describe_losses(&statuses)),
            ),
        };
        let peer_log = self.peers.log();
        if phase == Phase::Starting {
            self.host.kill();
        }
        self.host.stop();
        self.peers.stop();
        Outcome {
            verdict,
            fatal_line,
            log,
            peer_log,
            read: statuses.iter().map(|status| status.read).sum(),
        }
    }

    /// Starts the nodes of a disk, and returns their settings.
    pub(crate) fn start(&mut self, disk: &Disk) -> Vec<Properties> {
        let mut nodes = disk.nodes();
        for node in &mut nodes {
            node.extend(TIMEOUTS.map(|(key, limit)| (key.to_owned(), limit.to_string())));
        }
        let (tested, peers) = nodes.split_first_mut().expect("a disk has a node");
        let are_cold = self.peers.is_cold();
        for peer in peers.iter_mut().rev() {
            // A peer waits for the node under test, however long that takes.
            peer.insert(TIMEOUTS[0].0.to_owned(), "600000".to_owned());
            self.peers.start(peer);
        }
        // On a busy machine, a new JVM can take longer than the node has for its registration.
        if are_cold {
            self.wait_for_controllers(peers);
        }
        self.host.start(tested);
        nodes
    }

    /// Waits until the controllers among the peers listen. A broker listens only after it has registered.
    fn wait_for_controllers(&self, peers: &[Properties]) {
        let is_controller = |peer: &&Properties| peer["process.roles"].contains("controller");
        let controllers = peers.iter().filter(is_controller).count();
        let deadline = Instant::now() + START_TIMEOUT;
        while self.peers.log().matches(LISTENING_LINE).count() < controllers {
            assert!(
                Instant::now() < deadline,
                "the peers do not listen:\n{}",
                self.peers.log()
            );
            sleep(POLL_INTERVAL);
        }
    }

    /// Waits for a node that must become ready.
    #[track_caller]
    pub(crate) fn assert_ready(&mut self) {
        let is_ready = self.wait_until_ready();
        assert!(
            is_ready,
            "{}",
            log::with_cause(&self.host.log(), "not ready")
        );
    }

    /// Returns whether the node becomes ready.
    pub(crate) fn wait_until_ready(&mut self) -> bool {
        let deadline = Instant::now() + START_TIMEOUT;
        while self.host.phase() == Phase::Starting && Instant::now() < deadline {
            sleep(POLL_INTERVAL);
        }
        self.host.phase() == Phase::Ready
    }

    /// Tries the partitions on the node, or on its broker if it is only a controller. A node
    /// with replicas elsewhere is the preferred leader, and so serves them when it is in sync.
    fn probe_partitions(&mut self, nodes: &[Properties]) -> Vec<PartitionStatus> {
        let port = nodes.iter().find_map(client_port).expect("a broker");
        let is_broker = client_port(&nodes[0]).is_some();
        let deadline = Instant::now()
            + if nodes.len() == 1 {
                SERVE_TIMEOUT
            } else {
                CATCH_UP_TIMEOUT
            };
        let mut statuses = vec![PartitionStatus::default(); PARTITIONS.len()];
        sleep(SETTLE_TIME);
        let mut rounds = 0;
        loop {
            rounds += 1;
            let is_last = rounds >= MIN_FETCH_ATTEMPTS && Instant::now() > deadline;
            for (partition, status) in PARTITIONS.into_iter().zip(&mut statuses) {
                // A broker goes on serving topics that its controller has lost.
                if is_broker || self.probe.controller_has(port, partition) {
                    self.try_partition(port, partition, status);
                } else {
                    status.error = Some("not known to the controller".to_owned());
                }
            }
            let is_complete = statuses.iter().all(|status| status.read_back);
            if is_complete || is_last || self.host.phase() == Phase::Ended {
                return statuses;
            }
            sleep(POLL_INTERVAL * 3);
        }
    }

    fn try_partition(&mut self, port: u16, partition: Partition, status: &mut PartitionStatus) {
        let mut write_error = None;
        if !status.acknowledged {
            write_error = self.probe.write(port, partition, NEW_VALUE);
            status.acknowledged = write_error.is_none();
        }
        let (values, error) = self.probe.read(port, partition);
        let is_read = |number: &usize| values.contains(&format!("value-{number}"));
        status.read = (0..RECORDS).filter(is_read).count();
        status.read_back = values.iter().any(|value| value == NEW_VALUE);
        status.error = error.or(write_error);
    }
}

fn describe_losses(statuses: &[PartitionStatus]) -> String {
    let count = |has: fn(&PartitionStatus) -> bool| statuses.iter().filter(|one| has(one)).count();
    let mut unhealthy = Vec::new();
    for ((topic, number), status) in PARTITIONS.iter().zip(statuses) {
        if !status.is_healthy() {
            let error = status.error.as_ref().map(|error| format!(" [{error}]"));
            let error = error.unwrap_or_default();
            unhealthy.push(format!("{topic}-{number}={}{error}", status.read));
        }
    }
    format!(
        "read of {RECORDS}: {{{}}}; writable {}/4; writes read {}/4",
        unhealthy.join(", "),
        count(|status| status.acknowledged),
        count(|status| status.read_back),
    )
}
