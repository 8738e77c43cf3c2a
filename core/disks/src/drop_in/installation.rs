//! Compares a format with the Kafka that is installed beside the command.

use alloc::string::String;

use krabka_format_config::properties::{Dialect, NodeConfig};
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::format::{CheckedRequest, Plan, note_on_product};

/// The Kafka that is installed beside the command.
#[derive(Debug)]
pub enum Installation {
    /// `--kafka-version` overrides these jars for the format, but the node starts with the jars.
    Overridden { named: String, jars: Dialect },
    /// The version of the jars, or else `KAFKA_VERSION`.
    Detected(String),
}

impl Installation {
    /// Warns of jars that do not support the planned feature levels, and of Confluent Server.
    pub(super) fn note(
        &self,
        config: &NodeConfig,
        plan: &Plan,
        request: &CheckedRequest,
    ) -> Option<Diagnostic> {
        match self {
            Self::Overridden { .. } if !plan.formats_metadata() => None,
            Self::Overridden { named, jars } => {
                config.unsupported_by_installed(request.features(), named, *jars)
            }
            Self::Detected(version) => note_on_product(version),
        }
    }
}
