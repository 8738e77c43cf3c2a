//! Describes what a verdict assumes about the node, and what it does not cover.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::features::KafkaVersion;
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::shown::counted;

use super::DoctorOptions;
use super::READ_BUDGET_MIB;
use super::examination::Assumed;
use crate::startup::settings::{Acceptors, newest_acceptor};
use crate::startup::{CheckScope, GivenConfig, Roles, Startup, release};
use krabka_format_config::definitions::Definitions;

/// Converts the user's options into the input of the startup checks.
pub(super) fn given(options: &DoctorOptions) -> GivenConfig<'_> {
    GivenConfig {
        roles: options.roles.map(|(is_broker, is_controller)| Roles {
            is_broker,
            is_controller,
        }),
        node_id: options.node_id,
        cluster_id: options.cluster_id.as_deref(),
        voters: &options.voters,
        metadata_holds_partitions: options.metadata_holds_partitions,
        kafka: options.kafka,
        owner: None,
        scope: CheckScope::OneNode,
    }
}

/// Describes the node as the checks saw it, and lists which values came from the user.
pub(super) fn describe(options: &DoctorOptions, start: &Startup<'_>) -> Assumed {
    let roles = [
        start.is_broker.then_some("broker"),
        (start.is_controller == Some(true)).then_some("controller"),
    ];
    let given = [
        ("broker", options.broker.is_some()),
        ("roles", options.roles.is_some()),
        ("nodeId", options.node_id.is_some()),
        ("clusterId", options.cluster_id.is_some()),
    ];
    let given = given.into_iter().filter(|(_, is_given)| *is_given);
    let shows_locks = start
        .log_dirs()
        .any(|directory| directory.disk.shows_access);
    let lacks_version = start.node.broker == Layout::Kafka
        && options.kafka.is_none()
        && options.unknown_release.is_none();
    let oldest_kafka = lacks_version.then(|| release::oldest_reader(start));
    Assumed {
        broker: start.node.broker,
        roles: roles.into_iter().flatten().map(String::from).collect(),
        node_id: start.node_id,
        cluster_id: start.cluster_id().map(String::from),
        voters: start.voters.clone(),
        dedicated_metadata_directory: !start.metadata_holds_partitions,
        kafka_version: options.kafka.map(KafkaVersion::name),
        oldest_kafka_version: oldest_kafka.flatten().map(|release| release.name().into()),
        newest_kafka_version: match lacks_version.then(|| newest_acceptor(start)) {
            Some(Acceptors::UpTo(release)) => Some(release.name().into()),
            None | Some(Acceptors::Latest | Acceptors::None { .. }) => None,
        },
        running: shows_locks.then_some(start.is_running),
        user: start.owner,
        given: given.map(|(name, _)| name.into()).collect(),
    }
}

/// Lists what the verdict does not cover.
pub(super) fn not_read(
    options: &DoctorOptions,
    start: &Startup<'_>,
    partly_read_segments: u64,
) -> Vec<String> {
    let is_krabka = start.node.broker == Layout::Krabka;
    let has_partitions = start.has_partitions();
    let shows_access = start
        .log_dirs()
        .all(|directory| directory.disk.shows_access);
    let configuration = options.configuration.as_ref();
    let unchecked_settings = configuration
        .into_iter()
        .flat_map(|config| &config.not_checked);
    [
        (
            configuration.is_none(),
            "the configuration, and the other nodes",
        ),
        (configuration.is_some(), "the other nodes"),
        (
            !is_krabka && options.kafka.is_none() && options.unknown_release.is_none(),
            "whether your Kafka version accepts these disks (pass --kafka-version)",
        ),
        (
            (options.kafka).is_some_and(|kafka| Definitions::of(kafka.release).is_none()),
            "the stored settings, whose keys are known only from Kafka 3.5 on",
        ),
        (
            has_partitions && options.kafka.is_some(),
            "whether that Kafka version can read the stored groups and transactions",
        ),
        (
            has_partitions && !start.is_broker,
            "the partitions, since the node is not a broker",
        ),
        (
            has_partitions && is_krabka && !start.is_registered_broker(),
            "which partitions are missing, since the node has no metadata log that lists them",
        ),
        (
            has_partitions && is_krabka && !start.log_dirs().any(|it| it.disk.was_shut_down_cleanly),
            "whether a log has lost its last records: krabka stores their end only at a clean shutdown",
        ),
        (
            has_partitions && is_krabka,
            "records outside the segments of partitions",
        ),
        (has_partitions && !options.is_deep, &unread_segments(partly_read_segments)),
        (
            has_partitions,
            "the records within batches, and producer snapshots",
        ),
        (
            start.log.is_some_and(|log| log.snapshots.len() > 1),
            unread_snapshots(start),
        ),
        (
            start.is_running,
            "whether the partitions are intact and agree with the metadata, since the node is \
             running",
        ),
        (
            !shows_access,
            "permissions, free space, and whether the node is running: this platform does not \
             show them",
        ),
    ]
    .into_iter()
    .filter(|(applies, _)| *applies)
    .map(|(_, text)| text.into())
    .chain(unchecked_settings.cloned())
    .collect()
}

fn unread_snapshots(start: &Startup<'_>) -> &'static str {
    if start.node.broker == Layout::Krabka {
        "the snapshots other than the latest one, and the one at which the log begins"
    } else {
        "the snapshots before the latest one"
    }
}

fn unread_segments(count: u64) -> String {
    if count == 0 {
        return "most of the indexes (--deep reads them)".into();
    }
    format!(
        "all but the tails of {} beyond the budget of {READ_BUDGET_MIB} MiB, and most of the indexes \
         (--deep reads them)",
        counted(count, "segment", "segments")
    )
}
