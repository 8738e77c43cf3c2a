//! The seeded records that a cluster lacks.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use krabka_format_formatter::features::{Feature, MetadataVersion};
use krabka_format_formatter::records::{AccessControlEntry, FeatureLevel, MetadataRecord};
use krabka_format_formatter::shown::{Shown, counted, noun};

use crate::metadata_log::image::{AccessControl, Metadata};

/// The maximum number of users that a text names.
const MOST_NAMED: usize = 5;

/// The records that are lost. Its text is a list.
#[derive(Default)]
pub(super) struct Lost<'a> {
    users: BTreeSet<&'a str>,
    access_control_entries: usize,
    topics: usize,
    quotas: usize,
    levels: Vec<&'a FeatureLevel>,
}

impl<'a> Lost<'a> {
    /// Returns what a cluster lacks that begins with this `metadata.version`, and nothing else.
    pub(super) fn with_defaults(
        seed: &'a [MetadataRecord],
        version: Option<MetadataVersion>,
    ) -> Self {
        let mut lost = Self::compared_with(seed, &Metadata::default());
        // A higher level is a loss too: the cluster cannot go back to the release that was asked for.
        let default = version.map(MetadataVersion::feature_level);
        lost.levels
            .retain(|seeded| !is_version(seeded) || Some(seeded.level) != default);
        lost
    }

    /// Returns what a cluster lacks now. A level may have been raised, and a password changed.
    pub(super) fn compared_with(seed: &'a [MetadataRecord], cluster: &Metadata) -> Self {
        let mut lost = Self::default();
        let entries: BTreeSet<Rule<'_>> = cluster.access_control.values().map(Rule::of).collect();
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
                    if !entries.contains(&Rule::of_seeded(seeded)) =>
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

    pub(super) fn is_only_the_version(&self) -> bool {
        self.has_only_levels() && self.levels.iter().all(|level| is_version(level))
    }

    fn has_only_levels(&self) -> bool {
        let counts = [self.access_control_entries, self.topics, self.quotas];
        self.users.is_empty() && counts == [0; 3]
    }
}

fn is_version(level: &FeatureLevel) -> bool {
    level.name == Feature::MetadataVersion.name()
}

/// Kafka has no use for krabka's own feature.
fn lacks_level(cluster: &Metadata, seeded: &FeatureLevel) -> bool {
    let level = cluster.features.get(&seeded.name).copied().unwrap_or(0);
    level < seeded.level && seeded.name != Feature::KrabkaVersion.name()
}

/// An access control entry without its id, which krabka's record lacks.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rule<'a> {
    principal: &'a str,
    host: &'a str,
    operation: i8,
    permission: i8,
    resource_type: i8,
    resource_name: &'a str,
    pattern_type: i8,
}

impl<'a> Rule<'a> {
    fn of(entry: &'a AccessControl) -> Self {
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

    fn of_seeded(entry: &'a AccessControlEntry) -> Self {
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

impl fmt::Display for Lost<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut parts: Vec<String> = Vec::new();
        let named = self.users.iter().take(MOST_NAMED);
        parts.extend(named.map(|user| format!("the user {}", Shown(user))));
        let more = self.users.len().saturating_sub(MOST_NAMED);
        if more > 0 {
            parts.push(format!("{more} more {}", noun(more, "user", "users")));
        }
        for (count, one, several) in [
            (self.access_control_entries, "ACL", "ACLs"),
            (self.topics, "topic", "topics"),
            (self.quotas, "quota", "quotas"),
        ] {
            if count > 0 {
                parts.push(counted(count, one, several));
            }
        }
        let levels = self.levels.iter().take(Feature::ALL.len());
        parts.extend(levels.map(|one| format!("{}={}", Shown(&one.name), one.level)));
        f.write_str(&parts.join(", "))
    }
}
