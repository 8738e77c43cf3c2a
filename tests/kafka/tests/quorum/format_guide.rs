//! Real nodes run with the files and commands of `docs/guide/format.md`.
#![allow(
    clippy::disallowed_methods,
    reason = "the test reads the configuration that Kafka gets"
)]

use std::process::Command;
use std::{env, fs};

use krabka_format_kafka_tests::cluster::{Client, Node, ports, quorum, tool, until};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::{Form, binary};
use krabka_format_tests::golden::shell;
use krabka_format_tests::guide::{self, WORKSTATION};
use krabka_format_tests::suite::Context;
use serde_json::{Value, json};

const HOSTS: [&str; 3] = ["k1", "k2", "k3"];
const OPEN: &str = "A three-node cluster";
const SECURED: &str = "A secured cluster";
const LOST_DISK: &str = "Replace a lost disk";
const LATE_START: &str = "If the first start misses the deadline";
const REMOVED_DISK: &str = "Remove a disk";
const TOPIC: &str = "orders";
const QUORUM_STATE: &str = "var/lib/kafka/data/__cluster_metadata-0/quorum-state";

pub(super) fn free_address() -> String {
    format!("127.0.0.1:{}", ports::free())
}

/// The hosts of the guide as directories, and a ledger of the acknowledged records.
struct Cluster {
    client: Client,
    context: Context,
    release: Release,
    /// The guide, with every listener on a free local port.
    page: String,
    first_address: String,
    is_secured: bool,
    ledger: Vec<String>,
}

impl Cluster {
    /// Writes the files of a section, and copies them to the hosts.
    fn prepare(release: Release, heading: &str) -> Self {
        let context = Context::new(Form::Native);
        let first_address = free_address();
        let mut page = guide::read("format").replace("k1:9092", &first_address);
        // With all voters on 127.0.0.1, `check` has a note about the script. `cli` runs it as written.
        page = page.replace(" start.sh k1.properties", " k1.properties");
        for address in ["k2:9092", "k3:9092", "k1:9093", "k2:9093", "k3:9093"] {
            page = page.replace(address, &free_address());
        }
        for host in HOSTS {
            context.create(host);
        }
        guide::run_guide(&context, guide::section(&page, heading), "");
        Self {
            client: Client::start(release, context.dir()),
            context,
            release,
            page,
            first_address,
            is_secured: heading == SECURED,
            ledger: Vec::new(),
        }
    }

    fn read(&self, path: &str) -> String {
        fs::read_to_string(self.context.path(path)).expect(path)
    }

    /// Returns the first line of a section that begins with `start`.
    fn line(&self, heading: &str, start: &str) -> &str {
        let mut lines = guide::section(&self.page, heading).lines().map(str::trim);
        lines.find(|line| line.starts_with(start)).expect(start)
    }

    /// Runs a command line that starts the node of a host.
    fn spawn(&self, host: &str, line: &str) -> Node {
        let directory = self.context.dir().join(host);
        let programs = binary().with_file_name("");
        let mut script = Command::new("sh");
        script
            .args(["-c", &format!("exec env {line}")])
            .current_dir(&directory)
            .env(
                "PATH",
                format!("{}:{}", programs.display(), env::var("PATH").unwrap()),
            );
        Node::start_script(self.release, &mut script, &directory.join("kafka.log"))
    }

    fn start(&self, host: &str) -> Node {
        self.spawn(host, self.line(OPEN, "sh start.sh"))
    }

    fn start_all(&self) -> [Node; 3] {
        HOSTS.map(|host| self.start(host)).map(Node::ready)
    }

    fn edit_on_all_hosts(&self, script: &str) {
        for host in HOSTS {
            shell(script, &self.context.dir().join(host));
        }
    }

    fn pass_the_deadline(&self) {
        self.edit_on_all_hosts("echo FOUND_UNTIL=2026-01-31T12:00:00Z >>cluster.env");
    }

    /// Returns the guide's client keys for a user, or none if the cluster has no login.
    fn login(&self, user: &str) -> String {
        if !self.is_secured {
            return String::new();
        }
        let users = self.read(&format!("{WORKSTATION}/users.scram"));
        let (_, rest) = users.split_once(&format!("name={user},password=")).unwrap();
        let (password, _) = rest.split_once(']').unwrap();
        let (_, keys) = self.page.split_once("```properties\n").unwrap();
        let (keys, _) = keys.split_once("```").unwrap();
        keys.replace("USER", user).replace("PASSWORD", password)
    }

