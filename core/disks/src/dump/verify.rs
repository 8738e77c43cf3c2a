//! Verifies a directory (`--verify`): reads all logs in the directory, checks that the files belong
//! together, and lists the entries that are left out.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Depth, DirectoryFacts, Target};
use krabka_format_formatter::filesystem::{
    Directory, Entry, EntryKind, ErrorKind, Fault, Operation, join,
};
use krabka_format_formatter::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, BROKER_FILES, CLEAN_SHUTDOWN,
    LOST_AND_FOUND, METADATA_PARTITION, OBSERVER, ZERO_CHECKPOINT,
};
use krabka_format_formatter::partition_name::{PartitionName, PartitionState};
use krabka_format_formatter::records::kafka::log::{End, Log};
use krabka_format_formatter::{Code, meta_properties};

use super::judge;
use super::options::{Form, reads_directory};
use crate::metadata_log::Scan;
use crate::metadata_log::damage::Damage;
use crate::metadata_log::file_name::{file_name, is_segment};
use crate::metadata_log::left_out::LeftOut;
use crate::metadata_log::order::{list, no_directory, rank, reads_file};
use crate::metadata_log::recognition::by_listing;
use crate::metadata_log::segments::Segments;
use crate::metadata_log::tally::Tally;
use crate::metadata_log::verdict::{Contents, NotRead, State};
use crate::startup::segments::torn_tail;

/// The number of files in a directory and below it, by verdict.
#[derive(Debug, Default)]
struct Within {
    files: u64,
    damaged: u64,
    unread: u64,
    /// The number of partitions whose files do not form a log together.
    partitions: u64,
    /// The name of the directory's own last segment, if it ends inside a batch.
    torn_tail: Option<String>,
}

impl Within {
    fn add(&mut self, state: &State) {
        let one = |is: bool| u64::from(is);
        self.add_all(&Self {
            files: 1,
            damaged: one(matches!(state, State::Damaged(_))),
            unread: one(matches!(state, State::NotRead(_) | State::Unreadable(_))),
            ..Self::default()
        });
    }

    fn add_all(&mut self, below: &Self) {
        self.files = self.files.saturating_add(below.files);
        self.damaged = self.damaged.saturating_add(below.damaged);
        self.unread = self.unread.saturating_add(below.unread);
        self.partitions = self.partitions.saturating_add(below.partitions);
    }
}

/// The entries of a directory: the ones to verify, and the ones to leave out.
#[derive(Debug, Default)]
struct Entries {
    files: Vec<String>,
    partitions: Vec<Entry>,
    /// The names that two entries seem to share. At least one of the two names is not UTF-8. After
    /// the conversion to UTF-8, both names look the same.
    doubled: Vec<String>,
    left_out: LeftOut,
    /// The kind of the log, if the names of the other files show it.
    log: Option<Log>,
    /// True if a broker has used the directory as a log directory.
    is_brokers: bool,
    /// True if the directory [`OBSERVER`] is there.
    has_observer: bool,
    /// True if the file [`CLEAN_SHUTDOWN`] is there.
    was_shut_down: bool,
}

impl Entries {
    /// Sorts the entries of a directory into groups. A partition contains no partitions.
    fn of(listed: Vec<Entry>, is_partition: bool) -> Self {
        let mut entries = Self {
            log: by_listing(&listed),
            ..Self::default()
        };
        let mut before = String::new();
        for entry in listed {
            let is_read = reads_file(&entry.name) || !is_partition && may_be_partition(&entry);
            if is_read && entry.name == before {
                entries.doubled.push(entry.name);
                continue;
            }
            before.clone_from(&entry.name);
            entries.is_brokers |= BROKER_FILES.contains(&entry.name.as_str());
            entries.was_shut_down |= entry.name == CLEAN_SHUTDOWN;
            entries.has_observer |= entry.name == OBSERVER && entry.kind == EntryKind::Directory;
            if reads_file(&entry.name) {
                entries.files.push(entry.name);
            } else if !is_partition && may_be_partition(&entry) {
                entries.partitions.push(entry);
            } else {
                entries.left_out.add(entry.name);
            }
        }
        entries.files.sort_by_key(|name| rank(name));
        entries
            .partitions
            .sort_by_key(|entry| entry.name != METADATA_PARTITION);
        entries
    }

