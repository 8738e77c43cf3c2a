//! Reads `tests/data/kafka-releases`: test cases, and how the `kafka-storage` of each Kafka release
//! handled them.
//!
//! A row of `cases.tsv` changes the keys of a valid configuration (`-KEY` removes one), and adds
//! flags to `format`. `~` is the node's directory. `differs` lists the versions from which our
//! first format differs on purpose (docs/reference/kafka-compatibility.md), or `*` for all.

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

use crate::combined_node::ID as CLUSTER_ID;
use crate::environment::temporary_directory;
use crate::forms::binary;
use crate::golden;
use crate::storage::ScriptOutput;

/// The file of the recorded results, below `tests/data`.
pub const RESULTS_FILE: &str = "kafka-releases/answers.tsv";

/// A configuration with a command line.
#[derive(Debug, Clone)]
pub struct Case {
    /// The name.
    pub name: String,
    roles: String,
    keys: String,
    flags: String,
    directories: String,
    divergent_versions: String,
}

/// The results of one `kafka-storage` implementation for a case.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CaseResult {
    /// `refused`, or a summary of the files that `format` writes into empty directories.
    pub first: String,
    /// The exit code of `format --ignore-formatted` on formatted directories.
    pub restart: i64,
    /// The exit code of `info` on these directories.
    pub info: i64,
}

/// The recorded results of a case, and the Kafka versions that share them.
#[derive(Debug, Clone)]
pub struct RecordedResult {
    /// The case.
    pub case: Case,
    /// The versions of the releases.
    pub versions: Vec<String>,
    /// The results.
    pub answer: CaseResult,
}

fn rows<const CELLS: usize>(file: &str) -> Vec<[String; CELLS]> {
    let cells = |row: &str| {
        let cells = row
            .split('\t')
            .map(|cell| if cell == "-" { "" } else { cell });
        let cells: Vec<String> = cells.map(String::from).collect();
        cells.try_into().expect("a row has all cells")
    };
    golden::text(file).lines().skip(1).map(cells).collect()
}

/// Returns all cases.
pub fn cases() -> Vec<Case> {
    let rows = rows("kafka-releases/cases.tsv").into_iter();
    rows.map(
        |[name, roles, keys, flags, directories, divergent_versions]| Case {
            name,
            roles,
            keys,
            flags,
            directories,
            divergent_versions,
        },
    )
    .collect()
}

/// Returns all recorded results.
pub fn recorded_results() -> Vec<RecordedResult> {
    let cases = cases();
    let rows = rows(RESULTS_FILE).into_iter();
    rows.map(|[name, versions, restart, info, first]| RecordedResult {
        case: cases
            .iter()
            .find(|case| case.name == name)
            .expect("a case")
            .clone(),
        versions: versions.split(' ').map(Into::into).collect(),
        answer: CaseResult {
            first,
            restart: restart.parse().expect("an exit code"),
            info: info.parse().expect("an exit code"),
        },
    })
    .collect()
}

impl Case {
    /// Returns whether the first format differs on purpose from that of a version.
    pub fn differs_from(&self, version: &str) -> bool {
        self.divergent_versions
            .split(' ')
            .any(|listed| listed == version || listed == "*")
    }

    /// Returns the equivalent flags of `krabka-format`, or `None` if flags cannot express the case.
    pub fn as_flags(&self) -> Option<String> {
        let has_quorum = ["-s", "-I", "-N"]
            .iter()
            .any(|flag| self.flags.starts_with(flag));
        let flags_for_keys = match (&*self.keys, has_quorum) {
            ("", false) => "",
            ("unstable.feature.versions.enable=true", false) => {
                "--unstable-feature-versions-enable"
            }
            ("log.dirs=~/a,~/b", false) => "--log-dir ~/b",
            (keys, true) if keys.contains("bootstrap.servers") => {
                "--controller-listener localhost:9093"
            }
            _ => return None,
        };
        let flags = format!("--node-id 1 --log-dir ~/a {flags_for_keys} {}", self.flags);
        (self.roles == "combined").then_some(flags)
    }

