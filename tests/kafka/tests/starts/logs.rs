//! Makes real Kafka processes fail or hang, and tests that `doctor` finds the cause in their logs.

use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::thread::sleep;
use std::time::Duration;

use krabka_format_kafka_tests::cluster::{Node, Settings, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::kept_logs::{HEALTHY, KeptLogs};
use krabka_format_tests::starts::SECRET;
use krabka_format_tests::storage::Home;

const CLUSTER: &str = "4L6g3nShT-eMCtK--X86sw";
const OTHER_CLUSTER: &str = "5L6g3nShT-eMCtK--X86sw";

/// Longer than `doctor` lets a start wait.
const STUCK: Duration = Duration::from_secs(14);

/// The name, the planted cause, and a command that changes the disks `d1` and `d2` or a `KEY=VALUE`.
const ALONE: [[&str; 3]; 12] = [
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

struct Site {
    release: Release,
    home: Home,
    kept: KeptLogs,
}

impl Site {
    fn new(release: Release) -> Self {
        let kept = KeptLogs::open(&format!("processes-{release}"));
        let home = Home::with_version(release.version());
        Self {
            release,
            home,
            kept,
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
            .set("log.cleaner.dedupe.buffer.size", "2097152")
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

    fn keep_failed(&self, name: &str, planted: &str, settings: &Settings) {
        let log = Node::start(self.release, settings).failed();
        self.kept.keep(name, &[planted], &log);
    }

    /// Keeps the log of a node that has logged a text, and has then gone on waiting.
    fn keep_stuck(&self, name: &str, planted: &str, node: &Node, text: &str) {
        until(text, || node.log().contains(text).then_some(()));
        sleep(STUCK);
        self.kept.keep(name, &[planted], &node.log());
    }
}

fn alone(release: Release) {
    for [name, planted, change] in ALONE {
        let site = Site::new(release);
        let mut settings = site.sole_voter();
        match change.split_once('=').filter(|(key, _)| !key.contains(' ')) {
            Some((key, value)) => drop(settings.set(key, value)),
            None => drop(
                site.home
                    .bash(&format!("cd 1 && {change}"))
                    .assert_output(0, ""),
            ),
        }
        assert_eq!(name.starts_with("secret"), change.contains(SECRET));
        site.keep_failed(name, planted, &settings);
    }
    let site = Site::new(release);
    let settings = site.sole_voter();
    let taken = TcpListener::bind(settings.controller_address()).unwrap();
    site.keep_failed("port", "port-taken", &settings);
    drop(taken);
    // Only the second directory is shared: a node may write to its metadata log before it locks.
    let _running = Node::start(release, &settings).ready_with_retries();
    let other = Site::new(release);
    let mut twin = other.sole_voter();
    let [own, shared] = [&other, &site].map(|site| site.home.path().display());
    twin.log_directories(&[&format!("{own}/1/d1"), &format!("{shared}/1/d2")]);
    other.keep_failed("locked", "node-running", &twin);
}

/// So a probe of that kind is a fault of `check`. The warning in the log is no cause.
fn assert_no_answer_to_http(address: &str) {
    let mut connection = TcpStream::connect(address).unwrap();
    let mut answer = Vec::new();
    connection
        .write_all(b"GET / HTTP/1.1\r\nHost: node\r\n\r\n")
        .unwrap();
    let _reset = connection.read_to_end(&mut answer);
    assert_eq!(answer, b"");
}

/// Three voters start one after the other, and brokers find no place among them.
fn together(release: Release) {
    let site = Site::new(release);
    let mut all = [1, 2, 3].map(|id| Settings::combined(id, site.home.path()));
    let voters = all.each_ref().map(Settings::controller_address);
    for settings in &mut all {
        site.format(settings, &voters, CLUSTER);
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
        let mut settings = Settings::broker(id, site.home.path());
        site.format(&mut settings, voters, cluster);
        settings.set("initial.broker.registration.timeout.ms", "12000");
        settings
    };
    site.keep_failed(
        "foreign-broker",
        "cluster-id-mismatch",
        &broker(4, &voters, OTHER_CLUSTER),
    );
    let of_broker = [all[1].client_address()];
    site.keep_failed(
        "port-of-broker",
        "listener-mismatch",
        &broker(5, &of_broker, CLUSTER),
    );
    site.kept.keep("first-of-three", &[HEALTHY], &first.log());
    first.kill();
    sleep(Duration::from_secs(3));
    site.kept.keep("left-alone", &[HEALTHY], &second.log());
}

fn without_quorum(release: Release) {
    let site = Site::new(release);
    let mut controller = Settings::controller(1, site.home.path());
    let absent = Settings::controller(2, site.home.path()).controller_address();
    let voters = [controller.controller_address(), absent.clone()];
    site.format(&mut controller, &voters, CLUSTER);
    let controller = Node::start(release, &controller);
    site.keep_stuck(
        "voter-down",
        "controller-unreachable",
        &controller,
        "could not be established",
    );
    drop(controller);
    for (id, name, planted, address) in [
        (3, "controller-down", "controller-unreachable", absent),
        (
            4,
            "controller-unknown",
            "host-unknown",
            "controller.invalid:9093".into(),
        ),
    ] {
        let mut broker = Settings::broker(id, site.home.path());
        site.format(&mut broker, &[address], CLUSTER);
        broker.set("initial.broker.registration.timeout.ms", "8000");
        site.keep_failed(name, planted, &broker);
    }
}

fn names_the_causes(release: Release) {
    let kept = KeptLogs::new(&format!("processes-{release}"));
    alone(release);
    together(release);
    without_quorum(release);
    kept.score().assert_acceptable();
}

#[test]
#[ignore = "make test-nodes SUITE=starts"]
fn on_3_5_2() {
    names_the_causes(Release::V3_5_2);
}

#[test]
#[ignore = "make test-nodes SUITE=starts"]
fn on_3_9_1() {
    names_the_causes(Release::V3_9_1);
}

#[test]
#[ignore = "make test-nodes SUITE=starts"]
fn on_4_4_0() {
    names_the_causes(Release::V4_4_0);
}
