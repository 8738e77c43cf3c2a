//! The platform-independent model of container networking.
//!
//! A *machine* is a network namespace: a container, a pod, or the host. Each platform implements
//! [`Network`] to resolve host names to machines.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::sync::Arc;

use krabka_format_formatter::internal::diagnostics::Diagnostic;

use crate::cluster::outside::OutsideNames;

/// The machine of the containers that use the host network.
pub(crate) const HOST_MACHINE: &str = "host";

/// The alternatives to which a container belongs: the profiles of Compose, or the variants of a
/// manifest. Without any, it always runs.
#[derive(Clone, Default)]
pub(crate) struct Profiles(pub(crate) BTreeSet<String>);

impl Profiles {
    /// Returns whether two containers can be running at the same time.
    pub(crate) fn may_run_with(&self, other: &Self) -> bool {
        self.0.is_empty() || other.0.is_empty() || !self.0.is_disjoint(&other.0)
    }
}

/// The position of a container in the deployment's network.
#[derive(Clone)]
pub(crate) struct Placement {
    /// The index of its service or workload in the [`Network`].
    pub(crate) index: usize,
    /// The replica number, such as the ordinal of a pod.
    pub(crate) replica: u32,
    /// Identifies its network namespace.
    pub(crate) machine: Arc<str>,
    pub(crate) profiles: Profiles,
    /// False if the workload may have more replicas than were checked.
    pub(crate) has_all_replicas: bool,
}

/// The result of resolving a host name.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum HostTarget {
    /// This machine, with no port mapping.
    Direct(Arc<str>),
    /// This machine, through a Service that may map ports.
    Forwarded(Arc<str>),
    /// One of several machines.
    Several,
    /// This machine has the name, but shares no network with the caller.
    OtherNetwork(Arc<str>),
    /// Only the input files could define the name, and they do not.
    Undefined,
    /// The input files do not define the name, although it looks like an internal one.
    ProbablyUndefined,
    /// The name of a pod beyond its workload's replica count.
    NoSuchReplica,
    /// The input files do not define the name, but external DNS may resolve it.
    External,
    /// A host that is not traced and needs no finding: `localhost`, a value that is unknown, a name
    /// that the files map to an address, or one declared with `--outside-name`.
    Exempt,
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

/// The name resolution of a platform.
pub(crate) trait Network {
    /// Resolves a lowercase name or an address other than `localhost`. `port` is the port to
    /// connect to, or `None` for a bind address.
    fn resolve(&self, from: &Placement, host: &str, port: Option<u16>) -> HostTarget;

    /// Returns the names declared with `--outside-name`.
    fn outside(&self) -> &OutsideNames;

    /// Returns whether any container publishes this host port.
    fn publishes(&self, _port: i32) -> bool {
        false
    }

    /// Returns whether another container certainly bootstraps at this port of a container.
    fn has_client(&self, _placement: &Placement, _port: i32) -> bool {
        false
    }

    /// Returns the scope, such as a namespace, within which equal host names mean the same host.
    fn dns_scope(&self, placement: &Placement) -> &str;

    /// Describes a [`HostTarget::ProbablyUndefined`] host that should resolve to `intended`.
    fn undefined_host_problem(&self, intended: &Placement, key: &str, host: &str) -> Diagnostic;
}
