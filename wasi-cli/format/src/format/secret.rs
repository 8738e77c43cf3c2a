//! Text of the command line that may hold a secret.

use std::convert::Infallible;
use std::str::FromStr;

use zeroize::Zeroizing;

/// Text that is never shown, and that is overwritten when it is dropped.
#[derive(Clone, derive_more::Debug)]
#[debug("(not shown)")]
pub(crate) struct SecretText(Zeroizing<String>);

impl SecretText {
    pub(crate) fn new(text: &str) -> Self {
        Self(Zeroizing::new(text.to_owned()))
    }

    pub(crate) fn reveal(&self) -> &str {
        &self.0
    }
}

impl FromStr for SecretText {
    type Err = Infallible;

    fn from_str(text: &str) -> Result<Self, Infallible> {
        Ok(Self::new(text))
    }
}
