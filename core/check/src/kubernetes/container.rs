//! A container of a pod, as far as the manifests show it.

use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};

use super::chart::{InitContainer, is_of_chart};
use super::init_containers::Preparation;
use super::names::is_headless;
use super::objects::{Lookup, MOST_WITH_NAME, ObjectKind};
use super::variables::{Environment, InPod};
use super::{fields, mounts, resources, security};
use crate::container::mounts::Mounts;
use crate::container::reference::Reference;
use crate::container::runtime::{Probe, Runtime, Stated};
use crate::container::server_name::is_server_name;
use crate::container::text::{Assigned, Text, Variables};
use crate::container::yaml::Yaml;
use crate::deployment::command::Argument;
use crate::deployment::draft::ConfigDraft;
use crate::deployment::format::{self, Build};
use crate::deployment::instance::{Instance, are_of_a_node};
use crate::properties::surroundings::Runner;
use crate::rule::declare_rules;

declare_rules! {
    fn init_container_not_judged() {
        name: "container/init-container-not-judged",
        code: NotChecked,
        severity: Note,
        message: "not checked: what this init container does before the node starts.",
        advice: "Review what the init container writes to the node's volumes, then accept the note.",
    }
}

pub(super) struct PodContainer<'a> {
    pub(super) yaml: &'a Yaml,
    pub(super) environment: Environment,
    /// `command` and `args`, and their line.
    pub(super) arguments: Vec<Argument>,
    pub(super) command_place: Place,
    pub(super) mounts: Mounts,
    memory_limit: Option<Stated<u64>>,
}

/// Returns the name of the image of a container, without its registry, owner and tag.
pub(super) fn image_name(container: &Yaml) -> &str {
    format::image_name(container.text_at(&["image"]).unwrap_or_default())
}

fn reference(container: &Yaml) -> Option<Reference> {
    Reference::parse(container.text_at(&["image"])?)
}

impl<'a> PodContainer<'a> {
    pub(super) fn of(yaml: &'a Yaml, pod: InPod<'_>) -> Result<Self, ConfigFinding> {
        let mut environment = Environment::of(yaml, pod)?;
        let (mut arguments, mut command_place) = (Vec::new(), yaml.place.clone());
        for key in ["command", "args"] {
            let Some(list) = yaml.at(&[key]) else {
                continue;
            };
            pod.expansion.add(list.bytes(), &list.place)?;
            command_place = list.place.clone();
            for word in list.items() {
                environment.require_text(word, key, &word.place);
                environment.note_references(word, yaml, key, &word.place);
                let value = environment.expand(word, pod.expansion)?;
                // A variable may bring lines that the file lacks.
                let lines = |text: &str| text.matches('\n').count();
                let has_own_lines = word.text().map(lines) == Some(lines(&value.text));
                arguments.push(Argument {
                    value,
                    first_line: word.first_line.filter(|_| has_own_lines),
                    is_entrypoint: key == "command",
                });
            }
        }
        environment.findings.extend(fields::of_container(yaml));
        let memory_limit = resources::memory_limit(yaml, &mut environment.findings);
        Ok(Self {
            yaml,
            memory_limit,
            mounts: mounts::of(yaml, &mut environment, pod)?,
            environment,
            arguments,
            command_place,
        })
    }

    /// Returns whether anything points to a node of Kafka.
    pub(super) fn may_run_kafka(&self) -> bool {
        let mut words = self.arguments.iter();
        reference(self.yaml).is_some()
            || are_of_a_node(&self.environment.variables)
            || words.any(|word| word.value.text.contains("kafka-server-start"))
            || self.may_have_all_keys()
    }

    /// An image of its own needs no variable.
    fn may_have_all_keys(&self) -> bool {
        is_server_name(image_name(self.yaml)) || self.mounts.has_server_properties()
    }

