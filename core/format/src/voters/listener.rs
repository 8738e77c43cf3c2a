//! Parses `--controller-listener`, the address of this node's controller listener.

use alloc::borrow::ToOwned as _;
use alloc::format;
use alloc::string::String;
use core::str::FromStr;

use super::listener_name::ListenerName;
use super::reachability::{is_ip_literal, is_wildcard};
use super::voter_set::Endpoint;
use crate::java::number::parse_digits;
use crate::shown::Shown;

/// The value of `--controller-listener`: the host at which the other voters
/// reach this node, and its port, 1 to 65535.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ControllerListener {
    host: String,
    port: u16,
}

/// The reason why a text is not `HOST:PORT`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ControllerListenerError {
    /// There is no colon before the port.
    #[error("Controller listener '{}' has no port: use HOST:PORT or [IPv6]:PORT.", Shown(.text))]
    NoPort {
        /// The whole text.
        text: String,
    },
    /// A listener name comes before the host, as in Kafka's `listeners`.
    #[error(
        "Controller listener '{}' begins with a listener name: omit the name and '://'.",
        Shown(.text)
    )]
    ListenerName {
        /// The whole text.
        text: String,
    },
    /// There is more than one colon, and there are no brackets.
    #[error(
        "Controller listener '{}' has more than one colon: put an IPv6 address in brackets, as \
         in [::1]:9093.",
        Shown(.text)
    )]
    NoBrackets {
        /// The whole text.
        text: String,
    },
    /// There is a left bracket, but no right bracket with a colon directly after it.
    #[error(
        "Controller listener '{}' is not [IPv6]:PORT: expected ']:' before the port.",
        Shown(.text)
    )]
    BracketNotClosed {
        /// The whole text.
        text: String,
    },
    /// The text in brackets is not an IPv6 address.
    #[error(
        "'{}' is not an IPv6 address: only an IPv6 address can be in brackets.",
        Shown(.host)
    )]
    NotIpv6 {
        /// The text in brackets.
        host: String,
    },
    /// The host contains a character that is not allowed.
    #[error(
        "Invalid host '{}' in the controller listener: use only letters, digits and -._%.",
        Shown(.host)
    )]
    InvalidHost {
        /// The host.
        host: String,
    },
    /// The port is not a number from 1 to 65535.
    #[error(
        "Invalid port '{}' in the controller listener: use a number from 1 to 65535.",
        Shown(.port)
    )]
    InvalidPort {
        /// The port as it was given.
        port: String,
    },
}

impl ControllerListener {
    /// Creates the address as [`parse`](Self::parse) does. An IPv6 address needs no brackets.
    ///
    /// # Errors
    ///
    /// [`ControllerListenerError`], if the host is invalid or the port is 0.
    pub fn new(host: &str, port: u16) -> Result<Self, ControllerListenerError> {
        if host.contains(':') && !host.starts_with('[') {
            Self::parse(&format!("[{host}]:{port}"))
        } else {
            Self::parse(&format!("{host}:{port}"))
        }
    }

    /// Parses `HOST:PORT` or `[IPv6]:PORT`.
    ///
    /// An empty host or a wildcard address becomes `localhost`, as with Kafka's `--standalone`.
    /// Other nodes then cannot reach this node.
    ///
    /// # Errors
    ///
    /// [`ControllerListenerError`]. A host may only have the characters that
    /// Kafka allows in `listeners`.
    pub fn parse(text: &str) -> Result<Self, ControllerListenerError> {
        let (host, port) = match text.strip_prefix('[') {
            Some(bracketed) => split_bracketed(text, bracketed)?,
            None => split_plain(text)?,
        };
        let host = if is_wildcard(host) { "localhost" } else { host };
        match parse_digits(port) {
            Some(port @ 1..) => Ok(Self {
                host: host.to_owned(),
                port,
            }),
            _ => Err(ControllerListenerError::InvalidPort { port: port.into() }),
        }
    }

    /// Returns the endpoint that is recorded for this node.
    pub fn endpoint(&self, listener: &ListenerName) -> Endpoint {
        Endpoint::new(listener, &self.host, self.port)
    }

    /// Returns the host, without brackets.
    pub fn host(&self) -> &str {
        &self.host
    }

    /// Returns the port, 1 to 65535.
    pub const fn port(&self) -> u16 {
        self.port
    }
}

impl FromStr for ControllerListener {
    type Err = ControllerListenerError;

    /// Parses a text as [`parse`](Self::parse) does.
    fn from_str(text: &str) -> Result<Self, ControllerListenerError> {
        Self::parse(text)
    }
}

fn split_plain(text: &str) -> Result<(&str, &str), ControllerListenerError> {
    if text.contains("://") {
        return Err(ControllerListenerError::ListenerName { text: text.into() });
    }
    let Some((host, port)) = text.split_once(':') else {
        return Err(ControllerListenerError::NoPort { text: text.into() });
    };
    if port.contains(':') {
        return Err(ControllerListenerError::NoBrackets { text: text.into() });
    }
    if host
        .bytes()
        .all(|byte| byte.is_ascii_alphanumeric() || b"-._%".contains(&byte))
    {
        Ok((host, port))
    } else {
        Err(ControllerListenerError::InvalidHost { host: host.into() })
    }
}

