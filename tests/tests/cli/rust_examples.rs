//! The Rust examples of the README and of the library's reference, line for line. The Kafka tests
//! include this file, and start a node on each.

use std::error::Error;

use krabka_format::{ControllerListener, NodeId, QuorumSettings, RunOptions, Settings, format};

const README: &str = include_str!("../../../README.md");
const LIBRARY: &str = include_str!("../../../docs/reference/library.md");

fn assert_is_copied(document: &str) {
    let (_, rest) = document.split_once("```rust\n").unwrap();
    let (example, _) = rest.split_once("```").unwrap();
    for line in example.lines() {
        assert!(include_str!("rust_examples.rs").contains(line), "{line}");
    }
}

pub(crate) fn with_settings(log_dir: &str, controller_port: u16) -> Result<(), Box<dyn Error>> {
    let listener = ControllerListener::new("localhost", controller_port)?;
    let settings = Settings::new([log_dir], NodeId::new(1)?)
        .with_kafka_version("4.3.1".parse()?)
        .with_quorum(QuorumSettings::Standalone(listener));
    let report = format(&settings.check()?, &RunOptions::default())?;
    assert!(report.changed);
    assert_is_copied(README);
    Ok(())
}

pub(crate) fn with_configuration(server_properties: &str) {
    let command = "krabka-format kafka-storage format --kafka-version 4.3.1 --strict --standalone";
    let arguments = command.split(' ').chain(["--config", server_properties]);
    let outcome = krabka_format::run_from_args(arguments);
    assert_eq!(outcome.exit_code.number(), 0, "{outcome:?}");
    assert_is_copied(LIBRARY);
}
