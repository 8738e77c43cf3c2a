//! A temporary folder with log directories and other entries, and snapshots to detect changes in
//! it.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::{MetadataExt, symlink};
use std::path::Path;

use rustix::fs::{CWD, Mode, mkfifoat};
use rustix::process::umask;
use tempfile::TempDir;

/// The properties of an entry that show whether it was changed: its kind and permissions,
/// its links, its size, its content, and the times of its last change.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct EntryState {
    mode: u32,
    links: u64,
    size: u64,
    changed: [i64; 4],
    content: Option<Vec<u8>>,
}

pub(super) struct Fixture {
    folder: TempDir,
}

impl Fixture {
    /// Creates three directories. `node` is the log directory of a running node, and
    /// `unfinished` has the files of an unfinished run. These two also have partitions and
    /// foreign entries. `elsewhere` is not a log directory, and contains a secret.
    pub(super) fn new() -> Self {
        // The modes of new files must not depend on the caller's umask.
        umask(Mode::WGRP | Mode::WOTH);
        let fixture = Self {
            folder: tempfile::tempdir().expect("a temporary directory"),
        };
        fixture.write("elsewhere/secret", "secret");
        for directory in ["node", "unfinished"] {
            let at = |name: &str| format!("{directory}/{name}");
            fixture.write(&at("bootstrap.json"), "{");
            fixture.write(&at("bootstrap.records.bin"), "\0\0");
            fixture.write(&at("orders-0/00000000000000000000.log"), "orders");
            fixture.write(
                &at("__cluster_metadata-0/00000000000000000000-0000000000.checkpoint"),
                "checkpoint",
            );
            fixture.write(&at("__cluster_metadata-0/00000000000000000000.log"), "log");
            fixture.write(&at("notes"), "notes");
            fixture.link("../elsewhere/secret", &at("link"));
            fixture.link("../elsewhere", &at("link-to-directory"));
            mkfifoat(CWD, fixture.at(&at("pipe")), Mode::RUSR | Mode::WUSR).expect("a pipe");
        }
        fixture.write("node/meta.properties", "version=1\n");
        fixture.write("unfinished/meta.properties.tmp", "#\n#Mon");
        fixture
    }

    pub(super) fn path(&self, name: &str) -> String {
        let path = self.folder.path().join(name);
        path.to_str().expect("it is UTF-8").to_owned()
    }

    pub(super) fn write(&self, name: &str, content: &str) {
        let path = self.folder.path().join(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("it is created");
        fs::write(path, content).expect("it is written");
    }

    pub(super) fn link(&self, target: &str, name: &str) {
        symlink(target, self.folder.path().join(name)).expect("it is made");
    }

    pub(super) fn remove(&self, name: &str) {
        fs::remove_file(self.folder.path().join(name)).expect("it is removed");
    }

    /// Returns every entry of the folder, by its path.
    pub(super) fn snapshot(&self) -> BTreeMap<String, EntryState> {
        let mut snapshot = BTreeMap::new();
        collect_entries(self.folder.path(), &mut snapshot);
        snapshot
    }

    fn at(&self, name: &str) -> std::path::PathBuf {
        self.folder.path().join(name)
    }
}

fn collect_entries(path: &Path, snapshot: &mut BTreeMap<String, EntryState>) {
    let metadata = fs::symlink_metadata(path).expect("it is there");
    let entry = EntryState {
        mode: metadata.mode(),
        links: metadata.nlink(),
        size: metadata.size(),
        changed: [
            metadata.mtime(),
            metadata.mtime_nsec(),
            metadata.ctime(),
            metadata.ctime_nsec(),
        ],
        content: metadata
            .is_file()
            .then(|| fs::read(path).expect("it reads")),
    };
    snapshot.insert(path.display().to_string(), entry);
    if metadata.is_dir() {
        for inner in fs::read_dir(path).expect("it lists") {
            collect_entries(&inner.expect("it lists").path(), snapshot);
        }
    }
}
