//! Buffers the output of a dump, and shows the progress of long reads on a terminal.

use std::mem;

use krabka_format_command::console::{Console, Stdout};
use krabka_format_disks::drop_in::Progress;
use krabka_format_disks::dump::{Output, Verdict, Verified};
use krabka_format_formatter::format::Platform;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, Note};

use crate::render;

/// The size of one write to standard output, in bytes.
const BLOCK_BYTES: usize = 64 * 1024;

/// The time after which progress is shown, in milliseconds.
const PROGRESS_DELAY_MS: i64 = 1000;

/// The time between two updates of the progress, in milliseconds.
const PROGRESS_INTERVAL_MS: i64 = 200;

/// The number of bytes read between two checks of the clock. A check takes about as long as reading
/// a short batch.
const CLOCK_CHECK_BYTES: u64 = 64 * 1024;

/// Adapts a [`Console`] to the core's [`Output`].
pub(crate) struct Printer<'a> {
    console: &'a mut dyn Console,
    clock: &'a dyn Platform,
    buffer: String,
    /// The buffer length at which `end_line` flushes, in bytes.
    flush_threshold: usize,
    /// The verdicts so far, if `--verify --json` prints them as one object.
    pub(super) verdicts: Option<Verified>,
    /// The time at which progress is shown next, or `None` if no terminal shows it.
    progress_at_ms: Option<i64>,
    shows_progress: bool,
    /// True if a terminal shows the verdicts, which are then wrapped.
    is_on_screen: bool,
    /// The file position at which the clock was last checked.
    last_clock_check: u64,
}

/// Shows the progress of a format's long reads on a console.
pub(crate) struct ConsoleProgress<'a>(pub(crate) &'a mut dyn Console);

impl Progress for ConsoleProgress<'_> {
    fn output<'a>(&'a mut self, clock: &'a dyn Platform) -> Box<dyn Output + 'a> {
        Box::new(Printer::new(clock, self.0))
    }
}

impl<'a> Printer<'a> {
    pub(crate) fn new(clock: &'a dyn Platform, console: &'a mut dyn Console) -> Self {
        Self {
            is_on_screen: console.screen().is_some(),
            console,
            clock,
            buffer: String::new(),
            flush_threshold: BLOCK_BYTES,
            verdicts: None,
            progress_at_ms: Some(clock.now_ms().saturating_add(PROGRESS_DELAY_MS)),
            shows_progress: false,
            last_clock_check: 0,
        }
    }

    /// Switches to printing each line at once, without progress.
    pub(super) fn disable_buffering(&mut self) {
        self.flush_threshold = 0;
        self.progress_at_ms = None;
    }

    /// Prints the buffered lines.
    pub(super) fn flush(&mut self) {
        if !self.buffer.is_empty() {
            self.clear_progress();
            let lines = render::dumped(mem::take(&mut self.buffer));
            self.console.print(&lines);
            self.buffer = lines.into_buffer();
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
        &mut self.buffer
    }

    fn end_line(&mut self) {
        self.buffer.push('\n');
        if self.buffer.len() >= self.flush_threshold {
            self.flush();
        }
    }

    fn end_part(&mut self) {
        if self.buffer.len() >= BLOCK_BYTES && self.console.takes_parts() {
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

    /// Flushes first, so that the diagnosis appears after the lines that precede it.
    fn diagnosis(&mut self, diagnosis: &Note) {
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

    /// Writes long text directly. Copying it would be slow, since it is in the other CPU core's
    /// cache.
    fn printed(&mut self, text: &str) {
        if text.len() < BLOCK_BYTES {
            self.buffer.push_str(text);
            return self.end_part();
        }
        self.flush();
        self.clear_progress();
        self.console.print_dumped(text);
    }

    #[cfg(not(target_os = "wasi"))]
    fn second_core(&self) -> Option<krabka_format_disks::dump::Both> {
        self.console.takes_parts().then(super::parallel::runner)?
    }

    fn progress(&mut self, path: &str, position: u64, size: u64) {
        let Some(at_ms) = self.progress_at_ms else {
            return;
        };
        if position.abs_diff(self.last_clock_check) < CLOCK_CHECK_BYTES {
            return;
        }
        self.last_clock_check = position;
        let now_ms = self.clock.now_ms();
        if now_ms >= at_ms {
            let percent = position
                .saturating_mul(100)
                .checked_div(size)
                .unwrap_or(100);
            let text = format!("{}: {percent} % of {size} bytes", Shown(path));
            self.shows_progress = self.console.show_progress(&text);
            let next_ms = now_ms.saturating_add(PROGRESS_INTERVAL_MS);
            self.progress_at_ms = self.shows_progress.then_some(next_ms);
        }
    }
}
