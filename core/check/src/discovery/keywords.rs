//! Fast keyword searches that let a check skip a repository's unrelated files without parsing them.

use alloc::vec::Vec;
use core::hash::Hasher as _;

use memchr::memmem;
use twox_hash::XxHash32;

/// A file without any of these defines no node by itself. `afka` matches `Kafka` and `kafka`.
pub(super) const KAFKA_KEYWORDS: [&str; 11] = [
    "afka",
    "KAFKA",
    "krabka",
    "kraft",
    "confluentinc/",
    "process.roles",
    "PROCESS_ROLES",
    "controller.quorum",
    "controller.listener.names",
    "zookeeper.connect",
    "--node-id",
];

/// Keywords that occur in a node's configuration, but not in a client's.
const NODE_KEYWORDS: [&str; 6] = [
    "process.roles",
    "PROCESS_ROLES",
    "controller.quorum",
    "CONTROLLER_QUORUM",
    "ADVERTISED_LISTENERS",
    "kafka-server-start",
];

/// The maximum length of a Kubernetes object name.
const MAX_NAME_BYTES: usize = 253;

pub(crate) fn contains_text(bytes: &[u8], word: &str) -> bool {
    memmem::find(bytes, word.as_bytes()).is_some()
}

pub(crate) fn mentions_kafka(bytes: &[u8]) -> bool {
    KAFKA_KEYWORDS.iter().any(|word| contains_text(bytes, word))
}

pub(crate) fn has_node_keywords(bytes: &[u8]) -> bool {
    NODE_KEYWORDS.iter().any(|word| contains_text(bytes, word))
}

/// A 32-bit hash of a name or of a file's content. A collision only costs an unnecessary read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ShortHash(u32);

impl ShortHash {
    pub(crate) fn new(bytes: &[u8]) -> Self {
        let mut hasher = XxHash32::with_seed(0);
        hasher.write(bytes);
        Self(hasher.finish_32())
    }
}

/// Returns whether a byte is valid in a Kubernetes object name.
pub(crate) fn is_name_byte(byte: u8) -> bool {
    matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.')
}

/// Returns the value of each `name` key in YAML or JSON, as far as it is a valid object name.
pub(crate) fn names(bytes: &[u8]) -> Vec<&[u8]> {
    let value = |at: usize| {
        let rest = bytes.get(at..)?.strip_prefix(b"name")?;
        let rest = without_quote(rest).strip_prefix(b":")?;
        let rest = without_quote(rest.trim_ascii_start());
        let name = rest.iter().take(MAX_NAME_BYTES);
        let length = name.take_while(|byte| is_name_byte(**byte)).count();
        rest.get(..length).filter(|name| !name.is_empty())
    };
    memmem::find_iter(bytes, b"name")
        .filter_map(value)
        .collect()
}

fn without_quote(bytes: &[u8]) -> &[u8] {
    match bytes {
        [b'"' | b'\'', rest @ ..] => rest,
        _ => bytes,
    }
}
