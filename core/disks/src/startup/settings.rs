//! Finds dynamic settings in the metadata that the given Kafka version rejects.
//!
//! An invalid topic setting stops each broker that loads the topic
//! (`LogManager.fetchTopicConfigOverrides`). An invalid broker setting is ignored
//! (`DynamicBrokerConfig.fromPersistentProps`).

use alloc::string::ToString as _;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::DoctorEffect::Note;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, Remedy, declare_rules};
use krabka_format_formatter::internal::features::{KafkaRelease, KafkaVersion};
use krabka_format_formatter::internal::records::kafka::schema::REDACTED;
use krabka_format_formatter::internal::shown::Shown;

use super::{Startup, release};
use crate::metadata_log::image::{ConfigResourceType, Topic};
use crate::remedy::release as remedy;
use krabka_format_config::definitions::{Definitions, InvalidValue, Scope};

declare_rules! {
    fn topic_setting_stops(topic: Detail<'_>, kafka: &str, why: Detail<'_>) {
        code: SettingRefused,
        doctor: Fails,
        message: "The topic {topic} has a setting that Kafka {kafka} refuses: {why}. The node \
                  stops",
        logs: "Invalid value",
    }

    fn topic_setting_elsewhere(topic: Detail<'_>, kafka: &str, why: Detail<'_>) {
        code: SettingRefused,
        doctor: Note,
        message: "The topic {topic} has a setting that Kafka {kafka} refuses: {why}. Each broker \
                  with a replica of the topic stops",
    }

    fn broker_setting_ignored(kafka: &str, why: Detail<'_>) {
        code: SettingRefused,
        doctor: Note,
        message: "The cluster has stored a setting for this broker that Kafka {kafka} refuses: \
                  {why}. The broker starts, and ignores it",
    }
}

const SEGMENT_BYTES: &str = "segment.bytes";

/// The minimum `segment.bytes` since KIP-1030.
const MIN_SEGMENT_BYTES: i32 = 1 << 20;

/// A setting whose value Kafka rejects.
struct InvalidSetting<'a> {
    key: &'a str,
    value: &'a str,
    why: InvalidValue,
}

pub(super) fn check(startup: &Startup<'_>, kafka: KafkaVersion) -> Vec<Diagnostic> {
    let (Some(image), Some(definitions)) = (startup.image(), Definitions::of(kafka.release)) else {
        return Vec::new();
    };
    let version = &kafka.name();
    let own_id = startup.node_id.map(|id| id.to_string());
    let mut findings = Vec::new();
    for ((kind, resource), settings) in &image.metadata.configurations {
        let topic = image.metadata.topics.named(resource);
        let scope = match kind {
            ConfigResourceType::Topic if topic.is_some() => Scope::Topic,
            ConfigResourceType::Broker
                if resource.is_empty() || Some(resource) == own_id.as_ref() =>
            {
                Scope::Broker
            }
            _ => continue,
        };
        for (key, value) in settings {
            // The real value is unknown if it is a redacted secret, or a variable for a config
            // provider.
            if value == REDACTED || value.contains("${") {
                continue;
            }
            let Err(why) = definitions.check(scope, key, value) else {
                continue;
            };
            findings.push(match topic.filter(|_| scope == Scope::Topic) {
                Some(topic) => {
                    topic_finding(startup, topic, &InvalidSetting { key, value, why }, version)
                }
                None => broker_setting_ignored(version, &why).with(remedy::change_broker_setting()),
            });
        }
    }
    findings
}

/// Without a version: reports the settings with which no Kafka that can read the disks starts.
pub(super) fn check_for_readers(startup: &Startup<'_>) -> Vec<Diagnostic> {
    match newest_acceptor(startup) {
        Acceptors::Latest | Acceptors::UpTo(_) => Vec::new(),
        Acceptors::None { oldest_reader } => check(startup, KafkaVersion::new(oldest_reader, None)),
    }
}

/// The Kafka versions that can read the disks, and also accept the stored settings.
pub(crate) enum Acceptors {
    Latest,
    UpTo(KafkaRelease),
    None { oldest_reader: KafkaRelease },
}

pub(crate) fn newest_acceptor(startup: &Startup<'_>) -> Acceptors {
    let accepts = |release: &KafkaRelease| {
        let findings = check(startup, KafkaVersion::new(*release, None));
        findings
            .iter()
            .all(|finding| finding.doctor_effect() == Note)
    };
    let mut releases = KafkaRelease::all().rev();
    if releases.next().as_ref().is_none_or(accepts) {
        return Acceptors::Latest;
    }
    let Some(oldest_reader) = release::oldest_reader(startup) else {
        return Acceptors::Latest;
    };
    let mut readers = releases.take_while(|release| *release >= oldest_reader);
    readers
        .find(accepts)
        .map_or(Acceptors::None { oldest_reader }, Acceptors::UpTo)
}

fn topic_finding(
    startup: &Startup<'_>,
    topic: &Topic,
    setting: &InvalidSetting<'_>,
    kafka: &str,
) -> Diagnostic {
    let mut partitions = topic.partitions.values();
    let has_replica = partitions.any(|partition| startup.replica_of(topic, partition).is_some());
    let name = &Shown(&topic.name);
    let why = &setting.why;
    let finding = if has_replica && startup.is_broker {
        topic_setting_stops(name, kafka, why).about(&topic.name)
    } else {
        let problem = topic_setting_elsewhere(name, kafka, why);
        problem.about(&topic.name)
    };
    finding.with(remedy_for(topic, setting))
}

fn remedy_for(topic: &Topic, setting: &InvalidSetting<'_>) -> Remedy {
    let is_small = |bytes: i32| bytes < MIN_SEGMENT_BYTES;
    if setting.key == SEGMENT_BYTES && setting.value.trim().parse().is_ok_and(is_small) {
        remedy::enlarge_segments(&topic.name, MIN_SEGMENT_BYTES)
    } else {
        remedy::change_topic_setting()
    }
}
