//! Starts real nodes on the disks of `tests/data/node-states`, after a run or after its advice.

use krabka_format_kafka_tests::cluster::{Client, Node, Settings};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::golden::{node_state, shell, unpack};
use krabka_format_tests::suite::Context;
use serde_json::{Value, json};

const RELEASE: Release = Release::V4_3_1;

struct Fixture {
    context: Context,
    settings: Settings,
    client: Client,
}

impl Fixture {
    fn new(form: Form) -> Self {
        let context = Context::new(form);
        let mut settings = Settings::combined(1, context.dir());
        settings
            .set("log.retention.ms", "-1")
            .set("broker.session.timeout.ms", "6000");
        let client = Client::start(RELEASE, context.dir());
        Self {
            context,
            settings,
            client,
        }
    }

    /// Runs the command of an init container, and gives the node the same log directories.
    fn format(&mut self, names: &[&str], flags: &[&str]) -> Run {
        let paths: Vec<String> = names.iter().map(|name| self.context.path(name)).collect();
        let paths = paths.join(",");
        let address = self.settings.controller_address();
        self.settings.set("log.dirs", &paths);
        let common = [
            "-gs",
            "--kafka-version=4.4.0",
            "-r4.3",
            "--node-id=1",
            "--codes",
        ];
        let own = ["--log-dir", &paths, "--controller-listener", &address];
        let run = self.context.run(&[&common[..], &own, flags].concat());
        run.assert_code(0);
        run
    }

    fn start(&self) -> Node {
        Node::start(RELEASE, &self.settings).ready_with_retries()
    }

    fn call(&mut self, call: &str, members: Value) -> Value {
        let config = json!({"bootstrap.servers": self.settings.client_address()});
        self.client.succeed(&config, call, members)
    }

    fn consume(&mut self, topic: &str, count: usize) -> Vec<String> {
        let read = self.call("consume", json!({"topic": topic, "count": count}));
        let read: Vec<String> = serde_json::from_value(read).unwrap();
        assert_eq!(read.len(), count, "{topic}");
        read
    }

    /// Adds the disk `d3`. The node serves its 120 records, and a new topic from that disk.
    fn assert_serves_with_an_added_disk(&mut self, flags: &[&str]) {
        let flags = [flags, &["--strict", "--replaced-nodes=1"]].concat();
        self.format(&["d1", "d2", "d3"], &flags).assert_stderr("");
        let _node = self.start();
        for (topic, count) in [("events", 30), ("orders", 60), ("users", 30)] {
            self.consume(topic, count);
        }
        self.call("createTopic", json!({"topic": "new", "partitions": 1}));
        self.call("produce", json!({"topic": "new", "values": ["one"]}));
        assert_eq!(self.consume("new", 1), ["one"]);
        let used = self.call("describeLogDirs", json!({"broker": 1}));
        assert_eq!(used[self.context.path("d3")], json!(["new-0"]));
    }
}

#[test]
fn a_migrated_broker_serves_its_records_with_an_added_disk() {
    let mut fixture = Fixture::new(Form::Native);
    node_state("meta-v0", fixture.context.dir());
    fixture.assert_serves_with_an_added_disk(&[]);
}

#[test]
fn a_broker_with_a_text_cluster_id_serves_its_records_with_an_added_disk() {
    let mut fixture = Fixture::new(Form::Native);
    unpack("node-states/base.tar.gz", fixture.context.dir());
    shell(
        "sed -i 's/^cluster.id=.*/cluster.id=my-cluster/' d?/meta.properties",
        fixture.context.dir(),
    );
    fixture.assert_serves_with_an_added_disk(&["--cluster-id=my-cluster"]);
}

#[test]
fn a_write_behind_a_torn_batch_is_kept_after_the_advice() {
    let mut fixture = Fixture::new(Form::Native);
    unpack("node-states/base.tar.gz", fixture.context.dir());
    shell("truncate -s -10 d1/events-0/*.log", fixture.context.dir());
    fixture.format(&["d1", "d2"], &[]);
    let marker = fixture.context.path("d1/.kafka_cleanshutdown");
    let verified = fixture
        .context
        .run(&["dump", "--verify", &fixture.context.path("d1")]);
    verified.assert_stderr_contains(&format!("move {marker} out of the log directory"));
    shell("mv d1/.kafka_cleanshutdown .", fixture.context.dir());
    let _node = fixture.start();
    fixture.call("produce", json!({"topic": "events", "values": ["later"]}));
    assert_eq!(fixture.consume("events", 30)[29], "later");
}

#[test]
fn a_new_cluster_makes_old_partitions_stray_as_the_note_says() {
    let mut fixture = Fixture::new(Form::Native);
    node_state("metadata-disk-replaced", fixture.context.dir());
    fixture
        .format(&["d1", "d2"], &["--ignore=new-cluster-beside-partitions"])
        .assert_stderr_contains("[new-cluster-beside-partitions]");
    fixture.start().stop();
    let tree = fixture.context.tree();
    let stray = tree
        .paths()
        .into_iter()
        .filter(|path| path.ends_with("-stray"));
    assert_eq!(stray.count(), 2);
}
