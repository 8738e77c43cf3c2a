//! The findings of the check of a cluster, with their codes and messages.

use alloc::string::String;

use crate::Code;
use crate::config::address::Address;
use crate::config::keys::VOTERS;
use crate::config::listeners::Listener;
pub(super) use crate::config::origin::Place;
use crate::config::refusal::Refusal;
use crate::format::{FormatError, Note};
use crate::ids::NodeId;
use crate::shown::Shown;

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
    #[display("{VOTERS} names node {id}, but no file is that of this controller.")]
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
        "{} is in a directory that the system empties. Set {key} to a path that lasts.",
        Shown(path)
    )]
    TemporaryLogDirectory { key: &'static str, path: String },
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
            Self::LocalhostAmongHosts { .. } => Code::LocalhostAmongHosts,
            Self::TemporaryLogDirectory { .. } => Code::TemporaryLogDirectory,
        }
    }
}
