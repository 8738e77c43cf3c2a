//! Reads and writes the kit folder.
//!
//! - Each report and receipt has a unique name, and the latest of each node counts. Kits can
//!   therefore be merged with a plain copy.
//! - Entries are written under a temporary name, synced and renamed, so a crash leaves no partial
//!   entry under a final name.
//! - Only the owner can read the kit, because a metadata log contains credentials.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::hint::black_box;

use krabka_format_formatter::filesystem::{EntryKind, ErrorKind, FsError, ReadFile, Readers};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::METADATA_PARTITION;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::checksums::{
    Version, checksum_file, content_id, from_envelope, is_content_id, to_envelope, verify_envelope,
};
use super::error::KitError;
use super::format_nodes;
use super::schema::{NodeReport, Plan, Receipt, ReceiptState};
use crate::remedy::LogFile;
use crate::repair::{Folder, Machine};

const MARKER: &str = "kit.json";
const MARKER_CONTENT: &str = "krabka-format restore";
const REPORT: &str = "report.json";
pub(super) const FORECAST: &str = "forecast.txt";
pub(super) const PLAN: &str = "plan.json";
pub(super) const SEGMENT: &str = "segment";
pub(super) const SCRIPT: &str = "finish.sh";
pub(super) const JAR: &str = "finish.jar";
pub(super) const FACTS: &str = "finish.facts";
pub(super) const DELETE_RECORDS: &str = "delete-records.json";
const PARTIAL: &str = "partial-";

const MAX_JSON_BYTES: usize = 1 << 30;

/// A larger JSON file is checked before it is loaded.
const SMALL_JSON_BYTES: usize = 4 << 20;

/// The memory for a JSON file and its parsed value, as a multiple of the file size.
const MEMORY_PER_JSON_BYTE: usize = 4;

pub(super) struct Kit {
    pub(super) folder: Folder,
    now_ms: i64,
}

/// A report or receipt, named `KIND-NODE-NUMBER-ID`. The number is a timestamp, raised if necessary
/// to exceed the node's previous number.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct KitEntry {
    node_id: i32,
    number: i64,
    pub(super) id: String,
    pub(super) name: String,
}

impl Kit {
    pub(super) fn open(path: &str, machine: &Machine<'_>) -> Result<Self, KitError> {
        Self::find(path, machine)?.ok_or_else(|| KitError::NoKit(path.into()))
    }

    /// Opens a kit. Returns `None` if the folder is missing or empty, and so can become a kit.
    pub(super) fn find(path: &str, machine: &Machine<'_>) -> Result<Option<Self>, KitError> {
        let opened = machine
            .filesystem
            .open(path)
            .map_err(|fault| fault.at(path))?;
        if !opened.missing.is_empty() {
            return Ok(None);
        }
        let folder = Folder {
            handle: opened.directory,
            path: path.into(),
        };
        let entries = folder.list()?;
        let mut kit_entries = entries
            .iter()
            .filter(|entry| !entry.name.starts_with(PARTIAL) && entry.name != "lost+found");
        if folder.kind(MARKER)?.is_none() {
            return match kit_entries.next() {
                None => Ok(None),
                Some(_) => Err(KitError::NoKit(path.into())),
            };
        }
        read_json::<String>(&folder, MARKER)?;
        // `cp -r kit kit` nests one kit in another. The survivors in the inner kit would count as
        // lost.
        for entry in kit_entries.filter(|entry| entry.kind == EntryKind::Directory) {
            if folder.kind_below(&[&entry.name, MARKER])?.is_some() {
                return Err(KitError::Nested(join(path, &entry.name)));
            }
        }
        Ok(Some(Self {
            folder,
            now_ms: machine.now_ms,
        }))
    }

    pub(super) fn create(path: &str, machine: &Machine<'_>) -> Result<Self, KitError> {
        let opened = machine
            .filesystem
            .open(path)
            .map_err(|fault| fault.at(path))?;
        let mut folder = Folder {
            handle: opened.directory,
            path: opened.path,
        };
        // An interrupted run may have created this directory, without syncing its parent.
        folder.sync_own_entry()?;
        for name in &opened.missing {
            folder = create_private_folder(&folder, name)?;
        }
        folder.path = path.into();
        let kit = Self {
            folder,
            now_ms: machine.now_ms,
        };
        kit.write(MARKER, &MARKER_CONTENT, Version::Base)?;
        Ok(kit)
    }

