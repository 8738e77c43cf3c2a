//! Makes real Kafka processes fail or hang, and tests that `doctor` finds the cause in their logs.

use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::thread::sleep;
use std::time::Duration;

use krabka_format_kafka_tests::cluster::{Node, Settings, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::kept_logs::{HEALTHY, SavedLogs};
use krabka_format_tests::starts::SECRET;
use krabka_format_tests::storage::KafkaHome;

const CLUSTER: &str = "4L6g3nShT-eMCtK--X86sw";
const OTHER_CLUSTER: &str = "5L6g3nShT-eMCtK--X86sw";

/// Longer than `doctor` lets a start wait.
const HANG_TIME: Duration = Duration::from_secs(14);

/// The name, the expected cause, and a command that changes the disks `d1` and `d2` or a
/// `KEY=VALUE`.
const SINGLE_NODE_CASES: [[&str; 3]; 12] = [
    ["unformatted", "not-formatted", "rm -r d1/* d2/*"],
    [
        "other-cluster",
        "cluster-id-mismatch",
        "sed -i s/=4L6/=5L6/ d2/meta.properties",
    ],
    [
        "other-node",
        "node-id-mismatch",
        "sed -i s/node.id=1/node.id=2/ d?/meta.properties",
    ],
    ["lost-found", "lost-and-found", "mkdir d2/lost+found"],
    ["no-roles", "server-properties", "process.roles="],
    [
        "not-routable",
        "server-properties",
        "advertised.listeners=PLAINTEXT://0.0.0.0:9092",
    ],
    ["number", "server-properties", "log.retention.bytes=10GB"],
    [
        "secret-in-number",
        "server-properties",
        "num.io.threads=8ssl.key.password=hunter2",
    ],
    [
        "secret-in-listener",
        "server-properties",
        "advertised.listeners=A://a:1 db.auth=hunter2",
    ],
    [
        "class",
        "class-not-known",
        "metric.reporters=org.example.Missing",
    ],
    [
        "foreign-address",
        "host-unknown",
        "listeners=CONTROLLER://192.0.2.1:9093,PLAINTEXT://192.0.2.1:9092",
    ],
    [
        "buffer",
        "java-options",
        "log.cleaner.dedupe.buffer.size=1000000000",
    ],
];

struct Fixture {
    release: Release,
    home: KafkaHome,
    logs: SavedLogs,
}

impl Fixture {
    fn new(release: Release) -> Self {
        let logs = SavedLogs::open(&format!("processes-{release}"));
        let home = KafkaHome::with_version(release.version());
        Self {
            release,
            home,
            logs,
        }
    }

    /// Formats a node of a static quorum, whose voters have the ids from 1.
    fn format(&self, settings: &mut Settings, voters: &[String], cluster: &str) {
        let voters = (1..)
            .zip(voters)
            .map(|(id, address)| format!("{id}@{address}"));
        let [d1, d2] =
            [1, 2].map(|disk| format!("{}/{}/d{disk}", self.home.path().display(), settings.id()));
        settings
            .unset("controller.quorum.bootstrap.servers")
            .set(
                "controller.quorum.voters",
                &voters.collect::<Vec<_>>().join(","),
            )
            .log_directories(&[&d1, &d2]);
        let format = format!(
            "kafka-storage format -t {cluster} -c {}",
            settings.write().display()
        );
        self.home.bash(&format).assert_output(0, "");
    }

    fn sole_voter(&self) -> Settings {
        let mut settings = Settings::combined(1, self.home.path());
        let voters = [settings.controller_address()];
        self.format(&mut settings, &voters, CLUSTER);
        settings
    }

    fn keep_failed(&self, name: &str, cause: &str, settings: &Settings) {
        let log = Node::start(self.release, settings).failed();
        self.logs.keep(name, &[cause], &log);
    }

    /// Keeps the log of a node that has logged a text, and has then gone on waiting.
    fn keep_stuck(&self, name: &str, cause: &str, node: &Node, text: &str) {
        until(text, || node.log().contains(text).then_some(()));
        sleep(HANG_TIME);
        self.logs.keep(name, &[cause], &node.log());
    }
}

fn collect_single_node_logs(release: Release) {
    for [name, cause, change] in SINGLE_NODE_CASES {
        let fixture = Fixture::new(release);
        let mut settings = fixture.sole_voter();
        match change.split_once('=').filter(|(key, _)| !key.contains(' ')) {
            Some((key, value)) => drop(settings.set(key, value)),
            None => drop(
                fixture
                    .home
                    .bash(&format!("cd 1 && {change}"))
                    .assert_output(0, ""),
            ),
        }
        assert_eq!(name.starts_with("secret"), change.contains(SECRET));
        fixture.keep_failed(name, cause, &settings);
    }
    let fixture = Fixture::new(release);
    let settings = fixture.sole_voter();
    let listener = TcpListener::bind(settings.controller_address()).unwrap();
    fixture.keep_failed("port", "port-taken", &settings);
    drop(listener);
    // Only the second directory is shared: a node may write to its metadata log before it locks.
    let _running = Node::start(release, &settings).ready_with_retries();
    let other = Fixture::new(release);
    let mut twin = other.sole_voter();
    let [own, shared] = [&other, &fixture].map(|fixture| fixture.home.path().display());
    twin.log_directories(&[&format!("{own}/1/d1"), &format!("{shared}/1/d2")]);
    other.keep_failed("locked", "node-running", &twin);
}

/// Kafka does not answer HTTP, so `check` refuses an HTTP probe. `doctor` must ignore the warning
/// that the request leaves in the log.
fn assert_no_answer_to_http(address: &str) {
    let mut connection = TcpStream::connect(address).unwrap();
    let mut answer = Vec::new();
    connection
        .write_all(b"GET / HTTP/1.1\r\nHost: node\r\n\r\n")
        .unwrap();
    let _reset = connection.read_to_end(&mut answer);
    assert_eq!(answer, b"");
}

/// Three voters are formatted and two start in turn. Misconfigured brokers then fail to join.
fn collect_cluster_logs(release: Release) {
    let fixture = Fixture::new(release);
    let mut all = [1, 2, 3].map(|id| Settings::combined(id, fixture.home.path()));
    let voters = all.each_ref().map(Settings::controller_address);
    for settings in &mut all {
        fixture.format(settings, &voters, CLUSTER);
    }
    let first = Node::start(release, &all[0]);
    until("a warning", || {
        first
            .log()
            .contains("could not be established")
            .then_some(())
    });
    let second = Node::start(release, &all[1]).ready_with_retries();
    let first = first.ready_with_retries();
    assert_no_answer_to_http(&all[0].client_address());
    let broker = |id, voters: &[String], cluster| {
        let mut settings = Settings::broker(id, fixture.home.path());
        fixture.format(&mut settings, voters, cluster);
        settings.set("initial.broker.registration.timeout.ms", "12000");
        settings
    };
    fixture.keep_failed(
        "foreign-broker",
        "cluster-id-mismatch",
        &broker(4, &voters, OTHER_CLUSTER),
    );
    let broker_address = [all[1].client_address()];
    fixture.keep_failed(
        "port-of-broker",
        "listener-mismatch",
        &broker(5, &broker_address, CLUSTER),
    );
    fixture
        .logs
        .keep("first-of-three", &[HEALTHY], &first.log());
    first.kill();
    sleep(Duration::from_secs(3));
    fixture.logs.keep("left-alone", &[HEALTHY], &second.log());
}

fn collect_no_quorum_logs(release: Release) {
    let fixture = Fixture::new(release);
    let mut controller = Settings::controller(1, fixture.home.path());
    let absent = Settings::controller(2, fixture.home.path()).controller_address();
    let voters = [controller.controller_address(), absent.clone()];
    fixture.format(&mut controller, &voters, CLUSTER);
    let controller = Node::start(release, &controller);
    fixture.keep_stuck(
        "voter-down",
        "controller-unreachable",
        &controller,
        "could not be established",
    );
    drop(controller);
    for (id, name, cause, address) in [
        (3, "controller-down", "controller-unreachable", absent),
        (
            4,
            "controller-unknown",
            "host-unknown",
            "controller.invalid:9093".into(),
        ),
    ] {
        let mut broker = Settings::broker(id, fixture.home.path());
        fixture.format(&mut broker, &[address], CLUSTER);
        broker.set("initial.broker.registration.timeout.ms", "8000");
        fixture.keep_failed(name, cause, &broker);
    }
}

fn assert_finds_causes(release: Release) {
    let logs = SavedLogs::new(&format!("processes-{release}"));
    collect_single_node_logs(release);
    collect_cluster_logs(release);
    collect_no_quorum_logs(release);
    logs.score().assert_acceptable();
}

#[test]
#[ignore = "make test-nodes SUITE=starts"]
fn doctor_finds_the_causes_on_3_5_2() {
    assert_finds_causes(Release::V3_5_2);
}

#[test]
#[ignore = "make test-nodes SUITE=starts"]
fn doctor_finds_the_causes_on_3_9_1() {
    assert_finds_causes(Release::V3_9_1);
}

#[test]
#[ignore = "make test-nodes SUITE=starts"]
fn doctor_finds_the_causes_on_4_4_0() {
    assert_finds_causes(Release::V4_4_0);
}
