//! The quorum mode of a node (KIP-853).

use alloc::string::String;

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::voters::{Endpoint, VoterSet};

/// The quorum mode, with the values that it records.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Quorum<Listener = Endpoint, Voters = VoterSet> {
    /// A static quorum, from the broker's configuration: kraft.version is 0. It has no flag.
    #[default]
    Static,
    /// `--standalone`: the node is the only voter, at this endpoint.
    Standalone(Listener),
    /// `--initial-controllers`: these are the first voters.
    InitialControllers(Voters),
    /// `--no-initial-controllers`: the node joins a quorum, whose first voters are not known.
    NoInitialControllers,
}

/// The quorum mode alone, as a flag chooses it and a report names it.
pub type QuorumMode = Quorum<(), ()>;

impl Quorum {
    pub(super) const fn mode(&self) -> QuorumMode {
        match self {
            Self::Static => Quorum::Static,
            Self::Standalone(_) => Quorum::Standalone(()),
            Self::InitialControllers(_) => Quorum::InitialControllers(()),
            Self::NoInitialControllers => Quorum::NoInitialControllers,
        }
    }
}

impl QuorumMode {
    const ALL: [Self; 4] = [
        Self::Static,
        Self::Standalone(()),
        Self::InitialControllers(()),
        Self::NoInitialControllers,
    ];

    const fn name(self) -> &'static str {
        match self {
            Self::Static => "static",
            Self::Standalone(()) => "standalone",
            Self::InitialControllers(()) => "initial-controllers",
            Self::NoInitialControllers => "no-initial-controllers",
        }
    }
}

impl Serialize for QuorumMode {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

impl<'de> Deserialize<'de> for QuorumMode {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = String::deserialize(deserializer)?;
        let mode = Self::ALL.into_iter().find(|mode| mode.name() == name);
        mode.ok_or_else(|| D::Error::custom("there is no such quorum mode"))
    }
}
