//! The keys of the node that a container runs, and what the rules about one node say to them.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem::take;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use zeroize::Zeroizing;

use super::command::{self, Argument, Launch, StartMethod, command_not_followed};
use super::draft::ConfigDraft;
use super::member::FirstVoters;
use super::preparation::{Preparation, path_in};
use super::rules;
use super::rules::subject::{KeySource, Subject};
use super::unreplaced::References;
use crate::container::files::FileCache;
use crate::container::hosts::known_value;
use crate::container::mounted;
use crate::container::mounts::{Backing, MountSource, Mounts};
use crate::container::programs::is_bitnami;
use crate::container::reference::{Reference, Release};
use crate::container::runtime::Runtime;
use crate::container::text::{Assigned, Text, Variables, has};
use crate::image_table::Image;
use crate::images::{Container, Translation, Variable, run_script};
use crate::properties::dialect::Dialect;
use crate::properties::entry::Entry;
use crate::properties::identity::is_legacy;
use crate::properties::keys::{ROLES, ZOOKEEPER};
use crate::properties::providers::Sources;
use crate::properties::review::{FIRST_VOTERS, Review};
use crate::properties::server_properties::ServerProperties;
use crate::properties::slips;
use crate::properties::surroundings::{InContainer, JAVA_OPTIONS, Surroundings};
use crate::rule::{Words, declare_rules};
use crate::shell::{Host, ShellContext};

declare_rules! {
    pub(crate) fn image_unknown(image: &str) {
        name: "compose/image-unknown",
        code: NotChecked,
        severity: Note,
        message: "not checked: the start script of its image {image} is not known.",
        advice: "Copy the generated server.properties out of the container, and check that file.",
    }

    fn release_unknown(relation: Words) {
        name: "compose/release-unknown",
        code: NotChecked,
        severity: Note,
        message: "not checked: the image's Kafka version is {relation}.",
        advice: "For a newer image, upgrade krabka-format. For an older one, test it by starting a \
                 node.",
    }

    fn image_withdrawn() {
        name: "container/image-withdrawn",
        code: ImageWithdrawn,
        severity: Note,
        message: "Docker Hub reportedly no longer has this tag of bitnami/kafka.",
        help: "If the pull fails, use bitnamilegacy/kafka, which gets no updates.",
    }

    pub(crate) fn needs_zookeeper() {
        name: "compose/needs-zookeeper",
        code: NotChecked,
        severity: Note,
        message: "not checked: this node needs ZooKeeper, which Kafka supports only before 4.0.",
        advice: "Only KRaft nodes are checked. Leave the file out with --exclude, or accept the note.",
    }

    fn may_have_more_keys() {
        name: "compose/may-have-more-keys",
        code: NotChecked,
        severity: Note,
        message: "not checked: a mounted file, or this build of the image, may set more keys.",
        advice: "Check the final server.properties of the running container.",
    }

    fn zookeeper_removed() {
        name: "container/zookeeper-removed",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: the image has Kafka 4, which has no ZooKeeper \
                  mode.",
        help: "Pin the image tag that the cluster has run with, or configure KRaft for a new \
               cluster.",
    }

    fn file_not_given() {
        name: "deployment/file-not-given",
        code: NotChecked,
        severity: Note,
        message: "not checked: the server.properties that the command passes to Kafka is not \
                  among these files.",
        advice: "Mount the file from the repository or from a ConfigMap, or check it separately.",
    }

    fn nothing_formats() {
        name: "deployment/nothing-formats",
        code: NotChecked,
        severity: Note,
        message: "not checked: how the log directories get formatted, since kafka-server-start \
                  does not format them.",
        advice: "Run kafka-storage format --ignore-formatted before kafka-server-start.",
    }

    fn service_variable(name: &str) {
        name: "kubernetes/service-variable",
        code: ServiceVariable,
        severity: Error,
        message: "Kubernetes sets {name} in the pod for this Service, which makes the image's \
                  start script fail.",
        help: "Set enableServiceLinks: false in the pod.",
    }
}

