//! The files that belong to a compose file. Their lines are numbered through, so that one number
//! names a file and a line.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use zeroize::Zeroizing;

use super::limits::{Expansion, MOST_FILES, not_checked, refused};
use super::yaml::{self, Yaml};
use crate::config::mask::Masked;
use crate::config::origin::Sheets;
use crate::config::providers::Sources;
use crate::config::refusal::RefusedLine;
use crate::filesystem::{clean, join};
use crate::text_file::TextFile;

/// The text of a file, whose lines end with LF.
pub(super) struct File {
    pub(super) path: String,
    pub(super) text: Zeroizing<String>,
    pub(super) lines_before: usize,
}

impl File {
    pub(super) const fn first_line(&self) -> usize {
        self.lines_before.saturating_add(1)
    }
}

/// The files that have been read. Each is read and parsed once.
pub(super) struct Files<'a> {
    pub(super) sources: &'a dyn Sources,
    pub(super) expansion: Expansion,
    pub(super) sheets: Sheets,
    texts: BTreeMap<String, Rc<File>>,
    parsed: BTreeMap<String, Rc<[Yaml]>>,
}

impl<'a> Files<'a> {
    pub(super) fn new(sources: &'a dyn Sources) -> Self {
        Self {
            sources,
            expansion: Expansion::default(),
            sheets: Sheets::default(),
            texts: BTreeMap::new(),
            parsed: BTreeMap::new(),
        }
    }

    /// Adds a file whose bytes the caller has.
    pub(super) fn add(&mut self, path: &str, bytes: &[u8]) -> Result<Rc<File>, RefusedLine> {
        let decoded = TextFile::decode(bytes).map_err(|error| {
            let lines_before = self.sheets.add(path, error.line);
            refused(lines_before.saturating_add(error.line), error.fault)
        })?;
        let mut text = Zeroizing::new(String::with_capacity(bytes.len().saturating_add(1)));
        for (_, line) in decoded.lines() {
            text.push_str(&String::from_utf8_lossy(line));
            text.push('\n');
        }
        let lines = decoded.lines().count();
        let file = Rc::new(File {
            path: path.into(),
            text,
            // A parser may name the line behind the last.
            lines_before: self.sheets.add(path, lines.saturating_add(1)),
        });
        self.expansion.add(bytes.len(), file.first_line())?;
        self.texts.insert(path.into(), Rc::clone(&file));
        Ok(file)
    }

    /// Reads the file that `line` names. One that cannot be read gives a note: a file with secrets is
    /// often not in the repository.
    pub(super) fn read(&mut self, path: &str, line: usize) -> Result<Rc<File>, RefusedLine> {
        if let Some(file) = self.texts.get(path) {
            return Ok(Rc::clone(file));
        }
        if self.texts.len() >= MOST_FILES {
            let text = format!("the compose file names more than {MOST_FILES} files. Split it.");
            return Err(refused(line, text));
        }
        let bytes = self.sources.file(path).map_err(|fault| {
            let (path, why) = (Masked(path), fault.kind);
            not_checked(line, format!("{path} cannot be read: {why}."))
        })?;
        self.add(path, &Zeroizing::new(bytes))
    }

    /// Returns the YAML documents of a file.
    pub(super) fn documents(&mut self, file: &File) -> Result<Rc<[Yaml]>, RefusedLine> {
        if let Some(documents) = self.parsed.get(&file.path) {
            return Ok(Rc::clone(documents));
        }
        let documents: Vec<Yaml> = yaml::parse(&file.text, file.lines_before, &self.expansion)?;
        let documents: Rc<[Yaml]> = documents.into();
        self.parsed.insert(file.path.clone(), Rc::clone(&documents));
        Ok(documents)
    }
}

/// Returns the folder of a file, and its name.
pub(super) fn split_path(path: &str) -> (&str, &str) {
    match path.rsplit_once('/') {
        Some(("", name)) => ("/", name),
        Some(parts) => parts,
        None => (".", path),
    }
}

/// Returns the path that a file in `folder` means. It is never `-`, which is standard input.
pub(super) fn resolve(folder: &str, path: &str) -> String {
    let folder = if path.starts_with('/') { "/" } else { folder };
    let path = clean(&join(folder, path));
    if path == "-" { "./-".into() } else { path }
}
