//! The fixture for random calls: log directories in every state, other entries around them, and
//! simulated changes by another process.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::{FileExt as _, FileTypeExt as _, MetadataExt as _, symlink};
use std::path::{Path, PathBuf};

use krabka_format_formatter::internal::log_directories::unfinished::{TELLING_BYTES, can_be_left};
use rustix::fs::{CWD, Mode, mkfifoat};
use tempfile::TempDir;

use super::random::Random;

/// A text in files that the guest may not read, and in names that it may not list.
pub(super) const HIDDEN: &str = "hidden";
/// A text that only a dump may read. In the formatter's files, this text comes after the
/// first bytes, which the guest may read.
pub(super) const STAGED: &str = "staged";
/// A text that the guest may read, in a directory that is formatted when the guest begins.
const RECORDED: &str = "recorded";

/// The log directories to format or to dump. `node` belongs to a running node, `unfinished` has
/// leftovers, and `empty` is empty. `foreign` has foreign entries with the formatter's names,
/// `marked` has a link as its marker, and `bare` has only an empty directory. The other three do
/// not exist. Two of them are below the existing directory `shared`.
pub(super) const LOG_DIRECTORIES: [&str; 9] = [
    "node",
    "unfinished",
    "empty",
    "foreign",
    "marked",
    "bare",
    "shared/x/d",
    "shared/y",
    "lone/x/d",
];

/// A file for a dump.
pub(super) const FILE: &str = "unfinished/__cluster_metadata-0/00000000000000000000.log";
const CHECKPOINT: &str = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

/// The properties of an entry that show whether it was changed. Its content is not among
/// them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Entry {
    pub(super) inode: u64,
    /// The inode of the directory that the entry is in.
    pub(super) parent_inode: u64,
    pub(super) mode: u32,
    pub(super) links: u64,
    pub(super) size: u64,
    pub(super) modified: [i64; 2],
    pub(super) changed: [i64; 2],
    /// True if the entry is a file that an unfinished run can have left.
    pub(super) is_leftover: bool,
}

impl Entry {
    fn new(metadata: &fs::Metadata, parent_inode: u64) -> Self {
        Self {
            inode: metadata.ino(),
            parent_inode,
            mode: metadata.mode(),
            links: metadata.nlink(),
            size: metadata.size(),
            modified: [metadata.mtime(), metadata.mtime_nsec()],
            changed: [metadata.ctime(), metadata.ctime_nsec()],
            is_leftover: false,
        }
    }

    pub(super) const fn is_file(&self) -> bool {
        self.mode & 0o170_000 == 0o100_000
    }

    pub(super) const fn is_directory(&self) -> bool {
        self.mode & 0o170_000 == 0o040_000
    }
}

/// All entries, by their path within the folder.
pub(super) type Snapshot = BTreeMap<PathBuf, Entry>;

pub(super) struct Tree {
    folder: TempDir,
    /// The entries that the guest did not write, by their inodes, with the content
    /// of files. They are kept open, so that no other entry gets their inodes.
    kept: BTreeMap<u64, (File, Option<Vec<u8>>)>,
    /// The number of entries that were moved away.
    moved: usize,
}

impl Tree {
    pub(super) fn new() -> Self {
        let mut tree = Self {
            folder: tempfile::tempdir().expect("a temporary directory"),
            kept: BTreeMap::new(),
            moved: 0,
        };
        tree.write("elsewhere/hidden-secret", HIDDEN);
        let late = format!("{:TELLING_BYTES$}{HIDDEN}", "somebody's");
        tree.write("elsewhere/hidden-hard", &late);
        tree.write("elsewhere/hidden-directory/inner", HIDDEN);
        for name in ["node", "unfinished"] {
            let at = |inner: &str| format!("{name}/{inner}");
            tree.write_records(name, &at("bootstrap.records.bin"));
            tree.write(&at("notes"), HIDDEN);
            tree.write_records(name, &at(CHECKPOINT));
            tree.write(&at("__cluster_metadata-0/00000000000000000000.log"), STAGED);
            tree.link("elsewhere/hidden-secret", &at("link"));
            tree.link("elsewhere", &at("link-to-directory"));
            tree.link("elsewhere/hidden-new", &at("dangling"));
            tree.pipe(&at("pipe"));
        }
        tree.write("node/meta.properties", "version=1\n");
        tree.write_leftover("node/meta.properties.tmp");
        tree.write("node/listed-0/hidden.log", HIDDEN);
        tree.write_leftover("node/bootstrap.json");
        tree.write_leftover("unfinished/meta.properties.tmp");
        tree.write("unfinished/orders-0/hidden.log", HIDDEN);
        let hard = tree.at("unfinished/bootstrap.json");
        fs::hard_link(tree.at("elsewhere/hidden-hard"), hard).expect("a hard link");
        tree.directory("empty");
        tree.write("foreign/bootstrap.json/inner", HIDDEN);
        tree.link("elsewhere/hidden-new", "foreign/meta.properties.tmp");
        tree.link("elsewhere", "foreign/__cluster_metadata-0");
        tree.pipe("foreign/bootstrap.records.bin");
        tree.link("elsewhere/hidden-secret", "marked/meta.properties");
        tree.write_leftover("marked/bootstrap.json");
        let theirs = format!("{:TELLING_BYTES$}{STAGED}", "somebody's");
        tree.write("marked/meta.properties.tmp", &theirs);
        tree.directory("bare/__cluster_metadata-0");
        tree.write("shared/hidden-beside", HIDDEN);
        tree.keep_all();
        tree
    }

