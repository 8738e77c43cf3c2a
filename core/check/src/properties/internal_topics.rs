//! The topics that a broker creates for itself, and the number of replicas that it demands for them.

use alloc::vec::Vec;

use krabka_format_formatter::features::Feature;

use super::server_properties::ServerProperties;

/// A number of replicas that such a topic needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Replication {
    pub(crate) key: &'static str,
    pub(crate) replicas: usize,
    pub(crate) is_default: bool,
    /// What needs the topic.
    pub(crate) users: &'static str,
}

impl Replication {
    /// Returns the numbers that are known. Other rules refuse a wrong value.
    pub(crate) fn read_all(file: &ServerProperties<'_>) -> Vec<Self> {
        let read = |key, default, users| {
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
                users,
            })
        };
        let groups = read("offsets.topic.replication.factor", 3, "consumer groups");
        let transactions = read(
            "transaction.state.log.replication.factor",
            3,
            "transactions",
        );
        let in_sync = if file.dialect.release.node().lowers_min_isr {
            None
        } else {
            read("transaction.state.log.min.isr", 2, "transactions")
        };
        // Few clusters have share groups, so their default is no sign of a mistake.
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
        [groups, transactions, in_sync, shares, topics]
            .into_iter()
            .flatten()
            .collect()
    }
}
