//! Derives a node's configuration from the init container of Bitnami's Helm chart.
//!
//! That container fills in a `server.properties` template. `script` recognises its script, and
//! `emulator` emulates it.

mod digests;
mod emulator;
mod script;

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::definitions::{Key, Scope};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::variables::{Environment, PodContext};
use crate::container::mounted;
use crate::container::mounts::Mounts;
use crate::container::programs::is_bitnami;
use crate::container::reference::KafkaImage;
use crate::container::yaml::Yaml;
use crate::deployment::chart_config::{CHART_CONFIG_FILE, ChartConfig};
use crate::deployment::command::Argument;
use emulator::InitEmulator;
use script::Script;

declare_rules! {
    fn chart_script_unknown() {
        name: "deployment/chart-script-unknown",
        code: NotChecked,
        check: Note,
        message: "not checked: this init container, whose script is not from versions 26 to 32 \
                  of Bitnami's chart, or has extra steps.",
        advice: "Copy the generated server.properties out of a pod, and check that file.",
    }
}

const TEMPLATE_FILE: &str = "/configmaps/server.properties";
const GENERATED_FILE: &str = "/config/server.properties";
const SECRET_CONFIG_FILE: &str = "/secret-config/server-secret.properties";
const MOUNTED_SCRIPT: &str = "/scripts/kafka-init.sh";
const VOTERS_FILE: &str = "/shared/initial-controllers.txt";

/// The prefixes of the variables that the chart sets on its init container.
const CHART_VARIABLE_PREFIXES: [&str; 6] = [
    "BITNAMI_DEBUG",
    "CLUSTER_DOMAIN",
    "EXTERNAL_ACCESS_",
    "HOST_IP",
    "KAFKA_",
    "MY_POD_",
];

pub(super) fn is_chart_init_container(container: &Yaml) -> bool {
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
    /// Emulates the init container. Returns `None` unless it mounts the template, and writes the
    /// result to a file that the node reads.
    pub(super) fn generate_config(
        &self,
        node_mounts: &Mounts,
        context: PodContext<'_>,
    ) -> Result<Option<ChartConfig>, Diagnostic> {
        let is_shared = |own, path| {
            self.mounts
                .storage_id(own)
                .is_some_and(|own| Some(own) == node_mounts.storage_id(path))
        };
        let Some(template) = self
            .mounts
            .embedded_file(TEMPLATE_FILE)
            .filter(|_| is_shared(GENERATED_FILE, CHART_CONFIG_FILE))
        else {
            return Ok(None);
        };
        let place = &self.yaml.place;
        let name = context.pod.field("metadata.name");
        let mut init = InitEmulator {
            place,
            variables: &self.environment.variables,
            mounts: self.mounts,
            pod_name: name.known().unwrap_or_default(),
            entries: mounted::parse_embedded_properties(&template, context.budget)?,
            not_checked_notes: self.environment.not_checked_notes.clone(),
        };
        let texts = self.texts();
        context
            .budget
            .charge(texts.iter().map(String::len).sum(), place)?;
        let script = self.recognize_script(&init);
        let mut is_complete = true;
        let initial_voters = if let Some(script) = &script {
            init.run(script);
            init.initial_voters(script)
        } else {
            init.not_checked_notes
                .push(chart_script_unknown().at(place));
            init.run_unknown();
            is_complete = !texts.iter().any(|text| mentions_extra_key(text));
            None
        };
        match self.mounts.embedded_file(SECRET_CONFIG_FILE) {
            Some(keys) => init
                .entries
                .extend(mounted::parse_embedded_properties(&keys, context.budget)?),
            None if self.has_unread_keys(context) => {
                init.note_missing("the Secret with additional settings");
                is_complete = false;
            }
            None => {}
        }
        init.not_checked_notes
            .extend(self.environment.findings.clone());
        Ok(Some(ChartConfig {
            place: place.clone(),
            entries: init.entries,
            is_complete,
            is_for_dynamic_quorum: script.map(|script| script.is_chart_32()),
            voters_file: is_shared(VOTERS_FILE, VOTERS_FILE).then_some(VOTERS_FILE),
            initial_voters,
            findings: init.not_checked_notes,
        }))
    }

    /// Returns its arguments, and the mounted scripts that they name.
    fn texts(&self) -> Vec<String> {
        let arguments = self.arguments.iter().map(|word| word.value.text.as_str());
        let words = arguments.clone().flat_map(str::split_whitespace);
        let scripts = words.filter(|word| word.starts_with("/scripts/")).take(1);
        let scripts = scripts.filter_map(|path| self.mounts.embedded_file(path));
        arguments
            .map(String::from)
            .chain(scripts.map(|script| script.text.as_str().into()))
            .collect()
    }

    /// Returns the script, if the container runs it as the chart does.
    fn recognize_script(&self, init: &InitEmulator<'_>) -> Option<Script> {
        let words: Option<Vec<&str>> = self
            .arguments
            .iter()
            .map(|word| word.value.known())
            .collect();
        let ["/bin/bash", "-ec", text] = *words? else {
            return None;
        };
        let is_chart_variable = |name: &String| {
            CHART_VARIABLE_PREFIXES
                .iter()
                .any(|prefix| name.starts_with(prefix))
        };
        let is_as_in_chart = is_bitnami(KafkaImage::parse(self.yaml.text_at(&["image"])?))
            && init.variables.keys().all(is_chart_variable)
            && init.text("MY_POD_NAME") == Some(init.pod_name);
        if !is_as_in_chart {
            return None;
        }
        if text.trim_end() != MOUNTED_SCRIPT {
            return Script::recognize(text, digests::INLINE)
                .filter(|_| init.text("KAFKA_CONF_FILE") == Some(GENERATED_FILE));
        }
        let file = self.mounts.embedded_file(MOUNTED_SCRIPT)?;
        Script::recognize(&file.text, digests::MOUNTED)
            .filter(|_| file.is_executable && file.text.starts_with("#!/bin/bash\n"))
    }

    /// Returns whether `/secret-config` may hold extra settings. If there are none, the chart
    /// mounts an `emptyDir` there instead of a Secret.
    fn has_unread_keys(&self, context: PodContext<'_>) -> bool {
        let mut mounts = self.yaml.items_at(&["volumeMounts"]).iter();
        let mount = mounts.find(|mount| mount.text_at(&["mountPath"]) == Some("/secret-config"));
        let Some(name) = mount.and_then(|mount| mount.text_at(&["name"])) else {
            return false;
        };
        let mut volumes = context.pod.workload.spec.items_at(&["volumes"]).iter();
        !volumes.any(|volume| {
            volume.text_at(&["name"]) == Some(name) && volume.get("emptyDir").is_some()
        })
    }
}

/// Returns whether a script names a key that not every version of the chart's script sets.
fn mentions_extra_key(script: &str) -> bool {
    let mut words = script.split(|next: char| !next.is_ascii_alphanumeric() && next != '.');
    words.any(|word| {
        word != "node.id"
            && (word.starts_with("listener.name.") || Key::find(Scope::Broker, word).is_some())
    })
}
