//! A file with the flags of one node in each line. Only the command line's own parser knows them.

use krabka_format_check::cluster::CheckedNode;
use krabka_format_check::report::{Checked, Finding};
use krabka_format_check::source_mask::masked_arguments;
use krabka_format_formatter::Code;
use krabka_format_formatter::text_file::{EncodingFault, TextFile};

use crate::InputFiles;
use crate::commands::format::{FormatInvocation, prepare};
use crate::commands::restore_from;
use crate::form::Inputs;

/// Checks a file of command lines.
pub(super) fn checked(bytes: &[u8], files: &dyn InputFiles) -> Checked {
    let undecoded = |line, fault: EncodingFault| {
        Checked::of(
            &[],
            vec![Finding::new(line, Code::Usage, fault.to_string())],
        )
    };
    let file = match TextFile::decode(bytes) {
        Ok(file) => file,
        Err(error) => return undecoded(error.line, error.fault),
    };
    let mut nodes = Vec::new();
    let mut refused = Vec::new();
    for (line, text) in lines(&file) {
        let Some(words) = shlex::bytes::split(&text) else {
            let why = "a quotation mark is not closed";
            refused.push(Finding::new(line, Code::Usage, why));
            continue;
        };
        if let Some(fault) = words.iter().find_map(|word| EncodingFault::of_line(word)) {
            return undecoded(line, fault);
        }
        let words = words.into_iter().map(String::from_utf8);
        let Ok(words) = words.collect::<Result<Vec<_>, _>>() else {
            let why = "an argument is not valid UTF-8";
            refused.push(Finding::new(line, Code::Usage, why));
            continue;
        };
        if words.is_empty() {
            continue;
        }
        let words = masked_arguments(&words);
        match node(&words, line, files) {
            Ok(node) => nodes.push(node),
            Err(finding) => refused.push(finding),
        }
    }
    if nodes.is_empty() && refused.is_empty() {
        refused.push(Finding::new(
            1,
            Code::Usage,
            "the file lists no nodes: write the flags of \
                                                   one node per line",
        ));
    }
    Checked::of(&nodes, refused)
}

/// The state of a shell that reads a line. The next line may continue this line.
#[derive(Default)]
struct ShellLine {
    quote: Option<u8>,
    is_in_word: bool,
}

impl ShellLine {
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
                (Some(open), _) if open == byte => self.quote = None,
                _ => {}
            }
            self.is_in_word = self.quote.is_some() || !byte.is_ascii_whitespace();
        }
        is_escaped
    }
}

/// Returns the lines with their numbers. Joins a line with the lines that continue it.
fn lines(file: &TextFile) -> Vec<(usize, Vec<u8>)> {
    let mut lines: Vec<(usize, Vec<u8>)> = Vec::new();
    let mut open: Option<ShellLine> = None;
    for (number, part) in file.lines() {
        let mut state = open.take().unwrap_or_else(|| {
            lines.push((number, Vec::new()));
            ShellLine::default()
        });
        let is_continued = state.is_continued(part);
        let end = part.len().saturating_sub(usize::from(is_continued));
        if let Some((_, line)) = lines.last_mut() {
            line.extend(part.get(..end).unwrap_or_default());
        }
        open = is_continued.then_some(state);
    }
    lines
}

/// Checks the arguments in a line. A run that formats makes the same checks before it reads the log
/// directories. Does not read a file of credentials.
#[cfg_attr(
    target_pointer_width = "64",
    expect(
        clippy::result_large_err,
        reason = "a released type, which ends the check of its line"
    )
)]
pub(super) fn node(
    words: &[String],
    line: usize,
    files: &dyn InputFiles,
) -> Result<CheckedNode, Finding> {
    const PROGRAM: &str = "krabka-format";
    let words = words.iter().map(String::as_str);
    let typed = words.skip_while(|word| *word == PROGRAM);
    let inputs = Inputs {
        arguments: std::iter::once(PROGRAM)
            .chain(typed)
            .map(Into::into)
            .collect(),
        ..Inputs::default()
    };
    let parsed = restore_from::parse(&inputs);
    inputs.wipe();
    let invocation = match parsed {
        Ok(Some(invocation)) => invocation,
        Ok(None) => {
            let why = "the command does not format log directories";
            return Err(Finding::new(line, Code::Usage, why));
        }
        Err(usage) => {
            // Only the first paragraph is kept, on one line. The other paragraphs may list flags.
            let lines = usage.text.lines().map(str::trim);
            let lines: Vec<&str> = lines.take_while(|line| !line.is_empty()).collect();
            return Err(Finding::new(line, Code::Usage, lines.join(" ")));
        }
    };
    let has_scram_file = invocation.scram_file.is_some();
    let invocation = FormatInvocation {
        scram_file: None,
        ..invocation
    };
    let refused = |error| Finding::refused(line, &error);
    if has_scram_file {
        // A run checks the release before it parses the access control entries.
        let request = invocation.settings.clone().check().map_err(refused)?;
        request.check_scram().map_err(refused)?;
    }
    let request = prepare(&invocation, Vec::new(), files)
        .map_err(refused)?
        .request;
    let mut node = CheckedNode::new(line, request);
    node.has_scram_file = has_scram_file;
    node.options = Some(invocation.options);
    Ok(node)
}
