//! The addresses and names that krabka's own formatter accepts.
//!
//! This program follows Kafka's stricter syntax in a first format. But krabka's formatter may have
//! formatted a node with such a value, and that node must still restart.

use alloc::collections::BTreeSet;

use crate::ids::{DirectoryId, InvalidDirectoryId, NodeId};

/// Returns whether krabka accepts a `HOST:PORT`. Its host is any text, so an IPv6 address needs no
/// brackets.
pub fn accepts_address(text: &str) -> bool {
    text.rsplit_once(':')
        .is_some_and(|(host, port)| !host.is_empty() && matches!(port.parse::<u16>(), Ok(1..)))
}

/// Returns whether krabka accepts a `--controller-listener-name`.
pub fn accepts_listener_name(text: &str) -> bool {
    !text.is_empty() && text.trim() == text
}

/// Returns whether krabka accepts an `--initial-controllers` on this node.
pub(crate) fn accepts_voters(list: &str, node_id: NodeId) -> bool {
    let voter_id = |voter: &str| {
        let (id, rest) = voter.split_once('@')?;
        let (address, directory_id) = rest.rsplit_once(':')?;
        let directory_id = DirectoryId::parse_given(directory_id);
        let is_valid = accepts_address(address)
            && matches!(directory_id, Ok(_) | Err(InvalidDirectoryId::Reserved(_)));
        id.parse::<i32>().ok().filter(|id| is_valid && *id >= 0)
    };
    let mut ids = BTreeSet::new();
    let mut voters = list.split(',').map(voter_id);
    voters.all(|id| id.is_some_and(|id| ids.insert(id))) && ids.contains(&node_id.get())
}
