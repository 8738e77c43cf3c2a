//! Word wrapping that never splits a word, or a command that a message quotes.

use krabka_format_formatter::internal::shown::Shown;

/// Escapes a paragraph and breaks it at spaces, without indentation.
pub(super) fn wrap_escaped(text: &str, width: usize) -> String {
    fill(&phrases(&Shown(text).to_string()), width, 0, "")
}

/// Breaks each line that is too wide, and indents its continuation. The text is escaped already,
/// and may have colours.
pub(super) fn wrap_long_lines(text: &str, width: usize) -> String {
    let fit = |line: &str| {
        // Messages indent a command to paste by four spaces.
        if columns(line) <= width || line.starts_with("    krabka-format ") {
            return line.into();
        }
        let indent = match text_column(line) {
            column if column <= 2 || column > width / 2 => indentation(line) + 2,
            column => column,
        };
        fill(&phrases(line), width, indent, "")
    };
    text.split('\n').map(fit).collect::<Vec<_>>().join("\n")
}

/// Joins words to lines. `continuation` ends all lines but the last. An empty word is one more
/// space. A long word gets less indentation, so that the terminal does not split it.
pub(super) fn fill(words: &[&str], width: usize, indent: usize, continuation: &str) -> String {
    let width = width.saturating_sub(continuation.len());
    let mut text = String::new();
    let mut filled = 0;
    let mut spaces = 0;
    for word in words {
        if word.is_empty() {
            spaces += 1;
            continue;
        }
        let length = columns(word);
        if filled > 0 && filled + spaces + length > width {
            text.extend([continuation, "\n"]);
            filled = 0;
            spaces = indent;
        }
        if filled == 0 {
            spaces = spaces.min(width.saturating_sub(length));
        }
        text.extend([&" ".repeat(spaces), *word]);
        filled += spaces + length;
        spaces = 1;
    }
    text
}

/// Counts the characters of a text, without its colour sequences.
pub(super) fn columns(text: &str) -> usize {
    let sequences = text.split('\x1b').skip(1);
    let hidden = sequences.filter_map(|rest| Some(rest.find('m')? + "\x1bm".len()));
    text.chars().count().saturating_sub(hidden.sum())
}

pub(super) fn indentation(line: &str) -> usize {
    line.len() - line.trim_start_matches(' ').len()
}

/// Returns the start of the description in a row such as `  name  description`, and the
/// indentation of any other line.
pub(super) fn text_column(line: &str) -> usize {
    match line.trim_start().split_once("  ") {
        Some((_, description)) => columns(line).saturating_sub(columns(description.trim_start())),
        None => indentation(line),
    }
}

/// Splits a line at the spaces that are outside of commands.
pub(super) fn phrases(line: &str) -> Vec<&str> {
    let is_tip = line.trim_start().starts_with("tip: ");
    let mut phrases: Vec<&str> = Vec::new();
    let mut rest = line;
    loop {
        let kept = if matches!(phrases.last(), Some(&("Run:" | "run:"))) {
            rest.find(". ").unwrap_or(rest.len())
        } else if is_tip && rest.starts_with("krabka-format ") {
            // A tip ends with the corrected command line, which may have any arguments.
            rest.len()
        } else {
            command_length(rest)
        };
        let tail = rest.get(kept..).and_then(|tail| tail.split_once(' '));
        let Some((end, next)) = tail else {
            phrases.push(rest);
            return phrases;
        };
        phrases.extend(rest.get(..kept + end.len()));
        rest = next;
    }
}

/// Returns the length of the command at the start of a text, or 0. A command is in backticks, or
/// is this program with a subcommand and flags.
fn command_length(text: &str) -> usize {
    if let Some(quoted) = text.strip_prefix('`') {
        return quoted.find('`').map_or(0, |end| end + 1);
    }
    if !text.starts_with("krabka-format ") {
        return 0;
    }
    let mut length = 0;
    let mut previous = "";
    for word in text.split(' ') {
        if !word.starts_with('-') && !matches!(previous, "" | "krabka-format" | "-c") {
            break;
        }
        length += word.len() + 1;
        previous = word;
    }
    length - 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wraps_at_spaces() {
        assert_eq!(wrap_escaped("ab cd efghijk l", 5), "ab cd\nefghijk\nl");
        assert_eq!(wrap_escaped("a\u{1b}b", 80), "a\\u{1b}b");
    }

    #[test]
    fn indents_continuations_and_keeps_commands_whole() {
        for (line, expected) in [
            ("ééé ééé éé éé\n\nb\n", "ééé ééé éé\n  éé\n\nb\n"),
            ("\x1b[1mabcde\x1b[0m abcd", "\x1b[1mabcde\x1b[0m abcd"),
            ("  0  abc def", "  0  abc\n     def"),
            ("    a 123456789", "    a\n 123456789"),
            ("use `rm a b`, ok", "use\n `rm a b`,\n  ok"),
            ("Run: a b c | d e. Ok", "Run:\na b c | d e.\n  Ok"),
            ("    krabka-format a b", "    krabka-format a b"),
            ("krabka-format a -b c", "krabka-format a -b\n  c"),
            (
                "tip: krabka-format a 'b  c'",
                "tip:\nkrabka-format a 'b  c'",
            ),
        ] {
            assert_eq!(wrap_long_lines(line, 10), expected);
        }
    }
}
