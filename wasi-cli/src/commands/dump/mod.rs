//! `krabka-format dump`: converts the arguments to the options of the core's
//! dump, and prints its lines.

mod arguments;
mod help;
mod invocation;
#[cfg(not(target_os = "wasi"))]
mod parallel;
mod print;

use krabka_format_command::console::Console;
use krabka_format_command::exit::finish;
use krabka_format_command::system::System;
use krabka_format_disks::dump::{Dump, OutputFormat, Verified};
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};

use crate::render;

pub(crate) use arguments::DumpArguments;
pub use invocation::DumpInvocation;
pub(crate) use print::{ConsoleProgress, Printer};

/// Reads the files and directories in their order, and returns the exit code. If a
/// file or a directory cannot be read, reports this and continues with the next path.
pub(crate) fn run(
    invocation: &DumpInvocation,
    system: &mut dyn System,
    console: &mut dyn Console,
) -> ExitCode {
    let invocation = &match invocation.with_directories(system, console) {
        Ok(complete) => complete.invocation,
        Err(exit_code) => return exit_code,
    };
    for note in &invocation.notes {
        console.print(&render::diagnosis(note));
    }
    let mut printer = Printer::new(system, console);
    let mut dump = if invocation.follow {
        printer.disable_buffering();
        Dump::following(&invocation.options, &wait_for_records)
    } else {
        Dump::new(&invocation.options)
    };
    let collects_verdicts = invocation.json && invocation.options.form == OutputFormat::Verdict;
    printer.verdicts = collects_verdicts.then(|| Verified::new(ExitCode::Success, Vec::new()));
    for path in &invocation.paths {
        if !dump.goes_on(&printer) {
            break;
        }
        if let Err(fault) = read(path, invocation.follow, &mut dump, system, &mut printer) {
            dump.unreadable(&fault.at(path), &mut printer);
        }
    }
    let code = dump.finish(&mut printer);
    let verdicts = printer.verdicts.take();
    drop(printer);
    if let Some(mut verdicts) = verdicts {
        verdicts.exit_code = code;
        console.print(&render::data(verdicts.to_json()));
    }
    finish(code, console)
}

/// Waits for a node to write more. Returns false if standard output has lost its reader.
#[cfg(not(target_os = "wasi"))]
fn wait_for_records() -> bool {
    std::thread::sleep(std::time::Duration::from_millis(200));
    !has_lost_reader(&std::io::stdout())
}

/// Returns whether a stream is a pipe or a socket that has lost its reader. While there is nothing
/// to write, no failed write shows this.
#[cfg(not(target_os = "wasi"))]
fn has_lost_reader(stream: &impl std::os::fd::AsFd) -> bool {
    use rustix::event::{PollFd, PollFlags, Timespec, poll};
    use rustix::fs::{FileType, fstat};

    let kind = fstat(stream).map(|found| FileType::from_raw_mode(found.st_mode));
    if !matches!(kind, Ok(FileType::Fifo | FileType::Socket)) {
        return false;
    }
    let mut polled = [PollFd::new(stream, PollFlags::OUT)];
    let is_polled = poll(&mut polled, Some(&Timespec::default())).is_ok();
    let [polled] = polled;
    is_polled && polled.revents().intersects(PollFlags::ERR | PollFlags::HUP)
}

/// Returns at once. The sandbox does not let a guest wait, so a guest's command line does not allow
/// `--follow`.
#[cfg(target_os = "wasi")]
fn wait_for_records() -> bool {
    false
}

/// Reads a file, or a directory if the path leads to one.
fn read(
    path: &str,
    follow: bool,
    dump: &mut Dump<'_>,
    system: &dyn System,
    printer: &mut Printer<'_>,
) -> Result<(), Fault> {
    match system.open_input_file(path) {
        Ok(mut file) => {
            if dump.reads(path, printer) {
                if follow {
                    let open = || system.open_input_file(path);
                    dump.follow_file(path, system.filesystem(), &open, printer)?;
                } else {
                    dump.file(path, file.as_mut(), printer);
                }
            }
            Ok(())
        }
        Err(fault) if fault.kind == ErrorKind::IsADirectory => {
            let opened = system.filesystem().open(path)?;
            if !opened.missing.is_empty() {
                return Err(Fault::new(Operation::Open, ErrorKind::NotFound));
            }
            dump.directory(path, opened.directory.as_ref(), printer);
            Ok(())
        }
        Err(fault) => Err(fault),
    }
}