/// The file to which the image `apache/kafka` appends the variables.
const APACHES_FILE: &str = "/mnt/shared/config/server.properties";

/// The file that takes the place of the variables in Bitnami's image.
const BITNAMIS_FILE: &str = "/bitnami/kafka/config/server.properties";

/// The variables that only a node has, whatever its image is.
const OF_A_NODE: [&str; 9] = [
    "PROCESS_ROLES",
    "KAFKA_PROCESS_ROLES",
    "KAFKA_CFG_PROCESS_ROLES",
    "KAFKA_ADVERTISED_LISTENERS",
    "KAFKA_CFG_ADVERTISED_LISTENERS",
    "KAFKA_NODE_ID",
    "KAFKA_CFG_NODE_ID",
    "KAFKA_CONTROLLER_QUORUM_VOTERS",
    "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS",
];

pub(crate) fn are_of_a_node(variables: &Variables) -> bool {
    OF_A_NODE.iter().any(|name| has(variables, name))
}

/// The result for a container that runs a node.
pub(crate) struct Reviewed {
    pub(crate) review: Review,
    pub(crate) surroundings: Surroundings,
    /// The id with which the node is formatted.
    pub(crate) cluster_id: Option<Variable>,
    /// True if the node is formatted with a random id of its own.
    pub(crate) generates_cluster_id: bool,
    /// The voters with which its command, or Bitnami's chart, formats it.
    pub(super) first_voters: Option<FirstVoters>,
    /// The gap for a node that only another container can format.
    pub(super) unformatted: Option<ConfigFinding>,
    pub(crate) mounts: Mounts,
}

impl Reviewed {
    /// Adds what the command in this line does to the log directories.
    fn add_command(&mut self, launch: &Launch, preparation: &Preparation, place: &Place) {
        let Some(config) = &self.review.config else {
            return;
        };
        let found = preparation.judge(launch, config, self.review.dialect, &self.mounts, place);
        self.review.findings.extend(found);
        preparation.judge_review(&mut self.review, &self.mounts);
        if let Some(format) = &preparation.format {
            self.generates_cluster_id |= format.generates_cluster_id;
            self.first_voters = preparation.first_voters();
            self.review.not_checked.remove(FIRST_VOTERS);
        } else if launch.unformatted.is_some() {
            self.unformatted.clone_from(&launch.unformatted);
        } else if let StartMethod::Server(server) = &launch.start {
            let gap = ConfigFinding::new(&server.place, nothing_formats());
            self.unformatted = Some(gap);
        }
    }
}

/// A container that may run a node.
pub(crate) struct Instance {
    pub(crate) place: Place,
    /// The name of its image, as it is written.
    pub(crate) image: String,
    /// The image, if its start script is known.
    pub(crate) reference: Option<Reference>,
    /// The words that replace the command of the image, and their line.
    pub(crate) command: Vec<Argument>,
    pub(crate) command_place: Place,
    pub(crate) variables: Variables,
    pub(crate) host: Host,
    pub(crate) mounts: Mounts,
    /// True if it has an image of Kafka, and a port for others. A client needs none.
    pub(crate) seems_a_server: bool,
    pub(crate) runtime: Runtime,
    /// The variables that the platform adds for Services, unless the container sets them.
    pub(crate) service_variables: Variables,
    pub(crate) references: References,
    /// The file that an init container completes, and gives to the node in place of its variables.
    pub(crate) draft: Option<ConfigDraft>,
    /// The notes on places that may set more variables.
    pub(crate) gaps: Vec<ConfigFinding>,
    /// The other findings of the reader.
    pub(crate) findings: Vec<ConfigFinding>,
}

/// What the command of a container has shown.
struct Started<'a> {
    key_source: KeySource,
    is_followed: bool,
    sources: &'a dyn Sources,
}