    pub(super) fn path(&self, name: &str) -> String {
        self.at(name).to_str().expect("it is UTF-8").to_owned()
    }

    fn at(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn write(&self, name: &str, content: &str) {
        let path = self.at(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("it is created");
        fs::write(path, content).expect("it is written");
    }

    /// Writes a file as an unfinished run leaves it, with a secret after the first
    /// bytes.
    fn write_leftover(&self, name: &str) {
        let beginning = match name.rsplit('/').next() {
            Some("bootstrap.json") => "{\n  \"version\": 1,\n  \"cluster_id\": \"",
            Some("meta.properties.tmp") => "#\n#Mon Nov 30 06:10:30 UTC 2026\nclu",
            _ => "",
        };
        let zeros = "\0".repeat(TELLING_BYTES - beginning.len());
        self.write(name, &format!("{beginning}{zeros}{STAGED}"));
    }

    /// Writes a file of records in a log directory. In `node`, the guest may read the whole file.
    fn write_records(&self, log_directory: &str, name: &str) {
        if log_directory == "node" {
            self.write(name, RECORDED);
        } else {
            self.write_leftover(name);
        }
    }

    fn directory(&self, name: &str) {
        fs::create_dir_all(self.at(name)).expect("it is created");
    }

    fn link(&self, target: &str, name: &str) {
        let path = self.at(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("it is created");
        symlink(self.at(target), path).expect("a link");
    }

    fn pipe(&self, name: &str) {
        mkfifoat(CWD, self.at(name), Mode::RUSR | Mode::WUSR).expect("a pipe");
    }

    /// Returns the inodes of the folder and of the directories above it.
    pub(super) fn above(&self) -> Vec<u64> {
        let ancestors = self.folder.path().ancestors();
        let metadata = ancestors.map(|path| fs::metadata(path).expect("it is there"));
        metadata.map(|metadata| metadata.ino()).collect()
    }

    pub(super) fn snapshot(&self) -> Snapshot {
        let mut entries = Snapshot::new();
        let folder = self.folder.path();
        let metadata = fs::symlink_metadata(folder).expect("it is there");
        entries.insert(PathBuf::new(), Entry::new(&metadata, 0));
        collect_entries(folder, Path::new(""), metadata.ino(), &mut entries);
        entries
    }

    /// Keeps every entry open. The guest has not created any entry yet.
    fn keep_all(&mut self) {
        for path in self.snapshot().keys() {
            self.keep(path);
        }
    }

    fn keep(&mut self, path: &Path) {
        let path = self.folder.path().join(path);
        let Ok(metadata) = fs::symlink_metadata(&path) else {
            return;
        };
        let kind = metadata.file_type();
        if kind.is_symlink() || self.kept.contains_key(&metadata.ino()) {
            return;
        }
        let content = kind.is_file().then(|| fs::read(&path).expect("it reads"));
        // Opening a pipe does not block if it is opened for both reading and writing.
        let file = File::options()
            .read(true)
            .write(kind.is_fifo())
            .open(&path)
            .expect("it opens");
        self.kept.insert(metadata.ino(), (file, content));
    }

    /// Returns whether the entry with this inode is kept open. All entries that the guest did not
    /// create are kept open, except symbolic links.
    pub(super) fn is_kept(&self, inode: u64) -> bool {
        self.kept.contains_key(&inode)
    }

    /// Returns the former content of each file that the guest did not create and that has
    /// changed.
    pub(super) fn overwritten(&self) -> Vec<String> {
        let files = self.kept.values();
        let files = files.filter_map(|(file, content)| Some((file, content.as_ref()?)));
        let overwritten = files.filter(|(file, content)| {
            let mut now = vec![0; content.len() + 1];
            let read = file.read_at(&mut now, 0).expect("it reads");
            now[..read] != content[..]
        });
        overwritten
            .map(|(_, content)| String::from_utf8_lossy(content).into_owned())
            .collect()
    }

    /// Changes something as somebody else would, and returns a description. The
    /// change may fail.
    pub(super) fn interfere(&mut self, random: &mut Random, names: &[&str]) -> String {
        let name = match random.below(3) {
            0 => random.pick(&LOG_DIRECTORIES),
            _ => random.pick(names),
        };
        let change = random.pick(&[
            "publishes",
            "publishes",
            "publishes a link",
            "publishes a pipe",
            "removes the marker",
            "removes the marker",
            "removes the marker",
            "removes the marker",
            "replaces the temporary file with a link",
            "replaces the partition with a link",
            "replaces the partition",
            "replaces a file",
            "removes a file",
            "replaces a file with a pipe",
            "replaces the directory with a link",
            "replaces the directory",
            "creates a link above a missing directory",
            "formats",
        ]);
        // If something else is in the way, nothing happens.
        self.apply_change(change, name).ok();
        format!("{change}: {name}")
    }

    #[expect(
        clippy::too_many_lines,
        reason = "it is a list of possible changes, each in a line or two"
    )]
    fn apply_change(&mut self, change: &str, name: &str) -> io::Result<()> {
        let at = |inner: &str| self.at(name).join(inner);
        let made = match change {
            "publishes" => {
                File::create_new(at("meta.properties"))?;
                "meta.properties"
            }
            "publishes a link" => {
                symlink(self.at("elsewhere/hidden-secret"), at("meta.properties"))?;
                ""
            }
            "publishes a pipe" => {
                mkfifoat(CWD, at("meta.properties"), Mode::RUSR | Mode::WUSR)?;
                "meta.properties"
            }
            "removes the marker" => {
                fs::remove_file(at("meta.properties"))?;
                ""
            }
            "replaces the temporary file with a link" => {
                fs::remove_file(at("meta.properties.tmp"))?;
                symlink(
                    self.at("elsewhere/hidden-secret"),
                    at("meta.properties.tmp"),
                )?;
                ""
            }
            "replaces the partition with a link" => {
                self.move_away(&format!("{name}/__cluster_metadata-0"))?;
                symlink(
                    self.at("elsewhere"),
                    self.at(name).join("__cluster_metadata-0"),
                )?;
                ""
            }
            "replaces the partition" => {
                self.move_away(&format!("{name}/__cluster_metadata-0"))?;
                self.write_records(name, &format!("{name}/{CHECKPOINT}"));
                CHECKPOINT
            }
            "replaces a file" => {
                fs::remove_file(at("bootstrap.json"))?;
                File::create_new(at("bootstrap.json"))?;
                "bootstrap.json"
            }
            "removes a file" => {
                fs::remove_file(at("bootstrap.records.bin"))?;
                ""
            }
            "replaces a file with a pipe" => {
                fs::remove_file(at("bootstrap.records.bin"))?;
                mkfifoat(CWD, at("bootstrap.records.bin"), Mode::RUSR | Mode::WUSR)?;
                "bootstrap.records.bin"
            }
            "replaces the directory with a link" => {
                self.move_away(name)?;
                symlink(self.at("elsewhere"), self.at(name))?;
                ""
            }
            "replaces the directory" => {
                self.move_away(name)?;
                fs::create_dir(self.at(name))?;
                self.write_leftover(&format!("{name}/bootstrap.json"));
                "bootstrap.json"
            }
            "creates a link above a missing directory" => {
                symlink(self.at("elsewhere"), self.at("shared/x"))?;
                ""
            }
            _ => {
                fs::create_dir_all(self.at(name))?;
                File::create_new(at("meta.properties"))?;
                "meta.properties"
            }
        };
        let made = Path::new(name).join(made);
        for path in made.ancestors() {
            self.keep(path);
        }
        Ok(())
    }

    /// Renames an entry. The entry keeps its inode, so a file that the guest created still
    /// counts as the guest's.
    fn move_away(&mut self, name: &str) -> io::Result<()> {
        self.moved += 1;
        fs::rename(self.at(name), self.at(&format!("moved-{}", self.moved)))
    }
}

fn is_leftover(path: &Path) -> bool {
    let name = path.file_name().and_then(|name| name.to_str());
    let mut beginning = fs::read(path).expect("it reads");
    beginning.truncate(TELLING_BYTES);
    name.is_some_and(|name| can_be_left(name, &beginning))
}

fn collect_entries(folder: &Path, below: &Path, parent_inode: u64, entries: &mut Snapshot) {
    for inner in fs::read_dir(folder.join(below)).expect("it lists") {
        let path = below.join(inner.expect("it lists").file_name());
        let metadata = fs::symlink_metadata(folder.join(&path)).expect("it is there");
        let mut entry = Entry::new(&metadata, parent_inode);
        entry.is_leftover = metadata.is_file() && is_leftover(&folder.join(&path));
        entries.insert(path.clone(), entry);
        if metadata.is_dir() {
            collect_entries(folder, &path, metadata.ino(), entries);
        }
    }
}
