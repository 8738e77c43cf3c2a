//! Reports files and records that a newer Kafka may have written. They are not damaged, and no
//! remedy moves or replaces them (INV-13).

use krabka_format_formatter::internal::diagnostics::Consequence::Unknown;
use krabka_format_formatter::internal::diagnostics::{Detail, Finding, Problem, problems};

use super::Startup;
use crate::diagnostics::Effects as _;
use crate::remedy::release::{accept_the_newer_format, keep_the_newer_file};

problems! {
    newer_file() => NewerFormat,
        "has a newer format version than this krabka-format release supports. Only a newer Kafka \
         can read it";
    newer_records(why: Detail<'_>) => NewerFormat, "was not fully checked: {why}";
}

/// Reports a file with a newer format version. Every known Kafka refuses it with `refusal`, and
/// `consequence` adds what the node then does. Without a Kafka version, the outcome is unknown.
pub(super) fn file(
    startup: &Startup<'_>,
    path: &str,
    refusal: Problem,
    consequence: impl FnOnce(Problem) -> Finding,
) -> Finding {
    match startup.kafka {
        Some(kafka) => consequence(refusal.newer_than(&kafka.name())).with(keep_the_newer_file()),
        None => Unknown
            .at(path, newer_file())
            .with(accept_the_newer_format()),
    }
}

/// Reports a file with intact records of an unknown type or version.
pub(super) fn records(path: &str, why: Detail<'_>) -> Finding {
    Unknown
        .at(path, newer_records(why))
        .with(accept_the_newer_format())
}
