//! Parses `--initial-controllers` with the grammar of Kafka's `DynamicVoters` and `DynamicVoter`
//! (KIP-853).

use alloc::string::String;
use alloc::vec::Vec;

use super::listener_name::ListenerName;
use super::voter_set::{Endpoint, Voter, VoterSet, VoterSetError};
use crate::Code;
use crate::ids::{DirectoryId, NodeId, Uuid, UuidError};
use crate::java::number::parse_i32;
use crate::java::text as java_text;

/// A controller that is a voter from the start: one item of `--initial-controllers`.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct InitialController {
    /// The controller's node id.
    pub node_id: NodeId,
    /// The host name or IP address of its controller listener. An IPv6 address needs no brackets.
    pub host: String,
    /// The port of that listener.
    pub port: u16,
    /// The id of its metadata log directory.
    pub directory_id: DirectoryId,
}

impl InitialController {
    /// Creates a controller. [`DirectoryId::generate`] gives a new directory id.
    pub fn new(
        node_id: NodeId,
        host: impl Into<String>,
        port: u16,
        directory_id: DirectoryId,
    ) -> Self {
        Self {
            node_id,
            host: host.into(),
            port,
            directory_id,
        }
    }

    /// Returns the voter that is recorded for this controller.
    pub(crate) fn voter(&self, listener: &ListenerName) -> Voter {
        let endpoint = Endpoint::new(listener, &self.host, self.port);
        Voter::new(self.node_id.get(), self.directory_id.0, endpoint)
    }
}

/// The reason why a text is not a voter set. The messages are Kafka's, except for
/// [`VoterSetError::ReservedDirectoryId`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum VoterError {
    /// There is no `@` after the node id.
    #[error("No @ found in dynamic voter string.")]
    NoAt,
    /// There is nothing before the `@`.
    #[error("Invalid @ at beginning of dynamic voter string.")]
    AtAtBeginning,
    /// The node id is not a 32-bit number.
    #[error("Failed to parse node id in dynamic voter string.")]
    NodeIdNotANumber,
    /// The node id is below 0.
    #[error("Invalid negative node id {node_id} in dynamic voter string.")]
    NegativeNodeId {
        /// The node id.
        node_id: i32,
    },
    /// There is nothing after the `@`.
    #[error("No hostname found after node id.")]
    NoHost,
    /// The host begins with a bracket that is never closed.
    #[error("Hostname began with left bracket, but no right bracket was found.")]
    NoRightBracket,
    /// There is no colon after the host.
    #[error("No colon following hostname could be found.")]
    NoColonAfterHost,
    /// There is no colon directly after the right bracket.
    #[error("Port section must start with a colon.")]
    TextAfterBracket,
    /// There is no colon after the port.
    #[error("No colon following port could be found.")]
    NoColonAfterPort,
    /// The port is not a 32-bit number.
    #[error("Failed to parse port in dynamic voter string.")]
    PortNotANumber,
    /// The port is not from 0 to 65535.
    #[error("Invalid port {port} in dynamic voter string.")]
    InvalidPort {
        /// The port.
        port: i32,
    },
    /// The directory id is malformed.
    #[error("Failed to parse directory ID in dynamic voter string.")]
    DirectoryId {
        /// The reason why the directory id does not have Kafka's form.
        #[source]
        cause: UuidError,
    },
    /// Each voter is valid, but together they are not a voter set.
    #[error(transparent)]
    Set(#[from] VoterSetError),
}

impl VoterError {
    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        match self {
            Self::Set(error) => error.code(),
            _ => Code::InvalidVoter,
        }
    }
}

/// Parses a comma-separated list of voters. Each voter is `id@host:port:directory-id` or
/// `id@[host]:port:directory-id`. The endpoints of all voters get the name `listener`.
///
/// Like Kafka, this function accepts an empty host (which is `localhost`) and port 0. A
/// number may have a sign or leading zeros, and the list may have empty items. Unlike
/// Kafka, the function also accepts a directory id in the hyphenated form.
///
/// # Errors
///
/// [`VoterError`] for the first malformed voter, or else for the whole set.
///
/// ```
/// use krabka_format_formatter::internal::voters::{VoterError, parse_initial_controllers};
/// use krabka_format_formatter::voters::ListenerName;
///
/// let listener = ListenerName::default();
/// let text = "1@one:9093:AQIDBAUGBwgJCgsMDQ4PEA,2@[::1]:9093:ERITFBUWFxgZGhscHR4fIA";
/// let voters = parse_initial_controllers(text, &listener)?;
/// assert_eq!(voters.iter().count(), 2);
/// assert_eq!(voters.get(1).map(|voter| voter.endpoint.port), Some(9093));
/// assert_eq!(parse_initial_controllers("1", &listener), Err(VoterError::NoAt));
/// # Ok::<(), VoterError>(())
/// ```
pub fn parse_initial_controllers(
    text: &str,
    listener: &ListenerName,
) -> Result<VoterSet, VoterError> {
    let voters: Result<Vec<Voter>, VoterError> = items(text)
        .map(|item| parse_voter(item, listener))
        .collect();
    Ok(VoterSet::new(voters?)?)
}

