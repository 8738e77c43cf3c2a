//! Checks a controller that has the migration from `ZooKeeper` enabled
//! (`ActivationRecordsGenerator`). The setting has no effect on a KRaft broker, or in Kafka 4.

use alloc::boxed::Box;

use krabka_format_formatter::features::MetadataVersion;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::dialect::refused_by_some;
use super::keys::{MIGRATION, ZOOKEEPER};
use super::partial::NodeView;
use super::server_properties::ServerProperties;
use crate::finding::{EnabledMigration, Suspicion};
use crate::rule::StaticText;

declare_rules! {
    /// The first leader of such a cluster registers no KRaft broker until the metadata is migrated.
    fn on_combined_node() {
        name: "values/migration-on-combined-node",
        code: ServerProperties,
        format: Warn,
        check: Error,
        doctor: ByState,
        message: "with zookeeper.metadata.migration.enable, a new cluster waits for the brokers of a \
                  ZooKeeper cluster, and refuses this node's own broker. The node then stops.",
        help: "Remove the key before the first start. To migrate a cluster, use dedicated \
               controllers.",
    }

    fn level_too_low(lowest: StaticText) {
        name: "formatter/level-without-migration",
        code: FormatMismatch,
        format: Refuse,
        check: Error,
        doctor: ByState,
        message: "the format's metadata.version does not support a migration from ZooKeeper, so the \
                  controller stops as soon as it leads.",
        help: "Format with --release-version {lowest} or later.",
    }

    fn in_kraft_cluster() {
        name: "values/migration-in-kraft-cluster",
        code: ServerProperties,
        format: Warn,
        check: Error,
        doctor: ByState,
        message: "Should not have ZK migrations enabled on a cluster that was created in KRaft \
                  mode. The controller stops as soon as it leads.",
        help: "Remove zookeeper.metadata.migration.enable.",
    }
}

/// Returns a suspicion, because the effect depends on how the cluster was created.
pub(super) fn check(file: &ServerProperties<'_>, node: NodeView<'_>) -> Option<Suspicion> {
    let dialect = file.dialect;
    let may_read_key = !dialect.is_known || dialect.has_key(MIGRATION);
    // Another rule reports the key without `zookeeper.connect`.
    if !node.roles.is_controller || !may_read_key || !file.has(ZOOKEEPER) {
        return None;
    }
    let value = file.literal(MIGRATION)?;
    let for_version = |problem: Diagnostic| {
        if dialect.is_known {
            problem
        } else {
            refused_by_some("3.x", &problem)
        }
    };
    let patch = dialect.version().and_then(|version| version.patch);
    let needs_transactions = dialect.release.node().migration_needs_transactions;
    let lowest = if needs_transactions.include(patch) == Some(true) {
        MetadataVersion::TRANSACTIONS
    } else {
        MetadataVersion::MIGRATION
    };
    value.eq_ignore_ascii_case("true").then(|| {
        Suspicion::Migration(Box::new(EnabledMigration {
            place: file.places.for_key(MIGRATION),
            in_new_cluster: (node.roles.is_broker).then(|| for_version(on_combined_node())),
            lowest_level: lowest.feature_level(),
            below_lowest_level: for_version(level_too_low(StaticText(lowest.name()))),
            in_kraft_cluster: for_version(in_kraft_cluster()),
        }))
    })
}