    fn properties(&self) -> String {
        let client = "PLAINTEXT://localhost:9092";
        let controller = "CONTROLLER://localhost:9093";
        let (roles, voter, listeners) = match &*self.roles {
            "broker" => ("broker", 9, client.to_owned()),
            "controller" => ("controller", 1, controller.to_owned()),
            _ => ("broker,controller", 1, format!("{client},{controller}")),
        };
        let defaults = format!(
            "process.roles={roles};node.id=1;controller.quorum.voters={voter}@localhost:9093;\
             listeners={listeners};controller.listener.names=CONTROLLER;log.dirs=~/a"
        );
        let mut lines: Vec<&str> = Vec::new();
        for line in defaults.split(';').chain(self.keys.split(';')) {
            match line.strip_prefix('-') {
                Some(key) => lines.retain(|line| !line.starts_with(key)),
                None => lines.push(line),
            }
        }
        lines.join("\n")
    }

    /// Runs a tool on empty directories, and then on formatted ones.
    pub fn run_with(&self, tool: impl Fn(&[String]) -> ScriptOutput) -> CaseResult {
        let root = temporary_directory();
        let node = root.path().join("node");
        let config = root.path().join("config");
        let text = |path: &Path| path.to_str().expect("a path is UTF-8").to_owned();
        fs::write(&config, self.properties().replace('~', &text(&node))).expect("a new file");
        let run = |line: &str| {
            let words = line.split_whitespace().map(Into::into);
            tool(
                &words
                    .chain(["-c".into(), text(&config)])
                    .collect::<Vec<_>>(),
            )
        };
        let format = format!("format -t {CLUSTER_ID} {}", self.flags);
        fs::create_dir(&node).expect("a new directory");
        let output = run(&format);
        let first = match output.exit {
            0 => self.describe_result(&node, &output.stdout),
            _ => "refused".into(),
        };
        fs::remove_dir_all(&node).expect("the directory is removed");
        for directory in self.directories.split(' ').map(|name| node.join(name)) {
            fs::create_dir_all(&directory).expect("a new directory");
            let meta_properties = format!("version=1\nnode.id=1\ncluster.id={CLUSTER_ID}\n");
            fs::write(directory.join("meta.properties"), meta_properties).expect("a new file");
        }
        CaseResult {
            first,
            restart: run(&format!("{format} -g")).exit,
            info: run("info").exit,
        }
    }

    /// Summarises the formatted metadata log directory. The other directories are represented only
    /// by the number of output lines.
    fn describe_result(&self, node: &Path, output: &str) -> String {
        let key = self
            .keys
            .split(';')
            .find_map(|line| line.strip_prefix("metadata.log.dir=~/"));
        let name = key
            .or(self.directories.split(' ').next())
            .expect("a directory");
        let mut info = Command::new(binary());
        let info = info.args(["info", "--json"]).arg(node.join(name)).output();
        let info: Value = serde_json::from_slice(&info.expect("info starts").stdout).expect("JSON");
        let mut parts = vec![format!("lines={}", output.lines().count())];
        let cluster_id = info["directories"][0]["clusterId"]
            .as_str()
            .expect("a cluster id");
        parts.extend((cluster_id != CLUSTER_ID).then(|| format!("cluster.id={cluster_id}")));
        // A broker gets its metadata from the controllers, so Kafka 4.4 writes none.
        if self.roles != "broker" {
            let metadata = &info["metadata"];
            let levels = metadata["features"].as_object().expect("feature levels");
            parts.extend(levels.iter().map(|(name, level)| format!("{name}={level}")));
            for list in ["voters", "users"] {
                let count = metadata[list].as_array().expect("a list").len();
                parts.extend((count > 0).then(|| format!("{list}={count}")));
            }
        }
        parts.join(" ")
    }
}
