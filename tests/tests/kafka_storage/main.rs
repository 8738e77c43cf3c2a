//! The program `kafka-storage`. `tests/kafka/tests/swap` compares it with the running tool.
#![allow(
    clippy::disallowed_methods,
    reason = "the tests look at the real file system, beside the program under test"
)]

mod adoption;
mod advice;
mod between_nodes;
mod callers;
mod chart;
mod check;
mod closed_world;
mod commands;
mod compose;
mod deployments;
mod directories;
mod environment;
mod golden;
mod habits;
mod images;
mod keys;
mod manifests;
mod own_container;
mod passwords;
mod real_compose;
mod release;
mod released;
mod releases;
mod repository;
mod rules;
mod secrets;
mod shells;
mod starts;
mod verdicts;
mod voters;
mod warnings;

use krabka_format_tests::storage::Home;

const ID: &str = "4L6g3nShT-eMCtK--X86sw";

/// Formats the node of `server.properties`.
const FORMAT: &str = "kafka-storage format -t 4L6g3nShT-eMCtK--X86sw -c server.properties";

/// A node with both roles, without its quorum.
const COMBINED: &str = "process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
controller.listener.names=CONTROLLER
log.dirs=d1
";

const STATIC: &str = "controller.quorum.voters=1@localhost:9093\n";
const DYNAMIC: &str = "controller.quorum.bootstrap.servers=localhost:9093\n";

/// Returns Kafka 4.3.1 with a `server.properties` that ends in `lines`.
fn node(lines: &[&str]) -> Home {
    let home = Home::of("4.3.1");
    home.write("server.properties", [COMBINED, &lines.concat()].concat());
    home
}
