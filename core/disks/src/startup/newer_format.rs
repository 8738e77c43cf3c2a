//! Reports files and records that a newer Kafka may have written. They are not damaged, and no
//! remedy moves or replaces them (INV-13).

use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};

use super::Startup;
use crate::diagnostics::Effects as _;
use crate::remedy::release::{accept_the_newer_format, keep_the_newer_file};

declare_rules! {
    fn newer_file() {
        code: NewerFormat,
        doctor: Unknown,
        message: "has a newer format version than this krabka-format release supports. Only a \
                  newer Kafka can read it",
        meaning: "A file or a record has a newer version or type than this program knows. A [newer \
                  Kafka](../guide/diagnose.md#a-kafka-newer-than-krabka-format) may have written \
                  it. The verdict of `doctor` is then `unknown`.",
        advice: "Keep the file. Use a newer krabka-format, or `doctor --ignore newer-format`.",
    }

    fn newer_records(why: Detail<'_>) {
        code: NewerFormat,
        doctor: Unknown,
        message: "was not fully checked: {why}",
    }
}

/// Reports a file with a newer format version. Every known Kafka refuses it with `refusal`, and
/// `consequence` adds what the node then does. Without a Kafka version, the outcome is unknown.
pub(super) fn file(
    startup: &Startup<'_>,
    path: &str,
    refusal: Diagnostic,
    consequence: impl FnOnce(Diagnostic) -> Diagnostic,
) -> Diagnostic {
    match startup.kafka {
        Some(kafka) => consequence(refusal.newer_than(&kafka.name())).with(keep_the_newer_file()),
        None => newer_file().at_path(path).with(accept_the_newer_format()),
    }
}

/// Reports a file with intact records of an unknown type or version.
pub(super) fn records(path: &str, why: Detail<'_>) -> Diagnostic {
    newer_records(why)
        .at_path(path)
        .with(accept_the_newer_format())
}
