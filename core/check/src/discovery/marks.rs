//! Quick searches in the bytes of a file. They spare a repository's other files the decoding and the
//! parser.

use alloc::borrow::Cow;
use alloc::vec::Vec;
use core::hash::Hasher as _;

use memchr::memmem;
use twox_hash::XxHash32;

/// A file without any of these has no node of its own. `afka` stands for both `Kafka` and `kafka`.
pub(super) const MENTIONS: [&str; 11] = [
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

/// What the file of a node has, and that of a client lacks.
const OF_A_NODE: [&str; 6] = [
    "process.roles",
    "PROCESS_ROLES",
    "controller.quorum",
    "CONTROLLER_QUORUM",
    "ADVERTISED_LISTENERS",
    "kafka-server-start",
];

/// The longest name of an object of Kubernetes.
const MOST_NAME_BYTES: usize = 253;

pub(crate) fn has(bytes: &[u8], word: &str) -> bool {
    memmem::find(bytes, word.as_bytes()).is_some()
}

pub(crate) fn mentions_kafka(bytes: &[u8]) -> bool {
    MENTIONS.iter().any(|word| has(bytes, word))
}

pub(crate) fn has_marks_of_a_node(bytes: &[u8]) -> bool {
    OF_A_NODE.iter().any(|word| has(bytes, word))
}

/// Returns a text in which ASCII can be searched: UTF-16 and UTF-32 lose their zero bytes.
pub(crate) fn searchable(bytes: &[u8]) -> Cow<'_, [u8]> {
    if bytes.iter().take(8).any(|byte| *byte == 0) {
        Cow::Owned(bytes.iter().copied().filter(|byte| *byte != 0).collect())
    } else {
        Cow::Borrowed(bytes)
    }
}

/// A name or a content in four bytes. If two share one, a file is read in vain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ShortHash(u32);

impl ShortHash {
    pub(crate) fn of(name: &[u8]) -> Self {
        let mut hasher = XxHash32::with_seed(0);
        hasher.write(name);
        Self(hasher.finish_32())
    }
}

pub(crate) fn is_of_name(byte: u8) -> bool {
    matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.')
}

/// Returns the value of each key `name` in YAML or JSON, if an object of Kubernetes can have it.
pub(crate) fn names(bytes: &[u8]) -> Vec<&[u8]> {
    let value = |at: usize| {
        let rest = bytes.get(at..)?.strip_prefix(b"name")?;
        let rest = without_quote(rest).strip_prefix(b":")?;
        let rest = without_quote(rest.trim_ascii_start());
        let name = rest.iter().take(MOST_NAME_BYTES);
        let length = name.take_while(|byte| is_of_name(**byte)).count();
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
