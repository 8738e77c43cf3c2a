//! Computes which of a format's bootstrap records, the *seed*, a cluster lacks.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use krabka_format_formatter::features::{Feature, MetadataVersion};
use krabka_format_formatter::internal::shown::{Shown, counted, noun};
use krabka_format_formatter::records::{AccessControlEntry, FeatureLevel, MetadataRecord};

use crate::metadata_log::image::{AccessControl, Metadata};

/// The maximum number of users that a message names.
const MAX_NAMED_USERS: usize = 5;

/// The bootstrap records that a cluster lacks. Displays as a comma-separated list.
#[derive(Default)]
pub(super) struct LostRecords<'a> {
    users: BTreeSet<&'a str>,
    access_control_entries: usize,
    topics: usize,
    quotas: usize,
    levels: Vec<&'a FeatureLevel>,
}

impl<'a> LostRecords<'a> {
    /// Returns the records that a cluster will lack if it bootstraps with only this default
    /// `metadata.version`.
    pub(super) fn with_defaults(
        seed: &'a [MetadataRecord],
        version: Option<MetadataVersion>,
    ) -> Self {
        let mut lost = Self::compared_with(seed, &Metadata::default());
        // A higher default counts as a loss too, because the cluster cannot go back to the
        // requested version.
        let default = version.map(MetadataVersion::feature_level);
        lost.levels
            .retain(|seeded| !is_metadata_version(seeded) || Some(seeded.level) != default);
        lost
    }

    /// Returns the records that an existing cluster lacks. A raised level or a changed password is
    /// not a loss.
    pub(super) fn compared_with(seed: &'a [MetadataRecord], cluster: &Metadata) -> Self {
        let mut lost = Self::default();
        let entries: BTreeSet<AclKey<'_>> = cluster
            .access_control
            .values()
            .map(AclKey::from_image)
            .collect();
        for record in seed {
            match record {
                MetadataRecord::FeatureLevel(seeded) if lacks_level(cluster, seeded) => {
                    lost.levels.push(seeded);
                }
                MetadataRecord::ScramCredential(seeded)
                    if !cluster.users.contains_key(&seeded.user) =>
                {
                    lost.users.insert(&seeded.user);
                }
                MetadataRecord::AccessControlEntry(seeded)
                    if !entries.contains(&AclKey::from_seed(seeded)) =>
                {
                    lost.access_control_entries = lost.access_control_entries.saturating_add(1);
                }
                MetadataRecord::Topic(seeded) if cluster.topics.named(&seeded.name).is_none() => {
                    lost.topics = lost.topics.saturating_add(1);
                }
                MetadataRecord::ClientQuota(_) if cluster.quotas.is_empty() => {
                    lost.quotas = lost.quotas.saturating_add(1);
                }
                _ => {}
            }
        }
        lost
    }

    pub(super) fn is_empty(&self) -> bool {
        self.has_only_levels() && self.levels.is_empty()
    }

    pub(super) fn is_only_metadata_version(&self) -> bool {
        self.has_only_levels() && self.levels.iter().all(|level| is_metadata_version(level))
    }

    fn has_only_levels(&self) -> bool {
        let counts = [self.access_control_entries, self.topics, self.quotas];
        self.users.is_empty() && counts == [0; 3]
    }
}

fn is_metadata_version(level: &FeatureLevel) -> bool {
    level.name == Feature::MetadataVersion.name()
}

/// Ignores krabka's own feature, which Kafka does not use.
fn lacks_level(cluster: &Metadata, seeded: &FeatureLevel) -> bool {
    let level = cluster.features.get(&seeded.name).copied().unwrap_or(0);
    level < seeded.level && seeded.name != Feature::KrabkaVersion.name()
}

/// An access control entry without its id, which krabka's record lacks.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct AclKey<'a> {
    principal: &'a str,
    host: &'a str,
    operation: i8,
    permission: i8,
    resource_type: i8,
    resource_name: &'a str,
    pattern_type: i8,
}

impl<'a> AclKey<'a> {
    fn from_image(entry: &'a AccessControl) -> Self {
        Self {
            principal: &entry.principal,
            host: &entry.host,
            operation: entry.operation,
            permission: entry.permission_type,
            resource_type: entry.resource_type,
            resource_name: &entry.resource_name,
            pattern_type: entry.pattern_type,
        }
    }

    fn from_seed(entry: &'a AccessControlEntry) -> Self {
        Self {
            principal: &entry.principal,
            host: &entry.host,
            operation: entry.operation.code(),
            permission: entry.permission.code(),
            resource_type: entry.resource_type.code(),
            resource_name: &entry.resource_name,
            pattern_type: entry.pattern_type.code(),
        }
    }
}

impl fmt::Display for LostRecords<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut parts: Vec<String> = Vec::new();
        let named = self.users.iter().take(MAX_NAMED_USERS);
        parts.extend(named.map(|user| format!("the user {}", Shown(user))));
        let more = self.users.len().saturating_sub(MAX_NAMED_USERS);
        if more > 0 {
            parts.push(format!("{more} more {}", noun(more, "user", "users")));
        }
        for (count, singular, plural) in [
            (self.access_control_entries, "ACL", "ACLs"),
            (self.topics, "topic", "topics"),
            (self.quotas, "quota", "quotas"),
        ] {
            if count > 0 {
                parts.push(counted(count, singular, plural));
            }
        }
        let levels = self.levels.iter().take(Feature::ALL.len());
        parts.extend(levels.map(|feature| format!("{}={}", Shown(&feature.name), feature.level)));
        f.write_str(&parts.join(", "))
    }
}
