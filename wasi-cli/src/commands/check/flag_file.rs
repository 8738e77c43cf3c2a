//! Checks a *flag file*, which has the format command of one node per line, in shell syntax.
//!
//! This is not in the core, because it needs the command-line parser.

use krabka_format_check::report::{Checked, Finding};
use krabka_format_check::source_mask::HiddenWords;
use krabka_format_config::text::TextFile;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::filesystem::is_absolute;
use krabka_format_formatter::internal::text_file::EncodingFault;

use super::drop_in_command::{LineContext, check_line, config_path, drop_in_arguments};
use super::format_command;
use krabka_format_os::InputFiles;

/// Checks each line, and then the nodes as one cluster. Secrets are masked in the findings.
pub(super) fn check(bytes: &[u8], context: &LineContext<'_>) -> Checked {
    let encoding_error = |line, fault: EncodingFault| {
        Checked::of(
            &[],
            vec![Finding::new(line, Code::Usage, fault.to_string())],
        )
    };
    let file = match TextFile::decode(bytes) {
        Ok(file) => file,
        Err(error) => return encoding_error(error.line, error.fault),
    };
    let mut nodes = Vec::new();
    let mut findings = Vec::new();
    let mut hidden = HiddenWords::default();
    for (line, text) in lines(&file) {
        let Some(words) = shlex::bytes::split(&text) else {
            let why = "a quotation mark is not closed";
            findings.push(Finding::new(line, Code::Usage, why));
            continue;
        };
        if let Some(fault) = words.iter().find_map(|word| EncodingFault::of_line(word)) {
            return encoding_error(line, fault);
        }
        let words = words.into_iter().map(String::from_utf8);
        let words = words.collect::<Result<Vec<_>, _>>().ok();
        let is_intact = |words: &Vec<String>| {
            !words
                .iter()
                .any(|word| word.contains(char::REPLACEMENT_CHARACTER))
        };
        let Some(words) = words.filter(is_intact) else {
            let why = "an argument is not valid UTF-8";
            findings.push(Finding::new(line, Code::Usage, why));
            continue;
        };
        if words.is_empty() {
            continue;
        }
        let checked = match drop_in_arguments(&words) {
            Some(arguments) => check_line(arguments, line, context),
            None => format_command::check(&words, line).inspect(|_| hidden.add(&words)),
        };
        match checked {
            Ok(node) => nodes.push(node),
            Err(_) if has_space_after_backslash(&text) => {
                let why = "the line has a space after its backslash, so it does not continue. \
                           Remove the space";
                findings.push(Finding::new(line, Code::Usage, why));
            }
            Err(finding) => findings.push(*finding),
        }
    }
    if nodes.is_empty() && findings.is_empty() {
        findings.push(Finding::new(
            1,
            Code::Usage,
            "the file lists no nodes: write the flags of \
                                                   one node per line",
        ));
    }
    let mut checked = Checked::of(&nodes, findings);
    for finding in &mut checked.findings {
        finding.message = hidden.mask(&finding.message);
    }
    checked
}

fn has_space_after_backslash(line: &[u8]) -> bool {
    let trimmed = line.trim_ascii_end();
    trimmed.len() < line.len() && trimmed.ends_with(b"\\")
}

/// Returns the `--config` paths of the `kafka-storage` lines, resolved relative to the flag file.
pub(crate) fn config_paths(path: &str, bytes: &[u8], files: &dyn InputFiles) -> Vec<String> {
    let Ok(file) = TextFile::decode(bytes) else {
        return Vec::new();
    };
    let config_of_line = |(_, text): (usize, Vec<u8>)| {
        let words = shlex::split(str::from_utf8(&text).ok()?)?;
        let config = config_path(drop_in_arguments(&words)?, files)?;
        Some(resolve_relative(path, &config))
    };
    lines(&file)
        .into_iter()
        .filter_map(config_of_line)
        .collect()
}

/// Resolves `path` relative to the folder of `file`.
pub(super) fn resolve_relative(file: &str, path: &str) -> String {
    match file.rsplit_once('/') {
        Some((folder, _)) if !is_absolute(path) => format!("{folder}/{path}"),
        _ => path.into(),
    }
}

/// The quoting state of a shell, which carries over to a continuation line.
#[derive(Default)]
struct ShellLexer {
    quote: Option<u8>,
    is_in_word: bool,
}

impl ShellLexer {
    /// Reads to the end of a line. Returns whether the next line continues this line. That is so
    /// if this line ends with a backslash that is neither escaped, nor in single quotes, nor in a
    /// comment.
    fn is_continued(&mut self, line: &[u8]) -> bool {
        let mut is_escaped = false;
        for &byte in line {
            match (self.quote, byte) {
                _ if is_escaped => {
                    is_escaped = false;
                    self.is_in_word = true;
                    continue;
                }
                (None | Some(b'"'), b'\\') => {
                    is_escaped = true;
                    continue;
                }
                (None, b'#') if !self.is_in_word => return false,
                (None, b'"' | b'\'') => self.quote = Some(byte),
                (Some(continued), _) if continued == byte => self.quote = None,
                _ => {}
            }
            self.is_in_word = self.quote.is_some() || !byte.is_ascii_whitespace();
        }
        is_escaped
    }
}

/// Returns the lines with their numbers. Joins a line with the lines that continue it.
fn lines(file: &TextFile<'_>) -> Vec<(usize, Vec<u8>)> {
    let mut lines: Vec<(usize, Vec<u8>)> = Vec::new();
    let mut continued: Option<ShellLexer> = None;
    for (number, part) in file.lines() {
        let mut state = continued.take().unwrap_or_else(|| {
            lines.push((number, Vec::new()));
            ShellLexer::default()
        });
        let is_continued = state.is_continued(part);
        let end = part.len().saturating_sub(usize::from(is_continued));
        if let Some((_, line)) = lines.last_mut() {
            line.extend(part.get(..end).unwrap_or_default());
        }
        continued = is_continued.then_some(state);
    }
    lines
}
