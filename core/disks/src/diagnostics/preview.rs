//! The warning of a format whose result cannot be predicted.

use krabka_format_formatter::internal::diagnostics::declare_rules;

declare_rules! {
    /// `doctor` cannot examine the planned result.
    pub(crate) fn no_preview() {
        code: NotChecked,
        format: Warn,
        message: "doctor cannot preview this format. Run kafka-storage doctor afterwards.",
        meaning: "A value, a node or a file cannot be resolved before the node runs, so the rules \
                  that need it were skipped. This fails `check` if no part of a node was checked, \
                  and otherwise only with `--strict`.",
        advice: "Set the variable that the note names, or run `doctor -c` on the node.",
    }
}
