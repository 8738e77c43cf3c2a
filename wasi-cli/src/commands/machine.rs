//! The system on which `repair` and `restore` work.

use krabka_format_disks::repair::Machine;

use super::dump::Printer;
use crate::SystemEntropy;
use crate::console::Console;
use crate::form::Form;

/// Runs `work` with the files and the clock of the form. The console shows its progress.
pub(super) fn lend<T>(
    form: &dyn Form,
    console: &mut dyn Console,
    work: impl FnOnce(&mut Machine<'_>) -> T,
) -> T {
    work(&mut Machine {
        filesystem: form.filesystem(),
        open_linked: &|path| form.open_input_file(path),
        entropy: &mut SystemEntropy,
        now_ms: form.now_ms(),
        output: &mut Printer::new(form, console),
    })
}
