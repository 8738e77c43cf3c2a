//! Scans the words of a command that the shell interpreter cannot handle, to guess whether it
//! starts a node, runs a client or idles.

use alloc::collections::BTreeSet;
use alloc::string::String;

use krabka_format_config::image_table::Image;
use krabka_format_config::image_table::steps::Step;

use crate::container::limits::MAX_DEPTH;
use crate::container::programs::{START_SCRIPTS, file_name};
use crate::shell::FlatScript;
use crate::shell::syntax::ShellParser;

/// Substrings of the words that may start a node.
const NODE_START_HINTS: [&str; 6] = [
    "kafka-server-start",
    "kafka.Kafka",
    "docker/launch",
    "docker/run",
    "/run.sh",
    "scripts/kafka/",
];

/// The programs and main classes of the servers, other than a node, that Kafka's images can run.
const OTHER_SERVERS: [&str; 10] = [
    "connect-distributed",
    "connect-mirror-maker",
    "connect-standalone",
    "kafka-mirror-maker",
    "kafka-rest-start",
    "org.apache.kafka.connect.cli.ConnectDistributed",
    "org.apache.kafka.connect.cli.ConnectStandalone",
    "org.apache.kafka.connect.mirror.MirrorMaker",
    "trogdor",
    "zookeeper-server-start",
];

/// The name prefixes of the tools that do not start a node.
const CLIENT_TOOLS: [&str; 16] = [
    "kafka-acls",
    "kafka-broker-api-versions",
    "kafka-cluster",
    "kafka-configs",
    "kafka-console-",
    "kafka-consumer-",
    "kafka-features",
    "kafka-get-offsets",
    "kafka-metadata-",
    "kafka-producer-",
    "kafka-ready",
    "kafka-reassign-partitions",
    "kafka-storage",
    "kafka-topics",
    "kafka-verifiable-",
    "zookeeper-",
];

/// The words, apart from flags and numbers, of a command that only keeps its container alive.
const IDLE_WORDS: [&str; 14] = [
    ":", "bash", "cat", "do", "done", "exec", "infinity", "null", "sh", "sleep", "tail", "true",
    "wait", "while",
];

/// The words of a command and of its scripts.
#[derive(Default)]
pub(super) struct WordScan {
    words: BTreeSet<String>,
    /// The paths that may be run: one at the start of a command, or one that ends with `.sh`.
    paths: BTreeSet<String>,
    /// The variable names that may be assigned. `$NAME` is only a read, and does not match.
    pub(super) assigned_names: BTreeSet<String>,
}

impl WordScan {
    pub(super) fn add(&mut self, text: &str, parser: &dyn ShellParser) {
        self.add_paths(text, 0, parser);
        let text = text.replace("\\\n", " ");
        let lines = text
            .lines()
            .filter(|line| !line.trim_start().starts_with('#'));
        for command in lines.flat_map(|line| line.split([';', '&', '|', '(', ')', '`'])) {
            let words = command.split(|next: char| next.is_whitespace() || "'\"=".contains(next));
            self.words
                .extend(words.filter(|word| !word.is_empty()).map(String::from));
            let command = command.replace("${", "$");
            let names =
                command.split(|next: char| !next.is_ascii_alphanumeric() && !"_$".contains(next));
            self.assigned_names.extend(names.map(String::from));
        }
    }

    /// Records the paths that a script may run. A quoted text is a script only where a shell gets it.
    fn add_paths(&mut self, text: &str, depth: usize, parser: &dyn ShellParser) {
        let script = FlatScript::new(text, parser);
        let unparsed_words = script
            .unparsed
            .split_whitespace()
            .map(String::from)
            .collect();
        for command in script.commands.iter().chain([&unparsed_words]) {
            let is_prefix = |word: &&String| word.contains('=') || *word == "exec";
            let mut words = command.iter().skip_while(is_prefix).peekable();
            let program = words.peek().map_or("", |word| word.as_str());
            if matches!(program, "echo" | "printf") {
                continue;
            }
            self.paths
                .extend(program.starts_with(['/', '.']).then(|| program.into()));
            let mut takes_script = false;
            for word in command.iter().map(String::as_str) {
                let path = word.rsplit('=').next().unwrap_or(word);
                if takes_script && depth < MAX_DEPTH {
                    self.add_paths(word, depth.saturating_add(1), parser);
                } else if matches!(path.rsplit_once('.'), Some((_, "sh"))) && !path.contains(' ') {
                    self.paths.insert(path.into());
                }
                takes_script =
                    matches!(word, "eval" | "trap") || word.starts_with('-') && word.ends_with('c');
            }
        }
    }

    /// Returns the paths of the programs that are neither a client nor a shell.
    pub(super) fn scripts(&self) -> impl Iterator<Item = &str> {
        let paths = self.paths.iter().map(String::as_str);
        paths.filter(|path| !is_client(path) && !is_idle_word(path))
    }

    pub(super) fn mentions_start_script(&self) -> bool {
        START_SCRIPTS
            .iter()
            .any(|script| self.words.contains(*script))
    }

    pub(super) fn mentions_step(&self, step: Step, image: Image) -> bool {
        self.words
            .iter()
            .any(|word| Step::at(word, image) == Some(step))
    }

    pub(super) fn mentions_file_name(&self, name: &str) -> bool {
        self.words
            .iter()
            .any(|word| file_name(word.trim_end_matches('/')) == name)
    }

    pub(super) fn mentions_other_server(&self) -> bool {
        self.words.iter().any(|word| is_other_server(word))
    }

    pub(super) fn may_start_node(&self) -> bool {
        let is_start_hint = |word: &String| NODE_START_HINTS.iter().any(|part| word.contains(part));
        self.words.iter().any(is_start_hint)
    }

    /// Returns whether the command may run hidden code through `.`, `source` or `eval`.
    pub(super) fn may_source(&self) -> bool {
        [".", "source", "eval"]
            .iter()
            .any(|word| self.words.contains(*word))
    }

    pub(super) fn is_client_or_idle(&self) -> bool {
        let mut words = self.words.iter();
        words.clone().any(|word| is_client(word)) || words.all(|word| is_idle_word(word))
    }
}

fn is_other_server(word: &str) -> bool {
    OTHER_SERVERS.contains(&file_name(word).trim_end_matches(".sh"))
}

pub(super) fn is_client(word: &str) -> bool {
    is_other_server(word)
        || CLIENT_TOOLS
            .iter()
            .any(|name| file_name(word).starts_with(name))
}

fn is_idle_word(word: &str) -> bool {
    IDLE_WORDS.contains(&file_name(word))
        || word.starts_with(|first: char| first == '-' || first.is_ascii_digit())
}
