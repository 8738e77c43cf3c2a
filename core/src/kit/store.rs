//! The folder of a kit. A report and a receipt each get a name of their own, so a plain copy of one kit
//! over another loses neither, and the latest of each node counts.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::checksums::{describe, id_of, seal, unseal};
use super::error::KitError;
use super::schema::{Plan, Receipt, Report, State};
use crate::filesystem::{EntryKind, ErrorKind, FsError, ReadFile, Readers, join};
use crate::layout::METADATA_PARTITION;
use crate::remedy::LogFile;
use crate::repair::{Folder, Machine};

const MARKER: &str = "kit.json";
const MARKER_CONTENT: &str = "krabka-format restore";
const REPORT: &str = "report.json";
pub(super) const PLAN: &str = "plan.json";
pub(super) const SEGMENT: &str = "segment";
pub(super) const SCRIPT: &str = "finish.sh";
const PARTIAL: &str = "partial-";

const MOST_BYTES: usize = 1 << 30;

pub(super) struct Kit {
    pub(super) folder: Folder,
    now_ms: i64,
}

/// An entry with the name `KIND-NODE-NUMBER-ID`. The number is the time, unless that would not rise.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Filed {
    node_id: i32,
    number: i64,
    pub(super) id: String,
    pub(super) name: String,
}

impl Kit {
    pub(super) fn open(path: &str, machine: &Machine<'_>) -> Result<Self, KitError> {
        Self::find(path, machine)?.ok_or_else(|| KitError::NoKit(path.into()))
    }

