//! The dump API of 0.1.0, whose output is plain lines.

use std::cell::RefCell;

use krabka_format_cli::render;
use krabka_format_core::dump::{self, Diagnosis, Options, Verdict};
use krabka_format_core::filesystem::{Directory, ErrorKind, Fault, FsError, Operation, ReadFile};
use krabka_format_core::layout::{BOOTSTRAP_CHECKPOINT, BOOTSTRAP_RECORDS};
use krabka_format_core::{ExitCode, meta_properties};

/// The maximum number of entries in a directory that [`files`] lists.
const MAX_ENTRIES: usize = 100_000;

/// The destination of a dump.
#[deprecated(since = "0.1.0", note = "use `krabka_format_core::dump::Output`")]
pub trait Output {
    /// Prints a line to standard output.
    fn line(&mut self, line: &str);

    /// Prints a line to standard error: something is wrong, or was left out.
    fn diagnosis(&mut self, line: &str);

    /// Returns whether standard output still has a reader. If not, the dump stops.
    fn is_read(&self) -> bool {
        true
    }

    /// Receives the position in the file, in bytes, before each batch.
    fn progress(&mut self, path: &str, position: u64, size: u64) {
        let _: (&str, u64, u64) = (path, position, size);
    }
}

struct OutputAdapter<'a> {
    output: &'a mut dyn Output,
    line: String,
}

impl<'a> OutputAdapter<'a> {
    fn new(output: &'a mut dyn Output) -> Self {
        Self {
            output,
            line: String::new(),
        }
    }
}

impl dump::Output for OutputAdapter<'_> {
    fn text(&mut self) -> &mut String {
        &mut self.line
    }

    fn end_line(&mut self) {
        self.output.line(&self.line);
        self.line.clear();
    }

    fn verdict(&mut self, verdict: &Verdict) {
        self.output.line(&verdict.to_string());
    }

    fn diagnosis(&mut self, diagnosis: &Diagnosis) {
        self.output.diagnosis(render::diagnosis(diagnosis).text());
    }

    fn is_read(&self) -> bool {
        self.output.is_read()
    }

    fn progress(&mut self, path: &str, position: u64, size: u64) {
        self.output.progress(path, position, size);
    }
}

/// A dump of any number of files.
#[derive(Debug)]
#[deprecated(
    since = "0.1.0",
    note = "use `run_from_args` or `krabka_format_core::dump::Dump`"
)]
pub struct Dump<'a>(RefCell<dump::Dump<'a>>);

impl<'a> Dump<'a> {
    /// Begins a dump.
    pub fn new(options: &'a Options) -> Self {
        Self(RefCell::new(dump::Dump::new(options)))
    }

    /// Returns whether a file of this name is read. If it is not, `output` gets the reason.
    pub fn reads(&self, path: &str, output: &mut dyn Output) -> bool {
        self.0
            .borrow_mut()
            .reads(path, &mut OutputAdapter::new(output))
    }

    /// Dumps a file.
    pub fn file(&mut self, path: &str, file: &mut dyn ReadFile, output: &mut dyn Output) {
        self.0
            .get_mut()
            .file(path, file, &mut OutputAdapter::new(output));
    }

    /// Dumps the files of a directory.
    pub fn directory(&mut self, path: &str, directory: &dyn Directory, output: &mut dyn Output) {
        self.0
            .get_mut()
            .directory(path, directory, &mut OutputAdapter::new(output));
    }

    /// Reports a file that cannot be read.
    pub fn unreadable(&mut self, error: &FsError, output: &mut dyn Output) {
        self.0
            .get_mut()
            .unreadable(error, &mut OutputAdapter::new(output));
    }

    /// Ends the dump, and returns its exit code.
    pub fn finish(self, output: &mut dyn Output) -> ExitCode {
        self.0.into_inner().finish(&mut OutputAdapter::new(output))
    }
}

/// Lists `meta.properties`, the bootstrap records, the snapshots and the segments of a directory,
/// in this order.
///
/// # Errors
/// The directory cannot be listed, or has more than 100,000 entries.
#[deprecated(since = "0.1.0", note = "use `Directory::list`")]
pub fn files(directory: &dyn Directory) -> Result<Vec<String>, Fault> {
    let mut names = Vec::new();
    for fixed in [
        meta_properties::FILE_NAME,
        BOOTSTRAP_RECORDS,
        BOOTSTRAP_CHECKPOINT,
    ] {
        if directory.lookup(fixed)?.is_some() {
            names.push(fixed.to_string());
        }
    }
    let mut entries = directory.list(MAX_ENTRIES.saturating_add(1))?;
    if entries.len() > MAX_ENTRIES {
        let text = format!("it has more than {MAX_ENTRIES} entries");
        return Err(Fault::new(Operation::List, ErrorKind::Other(text)));
    }
    entries.sort();
    for suffix in [".checkpoint", ".log"] {
        let is_wanted = |name: &&String| name.ends_with(suffix) && *name != BOOTSTRAP_CHECKPOINT;
        names.extend(
            entries
                .iter()
                .map(|entry| &entry.name)
                .filter(is_wanted)
                .cloned(),
        );
    }
    Ok(names)
}
