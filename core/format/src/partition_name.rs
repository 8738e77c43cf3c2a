//! The name of a partition's directory in a log directory.
//!
//! The name has a suffix if the broker deletes the partition or copies it into this log directory.
//! It also has a suffix if the metadata does not assign the partition to the broker.

use crate::java::number::parse_i32;

/// The name of a partition's directory, read as Kafka reads it
/// (`LocalLog.parseTopicPartitionName`).
///
/// ```
/// use krabka_format_formatter::internal::partition_name::{PartitionName, PartitionState};
///
/// let name = PartitionName::parse("orders-eu-7").ok_or("not a partition")?;
/// assert_eq!((name.topic, name.partition), ("orders-eu", 7));
/// assert_eq!(name.state, PartitionState::Live);
/// assert_eq!(PartitionName::parse("lost+found"), None);
/// # Ok::<(), &str>(())
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PartitionName<'a> {
    /// The name of the topic.
    pub topic: &'a str,
    /// The number of the partition.
    pub partition: i32,
    /// The state that the suffix indicates.
    pub state: PartitionState,
}

/// The state of a partition's directory, as the suffix of its name indicates.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PartitionState {
    /// The broker serves the partition: `TOPIC-N`.
    Live,
    /// The broker deletes the directory: `TOPIC-N.ID-delete`.
    Deleted,
    /// The broker copies the partition to this disk: `TOPIC-N.ID-future`, and
    /// krabka's `TOPIC-N-future`.
    Future,
    /// The metadata does not assign the partition to the broker: `TOPIC-N.ID-stray`.
    Stray,
}

/// The suffixes of all states except [`PartitionState::Live`]. Kafka writes an id before the
/// suffix.
const SUFFIXES: [(&str, PartitionState); 3] = [
    ("-delete", PartitionState::Deleted),
    ("-future", PartitionState::Future),
    ("-stray", PartitionState::Stray),
];

impl<'a> PartitionName<'a> {
    /// Parses the name of a directory. Returns `None` if the name is not that of a partition.
    pub fn parse(name: &'a str) -> Option<Self> {
        let suffixed = SUFFIXES
            .iter()
            .find_map(|(suffix, state)| Some((name.strip_suffix(suffix)?, *state)));
        match suffixed {
            None => Self::parse_topic_partition(name, PartitionState::Live),
            Some((stem, state)) => Self::parse_krabka_future(name)
                .or_else(|| Self::parse_topic_partition(strip_id(stem)?, state)),
        }
    }

    /// Parses the name as Apache Kafka does, which does not know krabka's form.
    pub fn parse_as_kafka(name: &'a str) -> Option<Self> {
        match name.strip_suffix("-future") {
            Some(stem) => Self::parse_topic_partition(strip_id(stem)?, PartitionState::Future),
            None => Self::parse(name),
        }
    }

    /// Parses krabka's form, `TOPIC-N-future`. No name that Kafka writes has this form: Kafka puts
    /// an id without hyphens between the number and the suffix. But Kafka's own parser would read
    /// `v-1.orders-7-future` as partition 1 of the topic `v`, with the id `orders-7`. So
    /// [`parse`](Self::parse) tries krabka's form first.
    fn parse_krabka_future(name: &'a str) -> Option<Self> {
        Self::parse_topic_partition(name.strip_suffix("-future")?, PartitionState::Future)
    }

    fn parse_topic_partition(name: &'a str, state: PartitionState) -> Option<Self> {
        let (topic, number) = name.rsplit_once('-')?;
        let partition = parse_i32(number)?;
        (!topic.is_empty()).then_some(Self {
            topic,
            partition,
            state,
        })
    }
}

/// Strips `.ID` from `TOPIC-N.ID`. Kafka refuses white space in a name with an id.
fn strip_id(stem: &str) -> Option<&str> {
    let (partition, id) = stem.rsplit_once('.')?;
    (!id.is_empty() && !stem.contains(is_java_space)).then_some(partition)
}

/// Returns whether `\s` in a Java regular expression matches the character.
pub const fn is_java_space(character: char) -> bool {
    matches!(character, ' ' | '\t' | '\n' | '\u{b}' | '\u{c}' | '\r')
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Kafka 4.3.1 and 4.4.0 read the same topics and numbers.
    #[test]
    fn names_are_read_as_kafka_reads_them() {
        use PartitionState::{Deleted, Future, Live, Stray};
        for (name, topic, partition, state) in [
            ("orders-0", "orders", 0, Live),
            ("orders-12", "orders", 12, Live),
            ("a-b-3", "a-b", 3, Live),
            ("a.b_c-7", "a.b_c", 7, Live),
            ("orders--1", "orders-", 1, Live),
            ("orders-05", "orders", 5, Live),
            ("orders-2147483647", "orders", i32::MAX, Live),
            ("__cluster_metadata-0", "__cluster_metadata", 0, Live),
            ("o r-0", "o r", 0, Live),
            (
                "orders-0.0123456789abcdef0123456789abcdef-delete",
                "orders",
                0,
                Deleted,
            ),
            (
                "orders-0.0123456789abcdef0123456789abcdef-future",
                "orders",
                0,
                Future,
            ),
            (
                "a.b-3.0123456789abcdef0123456789abcdef-stray",
                "a.b",
                3,
                Stray,
            ),
            ("orders-0.x-future-delete", "orders", 0, Deleted),
        ] {
            let expected = PartitionName {
                topic,
                partition,
                state,
            };
            assert_eq!(PartitionName::parse(name), Some(expected), "{name}");
        }
    }

    /// Kafka 4.3.1 and 4.4.0 refuse each of these names.
    #[test]
    fn other_names_are_refused_as_kafka_refuses_them() {
        for name in [
            "",
            "-",
            "--",
            "-0",
            "-0.x-delete",
            "data",
            "orders",
            "orders-",
            "orders- 0",
            "orders-2147483648",
            "orders-0\n",
            "lost+found",
            "remote-log-index-cache",
            "orders-0-delete",
            "orders-0-stray",
            "orders-0.-delete",
            "orders-0.x-deleted",
            "orders-0.a.b-delete",
            "orders-x.y-delete",
            "orders.0123-delete",
            "o r-0.x-delete",
        ] {
            assert_eq!(PartitionName::parse(name), None, "{name}");
        }
    }

    /// Apache Kafka always writes an id before `-future`.
    #[test]
    fn krabka_names_a_future_partition_without_an_id() {
        for topic in ["a.b", "v-1.orders"] {
            let expected = PartitionName {
                topic,
                partition: 7,
                state: PartitionState::Future,
            };
            let name = alloc::format!("{topic}-7-future");
            assert_eq!(PartitionName::parse(&name), Some(expected));
        }
        assert_eq!(PartitionName::parse("garbage-future"), None);
    }
}
