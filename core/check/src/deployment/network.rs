//! Where a container runs, and what the names of hosts mean there.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::sync::Arc;

use krabka_format_formatter::diagnostics::Problem;

use crate::cluster::outside::OutsideNames;

/// The machine of the containers that share the addresses of their host.
pub(crate) const HOST_MACHINE: &str = "host";

/// The alternatives to which a container belongs: the profiles of Compose, or the variants of a
/// manifest. Without any, it always runs.
#[derive(Clone, Default)]
pub(crate) struct Profiles(pub(crate) BTreeSet<String>);

impl Profiles {
    pub(crate) fn go_with(&self, other: &Self) -> bool {
        self.0.is_empty() || other.0.is_empty() || !self.0.is_disjoint(&other.0)
    }
}

/// The place of a container among the others.
#[derive(Clone)]
pub(crate) struct Placement {
    /// The number by which the [`Network`] knows it.
    pub(crate) number: usize,
    /// The number that tells it from its replicas.
    pub(crate) replica: u32,
    /// A name for its `localhost`.
    pub(crate) machine: Arc<str>,
    pub(crate) profiles: Profiles,
    /// False if it stands for more replicas than were looked at, or for an unknown number.
    pub(crate) is_counted: bool,
}

/// What a host leads to.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum HostTarget {
    /// This machine, on its own ports.
    Direct(Arc<str>),
    /// This machine, through an address of its own that may change the port.
    Forwarded(Arc<str>),
    /// One of several machines.
    Several,
    /// Nothing. The machine with this name is in another network.
    OtherNetwork(Arc<str>),
    /// Nothing. Only the files could give this name.
    Nothing,
    /// Nothing that the files show, although the name looks like one of theirs.
    Unlikely,
    /// Nothing. The workload has fewer replicas.
    NoSuchReplica,
    /// Anything: nothing in the files gives the name, but outside DNS may resolve it.
    Outside,
    /// Something that is not followed, but is accounted for: `localhost`, a host that is not known, a
    /// name to which the files give an address, or one that the user has declared.
    Elsewhere,
}

impl HostTarget {
    pub(crate) fn machine(&self) -> Option<&str> {
        match self {
            Self::Direct(machine) | Self::Forwarded(machine) | Self::OtherNetwork(machine) => {
                Some(machine)
            }
            _ => None,
        }
    }
}

/// The names that a platform gives to containers.
pub(crate) trait Network {
    /// Resolves a name in lower case or an address, which is not `localhost`. `port` is the one to
    /// connect to, or `None` for a listener.
    fn find(&self, from: &Placement, host: &str, port: Option<u16>) -> HostTarget;

    /// Returns the names that the user has declared.
    fn outside(&self) -> &OutsideNames;

    /// Returns whether a container publishes this port of the machine.
    fn publishes(&self, _port: i32) -> bool {
        false
    }

    /// Returns whether another container certainly bootstraps at this port of a container.
    fn has_client(&self, _of: &Placement, _port: i32) -> bool {
        false
    }

    /// Returns a name for the containers that take an unresolved host for the same one.
    fn realm(&self, of: &Placement) -> &str;

    /// Returns the problem of a host that is [`HostTarget::Unlikely`], and that should lead to `meant`.
    fn unlikely(&self, meant: &Placement, key: &str, host: &str) -> Problem;
}
