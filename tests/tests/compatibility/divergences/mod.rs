//! Tests the rows of docs/reference/kafka-compatibility.md that no other suite has. The cases check
//! both the intended differences from `kafka-storage format` and the required matches.
//!
//! Kafka's messages are those of 4.3.1, or of 4.4 if the row says so.
#![expect(
    clippy::too_many_lines,
    reason = "the list of a module's cases is long, each case in it is short"
)]

mod cluster_id;
mod command_line;
mod directory_id;
mod directory_set;
mod features;
mod formatted;
mod meta_properties;
mod metadata_log;
mod output;
mod releases;
mod rerun;
mod restarts;
mod states;
mod support;

use krabka_format_tests::suite::Suite;

pub(crate) fn cases(suite: Suite) -> Suite {
    [
        cluster_id::cases,
        command_line::cases,
        directory_id::cases,
        directory_set::cases,
        features::cases,
        formatted::cases,
        meta_properties::cases,
        metadata_log::cases,
        output::cases,
        releases::cases,
        rerun::cases,
        restarts::cases,
        states::cases,
    ]
    .into_iter()
    .fold(suite, |suite, cases| cases(suite))
}