    fn has(&self, name: &str) -> bool {
        self.files.iter().any(|file| file == name)
    }

    /// Returns whether a node has left other files here, such as indexes.
    const fn has_traces(&self) -> bool {
        self.left_out.without_records > 0 || self.left_out.deleted > 0
    }

    /// Returns whether this is the directory of the metadata log of a krabka node that is only a
    /// broker.
    const fn has_only_observer(&self) -> bool {
        self.has_observer && self.files.is_empty() && !self.has_traces()
    }

    /// Returns whether this is, or was, a log directory.
    fn is_log_directory(&self) -> bool {
        let first_records = [BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS];
        self.is_brokers
            || !self.partitions.is_empty()
            || first_records.iter().any(|name| self.has(name))
    }
}

/// Returns whether an entry may be a partition. This is a directory with the name of a partition,
/// or a symbolic link with such a name. An entry named `__cluster_metadata-0` counts whatever its
/// kind is.
fn may_be_partition(entry: &Entry) -> bool {
    reads_directory(&entry.name, Form::Verdict)
        && (entry.name == METADATA_PARTITION
            || matches!(entry.kind, EntryKind::Directory | EntryKind::SymbolicLink))
}

/// Returns whether a directory is that of a partition, but has no log. A node always keeps the last
/// segment, until it deletes the partition. Only a metadata log can have no segment. It has just
/// the zero checkpoint until its node runs for the first time. A krabka node that is only a broker
/// never writes a segment of the metadata log.
fn lacks_log(path: &str, entries: &Entries) -> bool {
    let name = file_name(path);
    if name == METADATA_PARTITION || entries.log == Some(Log::Metadata) {
        let is_new = entries.files == [ZERO_CHECKPOINT] && !entries.has_traces();
        let needs_none = is_new || entries.has_only_observer();
        return !needs_none && !entries.files.iter().any(|file| is_segment(file));
    }
    let is_kept =
        PartitionName::parse(name).is_some_and(|name| name.state != PartitionState::Deleted);
    is_kept && entries.files.is_empty()
}

/// Returns whether a directory on the command line may be empty. A shell pattern such as
/// `/data/*` also matches `lost+found`, and partitions that a node is deleting.
fn may_be_empty(path: &str, entries: &Entries) -> bool {
    let name = file_name(path);
    name == LOST_AND_FOUND
        || name == METADATA_PARTITION && entries.has_only_observer()
        || PartitionName::parse(name).is_some_and(|name| name.state == PartitionState::Deleted)
}

fn check_log(path: &str, entries: &Entries, findings: &mut Tally) {
    if lacks_log(path, entries) {
        let text = "it is a partition directory, but has no log";
        findings.damage(None, &Damage::Files(text.into()));
    }
}

