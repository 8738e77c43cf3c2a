//! Tests of deriving format settings, and of reruns on formatted nodes.

use core::assert_matches;

use krabka_format_formatter::Code;
use krabka_format_formatter::format::QuorumSettings;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::flags::FormatArguments;
use krabka_format_formatter::internal::format::{QuorumMode, RawSettings};

use super::{Disks, FormatCommand, StoredIds};
use crate::properties::release::{Kafka, parse_version};
use crate::properties::testing::{accepted, read};

const CLUSTER_ID: &str = "AQIDBAUGBwgJCgsMDQ4PEA";
const DYNAMIC: [&str; 2] = [
    "controller.quorum.voters",
    "controller.quorum.bootstrap.servers=localhost:23093",
];

/// Directories that are all empty, or all formatted for node 1.
enum FakeDisks {
    Empty,
    Formatted,
}

impl Disks for FakeDisks {
    fn ids(&self, _: &str) -> Option<StoredIds> {
        matches!(self, Self::Formatted).then(|| StoredIds {
            cluster_id: Some(CLUSTER_ID.into()),
            node_id: Some(1),
        })
    }

    fn metadata_level(&self, _: &str) -> Option<i16> {
        None
    }
}

fn choose(version: &str, changes: &[&str], quorum: QuorumMode) -> Result<RawSettings, Diagnostic> {
    let flags = FormatArguments {
        cluster_id: Some(CLUSTER_ID.into()),
        quorum,
        ..FormatArguments::default()
    };
    let kafka = Kafka::new(parse_version(version, "test"));
    let command = FormatCommand::new(&flags, &kafka, &FakeDisks::Empty);
    Ok(command.choose(&read(version, changes)?)?.settings)
}

#[test]
fn requires_a_flag_on_a_controller_without_voters() {
    assert_eq!(
        choose("4.3.1", &DYNAMIC, QuorumMode::Static)
            .unwrap_err()
            .text(),
        "Because controller.quorum.voters is not set on this controller, you must specify one of \
         the following: --standalone, --initial-controllers, or --no-initial-controllers."
    );
    let settings = choose("4.3.1", &DYNAMIC, QuorumMode::Standalone(())).unwrap();
    assert_matches!(settings.quorum, QuorumSettings::Standalone(_));
}

/// KIP-853 came with Kafka 3.9.
#[test]
fn refuses_a_flag_that_came_after_the_release() {
    let refusal = choose("3.8.1", &[], QuorumMode::Standalone(())).unwrap_err();
    assert_eq!(refusal.code(), Code::Usage);
    assert!(refusal.text().contains("'--standalone'"), "{refusal:?}");
}

#[test]
fn waives_only_an_uncertain_refusal_on_a_formatted_node() {
    let storage = accepted(&[]).storage;
    let continues = |version, refusal: &Diagnostic, disks: &FakeDisks| {
        let flags = FormatArguments {
            cluster_id: Some(CLUSTER_ID.into()),
            ignore_formatted: true,
            ..FormatArguments::default()
        };
        let kafka = Kafka::new(parse_version(version, "test"));
        let command = FormatCommand::new(&flags, &kafka, disks);
        command.despite(refusal, &storage).is_some()
    };
    let also_in_kafka = Diagnostic::new(Code::ServerProperties, "refused");
    let only_here = also_in_kafka.clone().stricter_than_kafka();
    assert!(continues("4.3.1", &only_here, &FakeDisks::Formatted));
    assert!(continues(
        "4.3.1-vendor",
        &also_in_kafka,
        &FakeDisks::Formatted
    ));
    assert!(!continues("4.3.1", &also_in_kafka, &FakeDisks::Formatted));
    assert!(!continues("4.3.1", &only_here, &FakeDisks::Empty));
}
