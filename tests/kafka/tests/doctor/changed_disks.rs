//! Tests that `doctor` raises no alarm on a killed broker whose disks were changed routinely.

use std::collections::BTreeMap;
use std::thread::sleep;

use krabka_format_kafka_tests::cluster::{Client, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden::shell;
use serde_json::json;

use crate::bases;
use crate::disk::{Disk, client_port};
use crate::healthy::count_alarms;
use crate::node_runner::{NodeRunner, PARTITIONS, RECORDS, SETTLE_TIME};

const RELEASE: Release = Release::V4_3_1;

/// Node 1 of three, each of which has a replica of every partition.
struct Broker {
    disk: Disk,
    runner: NodeRunner,
    settings: BTreeMap<String, String>,
    client: Client,
}

impl Broker {
    fn running() -> Self {
        let disk = Disk::unpacked("replicated");
        shell(
            "sed -i '$a log.retention.ms=-1' server.properties peers/*/server.properties",
            disk.path(),
        );
        let mut runner = NodeRunner::new(RELEASE);
        let mut settings = runner.start(&disk).remove(0);
        // After a kill, the controller refuses the broker until its old session has ended.
        settings.remove("initial.broker.registration.timeout.ms");
        let client = Client::start(RELEASE, runner.directory());
        let mut broker = Self {
            disk,
            runner,
            settings,
            client,
        };
        broker.wait_until_in_sync();
        broker
    }

    fn call(&mut self, name: &str, members: serde_json::Value) -> serde_json::Value {
        let address = format!("127.0.0.1:{}", client_port(&self.settings).unwrap());
        self.client
            .succeed(&json!({"bootstrap.servers": address}), name, members)
    }

    fn wait_until_in_sync(&mut self) {
        self.runner.assert_ready();
        for (topic, index) in PARTITIONS {
            until("a full ISR", || {
                let partitions = self.call("describeTopic", json!({"topic": topic}));
                let isr = partitions[usize::try_from(index).unwrap()]["isr"]
                    .as_array()
                    .unwrap();
                (isr.len() == 3).then_some(())
            });
        }
        sleep(SETTLE_TIME);
    }

    /// Starts the stopped broker with these log directories, after Kafka has formatted the new ones.
    fn start_with(&mut self, log_dirs: &str) {
        let mut stored = self.disk.properties();
        stored.insert("log.dirs".into(), log_dirs.into());
        bases::format(RELEASE, self.disk.path(), &stored, &["--ignore-formatted"]);
        let absolute = self.disk.nodes()[0]["log.dirs"].clone();
        self.settings.insert("log.dirs".into(), absolute);
        self.runner.host.start(&self.settings);
        self.wait_until_in_sync();
    }

    /// Each start shows that the disk of the kill before it was healthy.
    fn assert_kills_raise_no_alarm(&mut self, history: &str) {
        for _ in 0..2 {
            self.runner.host.kill();
            assert_eq!(count_alarms(&self.disk, history), 0);
            self.runner.host.start(&self.settings);
            self.wait_until_in_sync();
        }
        let port = client_port(&self.settings).unwrap();
        for partition in PARTITIONS {
            let (values, error) = self.runner.probe.read(port, partition);
            assert_eq!((values.len(), error), (RECORDS, None));
        }
    }
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn a_replaced_disk_is_no_alarm() {
    let mut broker = Broker::running();
    broker.runner.host.kill();
    shell(
        "ls -d d2/*-0 d2/*-1 2>/dev/null | grep -q . && rm -r d2",
        broker.disk.path(),
    );
    broker.start_with("d1,d2");
    broker.assert_kills_raise_no_alarm("a replaced disk");
}

#[test]
#[ignore = "make test-nodes SUITE=doctor runs it"]
fn an_added_and_a_drained_disk_are_no_alarm() {
    let mut broker = Broker::running();
    broker.runner.host.stop();
    broker.start_with("d1,d2,d3");
    broker.assert_kills_raise_no_alarm("an added disk");

    let root = broker.disk.path().to_owned();
    for (topic, partition) in PARTITIONS {
        let source = root.join(format!("d2/{topic}-{partition}"));
        if source.exists() {
            let replica = json!({"topic": topic, "partition": partition, "broker": 1, "logDir": root.join("d3")});
            broker.call("moveReplica", replica);
            until("the move", || (!source.exists()).then_some(()));
        }
    }
    broker.runner.host.stop();
    broker.start_with("d1,d3");
    broker.assert_kills_raise_no_alarm("a drained disk");
}
