//! Reflows help texts that are written for 80 columns. clap would break each line separately, and
//! an example would become two commands.

use clap::Command;

use super::wrap::{columns, fill, indentation, phrases, text_column};

/// The width for which the help texts are written.
pub(super) const WRITTEN_WIDTH: usize = 80;

/// A line continues on the next line if the next word would have ended after this column.
const FULL_LINE: usize = 72;

/// Reflows the texts before and after the flags, for a command and its subcommands.
pub(crate) fn with_narrow_help(mut command: Command, width: usize) -> Command {
    if let Some(text) = command.get_before_help().map(ToString::to_string) {
        command = command.before_help(reflowed(&text, width));
    }
    if let Some(text) = command.get_after_help().map(ToString::to_string) {
        command = command.after_help(reflowed(&text, width));
    }
    if let Some(text) = command.get_after_long_help().map(ToString::to_string) {
        command = command.after_long_help(reflowed(&text, width));
    }
    command.mut_subcommands(|subcommand| with_narrow_help(subcommand, width))
}

pub(super) fn reflowed(text: &str, width: usize) -> String {
    if width >= WRITTEN_WIDTH {
        return text.into();
    }
    let paragraphs = paragraphs(text);
    let lines = paragraphs.iter().map(|line| wrap_paragraph(line, width));
    lines.collect::<Vec<_>>().join("\n")
}

/// Joins the lines of each paragraph, table row and example.
fn paragraphs(text: &str) -> Vec<String> {
    let mut paragraphs: Vec<String> = Vec::new();
    let mut previous = "";
    for line in text.split('\n') {
        match paragraphs.last_mut() {
            Some(paragraph) if is_example(paragraph) && paragraph.ends_with(" \\") => {
                paragraph.pop();
                paragraph.push_str(line.trim_start());
            }
            Some(paragraph) if continues(previous, line) => {
                paragraph.extend([" ", line.trim_start()]);
            }
            _ => paragraphs.push(line.into()),
        }
        previous = line;
    }
    paragraphs
}

fn continues(previous: &str, line: &str) -> bool {
    let word = line.split_whitespace().next();
    word.is_some_and(|word| columns(previous) + columns(word) >= FULL_LINE)
        && indentation(line) == text_column(previous)
        && indentation(line) == text_column(line)
        && !is_example(previous)
        && !is_example(line)
}

/// An example is indented. It runs this program, or is a line of a flag file.
fn is_example(line: &str) -> bool {
    let has_one_column = indentation(line) == text_column(line);
    let is_flags = has_one_column && line.starts_with("  --");
    is_flags || line.starts_with(' ') && line.contains(" krabka-format ")
}

/// Wraps prose at spaces, and an example command with backslashes.
fn wrap_paragraph(line: &str, width: usize) -> String {
    if columns(line) <= width {
        return line.into();
    }
    if !is_example(line) {
        return fill(
            &phrases(line),
            width,
            text_column(line).min(width * 2 / 3),
            "",
        );
    }
    let indent = " ".repeat(indentation(line));
    if let Some((label, command)) = line.trim_start().split_once("  ") {
        let words: Vec<&str> = command.split_whitespace().collect();
        let command = wrap_paragraph(&format!("{indent}  {}", words.join(" ")), width);
        return format!("{indent}{label}\n{command}");
    }
    let words: Vec<&str> = line.split(' ').collect();
    fill(&words, width, indent.len() + 2, " \\")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backslash_continues_only_an_example() {
        assert_eq!(
            reflowed("  krabka-format a \\\n    b", 60),
            "  krabka-format a b"
        );
        assert_eq!(
            reflowed("End with \\\nto go on", 60),
            "End with \\\nto go on"
        );
    }
}
