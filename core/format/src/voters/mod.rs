//! The voters of a dynamic quorum (KIP-853), as given on the command line and as stored in records.

mod addresses;
mod host;
mod initial_controllers;
mod listener;
mod listener_name;
#[doc(hidden)]
pub mod reachability;
mod voter_set;

pub use addresses::{Addresses, AddressesError};
pub use host::recorded_host;
pub use initial_controllers::{InitialController, VoterError, parse_initial_controllers};
pub(crate) use initial_controllers::{first_malformed_voter, given_hosts};
pub use listener::{ControllerListener, ControllerListenerError};
pub use listener_name::{ListenerName, ListenerNameError};
pub(crate) use reachability::{is_own_machine, is_valid_host};
pub use voter_set::{Endpoint, Voter, VoterSet, VoterSetError};