    fn config(&self, user: &str) -> Value {
        let mut config = json!({"bootstrap.servers": self.first_address});
        for line in self.login(user).lines() {
            let (key, value) = line.split_once('=').unwrap();
            config[key] = value.into();
        }
        config
    }

    fn call(&mut self, user: &str, call: &str, members: Value) -> Result<Value, String> {
        let config = self.config(user);
        let result = self.client.call(&config, call, members);
        result.map_err(|error| error.error)
    }

    /// Runs a command of the guide with one of Kafka's tools, on node 3.
    fn run_tool(&self, line: &str) -> String {
        let output = self.try_tool(line, &[]);
        assert_eq!(output.code, Some(0), "{line}\n{output}");
        output.stdout
    }

    fn try_tool(&self, line: &str, variables: &[(&str, &str)]) -> tool::Output {
        self.context
            .write("k3/admin.properties", self.login("admin"));
        let mut words: Vec<&str> = line.split(' ').collect();
        let main = match words.remove(0) {
            "kafka-topics.sh" => tool::TOPICS,
            "kafka-metadata-quorum.sh" => tool::METADATA_QUORUM,
            "kafka-reassign-partitions.sh" => tool::REASSIGN_PARTITIONS,
            other => panic!("{other} is not known"),
        };
        if self.is_secured && !words.contains(&"--command-config") {
            words.splice(..0, ["--command-config", "admin.properties"]);
        }
        let host = self.context.dir().join("k3");
        tool::run_with(self.release, &host, main, &words, variables)
    }

    /// Creates the topic, with node 3 as its leader, and writes the first record.
    fn begin(&mut self) {
        let quorum = self.run_tool(self.line(OPEN, "kafka-metadata-quorum.sh"));
        let counts = ["Leader", "Follower"].map(|role| quorum.matches(role).count());
        assert_eq!(counts, [1, 2], "{quorum}");
        let topic = json!({"topic": TOPIC, "assignment": [[3, 1, 2]]});
        self.call("admin", "createTopic", topic).unwrap();
        // A broker that does not know the topic yet would deny `app` its automatic creation.
        for host in HOSTS {
            self.wait_for_file(&format!("{host}/var/lib/kafka/data/{TOPIC}-0"));
        }
        self.wait_in_sync(3);
        self.check_ledger();
    }

    fn wait_in_sync(&mut self, count: usize) {
        until("the replicas", || {
            let topic = self
                .call("admin", "describeTopic", json!({"topic": TOPIC}))
                .ok()?;
            (topic[0]["isr"].as_array()?.len() == count).then_some(())
        });
    }

    /// Writes one more record, and reads all of them.
    fn check_ledger(&mut self) {
        let value = format!("record-{}", self.ledger.len());
        self.call("app", "produce", json!({"topic": TOPIC, "values": [value]}))
            .unwrap();
        self.ledger.push(value);
        let all = json!({"topic": TOPIC, "count": self.ledger.len()});
        assert_eq!(self.call("app", "consume", all), Ok(json!(self.ledger)));
    }

    fn directory_id(&self) -> String {
        self.context.meta_properties("k3/var/lib/kafka/data")["directory.id"].clone()
    }

    /// Kills node 3, erases its disk, and follows steps 1 and 2.
    fn replace_disk(&mut self, third: Node) -> Node {
        third.kill();
        fs::remove_dir_all(self.context.path("k3/var")).unwrap();
        self.pass_the_deadline();
        let refusal = self.start("k3").failed();
        assert!(
            refusal.contains("--replaced-nodes lacks node 3"),
            "{refusal}"
        );
        assert!(!self.context.dir().join("k3/var").exists());

        self.wait_in_sync(2);
        let topics = self.run_tool(self.line(LOST_DISK, "kafka-topics.sh"));
        assert!(topics.contains(TOPIC), "{topics}");
        assert!(
            !topics.contains("Leader: 3") && !topics.contains("Leader: none"),
            "{topics}"
        );
        self.check_ledger();
        let third = self
            .spawn("k3", self.line(LOST_DISK, "REPLACED_NODE="))
            .ready();
        self.wait_in_sync(3);
        third
    }

