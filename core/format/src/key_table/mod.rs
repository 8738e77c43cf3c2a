//! Kafka's configuration keys. `tests/kafka/definitions` generates the table from Kafka's own
//! `ConfigDef`.
//!
//! The formatter asks only whether a key exists or is a password. The module `definitions` of
//! `krabka-format-config` validates values.

#[rustfmt::skip]
mod recorded;

use core::fmt;

use recorded::{BROKER, RELEASES, TOPIC};

/// A Kafka version. As in the table, `Display` omits a patch number of 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Version {
    pub major: u16,
    pub minor: u16,
    pub patch: u16,
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.major, self.minor)?;
        match self.patch {
            0 => Ok(()),
            patch => write!(f, ".{patch}"),
        }
    }
}

impl Version {
    #[must_use]
    pub const fn without_patch(self) -> Self {
        Self { patch: 0, ..self }
    }
}

const fn v(major: u16, minor: u16, patch: u16) -> Version {
    Version {
        major,
        minor,
        patch,
    }
}

/// The definition of a key in a range of versions.
#[derive(Debug)]
pub struct KeyRow {
    pub key: &'static str,
    pub since: Version,
    /// The first version to which the row no longer applies.
    pub until: Option<Version>,
    pub value_type: &'static str,
    pub default: &'static str,
    pub validator: &'static str,
    pub arguments: &'static str,
}

impl KeyRow {
    pub fn applies_to(&self, release: Version) -> bool {
        self.since <= release && self.until.is_none_or(|until| release < until)
    }
}

const fn row(
    key: &'static str,
    since: Version,
    until: Option<Version>,
    [value_type, default, validator, arguments]: [&'static str; 4],
) -> KeyRow {
    KeyRow {
        key,
        since,
        until,
        value_type,
        default,
        validator,
        arguments,
    }
}

/// Returns the recorded minor releases, oldest first.
pub fn releases() -> impl Iterator<Item = Version> {
    RELEASES.iter().copied()
}

/// Returns the rows of a scope, sorted by key. A key whose definition has changed has several.
pub fn rows(scope: &str) -> &'static [KeyRow] {
    if scope == "broker" { BROKER } else { TOPIC }
}

/// The rows of one key.
#[derive(Debug, Clone, Copy)]
pub struct KeyRows(&'static [KeyRow]);

impl KeyRows {
    pub fn find(scope: &str, key: &str) -> Option<Self> {
        let rows = rows(scope);
        let rows = rows.get(rows.partition_point(|row| row.key < key)..)?;
        let count = rows.iter().take_while(|row| row.key == key).count();
        rows.get(..count).filter(|rows| !rows.is_empty()).map(Self)
    }

    pub fn all(self) -> impl Iterator<Item = &'static KeyRow> {
        self.0.iter()
    }

    /// Returns the row that applies to a release.
    pub fn for_release(self, release: Version) -> Option<&'static KeyRow> {
        self.all().find(|row| row.applies_to(release))
    }

    /// Returns whether the key is a password in any release.
    pub fn is_password(self) -> bool {
        self.all().any(|row| row.value_type == "PASSWORD")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_no_row_of_a_longer_key() {
        let rows = KeyRows::find("broker", "log.dir").unwrap();
        assert!(rows.all().all(|row| row.key == "log.dir"));
    }
}
