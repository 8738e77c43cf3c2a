//! `krabka-format doctor LOG`: the cause of a failed start, from Kafka's log.

use krabka_format_disks::doctor::{HEAD_BYTES, examine_logs, is_server_log, shows_a_cause};
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::filesystem::{ErrorKind, ReadFile};
use zeroize::Zeroizing;

use crate::console::Console;
use crate::ending::close;
use crate::form::Form;
use crate::operands::open;
use crate::render;

/// The paths that a shell gives for `<(COMMAND)`. Another pipe may never get a writer.
const PIPES: [&str; 3] = ["/dev/fd/", "/proc/self/fd/", "/dev/stdin"];

/// Returns whether an operand is a log. Any other file is in the place of a log directory, or is a
/// configuration.
pub(crate) fn is_log(path: &str, form: &dyn Form) -> bool {
    if open(path, form).is_some() {
        return false;
    }
    if path == "-" || PIPES.iter().any(|pipe| path.starts_with(pipe)) {
        return true;
    }
    let ending = path.rsplit_once('.').map_or("", |(_, ending)| ending);
    let head = match form.open_input_file(path) {
        Ok(mut file) => head(file.as_mut()),
        // Only the name is left of a mistyped path, which must not get the advice to format it.
        Err(fault) if fault.kind == ErrorKind::NotFound => Zeroizing::default(),
        Err(_) => return false,
    };
    match ending {
        "properties" | "yaml" | "yml" => false,
        // The reader of logs says to extract these.
        "tar" | "tgz" | "xz" | "zip" | "zst" => true,
        // A segment is named after its offset.
        "log" | "out" | "gz" if !is_segment(path) => true,
        _ => is_server_log(&head) || shows_a_cause(&head),
    }
}

/// Returns whether a regular file has the lines of a log, whatever its name is.
pub(crate) fn is_file_of_log(path: &str, form: &dyn Form) -> bool {
    let file = form.open_input_file(path);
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
    form: &dyn Form,
    console: &mut dyn Console,
) -> ExitCode {
    let answer = examine_logs(paths, &|path| form.open_stream(path));
    if json {
        console.print(&render::answer(answer.to_json()));
    } else {
        let lines = render::cause(&answer, console.screen());
        console.print_all(&lines);
    }
    close(answer.exit_code, console)
}
