//! A cluster of one node, whose partitions lose their last records while its coordinators keep
//! theirs.

use std::ops::Range;

use krabka_format_kafka_tests::cluster::Client;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::storage::ScriptOutput;
use serde_json::{Value, json};

use crate::cluster::{Cluster, Quorum, Roles};
use crate::ledger::Ledger;
use crate::recovery::{audit, steps};

pub(super) const NODE: u32 = 1;
/// The end offset of a topic before the disaster.
pub(super) const OLD_END: i64 = 80;
/// The offsets of the records that are written after the restore. A group that stays at `OLD_END` gets
/// 40 of these 100.
pub(super) const NEW: Range<i64> = 20..120;

const SET_TO_ONE: [&str; 6] = [
    "offsets.topic.replication.factor",
    "share.coordinator.state.topic.min.isr",
    "share.coordinator.state.topic.num.partitions",
    "share.coordinator.state.topic.replication.factor",
    "transaction.state.log.min.isr",
    "transaction.state.log.replication.factor",
];

pub(super) struct SingleNode {
    applications: Client,
    pub(super) ledger: Ledger,
    pub(super) cluster: Cluster,
}

/// Returns the class path of the jars that `tests/kafka/nodes` fetches for Kafka 4.4.0.
pub(super) fn extra_jars() -> String {
    let directory = Release::V4_4_0.jars().join("extra");
    assert!(directory.exists(), "run make test-nodes SUITE=recovery");
    format!("{}/*", directory.display())
}

fn start_applications(cluster: &Cluster) -> Client {
    Client::start_program(Release::V4_4_0, cluster.home.path(), "Applications")
}

impl SingleNode {
    pub(super) fn start(release: Release, configure: impl FnOnce(&mut Cluster)) -> Self {
        let mut cluster = Cluster::unformatted(release, Roles::Combined, Quorum::Static, &[NODE]);
        cluster.set_all("log.dirs", &format!("{}/d1", cluster.directory(NODE)));
        for key in SET_TO_ONE {
            cluster.set_all(key, "1");
        }
        configure(&mut cluster);
        cluster.settings(NODE).write();
        cluster.format(NODE, "");
        cluster.run("mkdir aside backup");
        cluster.start(&[NODE]);
        Self {
            applications: start_applications(&cluster),
            ledger: Ledger::new(&cluster),
            cluster,
        }
    }

    /// Makes a call of `Applications.java`.
    #[track_caller]
    pub(super) fn call(&mut self, call: &str, arguments: Value) -> Value {
        self.applications
            .succeed(&self.cluster.client(), call, arguments)
    }

    /// Kills the consumers, which therefore do not leave their groups.
    pub(super) fn kill_applications(&mut self) {
        // Dropping the old JVM kills it.
        self.applications = start_applications(&self.cluster);
    }

    #[track_caller]
    pub(super) fn configure(&mut self, kind: &str, name: &str, settings: &Value) {
        self.call(
            "configure",
            json!({"type": kind, "name": name, "settings": settings}),
        );
    }

    pub(super) fn overrides(&mut self, kind: &str, name: &str) -> Value {
        self.call("overrides", json!({"type": kind, "name": name}))
    }

    pub(super) fn create(&mut self, topic: &str) {
        let topic = json!({"topic": topic, "assignment": [[NODE]]});
        self.ledger.call(&self.cluster, "createTopic", &topic);
    }

    pub(super) fn write(&mut self, topic: &str, offsets: Range<i64>) {
        self.ledger
            .write(&self.cluster, topic, offsets.count().try_into().unwrap());
    }

    /// Copies a topic's partition. The disaster loses what is written to it afterwards.
    pub(super) fn back_up(&self, topic: &str) {
        self.cluster.run(&format!("cp -a n1/d1/{topic}-0 backup"));
    }

    /// Creates a topic that the disaster shortens from `OLD_END` to `NEW.start`.
    pub(super) fn fill(&mut self, topic: &str) {
        self.create(topic);
        self.write(topic, 0..NEW.start);
        self.back_up(topic);
        self.write(topic, NEW.start..OLD_END);
    }

    /// Commits without a leader epoch, so that no consumer can notice a truncation by itself.
    pub(super) fn commit(&mut self, group: &str, topic: &str, offset: i64) {
        let offset = json!({"group": group, "partition": format!("{topic}-0"), "offset": offset});
        self.ledger.call(&self.cluster, "commit", &offset);
    }

    /// Stops the node, leaves its disk as after a power cut, restores it, and starts it.
    pub(super) fn restore(&mut self, flags: &str) {
        self.cluster.stop(&[NODE]);
        self.cluster.run(
            "rm -f n1/d1/.kafka_cleanshutdown n1/d1/recovery-point-offset-checkpoint
             for name in $(ls backup); do rm -r n1/d1/$name; mv backup/$name n1/d1; done",
        );
        steps::restore(&self.cluster, flags);
        self.cluster.start(&[NODE]);
    }

    /// Runs `finish.sh` once.
    pub(super) fn finish(&self, flags: &str) -> ScriptOutput {
        steps::run_script(&self.cluster, "sh", flags)
    }

    /// Runs a new copy of `finish.sh`, its jar and its facts, without the state of earlier runs.
    pub(super) fn finish_from_a_copy(&self, flags: &str) -> ScriptOutput {
        let servers = &self.cluster.client()["bootstrap.servers"];
        self.cluster.home.bash(&format!(
            r#"copy=$(mktemp -d 'a copy.XXXX'); cp aside/kit/finish.{{sh,jar,facts}} "$copy"
               busybox sh "$copy/finish.sh" --bootstrap-server {servers} {flags}"#
        ))
    }

    #[track_caller]
    pub(super) fn assert_group_gets(&self, group: &str, topic: &str, expected: Range<i64>) {
        let offsets = audit::consume_as(&self.cluster, group, topic);
        assert_eq!(offsets, expected.collect::<Vec<_>>(), "group {group}");
    }
}

/// Asserts that the script has stopped before it let clients run.
#[track_caller]
pub(super) fn assert_stopped(output: &ScriptOutput, exit: i64, text: &str) {
    output.assert_output(exit, text);
    assert!(
        !output.stdout.contains(steps::CLIENTS_MAY_RUN),
        "{output:#?}"
    );
}