    /// Returns `None` for a folder that can become a kit.
    pub(super) fn find(path: &str, machine: &Machine<'_>) -> Result<Option<Self>, KitError> {
        let opened = machine.filesystem.open(path).map_err(|it| it.at(path))?;
        if !opened.missing.is_empty() {
            return Ok(None);
        }
        let folder = Folder {
            handle: opened.directory,
            path: path.into(),
        };
        let entries = folder.list()?;
        let mut own = entries
            .iter()
            .filter(|it| !it.name.starts_with(PARTIAL) && it.name != "lost+found");
        if folder.kind(MARKER)?.is_none() {
            return own
                .next()
                .map_or(Ok(None), |_| Err(KitError::NoKit(path.into())));
        }
        read::<String>(&folder, MARKER)?;
        // `cp -r kit kit` does that, and its survivors would count as lost.
        for entry in own.filter(|it| it.kind == EntryKind::Directory) {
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
        let opened = machine.filesystem.open(path).map_err(|it| it.at(path))?;
        let mut folder = Folder {
            handle: opened.directory,
            path: opened.path,
        };
        for name in &opened.missing {
            folder = new_folder(&folder, name)?;
        }
        folder.path = path.into();
        let kit = Self {
            folder,
            now_ms: machine.now_ms,
        };
        kit.write(MARKER, &MARKER_CONTENT)?;
        Ok(kit)
    }

    /// Lists the entries of a kind, by node and number.
    fn filed(&self, kind: &str) -> Result<Vec<Filed>, FsError> {
        let parse = |name: &str| {
            let mut parts = name.strip_prefix(kind)?.strip_prefix('-')?.splitn(3, '-');
            Some(Filed {
                node_id: parts.next()?.parse().ok()?,
                number: parts.next()?.parse().ok()?,
                id: parts.next()?.into(),
                name: name.into(),
            })
        };
        let mut all: Vec<Filed> = self
            .folder
            .list()?
            .iter()
            .filter_map(|it| parse(&it.name))
            .collect();
        all.sort_unstable();
        Ok(all)
    }

    fn next_name(&self, kind: &str, node_id: i32, id: &str) -> Result<String, FsError> {
        let last = self
            .filed(kind)?
            .into_iter()
            .rfind(|it| it.node_id == node_id);
        let number = self
            .now_ms
            .max(last.map_or(0, |it| it.number.saturating_add(1)));
        Ok(format!("{kind}-{node_id}-{number}-{id}"))
    }

    /// Several machines may write into one kit at once, so the name has that of the entry.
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

    pub(super) fn write(&self, name: &str, value: &impl Serialize) -> Result<(), KitError> {
        Ok(self.copy(name, &mut sealed_within_limit(name, value)?.as_bytes())?)
    }

    pub(super) fn copy(&self, name: &str, file: &mut dyn ReadFile) -> Result<(), FsError> {
        let (folder, partial) = (&self.folder, &self.partial_name(name)?);
        // Not every way of copying keeps the mode.
        folder.make_private()?;
        new_file(folder, partial, file)?;
        folder
            .handle
            .rename_replacing(partial, name)
            .map_err(folder.at(name))?;
        folder.sync()
    }

    /// Returns the folder of each survivor's latest report.
    pub(super) fn survivors(&self) -> Result<BTreeMap<i32, Filed>, FsError> {
        Ok(self
            .filed("node")?
            .into_iter()
            .map(|it| (it.node_id, it))
            .collect())
    }

    /// Reads a report, and checks the files beside it.
    pub(super) fn report(&self, filed: &Filed) -> Result<Report, KitError> {
        let folder = self.folder.enter(&filed.name)?;
        let report: Report = read(&folder, REPORT)?;
        if report.node_id != filed.node_id {
            return Err(KitError::Damaged(folder.path));
        }
        for file in &report.files {
            require(&folder, &file.name, file, u64::MAX)?;
        }
        Ok(report)
    }

    /// Adds a report, with copies of its files from the metadata log directory.
    pub(super) fn add_report(
        &self,
        report: &Report,
        from: Option<&Folder>,
    ) -> Result<(), KitError> {
        let (id, text) = (id_of(report), sealed_within_limit(REPORT, report)?);
        let latest = self.survivors()?.remove(&report.node_id);
        if latest.is_some_and(|it| it.id == id && self.report(&it).is_ok()) {
            return Ok(self.folder.sync()?);
        }
        let name = &self.next_name("node", report.node_id, &id)?;
        let partial = &self.partial_name(name)?;
        let folder = new_folder(&self.folder, partial)?;
        if let Some(from) = from {
            let log = new_folder(&folder, METADATA_PARTITION)?;
            for file in &report.files {
                let mut source = from.open_below(&file.name.split('/').collect::<Vec<_>>())?;
                match file.name.split_once('/') {
                    Some((_, name)) => new_file(&log, name, source.as_mut())?,
                    None => new_file(&folder, &file.name, source.as_mut())?,
                }
            }
            log.sync()?;
        }
        new_file(&folder, REPORT, &mut text.as_bytes())?;
        folder.sync()?;
        let moved = self
            .folder
            .repairable()?
            .move_exclusively(&[partial], &[name]);
        moved.map_err(self.folder.at(name))?;
        Ok(self.folder.sync()?)
    }

    /// Returns the plan, if it is that of the latest reports.
    pub(super) fn plan(&self) -> Result<Plan, KitError> {
        if self.folder.kind(PLAN)?.is_none() {
            return Err(KitError::NotPlanned);
        }
        let plan: Plan = read(&self.folder, PLAN)?;
        if !self
            .survivors()?
            .iter()
            .map(|(node, it)| (node, &it.id))
            .eq(&plan.reports)
        {
            return Err(KitError::PlanOutdated);
        }
        Ok(plan)
    }

    /// Lists the receipts of all nodes, the latest of each last.
    pub(super) fn receipts(&self) -> Result<Vec<Receipt>, KitError> {
        self.filed("receipt")?
            .iter()
            .map(|it| read(&self.folder, &it.name))
            .collect()
    }

    pub(super) fn add_receipt(&self, receipt: &Receipt) -> Result<(), KitError> {
        if self
            .receipts()?
            .iter()
            .rfind(|it| it.node_id == receipt.node_id)
            == Some(receipt)
        {
            return Ok(self.folder.sync()?);
        }
        let name = self.next_name("receipt", receipt.node_id, &id_of(receipt))?;
        self.write(&format!("{name}.json"), receipt)
    }

    /// Lists the nodes whose latest receipt is not one of this plan.
    pub(super) fn awaited(&self, plan: &Plan) -> Result<Vec<i32>, KitError> {
        let (id, receipts) = (id_of(plan), self.receipts()?);
        let has_applied = |node_id: &i32| {
            let latest = receipts.iter().rfind(|it| it.node_id == *node_id);
            latest.is_some_and(|it| it.plan == id && it.state == State::Applied)
        };
        Ok(plan
            .parts
            .keys()
            .filter(|id| !has_applied(id))
            .copied()
            .collect())
    }
}

/// Names in a kit come from another machine.
pub(super) fn is_name(name: &str) -> bool {
    !matches!(name, "" | "." | "..") && !name.contains('/')
}

/// Checks the first `most` bytes of the file at a path below a folder.
pub(super) fn require(
    folder: &Folder,
    path: &str,
    stated: &LogFile,
    most: u64,
) -> Result<(), KitError> {
    let names: Vec<&str> = path.split('/').collect();
    if names.iter().copied().all(is_name) && folder.kind_below(&names)? == Some(EntryKind::File) {
        let found = describe(&stated.name, folder.open_below(&names)?.as_mut(), most);
        if found.map_err(folder.at(path))? == *stated {
            return Ok(());
        }
    }
    Err(KitError::Damaged(join(&folder.path, path)))
}

fn sealed_within_limit(name: &str, value: &impl Serialize) -> Result<String, KitError> {
    Some(seal(value))
        .filter(|text| text.len() <= MOST_BYTES)
        .ok_or_else(|| KitError::TooLarge(name.into()))
}

fn read<T: DeserializeOwned>(folder: &Folder, name: &str) -> Result<T, KitError> {
    let path = join(&folder.path, name);
    match folder.size_below(&[name])?.map(usize::try_from) {
        Some(Ok(..=MOST_BYTES)) => {}
        _ => return Err(KitError::Damaged(path)),
    }
    unseal(
        &folder
            .handle
            .read(name, MOST_BYTES)
            .map_err(folder.at(name))?,
        &path,
    )
}

fn new_folder(parent: &Folder, name: &str) -> Result<Folder, FsError> {
    match parent.handle.create_directory(name) {
        Err(fault) if fault.kind == ErrorKind::AlreadyExists => {}
        created => created.map_err(parent.at(name))?,
    }
    let folder = parent.enter(name)?;
    folder.make_private()?;
    parent.sync()?;
    Ok(folder)
}

fn new_file(folder: &Folder, name: &str, file: &mut dyn ReadFile) -> Result<(), FsError> {
    let size = file.size();
    folder
        .handle
        .copy_file(name, file, size, Readers::Owner)
        .map_err(folder.at(name))
}
