//! Verifies a directory (`--verify`): reads all logs in the directory, checks that the files belong
//! together, and lists the entries that are left out.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{
    Directory, Entry, EntryKind, ErrorKind, Fault, Operation,
};
use krabka_format_formatter::internal::diagnostics::{Depth, DirectoryFacts, Target};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, BROKER_FILES, CLEAN_SHUTDOWN,
    LEADER_EPOCHS, LOST_AND_FOUND, METADATA_PARTITION, OBSERVER, PARTITION_METADATA,
    ZERO_CHECKPOINT,
};
use krabka_format_formatter::internal::partition_name::{PartitionName, PartitionState};
use krabka_format_formatter::internal::records::kafka::log::{Log, ReadEnd};
use krabka_format_formatter::{Code, meta_properties};

use super::directory_checks;
use super::options::{OutputFormat, reads_directory};
use crate::metadata_log::Scan;
use crate::metadata_log::damage::Damage;
use crate::metadata_log::file_name::{file_name, is_segment};
use crate::metadata_log::left_out::LeftOut;
use crate::metadata_log::order::{list, not_a_directory, reads_file, sort_key};
use crate::metadata_log::recognition::log_kind_from_listing;
use crate::metadata_log::segments::SegmentSequence;
use crate::metadata_log::tally::Tally;
use crate::metadata_log::verdict::{Contents, Findings, NotRead, State};
use crate::node::is_padding;
use crate::startup::segments::torn_tail;

/// The number of files in a directory and below it, by verdict.
#[derive(Debug, Default)]
struct FileCounts {
    files: u64,
    damaged: u64,
    unread: u64,
    /// The number of partitions whose segments are missing or do not form a log.
    damaged_partitions: u64,
    /// The name of the directory's own last segment, if it ends inside a batch.
    torn_tail: Option<String>,
}

impl FileCounts {
    fn add(&mut self, state: &State) {
        self.add_all(&Self {
            files: 1,
            damaged: u64::from(matches!(state, State::Damaged(_))),
            unread: u64::from(matches!(state, State::NotRead(_) | State::Unreadable(_))),
            ..Self::default()
        });
    }

    fn add_all(&mut self, other: &Self) {
        self.files = self.files.saturating_add(other.files);
        self.damaged = self.damaged.saturating_add(other.damaged);
        self.unread = self.unread.saturating_add(other.unread);
        self.damaged_partitions = self
            .damaged_partitions
            .saturating_add(other.damaged_partitions);
    }
}

/// The entries of a directory: the ones to verify, and the ones to leave out.
#[derive(Debug, Default)]
struct Entries {
    files: Vec<String>,
    partitions: Vec<Entry>,
    /// The names that occur twice after the lossy conversion to UTF-8.
    ambiguous_names: Vec<String>,
    left_out: LeftOut,
    /// The kind of the log, if the names of the other files show it.
    log: Option<Log>,
    /// True if a broker has used the directory as a log directory.
    has_broker_files: bool,
    /// True if the directory [`OBSERVER`] is there.
    has_observer: bool,
    /// True if the file [`CLEAN_SHUTDOWN`] is there.
    was_shut_down: bool,
}

