//! Reads one container of a pod, and converts it to the platform-independent [`ContainerSpec`].

use alloc::vec::Vec;

use krabka_format_config::properties::node_environment::Runner;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::chart::{InitContainer, is_chart_init_container};
use super::cluster_dns::is_headless;
use super::init_containers::InitEffects;
use super::objects::{Lookup, MAX_OBJECTS_PER_NAME, ObjectKind};
use super::variables::{Environment, PodContext};
use super::{fields, mounts, resources, security};
use crate::container::mounts::Mounts;
use crate::container::reference::KafkaImage;
use crate::container::runtime::{Located, Probe, Runtime};
use crate::container::server_name::is_server_name;
use crate::container::text::{Assignment, PartialText, Variables};
use crate::container::yaml::Yaml;
use crate::deployment::chart_config::ChartConfig;
use crate::deployment::command::Argument;
use crate::deployment::container_spec::{ContainerSpec, has_node_variables};
use crate::deployment::format::{self, FormatterImage};
use crate::deployment::influence::Influence;

declare_rules! {
    fn init_container_not_checked() {
        name: "container/init-container-not-judged",
        code: NotChecked,
        check: Note,
        message: "not checked: what this init container does before the node starts.",
        advice: "Review what the init container writes to the node's volumes, then accept the note.",
    }
}

pub(super) struct PodContainer<'a> {
    pub(super) yaml: &'a Yaml,
    pub(super) environment: Environment,
    /// `command`, followed by `args`.
    pub(super) arguments: Vec<Argument>,
    pub(super) command_place: Place,
    pub(super) mounts: Mounts,
    memory_limit: Option<Located<u64>>,
}

/// Returns the name of the image of a container, without its registry, owner and tag.
pub(super) fn image_name(container: &Yaml) -> &str {
    format::image_name(container.text_at(&["image"]).unwrap_or_default())
}

fn reference(container: &Yaml) -> Option<KafkaImage> {
    KafkaImage::parse(container.text_at(&["image"])?)
}

impl<'a> PodContainer<'a> {
    pub(super) fn read(yaml: &'a Yaml, context: PodContext<'_>) -> Result<Self, Diagnostic> {
        let mut environment = Environment::read(yaml, context)?;
        let mut arguments = Vec::new();
        let mut command_place = yaml.place.clone();
        for key in ["command", "args"] {
            let Some(list) = yaml.at(&[key]) else {
                continue;
            };
            context.budget.charge(list.bytes(), &list.place)?;
            command_place = list.place.clone();
            for word in list.items() {
                environment.require_string(word, key, &word.place);
                environment.record_references(word, yaml, key, &word.place);
                let value = environment.expand(word, context.budget)?;
                // Line numbers no longer match the file if an expanded variable contains a newline.
                let lines = |text: &str| text.matches('\n').count();
                let keeps_line_count = word.text().map(lines) == Some(lines(&value.text));
                arguments.push(Argument {
                    value,
                    first_line: word.first_line.filter(|_| keeps_line_count),
                    is_entrypoint: key == "command",
                });
            }
        }
        environment.findings.extend(fields::check_container(yaml));
        resources::check(yaml, &mut environment.findings);
        let memory_limit = resources::memory_limit(yaml);
        Ok(Self {
            yaml,
            memory_limit,
            mounts: mounts::read(yaml, &mut environment, context)?,
            environment,
            arguments,
            command_place,
        })
    }

    /// Returns whether the image, the variables, the command or the mounts suggest a Kafka node.
    pub(super) fn may_run_kafka(&self) -> bool {
        let mut words = self.arguments.iter();
        reference(self.yaml).is_some()
            || has_node_variables(&self.environment.variables)
            || words.any(|word| word.value.text.contains("kafka-server-start"))
            || self.may_be_preconfigured()
    }

    /// Returns whether the container may be a node without any Kafka variable: a custom image or a
    /// mounted file may hold the whole configuration.
    fn may_be_preconfigured(&self) -> bool {
        is_server_name(image_name(self.yaml)) || self.mounts.has_server_properties()
    }

