//! The findings of the check of a cluster, with their codes and messages.

use alloc::string::String;

use crate::Code;
use crate::config::address::Address;
use crate::config::internal_topics::Replication;
use crate::config::keys::VOTERS;
use crate::config::listeners::{Listener, Protocol};
pub(super) use crate::config::origin::Place;
use crate::config::refusal::Refusal;
use crate::format::{FormatError, Note};
use crate::ids::NodeId;
use crate::shown::{Shown, counted};

/// A problem, and the line to change.
#[derive(Debug)]
pub(super) struct Found {
    pub(super) place: Place,
    pub(super) problem: Problem,
}

/// A fault or a note. `other` is the line of another file that the problem involves.
#[derive(Debug, derive_more::Display)]
pub(super) enum Problem {
    /// The file has a fault or a note by itself.
    #[display("{}", _0.text)]
    Refused(Refusal),
    /// A format of the node's directories would be refused.
    #[display("{_0}")]
    FormatRefused(FormatError),
    /// A format of the node's directories would print a note.
    #[display("{_0}")]
    FormatNote(Note),
    #[display("{other} has node id {id} too. Give each node a different id.")]
    NodeIdRepeated { id: NodeId, other: Place },
    #[display("{VOTERS} differs from {other}. Give all nodes the same list.")]
    VoterSetsDiffer { other: Place },
    #[display(
        "this controller has a dynamic quorum, but {other} has a static one. These nodes would not \
         form one quorum."
    )]
    QuorumModesMixed { other: Place },
    #[display(
        "voter {id} has the address {}:{} of another voter.",
        Shown(&address.host),
        address.port
    )]
    VoterAddressRepeated { id: i32, address: Address },
    #[display("{VOTERS} names node {id}, but no file or service is this controller.")]
    VoterWithoutNode { id: i32 },
    #[display(
        "the listener {} has port {}, but {other} has port {listed_port} for node {id}.",
        Shown(&listener.name),
        listener.port
    )]
    VoterPortDiffers {
        id: i32,
        listener: Listener,
        listed_port: u16,
        other: Place,
    },
    #[display(
        "the controller listener name is {}, which {other} lacks. Give all nodes the same listener \
         name.",
        Shown(name)
    )]
    ControllerListenerMissing { name: String, other: Place },
    #[display(
        "the listener between brokers is {}, which {other} lacks.",
        Shown(name)
    )]
    InterBrokerListenerMissing { name: String, other: Place },
    #[display(
        "{key} has the host {}, which is another machine on each node, but {other} has {}. Give a \
         host that all nodes can resolve.",
        Shown(host),
        Shown(other_host)
    )]
    LocalhostAmongHosts {
        key: &'static str,
        host: String,
        other_host: String,
        other: Place,
    },
    #[display(
        "{key} has the host {}, which is this container itself for each of the nodes. Give the name \
         of a service.",
        Shown(host)
    )]
    LocalhostInContainer { key: &'static str, host: String },
    #[display("{_0} These nodes cannot talk to each other. Give all nodes the same protocol.")]
    Protocols(Protocols),
    #[display("{_0} A client of this listener reaches only some of the brokers.")]
    ProtocolsForClients(Protocols),
    #[display(
        "the listener {} advertises {}:{}, as {other} does, so only one of the nodes is reached. \
         Give each node its own address.",
        Shown(&listener.name),
        Shown(&listener.host),
        listener.port
    )]
    AddressTwice { listener: Listener, other: Place },
    #[display(
        "the listener {} advertises {}:{}, as {other} does. A client of this listener reaches only \
         one of the brokers.",
        Shown(&listener.name),
        Shown(&listener.host),
        listener.port
    )]
    LocalAddressTwice { listener: Listener, other: Place },
    #[display(
        "{} is {}{}, so {} do not work with the {} seen here. Lower it, unless the cluster has more.",
        replication.key,
        replication.replicas,
        if replication.is_default { " by default" } else { "" },
        replication.users,
        counted(*count, "broker", "brokers")
    )]
    TooFewBrokers {
        replication: Replication,
        count: usize,
    },
}

/// The protocols that two nodes have for one listener.
#[derive(Debug, derive_more::Display)]
#[display(
    "the listener {} has the protocol {own}, but {other} has {others}.",
    Shown(name)
)]
pub(super) struct Protocols {
    pub(super) name: String,
    pub(super) own: Protocol,
    pub(super) others: Protocol,
    pub(super) other: Place,
}

impl Problem {
    pub(super) fn code(&self) -> Code {
        match self {
            Self::Refused(refusal) => refusal.code,
            Self::FormatRefused(error) => error.code(),
            Self::FormatNote(note) => note.code(),
            Self::NodeIdRepeated { .. } => Code::NodeIdRepeated,
            Self::VoterSetsDiffer { .. } => Code::VoterSetsDiffer,
            Self::QuorumModesMixed { .. } => Code::QuorumModesMixed,
            Self::VoterAddressRepeated { .. } => Code::VoterAddressRepeated,
            Self::VoterWithoutNode { .. } => Code::VoterWithoutNode,
            Self::VoterPortDiffers { .. } => Code::ListenerMismatch,
            Self::ControllerListenerMissing { .. } | Self::InterBrokerListenerMissing { .. } => {
                Code::ListenerNamesDiffer
            }
            Self::LocalhostAmongHosts { .. } | Self::LocalhostInContainer { .. } => {
                Code::LocalhostAmongHosts
            }
            Self::Protocols(_) => Code::ListenerProtocolsDiffer,
            Self::AddressTwice { .. } => Code::AddressAdvertisedTwice,
            Self::ProtocolsForClients(_) | Self::LocalAddressTwice { .. } => {
                Code::ClientsMissBrokers
            }
            Self::TooFewBrokers { .. } => Code::TooFewBrokers,
        }
    }
}
