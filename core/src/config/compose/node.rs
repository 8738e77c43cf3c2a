//! The keys of the node that a service runs, and what the rules about one node say to them.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use zeroize::Zeroizing;

use super::command::{Command, Runs};
use super::env_file::Assigned;
use super::files::Files;
use super::mounts::Mounts;
use super::variables::Environment;
use crate::Code;
use crate::config::dialect::Dialect;
use crate::config::environment::{Container, Image, Translation, Variable, run_script};
use crate::config::identity::is_legacy;
use crate::config::properties::{Entry, ServerProperties};
use crate::config::providers::Sources;
use crate::config::review::Review;
use crate::config::surroundings::Surroundings;
use crate::filesystem::{ErrorKind, Fault, Operation};
use crate::java::properties::load_with_lines;
use crate::problems::configuration::compose as problem;
use crate::rules::configuration::{ConfigFinding, Place};

/// The file to which the image `apache/kafka` appends the variables.
const APACHES_FILE: &str = "/mnt/shared/config/server.properties";

/// The file that takes the place of the variables in Bitnami's image.
const BITNAMIS_FILE: &str = "/bitnami/kafka/config/server.properties";

/// The result for a service that runs a node.
pub(super) struct Reviewed {
    pub(super) review: Review,
    pub(super) surroundings: Surroundings,
    pub(super) cluster_id: Option<Variable>,
}

/// A service with a known image.
pub(super) struct Node {
    pub(super) place: Place,
    pub(super) image: Image,
    pub(super) dialect: Dialect,
    pub(super) command: Command,
    pub(super) environment: Environment,
    pub(super) mounts: Mounts,
    /// The notes on places that may set more variables.
    pub(super) gaps: Vec<ConfigFinding>,
}

impl Node {
    pub(super) fn review(
        mut self,
        machine: &str,
        files: &mut Files<'_>,
    ) -> Result<Reviewed, ConfigFinding> {
        let mut keys = self.keys(files)?;
        hide_provided(&mut keys.entries);
        let file =
            ServerProperties::of_keys(self.place.clone(), keys.entries, self.dialect, &NotRunning);
        if is_legacy(&file) {
            return Err(ConfigFinding::new(&self.place, problem::needs_zookeeper()));
        }
        if !keys.is_complete && self.gaps.is_empty() {
            self.gaps.push(ConfigFinding::new(
                &self.place,
                problem::may_have_more_keys(),
            ));
        }
        let surroundings = Surroundings {
            java_options: keys.java_options,
            volumes: self.mounts.volumes(),
            machine: Some(machine.into()),
            is_complete: keys.is_complete,
            ..Surroundings::default()
        };
        let mut review = Review::of(file, &surroundings);
        if !keys.script_faults.is_empty() {
            // Kafka's refusal of the same omission would say it twice.
            let is_omission = |found: &ConfigFinding| *found.place() == self.place;
            review
                .findings
                .retain(|found| found.code().is_note() || !is_omission(found));
        }
        let found = [keys.script_faults, keys.script_notes, self.gaps];
        review.findings.extend(found.into_iter().flatten());
        let variables = self.environment.variables.iter();
        let of_kafka = variables.filter(|(name, _)| name.starts_with("KAFKA_"));
        let unset = of_kafka.filter_map(|(name, assigned)| assigned.value.needed_variable(name));
        review
            .not_checked
            .extend(unset.map(|name| format!("values that need {name}")));
        if !self.dialect.is_known {
            let what = "the release of an image without a version (give --kafka-version)";
            review.not_checked.insert(what.into());
        }
        Ok(Reviewed {
            review,
            surroundings,
            cluster_id: keys.cluster_id,
        })
    }

    fn keys(&mut self, files: &mut Files<'_>) -> Result<Translation, ConfigFinding> {
        let replaced = ConfigFinding::new(&self.command.place, problem::command_replaces_script());
        match &self.command.runs {
            Runs::StartScript => self.translate(files),
            Runs::CommandsAndStartScript => {
                let problem = problem::command_before_script();
                self.gaps
                    .push(ConfigFinding::new(&self.command.place, problem));
                let mut keys = self.translate(files)?;
                keys.script_faults.clear();
                Ok(keys)
            }
            Runs::ServerWith(path) => {
                let source = self.mounts.source_of(path).ok_or(replaced)?;
                Ok(Translation {
                    entries: entries_of(&source, &self.command.place, files)?,
                    is_complete: true,
                    ..Translation::default()
                })
            }
            Runs::FromEnvironment if self.image == Image::Apache => {
                let mut keys = self.translate(files)?;
                keys.script_faults.clear();
                Ok(keys)
            }
            Runs::FromEnvironment | Runs::Server | Runs::Other => Err(replaced),
        }
    }

    fn translate(&self, files: &mut Files<'_>) -> Result<Translation, ConfigFinding> {
        let in_command: BTreeSet<&str> = self.command.names().collect();
        let variable = |(name, Assigned { place, value }): (&String, &Assigned)| {
            // Swarm fills in templates such as `{{.Task.Slot}}`.
            let is_known =
                |text: &&str| !text.contains("{{") && !in_command.contains(name.as_str());
            let value = value.known().filter(is_known);
            let value = value.map(|text| Zeroizing::new(text.into()));
            Variable::at(place.clone().of_key(name), name.clone(), value)
        };
        let variables: Vec<Variable> = self.environment.variables.iter().map(variable).collect();
        let source = match self.image {
            Image::Apache => self.mounts.source_of(APACHES_FILE),
            Image::Bitnami => self.mounts.source_of(BITNAMIS_FILE),
            _ => None,
        };
        let mounted = match source.map(|path| entries_of(&path, &self.place, files)) {
            Some(Err(note)) if note.code() == Code::NotChecked => None,
            other => other.transpose()?,
        };
        let mounts = self.mounts.targets();
        let container = Container {
            has_all_variables: self.gaps.is_empty(),
            mounts: &mounts,
            mounted_entries: mounted.as_deref(),
            ..Container::at(&self.place, &variables)
        };
        run_script(self.image, self.dialect, &container)
    }
}

/// Reads a mounted `server.properties`, which the line `named_in` names.
fn entries_of(
    path: &str,
    named_in: &Place,
    files: &mut Files<'_>,
) -> Result<Vec<Entry>, ConfigFinding> {
    let file = files.read(path, named_in)?;
    files.expansion.add(file.text.len(), named_in)?;
    let pairs = load_with_lines(file.text.as_bytes()).map_err(|(line, error)| {
        ConfigFinding::new(&file.line(line), problem::mounted_file_malformed(&error))
    })?;
    let entry = |(line, key, value)| {
        let place = file.line(line);
        files.expansion.add(0, &place)?;
        Ok(Entry::at(place, key, Some(Zeroizing::new(value))))
    };
    pairs.into_iter().map(entry).collect()
}

/// Forgets the values that a config provider completes, since it reads them in the container.
fn hide_provided(entries: &mut [Entry]) {
    if entries.iter().any(|entry| entry.key == "config.providers") {
        for entry in entries {
            entry.value.take_if(|value| value.contains("${"));
        }
    }
}

/// A container before it runs. The variables and files of this machine are not its own.
struct NotRunning;

impl Sources for NotRunning {
    fn variable(&self, _: &str) -> Option<String> {
        None
    }

    fn file(&self, _: &str) -> Result<Vec<u8>, Fault> {
        Err(Fault::new(Operation::Open, ErrorKind::NotFound))
    }
}