    /// Lists the entries of a kind, by node and number.
    fn list_entries(&self, kind: &str) -> Result<Vec<KitEntry>, FsError> {
        let parse = |name: &str| {
            let mut fields = name.strip_prefix(kind)?.strip_prefix('-')?.splitn(3, '-');
            Some(KitEntry {
                node_id: fields.next()?.parse().ok()?,
                number: fields.next()?.parse().ok()?,
                // A backup or an archive of an entry has a longer name, and is ignored.
                id: fields
                    .next()
                    .filter(|id| is_content_id(id.trim_suffix(".json")))?
                    .into(),
                name: name.into(),
            })
        };
        let mut all: Vec<KitEntry> = self
            .folder
            .list()?
            .iter()
            .filter_map(|entry| parse(&entry.name))
            .collect();
        all.sort_unstable();
        Ok(all)
    }

    fn next_name(&self, kind: &str, node_id: i32, id: &str) -> Result<String, FsError> {
        let last = self
            .list_entries(kind)?
            .into_iter()
            .rfind(|entry| entry.node_id == node_id);
        let number = self
            .now_ms
            .max(last.map_or(0, |entry| entry.number.saturating_add(1)));
        Ok(format!("{kind}-{node_id}-{number}-{id}"))
    }

    /// Returns an unused temporary name. It includes the final name, because several machines may
    /// write to a shared kit at once.
    fn partial_name(&self, name: &str) -> Result<String, FsError> {
        let mut number = 1_u64;
        loop {
            let partial = format!("{PARTIAL}{number}-{name}");
            if self.folder.kind(&partial)?.is_none() {
                return Ok(partial);
            }
            number = number.saturating_add(1);
        }
    }

    pub(super) fn write(
        &self,
        name: &str,
        value: &impl Serialize,
        version: Version,
    ) -> Result<(), KitError> {
        let text = encode_within_limit(name, value, version)?;
        Ok(self.copy(name, &mut text.as_bytes())?)
    }

    pub(super) fn copy(&self, name: &str, file: &mut dyn ReadFile) -> Result<(), FsError> {
        let folder = &self.folder;
        let partial = &self.partial_name(name)?;
        // Copying the kit between machines may have reset its permissions.
        folder.make_private()?;
        create_private_file(folder, partial, file)?;
        folder
            .handle
            .rename_replacing(partial, name)
            .map_err(folder.at(name))?;
        folder.sync()
    }

    /// Reads a file that the operator may edit or remove.
    pub(super) fn read_if_present(&self, name: &str) -> Result<Option<Vec<u8>>, FsError> {
        if self.folder.kind(name)?.is_none() {
            return Ok(None);
        }
        let bytes = self.folder.handle.read(name, MAX_JSON_BYTES);
        bytes.map(Some).map_err(self.folder.at(name))
    }

    /// Returns the folder of each survivor's latest report.
    pub(super) fn survivors(&self) -> Result<BTreeMap<i32, KitEntry>, FsError> {
        Ok(self
            .list_entries("node")?
            .into_iter()
            .map(|entry| (entry.node_id, entry))
            .collect())
    }

    /// Reads a report, and checks the files beside it.
    pub(super) fn report(&self, entry: &KitEntry) -> Result<NodeReport, KitError> {
        let folder = self.folder.enter(&entry.name)?;
        let report: NodeReport = read_json(&folder, REPORT)?;
        if report.node_id != entry.node_id {
            return Err(KitError::Damaged(folder.path));
        }
        for file in &report.files {
            verify_file(&folder, &file.name, file, u64::MAX)?;
        }
        Ok(report)
    }

