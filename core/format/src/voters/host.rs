//! Normalises a voter's host as Kafka does before it writes a `VotersRecord`.
//!
//! Kafka calls `new InetSocketAddress(host, port).getHostString()`, which rewrites IP
//! literals. Java's literals (`sun.net.util.IPAddressUtil`) differ from those of
//! [`core::net`]. In Java, an IPv4 literal may have fewer than four parts. Its numbers are
//! decimal, even with leading zeros. A group of an IPv6 literal may have any number of
//! leading zeros. So this module has its own parser.

use alloc::borrow::ToOwned as _;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use crate::java::number::parse_digits;

/// The longest text that Java parses as an IPv4 literal.
const MAX_IPV4_LENGTH: usize = 15;

/// Returns the text that Kafka writes into a `VotersRecord` for this host.
///
/// An IP literal becomes the address as Java prints it: `127.1` is `127.0.0.1`, `::1` and
/// `[::1]` are `0:0:0:0:0:0:0:1`, and an IPv4-mapped address becomes the IPv4 address. The
/// empty host becomes `localhost`. Anything else is kept as it is.
///
/// The scope of an IPv6 address is kept, but a number loses its leading zeros. If the scope
/// is a name, Java's result depends on the network interfaces of the machine. The result of
/// this function never does.
pub fn recorded_host(host: &str) -> String {
    if host.is_empty() {
        return "localhost".to_owned();
    }
    let unbracketed = host.strip_circumfix('[', ']');
    let (literal, scope) = split_scope(unbracketed.unwrap_or(host));
    let address = match (unbracketed, scope) {
        (None, None) => parse_ip(literal),
        // Only an IPv6 literal can have brackets or a scope.
        _ => parse_ipv6(literal).map(|address| address.to_canonical()),
    };
    match (address, scope) {
        (Some(IpAddr::V4(address)), None) => address.to_string(),
        (Some(IpAddr::V6(address)), None) => format_uncompressed(&address),
        (Some(IpAddr::V6(address)), Some(scope)) if !scope.is_empty() => {
            // A number that fits an `int` loses its leading zeros.
            let number = parse_digits(scope).map(|number: i32| number.to_string());
            format!(
                "{}%{}",
                format_uncompressed(&address),
                number.as_deref().unwrap_or(scope)
            )
        }
        _ => host.to_owned(),
    }
}

/// Reads an IP literal as Java does, without brackets or scope. An IPv4-mapped IPv6 address
/// becomes an IPv4 address.
pub(super) fn parse_ip(text: &str) -> Option<IpAddr> {
    let ipv4 = parse_ipv4(text).map(IpAddr::V4);
    ipv4.or_else(|| parse_ipv6(text).map(|address| address.to_canonical()))
}

/// Splits an IPv6 literal from its scope, at the first percent sign.
pub(super) fn split_scope(host: &str) -> (&str, Option<&str>) {
    match host.split_once('%') {
        Some((literal, scope)) => (literal, Some(scope)),
        None => (host, None),
    }
}

/// Reads an IPv6 literal as Java does: eight groups of hexadecimal digits, or
/// fewer with `::`. An IPv4 literal in four parts may replace the last two
/// groups.
pub(super) fn parse_ipv6(text: &str) -> Option<Ipv6Addr> {
    // Fast path for host names.
    if !text.contains(':') {
        return None;
    }
    let groups = match text.split_once("::") {
        None => parse_groups(text, Tail::MayBeIpv4)?,
        Some((before, after)) => {
            let mut groups = parse_groups(before, Tail::IsGroup)?;
            let after = parse_groups(after, Tail::MayBeIpv4)?;
            // In Java, `::` must replace at least one group.
            let gap = 8_usize
                .checked_sub(groups.len())?
                .checked_sub(after.len())?;
            if gap == 0 {
                return None;
            }
            groups.extend(core::iter::repeat_n(0, gap));
            groups.extend(after);
            groups
        }
    };
    <[u16; 8]>::try_from(groups).ok().map(Ipv6Addr::from)
}

