//! An unpacked disk, with the settings of its nodes.
//!
//! `server.properties` is for the node under test. The healthy nodes that it needs are in
//! `peers/ID`, each with a `server.properties` too.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use krabka_format_kafka_tests::cluster::ports;
use krabka_format_tests::golden;
use tempfile::TempDir;

use crate::table::State;

pub(crate) type Properties = BTreeMap<String, String>;

const LOOPBACK: &str = "127.0.0.1:";

/// Settings with which a node does in its first second what it otherwise does in its first
/// minutes, and stops without waiting for other nodes.
const SHORT_INTERVALS: [(&str, &str); 7] = [
    ("log.initial.task.delay.ms", "100"),
    ("log.flush.offset.checkpoint.interval.ms", "300"),
    ("log.flush.start.offset.checkpoint.interval.ms", "300"),
    ("replica.high.watermark.checkpoint.interval.ms", "300"),
    ("leader.imbalance.check.interval.seconds", "1"),
    ("replica.fetch.backoff.ms", "200"),
    ("controlled.shutdown.enable", "false"),
];

/// A temporary directory with the log directories of one or more nodes.
#[derive(Debug)]
pub(crate) struct Disk(TempDir);

impl Disk {
    pub(crate) fn empty() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    /// Unpacks the disk of a state, and runs its command.
    pub(crate) fn in_state(state: &State) -> Self {
        let disk = Self::unpacked(state.disk);
        golden::shell(&state.command, disk.path());
        disk
    }

    pub(crate) fn unpacked(name: &str) -> Self {
        let disk = Self::empty();
        golden::unpack(&format!("node-states/{name}.tar.gz"), disk.path());
        disk
    }

    pub(crate) fn path(&self) -> &Path {
        self.0.path()
    }

    /// Returns the settings of the node under test, as they are in the file.
    pub(crate) fn properties(&self) -> Properties {
        properties(self.path())
    }

    /// Returns the settings for a start, with free ports and absolute paths. The first are those of
    /// the node under test.
    pub(crate) fn nodes(&self) -> Vec<Properties> {
        let mut node_dirs = vec![self.path().to_owned()];
        node_dirs.extend(entries(&self.path().join("peers")));
        let mut ports = BTreeMap::new();
        let settings = |node_dir: &PathBuf| {
            let mut node = properties(node_dir);
            for value in node.values_mut() {
                *value = with_free_ports(value, &mut ports);
            }
            for key in ["log.dirs", "metadata.log.dir"] {
                if let Some(value) = node.get_mut(key) {
                    let absolute = |name| node_dir.join(name).display().to_string();
                    *value = value.split(',').map(absolute).collect::<Vec<_>>().join(",");
                }
            }
            node.extend(SHORT_INTERVALS.map(|(key, value)| (key.to_owned(), value.to_owned())));
            node
        };
        node_dirs.iter().map(settings).collect()
    }

    /// Returns the relative paths of all files and directories, sorted. Links are not followed.
    pub(crate) fn paths(&self) -> Vec<String> {
        let mut paths = Vec::new();
        let mut pending = entries(self.path());
        while let Some(path) = pending.pop() {
            if !path.is_symlink() {
                pending.extend(entries(&path));
            }
            let relative = path.strip_prefix(self.path()).unwrap();
            paths.push(relative.display().to_string());
        }
        paths.sort();
        paths
    }
}

/// Returns the port for clients, if the node is a broker.
pub(crate) fn client_port(node: &Properties) -> Option<u16> {
    let mut listeners = node["listeners"].split(',');
    let listener = listeners.find(|listener| listener.starts_with("PLAINTEXT"))?;
    listener.rsplit(':').next()?.parse().ok()
}

fn properties(node_dir: &Path) -> Properties {
    let text = fs::read_to_string(node_dir.join("server.properties")).unwrap();
    let pairs = text.lines().filter_map(|line| line.split_once('='));
    let owned = |(key, value): (&str, &str)| (key.to_owned(), value.to_owned());
    pairs.map(owned).collect()
}

/// Returns the entries of a directory, sorted. Anything else has none.
fn entries(directory: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(directory).into_iter().flatten();
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    paths
}

/// Replaces each port in `value`. `ports` remembers the replacements.
fn with_free_ports(value: &str, ports: &mut BTreeMap<String, u16>) -> String {
    let mut pieces: Vec<String> = value.split(LOOPBACK).map(str::to_owned).collect();
    for piece in &mut pieces[1..] {
        let end = piece.find(',').unwrap_or(piece.len());
        let port = ports
            .entry(piece[..end].to_owned())
            .or_insert_with(ports::free);
        piece.replace_range(..end, &port.to_string());
    }
    pieces.join(LOOPBACK)
}
