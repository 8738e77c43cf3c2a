//! `krabka-format check`: its flags, and the check of a file of command lines. The command itself is
//! that of `kafka-storage`, which takes every kind of file.

use clap::Parser;
use krabka_format_core::check::{Checked, CheckedNode, Finding};
use krabka_format_core::config::{masked_arguments, masked_lines};
use krabka_format_core::filesystem::{ErrorKind, Fault, FsError};
use krabka_format_core::format::{Failure, Refusal};
use krabka_format_core::shown::Shown;
use krabka_format_core::text_file::{EncodingFault, TextFile};
use krabka_format_core::{Code, ExitCode};

use super::doctor::ignored_code;
use super::format::{FormatInvocation, prepare};
use crate::console::Console;
use crate::ending::{end_with, print_usage};
use crate::form::{Form, InputFiles, Inputs};
use crate::kafka_storage::{Arguments, Command, Delegated, FileKind, Flag};
use crate::process::MOST_INPUT_BYTES;
use crate::render;
use crate::usage::Usage;

/// The arguments of `check`.
#[derive(Debug, Clone, PartialEq, Eq, Parser)]
#[non_exhaustive]
#[command(
    name = "check",
    bin_name = "krabka-format check",
    override_usage = "krabka-format check [OPTIONS] <FILE>...",
    about = "Checks the configurations or flags of a cluster's nodes before they start",
    after_long_help = LONG_END,
    disable_version_flag = true,
)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub struct CheckInvocation {
    /// A server.properties, a compose file, Kubernetes manifests or their directory, a file with the
    /// flags of one node per line, or - for standard input
    #[arg(value_name = "FILE")]
    pub file: String,

    #[arg(value_name = "FILE", hide = true)]
    more_files: Vec<String>,

    /// The version of Apache Kafka whose rules apply, unless an image names one [default: that of
    /// `KAFKA_HOME` or `KAFKA_VERSION`, otherwise the latest]
    #[arg(long, value_name = "VERSION")]
    kafka_version: Option<String>,

    /// Check each server.properties by itself, not as a node of one cluster
    #[arg(long)]
    each: bool,

    /// Exit with 4 if a node was not fully checked
    #[arg(long)]
    strict: bool,

    /// Accept the findings with this code; repeatable, or separated by commas
    #[arg(long, value_name = "CODE", value_delimiter = ',', value_parser = ignored_code)]
    ignore: Vec<Code>,

    /// Also print the findings as annotations of GitHub Actions
    #[arg(long, conflicts_with = "json")]
    github: bool,

    /// Print one JSON object
    #[arg(long)]
    pub json: bool,

    /// The name of the program. Kafka's jars may lie beside it.
    #[arg(skip)]
    program: Inputs,
}

const LONG_END: &str = "\
The content of a file shows its kind. All server.properties are checked as one
cluster, all manifests together, and each other file by itself. No log
directory is read.

In a file of flags, a line has the arguments of krabka-format for one node,
quoted as for a shell. A comment begins with #. A line that ends with \\
continues on the next line. Files of credentials are not read.

Examples:
  krabka-format check --kafka-version 4.3.1 node-*.properties
  krabka-format check compose.yaml
  helm template CHART | krabka-format check --strict -

A file of flags, for two nodes:
  --node-id 1 --log-dir /data -t 5L6g3nShT-eMCtK--X86sw \\
    --standalone --controller-listener c1:9093
  --node-id 2 --log-dir /data -t 5L6g3nShT-eMCtK--X86sw --no-initial-controllers

Exit codes, as for formatting:
  0  no fault was found
  2  a line does not parse, or Kafka refuses a value
  3  the nodes do not form one cluster, or a log directory lies inside another
  4  no node was checked, a file cannot be read, or a voter set is invalid
  5  a release, a feature level or the quorum mode is invalid";

impl CheckInvocation {
    pub(crate) fn typed_to(self, inputs: &Inputs) -> Self {
        let program = inputs.without_arguments();
        Self { program, ..self }
    }

    /// Returns whether the check reads nothing but these bytes of its file, and does not name it.
    #[doc(hidden)]
    pub fn needs_only(&self, bytes: &[u8]) -> bool {
        let kind = FileKind::of(&self.file, bytes).unwrap_or(FileKind::Flags);
        kind == FileKind::Flags && self.more_files.is_empty() && !self.github
    }
}

