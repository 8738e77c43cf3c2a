//! Runs the library's `dump` on in-memory files, and captures its output.

use std::mem;

use krabka_format_cli::render;
use krabka_format_disks::dump::{Dump, Options, Output, OutputFormat, Verdict};
use krabka_format_formatter::Note;
use krabka_format_formatter::filesystem::{Directory, ErrorKind, Fault, Operation, ReadFile};

/// Output of a dump.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct CapturedDump {
    /// The lines of standard output.
    pub lines: Vec<String>,
    /// The lines of standard error.
    pub diagnosis: Vec<String>,
    /// The exit code.
    pub code: u8,
    /// The unfinished line.
    text: String,
}

impl CapturedDump {
    /// Dumps `bytes` as a file of this name.
    pub fn from_bytes(bytes: &[u8], name: &str, form: OutputFormat) -> Self {
        let mut file = MemoryFile::new(bytes.to_vec());
        Self::from_file(&mut file, name, form)
    }

    /// Like [`from_bytes`](Self::from_bytes), with `--no-redact`.
    pub fn with_secrets(bytes: &[u8], name: &str, form: OutputFormat) -> Self {
        let options = Options {
            form,
            shows_secrets: true,
            ..Options::default()
        };
        Self::with_options(&mut MemoryFile::new(bytes.to_vec()), name, &options)
    }

    /// Dumps a file of this name.
    pub fn from_file(file: &mut dyn ReadFile, name: &str, form: OutputFormat) -> Self {
        let options = Options {
            form,
            ..Options::default()
        };
        Self::with_options(file, name, &options)
    }

    /// Dumps a file of this name with these options.
    pub fn with_options(file: &mut dyn ReadFile, name: &str, options: &Options) -> Self {
        Self::capture(options, |dump, output| dump.file(name, file, output))
    }

    /// Dumps a directory of this path with these options.
    pub fn from_directory(directory: &dyn Directory, path: &str, options: &Options) -> Self {
        Self::capture(options, |dump, output| {
            dump.directory(path, directory, output);
        })
    }

    fn capture(options: &Options, read: impl FnOnce(&mut Dump<'_>, &mut Self)) -> Self {
        let mut captured = Self::default();
        let mut dump = Dump::new(options);
        read(&mut dump, &mut captured);
        captured.code = dump.finish(&mut captured).number();
        captured
    }
}

impl Output for CapturedDump {
    fn text(&mut self) -> &mut String {
        &mut self.text
    }

    fn end_line(&mut self) {
        self.lines.push(mem::take(&mut self.text));
    }

    fn verdict(&mut self, verdict: &Verdict) {
        self.lines.push(verdict.to_string());
    }

    fn diagnosis(&mut self, diagnosis: &Note) {
        self.diagnosis
            .push(render::diagnosis(diagnosis).text().to_owned());
    }
}

/// An in-memory file that can simulate short reads, a wrong size and I/O errors.
#[derive(Debug)]
pub struct MemoryFile {
    bytes: Vec<u8>,
    size: u64,
    position: usize,
    max_read_bytes: usize,
    fails_at: Option<usize>,
}

impl MemoryFile {
    /// Creates a file of these bytes.
    pub fn new(bytes: Vec<u8>) -> Self {
        Self {
            size: bytes.len().try_into().expect("the size fits"),
            bytes,
            position: 0,
            max_read_bytes: usize::MAX,
            fails_at: None,
        }
    }

    /// Limits each read to this many bytes.
    pub fn with_max_read(mut self, max_read_bytes: usize) -> Self {
        self.max_read_bytes = max_read_bytes;
        self
    }

    /// Sets the size that the file reports.
    pub fn with_size(mut self, size: u64) -> Self {
        self.size = size;
        self
    }

    /// Makes reads fail after this many bytes.
    pub fn failing_at(mut self, position: usize) -> Self {
        self.fails_at = Some(position);
        self
    }
}

impl ReadFile for MemoryFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        let end = self.fails_at.unwrap_or(self.bytes.len());
        if self.fails_at == Some(self.position) {
            return Err(Fault::new(Operation::Read, ErrorKind::InputOutput));
        }
        let remaining = &self.bytes[self.position..end];
        let length = remaining.len().min(buffer.len()).min(self.max_read_bytes);
        buffer[..length].copy_from_slice(&remaining[..length]);
        self.position += length;
        Ok(length)
    }
}
