//! Decides whether a `kafka-storage` command may continue despite an error.

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Diagnostic;

use super::dialect::Dialect;

/// Returns the note that the command continues despite an error, for the reason `why`.
pub fn waived(error: &Diagnostic, why: &str) -> Diagnostic {
    let text = error.text().trim_end_matches('.');
    Diagnostic::new(
        Code::RefusalWaived,
        format_args!("{text}. The command continues, since {why}."),
    )
}

impl Dialect {
    /// Returns whether this version of Kafka's tool is known to have an error too.
    pub(crate) fn also_refuses(self, error: &Diagnostic) -> bool {
        // Kafka 3.x also accepts the metadata versions 3.3-IV0 to 3.3-IV2, which this program
        // lacks.
        let is_about_version = matches!(
            error.code(),
            Code::UnknownRelease | Code::UnknownMetadataVersion
        );
        let may_know_version = is_about_version && self.release.node().reads_levels_before_3_3_iv3;
        error.is_rejected_by_kafka() && self.has_verified_refusals() && !may_know_version
    }
}
