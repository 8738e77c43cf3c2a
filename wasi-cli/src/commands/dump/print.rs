//! The output of a dump: many lines at a time, and the progress of a long dump.

use std::mem;

use krabka_format_disks::dump::{Diagnosis, Output, Verdict, Verified};
use krabka_format_formatter::Code;
use krabka_format_formatter::format::Platform;
use krabka_format_formatter::shown::Shown;

use crate::console::{Console, Stdout};
use crate::render;

/// The size of one write to standard output, in bytes.
const BLOCK_BYTES: usize = 64 * 1024;

/// The time after which progress is shown, in milliseconds.
const PATIENCE_MS: i64 = 1000;

/// The time between two updates of the progress, in milliseconds.
const INTERVAL_MS: i64 = 200;

/// The bytes of a file between two looks at the clock. Reading the clock takes about as long as
/// reading a short batch.
const BYTES_BETWEEN_LOOKS: u64 = 64 * 1024;

/// A printer of the output of a dump.
pub(crate) struct Printer<'a> {
    console: &'a mut dyn Console,
    clock: &'a dyn Platform,
    block: String,
    /// The length at which `end_line` prints the block, in bytes.
    block_bytes: usize,
    /// The verdicts, if they are to be printed together.
    pub(super) verdicts: Option<Verified>,
    /// The time at which progress is shown next, or `None` if no terminal shows it.
    progress_at_ms: Option<i64>,
    shows_progress: bool,
    /// True if a terminal shows the verdicts, which are then wrapped.
    is_on_screen: bool,
    /// The position in the file at the last look at the clock.
    looked_at: u64,
}

impl<'a> Printer<'a> {
    pub(crate) fn new(clock: &'a dyn Platform, console: &'a mut dyn Console) -> Self {
        Self {
            is_on_screen: console.screen().is_some(),
            console,
            clock,
            block: String::new(),
            block_bytes: BLOCK_BYTES,
            verdicts: None,
            progress_at_ms: Some(clock.now_ms().saturating_add(PATIENCE_MS)),
            shows_progress: false,
            looked_at: 0,
        }
    }

    /// Switches to printing each line at once, without progress.
    pub(super) fn print_at_once(&mut self) {
        self.block_bytes = 0;
        self.progress_at_ms = None;
    }

    /// Prints the lines that the block holds.
    pub(super) fn flush(&mut self) {
        if !self.block.is_empty() {
            self.clear_progress();
            let lines = render::dumped(mem::take(&mut self.block));
            self.console.print(&lines);
            self.block = lines.into_buffer();
        }
    }

    fn clear_progress(&mut self) {
        if mem::take(&mut self.shows_progress) {
            self.console.show_progress("");
        }
    }
}

impl Drop for Printer<'_> {
    fn drop(&mut self) {
        self.flush();
        self.clear_progress();
    }
}

impl Output for Printer<'_> {
    fn text(&mut self) -> &mut String {
        &mut self.block
    }

    fn end_line(&mut self) {
        self.block.push('\n');
        if self.block.len() >= self.block_bytes {
            self.flush();
        }
    }

    fn end_part(&mut self) {
        if self.block.len() >= BLOCK_BYTES && self.console.takes_parts() {
            self.flush();
        }
    }

    fn verdict(&mut self, verdict: &Verdict) {
        match &mut self.verdicts {
            Some(verdicts) => verdicts.files.push(verdict.into()),
            None if self.is_on_screen => {
                self.flush();
                self.clear_progress();
                self.console.print(&render::prose(verdict.to_string()));
            }
            None => self.line(&verdict.to_string()),
        }
    }

    /// Prints the earlier lines first.
    fn diagnosis(&mut self, diagnosis: &Diagnosis) {
        if let Some(verdicts) = &mut self.verdicts
            && diagnosis.code != Code::StartNotChecked
        {
            verdicts.add_finding(diagnosis);
        }
        self.flush();
        self.clear_progress();
        self.console.print(&render::diagnosis(diagnosis));
    }

    fn is_read(&self) -> bool {
        self.console.stdout() == Stdout::Open
    }

    /// A long text is not copied, since it is in the cache of the other core.
    fn printed(&mut self, text: &str) {
        if text.len() < BLOCK_BYTES {
            self.block.push_str(text);
            return self.end_part();
        }
        self.flush();
        self.clear_progress();
        self.console.print_dumped(text);
    }

    #[cfg(not(target_os = "wasi"))]
    fn second_core(&self) -> Option<krabka_format_disks::dump::Both> {
        self.console.takes_parts().then(super::second_core::find)?
    }

    fn progress(&mut self, path: &str, position: u64, size: u64) {
        let Some(at_ms) = self.progress_at_ms else {
            return;
        };
        if position.abs_diff(self.looked_at) < BYTES_BETWEEN_LOOKS {
            return;
        }
        self.looked_at = position;
        let now_ms = self.clock.now_ms();
        if now_ms >= at_ms {
            let percent = position
                .saturating_mul(100)
                .checked_div(size)
                .unwrap_or(100);
            let text = format!("{}: {percent} % of {size} bytes", Shown(path));
            self.shows_progress = self.console.show_progress(&text);
            let next_ms = now_ms.saturating_add(INTERVAL_MS);
            self.progress_at_ms = self.shows_progress.then_some(next_ms);
        }
    }
}
