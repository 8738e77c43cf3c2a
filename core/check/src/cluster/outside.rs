//! The hosts that the user declares to be outside the checked files.

use alloc::string::String;
use alloc::vec::Vec;
use core::str::FromStr;

use krabka_format_formatter::voters::reach::{Destination, is_host};

/// A value of `--outside-name`: a host, an address, or with `*.DOMAIN` all names in a domain.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OutsideName {
    /// The host, or the domain with a dot before it.
    text: String,
}

/// All values of `--outside-name`. A check takes it on trust that they lead to the nodes that are
/// meant.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct OutsideNames(Vec<OutsideName>);

/// A value of `--outside-name` that is no host and no domain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
#[display("it must be a host name or an address without a port, or *.DOMAIN")]
#[non_exhaustive]
pub struct NotAHost;

impl core::error::Error for NotAHost {}

/// Returns the one spelling of a host.
fn spelling(host: &str) -> String {
    Destination::new(host, 0).host
}

impl FromStr for OutsideName {
    type Err = NotAHost;

    fn from_str(name: &str) -> Result<Self, NotAHost> {
        let text = match name.strip_prefix("*.") {
            Some(domain) if is_host(domain) => [".", &spelling(domain)].concat(),
            None if is_host(name) => spelling(name),
            _ => return Err(NotAHost),
        };
        Ok(Self { text })
    }
}

impl FromIterator<OutsideName> for OutsideNames {
    fn from_iter<Names: IntoIterator<Item = OutsideName>>(names: Names) -> Self {
        Self(names.into_iter().collect())
    }
}

impl OutsideNames {
    pub(crate) fn has(&self, host: &str) -> bool {
        if self.0.is_empty() {
            return false;
        }
        let host = spelling(host);
        self.0.iter().any(|OutsideName { text }| {
            host == *text || (text.starts_with('.') && host.ends_with(text))
        })
    }
}
