//! Looks up system properties (`-DNAME=VALUE`) in a node's Java options.

use crate::properties::node_environment::NodeEnvironment;

/// Prefixes of options that can load further options, or another source of login entries.
const INDIRECT_OPTION_PREFIXES: [&str; 6] = [
    "@",
    "$",
    "-XX:Flags=",
    "-XX:VMOptionsFile=",
    "-javaagent:",
    "-Djava.security.properties=",
];

/// What is known about a system property. The value may have a secret.
#[derive(Clone, Copy)]
pub(super) enum SystemProperty<'a> {
    Unknown,
    NotSet,
    Set(&'a str),
}

impl<'a> SystemProperty<'a> {
    /// Finds the last `-DNAME=VALUE`. Without an equals sign, the value is empty.
    pub(super) fn find(name: &str, node_environment: &'a NodeEnvironment) -> Self {
        let Some(options) = &node_environment.java_options else {
            return Self::Unknown;
        };
        let unquoted = |option| str::trim_start_matches(option, ['"', '\'']);
        let mut options = options.split_ascii_whitespace().map(unquoted);
        let value = |option: &'a str| match option.strip_prefix("-D")?.strip_prefix(name)? {
            "" => Some(""),
            rest => rest.strip_prefix('='),
        };
        // The common JMX exporter agent sets no property.
        let is_indirect = |option: &str| {
            INDIRECT_OPTION_PREFIXES
                .iter()
                .any(|start| option.starts_with(start))
                && !option.contains("jmx")
        };
        match options.clone().rev().find_map(value) {
            Some(value) => Self::Set(value),
            None if options.any(is_indirect) => Self::Unknown,
            None => Self::NotSet,
        }
    }

    /// Finds a comma-separated property. The value is unknown if it has quotes or a variable, which
    /// a shell or Java may expand, or if it ends with a comma and so may continue after a space.
    pub(super) fn list(name: &str, node_environment: &'a NodeEnvironment) -> Self {
        match Self::find(name, node_environment) {
            Self::Set(list) if list.contains(['"', '\'', '$']) || list.ends_with(',') => {
                Self::Unknown
            }
            property => property,
        }
    }

    /// Returns whether the property is set, and has this item.
    pub(super) fn has(self, item: &str) -> bool {
        matches!(self, Self::Set(list) if list.split(',').any(|listed| listed == item))
    }
}
