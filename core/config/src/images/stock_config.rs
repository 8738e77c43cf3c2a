//! The settings in Kafka's stock `config/server.properties` that apply to every kind of node.
//! Apache's and Bitnami's images start from them.

use super::shell::{ScriptState, known_value};

const COMMON: [(&str, &str); 11] = [
    ("num.network.threads", "3"),
    ("num.io.threads", "8"),
    ("socket.send.buffer.bytes", "102400"),
    ("socket.receive.buffer.bytes", "102400"),
    ("socket.request.max.bytes", "104857600"),
    ("num.partitions", "1"),
    ("offsets.topic.replication.factor", "1"),
    ("transaction.state.log.replication.factor", "1"),
    ("transaction.state.log.min.isr", "1"),
    ("log.retention.hours", "168"),
    ("log.retention.check.interval.ms", "300000"),
];

const SINCE_4_0: [(&str, &str); 3] = [
    ("share.coordinator.state.topic.replication.factor", "1"),
    ("share.coordinator.state.topic.min.isr", "1"),
    ("log.segment.bytes", "1073741824"),
];

/// Adds the stock settings, followed by the image's own.
pub(super) fn add(shell: &mut ScriptState<'_>, image_settings: &[(&str, &str)]) {
    let version_specific: &[_] = if shell.dialect.is_at_least(4, 0) {
        &SINCE_4_0
    } else {
        &[]
    };
    let threads = if shell.dialect.is_at_least(4, 1) {
        "2"
    } else {
        "1"
    };
    let threads = [("num.recovery.threads.per.data.dir", threads)];
    for (key, value) in COMMON
        .iter()
        .chain(version_specific)
        .chain(&threads)
        .chain(image_settings)
    {
        shell.set_property(key, known_value(*value), "");
    }
}
