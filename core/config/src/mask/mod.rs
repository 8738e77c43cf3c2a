//! Keeps secrets in input files out of the output. A value is printed only if it is on the
//! allowlist in [`known`].
//!
//! | text | masked by | what is printed |
//! |---|---|---|
//! | a key's value | `Secret`, `Redaction` | an allowlisted value, cut as [`value`] describes |
//! | other text in a message | [`Masked`] | the part before the value of an unlisted key |
//! | a file of flags | `masked_arguments` | flag names, and the values of allowlisted flags |
//! | source lines | `masked_lines` | names, and allowlisted values |
//! | a line of Kafka's log | `masked_log_line` | the unquoted parts |
//! | a log line about a secret | `masked_log_line` | only known names |
//! | a message based on a Kubernetes Secret | `MarkedMessage` | the parts that come from no file |
//!
//! Rules see the real value. Only their messages are masked.

pub mod known;
mod secret;
pub use secret::Secret;
pub mod value;

use alloc::borrow::Cow;
use alloc::string::ToString as _;
use alloc::sync::Arc;
use core::fmt;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, InputName, Place};
use krabka_format_formatter::internal::shown::Shown;

use known::ValueSyntax;
pub use known::is_name_of_secret;

/// Returns whether a text contains a possible secret: see [`value::secret_suffix`].
pub fn has_secret(text: &str) -> bool {
    value::secret_suffix(text, ValueSyntax::Free).is_some()
}

/// Hides everything from the first possible secret or comment onwards, because the end of a secret
/// cannot be recognised.
pub fn masked(text: &str) -> Cow<'_, str> {
    value::mask_value(text, ValueSyntax::Free)
}

/// Displays text from an input file with secrets hidden, and escaped like [`Shown`].
#[derive(Clone, Copy, derive_more::Debug)]
#[debug("{self}")]
pub struct Masked<'a>(pub &'a str);

impl fmt::Display for Masked<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Shown(&masked(self.0)).fmt(f)
    }
}

/// Wraps the name of a service or a variable for a [`Place`].
pub fn input_name(text: Arc<str>) -> InputName {
    let masked = Masked(&text).to_string();
    InputName { text, masked }
}

/// Sets the Compose service or the pod to which a line applies.
pub trait InService {
    #[must_use]
    fn in_service(self, service: Option<&Arc<str>>) -> Self;
}

impl InService for Place {
    fn in_service(mut self, service: Option<&Arc<str>>) -> Self {
        if let Self::Line(line) = &mut self {
            line.service = service.cloned().map(input_name);
        }
        self
    }
}

impl InService for Diagnostic {
    fn in_service(self, service: Option<&Arc<str>>) -> Self {
        let place = self.place().clone().in_service(service);
        self.at(&place)
    }
}