    /// Reads a node's leader from its disk. A request through a broker would refresh that broker's view.
    fn leader_of(&self, host: &str) -> Option<u64> {
        let state = self.read(&format!("{host}/{QUORUM_STATE}"));
        serde_json::from_str::<Value>(&state).unwrap()["leaderId"].as_u64()
    }

    /// Suspends the leader of the two remaining voters, until the other one wins an election. This needs
    /// Kafka 3.9: a later follower starts no election without a majority of pre-votes.
    fn change_leader(&self, first: &Node, second: &Node) {
        let agreed_leader = || {
            until("a leader", || {
                let leader = self.leader_of("k1")?;
                (self.leader_of("k2") == Some(leader)).then_some(leader)
            })
        };
        let former = agreed_leader();
        let (leader, follower) = match former {
            1 => (first, "k2"),
            2 => (second, "k1"),
            other => panic!("node {other} has no vote"),
        };
        until("another leader", || {
            leader.suspend(|| {
                until("an election", || {
                    (self.leader_of(follower) != Some(former)).then_some(())
                });
            });
            (agreed_leader() != former).then_some(())
        });
    }

    /// Follows step 3 in the secured cluster.
    fn replace_voter(&self) {
        let setup = [". ./cluster.env", "printf ", "cat "].map(|start| self.line(LOST_DISK, start));
        let script = format!("{}\nprintenv NODE_LOGIN >login", setup.join("\n"));
        shell(&script, &self.context.dir().join("k3"));
        let login = self.read("k3/login");
        let variables = [("NODE_LOGIN", login.trim_end())];

        let lines = guide::section(&self.page, LOST_DISK).lines().map(str::trim);
        let mut commands = lines.filter(|line| line.starts_with("kafka-metadata-quorum.sh"));
        let describe = commands.next().unwrap();
        let old_id = until("an observer without lag", || {
            let rows = quorum::replicas(&self.try_tool(describe, &variables).stdout);
            let row = |status| {
                rows.iter()
                    .find(|row| row.node == 3 && row.status == status)
            };
            let [_, lag] = row("Observer")?.progress;
            (lag == 0).then_some(row("Follower")?.directory_id.clone())
        });
        for line in commands {
            let output = self.try_tool(&line.replace("OLD_ID", &old_id), &variables);
            assert_eq!(output.code, Some(0), "{line}\n{output}");
        }
    }

    fn wait_for_new_voter(&mut self) {
        let id = self.directory_id();
        until("the vote of the new disk", || {
            let quorum = self.call("admin", "describeQuorum", json!({})).ok()?;
            (quorum["voters"]["3"] == id).then_some(())
        });
    }

    /// Stops node 3, and starts it with one more log directory.
    fn add_disk(&self, third: Node) -> Node {
        third.stop();
        let append = "sed -i '/^log.dirs=/s|$|,var/disk2/data|' server.properties";
        shell(append, &self.context.dir().join("k3"));
        self.start("k3").ready()
    }

    /// Moves the partition `later-0` off the added disk of node 3, and starts the node without that disk.
    fn remove_disk(&self, third: Node) -> Node {
        let host = self.context.dir().join("k3");
        let absolute = self.context.path("k3/var/lib/");
        let plan = self.line(REMOVED_DISK, "echo ");
        shell(&plan.replace("var/lib/", &absolute), &host);
        self.run_tool(self.line(REMOVED_DISK, "kafka-reassign-partitions.sh"));
        until("the move", || {
            (!host.join("var/disk2/data/later-0").exists()).then_some(())
        });
        third.stop();
        shell("sed -i 's|,var/disk2/data||' server.properties", &host);
        fs::remove_dir_all(host.join("var/disk2")).unwrap();
        self.start("k3").ready()
    }

    fn wait_for_file(&self, path: &str) {
        until(path, || {
            self.context.dir().join(path).exists().then_some(())
        });
    }

    /// Starts a fourth node that is only a broker.
    fn add_broker(&self) -> Node {
        let config = self.read("k1/server.properties");
        let listeners = format!("listeners=PLAINTEXT://{}", free_address());
        let lines = config
            .lines()
            .map(|line| match line.split_once('=').unwrap() {
                ("process.roles", _) => "process.roles=broker",
                ("node.id", _) => "node.id=4",
                ("listeners", _) => &listeners,
                ("controller.quorum.auto.join.enable", _) => "",
                _ => line,
            });
        let config = lines.collect::<Vec<_>>().join("\n");
        self.context.write("k4/server.properties", config);
        shell("cp k1/start.sh k1/cluster.env k4", self.context.dir());
        self.spawn("k4", "REPLACED_NODE=4 sh start.sh").ready()
    }
}

