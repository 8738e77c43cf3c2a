//! The command `check` as a function, from paths to the verdict.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::mem;

use zeroize::Zeroizing;

use super::cluster::Cluster;
use super::file_kind::{FileKind, is_named_compose, is_named_yaml};
use super::request::{Inputs, MOST_FILE_BYTES, Program, Request};
use super::result::Checked;
use super::unread::Unread;
use super::walk::Walk;
use crate::config::properties::ServerProperties;
use crate::config::release::Kafka;
use crate::containers::compose::{ComposeOptions, check_compose};
use crate::containers::kubernetes::Manifests;
use crate::filesystem::{ErrorKind, Fault};
use crate::rules::configuration::ConfigFinding;
use crate::shown::Shown;

/// The answer of [`run`].
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Answer {
    /// The findings and the verdict.
    pub checked: Checked,
    /// False if all files have flags.
    pub has_configuration: bool,
}

/// Checks files and directories. `kafka` has the rules for a node whose image names no release.
///
/// # Errors
/// The only path of [`Program::KrabkaFormat`] cannot be read. Other such faults are findings.
pub fn run(request: &Request, kafka: &Kafka, inputs: &dyn Inputs) -> Result<Answer, Fault> {
    let mut checking = Checking {
        request,
        kafka,
        inputs,
        cluster: Cluster::default(),
        manifests: None,
        parts: Vec::new(),
        has_configuration: false,
    };
    for path in &request.paths {
        match inputs.named_file(path) {
            Ok(bytes) => checking.add(path, Zeroizing::new(bytes)),
            Err(fault) if fault.kind == ErrorKind::IsADirectory && checking.add_directory(path) => {
            }
            // A hook gives each YAML file of a repository.
            Err(fault)
                if fault.kind == ErrorKind::FileTooLarge
                    && request.is_each_alone
                    && is_named_yaml(path)
                    && !is_named_compose(path) =>
            {
                checking.add_note(path, Unread::TooLarge);
            }
            Err(fault) if request.has_one_path() => return Err(fault),
            Err(fault) => checking.add_unread(path, fault),
        }
        if request.is_each_alone {
            let alone = mem::take(&mut checking.cluster);
            checking.parts.push(alone.check_alone());
        }
    }
    let has_configuration = checking.has_configuration;
    let mut checked = checking.finish();
    checked.ignore(&request.ignored);
    let needs_a_node = request.is_strict || request.program == Program::KrabkaFormat;
    if (needs_a_node && !checked.has_looked()) || (request.is_strict && checked.has_gaps()) {
        checked.refuse_success();
    }
    Ok(Answer {
        checked,
        has_configuration,
    })
}

/// The files that have been read so far.
struct Checking<'a> {
    request: &'a Request,
    kafka: &'a Kafka,
    inputs: &'a dyn Inputs,
    /// All `server.properties`, unless each is checked by itself.
    cluster: Cluster,
    /// All manifests, if there are any.
    manifests: Option<Manifests>,
    /// The results of the files that are checked by themselves.
    parts: Vec<Checked>,
    has_configuration: bool,
}

impl Checking<'_> {
    fn add(&mut self, path: &str, bytes: Zeroizing<Vec<u8>>) {
        let kind = FileKind::of(path, &bytes).unwrap_or(if self.request.has_one_path() {
            FileKind::Flags
        } else {
            FileKind::Properties
        });
        self.add_as(kind, path, bytes);
    }

    /// Adds the manifests and the compose files below a directory. Returns false if it has none.
    fn add_directory(&mut self, path: &str) -> bool {
        let walk = match Walk::of(self.inputs.filesystem(), path) {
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
            match self.inputs.file(path).map(Zeroizing::new) {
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
        let (inputs, dialect) = (self.inputs, self.kafka.dialect);
        self.has_configuration |= kind != FileKind::Flags;
        match kind {
            FileKind::Flags => {
                let mut checked = inputs.check_flags(&bytes);
                if !self.request.has_one_path() {
                    for finding in &mut checked.findings {
                        finding.file = Some(path.into());
                    }
                }
                self.parts.push(checked);
            }
            FileKind::Compose => {
                let options = ComposeOptions {
                    dialect,
                    outside: &self.request.outside,
                };
                let checked = check_compose(path, &bytes, options, inputs);
                self.parts.push(checked);
            }
            FileKind::Manifest => self.manifests.get_or_insert_default().add(path, &bytes),
            FileKind::Unread(kind) => self.add_note(path, kind),
            FileKind::Properties => {
                let bytes = mem::take(&mut *bytes);
                let file = ServerProperties::of_file(path, bytes, dialect, inputs);
                self.cluster.add_file(path, file);
            }
        }
    }

    fn add_unread(&mut self, path: &str, fault: Fault) {
        self.has_configuration = true;
        let code = fault.code();
        let text: String = if fault.kind == ErrorKind::FileTooLarge {
            format!(
                "{} is longer than {} MiB",
                Shown(path),
                MOST_FILE_BYTES >> 20
            )
        } else {
            fault.at(path).to_string()
        };
        let refusal = ConfigFinding::unreadable(path, code, &text);
        self.cluster.add_file(path, Err(refusal));
    }

    fn finish(mut self) -> Checked {
        let outside = &self.request.outside;
        self.parts.insert(0, self.cluster.check_with(outside));
        let manifests = self.manifests.take();
        self.parts
            .extend(manifests.map(|all| all.check(self.kafka.dialect, self.inputs, outside)));
        let mut checked = Checked::joined(self.parts);
        if self.has_configuration && self.kafka.unknown_version().is_some() {
            let what = "the rules of the named Kafka, whose release this program does not know";
            checked.not_checked.push(what.into());
        }
        checked
    }
}

/// Pipelines have `services` too.
fn names_kafka(bytes: &[u8]) -> bool {
    bytes.windows(6).any(|word| word == b"KAFKA_")
}