/// Finds the first malformed voter in a refused list. Returns `None` if each voter is
/// valid, but together they are not a voter set.
pub(crate) fn first_malformed_voter<'a>(text: &'a str, listener: &ListenerName) -> Option<&'a str> {
    items(text).find(|item| parse_voter(item, listener).is_err())
}

/// Returns the hosts of a list as they are spelled. A parsed voter has only the recorded host.
pub(crate) fn given_hosts(text: &str) -> impl Iterator<Item = &str> {
    items(text).filter_map(|item| Some(split_host(item.split_once('@')?.1).ok()?.0))
}

/// Splits a list into the texts of its voters.
fn items(text: &str) -> impl Iterator<Item = &str> {
    java_text::trim(text)
        .split(',')
        .filter(|item| !item.is_empty())
        .map(java_text::trim)
}

fn parse_voter(text: &str, listener: &ListenerName) -> Result<Voter, VoterError> {
    let (node_id, address) = text.split_once('@').ok_or(VoterError::NoAt)?;
    let node_id = parse_node_id(node_id)?;
    let (host, after_host) = split_host(address)?;
    let after_colon = after_host
        .strip_prefix(':')
        .ok_or(VoterError::TextAfterBracket)?;
    let (port, directory_id) = after_colon
        .split_once(':')
        .ok_or(VoterError::NoColonAfterPort)?;
    let port = parse_port(port)?;
    let directory_id = parse_directory_id(directory_id)?;
    Ok(Voter {
        node_id,
        directory_id,
        endpoint: Endpoint::new(listener, host, port),
    })
}

fn parse_node_id(text: &str) -> Result<i32, VoterError> {
    if text.is_empty() {
        return Err(VoterError::AtAtBeginning);
    }
    match parse_i32(text) {
        Some(node_id @ 0..) => Ok(node_id),
        Some(node_id) => Err(VoterError::NegativeNodeId { node_id }),
        None => Err(VoterError::NodeIdNotANumber),
    }
}

/// Splits the host, without its brackets, from the text after it.
fn split_host(text: &str) -> Result<(&str, &str), VoterError> {
    if text.is_empty() {
        return Err(VoterError::NoHost);
    }
    match text.strip_prefix('[') {
        Some(bracketed) => bracketed.split_once(']').ok_or(VoterError::NoRightBracket),
        None => text
            .find(':')
            .and_then(|end| text.split_at_checked(end))
            .ok_or(VoterError::NoColonAfterHost),
    }
}

fn parse_port(text: &str) -> Result<u16, VoterError> {
    let port = parse_i32(text).ok_or(VoterError::PortNotANumber)?;
    u16::try_from(port).map_err(|_| VoterError::InvalidPort { port })
}

