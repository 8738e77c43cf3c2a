//! Builds the environment of a container from `envFrom` and `env`, and expands `$(NAME)`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use base64::engine::general_purpose::STANDARD;
use base64::{DecodeError, Engine as _};
use krabka_format_config::mask::is_name_of_secret;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};
use zeroize::Zeroizing;

use super::objects::{KubernetesObject, Lookup, ObjectKind, Objects};
use super::workload::Pod;
use crate::container::limits::ExpansionBudget;
use crate::container::text::{self, Assignment, PartialText, Variables};
use crate::container::yaml::Yaml;
use crate::deployment::env_references::{EnvReferences, UnexpandedReference};

declare_rules! {
    fn value_needs_quotes(name: &str) {
        name: "kubernetes/value-needs-quotes",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes requires a string for {name}, not a number, boolean, list or map.",
        help: "Quote the value.",
    }

    fn env_is_no_list() {
        name: "kubernetes/env-is-no-list",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses this env.",
        help: "Write a list whose items each have a name and a value.",
    }

    fn value_beside_source(name: &str) {
        name: "kubernetes/value-beside-source",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses value together with valueFrom for {name}.",
        help: "Keep only one.",
    }

    fn field_path_unknown() {
        name: "kubernetes/field-path-unknown",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses this fieldPath.",
        help: "Use a supported field, such as metadata.name or status.podIP.",
    }

    fn not_base64(key: &str) {
        name: "kubernetes/not-base64",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses the key {key}, whose value is not base64.",
        help: "In a Secret, put plain text under stringData.",
    }

    fn object_not_given(kind: StaticText, name: &str) {
        name: "kubernetes/object-not-given",
        code: NotChecked,
        check: Note,
        message: "not checked: the variables of the {kind} {name}.",
        help: "Pass exactly one file that defines it.",
    }

    fn key_missing(kind: StaticText, name: &str, key: &str) {
        name: "kubernetes/key-missing",
        code: NotChecked,
        check: Note,
        message: "not checked: the {kind} {name} lacks the key {key} in these files. Without it, \
            the container does not start.",
        advice: "Add the key to the object, or correct the reference.",
    }

    fn object_missing(kind: StaticText, name: &str) {
        name: "kubernetes/object-missing",
        code: NotChecked,
        check: Note,
        message: "not checked: the {kind} {name}, without which the pod does not start.",
        help: "Pass exactly one file that defines it.",
    }
}

/// The booleans of YAML 1.1, which `kubectl` follows, other than `true` and `false`.
const YAML_1_1_BOOLEANS: [&str; 16] = [
    "y", "Y", "yes", "Yes", "YES", "n", "N", "no", "No", "NO", "on", "On", "ON", "off", "Off",
    "OFF",
];

/// The endings of the variables that say which node of which cluster a container runs.
const IDENTITY_SUFFIXES: [&str; 7] = [
    "CLUSTER_ID",
    "NODE_ID",
    "BROKER_ID",
    "PROCESS_ROLES",
    "QUORUM_VOTERS",
    "QUORUM_BOOTSTRAP_SERVERS",
    "INITIAL_CONTROLLERS",
];

/// A pod, with the objects that it can refer to.
#[derive(Clone, Copy)]
pub(super) struct PodContext<'a> {
    pub(super) pod: Pod<'a>,
    pub(super) objects: &'a Objects,
    pub(super) budget: &'a ExpansionBudget,
}

impl<'a> PodContext<'a> {
    pub(super) fn find(self, kind: ObjectKind, name: &str) -> Lookup<'a> {
        let referrer = self.pod.workload.object;
        self.objects
            .find(kind, name, referrer.namespace.as_deref(), referrer)
    }
}

/// An entry of a `ConfigMap` or a `Secret`.
pub(super) struct DataEntry<'a> {
    pub(super) key: &'a str,
    pub(super) yaml: &'a Yaml,
    /// True if the value is in base64.
    pub(super) is_encoded: bool,
}

