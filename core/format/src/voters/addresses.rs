//! Parses a list of voter addresses without directory ids.

use alloc::collections::BTreeMap;
use alloc::string::String;
use core::fmt;
use core::str::FromStr;

use super::listener::{ControllerListener, ControllerListenerError};
use super::listener_name::ListenerName;
use crate::java::number::parse_digits;
use crate::shown::Shown;

/// The address of each voter. Its text is `ID@HOST:PORT,…`, as in `controller.quorum.voters`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Addresses(#[doc(hidden)] pub BTreeMap<i32, ControllerListener>);

/// An error in the text form of [`Addresses`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AddressesError {
    /// An item does not begin with a node id and `@`.
    #[error("'{}' is not ID@HOST:PORT.", Shown(.0))]
    NoNodeId(String),
    /// The part after the `@` is not a valid `HOST:PORT`.
    #[error(transparent)]
    Address(#[from] ControllerListenerError),
    /// This node has two addresses.
    #[error("Node id {0} was specified more than once.")]
    RepeatedNodeId(i32),
    /// This node has the same address as another voter.
    #[error("Node {0} has the address of another voter.")]
    RepeatedAddress(i32),
}

impl fmt::Display for Addresses {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut separator = "";
        for (node_id, address) in &self.0 {
            let endpoint = address.endpoint(&ListenerName::default());
            write!(f, "{separator}{node_id}@{endpoint}")?;
            separator = ",";
        }
        Ok(())
    }
}

impl FromStr for Addresses {
    type Err = AddressesError;

    fn from_str(text: &str) -> Result<Self, AddressesError> {
        let mut addresses = BTreeMap::new();
        for item in text.split(',').map(str::trim) {
            let parts = item.split_once('@');
            let (node_id, address) = parts
                .and_then(|(id, address)| Some((parse_digits::<i32>(id)?, address)))
                .ok_or_else(|| AddressesError::NoNodeId(item.into()))?;
            let address = ControllerListener::parse(address)?;
            if addresses.contains_key(&node_id) {
                return Err(AddressesError::RepeatedNodeId(node_id));
            }
            if addresses.values().any(|other| *other == address) {
                return Err(AddressesError::RepeatedAddress(node_id));
            }
            addresses.insert(node_id, address);
        }
        Ok(Self(addresses))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn takes_one_address_for_each_voter() {
        let parse = |text: &str| text.parse::<Addresses>().map(|all| all.0.len());
        assert_eq!(parse("1@a:1, 2@[::1]:1"), Ok(2));
        assert_eq!(parse("1@a:1,1@b:1"), Err(AddressesError::RepeatedNodeId(1)));
        assert_eq!(
            parse("1@a:1,2@a:1"),
            Err(AddressesError::RepeatedAddress(2))
        );
        for wrong in ["", "a:1", "-1@a:1", "1@a", "1@a:1,", "1@$(a):1"] {
            assert!(parse(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn prints_the_text_that_it_parses() {
        let text = "1@a:9093,2@b:9094";
        assert_eq!(
            alloc::format!("{}", text.parse::<Addresses>().unwrap()),
            text
        );
    }
}
