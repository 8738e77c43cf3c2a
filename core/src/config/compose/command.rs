//! What the `entrypoint` and the `command` of a service run. They are not interpreted as a shell
//! would: only the plainest forms count as known.

use alloc::string::String;
use alloc::vec::Vec;

use zeroize::Zeroizing;

use super::files::Files;
use super::service::Service;
use crate::rules::configuration::{ConfigFinding, Place};

/// The scripts that the images run by default.
const START_SCRIPTS: [&str; 6] = [
    "/__cacert_entrypoint.sh",
    "/etc/confluent/docker/run",
    "/etc/kafka/docker/run",
    "/opt/bitnami/scripts/kafka/entrypoint.sh",
    "/opt/bitnami/scripts/kafka/run.sh",
    "/run.sh",
];

/// The words that only pass a command on.
const WRAPPERS: [&str; 5] = ["sh", "bash", "-c", "-ec", "exec"];

/// The beginning of the name of Kafka's own start script, with or without `.sh`.
const SERVER_START: &str = "kafka-server-start";

/// The beginnings of the words with which a command gives a node more than its variables.
const CHANGES: [&str; 8] = [
    "--override",
    "--image",
    "--cluster-id",
    "-t",
    "KAFKA_",
    "export",
    "source",
    ">>",
];

/// What a container runs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Runs {
    /// The start script of the image, and nothing else.
    StartScript,
    /// Other commands, which may change the variables or the script, and then the script.
    CommandsAndStartScript,
    /// Kafka with this file, and nothing else.
    ServerWith(String),
    /// Kafka with the file that `kafka-storage properties` writes from the variables as they are.
    FromEnvironment,
    /// Kafka in another way.
    Server,
    /// No node, as far as the words show it.
    Other,
}

/// The entrypoint and the command of a service.
pub(super) struct Command {
    pub(super) place: Place,
    pub(super) runs: Runs,
    text: Zeroizing<String>,
}

impl Command {
    pub(super) fn of(service: &Service, files: &Files<'_>) -> Result<Self, ConfigFinding> {
        let (mut text, mut place) = (Zeroizing::new(String::new()), service.place.clone());
        for part in ["entrypoint", "command"].map(|key| service.last(key)) {
            let Some(part) = part else { continue };
            place = part.yaml.place.clone();
            for word in part.one_or_more() {
                text.extend([word.text(files)?.text.as_str(), " "]);
            }
        }
        let runs = runs(&text);
        Ok(Self { place, runs, text })
    }

    /// Returns the words, so that a caller sees which variables the command may set. `$NAME` only
    /// reads one.
    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        let is_of_name =
            |character: char| character.is_ascii_alphanumeric() || "_$".contains(character);
        self.text.split(move |character| !is_of_name(character))
    }
}

fn file_name(word: &str) -> &str {
    word.rsplit('/').next().unwrap_or(word)
}

/// Returns whether `kafka-storage` writes the variables, and no word changes a key or the id.
fn writes_variables(words: &[&str]) -> bool {
    let changes = |word: &&str| CHANGES.iter().any(|start| word.starts_with(start)) || *word == ".";
    let writes = |pair: &[&str]| pair == ["properties", "--from-environment"];
    words.windows(2).any(writes) && !words.iter().any(changes)
}

fn runs(command: &str) -> Runs {
    let words = command.split(|next: char| next.is_whitespace() || "'\";".contains(next));
    let words = words.filter(|word| !word.is_empty() && !WRAPPERS.contains(&file_name(word)));
    let words: Vec<&str> = words.collect();
    let is_script = |word: &&str| START_SCRIPTS.contains(word);
    let is_server = |word: &&str| file_name(word).starts_with(SERVER_START);
    match words.as_slice() {
        [] if command.trim().is_empty() => Runs::StartScript,
        [_, ..] if words.iter().all(is_script) => Runs::StartScript,
        [server, file] if is_server(server) => Runs::ServerWith((*file).into()),
        _ if words.iter().any(is_server) && writes_variables(&words) => Runs::FromEnvironment,
        _ if words.iter().any(is_server) => Runs::Server,
        _ if words.iter().any(is_script) => Runs::CommandsAndStartScript,
        _ => Runs::Other,
    }
}
