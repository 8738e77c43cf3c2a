//! The destination of lines, verdicts, faults and progress.

use alloc::string::String;

use krabka_format_formatter::Code;

use super::verdict::Verdict;

/// A line of standard error: a fault, or a note on something that is left out.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Diagnosis {
    /// The code of the cause.
    pub code: Code,
    /// The text, which names the file.
    pub text: String,
}

impl Diagnosis {
    pub(crate) fn new(code: Code, text: impl Into<String>) -> Self {
        let text = text.into();
        Self { code, text }
    }
}

/// A function that calls two functions, perhaps at the same time, and returns when both have ended.
/// Only the first may run on another thread.
#[doc(hidden)]
pub type Both = fn(&mut (dyn FnMut() + Send), &mut dyn FnMut());

/// The destination of a dump.
pub trait Output {
    /// Returns the text to which the next line is appended. It may contain earlier lines.
    fn text(&mut self) -> &mut String;

    /// Ends the line that was appended to the text. The line is for standard output.
    fn end_line(&mut self);

    /// Allows the text so far to be printed, although its last line goes on.
    fn end_part(&mut self) {}

    /// Prints a whole line to standard output.
    fn line(&mut self, line: &str) {
        self.text().push_str(line);
        self.end_line();
    }

    /// Receives the verdict on a file or a directory, for `--verify`.
    fn verdict(&mut self, verdict: &Verdict);

    /// Receives a fault, or a note on something that is left out.
    fn diagnosis(&mut self, diagnosis: &Diagnosis);

    /// Returns whether somebody still reads standard output. If nobody does, the dump stops
    /// reading.
    fn is_read(&self) -> bool {
        true
    }

    /// Receives the position in a file, in bytes, before each batch is read.
    fn progress(&mut self, path: &str, position: u64, size: u64) {
        let _: (&str, u64, u64) = (path, position, size);
    }

    /// Prints lines with their ends, which a second core has printed into memory.
    #[doc(hidden)]
    fn printed(&mut self, text: &str) {
        self.text().push_str(text);
        self.end_part();
    }

    /// Returns a way to work on two cores.
    #[doc(hidden)]
    fn second_core(&self) -> Option<Both> {
        None
    }
}

/// An output that prints nothing.
#[derive(Default)]
pub(crate) struct Silent(String);

impl Output for Silent {
    fn text(&mut self) -> &mut String {
        &mut self.0
    }

    fn end_line(&mut self) {
        self.0.clear();
    }

    fn verdict(&mut self, _: &Verdict) {}

    fn diagnosis(&mut self, _: &Diagnosis) {}
}
