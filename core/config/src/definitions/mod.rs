//! The broker and topic configuration keys of each Kafka release, and the values that they accept.
//!
//! The rows come from [`key_table`].

mod definition;
mod double;
pub mod typos;
mod validator;

pub use definition::{Definition, InvalidValue};

use alloc::string::{String, ToString as _};

use krabka_format_formatter::internal::features::KafkaRelease;
use krabka_format_formatter::internal::key_table;

/// The resource type that a key configures.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// A broker or a controller (`KafkaConfig`).
    Broker,
    /// A topic (`LogConfig`).
    Topic,
}

impl Scope {
    const fn name(self) -> &'static str {
        match self {
            Self::Broker => "broker",
            Self::Topic => "topic",
        }
    }
}

/// The reason why a Kafka version lacks a key.
#[derive(Debug)]
pub enum Absence {
    /// A later version adds the key. `is_patch` is true if it is in the same minor release.
    AddedIn { version: String, is_patch: bool },
    /// The key was removed in this version.
    RemovedIn(String),
}

/// A configuration key that at least one release defines.
#[derive(Debug)]
pub struct Key(key_table::KeyRows);

impl Key {
    /// Looks up a key. Returns `None` if no release defines it.
    pub fn find(scope: Scope, name: &str) -> Option<Self> {
        key_table::KeyRows::find(scope.name(), name).map(Self)
    }

    /// Returns the definition in one release.
    pub fn definition(&self, release: Definitions) -> Option<Definition> {
        Definition::from_row(self.0.for_release(release.version)?)
    }

    /// Returns why a version lacks the key, or `None` if it has the key. Patch numbers matter,
    /// because keys are sometimes backported.
    pub fn absence(&self, definitions: Definitions) -> Option<Absence> {
        let version = definitions.version;
        if self.0.for_release(version).is_some() {
            return None;
        }
        let mut starts = self.0.all().map(|row| row.since);
        if let Some(added_in) = starts.find(|since| *since > version) {
            return Some(Absence::AddedIn {
                version: added_in.to_string(),
                is_patch: added_in.without_patch() == version.without_patch(),
            });
        }
        let ends = self.0.all().filter_map(|row| row.until);
        let removed_in = ends.filter(|until| *until <= version).max()?;
        Some(Absence::RemovedIn(removed_in.to_string()))
    }

    /// Returns whether the value is a secret in some release.
    pub fn is_secret(&self) -> bool {
        self.0.is_password()
    }

    /// Returns whether the key's definition accepts every value, in all releases.
    pub fn accepts_any_text(&self) -> bool {
        let mut definitions = self.0.all().filter_map(Definition::from_row);
        definitions.all(Definition::accepts_any_text)
    }
}

/// The keys of one release.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Definitions {
    release: KafkaRelease,
    version: key_table::Version,
}

impl Definitions {
    /// Returns the keys of a release at patch 0, or `None` if the table lacks the release.
    pub fn of(release: KafkaRelease) -> Option<Self> {
        let is_release =
            |listed: &key_table::Version| (listed.major, listed.minor) == release.numbers();
        let version = key_table::releases().find(is_release)?;
        Some(Self { release, version })
    }

    /// Returns the keys of each release in the table, oldest release first.
    pub fn of_all_releases() -> impl Iterator<Item = Self> {
        key_table::releases().filter_map(|version| {
            let release = KafkaRelease::new(version.major, version.minor)?;
            Some(Self { release, version })
        })
    }

    /// Selects a patch version of this release. `None` selects the latest patch.
    #[must_use]
    pub fn with_patch(mut self, patch: Option<u16>) -> Self {
        self.version.patch = patch.unwrap_or(u16::MAX);
        self
    }

    /// Returns the release.
    pub const fn release(self) -> KafkaRelease {
        self.release
    }

    /// Returns the definition of a key. Kafka ignores undefined keys.
    pub fn get(self, scope: Scope, key: &str) -> Option<Definition> {
        Key::find(scope, key)?.definition(self)
    }

    /// Suggests the correct key for a misspelled name.
    pub fn nearest(self, scope: Scope, name: &str) -> Option<&'static str> {
        let nearest = typos::nearest(
            name,
            key_table::rows(scope.name()).iter().map(|row| row.key),
        );
        nearest.filter(|key| self.get(scope, key).is_some())
    }

    /// Returns the names of the keys, in alphabetical order.
    pub fn keys(self, scope: Scope) -> impl Iterator<Item = &'static str> {
        let rows = key_table::rows(scope.name()).iter();
        rows.filter(move |row| row.applies_to(self.version))
            .map(|row| row.key)
    }

    /// Checks a value as `ConfigDef.parse` does. Any value passes if the key is unknown, or if it
    /// takes a class name, because only a JVM can load the class.
    ///
    /// # Errors
    /// If the release refuses the value.
    pub fn check(self, scope: Scope, key: &str, value: &str) -> Result<(), InvalidValue> {
        self.get(scope, key)
            .map_or(Ok(()), |definition| definition.check(value))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn release(major: u16, minor: u16) -> Definitions {
        Definitions::of(KafkaRelease::new(major, minor).unwrap()).unwrap()
    }

    #[test]
    fn finds_each_row_in_each_of_its_releases() {
        assert_eq!(
            Definitions::of_all_releases().count(),
            key_table::releases().count()
        );
        for definitions in Definitions::of_all_releases() {
            for scope in [Scope::Broker, Scope::Topic] {
                assert!(definitions.keys(scope).count() > 25);
                for key in definitions.keys(scope) {
                    assert!(definitions.get(scope, key).is_some(), "{key}");
                }
                for key in ["", "a", "log", "log.dirs\t", "zzz"] {
                    assert!(definitions.get(scope, key).is_none(), "{key}");
                }
            }
        }
    }

    #[test]
    fn has_the_latest_release_and_no_release_before_3_5() {
        assert!(Definitions::of(KafkaRelease::LATEST).is_some());
        assert!(Definitions::of(KafkaRelease::new(3, 4).unwrap()).is_none());
    }

    /// Kafka 3.9.1 accepts this topic config, but a 4.3.1 node does not start with it.
    #[test]
    fn applies_the_range_of_the_release() {
        let check =
            |major, minor| release(major, minor).check(Scope::Topic, "segment.bytes", "4000");
        assert_eq!(check(3, 9), Ok(()));
        assert_eq!(
            check(4, 3).unwrap_err().to_string(),
            "Invalid value 4000 for configuration segment.bytes: Value must be at least 1048576"
        );
    }
}
