//! Builds the platform services that `repair` and `restore` need.

use krabka_format_command::console::Console;
use krabka_format_command::form::Form;
use krabka_format_disks::repair::Machine;

use super::dump::Printer;
use krabka_format_os::SystemEntropy;

/// Calls `work` with the form's file system and clock. Progress goes to the console.
pub(super) fn with_machine<T>(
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
