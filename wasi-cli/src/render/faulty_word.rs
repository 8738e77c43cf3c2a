//! Finds the word of a command that a message is about, for the caret under it.

use std::ops::Range;

/// The most lines of one command that are searched.
const MAX_LINES: usize = 64;

const QUOTES: [char; 3] = ['"', '\'', '`'];

/// Returns the lines of the command that begins in the first line: those after a backslash, or the
/// items of a YAML list. Returns nothing if they have no long or short flag.
pub(super) fn command_lines(lines: impl Iterator<Item = String>) -> Vec<String> {
    let is_item = |line: &str| line.trim_start().starts_with("- ");
    let mut command: Vec<String> = Vec::new();
    for line in lines.take(MAX_LINES) {
        let continues = command.last().is_none_or(|last| {
            let begins_list = ["args:", "command:"].iter().any(|key| last.ends_with(key));
            last.ends_with('\\')
                || is_item(&line) && (begins_list || is_item(last) && !line.contains(": "))
        });
        if !continues {
            break;
        }
        command.push(line);
    }
    // A setting such as `KAFKA_OPTS: -Xmx1g` has its whole value marked.
    let is_command = |line: &String| {
        ["--", "kafka-storage", "krabka-format"]
            .iter()
            .any(|sign| line.contains(sign))
    };
    if !command.iter().any(is_command) {
        command.clear();
    }
    command
}

/// Returns the index of a line, and the word in it that the message names first.
pub(super) fn named_word(lines: &[String], message: &str) -> Option<(usize, Range<usize>)> {
    let names = message.split(|next: char| next.is_whitespace() || QUOTES.contains(&next));
    let names = names.flat_map(|name| name.split("/-").take(1));
    let mut names = names.map(|name| name.trim_end_matches([':', ',', '.', ';', ')']));
    // A word of the sentence, such as `format`, may be in the command by chance.
    let is_specific = |name: &str| name.len() > 1 && !name.chars().all(char::is_alphabetic);
    names.find_map(|name| {
        let mut lines = lines.iter().enumerate().filter(|_| is_specific(name));
        lines.find_map(|(index, line)| Some((index, find_whole(line, name)?)))
    })
}

fn find_whole(line: &str, name: &str) -> Option<Range<usize>> {
    let is_in_word = |next: char| next.is_alphanumeric() || "-_.".contains(next);
    let mut spans = line
        .match_indices(name)
        .map(|(start, _)| start..start + name.len());
    spans.find(|span| {
        let (before, after) = (line.get(..span.start), line.get(span.end..));
        !before.is_some_and(|it| it.ends_with(is_in_word))
            && !after.is_some_and(|it| it.starts_with(is_in_word))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_the_word_that_the_message_names() {
        let script = "kafka-storage.sh format -t x1 \\\n  --ignore-formated -r 9.9\necho --other";
        let list = "args:\n  - --node-id=1\n  - --listen-addr=a:1\nenv: --other";
        for (text, message, marked) in [
            (
                script,
                "unrecognized arguments: '--ignore-formated'",
                Some("--ignore-formated"),
            ),
            (script, "Unknown metadata.version 9.9. Use -r.", Some("9.9")),
            (script, "the format needs --other or --ignore", None),
            (
                list,
                "krabka refuses the value of --listen-addr",
                Some("--listen-addr"),
            ),
            (list, "it lacks --other", None),
            ("node.id=1", "node.id is wrong", None),
        ] {
            let lines = command_lines(text.lines().map(String::from));
            let found = named_word(&lines, message).map(|(index, span)| &lines[index][span]);
            assert_eq!(found, marked, "{message}");
        }
    }
}
