//! The notes about credentials and access control entries that are recorded, but do not have the
//! effect that their author expects.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::net::{IpAddr, Ipv6Addr};

use derive_more::Display;

use super::Note;
use crate::Code;
use crate::format::request::Request;
use crate::ids::Uuid;
use crate::records::{AccessControlEntry, PatternType, ResourceType};
use crate::shown::Shown;
use crate::voters::recorded_host;

/// The name of Kafka's only resource of type cluster (`Resource.CLUSTER_NAME`).
const CLUSTER: &str = "kafka-cluster";

/// The feature level of 4.4-IV1, the first `metadata.version` whose brokers all support ranges of
/// addresses.
const FIRST_WITH_RANGES: i16 = 32;

const ANY_ADDRESS: &str = "a client's IP address, or * for all clients";

/// A note about a credential or an access control entry.
#[derive(Debug, Clone, PartialEq, Eq, Display)]
#[non_exhaustive]
pub enum SeedNote {
    /// A credential is for a user without a name.
    #[display("a SCRAM credential has an empty user name, so no client can use it. Set name=USER.")]
    NoUser,
    /// The principal of an entry has no type.
    #[display(
        "the principal '{}' of --add-acl number {number} has no type, and Kafka's authorizer \
         fails on it. Use TYPE:NAME, such as User:alice.",
        Shown(principal)
    )]
    NoPrincipalType {
        /// The position of the entry on the command line, from 1.
        number: usize,
        /// The principal.
        principal: String,
    },
    /// The host of an entry is neither `*` nor an IP address as Java spells it.
    #[display(
        "the host '{}' of --add-acl number {number} matches no client. Use {}.",
        Shown(host),
        spelled.as_ref().map_or(ANY_ADDRESS.into(), |one| format!("{one}, as Kafka spells it"))
    )]
    NoClientAddress {
        /// The position of the entry on the command line, from 1.
        number: usize,
        /// The host.
        host: String,
        /// Java's spelling, if the host is an IP address.
        spelled: Option<String>,
    },
    /// The host of an entry is a range of addresses, and the `metadata.version` allows brokers that
    /// do not support ranges (KIP-1276).
    #[display(
        "the host '{}' of --add-acl number {number} is an address range, which matches no client \
         before Kafka 4.4. Use single addresses, or * for all clients.",
        Shown(host)
    )]
    AddressRange {
        /// The position of the entry on the command line, from 1.
        number: usize,
        /// The range, such as `10.0.0.0/8`.
        host: String,
    },
    /// The resource of an entry has an empty name. Kafka's own tools refuse such an entry.
    #[display(
        "the resource of --add-acl number {number} has no name, so it matches {}. Use a name, or \
         * for all resources of the type.",
        if *pattern_type == PatternType::Literal { "nothing" } else { "every resource of the type" }
    )]
    NoResource {
        /// The position of the entry on the command line, from 1.
        number: usize,
        /// The pattern type. An empty prefix matches every name, and an empty literal matches none.
        pattern_type: PatternType,
    },
    /// An entry is about a cluster that Kafka does not know.
    #[display(
        "the resource 'Cluster:{}' of --add-acl number {number} has no effect. Use \
         Cluster:{CLUSTER}, whatever the cluster id.",
        Shown(name)
    )]
    OtherCluster {
        /// The position of the entry on the command line, from 1.
        number: usize,
        /// The name of the resource.
        name: String,
    },
}

impl SeedNote {
    pub(super) const fn code(&self) -> Code {
        match self {
            Self::NoUser => Code::CredentialWithoutUser,
            Self::NoPrincipalType { .. } => Code::PrincipalWithoutType,
            Self::NoClientAddress { .. } => Code::EntryForNoHost,
            Self::AddressRange { .. } => Code::EntryForAddressRange,
            Self::NoResource { .. } => Code::EntryWithoutResource,
            Self::OtherCluster { .. } => Code::EntryForNoCluster,
        }
    }
}

/// Returns the notes about the seed of a request, in the order in which they are printed.
pub(super) fn on_seed(request: &Request) -> Vec<Note> {
    let mut notes = Vec::new();
    let seed = request.seed();
    if seed.credentials.iter().any(|one| one.whose().0.is_empty()) {
        notes.push(SeedNote::NoUser);
    }
    for (number, entry) in (1..).zip(&seed.acls) {
        let entry = entry.with_id(Uuid::ZERO);
        if !entry.principal.contains(':') {
            notes.push(SeedNote::NoPrincipalType {
                number,
                principal: entry.principal.clone(),
            });
        }
        if !is_range(&entry.host) {
            notes.extend(no_client_address(number, &entry.host));
        } else if request.features().metadata_version().feature_level() < FIRST_WITH_RANGES {
            notes.push(SeedNote::AddressRange {
                number,
                host: entry.host.clone(),
            });
        }
        if entry.resource_name.is_empty() {
            notes.push(SeedNote::NoResource {
                number,
                pattern_type: entry.pattern_type,
            });
        } else if entry.resource_type == ResourceType::Cluster && !is_of_the_cluster(&entry) {
            notes.push(SeedNote::OtherCluster {
                number,
                name: entry.resource_name,
            });
        }
    }
    notes.into_iter().map(Note::Seed).collect()
}

/// Returns whether the host of an entry is a range of addresses, such as `10.0.0.0/8`
/// (`org.apache.kafka.server.authorizer.internals.CidrUtils`).
fn is_range(host: &str) -> bool {
    host.split_once('/').is_some_and(|(address, length)| {
        let longest = match address.parse() {
            Ok(IpAddr::V4(_)) => 32,
            Ok(IpAddr::V6(_)) => 128,
            Err(_) => return false,
        };
        length.parse::<u8>().is_ok_and(|length| length <= longest)
    })
}

/// Returns a note if the host of an entry matches no client. Kafka's authorizer compares
/// addresses as text.
fn no_client_address(number: usize, host: &str) -> Option<SeedNote> {
    let spelled = recorded_host(host);
    let is_address = match spelled.split_once('%') {
        None => spelled.parse::<IpAddr>().is_ok(),
        // Java adds the network interface to a link-local address.
        Some((address, scope)) => !scope.is_empty() && address.parse::<Ipv6Addr>().is_ok(),
    };
    let matches = host == "*" || is_address && host == spelled;
    (!matches).then(|| SeedNote::NoClientAddress {
        number,
        host: host.into(),
        spelled: is_address.then_some(spelled),
    })
}

fn is_of_the_cluster(entry: &AccessControlEntry) -> bool {
    let name = entry.resource_name.as_str();
    match entry.pattern_type {
        PatternType::Literal => name == CLUSTER || name == "*",
        PatternType::Prefixed => CLUSTER.starts_with(name),
    }
}
