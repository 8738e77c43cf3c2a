//! `check`: whether the configurations or the flags of several nodes form one cluster.

use krabka_format_core::check::{Checked, CheckedNode, Finding};
use krabka_format_core::config::{
    Cluster, Formatter, Kafka, Manifests, Refusal, ServerProperties, Sources as _, Unread,
    check_compose_file, masked_arguments,
};
use krabka_format_core::filesystem::{ErrorKind, Fault};
use krabka_format_core::{Code, ExitCode};
use zeroize::Zeroizing;

use super::arguments::Flag;
use super::file_kind::{is_named_compose, is_named_yaml};
use super::walk::Walk;
use super::{Call, FileKind, files, release};
use crate::commands::check as flags;
use crate::console::{Console as _, Styled};
use crate::ending::close;
use crate::render::{self, SourceFiles};

/// The files that have been read so far.
struct Checking<'a, 'c> {
    call: &'a Call<'c>,
    kafka: &'a Kafka,
    /// All `server.properties`, unless `--each` is given.
    cluster: Cluster,
    /// All manifests, if there are any.
    manifests: Option<Manifests>,
    /// The results of the files that are checked by themselves.
    parts: Vec<Checked>,
    /// The files for a terminal. A pipe cannot be read again.
    sources: SourceFiles,
    has_configuration: bool,
}

pub(super) fn run(call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let is_json = call.arguments.has(Flag::Json);
    if is_json && call.arguments.has(Flag::GitHub) {
        let text = "--github does not go with --json";
        return Err(Refusal::new(Code::Usage, text));
    }
    let (kafka, ignored) = (release::find(call)?, call.ignored_codes()?);
    let mut checking = Checking::new(call, &kafka);
    for path in &call.arguments.files {
        match call.file(path) {
            Ok(bytes) => checking.add(path, Zeroizing::new(bytes)),
            Err(fault) if fault.kind == ErrorKind::IsADirectory && checking.add_directory(path) => {
            }
            // A hook gives each YAML file of a repository.
            Err(fault)
                if fault.kind == ErrorKind::FileTooLarge
                    && call.arguments.has(Flag::Each)
                    && is_named_yaml(path)
                    && !is_named_compose(path) =>
            {
                checking.add_note(path, Unread::TooLarge);
            }
            Err(fault) if checking.has_one_file() => {
                return Ok(flags::refuse_unread(path, fault, is_json, call.console));
            }
            Err(fault) => checking.add_unread(path, fault),
        }
        if call.arguments.has(Flag::Each) {
            let alone = std::mem::take(&mut checking.cluster);
            checking.parts.push(alone.check());
        }
    }
    // `--ignore` takes the codes. A file of flags has them only with `--codes`, as a format does.
    let shows_codes = checking.has_configuration || call.is_drop_in;
    let (mut checked, mut sources) = checking.finish();
    checked.ignore(&ignored);
    // Scripts rely on the 0 of `kafka-storage check` for a file without a node.
    let is_strict = call.arguments.has(Flag::Strict);
    let needs_a_node = is_strict || !call.is_drop_in;
    if (needs_a_node && !checked.has_looked()) || (is_strict && checked.has_gaps()) {
        checked.refuse_success();
    }
    if call.arguments.has(Flag::GitHub) {
        call.console.print_all(&render::annotations(&checked));
    }
    if is_json {
        call.say(checked.to_json());
    } else if let Some(screen) = call.console.screen() {
        // Compose files name further files.
        for path in checked.findings.iter().flat_map(|finding| &finding.file) {
            sources.add_missing(path, || call.file(path).ok());
        }
        let lines = render::checked_on_screen(&checked, &sources, screen);
        call.console.print_all(&lines);
    } else {
        Styled::new(call.console, shows_codes).print_all(&render::checked(&checked));
    }
    Ok(close(checked.exit_code, call.console))
}

impl<'a, 'c> Checking<'a, 'c> {
    fn new(call: &'a Call<'c>, kafka: &'a Kafka) -> Self {
        Self {
            call,
            kafka,
            cluster: Cluster::default(),
            manifests: None,
            parts: Vec::new(),
            sources: SourceFiles::default(),
            has_configuration: false,
        }
    }