#[test]
fn the_start_script_survives_a_lost_disk_and_takes_new_ones() {
    let mut cluster = Cluster::prepare(Release::V4_3_1, OPEN);
    let [_first, _second, third] = cluster.start_all();
    cluster.begin();

    let third = cluster.replace_disk(third);
    cluster.wait_for_new_voter();
    cluster.check_ledger();

    let third = cluster.add_disk(third);
    let _fourth = cluster.add_broker();
    for (name, replicas) in [("later", [3, 1]), ("last", [4, 1])] {
        let topic = json!({"topic": name, "assignment": [replicas]});
        cluster.call("admin", "createTopic", topic).unwrap();
    }
    cluster.wait_for_file("k3/var/disk2/data/later-0");
    cluster.wait_for_file("k4/var/lib/kafka/data/last-0");
    let record = json!({"topic": "later", "values": ["moved"]});
    cluster.call("app", "produce", record).unwrap();
    cluster.check_ledger();

    let _third = cluster.remove_disk(third);
    let first = json!({"topic": "later", "count": 1});
    assert_eq!(cluster.call("app", "consume", first), Ok(json!(["moved"])));
    let segment = "k3/var/lib/kafka/data/later-0/00000000000000000000.log";
    let segment = fs::read(cluster.context.path(segment)).unwrap();
    assert!(String::from_utf8_lossy(&segment).contains("moved"));
    cluster.wait_in_sync(3);
    cluster.check_ledger();
}

/// Only node 1 starts in time. The operator then gives node 2 a consent that it must not get.
#[test]
fn a_cluster_that_missed_its_first_deadline_starts_over() {
    let mut cluster = Cluster::prepare(Release::V4_3_1, OPEN);
    let first = cluster.start("k1");
    cluster.wait_for_file(&format!("k1/{QUORUM_STATE}"));
    cluster.pass_the_deadline();
    for host in ["k2", "k3"] {
        let refusal = cluster.start(host).failed();
        assert!(refusal.contains("has never started"), "{refusal}");
    }
    let second = cluster.spawn("k2", "REPLACED_NODE=2 sh start.sh");
    cluster.wait_for_file(&format!("k2/{QUORUM_STATE}"));

    for node in [first, second] {
        node.kill();
    }
    fs::remove_dir_all(cluster.context.path("k2/var/lib/kafka/data")).unwrap();
    cluster.edit_on_all_hosts(cluster.line(LATE_START, "echo "));
    let _nodes = cluster.start_all();
    cluster.begin();
}

#[test]
fn the_secured_cluster_enforces_its_acls_and_survives_a_lost_disk() {
    let mut cluster = Cluster::prepare(Release::V4_3_1, SECURED);
    let [first, second, third] = cluster.start_all();
    cluster.begin();
    assert_acls_are_enforced(&mut cluster);

    cluster.edit_on_all_hosts("rm users.scram");
    let third = cluster.replace_disk(third);
    cluster.wait_for_new_voter();
    cluster.check_ledger();

    // A clean stop needs a quorum, which the last node would wait for in vain.
    for node in [first, second, third] {
        node.kill();
    }
    cluster.edit_on_all_hosts("sed -i 's/NODE_LOGIN=/FORGOTTEN=/' cluster.env");
    // The node stops, where a reference in place of the password would let it run.
    let log = cluster.start("k1").failed();
    assert!(log.contains("JAAS config"), "{log}");
    cluster.edit_on_all_hosts(
        r#"sed -i -E 's/FORGOTTEN=/NODE_LOGIN=/; s/(password|user_node)="/&new-/g' cluster.env"#,
    );
    let _nodes = cluster.start_all();
    cluster.wait_in_sync(3);
    cluster.check_ledger();
}

