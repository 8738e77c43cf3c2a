//! Lists the rules about whole disks. Each broker fills in every field, so a new rule does not compile
//! until it is applied to both brokers, or one of them says why it is not.

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Diagnostic;

/// The outcome of one rule for one broker.
pub(super) struct RuleOutcome(Vec<Diagnostic>);

impl RuleOutcome {
    pub(super) fn applied(findings: impl IntoIterator<Item = Diagnostic>) -> Self {
        Self(Vec::from_iter(findings))
    }

    pub(super) const fn not_applied(_reason: &'static str) -> Self {
        Self(Vec::new())
    }
}

pub(super) struct DiskRules {
    /// A disk is full or read-only, or the node may not write to it.
    pub(super) unwritable: RuleOutcome,
    /// The metadata assigns a replica that no disk has.
    pub(super) missing_replicas: RuleOutcome,
    /// Two disks have the same partition.
    pub(super) duplicate_partitions: RuleOutcome,
    /// A disk has a partition that the metadata never had.
    pub(super) unknown_partitions: RuleOutcome,
    /// The log cleaner stops.
    pub(super) cleaner: RuleOutcome,
    /// The node has run without one of its disks.
    pub(super) dropped_disks: RuleOutcome,
    /// A disk is from another run than the others.
    pub(super) stale_disks: RuleOutcome,
    /// A log lacks an epoch in which the node has led it.
    pub(super) leader_epochs: RuleOutcome,
    /// Deleted records come back.
    pub(super) start_offsets: RuleOutcome,
    /// The replicas of a killed node cannot be judged alone.
    pub(super) unclean_stop: RuleOutcome,
    /// A restore has suspended retention.
    pub(super) suspended_cleanup: RuleOutcome,
}

impl DiskRules {
    pub(super) fn into_findings(self) -> impl Iterator<Item = Diagnostic> {
        let Self {
            unwritable,
            missing_replicas,
            duplicate_partitions,
            unknown_partitions,
            cleaner,
            dropped_disks,
            stale_disks,
            leader_epochs,
            start_offsets,
            unclean_stop,
            suspended_cleanup,
        } = self;
        let outcomes = [
            unwritable,
            duplicate_partitions,
            missing_replicas,
            unknown_partitions,
            cleaner,
            dropped_disks,
            stale_disks,
            leader_epochs,
            start_offsets,
            unclean_stop,
            suspended_cleanup,
        ];
        outcomes.into_iter().flat_map(|outcome| outcome.0)
    }
}