    pub(super) fn into_spec(self, context: PodContext<'_>) -> Result<ContainerSpec, Diagnostic> {
        // An image that is named like a server starts one, unless a command replaces that.
        let runs_server_image = self.arguments.is_empty() && is_server_name(image_name(self.yaml));
        let has_ports = !self.yaml.items_at(&["ports"]).is_empty();
        let reference = reference(self.yaml);
        let workload = context.pod.workload;
        let chart = chart_config(&self.mounts, context)?;
        let mut findings = self.environment.missing_objects.clone();
        findings.extend(fields::check_workload(workload));
        let mut effects = InitEffects::default();
        for init in workload.spec.items_at(&["initContainers"]) {
            let is_checked_elsewhere =
                runs_krabka_format(init) || (chart.is_some() && is_chart_init_container(init));
            if !is_checked_elsewhere && !effects.add(init) {
                effects.changes_owners = true;
                findings.push(init_container_not_checked().at(&init.place));
            }
        }
        let runtime = Runtime {
            runner: if workload.is_stateful {
                Runner::StatefulSet
            } else {
                Runner::OtherWorkload
            },
            security: security::read(self.yaml, workload.spec),
            memory_limit: self.memory_limit.clone(),
            probes: probes(self.yaml),
            has_prepared_volumes: effects.changes_owners,
            removes_lost_and_found: effects.removes_lost_and_found,
            has_changed_image: false,
        };
        let service_variables = service_variables(&self.environment.variables, context);
        Ok(ContainerSpec {
            place: self.yaml.place.clone(),
            image: self.yaml.text_at(&["image"]).unwrap_or_default().into(),
            reference,
            looks_like_server: runs_server_image
                || (has_ports && (reference.is_some() || self.may_be_preconfigured())),
            command: self.arguments,
            command_place: self.command_place,
            variables: self.environment.variables,
            host: context.pod.host(),
            mounts: self.mounts,
            runtime,
            service_variables,
            references: self.environment.references,
            chart,
            influence: if self.environment.not_checked_notes.is_empty() {
                Influence::Nothing
            } else {
                Influence::AddsKeys
            },
            not_checked_notes: self.environment.not_checked_notes,
            findings,
        })
    }
}

/// Returns whether a container runs `krabka-format`.
pub(super) fn runs_krabka_format(container: &Yaml) -> bool {
    let program = container
        .items_at(&["command"])
        .first()
        .and_then(Yaml::text);
    FormatterImage::from_image_name(image_name(container)).is_some()
        || program.is_some_and(|path| path.rsplit('/').next() == Some("krabka-format"))
}

fn probes(container: &Yaml) -> Vec<Probe> {
    let probe = |name| {
        let command = container.at(&[name, "exec", "command"])?;
        let words: Vec<&str> = command.items().iter().filter_map(Yaml::text).collect();
        Some(Probe {
            command: Located {
                value: words.join(" "),
                place: command.place.clone(),
            },
            is_required: true,
        })
    };
    let names = ["livenessProbe", "readinessProbe", "startupProbe"];
    names.into_iter().filter_map(probe).collect()
}

/// Returns the configuration that the init container of Bitnami's chart generates for the node.
fn chart_config(
    node_mounts: &Mounts,
    context: PodContext<'_>,
) -> Result<Option<ChartConfig>, Diagnostic> {
    let mut all = context
        .pod
        .workload
        .spec
        .items_at(&["initContainers"])
        .iter();
    let Some(yaml) = all.find(|yaml| is_chart_init_container(yaml)) else {
        return Ok(None);
    };
    let container = PodContainer::read(yaml, context)?;
    let init = InitContainer {
        yaml,
        arguments: &container.arguments,
        environment: &container.environment,
        mounts: &container.mounts,
    };
    init.generate_config(node_mounts, context)
}

/// Returns the `*_PORT` variables that Kubernetes injects for Services, and that a start script
/// mistakes for its own. The other injected variables only become keys that Kafka ignores.
fn service_variables(variables: &Variables, context: PodContext<'_>) -> Variables {
    let links = context.pod.workload.spec.at(&["enableServiceLinks"]);
    if links.is_some_and(|links| !links.is_on()) {
        return Variables::new();
    }
    let mut names = Vec::from(["kafka", "kafka-jmx", "kafka-rest"]);
    // If the container sets no `KAFKA_*` variable, any injected one displaces the default file.
    if !variables.keys().any(|name| name.starts_with("KAFKA_")) {
        let services = context
            .objects
            .of_kind(ObjectKind::Service)
            .take(MAX_OBJECTS_PER_NAME);
        let services = services.map(|service| service.name.as_str());
        names.extend(services.filter(|name| name.starts_with("kafka-")));
    }
    let variable = |name: &str| {
        let Lookup::Found(service) = context.find(ObjectKind::Service, name) else {
            return None;
        };
        let is_alias = service.yaml.text_at(&["spec", "type"]) == Some("ExternalName");
        let place = service.yaml.at(&["metadata", "name"])?.place.clone();
        let value = PartialText::new("tcp://ADDRESS:PORT");
        let variable = [&name.to_ascii_uppercase().replace('-', "_"), "_PORT"].concat();
        (!is_headless(service) && !is_alias).then(|| (variable, Assignment { place, value }))
    };
    names.into_iter().filter_map(variable).collect()
}
