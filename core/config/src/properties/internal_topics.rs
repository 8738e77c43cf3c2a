//! Reads the replica counts that a broker requires for its internal topics and for new topics.

use alloc::vec::Vec;

use krabka_format_formatter::features::Feature;

use super::server_properties::ServerProperties;

/// A setting that requires a minimum number of brokers, such as a replication factor.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ReplicaRequirement {
    pub(crate) key: &'static str,
    pub(crate) replicas: usize,
    pub(crate) is_default: bool,
    /// The feature that fails with too few brokers, as messages name it.
    pub(crate) needed_by: &'static str,
}

impl ReplicaRequirement {
    /// Reads all requirements. Skips unknown values, and invalid ones, which other rules report.
    pub(crate) fn read_all(file: &ServerProperties<'_>) -> Vec<Self> {
        let read = |key, default, needed_by| {
            let is_default = !file.has(key);
            let replicas = if is_default {
                default
            } else {
                file.literal(key)?.parse().ok()?
            };
            Some(Self {
                key,
                replicas,
                is_default,
                needed_by,
            })
        };
        let groups = read("offsets.topic.replication.factor", 3, "consumer groups");
        let transactions = read(
            "transaction.state.log.replication.factor",
            3,
            "transactions",
        );
        let min_isr = if file.dialect.release.node().lowers_min_isr {
            None
        } else {
            read("transaction.state.log.min.isr", 2, "transactions")
        };
        // Few clusters use share groups, so only an explicit value is checked.
        let shares = read(
            "share.coordinator.state.topic.replication.factor",
            3,
            "share groups",
        );
        let has_share_groups = file
            .dialect
            .release
            .highest_level(Feature::ShareVersion)
            .is_some();
        let shares = shares.filter(|shares| !shares.is_default && has_share_groups);
        let topics = read(
            "default.replication.factor",
            1,
            "new topics with that default",
        );
        let topics = topics.filter(|topics| !topics.is_default);
        [groups, transactions, min_isr, shares, topics]
            .into_iter()
            .flatten()
            .collect()
    }
}