impl Instance {
    /// Returns `None` if the container runs no node, and fails if its keys are not known. `dialect` is
    /// for an image whose tag names no release.
    pub(crate) fn review(
        mut self,
        machine: &str,
        dialect: Dialect,
        files: &mut FileCache<'_>,
    ) -> Result<Option<Reviewed>, ConfigFinding> {
        for (name, assigned) in self.service_variables.clone() {
            self.variables.entry(name).or_insert(assigned);
        }
        let launch = self.follow(files)?;
        let is_node = match (&launch.start, self.reference) {
            (StartMethod::Server(_), _)
            | (
                StartMethod::Script
                | StartMethod::Nothing {
                    is_client: false, ..
                },
                Some(_),
            ) => true,
            _ => are_of_a_node(&self.variables) || self.seems_a_server,
        };
        if !is_node {
            return Ok(None);
        }
        let dialect = match self.reference.map(|reference| reference.release) {
            Some(Release::Known(dialect)) => dialect,
            Some(Release::Latest | Release::NotNamed) | None => dialect,
            Some(Release::Newer) => {
                let relation = Words(
                    "newer than the known ones, so only the rules that need no version apply",
                );
                self.findings
                    .push(ConfigFinding::new(&self.place, release_unknown(relation)));
                Dialect::NOT_KNOWN
            }
            Some(Release::Older) => {
                let relation = Words("older than the known ones");
                return Err(ConfigFinding::new(&self.place, release_unknown(relation)));
            }
        };
        if self.reference.is_some_and(|image| image.is_withdrawn) {
            self.findings
                .push(ConfigFinding::new(&self.place, image_withdrawn()));
        }
        let preparation = Preparation::of(&launch, &self.variables)?;
        let keys = self.keys(&launch, &preparation, dialect, files)?;
        let place = self.command_place.clone();
        let started = Started {
            key_source: match launch.start {
                StartMethod::Script => KeySource::Script,
                _ if preparation.writes_variables => KeySource::Variables,
                _ => KeySource::File,
            },
            is_followed: launch.gap.is_none(),
            sources: files.sources,
        };
        let mut reviewed = self.judge(keys, &started, machine, dialect)?;
        reviewed.add_command(&launch, &preparation, &place);
        Ok(Some(reviewed))
    }

