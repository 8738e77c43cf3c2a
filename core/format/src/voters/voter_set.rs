//! The voter set of a dynamic quorum, and its validation.

use alloc::borrow::ToOwned as _;
use alloc::collections::BTreeMap;
use alloc::collections::btree_map::{self, Entry};
use alloc::string::String;
use core::fmt;

use derive_more::Display;
use serde::{Deserialize, Serialize};

use super::host::recorded_host;
use super::listener_name::ListenerName;
use crate::Code;
use crate::ids::Uuid;
use crate::shown::Shown;

/// A voter's listener.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Endpoint {
    /// The name of the controller listener, upper-cased.
    pub listener: String,
    /// The host as it is recorded: see [`recorded_host`].
    pub host: String,
    /// The port. It can be 0, because Kafka accepts port 0 in `--initial-controllers`.
    pub port: u16,
}

impl Endpoint {
    /// Creates an endpoint from a stored record, without normalising its host.
    pub const fn as_stored(listener: String, host: String, port: u16) -> Self {
        Self {
            listener,
            host,
            port,
        }
    }

    /// Creates the endpoint that Kafka records for a host and port.
    pub fn new(listener: &ListenerName, host: &str, port: u16) -> Self {
        Self {
            listener: listener.as_str().to_owned(),
            host: recorded_host(host),
            port,
        }
    }

    /// Returns the host and the port, for a comparison with another endpoint. The host is in lower
    /// case, since name resolution ignores case.
    pub fn address(&self) -> (String, u16) {
        (self.host.to_ascii_lowercase(), self.port)
    }
}

/// `HOST:PORT` or `[IPv6]:PORT`, as on the command line.
impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let host = Shown(&self.host);
        if self.host.contains(':') {
            write!(f, "[{host}]:{}", self.port)
        } else {
            write!(f, "{host}:{}", self.port)
        }
    }
}

/// A voter of the metadata quorum (KIP-853). It is displayed as in `--initial-controllers`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, Display)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
#[display("{node_id}@{endpoint}:{directory_id}")]
pub struct Voter {
    /// The node id, 0 to 2147483647.
    pub node_id: i32,
    /// The id of the node's metadata log directory.
    pub directory_id: Uuid,
    /// The node's listener.
    pub endpoint: Endpoint,
}

impl Voter {
    /// Creates a voter. [`VoterSet::new`] checks its directory id.
    pub const fn new(node_id: i32, directory_id: Uuid, endpoint: Endpoint) -> Self {
        Self {
            node_id,
            directory_id,
            endpoint,
        }
    }
}

/// One or more voters with different node ids, in ascending order of the node ids.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VoterSet(BTreeMap<i32, Voter>);

impl VoterSet {
    /// Creates the set of these voters.
    ///
    /// # Errors
    ///
    /// [`VoterSetError`] if there is no voter, a node id is repeated, or a directory id is
    /// reserved. A repeated node id is reported before a reserved directory id.
    pub fn new(voters: impl IntoIterator<Item = Voter>) -> Result<Self, VoterSetError> {
        let mut by_node_id = BTreeMap::new();
        for voter in voters {
            match by_node_id.entry(voter.node_id) {
                Entry::Vacant(entry) => entry.insert(voter),
                Entry::Occupied(_) => {
                    return Err(VoterSetError::RepeatedNodeId {
                        node_id: voter.node_id,
                    });
                }
            };
        }
        if by_node_id.is_empty() {
            return Err(VoterSetError::Empty);
        }
        match by_node_id
            .values()
            .find(|voter| voter.directory_id.is_reserved())
        {
            Some(&Voter {
                node_id,
                directory_id,
                ..
            }) => Err(VoterSetError::ReservedDirectoryId {
                node_id,
                directory_id,
            }),
            None => Ok(Self(by_node_id)),
        }
    }

    /// Creates the set of `--standalone`, in which the node is the only voter. The caller
    /// must have generated or checked the directory id of this voter.
    pub fn standalone(voter: Voter) -> Self {
        Self(BTreeMap::from([(voter.node_id, voter)]))
    }

    /// Returns the voter with this node id.
    pub fn get(&self, node_id: i32) -> Option<&Voter> {
        self.0.get(&node_id)
    }

    /// Lists the voters in ascending order of their node id.
    pub fn iter(&self) -> btree_map::Values<'_, i32, Voter> {
        self.0.values()
    }
}

impl<'a> IntoIterator for &'a VoterSet {
    type Item = &'a Voter;
    type IntoIter = btree_map::Values<'a, i32, Voter>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

/// The reason why voters are not a voter set. The first two messages are those of Kafka's
/// `DynamicVoters`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum VoterSetError {
    /// There is no voter.
    #[error("No voters given.")]
    Empty,
    /// Two voters have the same node id.
    #[error("Node id {node_id} was specified more than once.")]
    RepeatedNodeId {
        /// The node id.
        node_id: i32,
    },
    /// The directory id is reserved by KIP-858. Kafka's formatter accepts a reserved id,
    /// but then the node does not start.
    #[error(
        "Voter {node_id} has the reserved directory ID {directory_id}, with which no node can \
         start. Generate one with krabka-format random-uuid."
    )]
    ReservedDirectoryId {
        /// The node id.
        node_id: i32,
        /// The directory id.
        directory_id: Uuid,
    },
}

impl VoterSetError {
    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        match self {
            Self::Empty => Code::NoVoters,
            Self::RepeatedNodeId { .. } => Code::RepeatedVoter,
            Self::ReservedDirectoryId { .. } => Code::ReservedVoterDirectoryId,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString as _;
    use alloc::vec::Vec;

    fn voter(node_id: i32, last_byte: u8) -> Voter {
        let directory_id = Uuid::from_bytes(u128::from(last_byte).to_be_bytes());
        let listener = ListenerName::parse("controller").unwrap();
        Voter {
            node_id,
            directory_id,
            endpoint: Endpoint::new(&listener, "::1", 9093),
        }
    }

    #[test]
    fn voters_are_listed_in_ascending_node_id() {
        // Two voters may have the same directory id, as in Kafka.
        let set = VoterSet::new([voter(11, 200), voter(0, 200), voter(2, 100)]).unwrap();
        let node_ids: Vec<_> = set.iter().map(|voter| voter.node_id).collect();
        assert_eq!(node_ids, [0, 2, 11]);
        assert_eq!(set.get(2), Some(&voter(2, 100)));
        assert_eq!(set.get(1), None);
        assert_eq!(
            VoterSet::standalone(voter(7, 200)),
            VoterSet::new([voter(7, 200)]).unwrap()
        );
    }

    #[test]
    fn an_endpoint_is_recorded_as_kafka_does() {
        assert_eq!(
            voter(0, 200).endpoint,
            Endpoint {
                listener: "CONTROLLER".into(),
                host: "0:0:0:0:0:0:0:1".into(),
                port: 9093
            }
        );
    }

    #[test]
    fn refuses_invalid_voter_sets() {
        for (voters, message) in [
            (Vec::new(), "No voters given."),
            (
                // The repeated node id is reported before the reserved directory id.
                Vec::from([voter(3, 0), voter(4, 200), voter(3, 200)]),
                "Node id 3 was specified more than once.",
            ),
            (
                Vec::from([voter(5, 200), voter(4, 99)]),
                "Voter 4 has the reserved directory ID AAAAAAAAAAAAAAAAAAAAYw, with which no node \
                 can start. Generate one with krabka-format random-uuid.",
            ),
        ] {
            assert_eq!(VoterSet::new(voters).unwrap_err().to_string(), message);
        }
    }
}
