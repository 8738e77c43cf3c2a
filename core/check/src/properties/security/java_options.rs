//! The system properties that the Java options set.

use crate::properties::surroundings::Surroundings;

/// The beginnings of options that bring more options, or another source of login entries.
const INDIRECT: [&str; 6] = [
    "@",
    "$",
    "-XX:Flags=",
    "-XX:VMOptionsFile=",
    "-javaagent:",
    "-Djava.security.properties=",
];

/// What is known about a system property. The value may have a secret.
#[derive(Clone, Copy)]
pub(super) enum Property<'a> {
    NotKnown,
    NotSet,
    Set(&'a str),
}

impl<'a> Property<'a> {
    /// Finds the last `-DNAME=VALUE`. Without an equals sign, the value is empty.
    pub(super) fn named(name: &str, surroundings: &'a Surroundings) -> Self {
        let Some(options) = &surroundings.java_options else {
            return Self::NotKnown;
        };
        let unquoted = |option| str::trim_start_matches(option, ['"', '\'']);
        let mut options = options.split_ascii_whitespace().map(unquoted);
        let value = |option: &'a str| match option.strip_prefix("-D")?.strip_prefix(name)? {
            "" => Some(""),
            rest => rest.strip_prefix('='),
        };
        // The usual agent exports metrics, and sets no property.
        let is_indirect = |option: &str| {
            INDIRECT.iter().any(|start| option.starts_with(start)) && !option.contains("jmx")
        };
        match options.clone().rev().find_map(value) {
            Some(value) => Self::Set(value),
            None if options.any(is_indirect) => Self::NotKnown,
            None => Self::NotSet,
        }
    }

    /// Finds a property that is a list. A shell or Java may still change a value with quotation marks
    /// or a variable, and one that ends with a comma may go on behind a blank.
    pub(super) fn list(name: &str, surroundings: &'a Surroundings) -> Self {
        match Self::named(name, surroundings) {
            Self::Set(list) if list.contains(['"', '\'', '$']) || list.ends_with(',') => {
                Self::NotKnown
            }
            property => property,
        }
    }

    /// Returns whether the property is set, and has this item.
    pub(super) fn has(self, item: &str) -> bool {
        matches!(self, Self::Set(list) if list.split(',').any(|listed| listed == item))
    }
}
