//! Word wrapping that never splits a word, or a command that a message quotes.

use krabka_format_formatter::internal::shown::Shown;
use textwrap::core::{Word, display_width as columns};
use textwrap::{Options, WordSeparator, WordSplitter};

/// The width for which tables and examples are written.
pub(super) const WRITTEN_WIDTH: usize = 80;

const PHRASES: WordSeparator =
    WordSeparator::Custom(|line| Box::new(phrases(line).into_iter().map(Word::from)));

/// Escapes a paragraph and breaks it at spaces, without indentation.
pub(super) fn wrap_escaped(text: &str, width: usize) -> String {
    fill(&Shown(text).to_string(), width, 0)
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
        fill(line, width, indent)
    };
    text.split('\n').map(fit).collect::<Vec<_>>().join("\n")
}

/// Breaks a line between its phrases, and indents all lines but the first.
pub(super) fn fill(line: &str, width: usize, indent: usize) -> String {
    fill_at(PHRASES, line, width, indent)
}

/// Like [`fill`], but breaks wherever `separator` allows it.
pub(super) fn fill_at(separator: WordSeparator, line: &str, width: usize, indent: usize) -> String {
    let indent = " ".repeat(indent);
    let options = Options::new(width)
        .subsequent_indent(&indent)
        .word_separator(separator);
    textwrap::fill(
        line,
        options
            .break_words(false)
            .word_splitter(WordSplitter::NoHyphenation),
    )
}

fn indentation(line: &str) -> usize {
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

/// Splits a line at the spaces that are outside of commands. A phrase ends with its spaces.
fn phrases(line: &str) -> Vec<&str> {
    let is_tip = line.trim_start().starts_with("tip: ");
    let (margin, mut rest) = line.split_at(indentation(line));
    let mut phrases: Vec<&str> = Vec::from_iter(Some(margin).filter(|margin| !margin.is_empty()));
    loop {
        let kept = if matches!(
            phrases.last().map(|last| last.trim()),
            Some("Run:" | "run:")
        ) {
            rest.find(". ").unwrap_or(rest.len())
        } else if is_tip && rest.starts_with("krabka-format ") {
            // A tip ends with the corrected command line, which may have any arguments.
            rest.len()
        } else {
            command_length(rest)
        };
        let tail = rest.get(kept..).and_then(|tail| tail.split_once(' '));
        let next = tail.map_or("", |(_, next)| next.trim_start_matches(' '));
        phrases.extend(rest.get(..rest.len() - next.len()));
        if next.is_empty() {
            return phrases;
        }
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
            ("    a 123456789", "    a\n    123456789"),
            ("use `rm a b`, ok", "use\n  `rm a b`,\n  ok"),
            ("Run: a b c | d e. Ok", "Run:\n  a b c | d e.\n  Ok"),
            ("    krabka-format a b", "    krabka-format a b"),
            ("krabka-format a -b c", "krabka-format a -b\n  c"),
            (
                "tip: krabka-format a 'b  c'",
                "tip:\n  krabka-format a 'b  c'",
            ),
        ] {
            assert_eq!(wrap_long_lines(line, 10), expected);
        }
    }
}
