//! Hosts and ports, as Kafka's `Utils.getHost` and `Utils.getPort` find them.

use alloc::string::String;
use core::str::FromStr;

use crate::voters::reach::Destination;

/// A host and a port. Kafka parses the port of a listener as an `int`, and checks its range later.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Address<Port = u16> {
    /// The name or the IP address, without brackets.
    pub(super) host: String,
    pub(super) port: Port,
}

impl Address {
    pub(super) fn destination(&self) -> Destination {
        Destination::new(&self.host, self.port)
    }
}

impl<Port: FromStr> Address<Port> {
    /// Parses `[HOST]:PORT` or `HOST:PORT`, with the characters that Kafka allows in a host.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let (host, port) = text.rsplit_once(':')?;
        let host = host.strip_prefix('[').unwrap_or(host);
        let host = host.strip_suffix(']').unwrap_or(host);
        let is_allowed =
            |character: char| character.is_ascii_alphanumeric() || "-%._:".contains(character);
        // Rust's numbers may begin with a plus sign, but Kafka's pattern has none.
        if !host.chars().all(is_allowed) || port.starts_with('+') {
            return None;
        }
        Some(Self {
            host: host.into(),
            port: port.parse().ok()?,
        })
    }

    /// Parses an address that may have a protocol before it.
    pub(super) fn parse_after_protocol(text: &str) -> Option<Self> {
        Self::parse(text.split_once("://").map_or(text, |(_, address)| address))
    }
}