impl DataEntry<'_> {
    /// Returns the decoded value, or `None` if it is invalid base64 or not UTF-8.
    pub(super) fn text(&self) -> Option<Zeroizing<String>> {
        let text = self.yaml.text().unwrap_or_default();
        if !self.is_encoded {
            return Some(Zeroizing::new(text.into()));
        }
        let encoded = Zeroizing::new(text.replace(['\r', '\n'], ""));
        let bytes = Zeroizing::new(STANDARD.decode(&*encoded).ok()?);
        Some(Zeroizing::new(str::from_utf8(&bytes).ok()?.into()))
    }

    /// Returns whether it should be base64, and is neither that nor a placeholder.
    fn is_malformed(&self) -> bool {
        let text = self.yaml.text().unwrap_or_default();
        let encoded = Zeroizing::new(text.replace(['\r', '\n'], ""));
        self.is_encoded
            && !text.contains(['$', '{', '<'])
            && match STANDARD.decode(&*encoded).map(Zeroizing::new) {
                // Go ignores the unused bits of the last character.
                Ok(_) | Err(DecodeError::InvalidLastSymbol { .. }) => false,
                Err(_) => true,
            }
    }

    fn value(&self, object: &KubernetesObject) -> PartialText {
        match self.text() {
            Some(text) if !is_for_envsubst(&text) => PartialText::new(text.as_str()),
            _ => unknown_key(object.kind, &object.name),
        }
    }
}

/// Returns the fields that hold an object's entries, and whether each is in base64. The later field
/// takes precedence.
const fn data_fields(kind: ObjectKind) -> [(&'static str, bool); 2] {
    match kind {
        ObjectKind::Secret => [("data", true), ("stringData", false)],
        _ => [("binaryData", true), ("data", false)],
    }
}

pub(super) fn data_entries(object: &KubernetesObject) -> impl Iterator<Item = DataEntry<'_>> {
    data_fields(object.kind)
        .into_iter()
        .flat_map(|(map, is_encoded)| {
            let pairs = object.yaml.get(map).into_iter().flat_map(Yaml::pairs);
            pairs.map(move |(key, yaml)| DataEntry {
                key,
                yaml,
                is_encoded,
            })
        })
}

fn find_entry<'a>(object: &'a KubernetesObject, key: &'a str) -> Option<DataEntry<'a>> {
    let mut maps = data_fields(object.kind).into_iter().rev();
    maps.find_map(|(map, is_encoded)| {
        let yaml = object.yaml.get(map)?.get(key)?;
        Some(DataEntry {
            key,
            yaml,
            is_encoded,
        })
    })
}

fn unknown_key(kind: ObjectKind, name: &str) -> PartialText {
    PartialText::unset(&format!("the {} {name}", kind.name()))
}

/// Returns whether a whole value is `${NAME}`, which a pipeline replaces before it applies the
/// file.
fn is_for_envsubst(value: &str) -> bool {
    let name = value.strip_circumfix("${", '}');
    name.is_some_and(is_name)
}

/// Returns whether a variable can take this field of its pod.
fn is_field_path(path: &str) -> bool {
    const FIELDS: &str = "metadata.name metadata.namespace metadata.uid spec.nodeName \
        spec.serviceAccountName status.hostIP status.hostIPs status.podIP status.podIPs";
    let is_in_map = |map: &str| path.starts_with(map) && path.ends_with("']");
    FIELDS.split_ascii_whitespace().any(|field| field == path)
        || is_in_map("metadata.labels['")
        || is_in_map("metadata.annotations['")
}

fn is_name(text: &str) -> bool {
    let is_name_char = |next: char| next.is_ascii_alphanumeric() || next == '_';
    !text.is_empty() && text.chars().all(is_name_char)
}

