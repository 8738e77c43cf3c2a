//! The keys of brokers and topics in each release of Kafka, and the values that each key accepts.
//!
//! `tests/kafka/definitions` asks Kafka's own `ConfigDef` for them, and writes `table.tsv`.

mod check;
mod definition;
pub mod near;
mod table;

pub use definition::{Definition, InvalidValue};

use alloc::string::{String, ToString as _};

use crate::features::KafkaRelease;

/// The kind of thing that a key configures.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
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

/// Why a version lacks a key.
#[derive(Debug)]
pub enum Absence {
    /// `is_patch` is true if a patch of the same minor release has it.
    ComesWith {
        version: String,
        is_patch: bool,
    },
    RemovedIn(String),
}

/// A key that some release defines.
#[derive(Debug)]
pub struct Key(table::Rows);

impl Key {
    pub fn find(scope: Scope, name: &str) -> Option<Self> {
        table::Rows::of(scope.name(), name).map(Self)
    }

    /// Returns the definition in one release.
    pub fn definition(&self, release: Definitions) -> Option<Definition> {
        Definition::of(&self.0.of_release(release.numbers)?)
    }

    /// Returns why a version lacks the key. A patch release may bring a key of a later release.
    pub fn absence(&self, own: Definitions) -> Option<Absence> {
        if self.0.has_release(own.numbers) {
            return None;
        }
        let own = own.numbers;
        let first = self
            .0
            .parsed()
            .map(|row| row.since)
            .find(|since| *since > own);
        let ends = self.0.parsed().filter_map(|row| row.until);
        match (first, ends.filter(|until| *until <= own).max()) {
            (Some(first), _) => Some(Absence::ComesWith {
                version: first.to_string(),
                is_patch: first.without_patch() == own.without_patch(),
            }),
            (None, removal) => Some(Absence::RemovedIn(removal?.to_string())),
        }
    }

    /// Returns whether the value is a secret in some release.
    pub fn is_secret(&self) -> bool {
        self.0.value_types().any(definition::is_type_of_secret)
    }

    /// Returns whether no release refuses any value by itself.
    pub fn accepts_any_text(&self) -> bool {
        let mut definitions = self.0.parsed().filter_map(|row| Definition::of(&row));
        definitions.all(Definition::accepts_any_text)
    }
}

/// The keys of one release.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Definitions {
    release: KafkaRelease,
    numbers: table::Numbers,
}

impl Definitions {
    /// Returns the keys of the first patch of a release, if the table has it.
    pub fn of(release: KafkaRelease) -> Option<Self> {
        let numbers = table::Numbers::parse(release.name())?;
        let is_in_table = table::releases().any(|listed| listed == numbers);
        is_in_table.then_some(Self { release, numbers })
    }

    /// Returns the keys of each release in the table, from the earliest on.
    pub fn of_all_releases() -> impl Iterator<Item = Self> {
        table::releases().filter_map(|numbers| {
            let release = KafkaRelease::new(numbers.major, numbers.minor)?;
            Some(Self { release, numbers })
        })
    }

    /// Returns the keys of a patch of this release. `None` stands for the latest one.
    #[must_use]
    pub fn with_patch(mut self, patch: Option<u16>) -> Self {
        self.numbers.patch = patch.unwrap_or(u16::MAX);
        self
    }

    /// Returns the release.
    pub const fn release(self) -> KafkaRelease {
        self.release
    }

    /// Returns the definition of a key. Kafka ignores a key that has none.
    pub fn get(self, scope: Scope, key: &str) -> Option<Definition> {
        Key::find(scope, key)?.definition(self)
    }

    /// Returns the key that an unknown name is probably meant to be.
    #[doc(hidden)]
    pub fn nearest(self, scope: Scope, name: &str) -> Option<&'static str> {
        let nearest = near::nearest(name, table::names(scope.name()));
        nearest.filter(|key| self.get(scope, key).is_some())
    }

    /// Returns the names of the keys, in alphabetical order.
    pub fn keys(self, scope: Scope) -> impl Iterator<Item = &'static str> {
        let rows = table::rows().filter(move |row| row.scope == scope.name());
        rows.filter(move |row| row.holds_for(self.numbers))
            .map(|row| row.key)
    }

    /// Checks a value as `ConfigDef.parse` does. An unknown key accepts each value, and so does a
    /// key of a class, which only a JVM can load.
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
    use alloc::string::ToString as _;

    use super::*;

    fn release(name: &str) -> Definitions {
        Definitions::of(KafkaRelease::named(name).unwrap()).unwrap()
    }

    #[test]
    fn finds_each_row_in_each_of_its_releases() {
        assert_eq!(table::rows().count(), table::TEXT.lines().count() - 2);
        assert_eq!(
            Definitions::of_all_releases().count(),
            table::releases().count()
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
        assert!(Definitions::of(KafkaRelease::named("3.4").unwrap()).is_none());
    }

    /// A node of 4.3.1 does not start with such a topic of 3.9.1.
    #[test]
    fn applies_the_range_of_the_release() {
        let check = |name| release(name).check(Scope::Topic, "segment.bytes", "4000");
        assert_eq!(check("3.9"), Ok(()));
        assert_eq!(
            check("4.3").unwrap_err().to_string(),
            "Invalid value 4000 for configuration segment.bytes: Value must be at least 1048576"
        );
    }
}
