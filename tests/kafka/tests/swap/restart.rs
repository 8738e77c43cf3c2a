//! Nodes that Kafka's own tool has formatted restart through ours, and serve their records.

use std::os::unix::fs::symlink;

use krabka_format_kafka_tests::cluster::{Client, Node, ports};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::storage::KafkaHome;
use krabka_format_tests::tree::Tree;
use serde_json::json;

use crate::compare::run_kafka_tool;

const VALUES: [&str; 3] = ["first", "second", "third"];

/// A node with both roles. In `keys`, `~` is its directory, and `PORT` the port of its controller.
struct RestartCase {
    release: Release,
    keys: &'static str,
    /// The text after the last listener.
    listeners_end: &'static str,
    flags: &'static str,
}

impl RestartCase {
    fn write_config(&self, home: &KafkaHome, client: u16) -> String {
        let keys = self.keys;
        let end = self.listeners_end;
        let controller = ports::free();
        let properties = format!(
            "process.roles=broker,controller\nnode.id=1\ncontroller.listener.names=CONTROLLER\n\
             listeners=PLAINTEXT://localhost:{client},CONTROLLER://localhost:PORT{end}\n\
             offsets.topic.replication.factor=1\nlog.cleaner.dedupe.buffer.size=4194304\n{keys}"
        );
        let directory = home.path().join("node");
        let properties = properties.replace("PORT", &controller.to_string());
        home.write(
            "config",
            properties.replace('~', directory.to_str().unwrap()),
        );
        home.path().join("config").to_str().unwrap().to_owned()
    }

    /// Runs the same start script three times: with Kafka's tool, with ours after a clean stop, and
    /// with ours while the node runs.
    fn assert_serves_its_records(&self) {
        let home = KafkaHome::without_jars();
        let port = ports::free();
        symlink(self.release.jars(), home.path().join("libs")).unwrap();
        let config = self.write_config(&home, port);
        let words = |line: &str| -> Vec<String> {
            let words = line.split_whitespace().chain(["-c", &config]);
            words.map(Into::into).collect()
        };
        let format = words(&format!(
            "format -g -t 4L6g3nShT-eMCtK--X86sw {}",
            self.flags
        ));
        let log = home.path().join("log");
        let start = || Node::start_with(self.release, std::slice::from_ref(&config), &log).ready();
        let mut client = Client::start(Release::V4_4_0, home.path());
        let server = json!({"bootstrap.servers": format!("localhost:{port}")});

        run_kafka_tool(self.release, &format).assert_output(0, "Formatting ");
        let node = start();
        client.succeed(
            &server,
            "createTopic",
            json!({"topic": "t", "partitions": 1}),
        );
        client.succeed(&server, "produce", json!({"topic": "t", "values": VALUES}));
        node.stop();
        // Kafka has written any SCRAM keys for all users to read, which a rerun would report.
        home.bash("chmod o-rwx node").assert_output(0, "");

        let before = Tree::capture(&home.path().join("node"));
        for line in [&format, &words("info")] {
            let ours = home.run(line);
            assert_eq!((ours.exit, &*ours.stderr), (0, ""), "{ours:#?}");
            assert_eq!(ours.stdout, run_kafka_tool(self.release, line).stdout);
        }
        assert_eq!(
            before.differences(&Tree::capture(&home.path().join("node"))),
            ""
        );

        let _node = start();
        home.run(&format).assert_output(0, "already formatted");
        let read = client.succeed(
            &server,
            "consume",
            json!({"topic": "t", "count": VALUES.len()}),
        );
        assert_eq!(read, json!(VALUES));
    }
}

/// A node with several things that only Kafka before 4.1.1 accepts.
const fn legacy_node(release: Release) -> RestartCase {
    RestartCase {
        release,
        keys: "controller.quorum.voters=1@localhost:PORT\ninter.broker.protocol.version=3.9\n\
               metadata.log.dir=~/data\nlog.dirs=~/data/topics,\n",
        listeners_end: ",",
        flags: "--standalone",
    }
}

#[test]
fn a_node_of_3_9_1_restarts() {
    legacy_node(Release::V3_9_1).assert_serves_its_records();
}

#[test]
#[ignore = "make test-nodes SUITE=releases"]
fn a_node_of_4_0_0_restarts() {
    legacy_node(Release::V4_0_0).assert_serves_its_records();
}

#[test]
fn a_node_of_4_4_0_restarts() {
    let swap = RestartCase {
        release: Release::V4_4_0,
        keys: "controller.quorum.bootstrap.servers=localhost:PORT\n\
               metadata.log.dir=~/data\nlog.dirs=~/data/topics\n",
        listeners_end: "",
        flags: "--standalone -S SCRAM-SHA-256=[name=admin,password=secret]",
    };
    swap.assert_serves_its_records();
}

/// These are the two nested layouts that a first format accepts.
#[test]
#[ignore = "make test-nodes SUITE=releases"]
fn nodes_start_on_the_nested_directories_that_we_format() {
    let both = "process.roles=broker,controller\nlisteners=PLAINTEXT://localhost:0,CONTROLLER://localhost:PORT";
    let controller = "process.roles=controller\nlisteners=CONTROLLER://localhost:PORT";
    for (release, roles, metadata, logs) in [
        (Release::V3_6_2, both, "~/a", "~/a/in"),
        (Release::V4_4_0, both, "~/a", "~/a/in"),
        (Release::V3_9_1, controller, "~/a/in", "~/a"),
        (Release::V4_4_0, controller, "~/a/in", "~/a"),
    ] {
        let home = KafkaHome::with_version(release.version());
        let properties = format!(
            "{roles}\nnode.id=1\ncontroller.listener.names=CONTROLLER\n\
             controller.quorum.voters=1@localhost:PORT\nlog.cleaner.dedupe.buffer.size=4194304\n\
             metadata.log.dir={metadata}\nlog.dirs={logs}\n"
        );
        let directory = home.path().to_str().unwrap();
        let properties = properties.replace("PORT", &ports::free().to_string());
        home.write("config", properties.replace('~', directory));
        home.bash("kafka-storage format -t 4L6g3nShT-eMCtK--X86sw -c config")
            .assert_output(0, "Formatting");
        let log = home.path().join("log");
        drop(Node::start_with(release, &[format!("{directory}/config")], &log).ready());
    }
}
