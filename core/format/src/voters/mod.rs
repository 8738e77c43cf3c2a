//! The voters of a dynamic quorum (KIP-853), as given on the command line and as stored in records.

pub(crate) mod addresses;
pub(crate) mod host;
pub(crate) mod initial_controllers;
pub(crate) mod krabka_syntax;
pub(crate) mod listener;
pub(crate) mod listener_name;
#[expect(missing_docs, reason = "the module is internal")]
pub(crate) mod reachability;
pub(crate) mod voter_set;

pub(crate) use host::recorded_host;
pub use initial_controllers::InitialController;
pub(crate) use initial_controllers::{VoterError, parse_initial_controllers};
pub(crate) use initial_controllers::{first_malformed_voter, given_hosts};
pub use listener::ControllerListener;
pub(crate) use listener::ControllerListenerError;
pub use listener_name::ListenerName;
pub(crate) use listener_name::ListenerNameError;
pub(crate) use reachability::{is_own_machine, is_valid_host};
pub(crate) use voter_set::{Endpoint, Voter, VoterSet};
