//! Bitnami's Helm chart, whose init container completes the `server.properties` of each node.

mod digests;
mod keys;
mod script;

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::definitions::{Key, Scope};

use super::variables::{Environment, InPod};
use crate::container::mounted;
use crate::container::mounts::Mounts;
use crate::container::programs::is_bitnami;
use crate::container::reference::Reference;
use crate::container::yaml::Yaml;
use crate::deployment::command::Argument;
use crate::deployment::draft::{CHARTS_FILE, ConfigDraft};
use crate::rule::declare_rules;
use keys::Init;
use script::Script;

declare_rules! {
    fn chart_script_unknown() {
        name: "deployment/chart-script-unknown",
        code: NotChecked,
        severity: Note,
        message: "not checked: this init container, whose script is not from versions 26 to 32 \
                  of Bitnami's chart, or has extra steps.",
        advice: "Copy the generated server.properties out of a pod, and check that file.",
    }
}

const DRAFT: &str = "/configmaps/server.properties";
const RESULT: &str = "/config/server.properties";
const SECRET_KEYS: &str = "/secret-config/server-secret.properties";
const MOUNTED_SCRIPT: &str = "/scripts/kafka-init.sh";
const VOTERS_FILE: &str = "/shared/initial-controllers.txt";

/// The beginnings of the names of the variables that the chart gives its init container.
const OF_THE_CHART: [&str; 6] = [
    "BITNAMI_DEBUG",
    "CLUSTER_DOMAIN",
    "EXTERNAL_ACCESS_",
    "HOST_IP",
    "KAFKA_",
    "MY_POD_",
];

pub(super) fn is_of_chart(container: &Yaml) -> bool {
    matches!(
        container.text_at(&["name"]),
        Some("prepare-config" | "kafka-init")
    )
}

/// A container with the name of the chart's init container.
pub(super) struct InitContainer<'a> {
    pub(super) yaml: &'a Yaml,
    pub(super) arguments: &'a [Argument],
    pub(super) environment: &'a Environment,
    pub(super) mounts: &'a Mounts,
}

impl InitContainer<'_> {
    /// Returns `None` unless it has a draft, and a node with these mounts reads its result.
    pub(super) fn draft(
        &self,
        of_node: &Mounts,
        pod: InPod<'_>,
    ) -> Result<Option<ConfigDraft>, ConfigFinding> {
        let is_shared = |own, path| {
            self.mounts
                .storage_of(own)
                .is_some_and(|own| Some(own) == of_node.storage_of(path))
        };
        let Some(draft) = self
            .mounts
            .text_of(DRAFT)
            .filter(|_| is_shared(RESULT, CHARTS_FILE))
        else {
            return Ok(None);
        };
        let (place, name) = (&self.yaml.place, pod.pod.field("metadata.name"));
        let mut init = Init {
            place,
            variables: &self.environment.variables,
            mounts: self.mounts,
            pod_name: name.known().unwrap_or_default(),
            entries: mounted::in_manifest(&draft, pod.expansion)?,
            gaps: self.environment.gaps.clone(),
        };
        let texts = self.texts();
        pod.expansion
            .add(texts.iter().map(String::len).sum(), place)?;
        let script = self.script(&init);
        let mut is_complete = true;
        let first_voters = if let Some(script) = &script {
            init.run(script);
            init.first_voters(script)
        } else {
            init.gaps
                .push(ConfigFinding::new(place, chart_script_unknown()));
            init.run_unknown();
            is_complete = !texts.iter().any(|text| names_further_key(text));
            None
        };
        match self.mounts.text_of(SECRET_KEYS) {
            Some(keys) => init
                .entries
                .extend(mounted::in_manifest(&keys, pod.expansion)?),
            None if self.has_unread_keys(pod) => {
                init.gap("the Secret with additional settings");
                is_complete = false;
            }
            None => {}
        }
        init.gaps.extend(self.environment.findings.clone());
        Ok(Some(ConfigDraft {
            place: place.clone(),
            entries: init.entries,
            is_complete,
            is_for_dynamic_quorum: script.map(|script| script.controllers.is_some()),
            voters_file: is_shared(VOTERS_FILE, VOTERS_FILE).then_some(VOTERS_FILE),
            first_voters,
            findings: init.gaps,
        }))
    }

    /// Returns its arguments, and the mounted scripts that they name.
    fn texts(&self) -> Vec<String> {
        let arguments = self.arguments.iter().map(|word| word.value.text.as_str());
        let words = arguments.clone().flat_map(str::split_whitespace);
        let scripts = words.filter(|word| word.starts_with("/scripts/")).take(1);
        let scripts = scripts.filter_map(|path| self.mounts.text_of(path));
        arguments
            .map(String::from)
            .chain(scripts.map(|script| script.text.as_str().into()))
            .collect()
    }

    /// Returns the script, if the container runs it as the chart does.
    fn script(&self, init: &Init<'_>) -> Option<Script> {
        let words: Option<Vec<&str>> = self
            .arguments
            .iter()
            .map(|word| word.value.known())
            .collect();
        let ["/bin/bash", "-ec", text] = *words? else {
            return None;
        };
        let is_of_chart = |name: &String| OF_THE_CHART.iter().any(|start| name.starts_with(start));
        let is_as_in_chart = is_bitnami(Reference::parse(self.yaml.text_at(&["image"])?))
            && init.variables.keys().all(is_of_chart)
            && init.text("MY_POD_NAME") == Some(init.pod_name);
        if !is_as_in_chart {
            return None;
        }
        if text.trim_end() != MOUNTED_SCRIPT {
            return Script::recognize(text, digests::INLINE)
                .filter(|_| init.text("KAFKA_CONF_FILE") == Some(RESULT));
        }
        let file = self.mounts.text_of(MOUNTED_SCRIPT)?;
        Script::recognize(&file.text, digests::MOUNTED)
            .filter(|_| file.is_executable && file.text.starts_with("#!/bin/bash\n"))
    }

    /// Without further keys, the chart mounts an empty directory in place of their Secret.
    fn has_unread_keys(&self, pod: InPod<'_>) -> bool {
        let mut mounts = self.yaml.items_at(&["volumeMounts"]).iter();
        let mount = mounts.find(|mount| mount.text_at(&["mountPath"]) == Some("/secret-config"));
        let Some(name) = mount.and_then(|mount| mount.text_at(&["name"])) else {
            return false;
        };
        let mut volumes = pod.pod.workload.spec.items_at(&["volumes"]).iter();
        !volumes.any(|volume| {
            volume.text_at(&["name"]) == Some(name) && volume.get("emptyDir").is_some()
        })
    }
}

/// Returns whether a script names a key that not every version of the chart's script sets.
fn names_further_key(script: &str) -> bool {
    let mut words = script.split(|next: char| !next.is_ascii_alphanumeric() && next != '.');
    words.any(|word| {
        word != "node.id"
            && (word.starts_with("listener.name.") || Key::find(Scope::Broker, word).is_some())
    })
}
