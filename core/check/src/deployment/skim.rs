//! What the mere words of a command show, where the shell has not followed it.

use alloc::collections::BTreeSet;
use alloc::string::String;

use crate::container::programs::{START_SCRIPTS, file_name};

/// Parts of the words with which a command starts a node, or may do so.
const OF_A_START: [&str; 6] = [
    "kafka-server-start",
    "kafka.Kafka",
    "docker/launch",
    "docker/run",
    "/run.sh",
    "scripts/kafka/",
];

/// The beginnings of the names of the tools that are no node.
const CLIENTS: [&str; 20] = [
    "connect-distributed",
    "connect-mirror-maker",
    "connect-standalone",
    "kafka-acls",
    "kafka-broker-api-versions",
    "kafka-cluster",
    "kafka-configs",
    "kafka-console-",
    "kafka-consumer-",
    "kafka-features",
    "kafka-get-offsets",
    "kafka-metadata-",
    "kafka-mirror-maker",
    "kafka-producer-",
    "kafka-ready",
    "kafka-reassign-partitions",
    "kafka-storage",
    "kafka-topics",
    "kafka-verifiable-",
    "zookeeper-",
];

/// The words of a command that only keeps its container alive, beside flags and numbers.
const OF_WAITING: [&str; 14] = [
    ":", "bash", "cat", "do", "done", "exec", "infinity", "null", "sh", "sleep", "tail", "true",
    "wait", "while",
];

/// The words of a command and of its scripts.
#[derive(Default)]
pub(super) struct Skimmed {
    words: BTreeSet<String>,
    /// The paths that it may run: the first word of each command, and each `.sh`.
    paths: BTreeSet<String>,
    /// The names that it may assign. `$NAME` only reads one.
    pub(super) names: BTreeSet<String>,
}

impl Skimmed {
    pub(super) fn add(&mut self, text: &str) {
        let text = text.replace("\\\n", " ");
        let lines = text
            .lines()
            .filter(|line| !line.trim_start().starts_with('#'));
        for command in lines.flat_map(|line| line.split([';', '&', '|', '(', ')', '`'])) {
            let words = command.split(|next: char| next.is_whitespace() || "'\"=".contains(next));
            let mut is_first = true;
            for word in words.filter(|word| !word.is_empty()) {
                let is_script = word.rsplit('.').next() == Some("sh") && word != "sh";
                if is_script || (is_first && word.starts_with(['/', '.'])) {
                    self.paths.insert(word.into());
                }
                is_first &= matches!(word, "exec" | "then" | "else" | "do");
                self.words.insert(word.into());
            }
            let names =
                command.split(|next: char| !next.is_ascii_alphanumeric() && !"_$".contains(next));
            self.names.extend(names.map(String::from));
        }
    }

    /// Returns the paths of the programs that are neither a client nor a shell.
    pub(super) fn scripts(&self) -> impl Iterator<Item = &str> {
        let paths = self.paths.iter().map(String::as_str);
        paths.filter(|path| !is_client(path) && !is_of_waiting(path))
    }

    pub(super) fn names_start_script(&self) -> bool {
        START_SCRIPTS
            .iter()
            .any(|script| self.words.contains(*script))
    }

    pub(super) fn names_a_start(&self) -> bool {
        let is_of_a_start = |word: &String| OF_A_START.iter().any(|part| word.contains(part));
        self.words.iter().any(is_of_a_start)
    }

    /// Returns whether it may run text that it does not show.
    pub(super) fn may_source(&self) -> bool {
        [".", "source", "eval"]
            .iter()
            .any(|word| self.words.contains(*word))
    }

    pub(super) fn names_a_client_or_waits(&self) -> bool {
        let mut words = self.words.iter();
        words.clone().any(|word| is_client(word)) || words.all(|word| is_of_waiting(word))
    }
}

fn is_client(word: &str) -> bool {
    CLIENTS.iter().any(|name| file_name(word).starts_with(name))
}

fn is_of_waiting(word: &str) -> bool {
    OF_WAITING.contains(&file_name(word))
        || word.starts_with(|first: char| first == '-' || first.is_ascii_digit())
}
