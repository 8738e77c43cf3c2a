//! Test helpers that build configurations. Kafka 4.3.1 starts with [`BASE`], and the expected
//! messages were recorded from it, with only the hosts changed.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use krabka_format_formatter::internal::diagnostics::Diagnostic;

use super::node::NodeConfig;
use super::providers::Sources;
use super::release::parse_version;
use super::server_properties::ServerProperties;

const BASE: [&str; 9] = [
    "process.roles=broker,controller",
    "node.id=1",
    "controller.quorum.voters=1@localhost:23093",
    "listeners=PLAINTEXT://localhost:23092,CONTROLLER://localhost:23093",
    "advertised.listeners=PLAINTEXT://localhost:23092",
    "controller.listener.names=CONTROLLER",
    "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
    "inter.broker.listener.name=PLAINTEXT",
    "log.dirs=data",
];

/// A machine with the variable `DATA`, and the file `etc/paths`.
struct FakeSources;

impl Sources for FakeSources {
    fn variable(&self, name: &str) -> Option<String> {
        (name == "DATA").then(|| "/from/variable".into())
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        match path {
            "etc/paths" => Ok("data=/from/filé".into()),
            _ => Err(Fault::new(Operation::Open, ErrorKind::NotFound)),
        }
    }
}

/// Returns [`BASE`] with changes. `KEY=VALUE` replaces or adds a line. A bare `KEY` blanks its
/// line.
pub(crate) fn file(version: &str, changes: &[&str]) -> ServerProperties<'static> {
    let mut lines = Vec::from(BASE);
    for change in changes {
        let start = format!("{}=", change.split('=').next().unwrap());
        let line = if change.contains('=') { change } else { "" };
        match lines.iter().position(|line| line.starts_with(&start)) {
            Some(index) => lines[index] = line,
            None => lines.push(line),
        }
    }
    let dialect = parse_version(version, "test").unwrap();
    ServerProperties::of_file("test", lines.join("\n").into(), dialect, &FakeSources).unwrap()
}

pub(crate) fn read(version: &str, changes: &[&str]) -> Result<NodeConfig, Diagnostic> {
    NodeConfig::read(&file(version, changes))
}

#[track_caller]
pub(crate) fn accepted(changes: &[&str]) -> NodeConfig {
    read("4.3.1", changes).unwrap()
}

#[track_caller]
pub(crate) fn assert_refused(changes: &[&str], message: &str) {
    assert_eq!(read("4.3.1", changes).unwrap_err().text(), message);
}