fn parse_directory_id(text: &str) -> Result<Uuid, VoterError> {
    Uuid::parse(text)
        .or_else(|cause| Uuid::parse_hyphenated(text).ok_or(VoterError::DirectoryId { cause }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::format;
    use alloc::string::{String, ToString as _};
    use core::error::Error as _;

    const ID: &str = "AQIDBAUGBwgJCgsMDQ4PEA";

    fn parse(text: &str) -> Result<VoterSet, VoterError> {
        parse_initial_controllers(text, &ListenerName::parse("controller").unwrap())
    }

    /// Returns each voter as `id@host:port:directory-id`.
    fn shown(set: &VoterSet) -> Vec<String> {
        set.iter()
            .map(
                |Voter {
                     node_id,
                     directory_id,
                     endpoint,
                 }| {
                    assert_eq!(endpoint.listener, "CONTROLLER");
                    format!(
                        "{node_id}@{}:{}:{directory_id}",
                        endpoint.host, endpoint.port
                    )
                },
            )
            .collect()
    }

    #[test]
    fn accepts_the_forms_that_kafka_accepts() {
        for (voter, expected) in [
            ("3@c3.example:9093", "3@c3.example:9093"),
            ("+3@c3:9093", "3@c3:9093"),
            ("03@C3:09093", "3@C3:9093"),
            ("2147483647@c:65535", "2147483647@c:65535"),
            ("3@c3:0", "3@c3:0"),
            ("3@c3:+1", "3@c3:1"),
            ("3@:9093", "3@localhost:9093"),
            ("3@[]:9093", "3@localhost:9093"),
            ("3@[::1]:9093", "3@0:0:0:0:0:0:0:1:9093"),
            ("3@[c3]:9093", "3@c3:9093"),
            ("3@127.1:9093", "3@127.0.0.1:9093"),
            ("3@a@b:9093", "3@a@b:9093"),
            ("3@c 3:9093", "3@c 3:9093"),
        ] {
            assert_eq!(
                shown(&parse(&format!("{voter}:{ID}")).expect(voter)),
                [format!("{expected}:{ID}")]
            );
        }
    }

    #[test]
    fn a_directory_id_is_read_in_either_form() {
        for id in [
            "AQIDBAUGBwgJCgsMDQ4PEA",
            "AQIDBAUGBwgJCgsMDQ4PEA==",
            "AQIDBAUGBwgJCgsMDQ4PEB",
            "01020304-0506-0708-090a-0b0c0d0e0f10",
            "01020304-0506-0708-090A-0B0C0D0E0F10",
        ] {
            assert_eq!(
                shown(&parse(&format!("3@c:1:{id}")).expect(id)),
                [format!("3@c:1:{ID}")]
            );
        }
    }

    #[test]
    fn voters_are_separated_by_commas() {
        let [a, b] = [format!("2@a:1:{ID}"), format!("1@b:1:{ID}")];
        for text in [
            format!("{a},{b}"),
            format!(" {a} ,\t{b}\n"),
            format!(",,{a},,{b},,"),
            format!("\0{a},{b}, "),
        ] {
            assert_eq!(
                shown(&parse(&text).expect(&text)),
                [b.clone(), a.clone()],
                "{text:?}"
            );
        }
    }

    /// Kafka checks from left to right, and reports only the first error.
    #[test]
    fn the_leftmost_error_is_reported() {
        for (text, message) in [
            ("3", "No @ found in dynamic voter string."),
            ("[:", "No @ found in dynamic voter string."),
            ("@", "Invalid @ at beginning of dynamic voter string."),
            ("x@", "Failed to parse node id in dynamic voter string."),
            ("3 @", "Failed to parse node id in dynamic voter string."),
            (
                "2147483648@",
                "Failed to parse node id in dynamic voter string.",
            ),
            (
                "-1@",
                "Invalid negative node id -1 in dynamic voter string.",
            ),
            ("3@", "No hostname found after node id."),
            (
                "3@[::1",
                "Hostname began with left bracket, but no right bracket was found.",
            ),
            ("3@c", "No colon following hostname could be found."),
            ("3@[::1]", "Port section must start with a colon."),
            ("3@[::1]x:x", "Port section must start with a colon."),
            ("3@c:", "No colon following port could be found."),
            ("3@c:x", "No colon following port could be found."),
            (
                "3@::1:9093:zz",
                "Failed to parse port in dynamic voter string.",
            ),
            ("3@c:x:zz", "Failed to parse port in dynamic voter string."),
            (
                "3@c:2147483648:zz",
                "Failed to parse port in dynamic voter string.",
            ),
            (
                "3@c:65536:zz",
                "Invalid port 65536 in dynamic voter string.",
            ),
            ("3@c:-1:zz", "Invalid port -1 in dynamic voter string."),
            (
                "3@c:1:",
                "Failed to parse directory ID in dynamic voter string.",
            ),
            (
                "3@c:1:zz",
                "Failed to parse directory ID in dynamic voter string.",
            ),
        ] {
            assert_eq!(parse(text).expect_err(text).to_string(), message, "{text}");
        }
    }

    #[test]
    fn the_cause_says_what_is_wrong_with_a_directory_id() {
        for (id, cause) in [
            (
                "zz",
                "Input string `zz` decoded as 1 bytes, which is not equal to the expected 16 bytes of \
                 a base64-encoded UUID",
            ),
            ("a:b", "Illegal base64 character 3a"),
            (
                "01020304-0506-0708-090a-0b0c0d0e0f1",
                "Input string with prefix `01020304-0506-0708-090a-` is too long to be decoded as a \
                 base64 UUID",
            ),
        ] {
            let error = parse(&format!("3@c:1:{id}")).unwrap_err();
            assert_eq!(error.source().unwrap().to_string(), cause);
        }
    }

    #[test]
    fn the_set_is_checked_after_all_voters() {
        let reserved = "AAAAAAAAAAAAAAAAAAAAAQ";
        for (text, message) in [
            (String::new(), "No voters given."),
            (" , ".into(), "No voters given."),
            (", ,".into(), "No @ found in dynamic voter string."),
            (",".into(), "No voters given."),
            (
                format!("3@a:1:{ID},3@b:1:{ID},4"),
                "No @ found in dynamic voter string.",
            ),
            (
                format!("3@a:1:{reserved},4@b:1:{ID},+4@b:1:{ID}"),
                "Node id 4 was specified more than once.",
            ),
            (
                format!("3@a:1:{reserved}"),
                "Voter 3 has the reserved directory ID AAAAAAAAAAAAAAAAAAAAAQ, with which no node \
                 can start. Generate one with krabka-format random-uuid.",
            ),
        ] {
            assert_eq!(
                parse(&text).expect_err(&text).to_string(),
                message,
                "{text}"
            );
        }
    }
}
