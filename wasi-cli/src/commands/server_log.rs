//! `krabka-format doctor LOG`: recognises Kafka's server log, and finds the cause of a failed start
//! in it.

use krabka_format_command::console::Console;
use krabka_format_command::exit::finish;
use krabka_format_command::system::System;
use krabka_format_disks::doctor::{HEAD_BYTES, examine_logs, is_server_log, matches_known_cause};
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::filesystem::{ErrorKind, ReadFile};
use zeroize::Zeroizing;

use crate::operands::open_existing_directory;
use crate::render;

/// The path prefixes of standard input and of a shell's `<(COMMAND)`. Other pipes are not read,
/// because they may never get a writer.
const PIPES: [&str; 3] = ["/dev/fd/", "/proc/self/fd/", "/dev/stdin"];

/// Returns whether an operand is a server log, by its name or its first bytes.
pub(crate) fn is_log_operand(path: &str, system: &dyn System) -> bool {
    if open_existing_directory(path, system).is_some() {
        return false;
    }
    if path == "-" || PIPES.iter().any(|pipe| path.starts_with(pipe)) {
        return true;
    }
    let extension = path.rsplit_once('.').map_or("", |(_, extension)| extension);
    let head = match system.open_input_file(path) {
        Ok(mut file) => head(file.as_mut()),
        // Classify a missing file by its name, so that a mistyped log does not get the advice to
        // format it.
        Err(fault) if fault.kind == ErrorKind::NotFound => Zeroizing::default(),
        Err(_) => return false,
    };
    match extension {
        "properties" | "yaml" | "yml" => false,
        // Accept archives, so that the log reader can tell the user to extract them.
        "tar" | "tgz" | "xz" | "zip" | "zst" => true,
        // Partition segments also end in `.log`, but are named after an offset.
        "log" | "out" | "gz" if !is_segment(path) => true,
        _ => is_server_log(&head) || matches_known_cause(&head),
    }
}

/// Returns whether a regular file contains server log lines, whatever its name is.
pub(crate) fn has_log_content(path: &str, system: &dyn System) -> bool {
    let file = system.open_input_file(path);
    file.is_ok_and(|mut file| is_server_log(&head(file.as_mut())))
}

fn is_segment(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    name.bytes().take_while(u8::is_ascii_digit).count() == 20
}

fn head(file: &mut dyn ReadFile) -> Zeroizing<Vec<u8>> {
    let mut head = Zeroizing::new(vec![0; HEAD_BYTES]);
    let length = file.read(&mut head).unwrap_or(0);
    head.truncate(length);
    head
}

/// Prints the cause, and returns the exit code.
pub(crate) fn run(
    paths: &[String],
    json: bool,
    system: &dyn System,
    console: &mut dyn Console,
) -> ExitCode {
    let answer = examine_logs(paths, &|path| system.open_stream(path));
    if json {
        console.print(&render::data(answer.to_json()));
    } else {
        let lines = render::server_log_diagnosis(&answer, console.screen());
        console.print_all(&lines);
    }
    finish(answer.exit_code, console)
}