    /// Returns whether `krabka-format` was given one file. If it has flags, no finding names it.
    fn has_one_file(&self) -> bool {
        !self.call.is_drop_in && self.call.arguments.files.len() == 1
    }

    fn add(&mut self, path: &str, bytes: Zeroizing<Vec<u8>>) {
        let kind = FileKind::of(path, &bytes).unwrap_or(if self.has_one_file() {
            FileKind::Flags
        } else {
            FileKind::Properties
        });
        self.add_as(kind, path, bytes);
    }

    /// Adds the manifests and the compose files below a directory. Returns false if it has none.
    fn add_directory(&mut self, path: &str) -> bool {
        let walk = match Walk::of(self.call.form.filesystem(), path) {
            Ok(walk) => walk,
            Err(fault) => {
                self.add_unread(path, fault);
                return true;
            }
        };
        let mut has_any = !walk.charts.is_empty();
        for chart in &walk.charts {
            self.add_note(chart, Unread::Chart);
        }
        for path in &walk.files {
            match self.call.file(path).map(Zeroizing::new) {
                Ok(bytes) => match FileKind::of(path, &bytes) {
                    Some(kind @ FileKind::Manifest) => self.add_as(kind, path, bytes),
                    Some(kind @ FileKind::Compose)
                        if is_named_compose(path) || names_kafka(&bytes) =>
                    {
                        self.add_as(kind, path, bytes);
                    }
                    _ => continue,
                },
                Err(fault) if fault.kind == ErrorKind::FileTooLarge => {
                    self.add_note(path, Unread::TooLarge);
                }
                Err(fault) => self.add_unread(path, fault),
            }
            has_any = true;
        }
        has_any
    }

    fn add_note(&mut self, path: &str, kind: Unread) {
        self.has_configuration = true;
        self.parts.push(kind.check(path));
    }

    fn add_as(&mut self, kind: FileKind, path: &str, mut bytes: Zeroizing<Vec<u8>>) {
        let (call, dialect) = (self.call, self.kafka.dialect);
        if call.console.screen().is_some() {
            self.sources.add(path, &bytes);
        }
        self.has_configuration |= kind != FileKind::Flags;
        match kind {
            FileKind::Flags => {
                let mut checked = flags::checked(&bytes, call.form);
                if !self.has_one_file() || call.arguments.has(Flag::GitHub) {
                    for finding in &mut checked.findings {
                        finding.file = Some(path.into());
                    }
                }
                self.parts.push(checked);
            }
            FileKind::Compose => {
                let checked = check_compose_file(path, &bytes, dialect, call);
                self.parts.push(checked);
            }
            FileKind::Manifest => self.manifests.get_or_insert_default().add(path, &bytes),
            FileKind::Unread(kind) => self.add_note(path, kind),
            FileKind::Properties => {
                let bytes = std::mem::take(&mut *bytes);
                let file = ServerProperties::of_file(path, bytes, dialect, call);
                self.cluster.add_file(path, file);
            }
        }
    }

    fn add_unread(&mut self, path: &str, fault: Fault) {
        self.has_configuration = true;
        let refusal = files::unreadable(self.call, path, fault);
        self.cluster.add_file(path, Err(refusal));
    }

    fn finish(mut self) -> (Checked, SourceFiles) {
        self.parts.insert(0, self.cluster.check());
        let manifests = self.manifests.take();
        self.parts
            .extend(manifests.map(|all| all.check(self.kafka.dialect, self.call)));
        let mut checked = Checked::joined(self.parts);
        if self.has_configuration && self.kafka.unknown_version().is_some() {
            let what = "the rules of the named Kafka, whose release this program does not know";
            checked.not_checked.push(what.into());
        }
        (checked, self.sources)
    }
}

/// Pipelines have `services` too.
fn names_kafka(bytes: &[u8]) -> bool {
    bytes.windows(6).any(|word| word == b"KAFKA_")
}

impl Formatter for Call<'_> {
    fn parse(&self, arguments: &[String]) -> Option<Result<CheckedNode, Finding>> {
        let mut words = Zeroizing::new(masked_arguments(arguments.to_vec(), ""));
        words.retain(|word| word != "--sandbox");
        let is_format = |first: &String| first.starts_with('-') || first == "format";
        (words.first().is_none_or(is_format)).then(|| flags::node(&words, 1, self.form))
    }
}
