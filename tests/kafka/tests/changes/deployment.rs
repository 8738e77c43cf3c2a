//! One version of a deployment. Both `check` and the real nodes get their files from it.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;
use std::net::Ipv4Addr;
use std::path::Path;

use krabka_format_kafka_tests::cluster::ports;
use krabka_format_kafka_tests::release::Release;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Software {
    Kafka(Release),
    Krabka,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Quorum {
    Static,
    Standalone,
    Initial,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Node {
    pub(crate) id: usize,
    pub(crate) is_broker: bool,
    pub(crate) is_controller: bool,
    /// The names of the log directories.
    pub(crate) directories: Vec<String>,
    pub(crate) metadata_directory: Option<String>,
    pub(crate) client_port: u16,
    login_port: u16,
    /// The port of each controller listener, by its name.
    pub(crate) controller_ports: BTreeMap<&'static str, u16>,
    pub(crate) is_replaced: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct Deployment {
    pub(crate) software: Software,
    pub(crate) quorum: Quorum,
    pub(crate) cluster_id: &'static str,
    pub(crate) nodes: Vec<Node>,
    pub(crate) listener_names: Vec<&'static str>,
    /// The first letter of the directory id of each initial controller.
    pub(crate) directory_id_prefix: char,
    pub(crate) level: Option<&'static str>,
    /// The SCRAM password between the brokers.
    pub(crate) password: Option<&'static str>,
    pub(crate) tuning: Vec<(&'static str, &'static str)>,
}

pub(crate) const USER: &str = "inner";

impl Node {
    pub(crate) fn new(id: usize, is_controller: bool) -> Self {
        Self {
            id,
            is_broker: true,
            is_controller,
            directories: vec![format!("a{id}")],
            metadata_directory: None,
            client_port: ports::free(),
            login_port: ports::free(),
            controller_ports: [("CONTROLLER", ports::free())].into(),
            is_replaced: false,
        }
    }

    fn paths(&self, disks: &Path) -> Vec<String> {
        let path = |name| format!("{}/{name}", disks.display());
        self.directories.iter().map(path).collect()
    }
}

impl Deployment {
    pub(crate) fn new(software: Software, quorum: Quorum, voters: usize) -> Self {
        Self {
            software,
            quorum,
            cluster_id: "q7RbTzKxQ1e8mWc2VdYh5A",
            nodes: (1..=voters).map(|id| Node::new(id, true)).collect(),
            listener_names: vec!["CONTROLLER"],
            directory_id_prefix: 'A',
            level: None,
            password: None,
            tuning: Vec::new(),
        }
    }

    pub(crate) fn with_second_directory(mut self) -> Self {
        self.nodes[0].directories.push("b1".into());
        self
    }

    pub(crate) fn with_separate_broker(mut self) -> Self {
        self.nodes[0].is_broker = false;
        self.nodes.push(Node::new(9, false));
        self
    }

    pub(crate) const fn with_login(mut self) -> Self {
        self.password = Some("first-example");
        self
    }

    pub(crate) fn brokers(&self) -> impl Iterator<Item = &Node> {
        self.nodes.iter().filter(|node| node.is_broker)
    }

    fn controller_address(&self, node: &Node) -> String {
        format!(
            "127.0.0.1:{}",
            node.controller_ports[self.listener_names[0]]
        )
    }

    /// Joins a text for each controller, which `entry` makes from its id and its address.
    fn controllers(&self, entry: impl Fn(usize, String) -> String) -> String {
        let controllers = self.nodes.iter().filter(|node| node.is_controller);
        let entries = controllers.map(|node| entry(node.id, self.controller_address(node)));
        entries.collect::<Vec<_>>().join(",")
    }

    fn voters(&self) -> String {
        self.controllers(|id, address| format!("{id}@{address}"))
    }

    pub(crate) fn properties(&self, node: &Node, disks: &Path) -> BTreeMap<String, String> {
        let mut listeners = Vec::new();
        let mut roles = Vec::new();
        if node.is_broker {
            roles.push("broker");
            listeners.push(("PLAINTEXT", node.client_port));
            listeners.extend(self.password.map(|_| ("INNER", node.login_port)));
        }
        if node.is_controller {
            roles.push("controller");
            listeners.extend(node.controller_ports.clone());
        }
        let listeners = listeners
            .iter()
            .map(|(name, port)| format!("{name}://{}:{port}", Ipv4Addr::LOCALHOST));
        let quorum = match self.quorum {
            Quorum::Static => ("controller.quorum.voters", self.voters()),
            Quorum::Standalone | Quorum::Initial => (
                "controller.quorum.bootstrap.servers",
                self.controllers(|_, address| address),
            ),
        };
        let protocols =
            "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CTRL:PLAINTEXT,INNER:SASL_PLAINTEXT";
        let mut pairs = vec![
            ("node.id", node.id.to_string()),
            ("process.roles", roles.join(",")),
            ("log.dirs", node.paths(disks).join(",")),
            ("listeners", listeners.collect::<Vec<_>>().join(",")),
            ("controller.listener.names", self.listener_names.join(",")),
            ("listener.security.protocol.map", protocols.into()),
            ("offsets.topic.replication.factor", "1".into()),
            ("log.cleaner.dedupe.buffer.size", "4194304".into()),
            ("group.coordinator.threads", "1".into()),
            quorum,
        ];
        let metadata = node.metadata_directory.iter();
        pairs.extend(
            metadata.map(|name| ("metadata.log.dir", format!("{}/{name}", disks.display()))),
        );
        pairs.extend(
            self.tuning
                .iter()
                .map(|(key, value)| (*key, (*value).into())),
        );
        if let Some(password) = self.password {
            let entry = format!(
                "org.apache.kafka.common.security.scram.ScramLoginModule required \
                 username=\"{USER}\" password=\"{password}\";"
            );
            pairs.extend([
                ("inter.broker.listener.name", "INNER".into()),
                ("sasl.enabled.mechanisms", "SCRAM-SHA-256".into()),
                (
                    "sasl.mechanism.inter.broker.protocol",
                    "SCRAM-SHA-256".into(),
                ),
                ("listener.name.inner.scram-sha-256.sasl.jaas.config", entry),
            ]);
        }
        pairs
            .into_iter()
            .map(|(key, value)| (key.into(), value))
            .collect()
    }

    /// Returns the arguments of `krabka-format` with which a node is formatted at each start.
    pub(crate) fn format(&self, node: &Node, disks: &Path) -> String {
        let mut line = match self.software {
            Software::Kafka(release) => {
                format!(
                    "kafka-storage format --kafka-version {release} -c {}.properties",
                    node.id
                )
            }
            Software::Krabka => format!(
                "--krabka-version 1.2 --node-id {} --log-dir {} --controller-listener-name {}",
                node.id,
                node.paths(disks).join(","),
                self.listener_names[0]
            ),
        };
        // All nodes share one machine and its temporary directory.
        let accepted = "voters-on-own-machine,temporary-log-directory";
        write!(
            line,
            " -t {} --ignore-formatted --ignore {accepted}",
            self.cluster_id
        )
        .unwrap();
        let prefix = self.directory_id_prefix;
        let voter = |id, address| format!("{id}@{address}:{prefix}mVQx7pLhR0a2cN5tYkE{id}A");
        let flags = [
            match (self.quorum, self.software) {
                (Quorum::Static, _) => None,
                _ if !node.is_controller => Some("--no-initial-controllers".into()),
                (Quorum::Standalone, Software::Kafka(_)) => Some("--standalone".into()),
                (Quorum::Standalone, Software::Krabka) => Some(format!(
                    "--standalone --controller-listener {}",
                    self.controller_address(node)
                )),
                (Quorum::Initial, _) => {
                    Some(format!("--initial-controllers {}", self.controllers(voter)))
                }
            },
            self.level.map(|level| format!("--release-version {level}")),
            (self.password.filter(|_| node.is_controller))
                .map(|it| format!("--add-scram SCRAM-SHA-256=[name={USER},password={it}]")),
            node.is_replaced.then(|| {
                format!(
                    "--found-until 2027-01-01T00:00:00Z --replaced-nodes {}",
                    node.id
                )
            }),
        ];
        flags
            .into_iter()
            .flatten()
            .fold(line, |line, flag| format!("{line} {flag}"))
    }

    pub(crate) fn krabka_flags(&self, node: &Node, disks: &Path) -> String {
        let paths = node.paths(disks);
        let mut flags = format!(
            "--broker-id {} --log-dir {} --listen-addr 127.0.0.1:{2} --advertised-listener 127.0.0.1:{2} \
             --controller-listen-addr {3}",
            node.id,
            paths[0],
            node.client_port,
            self.controller_address(node)
        );
        if paths.len() > 1 {
            write!(flags, " --extra-log-dirs {}", paths[1..].join(",")).unwrap();
        }
        if self.quorum == Quorum::Initial {
            let servers = self.controllers(|_, address| address);
            let voters = self.voters();
            write!(
                flags,
                " --controller-quorum-voters {voters} --controller-bootstrap-servers {servers}"
            )
            .unwrap();
        }
        flags
    }

    pub(crate) fn write(&self, folder: &Path, disks: &Path) {
        if folder.exists() {
            fs::remove_dir_all(folder).unwrap();
        }
        fs::create_dir(folder).unwrap();
        let mut commands = String::new();
        for node in &self.nodes {
            writeln!(commands, "{}", self.format(node, disks)).unwrap();
            if self.software != Software::Krabka {
                let mut text = String::new();
                for (key, value) in self.properties(node, disks) {
                    writeln!(text, "{key}={value}").unwrap();
                }
                fs::write(folder.join(format!("{}.properties", node.id)), text).unwrap();
            }
        }
        fs::write(folder.join("format.nodes"), commands).unwrap();
    }
}
