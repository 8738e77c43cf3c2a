//! Stored settings that the release of Kafka refuses. A broker parses the settings of each topic that
//! it loads (`LogManager.fetchTopicConfigOverrides`), and drops its own invalid ones
//! (`DynamicBrokerConfig.fromPersistentProps`).

use alloc::string::ToString as _;
use alloc::vec::Vec;

use krabka_format_formatter::definitions::{Definitions, InvalidValue, Scope};
use krabka_format_formatter::diagnostics::Consequence::{Fails, Note};
use krabka_format_formatter::diagnostics::{Detail, Finding, Remedy, problems};
use krabka_format_formatter::features::KafkaVersion;
use krabka_format_formatter::records::kafka::schema::REDACTED;
use krabka_format_formatter::shown::Shown;

use super::Start;
use crate::metadata_log::image::{Configured, Topic};
use crate::remedy::release as remedy;

problems! {
    topic_setting_stops(topic: Detail<'_>, kafka: &str, why: Detail<'_>) => SettingRefused,
        "The topic {topic} has a setting that Kafka {kafka} refuses: {why}. The node stops",
        logs "Invalid value";
    topic_setting_elsewhere(topic: Detail<'_>, kafka: &str, why: Detail<'_>) => SettingRefused,
        "The topic {topic} has a setting that Kafka {kafka} refuses: {why}. Each broker with a \
         replica of the topic stops";
    broker_setting_ignored(kafka: &str, why: Detail<'_>) => SettingRefused,
        "The cluster has stored a setting for this broker that Kafka {kafka} refuses: {why}. The \
         broker starts, and ignores it";
}

const SEGMENT_BYTES: &str = "segment.bytes";

/// The least `segment.bytes` since KIP-1030.
const LEAST_SEGMENT_BYTES: i32 = 1 << 20;

/// A setting whose value is refused.
struct Refused<'a> {
    key: &'a str,
    value: &'a str,
    why: InvalidValue,
}

pub(super) fn judge(start: &Start<'_>, kafka: KafkaVersion) -> Vec<Finding> {
    let (Some(image), Some(definitions)) = (start.image(), Definitions::of(kafka.release)) else {
        return Vec::new();
    };
    let (version, own) = (&kafka.name(), start.node_id.map(|id| id.to_string()));
    let mut findings = Vec::new();
    for ((kind, owner), settings) in &image.metadata.configurations {
        let topic = image.metadata.topics.named(owner);
        let scope = match kind {
            Configured::Topic if topic.is_some() => Scope::Topic,
            Configured::Broker if owner.is_empty() || Some(owner) == own.as_ref() => Scope::Broker,
            _ => continue,
        };
        for (key, value) in settings {
            // The image has no secrets, and a config provider resolves a variable.
            if value == REDACTED || value.contains("${") {
                continue;
            }
            let Err(why) = definitions.check(scope, key, value) else {
                continue;
            };
            findings.push(match topic.filter(|_| scope == Scope::Topic) {
                Some(topic) => of_topic(start, topic, &Refused { key, value, why }, version),
                None => Note
                    .of(broker_setting_ignored(version, &why))
                    .with(remedy::change_broker_setting()),
            });
        }
    }
    findings
}

fn of_topic(start: &Start<'_>, topic: &Topic, refused: &Refused<'_>, kafka: &str) -> Finding {
    let mut partitions = topic.partitions.values();
    let is_here = partitions.any(|partition| start.replica_of(topic, partition).is_some());
    let (name, why) = (&Shown(&topic.name), &refused.why);
    let finding = if is_here && start.is_broker {
        Fails.about(&topic.name, topic_setting_stops(name, kafka, why))
    } else {
        let problem = topic_setting_elsewhere(name, kafka, why);
        Note.about(&topic.name, problem)
    };
    finding.with(remedy_for(topic, refused))
}

fn remedy_for(topic: &Topic, refused: &Refused<'_>) -> Remedy {
    let is_small = |bytes: i32| bytes < LEAST_SEGMENT_BYTES;
    if refused.key == SEGMENT_BYTES && refused.value.trim().parse().is_ok_and(is_small) {
        remedy::enlarge_segments(&topic.name, LEAST_SEGMENT_BYTES)
    } else {
        remedy::change_topic_setting()
    }
}
