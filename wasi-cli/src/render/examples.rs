//! Fits the commands in a help text to a terminal. clap would break them without a backslash.

/// Breaks each command that has a line wider than `width`. Other lines stay as they are.
pub(crate) fn fit_examples(help: &str, width: usize) -> String {
    let lines: Vec<&str> = help.lines().collect();
    let mut fitted = Vec::new();
    for command in lines.split_inclusive(|line| !line.ends_with('\\')) {
        let is_too_wide = command.iter().any(|line| line.chars().count() > width);
        match command {
            [first, ..] if is_too_wide && is_command(first) => fitted.push(refill(command, width)),
            _ => fitted.extend(command.iter().map(|line| (*line).to_owned())),
        }
    }
    fitted.join("\n")
}

/// Returns whether a line begins an indented command, or a line of a flag file.
fn is_command(line: &str) -> bool {
    line.starts_with("  ")
        && (line.contains("krabka-format ") || line.trim_start().starts_with("--"))
}

fn refill(lines: &[&str], width: usize) -> String {
    let indent = lines
        .first()
        .map_or(0, |first| first.len() - first.trim_start().len());
    let joined: String = lines.iter().map(|line| line.trim_suffix('\\')).collect();
    let mut is_quoted = false;
    let words = joined.split(|character| {
        is_quoted ^= matches!(character, '"' | '\'');
        character == ' ' && !is_quoted
    });
    let mut text = " ".repeat(indent);
    let mut column = indent;
    for (index, word) in words.filter(|word| !word.is_empty()).enumerate() {
        let length = word.chars().count();
        if index > 0 && column + " ".len() + length + " \\".len() > width {
            column = indent + 2;
            text.extend([" \\\n", &" ".repeat(column)]);
        } else if index > 0 {
            text.push(' ');
            column += 1;
        }
        text.push_str(word);
        column += length;
    }
    text
}