impl Scan<'_> {
    /// Verifies a directory: a log directory with its partitions, or a partition.
    pub(super) fn verify(
        &mut self,
        path: &str,
        directory: &dyn Directory,
    ) -> Option<DirectoryFacts> {
        let entries = match list(directory) {
            Ok(listed) => Entries::of(listed, false),
            Err(fault) => {
                self.unreadable(&fault.at(path));
                return None;
            }
        };
        let mut findings = Tally::default();
        let mut within = self.verify_files(path, directory, &entries, &mut findings);
        for partition in &entries.partitions {
            if !self.goes_on() {
                return None;
            }
            let below = self.verify_partition(&join(path, &partition.name), directory, partition);
            within.add_all(&below);
            // Kafka recovers the metadata log at every start.
            let is_trusted = entries.was_shut_down && partition.name != METADATA_PARTITION;
            if let Some(segment) = below.torn_tail.filter(|_| is_trusted) {
                let segment = Target::new(path, &partition.name).file(&segment);
                judge::tell(&torn_tail(segment), self.output);
            }
        }
        if entries.is_log_directory() {
            if !entries.has(meta_properties::FILE_NAME) {
                let text = "there is no meta.properties, and no node starts without it";
                findings.damage(None, &Damage::Files(text.into()));
            }
        } else if !entries.files.is_empty() || entries.has_traces() {
            // An empty directory is not checked here: it may be a log directory that is not
            // formatted.
            check_log(path, &entries, &mut findings);
        }
        // If a log directory is empty, its disk may not be mounted.
        self.totals.found_damage |= within.files == 0 && !may_be_empty(path, &entries);
        let is_judged = entries.is_log_directory() || entries.has(meta_properties::FILE_NAME);
        let mut facts = is_judged.then(|| DirectoryFacts::observe(path, directory, Depth::Copies));
        if let Some(facts) = &mut facts {
            judge::directory(facts, within.damaged == 0, &mut findings, self.output);
            facts.bootstrap.forget_records();
        }
        self.conclude_directory(path, &within, findings, entries.left_out);
        facts
    }

    /// Verifies the directory of a partition, and returns the counts of its files.
    fn verify_partition(&mut self, path: &str, directory: &dyn Directory, entry: &Entry) -> Within {
        let opened = match entry.kind {
            EntryKind::Directory => directory.open_directory(&entry.name),
            kind => Err(no_directory(kind)),
        };
        let listed = opened.and_then(|opened| Ok((list(opened.as_ref())?, opened)));
        let (entries, opened) = match listed {
            Ok((listed, opened)) => (Entries::of(listed, true), opened),
            Err(fault) => return self.count_missed(path, fault),
        };
        let mut findings = Tally::default();
        let mut within = self.verify_files(path, opened.as_ref(), &entries, &mut findings);
        check_log(path, &entries, &mut findings);
        let partitions = findings.faults().min(1);
        self.conclude_directory(path, &within, findings, entries.left_out);
        within.partitions = partitions;
        within
    }

    /// Verifies the files of one directory.
    fn verify_files(
        &mut self,
        path: &str,
        directory: &dyn Directory,
        entries: &Entries,
        findings: &mut Tally,
    ) -> Within {
        let mut within = Within::default();
        for name in &entries.doubled {
            let fault = Fault::new(Operation::Open, ErrorKind::NotFound);
            within.add_all(&self.count_missed(&join(path, name), fault));
        }
        let mut segments = Segments::default();
        for name in &entries.files {
            if !self.goes_on() {
                break;
            }
            let path = join(path, name);
            let read = directory
                .open_file(name)
                .and_then(|mut file| self.read(entries.log, &path, file.as_mut()));
            let state = read.as_ref().ok().and_then(Option::as_ref);
            if let Some(damage) = segments.follow(name, state) {
                findings.damage(None, &damage);
            }
            if is_segment(name) {
                let is_torn = matches!(state, Some(State::Damaged(found))
                    if matches!(found.code, Code::TornBatch | Code::TrailingBytes));
                within.torn_tail = is_torn.then(|| name.clone());
            }
            match read {
                Ok(Some(state)) => {
                    within.add(&state);
                    self.conclude(path, state);
                }
                Ok(None) => self.totals.is_cut_short = true,
                Err(fault) => within.add_all(&self.count_missed(&path, fault)),
            }
        }
        within
    }

    /// Notes that an entry cannot be read, and counts it if it exists.
    fn count_missed(&mut self, path: &str, fault: Fault) -> Within {
        let files = u64::from(self.missed(path, fault));
        Within {
            files,
            unread: files,
            ..Within::default()
        }
    }

    /// Notes the result for a directory, after the results for its entries.
    fn conclude_directory(
        &mut self,
        path: &str,
        within: &Within,
        mut findings: Tally,
        left_out: LeftOut,
    ) {
        if !self.goes_on() {
            return;
        }
        let Within {
            files,
            damaged,
            unread,
            partitions,
            ..
        } = *within;
        if damaged > 0 {
            findings.damage(None, &Damage::Within { damaged, files });
        }
        if partitions > 0 {
            findings.damage(None, &Damage::Partitions(partitions));
        }
        if unread > 0 {
            findings.not_read(NotRead::Files { unread, files });
        } else if files == 0 {
            findings.not_read(NotRead::NothingInIt);
        }
        let state = findings.state(Some(Contents::Files(files)), End::Whole);
        self.conclude_with(path.into(), state, left_out);
    }
}
