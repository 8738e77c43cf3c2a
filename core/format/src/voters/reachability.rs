//! Classifies a host by its text, to tell whether other nodes could reach a voter there. Nothing is
//! resolved through DNS.

use alloc::string::{String, ToString as _};
use core::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use super::host::{parse_ip, parse_ipv6, split_scope};
use crate::shown::Shown;

/// The maximum length of a host name, and of a label in a host name. RFC 1035, section 2.3.4,
/// allows 255 bytes for an encoded name, which is 253 characters of text.
const MAX_NAME_LENGTH: usize = 253;
const MAX_LABEL_LENGTH: usize = 63;

/// Returns whether a host is an IP address or can be a host name (RFC 1123, section 2.1).
/// Underscores are allowed, because names of containers can have them.
pub fn is_valid_host(host: &str) -> bool {
    is_ip_literal(host) || is_host_name(host)
}

/// Where a host leads, in any spelling that Java accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HostKind {
    /// All interfaces: no host, `0.0.0.0` or `::`. A listener can bind it, but it names no machine.
    Wildcard,
    /// `localhost`, or a loopback address.
    Loopback,
    Other,
}

impl HostKind {
    /// Classifies a host name or an IP literal, with or without brackets and a scope.
    pub fn of(host: &str) -> Self {
        let literal = split_scope(host.trim_start_matches('[').trim_end_matches(']')).0;
        match parse_ip(literal) {
            Some(address) if address.is_unspecified() => Self::Wildcard,
            Some(address) if address.is_loopback() => Self::Loopback,
            None if host.is_empty() => Self::Wildcard,
            None if is_localhost(host) => Self::Loopback,
            Some(_) | None => Self::Other,
        }
    }
}

fn is_localhost(host: &str) -> bool {
    let name = host.trim_suffix('.').as_bytes();
    let last_label = name.rsplit(|byte| *byte == b'.').next().unwrap_or(name);
    last_label.eq_ignore_ascii_case(b"localhost")
        || name.eq_ignore_ascii_case(b"localhost.localdomain")
}

/// Returns whether a host always means the connecting machine itself: `localhost`, a loopback
/// address or a wildcard address. For an empty host, Kafka advertises the machine's name instead.
pub fn is_own_machine(host: &str) -> bool {
    !host.is_empty() && HostKind::of(host) != HostKind::Other
}

/// Returns whether a listener on this host accepts only local connections.
pub fn is_loopback(host: &str) -> bool {
    HostKind::of(host) == HostKind::Loopback
}

/// Returns whether a listener on this host accepts connections on all interfaces.
pub fn is_wildcard(host: &str) -> bool {
    HostKind::of(host) == HostKind::Wildcard
}

/// Returns the address that Java makes of an IPv4 literal with fewer than four parts. `10.0.1` is
/// `10.0.0.1`, so a dropped part leads to another machine. `127.1` is a common abbreviation.
pub fn expand_short_ipv4(host: &str) -> Option<IpAddr> {
    let is_short = !host.contains(':') && host.split('.').count() < 4;
    parse_ip(host).filter(|_| is_short && HostKind::of(host) == HostKind::Other)
}

/// A normalised host and port, so that different spellings of one address compare equal.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
#[display("{}:{port}", Shown(host))]
pub struct Destination {
    pub host: String,
    pub port: u16,
}

impl Destination {
    /// Normalises IP literals, case and trailing dots. `127.0.0.1` and `::1` become `localhost`.
    pub fn new(host: &str, port: u16) -> Self {
        let host = match parse_ip(host) {
            Some(address) if address == Ipv4Addr::LOCALHOST || address == Ipv6Addr::LOCALHOST => {
                "localhost".into()
            }
            Some(address) => address.to_string(),
            None => host.trim_end_matches('.').to_ascii_lowercase(),
        };
        Self { host, port }
    }
}

/// Returns whether a host is an IP literal. An IPv6 literal may have a scope.
pub fn is_ip_literal(host: &str) -> bool {
    match split_scope(host) {
        (literal, None) => parse_ip(literal).is_some(),
        (literal, Some(scope)) => is_interface_name(scope) && parse_ipv6(literal).is_some(),
    }
}

fn is_interface_name(scope: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-._".contains(&byte);
    !scope.is_empty() && scope.bytes().all(is_allowed)
}

fn is_host_name(host: &str) -> bool {
    let name = host.trim_suffix('.');
    let is_label_byte = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
    let is_label = |label: &str| {
        (1..=MAX_LABEL_LENGTH).contains(&label.len()) && label.bytes().all(is_label_byte)
    };
    // A text of only numbers and dots is a mistyped address, such as 10.0.0.256.
    let is_number = !name
        .bytes()
        .any(|byte| byte != b'.' && !byte.is_ascii_digit());
    name.len() <= MAX_NAME_LENGTH
        && !name.starts_with('-')
        && name.split('.').all(is_label)
        && !(is_number && name.contains('.'))
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::format;

    #[test]
    fn addresses_and_names_are_hosts() {
        let longest = format!("{0}.{0}.{0}.{1}", "a".repeat(63), "a".repeat(61));
        assert_eq!(longest.len(), MAX_NAME_LENGTH);
        for host in [
            "c1",
            "C1.example",
            "c1.example.",
            "my_app-1",
            "_kafka.svc.cluster.local",
            "web.1",
            "7",
            "10.0.0.1",
            "0:0:0:0:0:0:0:1",
            "fe80:0:0:0:0:0:0:1%eth0",
            "xn--mnchen-3ya.example",
            &longest,
        ] {
            assert!(is_valid_host(host), "{host}");
        }
    }

    #[test]
    fn refuses_hosts_that_no_resolver_accepts() {
        let longer = format!("{0}.{0}.{0}.{1}", "a".repeat(63), "a".repeat(62));
        for host in [
            "",
            ".",
            "[x",
            "x]",
            "a b",
            " a",
            "a\n",
            "a\0b",
            "a..b",
            ".a",
            "a..",
            "-a",
            "a@b",
            "a/b",
            "a:b",
            "m\u{fc}nchen",
            "10.0.0.256",
            "1.2.3.4.5",
            "1.2.3.4%eth0",
            "fe80:0:0:0:0:0:0:1%",
            &"a".repeat(64),
            &longer,
        ] {
            assert!(!is_valid_host(host), "{host:?}");
        }
    }

    #[test]
    fn recognizes_hosts_that_mean_the_local_machine() {
        for host in [
            "localhost",
            "LocalHost.",
            "localhost.localdomain",
            "db.localhost",
            "127.0.0.1",
            "127.3.2.1",
            "0.0.0.0",
            "0:0:0:0:0:0:0:0",
            "0:0:0:0:0:0:0:1",
            "::",
        ] {
            assert!(is_own_machine(host), "{host}");
        }
        for host in [
            "localhost1",
            "mylocalhost",
            "10.0.0.1",
            "fe80:0:0:0:0:0:0:1%lo",
            "h",
        ] {
            assert!(!is_own_machine(host), "{host}");
        }
    }

    #[test]
    fn no_spelling_of_a_wildcard_is_loopback() {
        for host in [
            "",
            "0",
            "0.0.0.0",
            "::",
            "[::]",
            "::0",
            "::%1",
            "::ffff:0.0.0.0",
        ] {
            assert_eq!(HostKind::of(host), HostKind::Wildcard, "{host}");
        }
        assert!(is_loopback("::1") && is_loopback("localhost"));
    }
}
