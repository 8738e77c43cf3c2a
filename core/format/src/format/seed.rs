//! The *seed* of a format: its credentials and ACLs, and the records that a library caller supplies.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::records::{MetadataRecord, ScramMechanism};
use crate::seed::{AclSpecification, ScramSpecification};

/// The bootstrap records other than feature levels, in the order in which they are written.
///
/// ```
/// use krabka_format_formatter::format::{Seed, Settings};
/// use krabka_format_formatter::ids::NodeId;
/// use krabka_format_formatter::records::ScramMechanism;
/// use krabka_format_formatter::seed::ScramSpecification;
///
/// let alice = ScramSpecification::new(ScramMechanism::Sha256, "alice", "secret")?;
/// let seed = Seed::default().with_credential(alice);
/// let request = Settings::new(["/data"], NodeId::new(1)?).check()?.with_seed(seed)?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Seed {
    /// Records that the caller supplies, such as restored topics, each before its partitions.
    ///
    /// They may come from krabka's or Kafka's encoding, which omit different fields.
    /// [`with_seed`](super::request::CheckedRequest::with_seed) derives missing fields from
    /// other records, such as the name of a partition's topic. It moves feature levels into the
    /// request, where they replace the defaults.
    pub records: Vec<MetadataRecord>,
    /// The requested SCRAM credentials.
    pub credentials: Vec<ScramSpecification>,
    /// The requested entries of the access control list.
    pub acls: Vec<AclSpecification>,
}

impl Seed {
    /// Returns whether nothing is to be seeded.
    pub(super) fn is_empty(&self) -> bool {
        self.records.is_empty() && !self.has_users()
    }

    /// Returns whether SCRAM credentials or ACLs are requested.
    pub(super) fn has_users(&self) -> bool {
        !self.credentials.is_empty() || !self.acls.is_empty()
    }

    /// Returns the effective credentials: the last one for each user and mechanism.
    pub fn counting_credentials(&self) -> BTreeMap<(&str, ScramMechanism), &ScramSpecification> {
        let credentials = self.credentials.iter();
        credentials
            .map(|credential| (credential.whose(), credential))
            .collect()
    }

    /// Returns whether the seed has credentials, either as specifications or as records. If
    /// it has, only the owner may read the files with the seed.
    pub fn holds_credentials(&self) -> bool {
        let is_credential = |record| matches!(record, &MetadataRecord::ScramCredential(_));
        !self.credentials.is_empty() || self.records.iter().any(is_credential)
    }
}
