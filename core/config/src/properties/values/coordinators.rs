//! Checks the constraints between group coordinator settings (`GroupCoordinatorConfig`,
//! `ShareGroupConfig`, `ShareCoordinatorConfig`).

use alloc::collections::BTreeSet;

use super::validator::Validator;
use crate::rule::StaticText;
use Order::{AtLeast, AtMost, Below};
use krabka_format_formatter::internal::diagnostics::declare_rules;

declare_rules! {
    fn codec_unknown(key: &str, codec: i64) {
        name: "values/codec-unknown",
        code: ServerProperties,
        check: Error,
        message: "Unknown compression type id: {codec}. {key} must be from 0 to 4.",
        advice: "Use 0 for none, 1 for gzip, 2 for snappy, 3 for lz4 or 4 for zstd.",
    }

    fn classic_disabled() {
        name: "values/classic-disabled",
        code: ServerProperties,
        check: Error,
        message: "Disabling the 'classic' protocol is not supported.",
        help: "Add it to group.coordinator.rebalance.protocols.",
    }

    fn not_one_assignor(count: usize) {
        name: "values/not-one-assignor",
        code: ServerProperties,
        check: Error,
        message: "group.share.assignors must contain exactly one assignor, but found {count}",
        advice: "List exactly one assignor, or remove the key.",
    }

    fn too_many_updates(key: &str) {
        name: "values/too-many-updates",
        code: ServerProperties,
        check: Error,
        message: "{key} must be between [0, 500]",
        advice: "Choose a value from 0 to 500.",
    }

    fn tag_repeated(key: &str) {
        name: "values/tag-repeated",
        code: ServerProperties,
        check: Error,
        message: "{key} must not contain duplicate tag keys.",
        advice: "List each tag key once.",
    }

    fn out_of_order(key: &str, order: StaticText, other: &str) {
        name: "values/out-of-order",
        code: ServerProperties,
        check: Error,
        message: "{key} must be {order} {other}",
        meaning: "two related settings, such as a minimum and a maximum, contradict each other.",
        advice: "Change one of the two settings. An unset setting has its default value.",
    }

    fn acks_out_of_range() {
        name: "values/acks-out-of-range",
        code: ServerProperties,
        check: Error,
        message: "offsets.commit.required.acks must be greater or equal to -1 and less or equal \
            to offsets.topic.replication.factor",
        advice: "Remove offsets.commit.required.acks, or set it to -1.",
    }
}

/// How a number has to compare with another.
#[derive(Debug, Clone, Copy)]
enum Order {
    AtLeast,
    AtMost,
    Below,
}

/// A required order of two settings. The keys omit the group type's prefix, such as `group.share.`.
struct KeyOrdering {
    key: &'static str,
    order: Order,
    other: &'static str,
}

const fn rule(key: &'static str, order: Order, other: &'static str) -> KeyOrdering {
    KeyOrdering { key, order, other }
}

const CONSUMER: &str = "group.consumer.";
const SHARE: &str = "group.share.";
const STREAMS: &str = "group.streams.";

/// The rules in Kafka's order. Each applies to every group type that defines both keys.
#[rustfmt::skip]
const RULES: [KeyOrdering; 19] = [
    rule("max.heartbeat.interval.ms", AtLeast, "min.heartbeat.interval.ms"),
    rule("heartbeat.interval.ms", AtLeast, "min.heartbeat.interval.ms"),
    rule("heartbeat.interval.ms", AtMost, "max.heartbeat.interval.ms"),
    rule("max.session.timeout.ms", AtLeast, "min.session.timeout.ms"),
    rule("session.timeout.ms", AtLeast, "min.session.timeout.ms"),
    rule("session.timeout.ms", AtMost, "max.session.timeout.ms"),
    rule("max.assignment.interval.ms", AtLeast, "min.assignment.interval.ms"),
    rule("assignment.interval.ms", AtLeast, "min.assignment.interval.ms"),
    rule("assignment.interval.ms", AtMost, "max.assignment.interval.ms"),
    rule("num.standby.replicas", AtMost, "max.standby.replicas"),
    rule("task.offset.interval.ms", AtLeast, "min.task.offset.interval.ms"),
    rule("num.warmup.replicas", AtMost, "max.warmup.replicas"),
    rule("max.delivery.count.limit", AtLeast, "delivery.count.limit"),
    rule("delivery.count.limit", AtLeast, "min.delivery.count.limit"),
    rule("max.partition.max.record.locks", AtLeast, "partition.max.record.locks"),
    rule("partition.max.record.locks", AtLeast, "min.partition.max.record.locks"),
    rule("record.lock.duration.ms", AtLeast, "min.record.lock.duration.ms"),
    rule("max.record.lock.duration.ms", AtLeast, "record.lock.duration.ms"),
    rule("max.share.sessions", AtLeast, "max.size"),
];