/// Prints the findings, and returns the exit code.
pub(crate) fn run(
    invocation: &CheckInvocation,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> ExitCode {
    let mut arguments = Arguments::of(Command::Check);
    arguments.files.push(invocation.file.clone());
    arguments.files.extend_from_slice(&invocation.more_files);
    arguments.add(Flag::KafkaVersion, &invocation.kafka_version);
    arguments.set(Flag::Each, invocation.each);
    arguments.set(Flag::Strict, invocation.strict);
    arguments.add(
        Flag::Ignore,
        invocation.ignore.iter().map(|code| code.name()),
    );
    arguments.set(Flag::GitHub, invocation.github);
    arguments.set(Flag::Json, invocation.json);
    Delegated::new(&invocation.program, arguments).run(form, console)
}

/// Reads the first file, or prints why it cannot be read.
///
/// # Errors
/// The exit code of the run.
pub fn read(
    invocation: &CheckInvocation,
    form: &dyn Form,
    console: &mut dyn Console,
) -> Result<Vec<u8>, ExitCode> {
    let read = form.read_input_file(&invocation.file, MOST_INPUT_BYTES);
    read.map_err(|fault| refuse_unread(&invocation.file, fault, invocation.json, console))
}

/// Prints why the only file of a check cannot be read.
pub(crate) fn refuse_unread(
    file: &str,
    fault: Fault,
    json: bool,
    console: &mut dyn Console,
) -> ExitCode {
    let path = if file == "-" { "standard input" } else { file };
    if fault.kind == ErrorKind::FileTooLarge {
        let most = MOST_INPUT_BYTES >> 20;
        let usage = Usage {
            json,
            ..Usage::new(format!("{} is longer than {most} MiB", Shown(path)))
        };
        return print_usage(&usage, console);
    }
    if fault.kind == ErrorKind::IsADirectory {
        console.print(&render::tip(
            "check takes files, or outside the sandbox a directory with manifests. For log \
             directories, run krabka-format doctor DIR...",
        ));
    }
    let error: FsError = fault.at(path);
    if json {
        let path = (file != "-").then_some(file);
        let failure = Failure::new(error.fault.code(), error.to_string(), path);
        console.print(&render::answer(Refusal::new(failure).to_json()));
    }
    end_with(error.fault.code(), &error, console)
}

/// Checks a file of command lines.
pub(crate) fn checked(bytes: &[u8], files: &dyn InputFiles) -> Checked {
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
    let masked = masked_lines(bytes);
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
        let words = masked_arguments(words, masked.get(line - 1).map_or("", String::as_str));
        match node(&words, line, files) {
            Ok(node) => nodes.push(node),
            Err(finding) => refused.push(finding),
        }
    }
    if nodes.is_empty() && refused.is_empty() {
        refused.push(Finding::new(1, Code::Usage, "there is no node in the file"));
    }
    Checked::of(&nodes, refused)
}

/// The state of a shell that reads a line. The next line may continue this line.
#[derive(Default)]
struct Reading {
    quote: Option<u8>,
    is_in_word: bool,
}

impl Reading {
    /// Reads to the end of a line. Returns whether the next line continues this line. That is so
    /// if this line ends with a backslash that is neither escaped, nor in single quotes, nor in a
    /// comment.
    fn is_continued(&mut self, line: &[u8]) -> bool {
        let mut is_escaped = false;
        for &one in line {
            match (self.quote, one) {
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
                (None, b'"' | b'\'') => self.quote = Some(one),
                (Some(open), _) if open == one => self.quote = None,
                _ => {}
            }
            self.is_in_word = self.quote.is_some() || !one.is_ascii_whitespace();
        }
        is_escaped
    }
}

/// Returns the lines with their numbers. Joins a line with the lines that continue it.
fn lines(file: &TextFile) -> Vec<(usize, Vec<u8>)> {
    let mut lines: Vec<(usize, Vec<u8>)> = Vec::new();
    let mut open: Option<Reading> = None;
    for (number, part) in file.lines() {
        let mut reading = open.take().unwrap_or_else(|| {
            lines.push((number, Vec::new()));
            Reading::default()
        });
        let is_continued = reading.is_continued(part);
        let end = part.len().saturating_sub(usize::from(is_continued));
        if let Some((_, line)) = lines.last_mut() {
            line.extend(part.get(..end).unwrap_or_default());
        }
        open = is_continued.then_some(reading);
    }
    lines
}

/// Checks the arguments in a line. A run that formats makes the same checks before it reads the log
/// directories. Does not read a file of credentials.
pub(crate) fn node(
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
    let parsed = FormatInvocation::parse(&inputs);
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
    Ok(node)
}
