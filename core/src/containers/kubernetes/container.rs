//! A container of a pod, as far as the manifests show it.

use alloc::vec::Vec;

use super::chart::{InitContainer, is_of_chart};
use super::mounts;
use super::names::is_headless;
use super::objects::{Kind, Lookup};
use super::variables::{Environment, InPod};
use crate::config::surroundings::Runner;
use crate::containers::command::Argument;
use crate::containers::draft::Draft;
use crate::containers::instance::{Instance, are_of_a_node};
use crate::containers::mounts::Mounts;
use crate::containers::programs::file_name;
use crate::containers::reference::Reference;
use crate::containers::text::{Assigned, Text, Variables};
use crate::containers::yaml::Yaml;
use crate::rules::configuration::{ConfigFinding, Place};

pub(super) struct Container<'a> {
    pub(super) yaml: &'a Yaml,
    pub(super) environment: Environment,
    /// `command` and `args`, and their line.
    pub(super) arguments: Vec<Argument>,
    pub(super) command_place: Place,
    pub(super) mounts: Mounts,
}

/// Returns the name of the image of a container, without its registry, owner and tag.
pub(super) fn image_name(container: &Yaml) -> &str {
    let image = container.text_at(&["image"]).unwrap_or_default();
    let image = image.split('@').next().unwrap_or_default();
    file_name(image).split(':').next().unwrap_or_default()
}

fn reference(container: &Yaml) -> Option<Reference> {
    Reference::parse(container.text_at(&["image"])?)
}

impl<'a> Container<'a> {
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
                arguments.push(Argument {
                    value: environment.expand(word, pod.expansion)?,
                    first_line: word.first_line,
                    is_entrypoint: key == "command",
                });
            }
        }
        Ok(Self {
            yaml,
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
        let names = ["kafka", "kafka-kraft", "kraft-kafka", "kraft"];
        names.contains(&image_name(self.yaml)) || self.mounts.has_server_properties()
    }

    pub(super) fn into_instance(self, pod: InPod<'_>) -> Result<Instance, ConfigFinding> {
        let has_ports = !self.yaml.items_at(&["ports"]).is_empty();
        let reference = reference(self.yaml);
        let draft = draft(&self.mounts, pod)?;
        Ok(Instance {
            place: self.yaml.place.clone(),
            image: self.yaml.text_at(&["image"]).unwrap_or_default().into(),
            reference,
            seems_a_server: has_ports && (reference.is_some() || self.may_have_all_keys()),
            command: self.arguments,
            command_place: self.command_place,
            variables: self.environment.variables,
            host: pod.pod.host(),
            mounts: self.mounts,
            runs_as_root: false,
            runner: if pod.pod.workload.is_stateful {
                Runner::StatefulSet
            } else {
                Runner::OtherWorkload
            },
            service_variables: service_variables(pod),
            draft,
            gaps: self.environment.gaps,
            findings: Vec::new(),
        })
    }
}

/// Returns the keys that the init container of Bitnami's chart gives a node with these mounts.
fn draft(of_node: &Mounts, pod: InPod<'_>) -> Result<Option<Draft>, ConfigFinding> {
    let mut all = pod.pod.workload.spec.items_at(&["initContainers"]).iter();
    let Some(yaml) = all.find(|yaml| is_of_chart(yaml)) else {
        return Ok(None);
    };
    let container = Container::of(yaml, pod)?;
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
fn service_variables(pod: InPod<'_>) -> Variables {
    const NAMES: [[&str; 2]; 3] = [
        ["kafka", "KAFKA_PORT"],
        ["kafka-jmx", "KAFKA_JMX_PORT"],
        ["kafka-rest", "KAFKA_REST_PORT"],
    ];
    if pod.pod.workload.spec.text_at(&["enableServiceLinks"]) == Some("false") {
        return Variables::new();
    }
    let variable = |[service, variable]: [&str; 2]| {
        let Lookup::Found(service) = pod.find(Kind::Service, service) else {
            return None;
        };
        let is_alias = service.yaml.text_at(&["spec", "type"]) == Some("ExternalName");
        let place = service.yaml.at(&["metadata", "name"])?.place.clone();
        let value = Text::of("tcp://ADDRESS:PORT");
        (!is_headless(service) && !is_alias).then(|| (variable.into(), Assigned { place, value }))
    };
    NAMES.into_iter().filter_map(variable).collect()
}
