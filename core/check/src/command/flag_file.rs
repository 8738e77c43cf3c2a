//! Checks a *flag file*, which has the format command of one node per line, in shell syntax.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_config::properties::{Dialect, ServerProperties};
use krabka_format_config::text::TextFile;
use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{ErrorKind, Fault};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};
use krabka_format_formatter::internal::filesystem::is_absolute;
use krabka_format_formatter::internal::shown::Refused;
use krabka_format_formatter::internal::text_file::EncodingFault;
use zeroize::Zeroizing;

use crate::cluster::flags::compare_formats;
use crate::container::text::PartialText;
use crate::deployed::{DeployedNode, DeployedNodes, NodeFormat, Rerun};
use crate::discovery::request::{Inputs, MAX_CONFIG_BYTES};
use crate::format_command::{CheckedNode, CommandFiles, FormatCall, Judged, Tool};
use crate::report::{Checked, Finding, Severity};
use crate::source_mask::HiddenWords;

/// The files beside a flag file or a script.
pub(super) struct NearbyFiles<'a> {
    /// The path of the flag file or the script.
    pub(super) path: &'a str,
    pub(super) inputs: &'a dyn Inputs,
}

impl NearbyFiles<'_> {
    fn resolve(&self, path: &str) -> String {
        match self.path.rsplit_once('/') {
            Some((folder, _)) if !is_absolute(path) => format!("{folder}/{path}"),
            _ => path.into(),
        }
    }

    fn read(&self, path: &str) -> Result<Vec<u8>, Fault> {
        self.inputs.file(&self.resolve(path))
    }

    /// Describes the nodes of the file's commands, if the check compares versions.
    pub(super) fn deployed(
        &self,
        commands: Vec<(CheckedNode, Tool)>,
        rerun: Rerun,
    ) -> DeployedNodes {
        let describe = |(mut command, tool): (CheckedNode, Tool)| {
            if let Some(config) = &mut Arc::make_mut(command.rerun.as_mut()?).config {
                config.rename_file(&|path| self.resolve(path));
            }
            let place = Place::line(self.path, command.line);
            let command = Arc::new(command);
            DeployedNode::of_format(
                NodeFormat {
                    command,
                    tool,
                    place,
                },
                rerun,
            )
        };
        DeployedNodes::of_cluster(commands.into_iter().filter_map(describe).collect())
    }
}

/// Returns the text of a script, with the line ends of Unix.
pub(super) fn script_text(bytes: &[u8]) -> Zeroizing<String> {
    let mut text = Zeroizing::new(String::with_capacity(bytes.len().saturating_add(1)));
    for (_, line) in TextFile::lossy(bytes).lines() {
        text.extend([&*String::from_utf8_lossy(line), "\n"]);
    }
    text
}

impl CommandFiles for NearbyFiles<'_> {
    fn script(&self, path: &str) -> Option<Zeroizing<String>> {
        // An absolute path names a file of the node, and not one of the machine that checks.
        let bytes = (!is_absolute(path)).then(|| self.read(path))?.ok()?;
        Some(script_text(&Zeroizing::new(bytes)))
    }

    fn config(
        &self,
        path: Option<&str>,
        dialect: Dialect,
    ) -> Result<Option<ServerProperties<'_>>, Diagnostic> {
        let Some(path) = path else {
            return Ok(None);
        };
        match self.read(path) {
            Ok(bytes) => Ok(Some(ServerProperties::of_file(
                path,
                bytes,
                dialect,
                self.inputs,
            )?)),
            Err(fault) if fault.kind == ErrorKind::FileTooLarge => {
                let text = format!(
                    "{} is longer than {} MiB",
                    Refused(path),
                    MAX_CONFIG_BYTES >> 20
                );
                Err(Diagnostic::new(Code::Usage, text))
            }
            Err(_) => Ok(None),
        }
    }
}

/// Checks each line, and then the nodes as one cluster. Secrets are masked in the findings.
pub(super) fn check(path: &str, bytes: &[u8], inputs: &dyn Inputs) -> Checked {
    let encoding_error = |line, fault: EncodingFault| {
        let mut error = Finding::new(line, Code::Usage, fault.to_string());
        error.blocks_other_rules = true;
        Checked::with(0, Vec::from([error]))
    };
    let file = match TextFile::decode(bytes) {
        Ok(file) => file,
        Err(error) => return encoding_error(error.line, error.fault),
    };
    let mut result = FlagFile::default();
    for (line, text) in lines(&file) {
        let words = shlex::bytes::split(&text).map(Zeroizing::new);
        let mut all = words.iter().flat_map(|words| words.iter());
        if let Some(fault) = all.find_map(|word| EncodingFault::of_line(word)) {
            return encoding_error(line, fault);
        }
        let judged = match words.as_deref() {
            Some(words) if words.is_empty() => continue,
            Some(words) => result.judge(words, &NearbyFiles { path, inputs }),
            None => Err(usage("a quotation mark is not closed")),
        };
        match judged {
            Ok(judged) => result.add(line, judged),
            Err(_) if has_space_after_backslash(&text) => {
                let why = "the line has a space after its backslash, so it does not continue. \
                           Remove the space";
                result.refuse(line, usage(why));
            }
            Err(error) => result.refuse(line, error),
        }
    }
    let commands = core::mem::take(&mut result.commands);
    Checked {
        deployed: DeployedNodes {
            undescribed: result.gaps,
            ..NearbyFiles { path, inputs }.deployed(commands, Rerun::Required)
        },
        ..result.finish()
    }
}