fn assert_acls_are_enforced(cluster: &mut Cluster) {
    // A single replica could land on the disk that is lost later.
    let other = json!({"topic": "other", "assignment": [[1, 2, 3]]});
    let denied = Err("TopicAuthorizationException".to_owned());
    assert_eq!(cluster.call("app", "createTopic", other.clone()), denied);
    cluster.call("admin", "createTopic", other).unwrap();
    let record = json!({"topic": "other", "values": ["one"]});
    assert_eq!(cluster.call("app", "produce", record), denied);
    let mut read_in = |group: &str| {
        let mut config = cluster.config("app");
        config["group.id"] = group.into();
        let first = json!({"topic": TOPIC, "count": 1});
        let read = cluster.client.call(&config, "consume", first);
        read.map_err(|error| error.error)
    };
    assert_eq!(read_in("billing"), Ok(json!(["record-0"])));
    assert_eq!(read_in("other"), Err("GroupAuthorizationException".into()));
}

/// Kafka 3.9 does not know `controller.quorum.auto.join.enable`. After the election, the brokers
/// would still forward a change of the voters to the former leader.
#[test]
fn the_voter_of_a_lost_disk_is_replaced_by_hand_with_a_login() {
    let mut cluster = Cluster::prepare(Release::V3_9_1, SECURED);
    let [first, second, third] = cluster.start_all();
    cluster.begin();
    let _third = cluster.replace_disk(third);

    cluster.change_leader(&first, &second);
    cluster.replace_voter();
    cluster.wait_for_new_voter();
    cluster.check_ledger();
}

#[test]
fn the_single_node_serves_records() {
    let release = Release::V4_3_1;
    let context = Context::new(Form::Native);
    let address = free_address();
    let page = guide::read("format")
        .replace("localhost:9092", &address)
        .replace("localhost:9093", &free_address());
    guide::run_guide(&context, guide::section(&page, "A single node"), "");
    let directory = context.dir().join(WORKSTATION);
    let mut script = Command::new("sh");
    script
        .args([
            "-c",
            r#"exec "$KAFKA_HOME/bin/kafka-server-start.sh" server.properties"#,
        ])
        .current_dir(&directory);
    let _node = Node::start_script(release, &mut script, &directory.join("kafka.log")).ready();

    let mut client = Client::start(release, context.dir());
    let config = json!({"bootstrap.servers": address});
    client.succeed(
        &config,
        "createTopic",
        json!({"topic": TOPIC, "partitions": 1}),
    );
    client.succeed(
        &config,
        "produce",
        json!({"topic": TOPIC, "values": ["one"]}),
    );
    let records = client.succeed(&config, "consume", json!({"topic": TOPIC, "count": 1}));
    assert_eq!(records, json!(["one"]));
}

/// The node has the guide's start script, with itself as the only voter.
#[test]
fn a_single_node_replaces_its_disk_with_a_later_deadline() {
    let mut cluster = Cluster::prepare(Release::V4_3_1, OPEN);
    let alone = "sed -i '/^controller.quorum.bootstrap/s/,.*//; /replica/d' server.properties; \
                 sed -i 's/--initial-controllers \"$CONTROLLERS\"/--standalone/' start.sh";
    let host = cluster.context.dir().join("k1");
    shell(alone, &host);
    cluster.pass_the_deadline();
    let refusal = cluster.start("k1").failed();
    assert!(refusal.contains("its only node"), "{refusal}");
    let refusal = cluster.spawn("k1", "REPLACED_NODE=1 sh start.sh").failed();
    assert!(refusal.contains("names no other controller"), "{refusal}");

    shell(
        cluster.line("Replace the disk of a single node", "echo "),
        &host,
    );
    let _node = cluster.start("k1").ready();
    let topic = json!({"topic": TOPIC, "partitions": 1});
    cluster.call("admin", "createTopic", topic).unwrap();
    cluster.check_ledger();
}

/// Node 3 was formatted and started with another node id, before the other nodes ran.
#[test]
#[ignore = "make test-nodes SUITE=releases"]
fn a_node_that_never_joined_is_formatted_again_with_its_node_id() {
    let mut cluster = Cluster::prepare(Release::V4_3_1, OPEN);
    let host = cluster.context.dir().join("k3");
    shell(
        "sed -i.right s/node.id=3/node.id=7/ server.properties",
        &host,
    );
    let misnamed = cluster.start("k3");
    cluster.wait_for_file(&format!("k3/{QUORUM_STATE}"));
    misnamed.kill();

    shell("mv server.properties.right server.properties", &host);
    let refusal = cluster.start("k3").failed();
    assert!(refusal.contains("again with the node id 3"), "{refusal}");
    shell("mv var/lib/kafka/data aside", &host);
    let _nodes = cluster.start_all();
    cluster.begin();
}
