//! Tests the drop-in `kafka-storage`. `tests/kafka/tests/swap` compares it with Kafka's own tool.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod acls;
mod callers;
mod directories;
mod environment;
mod format_lines;
mod golden;
mod newer_version;
mod plain_passwords;
mod properties_syntax;
mod provisioning;
mod releases;
mod sandbox;
mod sole_voter;
mod split_passwords;
mod strict_property;
mod typed_input;
mod version_detection;
mod voters;
mod warnings;
mod windows_paths;
