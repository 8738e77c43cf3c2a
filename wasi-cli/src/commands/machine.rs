//! Builds the platform services that `repair` and `restore` need.

use krabka_format_command::console::Console;
use krabka_format_command::system::System;
use krabka_format_disks::repair::Machine;

use super::dump::Printer;
use krabka_format_os::SystemEntropy;

/// Calls `work` with the form's file system and clock. Progress goes to the console.
pub(super) fn with_machine<T>(
    system: &dyn System,
    console: &mut dyn Console,
    work: impl FnOnce(&mut Machine<'_>) -> T,
) -> T {
    work(&mut Machine {
        filesystem: system.filesystem(),
        open_linked: &|path| system.open_input_file(path),
        entropy: &mut SystemEntropy,
        now_ms: system.now_ms(),
        output: &mut Printer::new(system, console),
    })
}