fn split_bracketed<'a>(
    text: &str,
    bracketed: &'a str,
) -> Result<(&'a str, &'a str), ControllerListenerError> {
    let Some((host, port)) = bracketed.split_once("]:") else {
        return Err(ControllerListenerError::BracketNotClosed { text: text.into() });
    };
    if host.contains(':') && is_ip_literal(host) {
        Ok((host, port))
    } else {
        Err(ControllerListenerError::NotIpv6 { host: host.into() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString as _;

    #[test]
    fn a_host_and_a_port_are_read() {
        let name = ListenerName::parse("controller").unwrap();
        for (text, host, port, recorded) in [
            ("c1.example:9093", "c1.example", 9093, "c1.example"),
            ("C1_x-y:1", "C1_x-y", 1, "C1_x-y"),
            ("10.0.0.1:65535", "10.0.0.1", 65535, "10.0.0.1"),
            ("127.1:09093", "127.1", 9093, "127.0.0.1"),
            ("[::1]:9093", "::1", 9093, "0:0:0:0:0:0:0:1"),
            (
                "[fe80::1%eth0]:9093",
                "fe80::1%eth0",
                9093,
                "fe80:0:0:0:0:0:0:1%eth0",
            ),
            ("[::ffff:1.2.3.4]:9093", "::ffff:1.2.3.4", 9093, "1.2.3.4"),
            (":9093", "localhost", 9093, "localhost"),
            ("0.0.0.0:9093", "localhost", 9093, "localhost"),
            ("[::]:9093", "localhost", 9093, "localhost"),
            ("[0:0::0]:9093", "localhost", 9093, "localhost"),
        ] {
            let listener = ControllerListener::parse(text).expect(text);
            assert_eq!((listener.host(), listener.port()), (host, port), "{text}");
            let endpoint = listener.endpoint(&name);
            assert_eq!(
                (endpoint.host.as_str(), endpoint.port),
                (recorded, port),
                "{text}"
            );
            assert_eq!(endpoint.listener, "CONTROLLER");
        }
    }

    #[test]
    fn each_error_has_its_message() {
        for (text, message) in [
            (
                "",
                "Controller listener '' has no port: use HOST:PORT or [IPv6]:PORT.",
            ),
            (
                "c1",
                "Controller listener 'c1' has no port: use HOST:PORT or [IPv6]:PORT.",
            ),
            (
                "CONTROLLER://c1:9093",
                "Controller listener 'CONTROLLER://c1:9093' begins with a listener name: omit the \
                 name and '://'.",
            ),
            (
                "::1:9093",
                "Controller listener '::1:9093' has more than one colon: put an IPv6 address in \
                 brackets, as in [::1]:9093.",
            ),
            (
                "[::1:9093",
                "Controller listener '[::1:9093' is not [IPv6]:PORT: expected ']:' before the \
                 port.",
            ),
            (
                "[::1]9093",
                "Controller listener '[::1]9093' is not [IPv6]:PORT: expected ']:' before the \
                 port.",
            ),
            (
                "[c1]:9093",
                "'c1' is not an IPv6 address: only an IPv6 address can be in brackets.",
            ),
            (
                "c\n1:9093",
                "Invalid host 'c\\n1' in the controller listener: use only letters, digits and \
                 -._%.",
            ),
            (
                "c1:0",
                "Invalid port '0' in the controller listener: use a number from 1 to 65535.",
            ),
        ] {
            assert_eq!(
                ControllerListener::parse(text).unwrap_err().to_string(),
                message,
                "{text}"
            );
        }
    }

    #[test]
    fn refuses_invalid_hosts() {
        for host in [
            "a b", " a", "a/b", "a\\b", "a\0", "a@b", "a,b", "a]", "http//x", "\u{e9}",
        ] {
            assert_eq!(
                ControllerListener::parse(&(host.to_owned() + ":9093")),
                Err(ControllerListenerError::InvalidHost {
                    host: host.to_owned()
                })
            );
        }
        for host in [
            "",
            "127.0.0.1",
            "::1%",
            "::1%a b",
            "::g",
            "[::1]",
            "1::2::3",
        ] {
            assert_eq!(
                ControllerListener::parse(&alloc::format!("[{host}]:9093")),
                Err(ControllerListenerError::NotIpv6 {
                    host: host.to_owned()
                }),
                "{host}"
            );
        }
    }

    #[test]
    fn refuses_invalid_ports() {
        for port in [
            "",
            "0",
            "65536",
            "+1",
            "-1",
            " 1",
            "1 ",
            "x",
            "99999999999999999999",
            "\u{661}",
        ] {
            for address in ["c1:", "[::1]:"] {
                let found = ControllerListener::parse(&(address.to_owned() + port));
                assert_eq!(
                    found,
                    Err(ControllerListenerError::InvalidPort {
                        port: port.to_owned()
                    })
                );
            }
        }
    }
}