impl Entries {
    /// Sorts the entries of a directory into groups. A partition contains no partitions.
    fn classify(listed: Vec<Entry>, is_partition: bool) -> Self {
        let mut entries = Self {
            log: log_kind_from_listing(&listed),
            ..Self::default()
        };
        let mut previous_name = String::new();
        for entry in listed {
            let is_read = reads_file(&entry.name) || !is_partition && may_be_partition(&entry);
            if is_read && entry.name == previous_name {
                entries.ambiguous_names.push(entry.name);
                continue;
            }
            previous_name.clone_from(&entry.name);
            entries.has_broker_files |= BROKER_FILES.contains(&entry.name.as_str());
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
        entries.files.sort_by_key(|name| sort_key(name));
        entries
            .partitions
            .sort_by_key(|entry| entry.name != METADATA_PARTITION);
        entries
    }

    fn has(&self, name: &str) -> bool {
        self.files.iter().any(|file| file == name)
    }

    /// Returns whether a node has left other files here, such as indexes.
    const fn has_auxiliary_files(&self) -> bool {
        self.left_out.without_records > 0 || self.left_out.deleted > 0
    }

    /// Returns whether this is the metadata partition of a broker-only krabka node.
    const fn has_only_observer(&self) -> bool {
        self.has_observer && self.files.is_empty() && !self.has_auxiliary_files()
    }

    /// Returns whether this is, or was, a log directory.
    fn is_log_directory(&self) -> bool {
        let bootstrap_files = [BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS];
        self.has_broker_files
            || !self.partitions.is_empty()
            || bootstrap_files.iter().any(|name| self.has(name))
    }
}

/// Returns whether an entry may be a partition. This is a directory with the name of a partition,
/// or a symbolic link with such a name. An entry named `__cluster_metadata-0` counts whatever its
/// kind is.
fn may_be_partition(entry: &Entry) -> bool {
    reads_directory(&entry.name, OutputFormat::Verdict)
        && (entry.name == METADATA_PARTITION
            || matches!(entry.kind, EntryKind::Directory | EntryKind::SymbolicLink))
}

/// Returns whether a partition's directory should have a segment, but has none.
///
/// A node keeps the last segment until it deletes the partition. Only the metadata log may have no
/// segment: before the first start it has just the zero checkpoint, and a broker-only krabka node
/// never writes one.
fn lacks_log(path: &str, entries: &Entries) -> bool {
    let name = file_name(path);
    if name == METADATA_PARTITION || entries.log == Some(Log::Metadata) {
        let is_new = entries.files == [ZERO_CHECKPOINT] && !entries.has_auxiliary_files();
        let needs_no_segment = is_new || entries.has_only_observer();
        return !needs_no_segment && !entries.files.iter().any(|file| is_segment(file));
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

fn check_log(path: &str, entries: &Entries, tally: &mut Tally) {
    if lacks_log(path, entries) {
        let text = "it is a partition directory, but has no log";
        tally.add_damage(None, &Damage::FilesDisagree(text.into()));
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
            Ok(listed) => Entries::classify(listed, false),
            Err(fault) => {
                self.unreadable(&fault.at(path));
                return None;
            }
        };
        let mut tally = Tally::default();
        let mut counts = self.verify_files(path, directory, &entries, &mut tally);
        for partition in &entries.partitions {
            if !self.should_continue() {
                return None;
            }
            let partition_counts =
                self.verify_partition(&join(path, &partition.name), directory, partition);
            counts.add_all(&partition_counts);
            // After a clean shutdown, Kafka recovers only the metadata log, so a torn tail in any
            // other partition stays.
            let skips_recovery = entries.was_shut_down && partition.name != METADATA_PARTITION;
            if let Some(segment) = partition_counts.torn_tail.filter(|_| skips_recovery) {
                let segment = Target::new(path, &partition.name).child(&segment);
                directory_checks::emit(&torn_tail(segment), self.output);
            }
        }
        if entries.is_log_directory() {
            if !entries.has(meta_properties::FILE_NAME) {
                let text = "there is no meta.properties, and no node starts without it";
                tally.add_damage(None, &Damage::FilesDisagree(text.into()));
            }
        } else if !entries.files.is_empty() || entries.has_auxiliary_files() {
            // An empty directory is not checked here: it may be a log directory that is not
            // formatted.
            check_log(path, &entries, &mut tally);
        }
        // If a log directory is empty, its disk may not be mounted.
        self.totals.found_damage |= counts.files == 0 && !may_be_empty(path, &entries);
        let needs_checks = entries.is_log_directory() || entries.has(meta_properties::FILE_NAME);
        let mut facts =
            needs_checks.then(|| DirectoryFacts::observe(path, directory, Depth::Copies));
        if let Some(facts) = &mut facts {
            directory_checks::check_directory(facts, counts.damaged == 0, &mut tally, self.output);
            facts.bootstrap.forget_records();
        }
        self.emit_directory_verdict(path, &counts, tally, entries.left_out);
        facts
    }

    /// Verifies the directory of a partition, and returns the counts of its files.
    fn verify_partition(
        &mut self,
        path: &str,
        directory: &dyn Directory,
        entry: &Entry,
    ) -> FileCounts {
        let opened = match entry.kind {
            EntryKind::Directory => directory.open_directory(&entry.name),
            kind => Err(not_a_directory(kind)),
        };
        let listed = opened.and_then(|opened| Ok((list(opened.as_ref())?, opened)));
        let (entries, opened) = match listed {
            Ok((listed, opened)) => (Entries::classify(listed, true), opened),
            Err(fault) => return self.count_unreadable(path, fault),
        };
        let mut tally = Tally::default();
        let mut counts = self.verify_files(path, opened.as_ref(), &entries, &mut tally);
        // A format for SCRAM leaves the metadata log empty. The checks of the log directory can tell.
        let is_empty = entries.files.is_empty() && !entries.has_auxiliary_files();
        if entry.name != METADATA_PARTITION || !is_empty {
            check_log(path, &entries, &mut tally);
        }
        let damaged_partitions = tally.error_count().min(1);
        self.emit_directory_verdict(path, &counts, tally, entries.left_out);
        counts.damaged_partitions = damaged_partitions;
        counts
    }

    /// Verifies the files of one directory.
    fn verify_files(
        &mut self,
        path: &str,
        directory: &dyn Directory,
        entries: &Entries,
        tally: &mut Tally,
    ) -> FileCounts {
        let mut counts = FileCounts::default();
        for name in &entries.ambiguous_names {
            let fault = Fault::new(Operation::Open, ErrorKind::NotFound);
            counts.add_all(&self.count_unreadable(&join(path, name), fault));
        }
        let mut segments = SegmentSequence::default();
        for name in &entries.files {
            if !self.should_continue() {
                break;
            }
            let path = join(path, name);
            let read = self.read_without_padding(&path, directory, name, entries);
            let state = read.as_ref().ok().and_then(Option::as_ref);
            if let Some(damage) = segments.add_file(name, state) {
                tally.add_damage(None, &damage);
            }
            if is_segment(name) {
                let is_torn = matches!(state, Some(State::Damaged(found))
                    if matches!(found.code, Code::TornBatch | Code::TrailingBytes));
                counts.torn_tail = is_torn.then(|| name.clone());
            }
            match read {
                Ok(Some(state)) => {
                    counts.add(&state);
                    self.emit_verdict(path, state);
                }
                Ok(None) => self.totals.stopped_early = true,
                Err(fault) => counts.add_all(&self.count_unreadable(&path, fault)),
            }
        }
        counts
    }

    /// Reads a file. If it ends in krabka's padding, reads it again up to there.
    fn read_without_padding(
        &mut self,
        path: &str,
        directory: &dyn Directory,
        name: &str,
        entries: &Entries,
    ) -> Result<Option<State>, Fault> {
        let mut file = directory.open_file(name)?;
        let size = file.size();
        let state = self.read(entries.log, path, file.as_mut())?;
        let Some(State::Damaged(Findings {
            code: Code::Zeros,
            place: Some((_, position)),
            ..
        })) = state
        else {
            return Ok(state);
        };
        // Kafka stores a topic id in each partition, and its zeros are the trace of a power cut.
        let has = |name| !matches!(directory.lookup(name), Ok(None));
        let is_of_krabka = has(LEADER_EPOCHS) && !has(PARTITION_METADATA);
        let is_last = entries.files.iter().rfind(|file| is_segment(file)) == Some(&name.into());
        if !is_of_krabka || !is_last || !is_padding(size, size.saturating_sub(position)) {
            return Ok(state);
        }
        let max_bytes = self.max_bytes.replace(position);
        let reopened = directory.open_file(name);
        let state = reopened.and_then(|mut file| self.read(entries.log, path, file.as_mut()));
        self.max_bytes = max_bytes;
        state
    }

    /// Notes that an entry cannot be read, and counts it if it exists.
    fn count_unreadable(&mut self, path: &str, fault: Fault) -> FileCounts {
        let files = u64::from(self.report_listed_entry_error(path, fault));
        FileCounts {
            files,
            unread: files,
            ..FileCounts::default()
        }
    }

    /// Emits the verdict on a directory, after those on its entries.
    fn emit_directory_verdict(
        &mut self,
        path: &str,
        counts: &FileCounts,
        mut tally: Tally,
        left_out: LeftOut,
    ) {
        if !self.should_continue() {
            return;
        }
        let FileCounts {
            files,
            damaged,
            unread,
            damaged_partitions,
            ..
        } = *counts;
        if damaged > 0 {
            tally.add_damage(None, &Damage::DamagedFiles { damaged, files });
        }
        if damaged_partitions > 0 {
            tally.add_damage(None, &Damage::DamagedPartitions(damaged_partitions));
        }
        if unread > 0 {
            tally.set_not_read(NotRead::Files { unread, files });
        } else if files == 0 {
            tally.set_not_read(NotRead::NothingInIt);
        }
        let state = tally.into_state(Some(Contents::Files(files)), ReadEnd::Whole);
        self.emit_verdict_with(path.into(), state, left_out);
    }
}
