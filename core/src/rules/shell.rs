//! Commands for `sh`, in which names from a disk stay text. None of them removes or replaces a file.

use alloc::format;
use alloc::string::String;
use core::fmt::Write as _;

use crate::filesystem::join;
use crate::shown::is_harmful;

/// The variable with a line end. `$(…)` would drop one at the end of its output.
const NEWLINE: &str = "\"$nl\"";
const SET_NEWLINE: &str = "nl=$(printf '\\nx') && nl=${nl%x} && ";

fn is_plain(character: char) -> bool {
    character.is_ascii_alphanumeric() || "_-./,:=@+".contains(character)
}

/// Quotes a text as one word, without a character that could harm a terminal.
pub(crate) fn word(text: &str) -> String {
    if !text.is_empty() && text.chars().all(is_plain) {
        return text.into();
    }
    let mut word = String::from("'");
    for character in text.chars() {
        match character {
            '\'' => word.push_str("'\\''"),
            '\n' => _ = write!(word, "'{NEWLINE}'"),
            _ if is_harmful(character) => {
                word.push_str("'\"$(printf '");
                for byte in character.encode_utf8(&mut [0; 4]).bytes() {
                    write!(word, "\\{byte:03o}").ok();
                }
                word.push_str("')\"'");
            }
            _ => word.push(character),
        }
    }
    word.push('\'');
    word
}

/// Quotes a path, so that no program takes it for a flag.
pub(crate) fn path(path: &str) -> String {
    if path.starts_with('-') {
        word(&format!("./{path}"))
    } else {
        word(path)
    }
}

/// Completes a command. Returns `None` if it has a name that is not UTF-8, and so is not known.
pub(super) fn finished(command: String) -> Option<String> {
    if command.contains(char::REPLACEMENT_CHARACTER) {
        None
    } else if command.contains(NEWLINE) {
        Some(format!("{SET_NEWLINE}{command}"))
    } else {
        Some(command)
    }
}

/// Moves an entry into a new directory beside its log directory.
pub(crate) fn move_aside(log_directory: &str, entry: &str) -> String {
    aside("mv", log_directory, entry)
}

/// Does what [`move_aside`] does, unless the command of another finding has done it.
pub(crate) fn move_aside_if_there(log_directory: &str, entry: &str) -> String {
    let (file, aside) = (
        path(&join(log_directory, entry)),
        move_aside(log_directory, entry),
    );
    format!("if [ -e {file} ]; then {aside}; fi")
}

/// Copies an entry into a new directory beside its log directory.
pub(crate) fn copy_aside(log_directory: &str, entry: &str) -> String {
    aside("cp -pRL", log_directory, entry)
}

fn aside(program: &str, log_directory: &str, entry: &str) -> String {
    let trimmed = log_directory.trim_end_matches('/');
    let beside = match trimmed.rsplit('/').next() {
        Some("" | "." | "..") => format!("{trimmed}/../aside"),
        _ => format!("{trimmed}.aside"),
    };
    let first = entry.split('/').next().unwrap_or_default();
    let label: String = first
        .chars()
        .filter(|one| is_plain(*one))
        .take(80)
        .collect();
    let template = format!("{beside}/{}.XXXXXX", label.trim_start_matches('.'));
    format!(
        "mkdir -p {} && to=$(mktemp -d {}) && {program} {} \"$to\"",
        path(&beside),
        path(&template),
        path(&join(log_directory, entry)),
    )
}

/// Writes a file of these lines. If the entry exists, it is moved aside first.
pub(crate) fn write(log_directory: &str, entry: &str, exists: bool, lines: &[String]) -> String {
    let mut command = if exists {
        format!("{} && ", move_aside(log_directory, entry))
    } else {
        String::new()
    };
    // With `set -C`, the shell refuses to replace a file that has appeared since.
    command.push_str("(set -C && printf '%s\\n'");
    for line in lines {
        write!(command, " {}", word(line)).ok();
    }
    write!(command, " > {})", path(&join(log_directory, entry))).ok();
    command
}