    pub(super) fn into_instance(self, pod: InPod<'_>) -> Result<Instance, ConfigFinding> {
        // An image that is named like a server starts one, unless a command replaces that.
        let runs_server_image = self.arguments.is_empty() && is_server_name(image_name(self.yaml));
        let has_ports = !self.yaml.items_at(&["ports"]).is_empty();
        let reference = reference(self.yaml);
        let (workload, draft) = (pod.pod.workload, draft(&self.mounts, pod)?);
        let mut findings = self.environment.missing_objects.clone();
        findings.extend(fields::of_workload(workload));
        let mut preparation = Preparation::default();
        for init in workload.spec.items_at(&["initContainers"]) {
            let has_reader = is_this_program(init) || (draft.is_some() && is_of_chart(init));
            if !has_reader && !preparation.add(init) {
                preparation.changes_owners = true;
                findings.push(ConfigFinding::new(&init.place, init_container_not_judged()));
            }
        }
        let runtime = Runtime {
            runner: if workload.is_stateful {
                Runner::StatefulSet
            } else {
                Runner::OtherWorkload
            },
            security: security::of(self.yaml, workload.spec),
            memory_limit: self.memory_limit.clone(),
            probes: probes(self.yaml),
            has_prepared_volumes: preparation.changes_owners,
            removes_lost_and_found: preparation.removes_lost_and_found,
            has_changed_image: false,
        };
        let service_variables = service_variables(&self.environment.variables, pod);
        Ok(Instance {
            place: self.yaml.place.clone(),
            image: self.yaml.text_at(&["image"]).unwrap_or_default().into(),
            reference,
            seems_a_server: runs_server_image
                || (has_ports && (reference.is_some() || self.may_have_all_keys())),
            command: self.arguments,
            command_place: self.command_place,
            variables: self.environment.variables,
            host: pod.pod.host(),
            mounts: self.mounts,
            runtime,
            service_variables,
            references: self.environment.references,
            draft,
            gaps: self.environment.gaps,
            findings,
        })
    }
}

/// Returns whether a container runs `krabka-format`.
pub(super) fn is_this_program(container: &Yaml) -> bool {
    let program = container
        .items_at(&["command"])
        .first()
        .and_then(Yaml::text);
    Build::of(image_name(container)).is_some()
        || program.is_some_and(|path| path.rsplit('/').next() == Some("krabka-format"))
}

fn probes(container: &Yaml) -> Vec<Probe> {
    let probe = |name| {
        let command = container.at(&[name, "exec", "command"])?;
        let words: Vec<&str> = command.items().iter().filter_map(Yaml::text).collect();
        Some(Probe {
            command: Stated {
                value: words.join(" "),
                place: command.place.clone(),
            },
            is_vital: true,
        })
    };
    let names = ["livenessProbe", "readinessProbe", "startupProbe"];
    names.into_iter().filter_map(probe).collect()
}

/// Returns the keys that the init container of Bitnami's chart gives a node with these mounts.
fn draft(of_node: &Mounts, pod: InPod<'_>) -> Result<Option<ConfigDraft>, ConfigFinding> {
    let mut all = pod.pod.workload.spec.items_at(&["initContainers"]).iter();
    let Some(yaml) = all.find(|yaml| is_of_chart(yaml)) else {
        return Ok(None);
    };
    let container = PodContainer::of(yaml, pod)?;
    let init = InitContainer {
        yaml,
        arguments: &container.arguments,
        environment: &container.environment,
        mounts: &container.mounts,
    };
    init.draft(of_node, pod)
}

/// Returns the variables that a pod gets from those Services with an address whose names a start
/// script takes for its own. The platform adds more, which only become keys that Kafka ignores.
fn service_variables(own: &Variables, pod: InPod<'_>) -> Variables {
    let links = pod.pod.workload.spec.at(&["enableServiceLinks"]);
    if links.is_some_and(|links| !links.is_on()) {
        return Variables::new();
    }
    let mut names = Vec::from(["kafka", "kafka-jmx", "kafka-rest"]);
    // In a container without keys, any of them takes the place of the image's default file.
    if !own.keys().any(|name| name.starts_with("KAFKA_")) {
        let services = pod
            .objects
            .of_kind(ObjectKind::Service)
            .take(MOST_WITH_NAME);
        let services = services.map(|service| service.name.as_str());
        names.extend(services.filter(|name| name.starts_with("kafka-")));
    }
    let variable = |name: &str| {
        let Lookup::Found(service) = pod.find(ObjectKind::Service, name) else {
            return None;
        };
        let is_alias = service.yaml.text_at(&["spec", "type"]) == Some("ExternalName");
        let place = service.yaml.at(&["metadata", "name"])?.place.clone();
        let value = Text::of("tcp://ADDRESS:PORT");
        let variable = [&name.to_ascii_uppercase().replace('-', "_"), "_PORT"].concat();
        (!is_headless(service) && !is_alias).then(|| (variable, Assigned { place, value }))
    };
    names.into_iter().filter_map(variable).collect()
}
