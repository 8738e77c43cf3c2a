//! Distinguishes the image or chart of a Kafka server from that of a tool, such as `kafka-ui`.

use super::reference::KafkaImage;

/// The words that the name of a server may consist of.
const SERVER_WORDS: [&str; 12] = [
    "apache",
    "broker",
    "cluster",
    "controller",
    "cp",
    "custom",
    "docker",
    "kafka",
    "kraft",
    "native",
    "node",
    "server",
];

/// Returns whether `[REGISTRY/]NAME[:TAG][@DIGEST]` names a Kafka server, from any publisher.
pub(crate) fn is_server_name(reference: &str) -> bool {
    let tagged = reference.rsplit('/').next().unwrap_or_default();
    let name = tagged.split([':', '@']).next().unwrap_or_default();
    let has_server_words = name
        .split(['-', '_'])
        .all(|word| SERVER_WORDS.contains(&word));
    (has_server_words && (name.contains("kafka") || name.contains("kraft")))
        || KafkaImage::parse(reference).is_some()
}
