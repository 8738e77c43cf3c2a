//! Reads and caches the files of one Compose project, or of one set of manifests.

use alloc::collections::BTreeMap;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_config::properties::providers::Sources;
use krabka_format_config::text::TextFile;
use krabka_format_formatter::filesystem::{ErrorKind, Fault};
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::filesystem::{clean, is_absolute, join};
use zeroize::Zeroizing;

use super::file::{EncodingQuirk, File};
use super::limits::{ExpansionBudget, MAX_FILES};
use super::yaml::{self, RepeatedKeys, Yaml};

declare_rules! {
    fn undecodable(fault: Detail<'_>) {
        name: "compose/undecodable",
        code: ComposeFile,
        check: Error,
        message: "{fault}",
        meaning: "the file's text encoding cannot be read.",
        advice: "Save the file as UTF-8.",
    }

    fn too_many_files(most: usize) {
        name: "compose/too-many-files",
        code: ComposeFile,
        check: Error,
        message: "the compose file refers to more than {most} files.",
        help: "Split the compose file.",
    }

    pub(crate) fn unreadable(path: &str, why: Detail<'_>) {
        name: "compose/unreadable",
        code: NotChecked,
        check: Note,
        message: "not checked: {path} cannot be read: {why}.",
        advice: "Correct the path or its permissions. If the file is generated, create it before the \
                 check.",
    }

    fn implied_unreadable(path: &str, why: Detail<'_>) {
        name: "compose/implied-unreadable",
        code: NotChecked,
        check: Note,
        message: "not checked: Compose also reads {path}, which cannot be read: {why}.",
        help: "With --sandbox, pass the file's directory.",
    }
}

/// The files that have been read. Each is read and parsed once.
pub(crate) struct FileCache<'a> {
    pub(crate) sources: &'a dyn Sources,
    pub(crate) budget: ExpansionBudget,
    /// The files and directories that are mounted into a node that could not be checked.
    pub(crate) mounts_of_unchecked: Vec<String>,
    texts: BTreeMap<String, Rc<File>>,
    parsed: BTreeMap<Arc<str>, Rc<[Yaml]>>,
}

impl<'a> FileCache<'a> {
    pub(crate) fn new(sources: &'a dyn Sources) -> Self {
        Self {
            sources,
            budget: ExpansionBudget::default(),
            mounts_of_unchecked: Vec::new(),
            texts: BTreeMap::new(),
            parsed: BTreeMap::new(),
        }
    }

    /// Decodes and adds a file that the caller has already read.
    pub(crate) fn add(&mut self, path: &str, bytes: &[u8]) -> Result<Rc<File>, Diagnostic> {
        let decoded = TextFile::decode(bytes)
            .map_err(|error| undecodable(&error.fault).at(&Place::line(path, error.line)))?;
        let mut text = Zeroizing::new(String::with_capacity(bytes.len().saturating_add(1)));
        for (_, line) in decoded.lines() {
            text.push_str(str::from_utf8(line).unwrap_or_default());
            text.push('\n');
        }
        let file = Rc::new(File {
            path: path.into(),
            text,
            position: self.texts.len(),
            encoding_quirk: EncodingQuirk::detect(bytes),
        });
        self.budget.allow_for_file(bytes.len());
        self.budget.charge(bytes.len(), &file.whole())?;
        self.texts.insert(path.into(), Rc::clone(&file));
        Ok(file)
    }

    /// Reads a file that the line `referenced_at` refers to. An unreadable file yields a note
    /// instead of an error, because files with secrets are often not in the repository.
    pub(crate) fn read(
        &mut self,
        path: &str,
        referenced_at: &Place,
    ) -> Result<Rc<File>, Diagnostic> {
        if let Some(file) = self.texts.get(path) {
            return Ok(Rc::clone(file));
        }
        if self.texts.len() >= MAX_FILES {
            return Err(too_many_files(MAX_FILES).at(referenced_at));
        }
        let to_note = |fault: Fault| unreadable(path, &fault.kind).at(referenced_at);
        let bytes = self.sources.file(path).map_err(to_note)?;
        self.add(path, &Zeroizing::new(bytes))
    }

    /// Reads an optional file that Compose loads implicitly, such as `.env`.
    ///
    /// Returns `None` if the file is absent. An unreadable file yields a note, because it may
    /// change any value.
    pub(crate) fn read_implied(
        &mut self,
        path: &str,
        implied_by: &Place,
    ) -> Result<Option<Rc<File>>, Diagnostic> {
        let read = self.read(path, implied_by);
        if read.is_ok() {
            return read.map(Some);
        }
        match self.sources.file(path).map(Zeroizing::new) {
            Ok(_) => read.map(Some),
            // A WASI program that reads standard input often has no preopened directory.
            Err(Fault {
                kind:
                    ErrorKind::NotFound
                    | ErrorKind::IsADirectory
                    | ErrorKind::NotADirectory
                    | ErrorKind::NotPreopened { .. },
                ..
            }) => Ok(None),
            Err(fault) => {
                let problem = implied_unreadable(path, &fault.kind);
                Err(problem.at(implied_by))
            }
        }
    }

    /// Returns the position, in reading order, of the file that contains `place`.
    pub(crate) fn position(&self, place: &Place) -> Option<usize> {
        Some(self.texts.get(&*place.in_file()?.path)?.position)
    }

    /// Returns the YAML documents of a file.
    pub(crate) fn documents(&mut self, file: &File) -> Result<Rc<[Yaml]>, Diagnostic> {
        if let Some(documents) = self.parsed.get(&file.path) {
            return Ok(Rc::clone(documents));
        }
        let documents: Vec<Yaml> = yaml::parse(file, &self.budget, RepeatedKeys::Reject)?;
        let documents: Rc<[Yaml]> = documents.into();
        self.parsed
            .insert(Arc::clone(&file.path), Rc::clone(&documents));
        Ok(documents)
    }
}

/// Returns the folder of a file, and its name.
pub(crate) fn split_path(path: &str) -> (&str, &str) {
    match path.rsplit_once('/') {
        Some(("", name)) => ("/", name),
        Some(parts) => parts,
        None => (".", path),
    }
}

/// Resolves `path` relative to `folder`. The result is never `-`, which means standard input.
pub(crate) fn resolve(folder: &str, path: &str) -> String {
    let folder = if is_absolute(path) { "" } else { folder };
    let path = clean(&join(folder, path));
    if path == "-" { "./-".into() } else { path }
}