    /// Adds a report, with copies of its files from the metadata log directory.
    pub(super) fn add_report(
        &self,
        report: &NodeReport,
        from: Option<&Folder>,
    ) -> Result<(), KitError> {
        let id = content_id(report);
        let text = encode_within_limit(REPORT, report, report.version())?;
        let latest = self.survivors()?.remove(&report.node_id);
        if latest.is_some_and(|entry| entry.id == id && self.report(&entry).is_ok()) {
            return Ok(self.folder.sync()?);
        }
        let name = &self.next_name("node", report.node_id, &id)?;
        let partial = &self.partial_name(name)?;
        let folder = create_private_folder(&self.folder, partial)?;
        if let Some(from) = from {
            let log = create_private_folder(&folder, METADATA_PARTITION)?;
            for file in &report.files {
                let mut source = from.open_below(&file.name.split('/').collect::<Vec<_>>())?;
                match file.name.split_once('/') {
                    Some((_, name)) => create_private_file(&log, name, source.as_mut())?,
                    None => create_private_file(&folder, &file.name, source.as_mut())?,
                }
            }
            log.sync()?;
        }
        create_private_file(&folder, REPORT, &mut text.as_bytes())?;
        folder.sync()?;
        let moved = self
            .folder
            .repairable()?
            .move_exclusively(&[partial], &[name]);
        moved.map_err(self.folder.at(name))?;
        Ok(self.folder.sync()?)
    }

    /// Reads the plan. Fails if the reports have changed since planning.
    pub(super) fn plan(&self) -> Result<Plan, KitError> {
        if self.folder.kind(PLAN)?.is_none() {
            return Err(KitError::NotPlanned);
        }
        let plan: Plan = read_json(&self.folder, PLAN)?;
        let survivors = self.survivors()?;
        let report_ids = survivors
            .iter()
            .map(|(node_id, entry)| (node_id, &entry.id));
        if !report_ids.eq(&plan.reports) {
            return Err(KitError::PlanOutdated);
        }
        Ok(plan)
    }

    /// Refuses a mix of reports from before and after a restore. `collect` rejects a restored node
    /// until it has run, so a new report without an undo shows that the stored plan was used. A
    /// node that still has its old report may have lost its disks since.
    pub(super) fn require_current_reports(&self) -> Result<(), KitError> {
        let plan: Plan = match read_json(&self.folder, PLAN) {
            Ok(plan) => plan,
            // Planning is the way to replace a missing or damaged plan.
            Err(KitError::Damaged(_)) => return Ok(()),
            Err(error) => return Err(error),
        };
        let plan_id = content_id(&plan);
        let receipts = self.receipts()?;
        let mut restarted = None;
        let mut outdated = Vec::new();
        for (node_id, entry) in self.survivors()? {
            let has_applied = receipts
                .iter()
                .rfind(|receipt| {
                    receipt.node_id == node_id && receipt.state != ReceiptState::Invalidated
                })
                .is_some_and(|receipt| {
                    receipt.plan == plan_id && receipt.state == ReceiptState::Applied
                });
            if plan.reports.get(&node_id) == Some(&entry.id) {
                outdated.push(node_id);
            } else if has_applied {
                restarted = Some(node_id);
            }
        }
        match restarted {
            Some(restarted) if !outdated.is_empty() => Err(KitError::Reused {
                restarted,
                outdated: format_nodes(outdated),
            }),
            _ => Ok(()),
        }
    }

    /// Lists the receipts of all nodes. Each node's latest receipt comes last.
    pub(super) fn receipts(&self) -> Result<Vec<Receipt>, KitError> {
        self.list_entries("receipt")?
            .iter()
            .map(|entry| read_json(&self.folder, &entry.name))
            .collect()
    }

    pub(super) fn add_receipt(&self, receipt: &Receipt) -> Result<(), KitError> {
        let receipts = self.receipts()?;
        let latest = receipts
            .iter()
            .rfind(|stored| stored.node_id == receipt.node_id);
        if latest == Some(receipt) {
            return Ok(self.folder.sync()?);
        }
        let name = self.next_name("receipt", receipt.node_id, &content_id(receipt))?;
        self.write(&format!("{name}.json"), receipt, Version::Base)
    }

