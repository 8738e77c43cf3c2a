//! Reads a log directory into memory, following symbolic links as Kafka does, and parses its small
//! text files.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Read as _;
use std::path::Path;
use std::process::Command;

/// Reading stops at this many zeros. Kafka preallocates hundreds of megabytes, and on the recorded
/// disks no data follows such a run.
static ZEROS: [u8; 8192] = [0; 8192];

/// The depth limit, which stops the recursion in a cycle of links.
const MAX_DEPTH: usize = 12;

/// The bytes of a file.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Content {
    length: u64,
    /// The bytes without most of the preallocated zeros at the end.
    pub(super) bytes: Vec<u8>,
}

/// A directory tree in memory.
#[derive(Debug, Default)]
pub(super) struct DirectoryTree {
    pub(super) path: String,
    pub(super) files: BTreeMap<String, Content>,
    pub(super) subdirs: BTreeMap<String, DirectoryTree>,
}

impl DirectoryTree {
    /// Reads `path` below `root`. A missing directory is empty.
    pub(super) fn read(root: &Path, path: &str) -> Self {
        let mut directory = Self {
            path: path.to_owned(),
            ..Self::default()
        };
        for entry in fs::read_dir(root.join(path)).into_iter().flatten() {
            let entry = entry.expect("an entry is read");
            let name = entry.file_name().to_string_lossy().into_owned();
            match fs::metadata(entry.path()) {
                Ok(metadata) if metadata.is_file() => {
                    directory
                        .files
                        .insert(name, read_content(&entry.path(), metadata.len()));
                }
                Ok(metadata) if metadata.is_dir() && path.matches('/').count() < MAX_DEPTH => {
                    let child = Self::read(root, &directory.join(&name));
                    directory.subdirs.insert(name, child);
                }
                _ => {}
            }
        }
        directory
    }

    pub(super) fn join(&self, name: &str) -> String {
        format!("{}/{name}", self.path)
    }

    /// Returns the files at any depth, with their paths.
    pub(super) fn all_files(&self) -> Vec<(String, &Content)> {
        let files = self
            .files
            .iter()
            .map(|(name, file)| (self.join(name), file));
        files
            .chain(self.subdirs.values().flat_map(Self::all_files))
            .collect()
    }

    fn text(&self, name: &str) -> Option<String> {
        Some(String::from_utf8_lossy(&self.files.get(name)?.bytes).into_owned())
    }

    /// Finds the line of the file `name` that starts with `key`, and returns the rest of it.
    pub(super) fn value(&self, name: &str, key: &str) -> Option<String> {
        let text = self.text(name)?;
        Some(text.lines().find_map(|line| line.strip_prefix(key))?.into())
    }

    /// Returns `CLUSTER/NODE`, if this is a log directory.
    pub(super) fn node(&self) -> Option<String> {
        let cluster = self.value("meta.properties", "cluster.id=")?;
        let node = self.value("meta.properties", "node.id=")?;
        Some(format!("{cluster}/{node}"))
    }

    pub(super) fn topic_id(&self) -> Option<String> {
        self.value("partition.metadata", "topic_id: ")
    }

    /// Returns the start offset of a log's first leader epoch.
    pub(super) fn first_epoch_offset(&self) -> Option<u64> {
        let text = self.text("leader-epoch-checkpoint")?;
        text.lines().nth(2)?.split_once(' ')?.1.parse().ok()
    }

    /// Parses `{kind}-offset-checkpoint` into offsets by partition. Returns `None` if it is
    /// malformed.
    pub(super) fn checkpoint(&self, kind: &str) -> Option<BTreeMap<String, u64>> {
        let text = self
            .text(&format!("{kind}-offset-checkpoint"))
            .unwrap_or_default();
        let entry = |line: &&str| {
            let (partition, offset) = line.rsplit_once(' ')?;
            Some((partition.replace(' ', "-"), offset.parse().ok()?))
        };
        match &text.lines().collect::<Vec<_>>()[..] {
            [] | ["0"] => Some(BTreeMap::new()),
            ["0", count, entries @ ..] if count.parse() == Ok(entries.len()) => {
                entries.iter().map(entry).collect()
            }
            _ => None,
        }
    }

    /// Returns a partition's offset in a checkpoint, or else 0.
    pub(super) fn offset(&self, kind: &str, partition: &str) -> u64 {
        self.checkpoint(kind)
            .and_then(|mut offsets| offsets.remove(partition))
            .unwrap_or(0)
    }

    /// Returns the files that are named as segments, with their base offsets, in order.
    pub(super) fn segments(&self) -> Vec<(u64, &[u8])> {
        let files = self.files.iter();
        files
            .filter_map(|(name, file)| Some((base_offset(name)?, &file.bytes[..])))
            .collect()
    }
}

/// Returns the offset in the name of a segment.
pub(super) fn base_offset(name: &str) -> Option<u64> {
    let digits = name
        .strip_suffix(".log")
        .filter(|digits| digits.len() == 20)?;
    digits.parse().ok()
}

fn read_content(path: &Path, length: u64) -> Content {
    let file = File::open(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let mut bytes = Vec::new();
    while (bytes.len() as u64) < length && !bytes.ends_with(&ZEROS) {
        bytes.reserve(ZEROS.len());
        let read = (&file).take(ZEROS.len() as u64).read_to_end(&mut bytes);
        assert_ne!(read.expect("a file is read"), 0, "the file shrank");
    }
    Content { length, bytes }
}

/// Decompresses as much of a file as possible. Returns `None` if it is not compressed.
pub(super) fn decompressed(path: &Path, content: &Content) -> Option<Vec<u8>> {
    let program = match content.bytes[..] {
        [0x1f, 0x8b, ..] => "gzip",
        [0xfd, b'7', b'z', ..] => "xz",
        [0x28, 0xb5, 0x2f, 0xfd, ..] => "zstd",
        _ => return None,
    };
    let file = File::open(path).expect("a file opens");
    Some(
        Command::new(program)
            .arg("-dc")
            .stdin(file)
            .output()
            .expect(program)
            .stdout,
    )
}
