//! Generates log directories from a fuzz input, and checks the invariants
//! (docs/internals/invariants.md) that every format of them must keep.

use krabka_format_formatter::ids::{ClusterId, DirectoryId, NodeId, Uuid};
use krabka_format_formatter::internal::log_directories::unfinished::{TELLING_BYTES, can_be_left};
use krabka_format_formatter::meta_properties::MetaProperties;

use super::script::FuzzInput;
use crate::interruptions::read_meta_properties;
use crate::memory::{Content, Contents, SimulatedFilesystem};

/// The log directories.
pub(super) const DIRECTORIES: [&str; 4] = ["/d1", "/d2", "/x/d3", "/x/y/d4"];

/// The input byte that selects Kafka's layout for a command, or `bootstrap.checkpoint` for a file.
pub(super) const KAFKA_MARK: u8 = b'K';

/// The names below a log directory that the formatter may write or remove while
/// there is no `meta.properties`.
const FORMATTER_ENTRIES: [&str; 6] = [
    "meta.properties.tmp",
    "bootstrap.checkpoint",
    "bootstrap.json",
    "bootstrap.records.bin",
    "__cluster_metadata-0",
    "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
];

/// Checks INV-3: foreign files and each `meta.properties` are unchanged.
pub(super) fn check_foreign_unchanged(before: &Contents, after: &Contents) {
    for (path, content) in before {
        let is_leftover = DIRECTORIES.iter().any(|directory| {
            let name = path
                .strip_prefix(directory)
                .and_then(|name| name.strip_prefix('/'));
            // If there is a `meta.properties`, a run may remove only the temporary file beside it.
            name.is_some_and(|name| {
                is_leftover(name, content)
                    && (name == "meta.properties.tmp"
                        || !before.contains_key(&format!("{directory}/meta.properties")))
            })
        });
        if !is_leftover {
            assert_eq!(after.get(path), Some(content), "INV-3: {path}");
        }
    }
}

/// Returns whether an unfinished run can have left this entry below a log directory.
fn is_leftover(name: &str, content: &Content) -> bool {
    let file_name = name.rsplit('/').next().expect("a name");
    match content {
        Content::File(bytes) => {
            let beginning = &bytes[..bytes.len().min(TELLING_BYTES)];
            FORMATTER_ENTRIES.contains(&name) && can_be_left(file_name, beginning)
        }
        Content::Directory => name == "__cluster_metadata-0",
        _ => false,
    }
}

/// Checks INV-6: each newly formatted directory has the cluster id and node id
/// of the set, and a unique directory id.
pub(super) fn check_ids(arguments: &[&str], before: &Contents, after: &Contents) {
    let is_in_arguments = |directory: &&&str| {
        let directory = directory.trim_start_matches('/');
        let names_directory = |argument: &&str| {
            argument
                .split(['=', ','])
                .any(|path| path.trim_matches('/') == directory)
        };
        arguments.iter().any(names_directory)
    };
    let set: Vec<(&str, MetaProperties)> = DIRECTORIES
        .iter()
        .filter(is_in_arguments)
        .filter_map(|directory| Some((*directory, read_meta_properties(after, directory)?)))
        .collect();
    for (directory, properties) in &set {
        if read_meta_properties(before, directory).is_some() {
            continue;
        }
        for (other, peer) in &set {
            assert_eq!(
                peer.cluster_id(),
                properties.cluster_id(),
                "INV-6: {set:#?}"
            );
            assert_eq!(peer.node_id(), properties.node_id(), "INV-6: {set:#?}");
            let is_same = peer.directory_id() == properties.directory_id();
            assert_eq!(is_same, other == directory, "INV-6: {set:#?}");
        }
    }
}

/// The initial content of the disk.
pub(super) struct Tree(Vec<(String, Node)>);

enum Node {
    Directory,
    File(Vec<u8>),
    Link(String),
    Fifo,
}

impl Tree {
    pub(super) fn generate(input: &mut FuzzInput) -> Self {
        let mut nodes = vec![("/l".to_owned(), Node::Link("/d2".to_owned()))];
        while !input.is_exhausted() && nodes.len() < 24 {
            let directory = *input.choice(&DIRECTORIES);
            let names = [
                "",
                "meta.properties",
                "meta.properties.tmp",
                "bootstrap.json",
                "bootstrap.records.bin",
                "__cluster_metadata-0",
                "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
                "__cluster_metadata-0/00000000000000000000.log",
                "orders-0/00000000000000000000.log",
                "lost+found",
                "a\n\u{1b}[2J",
            ];
            let name = if input.take_if(KAFKA_MARK) {
                "bootstrap.checkpoint"
            } else {
                *input.choice(&names)
            };
            let node = match input.byte() % 6 {
                0 | 1 => Node::File(plausible_content(name, meta_properties(input))),
                2 => Node::File(input.bytes().to_vec()),
                3 => Node::Directory,
                4 => Node::Link(input.choice(&["/d1", "/d2", "/nowhere", "."]).to_string()),
                _ => Node::Fifo,
            };
            let path = format!("{directory}/{name}");
            let conflicts = |(known, kind): &(String, Node)| {
                *known == path
                    || known.starts_with(&format!("{path}/"))
                    || path.starts_with(&format!("{known}/")) && !matches!(kind, Node::Directory)
            };
            if name.is_empty() {
                nodes.push((directory.to_owned(), Node::Directory));
            } else if !nodes.iter().any(conflicts) {
                nodes.push((path, node));
            }
        }
        Self(nodes)
    }

    pub(super) fn build(&self) -> SimulatedFilesystem {
        let mut disk = SimulatedFilesystem::new();
        for (path, node) in &self.0 {
            disk = match node {
                Node::Directory => disk.directory(path),
                Node::File(bytes) => disk.file(path, bytes.clone()),
                Node::Link(target) => disk.link(path, target),
                Node::Fifo => disk.fifo(path),
            };
        }
        disk
    }
}

/// Returns the beginning of the file that a run writes under this name. For any
/// other name, it returns `meta_properties`.
fn plausible_content(name: &str, meta_properties: Vec<u8>) -> Vec<u8> {
    match name.rsplit('/').next() {
        Some("bootstrap.json") => b"{\n  \"version\": 1,\n".to_vec(),
        Some("bootstrap.records.bin") => b"\0\0\x1e\0\0\0".to_vec(),
        Some("bootstrap.checkpoint" | "00000000000000000000-0000000000.checkpoint") => vec![0; 12],
        _ => meta_properties,
    }
}

/// Returns a `meta.properties` of some node and cluster. Sometimes it has no
/// directory id, like the files of Kafka before 3.7.
fn meta_properties(input: &mut FuzzInput) -> Vec<u8> {
    let cluster = ClusterId(Uuid::from_bytes([*input.choice(&[1, 2]); 16]));
    let node = NodeId::new(*input.choice(&[1, 2])).expect("not negative");
    let directory = input.byte();
    if directory == u8::MAX {
        return format!("cluster.id={cluster}\nnode.id={node}\nversion=1\n").into_bytes();
    }
    let directory = DirectoryId(Uuid::from_bytes([directory | 2; 16]));
    MetaProperties::new(cluster, node, directory).write(0)
}
