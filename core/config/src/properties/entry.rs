//! One configuration entry: a key, its value, and where it was set.

use alloc::string::String;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};
use zeroize::Zeroizing;

/// A key and its value, from a file or from a variable.
#[derive(derive_more::Debug, Clone)]
pub struct Entry {
    /// Where the key was set.
    pub place: Place,
    /// The key.
    pub key: String,
    /// The value, if it can be resolved before the node runs.
    #[debug(skip)]
    pub value: Option<Zeroizing<String>>,
}

impl Entry {
    /// Parses the `KEY=VALUE` of `--override`. As in `kafka-server-start`, it has no escapes. The
    /// error does not quote the argument, which may be a secret.
    pub fn of_override(pair: &str) -> Result<Self, Diagnostic> {
        let parts = pair.split_once('=').filter(|(key, _)| !key.is_empty());
        let refusal = || {
            Diagnostic::new(Code::Usage, "argument --override: expected KEY=VALUE")
                .stricter_than_kafka()
        };
        let (key, value) = parts.ok_or_else(refusal)?;
        Ok(Self::at(
            Place::Override,
            key.into(),
            Some(Zeroizing::new(value.into())),
        ))
    }

    /// Creates an entry.
    pub const fn at(place: Place, key: String, value: Option<Zeroizing<String>>) -> Self {
        Self { place, key, value }
    }
}