    fn setting(&self) -> ShellContext<'_> {
        ShellContext {
            reference: self.reference,
            place: &self.command_place,
            host: &self.host,
            mounts: &self.mounts,
            variables: &self.variables,
            has_all_variables: self.gaps.is_empty(),
            has_further_files: self.runtime.has_changed_image || self.mounts.has_others,
            is_formatted: false,
        }
    }

    /// Follows the command, and leaves the variables as the node gets them.
    fn follow(&mut self, files: &mut FileCache<'_>) -> Result<Launch, ConfigFinding> {
        let mut launch = command::launch(&self.command, self.setting(), files)?;
        if let Some(variables) = launch.variables.take() {
            self.variables = variables;
        }
        if is_bitnami(self.reference)
            && let Some(id) = command::node_id_of_bitnami(self.setting(), files)
        {
            self.variables.remove("KAFKA_NODE_ID_COMMAND");
            self.variables.remove("KAFKA_NODE_ID");
            self.variables.insert("KAFKA_CFG_NODE_ID".into(), id);
        }
        Ok(launch)
    }

    fn judge(
        mut self,
        mut keys: Translation,
        started: &Started<'_>,
        machine: &str,
        dialect: Dialect,
    ) -> Result<Reviewed, ConfigFinding> {
        hide_provided(&mut keys.entries);
        let file = ServerProperties::of_keys(
            self.place.clone(),
            keys.entries.clone(),
            dialect,
            &NotRunning,
        );
        if is_legacy(&file) {
            return Err(self.without_kraft(&file, keys.is_complete));
        }
        if !keys.is_complete && self.gaps.is_empty() {
            let problem = may_have_more_keys();
            self.gaps.push(ConfigFinding::new(&self.place, problem));
        }
        let surroundings = Surroundings {
            java_options: keys.java_options,
            volumes: (!self.mounts.has_others).then(|| self.mounts.targets_of(|it| it.lasts)),
            machine: Some(machine.into()),
            is_complete: keys.is_complete,
            container: Some(self.in_container()),
            ..Surroundings::default()
        };
        let has_roles = file.has(ROLES);
        let mut review = Review::of(file, &surroundings);
        if let Some((draft, config)) = self.draft.as_ref().zip(review.config.as_ref()) {
            self.findings
                .extend(draft.against(config, &self.variables, dialect));
        }
        let draft = self.draft.as_mut();
        let first_voters = draft.and_then(|draft| draft.first_voters.take());
        if first_voters.is_some() {
            review.not_checked.remove(FIRST_VOTERS);
        }
        // So little is known that the node must not count as checked, even in part.
        let mut found = review.findings.iter().chain(&keys.script_faults);
        if !has_roles
            && !keys.is_complete
            && found.all(|found| found.severity().is_note())
            && let Some(gap) = self.gaps.first()
        {
            return Err(gap.clone());
        }
        if !keys.script_faults.is_empty() {
            // Kafka's refusal of the same omission would say it twice.
            let is_omission = |found: &ConfigFinding| *found.place() == self.place;
            review
                .findings
                .retain(|found| found.severity().is_note() || !is_omission(found));
        }
        let found = [
            keys.script_faults,
            keys.script_notes,
            take(&mut self.gaps),
            take(&mut self.findings),
        ];
        review.findings.extend(found.into_iter().flatten());
        self.judge_container(
            &keys.entries,
            keys.cluster_id.as_ref(),
            started,
            &mut review,
        );
        self.name_unknown_values(&mut review);
        Ok(Reviewed {
            review,
            surroundings,
            cluster_id: keys.cluster_id,
            generates_cluster_id: keys.generates_cluster_id,
            first_voters,
            unformatted: None,
            mounts: self.mounts,
        })
    }

    /// Returns the finding about a node for `ZooKeeper`. The tag `latest` has lost that mode.
    fn without_kraft(&self, file: &ServerProperties<'_>, is_complete: bool) -> ConfigFinding {
        let is_latest = (self.reference)
            .is_some_and(|image| matches!(image.release, Release::Latest | Release::Newer));
        if is_latest && !file.dialect.is_known && is_complete {
            return file.finding(ZOOKEEPER, zookeeper_removed());
        }
        ConfigFinding::new(&self.place, needs_zookeeper())
    }

    /// Adds what the user could still give to the verdict's list.
    fn name_unknown_values(&self, review: &mut Review) {
        let variables = self.variables.iter();
        let of_kafka =
            variables.filter(|(name, _)| name.starts_with("KAFKA_") || *name == "CLUSTER_ID");
        let unset = of_kafka.filter_map(|(name, assigned)| assigned.value.needed_variable(name));
        review
            .not_checked
            .extend(unset.map(|name| format!("values that need {name}")));
        let is_newer = self
            .reference
            .is_some_and(|image| image.release == Release::Newer);
        if !review.dialect.is_known && !is_newer {
            let what = "the Kafka version of an image without a version tag (pass \
                        --kafka-version)";
            review.not_checked.insert(what.into());
        }
    }

    /// Adds the findings about the container beside the keys of its node.
    fn judge_container(
        &mut self,
        entries: &[Entry],
        cluster_id: Option<&Variable>,
        started: &Started<'_>,
        review: &mut Review,
    ) {
        self.references
            .name_unreplaced(&self.variables, &mut review.findings);
        // The platform's own variables have been judged by what the start script does with them.
        for (name, of_service) in &self.service_variables {
            if (self.variables.get(name)).is_some_and(|own| own.place == of_service.place) {
                self.variables.remove(name);
            }
        }
        let of_container = rules::all(&Subject {
            place: &self.place,
            reference: self.reference,
            key_source: started.key_source,
            is_followed: started.is_followed,
            variables: &self.variables,
            words: &|| self.words(entries),
            mounts: &self.mounts,
            runtime: &self.runtime,
            entries,
            cluster_id,
            review,
            sources: started.sources,
        });
        // A line that fails `--strict` already needs no further gap.
        let failing =
            (review.findings.iter()).filter(|found| found.is_gap() || !found.severity().is_note());
        let failing: BTreeSet<Place> = failing.map(|found| found.place().without_key()).collect();
        let is_new = |found: &ConfigFinding| {
            let line = found.place().without_key();
            !found.is_gap() || line == self.place || !failing.contains(&line)
        };
        review
            .findings
            .extend(of_container.into_iter().filter(is_new));
    }

    /// Returns the words of all texts in the container that may name a variable.
    fn words(&self, entries: &[Entry]) -> BTreeSet<String> {
        let mut words = self.references.names.clone();
        let mut add = |text: &str| {
            let parts = text.split(|next: char| !next.is_ascii_alphanumeric() && next != '_');
            words.extend(parts.filter(|part| !part.is_empty()).map(String::from));
        };
        self.command.iter().for_each(|word| add(&word.value.text));
        self.runtime
            .probes
            .iter()
            .for_each(|probe| add(&probe.command.value));
        let values = self.variables.values().map(|own| own.value.text.as_str());
        let of_keys = entries.iter().filter_map(|entry| entry.value.as_deref());
        let values = values.chain(of_keys.map(String::as_str));
        values
            .filter(|value| value.contains('$'))
            .for_each(&mut add);
        for (_, mount) in self.mounts.all() {
            if let MountSource::Texts(texts) = &mount.source {
                for file in texts.values() {
                    add(&file.text);
                }
            }
        }
        words
    }

    fn in_container(&self) -> InContainer {
        let of_docker = self
            .mounts
            .targets_of(|mount| mount.backing == Backing::DockerVolume);
        InContainer {
            image: self.reference.map(|reference| reference.image),
            traits: self.reference.map(Reference::traits),
            runner: self.runtime.runner,
            runs_as_root: self.runtime.security.may_be_root(),
            ephemeral: self.mounts.targets_of(|mount| !mount.lasts),
            volumes_of_docker: of_docker,
        }
    }

    fn keys(
        &mut self,
        launch: &Launch,
        preparation: &Preparation,
        dialect: Dialect,
        files: &mut FileCache<'_>,
    ) -> Result<Translation, ConfigFinding> {
        let image = self.reference.map(|reference| reference.image);
        self.gaps.extend(launch.gap.clone());
        let mut keys = match (&launch.start, image) {
            (StartMethod::Script, Some(image)) => self.translate(image, dialect, files)?,
            (StartMethod::Server(server), _) => {
                let problem = command_not_followed(Words("a server argument"));
                let gap = ConfigFinding::new(&server.place, problem);
                let (path, overrides) =
                    server.arguments.split_first().ok_or_else(|| gap.clone())?;
                let mut keys = if preparation.writes_variables {
                    self.translate(Image::Apache, dialect, files)?
                } else {
                    let path = path_in(server, path).ok_or_else(|| gap.clone())?;
                    self.read_as_it_is(&path, files)?
                };
                keys.script_faults.clear();
                keys.entries
                    .extend(self.overrides(overrides, &server.place).ok_or(gap)?);
                keys
            }
            (StartMethod::Nothing { why, .. }, Some(_)) => return Err(why.clone()),
            (_, None) => {
                return Err(ConfigFinding::new(&self.place, image_unknown(&self.image)));
            }
        };
        if let Some(draft) = &self.draft {
            keys.is_complete &= draft.is_complete;
            self.gaps.extend(draft.findings.clone());
        }
        if launch.gap.is_some() {
            keys.script_faults.clear();
            keys.generates_cluster_id = false;
        }
        if let Some(format) = &preparation.format {
            keys.generates_cluster_id = false;
            keys.cluster_id = format.cluster_id.clone().or(keys.cluster_id);
        }
        for (name, assigned) in &self.service_variables {
            let place = assigned.place.clone().of_key(name);
            keys.entries.retain(|entry| entry.place != place);
            // A pod that is older than the Service lacks the variable, but only until it is replaced.
            for refused in &mut keys.script_faults {
                if *refused.place() == place {
                    *refused = ConfigFinding::new(&place, service_variable(name));
                }
            }
        }
        Ok(keys)
    }

    /// Returns the keys of a mounted file that no script changes.
    fn read_as_it_is(
        &mut self,
        path: &str,
        files: &mut FileCache<'_>,
    ) -> Result<Translation, ConfigFinding> {
        let entries = mounted::entries(&self.mounts, path, &self.command_place, files)?;
        let entries =
            entries.ok_or_else(|| ConfigFinding::new(&self.command_place, file_not_given()))?;
        self.findings.extend(slips::find(&entries));
        let option = |name: &&str| match self.variables.get(*name) {
            Some(assigned) => assigned.value.known(),
            None => self.gaps.is_empty().then_some(""),
        };
        let options: Option<Vec<&str>> = JAVA_OPTIONS.iter().map(option).collect();
        Ok(Translation {
            entries,
            is_complete: true,
            java_options: options.map(|options| Zeroizing::new(options.join(" ").trim().into())),
            ..Translation::default()
        })
    }

    /// Reads `--override KEY=VALUE`. Returns `None` for any other argument.
    fn overrides(&mut self, mut arguments: &[Text], place: &Place) -> Option<Vec<Entry>> {
        let mut entries = Vec::new();
        while let [first, rest @ ..] = arguments {
            let (pair, rest) = match first.text.strip_prefix("--override")? {
                "" => rest
                    .split_first()
                    .map(|(pair, rest)| (pair.clone(), rest))?,
                joined => (first.part(joined.strip_prefix('=')?), rest),
            };
            let (key, value) = pair.text.split_once('=')?;
            let key: String = pair.part(key).known()?.into();
            let value = known_value(&key, &pair.part(value), place, &mut self.gaps);
            entries.push(Entry::at(place.clone(), key, value));
            arguments = rest;
        }
        Some(entries)
    }

    fn translate(
        &mut self,
        image: Image,
        dialect: Dialect,
        files: &mut FileCache<'_>,
    ) -> Result<Translation, ConfigFinding> {
        let (has_all_variables, mut variables) = (self.gaps.is_empty(), Vec::new());
        for (name, Assigned { place, value }) in &self.variables {
            let place = place.clone().of_key(name);
            let value = known_value(name, value, &place, &mut self.gaps);
            variables.push(Variable::at(place, name.clone(), value));
        }
        let mounted = match image {
            Image::Bitnami if self.draft.is_some() => {
                Ok(self.draft.as_ref().map(|draft| draft.entries.clone()))
            }
            Image::Apache => mounted::entries(&self.mounts, APACHES_FILE, &self.place, files),
            Image::Bitnami => mounted::entries(&self.mounts, BITNAMIS_FILE, &self.place, files),
            _ => Ok(None),
        };
        let mounted = match mounted {
            Err(note) if note.code() == Code::NotChecked => None,
            other => other?,
        };
        self.findings
            .extend(slips::find(mounted.as_deref().unwrap_or_default()));
        let mounts = self.mounts.targets();
        let container = Container {
            has_all_variables,
            mounts: &mounts,
            mounted_entries: mounted.as_deref(),
            ..Container::at(&self.place, &variables)
        };
        run_script(image, dialect, &container)
    }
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
pub(crate) struct NotRunning;

impl Sources for NotRunning {
    fn variable(&self, _: &str) -> Option<String> {
        None
    }

    fn file(&self, _: &str) -> Result<Vec<u8>, Fault> {
        Err(Fault::new(Operation::Open, ErrorKind::NotFound))
    }
}
