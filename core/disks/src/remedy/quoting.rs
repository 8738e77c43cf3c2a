//! Quotes untrusted names for `sh`, so that neither the shell nor the terminal interprets them.

use alloc::format;
use alloc::string::String;
use core::fmt::Write as _;

use krabka_format_formatter::internal::shown::needs_terminal_escape;

/// A shell variable that holds a newline. `$(printf …)` cannot produce one, because command
/// substitution strips trailing newlines.
const NEWLINE: &str = "\"$nl\"";
const SET_NEWLINE: &str = "nl=$(printf '\\nx') && nl=${nl%x} && ";

fn is_plain(character: char) -> bool {
    character.is_ascii_alphanumeric() || "_-./,:=@+".contains(character)
}

/// Quotes a text as one shell word. Characters that could harm a terminal become `printf` escapes.
pub(super) fn word(text: &str) -> String {
    if !text.is_empty() && text.chars().all(is_plain) {
        return text.into();
    }
    let mut word = String::from("'");
    for character in text.chars() {
        match character {
            '\'' => word.push_str("'\\''"),
            '\n' => _ = write!(word, "'{NEWLINE}'"),
            _ if needs_terminal_escape(character) => {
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

/// Quotes a path, so that no program takes it for a flag or an operator.
pub(super) fn path(path: &str) -> String {
    if path.starts_with(['-', '!', '(']) {
        word(&format!("./{path}"))
    } else {
        word(path)
    }
}

/// Prepends the definition of `$nl` if the command uses it. Returns `None` if a name was not UTF-8,
/// because its real bytes are then unknown.
pub(super) fn finish_command(command: String) -> Option<String> {
    if command.contains(char::REPLACEMENT_CHARACTER) {
        None
    } else if command.contains(NEWLINE) {
        Some(format!("{SET_NEWLINE}{command}"))
    } else {
        Some(command)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// POSIX: within single quotes, only a single quote is special.
    #[test]
    fn quotes_all_but_plain_names() {
        assert_eq!(word("orders-0/1.log"), "orders-0/1.log");
        assert_eq!(word(""), "''");
        assert_eq!(word("$(a) b"), "'$(a) b'");
        assert_eq!(word("it's"), r"'it'\''s'");
        assert_eq!(word("\u{1b}"), r#"''"$(printf '\033')"''"#);
        assert_eq!(path("-rf"), "./-rf");
    }

    #[test]
    fn gives_no_command_for_a_non_utf8_name() {
        assert_eq!(finish_command(word("a\u{fffd}")), None);
    }
}