/// The variables of a container.
#[derive(Default)]
pub(super) struct Environment {
    pub(super) variables: Variables,
    /// The notes on the objects of `envFrom` that are not among the files.
    pub(super) not_checked_notes: Vec<Diagnostic>,
    /// The fields of the container that Kubernetes rejects, or that cannot be checked.
    pub(super) findings: Vec<Diagnostic>,
    /// The notes about required objects that the manifests do not define.
    pub(super) missing_objects: Vec<Diagnostic>,
    pub(super) references: EnvReferences,
}

impl Environment {
    pub(super) fn read(container: &Yaml, context: PodContext<'_>) -> Result<Self, Diagnostic> {
        let mut environment = Self::default();
        for source in container.items_at(&["envFrom"]) {
            environment.add_env_from(source, context)?;
        }
        if let Some(list) = container.at(&["env"]).filter(|list| list.is_map()) {
            let error = env_is_no_list().at(&list.place);
            environment.findings.push(error);
        }
        for item in container.items_at(&["env"]) {
            context.budget.charge(item.bytes(), &item.place)?;
            environment.add_env_var(item, container, context)?;
        }
        Ok(environment)
    }

    /// Looks up the object that `source` refers to. Adds a note if it is missing and not optional,
    /// since the pod does not start without it. A Secret is expected to be kept outside the files.
    pub(super) fn require<'a>(
        &mut self,
        kind: ObjectKind,
        name: &str,
        source: &Yaml,
        context: PodContext<'a>,
    ) -> Option<&'a KubernetesObject> {
        if let Lookup::Found(object) = context.find(kind, name) {
            return Some(object);
        }
        if !is_optional(source) && kind != ObjectKind::Secret {
            let not_checked = object_missing(StaticText(kind.name()), name);
            self.missing_objects.push(not_checked.at(&source.place));
        }
        None
    }

    /// Records each `$(NAME)` in the value of `variable`, and whether it stays unexpanded.
    pub(super) fn record_references(
        &mut self,
        value: &Yaml,
        container: &Yaml,
        variable: &str,
        place: &Place,
    ) {
        let Some(text) = value.text().filter(|text| text.contains('$')) else {
            return;
        };
        let text = text.replace("$$", "");
        let names = text
            .split("$(")
            .skip(1)
            .filter_map(|rest| Some(rest.split_once(')')?.0));
        for name in names.filter(|name| is_name(name)) {
            let is_first = self.references.names.insert(name.into());
            if is_first && self.value_of(name).is_none() && variable.starts_with("KAFKA_") {
                let mut items = container.items_at(&["env"]).iter().take(1_000);
                self.references.unexpanded.push(UnexpandedReference {
                    name: name.into(),
                    variable: variable.into(),
                    place: place.clone(),
                    is_set_later: items.any(|item| item.text_at(&["name"]) == Some(name)),
                });
            }
        }
    }

    fn add_env_from(&mut self, source: &Yaml, context: PodContext<'_>) -> Result<(), Diagnostic> {
        let Some((kind, named)) = config_reference(source, ["configMapRef", "secretRef"]) else {
            return Ok(());
        };
        let name = named.text_at(&["name"]).unwrap_or_default();
        let object = match context.find(kind, name) {
            Lookup::Found(object) => object,
            Lookup::Missing if is_optional(named) => return Ok(()),
            Lookup::Missing | Lookup::Ambiguous => {
                // The unknown object may override any variable from the earlier ones.
                self.variables.clear();
                let problem = object_not_given(StaticText(kind.name()), name);
                self.not_checked_notes.push(problem.at(&source.place));
                if kind == ObjectKind::Secret {
                    self.references.unread_secrets.push(source.place.clone());
                }
                return Ok(());
            }
        };
        context.budget.charge(object.yaml.bytes(), &source.place)?;
        let prefix = source.text_at(&["prefix"]).unwrap_or_default();
        for entry in data_entries(object) {
            context.budget.charge(prefix.len(), &source.place)?;
            let assignment = self.read_entry(&entry, object, &source.place);
            self.variables
                .insert([prefix, entry.key].concat(), assignment);
        }
        Ok(())
    }

    /// Validates an entry and returns its value. A finding must not show a line of a Secret, so the
    /// location of a Secret's value is the line that refers to it.
    fn read_entry(
        &mut self,
        entry: &DataEntry<'_>,
        object: &KubernetesObject,
        referenced_at: &Place,
    ) -> Assignment {
        let place = match object.kind {
            ObjectKind::Secret => referenced_at,
            _ => &entry.yaml.place,
        };
        self.require_string(entry.yaml, entry.key, place);
        if entry.is_malformed() {
            let error = not_base64(entry.key).at(place);
            self.findings.push(error);
        }
        Assignment {
            place: place.clone(),
            value: entry.value(object),
        }
    }

    /// The API server decodes these values as strings, and refuses a number or a boolean.
    pub(super) fn require_string(&mut self, value: &Yaml, name: &str, place: &Place) {
        let is_boolean = value.is_plain
            && value
                .text()
                .is_some_and(|text| YAML_1_1_BOOLEANS.contains(&text));
        if value.is_number_or_bool || is_boolean || value.is_map() || value.is_list() {
            let error = value_needs_quotes(name).at(place);
            self.findings.push(error);
        }
    }

    fn add_env_var(
        &mut self,
        item: &Yaml,
        container: &Yaml,
        context: PodContext<'_>,
    ) -> Result<(), Diagnostic> {
        let Some(named) = item.at(&["name"]) else {
            let error = env_is_no_list().at(&item.place);
            self.findings.push(error);
            return Ok(());
        };
        let name = named.text().unwrap_or_default();
        let mut place = named.place.clone();
        let value = if let Some(source) = item.at(&["valueFrom"]) {
            if item
                .text_at(&["value"])
                .is_some_and(|value| !value.is_empty())
            {
                let error = value_beside_source(name).at(&place);
                self.findings.push(error);
            }
            match self.resolve_value_from(name, source, context) {
                Some(assignment) if !is_name_of_secret(name) => {
                    place = assignment.place;
                    assignment.value
                }
                assignment => {
                    assignment.map_or_else(|| PartialText::runtime_value("the pod"), |it| it.value)
                }
            }
        } else if let Some(value) = item.at(&["value"]) {
            // For a secret, point at the name: the value's line alone is not recognisable as
            // secret.
            if !is_name_of_secret(name) {
                place = value.place.clone();
            }
            self.require_string(value, name, &place);
            self.record_references(value, container, name, &place);
            let expanded = self.expand(value, context.budget)?;
            mark_envsubst_placeholders(&expanded, container)
        } else {
            PartialText::default()
        };
        context.budget.charge(value.text.len(), &place)?;
        self.variables
            .insert(name.into(), Assignment { place, value });
        Ok(())
    }

    fn resolve_value_from(
        &mut self,
        variable: &str,
        source: &Yaml,
        context: PodContext<'_>,
    ) -> Option<Assignment> {
        let place = source.place.clone();
        if let Some(path) = source.text_at(&["fieldRef", "fieldPath"]) {
            if !is_field_path(path) {
                let error = field_path_unknown().at(&place);
                self.findings.push(error);
            }
            let value = context.pod.field(path);
            return Some(Assignment { place, value });
        }
        let (kind, named) = config_reference(source, ["configMapKeyRef", "secretKeyRef"])?;
        let name = named.text_at(&["name"])?;
        let key = named.text_at(&["key"])?;
        let value = unknown_key(kind, name);
        let Some(object) = self.require(kind, name, named, context) else {
            if kind != ObjectKind::Secret {
                return Some(Assignment { place, value });
            }
            if !IDENTITY_SUFFIXES
                .iter()
                .any(|suffix| variable.ends_with(suffix))
            {
                let value = value.supplied_at_run_time();
                return Some(Assignment { place, value });
            }
            let not_checked = object_missing(StaticText(kind.name()), name);
            self.missing_objects.push(not_checked.at(&named.place));
            return Some(Assignment { place, value });
        };
        if let Some(entry) = find_entry(object, key) {
            return Some(self.read_entry(&entry, object, &place));
        }
        // Only a note: the object may be a stub whose keys a CI pipeline fills in.
        if !is_optional(named) {
            let problem = key_missing(StaticText(kind.name()), name, key);
            self.findings.push(problem.at(&place));
        }
        Some(Assignment { place, value })
    }

    /// Expands each `$(NAME)` that is defined so far. Like Kubernetes, leaves other references
    /// unchanged, and turns `$$` into `$`.
    pub(super) fn expand(
        &self,
        yaml: &Yaml,
        budget: &ExpansionBudget,
    ) -> Result<PartialText, Diagnostic> {
        let mut result = PartialText::default();
        let mut rest = yaml.text().unwrap_or_default();
        while let Some((before, after)) = rest.split_once('$') {
            result.text.push_str(before);
            let inside = after.strip_prefix('(').map(|inside| {
                let is_name_char =
                    |next: char| next.is_ascii_alphanumeric() || "_.-".contains(next);
                let after = inside.trim_start_matches(is_name_char);
                (text::before(inside, after), after)
            });
            let known = inside
                .and_then(|(name, after)| Some((after.strip_prefix(')')?, self.value_of(name)?)));
            if let Some((after, value)) = known {
                budget.charge(value.text.len(), &yaml.place)?;
                result.append(value);
                rest = after;
            } else {
                result.text.push('$');
                rest = after.trim_prefix('$');
            }
        }
        result.text.push_str(rest);
        Ok(result)
    }

    fn value_of(&self, name: &str) -> Option<PartialText> {
        if let Some(assignment) = self.variables.get(name) {
            return Some(assignment.value.clone());
        }
        // Kubernetes adds variables for each Service.
        let is_port_variable = name.contains("_PORT_") && name.contains("_TCP");
        if name.ends_with("_SERVICE_HOST") || name.contains("_SERVICE_PORT") || is_port_variable {
            return Some(PartialText::runtime_value("a Service"));
        }
        let may_be_set = !self.not_checked_notes.is_empty() && name == name.to_ascii_uppercase();
        may_be_set.then(|| PartialText::unset(name))
    }
}