fn usage(text: &str) -> Diagnostic {
    Diagnostic::new(Code::Usage, text)
}

/// The lines that have been checked so far.
#[derive(Default)]
struct FlagFile {
    nodes: Vec<CheckedNode>,
    findings: Vec<Finding>,
    /// True if a line is invalid or has a gap, so that the nodes cannot be compared.
    lacks_node: bool,
    /// The number of lines with a gap.
    gaps: usize,
    has_sample_id: bool,
    hidden: HiddenWords,
    /// The nodes with their programs, if the check compares versions.
    commands: Vec<(CheckedNode, Tool)>,
}

impl FlagFile {
    fn judge(&mut self, words: &[Vec<u8>], files: &NearbyFiles<'_>) -> Result<Judged, Diagnostic> {
        let is_intact = |word: &&str| !word.contains([char::REPLACEMENT_CHARACTER, '\0']);
        let text = |word: &Vec<u8>| {
            str::from_utf8(word)
                .ok()
                .filter(is_intact)
                .map(PartialText::new)
        };
        let words: Option<Vec<PartialText>> = words.iter().map(text).collect();
        let words = words.ok_or_else(|| usage("an argument is not valid UTF-8"))?;
        let (tool, arguments) = match Tool::of_command(&words) {
            Some((Tool::AnyKafkaStorage, arguments)) => (Tool::DropIn, arguments),
            Some(command) => command,
            None => (Tool::KrabkaFormat, &*words),
        };
        let judged = FormatCall::new(tool, arguments, files).run(files.inputs)?;
        if !tool.is_kafka_storage() {
            let texts = arguments.iter().map(|word| String::clone(&word.text));
            self.hidden.add(&Zeroizing::new(Vec::from_iter(texts)));
        }
        judged.ok_or_else(|| usage("the command does not format log directories"))
    }

    fn refuse(&mut self, line: usize, error: Diagnostic) {
        self.lacks_node = true;
        let mut finding = to_finding(line, error);
        finding.blocks_other_rules = true;
        self.findings.push(finding);
    }

    fn add(&mut self, line: usize, judged: Judged) {
        for found in &judged.config_findings {
            self.findings
                .push(config_finding(line, found, judged.node.as_ref()));
        }
        for problem in judged.problems {
            // One note is enough, since all nodes need the same cluster id.
            let is_sample_id = problem.code() == Code::ClusterIdSample;
            if !is_sample_id || !core::mem::replace(&mut self.has_sample_id, true) {
                self.findings.push(to_finding(line, problem));
            }
        }
        self.lacks_node |= judged.node.is_none();
        self.gaps = self.gaps.saturating_add(judged.node.is_none().into());
        if let Some(node) = judged.node.as_ref().filter(|node| node.rerun.is_some()) {
            let has_config = node.rerun.as_ref().is_some_and(|it| it.config.is_some());
            let tool = if has_config {
                Tool::DropIn
            } else {
                Tool::KrabkaFormat
            };
            self.commands.push((
                CheckedNode {
                    line,
                    ..node.clone()
                },
                tool,
            ));
        }
        self.nodes
            .extend(judged.node.map(|node| CheckedNode { line, ..node }));
    }

    fn finish(mut self) -> Checked {
        if self.nodes.is_empty() && self.findings.is_empty() {
            self.refuse(
                1,
                usage("the file lists no nodes: write the flags of one node per line"),
            );
        }
        let mut findings = if self.lacks_node {
            Vec::new()
        } else {
            compare_formats(&self.nodes)
        };
        for finding in &mut findings {
            finding.message = self.hidden.mask(&finding.message);
        }
        findings.append(&mut self.findings);
        findings.sort_by_key(|finding| finding.line);
        let unread = self
            .nodes
            .iter()
            .filter(|node| node.has_unknown_credentials);
        Checked {
            unread_files: unread.count(),
            releases: self.nodes.iter().map(CheckedNode::release).collect(),
            ..Checked::with(self.nodes.len(), findings)
        }
    }
}

/// The findings about a lone flag file name no file.
fn to_finding(line: usize, problem: Diagnostic) -> Finding {
    let mut finding = Finding::from_diagnostic(&problem.at(&Place::line("", line)));
    finding.file = None;
    finding
}

/// Moves a finding about the configuration to the line of the command.
fn config_finding(line: usize, found: &Diagnostic, node: Option<&CheckedNode>) -> Finding {
    let mut places = [Some(found.place()), found.other()].into_iter().flatten();
    let message = match places.find(|place| place.in_file().is_some()) {
        Some(place) => format!("{place}: {}", found.text()),
        None => found.text().into(),
    };
    let mut finding = Finding::new(line, found.code(), message);
    finding.rule = found.rule_name().map(String::from);
    // The line's own `--ignore` accepts the finding for its format.
    let is_accepted = node.is_some_and(|node| node.options.ignored.contains(&found.code()));
    if found.is_check_error() && !is_accepted {
        finding.severity = Severity::Error;
    }
    finding
}

fn has_space_after_backslash(line: &[u8]) -> bool {
    let trimmed = line.trim_ascii_end();
    trimmed.len() < line.len() && trimmed.ends_with(b"\\")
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
