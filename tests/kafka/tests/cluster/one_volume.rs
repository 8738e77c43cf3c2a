//! Kills a cluster whose nodes have one volume each, and brings each volume back empty or unmounted in
//! turn (INV-18). As on Strimzi or Bitnami, the start script has only the flags of Kafka's own tool.

use std::process::Command;
use std::{env, fs};

use krabka_format_kafka_tests::cluster::{Client, Node, Settings, tool, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::deadline;
use krabka_format_tests::forms::{Form, binary};
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::Context;
use serde_json::{Value, json};

const RELEASE: Release = Release::V4_3_1;
const CLUSTER_ID: &str = "Zk3u0v9cQ1a7bT5mW2xYqA";
const NODES: [u32; 3] = [1, 2, 3];
const DIRECTORY_IDS: [&str; 3] = [
    "JEXY6aqzQY-32P5TStzaFg",
    "MvDxzVmcRsaTz33bUuRU6A",
    "07R5amHmR32VDA6jHkGbTA",
];

/// Each node is the preferred leader of one topic.
const TOPICS: [(&str, [u32; 3]); 3] = [("a", [1, 2, 3]), ("b", [2, 3, 1]), ("c", [3, 1, 2])];

const FOUND_UNTIL: &str = "KRABKA_FORMAT_FOUND_UNTIL";
const REPLACED_NODES: &str = "KRABKA_FORMAT_REPLACED_NODES";

/// Boots a host: it declares a volume, and mounts it unless the disk is absent.
const BOOT: &str = "mount --bind fstab /etc/fstab; [ ! -e disk ] || mount --bind disk volume; \
                    exec sh start.sh";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Quorum {
    Static,
    Dynamic,
}

struct Cluster {
    client: Client,
    context: Context,
    quorum: Quorum,
    config: Value,
    /// The variables of all nodes.
    variables: Vec<(&'static str, String)>,
    /// The acknowledged records of each topic.
    ledger: Vec<String>,
}

impl Cluster {
    fn new(quorum: Quorum) -> Self {
        let context = Context::new(Form::Native);
        let mut nodes = NODES.map(|id| Settings::combined(id, context.dir()));
        let list = |entry: &dyn Fn(u32, &Settings) -> String| {
            let entries = NODES.iter().zip(&nodes).map(|(id, it)| entry(*id, it));
            entries.collect::<Vec<_>>().join(",")
        };
        let clients = list(&|_, it| it.client_address());
        let servers = list(&|_, it| it.controller_address());
        let voters = list(&|id, it| format!("{id}@{}", it.controller_address()));
        let with_ids = voters.split(',').zip(DIRECTORY_IDS);
        let with_ids: Vec<String> = with_ids.map(|(it, id)| format!("{it}:{id}")).collect();
        for (id, settings) in NODES.into_iter().zip(&mut nodes) {
            let host = context.path(&format!("k{id}"));
            settings.set("log.dirs", &format!("{host}/volume/data"));
            settings.set("min.insync.replicas", "2");
            let flag = if quorum == Quorum::Static {
                settings.unset("controller.quorum.bootstrap.servers");
                settings.set("controller.quorum.voters", &voters);
                String::new()
            } else {
                settings.set("controller.quorum.bootstrap.servers", &servers);
                settings.set("controller.quorum.auto.join.enable", "true");
                format!("-I {}", with_ids.join(","))
            };
            let script = format!(
                "set -e\nkafka-storage format -t={CLUSTER_ID} -c server.properties -g {flag}\n\
                 exec \"$KAFKA_HOME/bin/kafka-server-start.sh\" server.properties\n"
            );
            context.write(&format!("k{id}/start.sh"), script);
            let mount_point = format!("{host}/volume").replace(' ', r"\040");
            let fstab = format!("LABEL=kafka {mount_point} xfs defaults,nofail 0 2\n");
            context.write(&format!("k{id}/fstab"), fstab);
            fs::rename(settings.write(), format!("{host}/server.properties")).unwrap();
            shell("mkdir disk volume", host.as_ref());
        }
        Self {
            client: Client::start(RELEASE, context.dir()),
            context,
            quorum,
            config: json!({"bootstrap.servers": clients}),
            variables: Vec::new(),
            ledger: Vec::new(),
        }
    }

    fn on_host(&self, id: u32, script: &str) {
        shell(script, &self.context.dir().join(format!("k{id}")));
    }

    fn start(&self, id: u32) -> Node {
        let host = self.context.dir().join(format!("k{id}"));
        let programs = binary().with_file_name("");
        let path = format!("{}:{}", programs.display(), env::var("PATH").unwrap());
        let mut script = Command::new("unshare");
        script
            .args(["-rm", "sh", "-ec", BOOT])
            .current_dir(&host)
            .env("PATH", path)
            .envs(self.variables.iter().cloned());
        Node::start_script(RELEASE, &mut script, &host.join("kafka.log"))
    }

    fn found(&mut self) -> Vec<Node> {
        let nodes = NODES.map(|id| self.start(id)).map(Node::ready);
        for (topic, replicas) in TOPICS {
            let assignment = json!({"topic": topic, "assignment": [replicas]});
            self.client.succeed(&self.config, "createTopic", assignment);
        }
        self.extend_and_check_ledger();
        nodes.into()
    }

    /// Starts all nodes, and returns the refusal of the one without a disk, and the others.
    fn cold_start_without(&self, victim: u32) -> (String, Vec<Node>) {
        let refusal = self.start(victim).failed();
        let others = NODES.into_iter().filter(|id| *id != victim);
        let others: Vec<Node> = others.map(|id| self.start(id)).collect();
        (refusal, others.into_iter().map(Node::ready).collect())
    }

    fn wait_for_partitions(&mut self, what: &str, holds: impl Fn(&Value) -> bool) {
        for (topic, _) in TOPICS {
            until(what, || {
                let name = json!({"topic": topic});
                let described = self.client.call(&self.config, "describeTopic", name).ok()?;
                holds(&described[0]).then_some(())
            });
        }
    }

    /// Waits until other nodes lead all partitions, which is the refusal's condition for consent.
    ///
    /// After a kill of all nodes, Kafka can keep the lost node as a partition's only eligible leader.
    /// The guide then restores the cluster, since an operator cannot know which replica is complete.
    /// Here each record was written to all replicas, so any other replica may lead.
    fn move_leaders_from(&mut self, victim: u32) {
        self.wait_for_partitions("a fenced node", |it| it["leader"] != victim);
        let servers = self.config["bootstrap.servers"].as_str().unwrap();
        let arguments = [
            &format!("--bootstrap-server={servers}"),
            "--election-type=unclean",
            "--all-topic-partitions",
        ];
        let directory = self.context.dir();
        let election = tool::run(RELEASE, directory, tool::LEADER_ELECTION, &arguments);
        assert_eq!(election.code, Some(0), "{election:?}");
        self.wait_for_partitions("other leaders", |it| {
            it["leader"] != -1 && it["leader"] != victim
        });
    }

    /// Writes more records once all replicas are in sync, and reads all of them.
    fn extend_and_check_ledger(&mut self) {
        self.wait_for_partitions("three replicas", |it| it["isr"][2].is_number());
        let first = self.ledger.len();
        let values: Vec<String> = (first..first + 100).map(|it| it.to_string()).collect();
        self.ledger.extend_from_slice(&values);
        for (topic, _) in TOPICS {
            let records = json!({"topic": topic, "values": values});
            self.client.succeed(&self.config, "produce", records);
            let all = json!({"topic": topic, "count": self.ledger.len()});
            let served = self.client.succeed(&self.config, "consume", all);
            assert_eq!(served, json!(self.ledger), "{topic}");
        }
    }

    /// The next trial needs three voters again.
    fn wait_for_vote(&mut self, id: u32) {
        if self.quorum == Quorum::Static {
            return;
        }
        let stored = self.context.meta_properties(&format!("k{id}/disk/data"));
        until("the vote of the new disk", || {
            let quorum = self.client.call(&self.config, "describeQuorum", json!({}));
            (quorum.ok()?["voters"][id.to_string()] == stored["directory.id"]).then_some(())
        });
    }
}

fn replace_each_volume(quorum: Quorum) {
    let mut cluster = Cluster::new(quorum);
    cluster.variables = vec![(FOUND_UNTIL, deadline::future())];
    let mut nodes = cluster.found();
    // The consent for an earlier node stays set, as it would in a pool.
    cluster.variables = vec![
        (FOUND_UNTIL, deadline::past()),
        (REPLACED_NODES, String::new()),
    ];
    for victim in NODES {
        nodes.into_iter().for_each(Node::kill);
        cluster.on_host(victim, "rm -r disk/data");
        let refusal;
        (refusal, nodes) = cluster.cold_start_without(victim);
        cluster.on_host(victim, "test ! -e disk/data");

        cluster.move_leaders_from(victim);
        let (_, offer) = refusal
            .split_once(&format!("{REPLACED_NODES}="))
            .expect(&refusal);
        cluster.variables[1].1 = offer.split(' ').next().unwrap().into();
        nodes.push(cluster.start(victim).ready());
        cluster.wait_for_vote(victim);
        cluster.extend_and_check_ledger();
    }
}

fn unmount_each_volume(quorum: Quorum) {
    let mut cluster = Cluster::new(quorum);
    let mut nodes = cluster.found();
    for victim in NODES {
        nodes.into_iter().for_each(Node::kill);
        cluster.on_host(victim, "mv disk absent");
        let refusal;
        (refusal, nodes) = cluster.cold_start_without(victim);
        assert!(refusal.contains("nothing is mounted there"), "{refusal}");
        cluster.on_host(victim, "test ! -e volume/data && mv absent disk");
        nodes.push(cluster.start(victim).ready());
        cluster.extend_and_check_ledger();
    }
}

#[test]
#[ignore = "make test-nodes SUITE=cluster"]
fn static_voters_survive_empty_volumes() {
    replace_each_volume(Quorum::Static);
}

#[test]
#[ignore = "make test-nodes SUITE=cluster"]
fn dynamic_voters_survive_empty_volumes() {
    replace_each_volume(Quorum::Dynamic);
}

#[test]
#[ignore = "make test-nodes SUITE=cluster"]
fn static_voters_survive_unmounted_volumes() {
    unmount_each_volume(Quorum::Static);
}

#[test]
#[ignore = "make test-nodes SUITE=cluster"]
fn dynamic_voters_survive_unmounted_volumes() {
    unmount_each_volume(Quorum::Dynamic);
}