/// Returns the `ConfigMap` or the `Secret` that one of two keys names.
pub(super) fn config_reference<'a>(
    source: &'a Yaml,
    keys: [&str; 2],
) -> Option<(ObjectKind, &'a Yaml)> {
    let mut kinds = [ObjectKind::ConfigMap, ObjectKind::Secret]
        .into_iter()
        .zip(keys);
    kinds.find_map(|(kind, key)| Some((kind, source.at(&[key])?)))
}

/// Marks each `${NAME}` as unknown, assuming that `envsubst` replaces it before deployment.
///
/// The exceptions are `HOSTNAME` and the container's `fieldRef` variables. There the author wrongly
/// expected Kubernetes to expand the name, and the node receives the literal text.
fn mark_envsubst_placeholders(value: &PartialText, container: &Yaml) -> PartialText {
    let mut result = PartialText::default();
    let mut rest = value.text.as_str();
    while let Some((before, after)) = rest.split_once("${")
        && let Some((name, after)) = after.split_once('}')
    {
        let is_named = |item: &Yaml| {
            item.text_at(&["name"]) == Some(name) && item.at(&["valueFrom", "fieldRef"]).is_some()
        };
        let mut own = container.items_at(&["env"]).iter().take(1_000);
        if !is_name(name) || name == "HOSTNAME" || own.any(is_named) {
            break;
        }
        result.append(value.derive(before));
        result.append(PartialText::unset_reference(name, true));
        rest = after;
    }
    result.append(value.derive(rest));
    result
}

fn is_optional(reference: &Yaml) -> bool {
    reference.at(&["optional"]).is_some_and(Yaml::is_on)
}