    /// Lists the nodes whose latest receipt does not show this plan as applied.
    pub(super) fn nodes_without_receipt(&self, plan: &Plan) -> Result<Vec<i32>, KitError> {
        let id = content_id(plan);
        let receipts = self.receipts()?;
        let has_applied = |node_id: &i32| {
            let latest = receipts.iter().rfind(|receipt| receipt.node_id == *node_id);
            latest
                .is_some_and(|receipt| receipt.plan == id && receipt.state == ReceiptState::Applied)
        };
        Ok(plan
            .node_plans
            .keys()
            .filter(|id| !has_applied(id))
            .copied()
            .collect())
    }
}

/// Returns whether `name` is a single path component. Names in a kit come from another machine, and
/// must not lead out of their folder.
pub(super) fn is_plain_name(name: &str) -> bool {
    !matches!(name, "" | "." | "..") && !name.contains('/')
}

/// Checks the first `max_bytes` bytes of a file against the expected size and checksum.
pub(super) fn verify_file(
    folder: &Folder,
    path: &str,
    expected: &LogFile,
    max_bytes: u64,
) -> Result<(), KitError> {
    let names: Vec<&str> = path.split('/').collect();
    if names.iter().copied().all(is_plain_name)
        && folder.kind_below(&names)? == Some(EntryKind::File)
        && folder.size_below(&names)?.map(|size| size.min(max_bytes)) == Some(expected.size)
    {
        let found = checksum_file(
            &expected.name,
            folder.open_below(&names)?.as_mut(),
            max_bytes,
        );
        if found.map_err(folder.at(path))? == *expected {
            return Ok(());
        }
    }
    Err(KitError::Damaged(join(&folder.path, path)))
}

fn encode_within_limit(
    name: &str,
    value: &impl Serialize,
    version: Version,
) -> Result<String, KitError> {
    let text = to_envelope(value, version);
    if text.len() > MAX_JSON_BYTES {
        return Err(KitError::TooLarge(name.into()));
    }
    Ok(text)
}

fn read_json<T: DeserializeOwned>(folder: &Folder, name: &str) -> Result<T, KitError> {
    let path = join(&folder.path, name);
    match folder.size_below(&[name])?.map(usize::try_from) {
        Some(Ok(..=SMALL_JSON_BYTES)) => {}
        Some(Ok(size)) if size <= MAX_JSON_BYTES => {
            require_memory(size, &path)?;
            // A container's memory limit kills the process instead of failing an allocation.
            verify_envelope(folder.open_below(&[name])?.as_mut(), &path)?;
        }
        _ => return Err(KitError::Damaged(path)),
    }
    let bytes = folder
        .handle
        .read(name, MAX_JSON_BYTES)
        .map_err(folder.at(name))?;
    from_envelope(&bytes, &path)
}

/// Tries the allocation in advance, because the JSON parser aborts if memory runs out.
fn require_memory(file_size: usize, path: &str) -> Result<(), KitError> {
    let mut probe = Vec::<u8>::new();
    let reserved = probe.try_reserve_exact(file_size.saturating_mul(MEMORY_PER_JSON_BYTE));
    black_box(&probe);
    reserved.map_err(|_| KitError::OutOfMemory {
        path: path.into(),
        mebibytes: file_size >> 20,
    })
}

fn create_private_folder(parent: &Folder, name: &str) -> Result<Folder, FsError> {
    let is_new = match parent.handle.create_directory(name) {
        Err(fault) if fault.kind == ErrorKind::AlreadyExists => false,
        created => created.map(|()| true).map_err(parent.at(name))?,
    };
    let folder = parent.enter(name)?;
    // A folder stays open to a group only if the operator has prepared it so, whatever the umask is.
    if is_new {
        folder.restrict_to_writers_of(None)?;
    } else {
        folder.make_private()?;
    }
    parent.sync()?;
    Ok(folder)
}

fn create_private_file(
    folder: &Folder,
    name: &str,
    file: &mut dyn ReadFile,
) -> Result<(), FsError> {
    let size = file.size();
    folder
        .handle
        .copy_file(name, file, size, Readers::Owner)
        .map_err(folder.at(name))
}
