//! The interface through which a scan prints lines, verdicts, errors and progress.

use alloc::string::String;

use krabka_format_formatter::Note;

use super::verdict::Verdict;

/// Runs two closures, possibly in parallel, and returns when both have finished, like
/// `rayon::join`. Only the first may run on another thread.
pub type Both = fn(&mut (dyn FnMut() + Send), &mut dyn FnMut());

/// The destination of a dump.
pub trait Output {
    /// Returns the text to which the next line is appended. It may contain earlier lines.
    fn text(&mut self) -> &mut String;

    /// Ends the line that was appended to the text. The line is for standard output.
    fn end_line(&mut self);

    /// Allows the text so far to be flushed in the middle of a line.
    fn end_part(&mut self) {}

    /// Prints a whole line to standard output.
    fn line(&mut self, line: &str) {
        self.text().push_str(line);
        self.end_line();
    }

    /// Receives the verdict on a file or a directory, for `--verify`.
    fn verdict(&mut self, verdict: &Verdict);

    /// Receives an error, or a note on something that was skipped.
    fn diagnosis(&mut self, diagnosis: &Note);

    /// Returns false once the reader of standard output has closed it. The dump then stops.
    fn is_read(&self) -> bool {
        true
    }

    /// Receives the position in a file, in bytes, before each batch is read.
    fn progress(&mut self, path: &str, position: u64, size: u64) {
        let _: (&str, u64, u64) = (path, position, size);
    }

    /// Prints complete lines, including their newlines, that a second core has rendered.
    fn printed(&mut self, text: &str) {
        self.text().push_str(text);
        self.end_part();
    }

    /// Returns a function that runs work on two cores, if the platform supports it.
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

    fn diagnosis(&mut self, _: &Note) {}
}
