//! Reports a cluster that waits for a migration from `ZooKeeper`, and therefore refuses every KRaft
//! broker (`ClusterControlManager.registerBroker`).
//!
//! The first leader records that state if it has `zookeeper.metadata.migration.enable`. Only a
//! migration ends the state, so removing the setting does not help. Kafka 4 ignores the record.

use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Fails, Unknown};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Remedy, declare_rules};

use super::Startup;
use crate::remedy::release::keep_kafka_version;
use krabka_format_config::finding::MigrationState;

declare_rules! {
    fn waits_for_migration() {
        code: NotMigrated,
        doctor: ByState,
        message: "shows that the cluster waits for a migration from ZooKeeper, because its first \
                  leader had zookeeper.metadata.migration.enable. Until the migration has run, \
                  Kafka 3.x refuses this node's broker, and the node stops",
        meaning: "A ZooKeeper broker's directory has partitions, and there is no metadata log. A \
                  KRaft node renames them to `-stray`. Or the controllers wait for a migration \
                  from ZooKeeper, and refuse every KRaft broker.",
        advice: "Migrate the cluster with Kafka 3.9. Ignore the note if the controllers have the \
                 migrated metadata. If there is nothing to migrate, remove \
                 `zookeeper.metadata.migration.enable`, and format new directories.",
    }

    fn undefined_state(number: i8) {
        code: RecordNotSupported,
        doctor: ByState,
        message: "has the ZooKeeper migration state {number}, which Apache Kafka does not define. \
                  Kafka 3.x stops on that record",
    }
}

/// Returns the state that the metadata log records, or `None` if the log may lack that record.
pub(crate) fn state(startup: &Startup<'_>) -> Option<MigrationState> {
    let log = startup.log?;
    let is_complete = log.has_had_metadata_records()
        && log.records.has_metadata_version()
        && !log.lacks_beginning()
        && !log.access_problems.has_unread_files();
    let image = log.image().filter(|_| is_complete)?;
    Some(image.metadata.migration)
}

pub(super) fn check(startup: &Startup<'_>) -> Option<Diagnostic> {
    if let MigrationState::Undefined(number) = state(startup)? {
        let consequence = match startup.kafka {
            Some(kafka) if !kafka.release.config().has_zookeeper_mode => return None,
            Some(_) => Fails,
            None => Unknown,
        };
        let finding = undefined_state(number)
            .at_path(&startup.log?.path)
            .with_effect(consequence);
        return Some(finding.with(keep_kafka_version()));
    }
    // A broker in ZooKeeper mode also copies the metadata log, and is the broker that is awaited.
    let mut markers = startup.node.formatted();
    let is_kraft_broker = startup.is_broker && markers.all(|(_, marker)| marker.version() != 0);
    if !is_kraft_broker || state(startup)? != MigrationState::Waiting {
        return None;
    }
    let consequence = match startup.kafka {
        Some(kafka) if !kafka.release.config().has_zookeeper_mode => return None,
        Some(_) if startup.is_only_voter() => Fails,
        // The version may be 4.x, or the other voters may have run the migration since.
        Some(_) | None => Unknown,
    };
    let finding = waits_for_migration()
        .at_path(&startup.log?.path)
        .with_effect(consequence);
    Some(finding.with(Remedy::new(
        "Removing the setting is not enough. If there is no ZooKeeper cluster to migrate, remove \
         the setting, move the directories of all nodes aside, and format new ones: the cluster has \
         accepted no topic. Otherwise, start KRaft brokers only after the controllers have copied \
         the metadata.",
    )))
}