/// The possible forms of the last group.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Tail {
    IsGroup,
    MayBeIpv4,
}

fn parse_groups(text: &str, tail: Tail) -> Option<Vec<u16>> {
    let mut groups = Vec::new();
    if text.is_empty() {
        return Some(groups);
    }
    let mut parts = text.split(':').peekable();
    while let Some(part) = parts.next() {
        let is_last = parts.peek().is_none();
        if is_last && tail == Tail::MayBeIpv4 && part.split('.').count() == 4 {
            let [a, b, c, d] = parse_ipv4(part)?.octets();
            groups.extend([u16::from_be_bytes([a, b]), u16::from_be_bytes([c, d])]);
        } else {
            groups.push(parse_group(part)?);
        }
    }
    Some(groups)
}

/// Reads a group, which may have more leading zeros than RFC 4291 allows.
fn parse_group(text: &str) -> Option<u16> {
    let only_digits = text.bytes().all(|byte| byte.is_ascii_hexdigit());
    only_digits
        .then(|| u16::from_str_radix(text, 16).ok())
        .flatten()
}

/// Reads an IPv4 literal as Java does: one to four decimal numbers, the last of
/// which fills the remaining bytes (`127.1`, `2130706433`).
fn parse_ipv4(text: &str) -> Option<Ipv4Addr> {
    // The first character rules out most host names cheaply.
    if text.len() > MAX_IPV4_LENGTH || !text.starts_with(|first: char| first.is_ascii_digit()) {
        return None;
    }
    let numbers: Vec<u64> = text.split('.').map(parse_digits).collect::<Option<_>>()?;
    let (last, leading) = numbers.split_last()?;
    if leading.len() > 3 {
        return None;
    }
    let mut bytes = u32::try_from(*last).ok()?.to_be_bytes();
    for (byte, number) in bytes.iter_mut().zip(leading) {
        // The last number must not reach into the bytes of the other numbers.
        if *byte != 0 {
            return None;
        }
        *byte = u8::try_from(*number).ok()?;
    }
    Some(Ipv4Addr::from(bytes))
}

/// Prints all eight groups without leading zeros, as Java does.
fn format_uncompressed(address: &Ipv6Addr) -> String {
    address
        .segments()
        .map(|group| format!("{group:x}"))
        .join(":")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One row per host: the host, a tab, and the result of
    /// `new InetSocketAddress(host, 5).getHostString()` on Java 17.
    const JAVA: &str = include_str!(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../tests/data/hosts/java17.tsv"
    ));

    #[test]
    fn a_host_is_recorded_as_java_prints_it() {
        let mut rows = 0;
        for (host, recorded) in JAVA.lines().map(|row| row.split_once('\t').unwrap()) {
            assert_eq!(recorded_host(host), recorded, "{host:?}");
            rows += 1;
        }
        assert_eq!(rows, 170);
    }

    /// Java's result depends on the machine. It equals the result here if an
    /// interface of that name has an address of the same scope. Otherwise, Java
    /// returns the text unchanged.
    #[test]
    fn a_named_scope_is_kept_after_a_full_address() {
        for (host, recorded) in [
            ("fe80::1%lo", "fe80:0:0:0:0:0:0:1%lo"),
            ("[FE80::1%eth9]", "fe80:0:0:0:0:0:0:1%eth9"),
            ("fe80::1%+1", "fe80:0:0:0:0:0:0:1%+1"),
            ("::1%a%b", "0:0:0:0:0:0:0:1%a%b"),
            ("fe80::1%2147483648", "fe80:0:0:0:0:0:0:1%2147483648"),
        ] {
            assert_eq!(recorded_host(host), recorded, "{host:?}");
        }
    }

    /// Java's `IPAddressUtil.textToNumericFormatV4` refuses a fourth dot.
    #[test]
    fn five_numbers_are_no_address() {
        assert_eq!(recorded_host("1.2.3.4.0"), "1.2.3.4.0");
    }
}