const HEARTBEAT_WITHIN_SESSION: KeyOrdering =
    rule("heartbeat.interval.ms", Below, "session.timeout.ms");

pub(super) fn check(validator: &mut Validator<'_>) {
    for prefix in [CONSUMER, SHARE, STREAMS] {
        if !validator.has_key_with_prefix(prefix) {
            continue;
        }
        for rule in &RULES {
            rule.apply(prefix, validator);
        }
        if validator.behavior().checks_heartbeat_within_session {
            HEARTBEAT_WITHIN_SESSION.apply(prefix, validator);
        }
    }
    check_codecs(validator);
    check_commit_acks(validator);
    check_protocols(validator);
    check_share_groups(validator);
    check_rack_tags(validator);
}

impl KeyOrdering {
    fn apply(&self, prefix: &str, validator: &mut Validator<'_>) {
        let [key, other] = [self.key, self.other].map(|name| [prefix, name].concat());
        let Some([first, second]) = validator.numbers([&key, &other]) else {
            return;
        };
        let (holds, order) = match self.order {
            AtLeast => (first.value >= second.value, "greater than or equal to"),
            AtMost => (first.value <= second.value, "less than or equal to"),
            Below => (first.value < second.value, "less than"),
        };
        if !holds {
            let problem = out_of_order(&key, StaticText(order), &other);
            validator.refuse_pair([first, second], &problem);
        }
    }
}

/// A codec is given by its number (`CompressionType.forId`).
fn check_codecs(validator: &mut Validator<'_>) {
    for key in [
        "offsets.topic.compression.codec",
        "share.coordinator.state.topic.compression.codec",
    ] {
        if validator.has(key)
            && let Some(codec) = validator.number(key)
            && !(0..=4).contains(&codec.value)
        {
            validator.refuse(key, codec_unknown(key, codec.value));
        }
    }
}

/// Kafka 4.0 removed `offsets.commit.required.acks`.
fn check_commit_acks(validator: &mut Validator<'_>) {
    let keys = [
        "offsets.commit.required.acks",
        "offsets.topic.replication.factor",
    ];
    if let Some([acks, replicas]) = validator.numbers(keys)
        && !(-1..=replicas.value).contains(&acks.value)
    {
        validator.refuse_pair([acks, replicas], &acks_out_of_range());
    }
}

/// `KafkaConfig.groupCoordinatorRebalanceProtocols`.
fn check_protocols(validator: &mut Validator<'_>) {
    let key = "group.coordinator.rebalance.protocols";
    if validator
        .items(key)
        .is_some_and(|items| !items.contains(&"classic"))
    {
        validator.refuse(key, classic_disabled());
    }
}

fn check_share_groups(validator: &mut Validator<'_>) {
    let key = "group.share.assignors";
    if let Some(mut assignors) = validator.items(key) {
        if validator.behavior().has_typed_lists {
            assignors.sort_unstable();
            assignors.dedup();
        }
        let count = assignors.len();
        if count != 1 {
            validator.refuse(key, not_one_assignor(count));
        }
    }
    // From Kafka 4.3 on, the key's definition has this range.
    let key = "share.coordinator.snapshot.update.records.per.snapshot";
    if validator.has(key)
        && validator
            .number(key)
            .is_some_and(|records| records.value > 500)
    {
        validator.refuse(key, too_many_updates(key));
    }
}

fn check_rack_tags(validator: &mut Validator<'_>) {
    let key = "group.streams.rack.aware.assignment.tags";
    if let Some(tags) = validator.items(key)
        && tags.iter().collect::<BTreeSet<_>>().len() < tags.len()
    {
        validator.refuse(key, tag_repeated(key));
    }
}
