//! `check`: whether the configurations or the flags of several nodes form one cluster.

use krabka_format_core::check::Checked;
use krabka_format_core::config::{
    Cluster, Kafka, Refusal, ServerProperties, Sources as _, check_compose_file,
};
use krabka_format_core::filesystem::Fault;
use krabka_format_core::{Code, ExitCode};
use zeroize::Zeroizing;

use super::arguments::Flag;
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
            parts: Vec::new(),
            sources: SourceFiles::default(),
            has_configuration: false,
        }
    }

    /// Returns whether `krabka-format` was given one file. If it has flags, no finding names it.
    fn has_one_file(&self) -> bool {
        !self.call.is_drop_in && self.call.arguments.files.len() == 1
    }

    fn add(&mut self, path: &str, mut bytes: Zeroizing<Vec<u8>>) {
        let (call, dialect) = (self.call, self.kafka.dialect);
        if call.console.screen().is_some() {
            self.sources.add(path, &bytes);
        }
        let kind = FileKind::of(path, &bytes).unwrap_or(if self.has_one_file() {
            FileKind::Flags
        } else {
            FileKind::Properties
        });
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
        let mut checked = Checked::joined(self.parts);
        if self.has_configuration && self.kafka.unknown_version().is_some() {
            let what = "the rules of the named Kafka, whose release this program does not know";
            checked.not_checked.push(what.into());
        }
        (checked, self.sources)
    }
}
