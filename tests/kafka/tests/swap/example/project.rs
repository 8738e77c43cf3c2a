//! The services of `deploy/compose.yaml`, moved to this machine. A directory stands for the root of
//! each container, and a port of 127.0.0.1 for each listener.

use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::PathBuf;
use std::process::{Command, Output};

use krabka_format_kafka_tests::cluster::manifest::{list, text};
use krabka_format_kafka_tests::cluster::{Node, ports};
use krabka_format_kafka_tests::release::{Release, repository};
use krabka_format_tests::storage::{KafkaHome, program};
use serde_json::{Value, json};

pub(super) const RELEASE: Release = Release::V4_3_1;
pub(super) const NODES: [usize; 3] = [1, 2, 3];

/// The ports of the listeners in a container.
const PORTS: [u16; 3] = [9092, 9093, 9094];

/// The directories of a container that the example names.
const DIRECTORIES: [&str; 3] = ["/opt/kafka", "/var/lib/kafka/data", "/run/secrets"];

/// A compose project.
pub(super) struct Project {
    pub(super) home: KafkaHome,
    /// The variables of the file `.env`.
    pub(super) variables: BTreeMap<String, String>,
    file: Value,
    ports: BTreeMap<(usize, u16), u16>,
}

impl Project {
    /// Follows the example's first comment, and creates the containers.
    pub(super) fn create() -> Self {
        let example = fs::read_to_string(repository().join("deploy/compose.yaml")).unwrap();
        let mut file: yaml_serde::Value = yaml_serde::from_str(&example).unwrap();
        file.apply_merge().unwrap();
        let home = KafkaHome::without_jars();
        symlink(program(), home.path().join("kafka-storage")).unwrap();
        let commands = example.lines().filter_map(|line| line.strip_prefix("#   "));
        let script: Vec<&str> = commands.chain(["cat .env"]).collect();
        let written = home.bash(&script.join("\n"));
        let pairs = written
            .stdout
            .lines()
            .map(|line| line.split_once('=').unwrap());
        let listeners = NODES
            .iter()
            .flat_map(|node| PORTS.map(|port| (*node, port)));
        let project = Self {
            variables: pairs
                .map(|(name, value)| (name.into(), value.trim_matches('\'').into()))
                .collect(),
            home,
            file: serde_json::to_value(file).unwrap(),
            ports: listeners.map(|key| (key, ports::free())).collect(),
        };
        for node in NODES {
            project.create_container(node);
        }
        project
    }

    fn service(&self, node: usize) -> &Value {
        &self.file["services"][format!("kafka-{node}")]
    }

    /// Returns the path on this machine for a path in a container.
    pub(super) fn path(&self, node: usize, path: &str) -> PathBuf {
        self.home.path().join(format!("{node}{path}"))
    }

    fn create_container(&self, node: usize) {
        let service = self.service(node);
        assert_eq!(service["image"], format!("apache/kafka:{RELEASE}"));
        let volumes = &service["volumes"];
        assert_eq!(volumes[1], format!("data-{node}:/var/lib/kafka/data"));
        for directory in ["/opt/kafka/config", "/var/lib/kafka/data"] {
            fs::create_dir_all(self.path(node, directory)).unwrap();
        }
        // The test starts the JVM itself, with the file that this script is given.
        let start = "/opt/kafka/bin/kafka-server-start.sh";
        self.home
            .write(&format!("{node}{start}"), "#!/bin/sh\nrealpath \"$@\"\n");
        fs::set_permissions(self.path(node, start), Permissions::from_mode(0o755)).unwrap();
        symlink(RELEASE.jars(), self.path(node, "/opt/kafka/libs")).unwrap();
        symlink(program(), self.path(node, text(&volumes[0]["target"]))).unwrap();
        let name = text(&service["secrets"][0]["source"]);
        let secret = &self.variables[text(&self.file["secrets"][name]["environment"])];
        let path = format!("/run/secrets/{name}");
        self.home.write(&format!("{node}{path}"), secret);
        fs::set_permissions(self.path(node, &path), Permissions::from_mode(0o400)).unwrap();
    }

    fn address(&self, node: usize, port: u16) -> String {
        format!("127.0.0.1:{}", self.ports[&(node, port)])
    }

    /// Does what compose does to a value, and replaces its paths and addresses.
    fn localize(&self, node: usize, given: &str) -> String {
        if let Some(reference) = given.strip_prefix("${") {
            let (name, _) = reference.split_once(':').unwrap();
            return self.variables.get(name).cloned().unwrap_or_default();
        }
        let mut local = given.replace("$$", "$");
        for directory in DIRECTORIES {
            local = local.replace(directory, self.path(node, directory).to_str().unwrap());
        }
        for &(owner, port) in self.ports.keys() {
            let address = self.address(owner, port);
            local = local.replace(&format!("kafka-{owner}:{port}"), &address);
            if owner == node {
                local = local.replace(&format!("//:{port}"), &format!("//{address}"));
            }
        }
        let published = text(&self.service(node)["ports"][0]);
        let (outside, inside) = published.rsplit_once(':').unwrap();
        let outside = outside.replace("127.0.0.1", "//localhost");
        let inside = self.address(node, inside.parse().unwrap());
        local.replace(&outside, &format!("//{inside}"))
    }

    /// Runs the command of a service, up to the start of the JVM.
    pub(super) fn run(&self, node: usize) -> Output {
        let service = self.service(node);
        let local = |value| self.localize(node, text(value));
        let words: Vec<String> = list(&service["command"]).iter().map(local).collect();
        let variables = service["environment"].as_object().unwrap().iter();
        let mut command = Command::new(&words[0]);
        command.args(&words[1..]).env_clear();
        command.env("PATH", std::env::var("PATH").unwrap());
        command.envs(variables.map(|(name, value)| (name, local(value))));
        command.output().unwrap()
    }

    /// Runs the command of a service, which must succeed. Returns the path of the node's file.
    pub(super) fn prepare(&self, node: usize) -> String {
        let output = self.run(node);
        assert!(output.status.success(), "{output:?}");
        let printed = String::from_utf8(output.stdout).unwrap();
        printed.lines().last().unwrap().into()
    }

    pub(super) fn start(&self, node: usize) -> Node {
        let path = self.prepare(node);
        let file = fs::read_to_string(&path).unwrap();
        let listeners = file.lines().filter(|line| line.contains("://"));
        let mut addresses = listeners.flat_map(|line| line.split("://").skip(1));
        assert!(
            addresses.all(|address| address.starts_with("127.0.0.1:")),
            "{file}"
        );
        Node::start_with(RELEASE, &[path], &self.path(node, "/kafka.log"))
    }

    /// Returns the password that the first comment has generated.
    pub(super) fn password(&self) -> &str {
        let (_, password) = self.variables["FIRST_USERS"]
            .split_once("password=")
            .unwrap();
        password.trim_end_matches(']')
    }

    /// Returns the configuration of a client that logs in as the first user.
    pub(super) fn login(&self, password: &str) -> Value {
        json!({
            "bootstrap.servers": self.address(1, 9092),
            "security.protocol": "SASL_PLAINTEXT",
            "sasl.mechanism": "SCRAM-SHA-512",
            "sasl.jaas.config": format!(
                "org.apache.kafka.common.security.scram.ScramLoginModule required \
                 username=\"admin\" password=\"{password}\";"
            ),
        })
    }
}
