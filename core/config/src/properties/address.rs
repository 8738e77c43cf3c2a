//! Parses `HOST:PORT` as Kafka's `Utils.getHost` and `Utils.getPort` do.

use alloc::string::String;
use core::str::FromStr;

use krabka_format_formatter::internal::voters::reachability::Destination;

use super::dialect::Dialect;

/// The placeholder for a host that is unknown until the node runs. Kafka's host pattern accepts it,
/// and no real host has this name.
pub const UNKNOWN_HOST: &str = "%unknown%";

pub fn is_unknown_host(host: &str) -> bool {
    host == UNKNOWN_HOST
}

/// A host and a port. Kafka parses the port of a listener as an `int`, and checks its range later.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Address<Port = u16> {
    /// The name or the IP address, without brackets.
    pub host: String,
    pub port: Port,
}

impl Address {
    pub fn destination(&self) -> Destination {
        Destination::new(&self.host, self.port)
    }

    /// Returns whether two addresses are known to lead to different places.
    pub fn differs_from(&self, other: &Self) -> bool {
        if is_unknown_host(&self.host) || is_unknown_host(&other.host) {
            return self.port != other.port;
        }
        self != other && self.destination() != other.destination()
    }
}

impl<Port: FromStr> Address<Port> {
    /// Parses `[HOST]:PORT` or `HOST:PORT`, with the characters that Kafka allows in a host.
    pub fn parse(text: &str) -> Option<Self> {
        let (host, port) = text.rsplit_once(':')?;
        let host = host.trim_prefix('[');
        let host = host.trim_suffix(']');
        // Rust's numbers may begin with a plus sign, but Kafka's pattern has none.
        if !host.chars().all(is_host_char) || port.starts_with('+') {
            return None;
        }
        Some(Self {
            host: host.into(),
            port: port.parse().ok()?,
        })
    }

    /// Parses a controller's address. The Kafka version decides which prefixes may precede the
    /// host.
    pub(crate) fn parse_controller_address(text: &str, dialect: Dialect) -> Option<Self> {
        if dialect.skips_anything_before_a_host() {
            Self::parse_at_end(text)
        } else {
            Self::parse_after_protocol(text)
        }
    }

    fn parse_after_protocol(text: &str) -> Option<Self> {
        let Some((protocol, address)) = text.split_once("://") else {
            return Self::parse(text);
        };
        if !protocol.chars().all(is_protocol_char) {
            return None;
        }
        Self::parse(address)
    }

    /// Skips any prefix: the host begins after the last character that is invalid in a host.
    fn parse_at_end(text: &str) -> Option<Self> {
        if text.contains(LINE_ENDS) {
            return None;
        }
        let (front, _) = text.rsplit_once(':')?;
        let front = front.trim_suffix(']');
        let skipped = front.trim_end_matches(is_host_char);
        Self::parse(text.strip_prefix(skipped)?)
    }
}

/// The characters that a dot in a Java pattern does not match.
const LINE_ENDS: [char; 5] = ['\n', '\r', '\u{85}', '\u{2028}', '\u{2029}'];

fn is_protocol_char(character: char) -> bool {
    character.is_ascii_alphanumeric() || "-%._".contains(character)
}

fn is_host_char(character: char) -> bool {
    is_protocol_char(character) || character == ':'
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::properties::release::parse_version;

    fn host(text: &str, version: &str) -> Option<String> {
        let dialect = parse_version(version, "test").unwrap();
        Address::<u16>::parse_controller_address(text, dialect).map(|address| address.host)
    }

    /// The hosts are those of `Utils.getHost` in the jars of the two versions.
    #[test]
    fn finds_the_host_that_kafka_finds() {
        for (text, in_3_9_1, in_4_4_0) in [
            ("h:1", Some("h"), Some("h")),
            ("A_B://h:1", Some("h"), Some("h")),
            ("A://[::1]:1", Some("::1"), Some("::1")),
            ("://:1", Some(""), Some("")),
            ("1@h:1", Some("h"), None),
            ("1@A://h:1", Some("h"), None),
            ("1@[::1]:1", Some("::1"), None),
            ("A://B://h:1", Some("h"), None),
            ("A:B://h:1", Some("h"), None),
            ("a:1 b:2", Some("b"), None),
            ("${HOST}:1", Some(""), None),
            ("h]]:1", Some(""), None),
            ("a\nh:1", None, None),
            ("h:+1", None, None),
            ("h:1/", None, None),
            ("1@h", None, None),
        ] {
            assert_eq!(host(text, "3.9.1").as_deref(), in_3_9_1, "{text}");
            assert_eq!(host(text, "4.4.0").as_deref(), in_4_4_0, "{text}");
        }
    }

    #[test]
    fn follows_the_pattern_in_the_jar_of_each_version() {
        for version in ["3.6.2", "3.7.2", "3.9.1", "3.9.2"] {
            assert!(host("1@h:1", version).is_some(), "{version}");
        }
        for version in ["3.8.0", "3.8.1", "3.9.0", "4.0.0", "4.3.1"] {
            assert!(host("1@h:1", version).is_none(), "{version}");
        }
    }
}
