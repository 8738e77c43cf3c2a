//! `--outside-name`: hosts that the user declares to be defined outside the checked files.

use alloc::string::String;
use alloc::vec::Vec;
use core::str::FromStr;

use krabka_format_formatter::internal::voters::reachability::{Destination, is_valid_host};

/// A value of `--outside-name`: a host name, an IP address, or `*.DOMAIN` for a whole domain.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OutsideName {
    /// The normalised host, or the domain with a leading dot.
    text: String,
}

/// All values of `--outside-name`. The check assumes that these hosts reach the intended nodes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct OutsideNames(Vec<OutsideName>);

/// The error for a value of `--outside-name` that is neither a host nor a domain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
#[display("it must be a host name or an address without a port, or *.DOMAIN")]
pub struct InvalidOutsideName;

impl core::error::Error for InvalidOutsideName {}

fn normalize_host(host: &str) -> String {
    Destination::new(host, 0).host
}

impl FromStr for OutsideName {
    type Err = InvalidOutsideName;

    fn from_str(name: &str) -> Result<Self, InvalidOutsideName> {
        let text = match name.strip_prefix("*.") {
            Some(domain) if is_valid_host(domain) => [".", &normalize_host(domain)].concat(),
            None if is_valid_host(name) => normalize_host(name),
            _ => return Err(InvalidOutsideName),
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
    /// Returns whether any value matches `host`.
    pub(crate) fn has(&self, host: &str) -> bool {
        if self.0.is_empty() {
            return false;
        }
        let host = normalize_host(host);
        self.0.iter().any(|OutsideName { text }| {
            host == *text || (text.starts_with('.') && host.ends_with(text))
        })
    }
}
