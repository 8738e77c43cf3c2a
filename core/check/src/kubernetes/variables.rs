//! The variables that a container gets from `envFrom` and `env`, and `$(NAME)`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use base64::engine::general_purpose::STANDARD;
use base64::{DecodeError, Engine as _};
use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::mask::is_name_of_secret;
use zeroize::Zeroizing;

use super::objects::{KubernetesObject, Lookup, ObjectKind, Objects};
use super::workload::Pod;
use crate::container::limits::Expansion;
use crate::container::text::{self, Assigned, Text, Variables};
use crate::container::yaml::Yaml;
use crate::deployment::unreplaced::{References, Unreplaced};
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn value_needs_quotes(name: &str) {
        name: "kubernetes/value-needs-quotes",
        code: ManifestFile,
        severity: Error,
        message: "Kubernetes requires a string for {name}, not a number, boolean, list or map.",
        help: "Quote the value.",
    }

    fn env_is_no_list() {
        name: "kubernetes/env-is-no-list",
        code: ManifestFile,
        severity: Error,
        message: "Kubernetes refuses this env.",
        help: "Write a list whose items each have a name and a value.",
    }

    fn value_beside_source(name: &str) {
        name: "kubernetes/value-beside-source",
        code: ManifestFile,
        severity: Error,
        message: "Kubernetes refuses value together with valueFrom for {name}.",
        help: "Keep only one.",
    }

    fn field_path_unknown() {
        name: "kubernetes/field-path-unknown",
        code: ManifestFile,
        severity: Error,
        message: "Kubernetes refuses this fieldPath.",
        help: "Use a supported field, such as metadata.name or status.podIP.",
    }

    fn not_base64(key: &str) {
        name: "kubernetes/not-base64",
        code: ManifestFile,
        severity: Error,
        message: "Kubernetes refuses the key {key}, whose value is not base64.",
        help: "In a Secret, put plain text under stringData.",
    }

    fn object_not_given(kind: Words, name: &str) {
        name: "kubernetes/object-not-given",
        code: NotChecked,
        severity: Note,
        message: "not checked: the variables of the {kind} {name}.",
        help: "Pass exactly one file that defines it.",
    }

    fn key_missing(kind: Words, name: &str, key: &str) {
        name: "kubernetes/key-missing",
        code: NotChecked,
        severity: Note,
        message: "not checked: the {kind} {name} lacks the key {key} in these files. Without it, \
            the container does not start.",
        advice: "Add the key to the object, or correct the reference.",
    }

    fn object_missing(kind: Words, name: &str) {
        name: "kubernetes/object-missing",
        code: NotChecked,
        severity: Note,
        message: "not checked: the {kind} {name}, without which the pod does not start.",
        help: "Pass exactly one file that defines it.",
    }
}

/// The further booleans of YAML 1.1, which `kubectl` follows.
const SWITCHES: [&str; 16] = [
    "y", "Y", "yes", "Yes", "YES", "n", "N", "no", "No", "NO", "on", "On", "ON", "off", "Off",
    "OFF",
];

/// What the reading of a pod needs.
#[derive(Clone, Copy)]
pub(super) struct InPod<'a> {
    pub(super) pod: Pod<'a>,
    pub(super) objects: &'a Objects,
    pub(super) expansion: &'a Expansion,
}

impl<'a> InPod<'a> {
    pub(super) fn find(self, kind: ObjectKind, name: &str) -> Lookup<'a> {
        let user = self.pod.workload.object;
        (self.objects).find(kind, name, user.namespace.as_deref(), user)
    }
}

/// A key of a `ConfigMap` or a `Secret`.
pub(super) struct Datum<'a> {
    pub(super) key: &'a str,
    pub(super) yaml: &'a Yaml,
    pub(super) is_encoded: bool,
}

impl Datum<'_> {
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

    fn value(&self, object: &KubernetesObject) -> Text {
        match self.text() {
            Some(text) if !is_for_envsubst(&text) => Text::of(text.as_str()),
            _ => unknown_key(object.kind, &object.name),
        }
    }
}

/// The maps with the keys, and whether each is in base64. A later map counts before an earlier one.
const fn maps(kind: ObjectKind) -> [(&'static str, bool); 2] {
    match kind {
        ObjectKind::Secret => [("data", true), ("stringData", false)],
        _ => [("binaryData", true), ("data", false)],
    }
}

pub(super) fn data(object: &KubernetesObject) -> impl Iterator<Item = Datum<'_>> {
    maps(object.kind).into_iter().flat_map(|(map, is_encoded)| {
        let pairs = object.yaml.get(map).into_iter().flat_map(Yaml::pairs);
        pairs.map(move |(key, yaml)| Datum {
            key,
            yaml,
            is_encoded,
        })
    })
}

fn datum<'a>(object: &'a KubernetesObject, key: &'a str) -> Option<Datum<'a>> {
    let mut maps = maps(object.kind).into_iter().rev();
    maps.find_map(|(map, is_encoded)| {
        let yaml = object.yaml.get(map)?.get(key)?;
        Some(Datum {
            key,
            yaml,
            is_encoded,
        })
    })
}

fn unknown_key(kind: ObjectKind, name: &str) -> Text {
    Text::unset(&format!("the {} {name}", kind.name()))
}

/// Returns whether a whole value is `${NAME}`, which a pipeline replaces before it applies the file.
fn is_for_envsubst(value: &str) -> bool {
    let name = value.strip_prefix("${").and_then(|it| it.strip_suffix('}'));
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
    let is_of_name = |next: char| next.is_ascii_alphanumeric() || next == '_';
    !text.is_empty() && text.chars().all(is_of_name)
}

/// The variables of a container.
#[derive(Default)]
pub(super) struct Environment {
    pub(super) variables: Variables,
    /// The notes on the objects of `envFrom` that are not among the files.
    pub(super) gaps: Vec<ConfigFinding>,
    /// What Kubernetes refuses in the container, or may refuse.
    pub(super) findings: Vec<ConfigFinding>,
    /// The gaps on the objects that it needs, but that the files lack.
    pub(super) missing_objects: Vec<ConfigFinding>,
    pub(super) references: References,
}

impl Environment {
    pub(super) fn of(container: &Yaml, pod: InPod<'_>) -> Result<Self, ConfigFinding> {
        let mut environment = Self::default();
        for source in container.items_at(&["envFrom"]) {
            environment.add_all(source, pod)?;
        }
        if let Some(list) = container.at(&["env"]).filter(|list| list.is_map()) {
            let fault = ConfigFinding::new(&list.place, env_is_no_list());
            environment.findings.push(fault);
        }
        for item in container.items_at(&["env"]) {
            pod.expansion.add(item.bytes(), &item.place)?;
            environment.add(item, container, pod)?;
        }
        Ok(environment)
    }

    /// Returns the object that `source` names. The pod does not start without it, unless it is optional.
    pub(super) fn require<'a>(
        &mut self,
        kind: ObjectKind,
        name: &str,
        source: &Yaml,
        pod: InPod<'a>,
    ) -> Option<&'a KubernetesObject> {
        if let Lookup::Found(object) = pod.find(kind, name) {
            return Some(object);
        }
        if !source.at(&["optional"]).is_some_and(Yaml::is_on) {
            let gap = object_missing(Words(kind.name()), name);
            self.missing_objects
                .push(ConfigFinding::new(&source.place, gap));
        }
        None
    }

    /// Notes the names in each `$(NAME)` of a value.
    pub(super) fn note_references(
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
                self.references.unreplaced.push(Unreplaced {
                    name: name.into(),
                    variable: variable.into(),
                    place: place.clone(),
                    is_set_later: items.any(|item| item.text_at(&["name"]) == Some(name)),
                });
            }
        }
    }

    fn add_all(&mut self, source: &Yaml, pod: InPod<'_>) -> Result<(), ConfigFinding> {
        let Some((kind, named)) = reference(source, ["configMapRef", "secretRef"]) else {
            return Ok(());
        };
        let name = named.text_at(&["name"]).unwrap_or_default();
        let object = match pod.find(kind, name) {
            Lookup::Found(object) => object,
            Lookup::Missing if named.text_at(&["optional"]) == Some("true") => return Ok(()),
            Lookup::Missing | Lookup::Ambiguous => {
                // It may change each variable of the objects before it.
                self.variables.clear();
                let problem = object_not_given(Words(kind.name()), name);
                self.gaps.push(ConfigFinding::new(&source.place, problem));
                return Ok(());
            }
        };
        pod.expansion.add(object.yaml.bytes(), &source.place)?;
        let prefix = source.text_at(&["prefix"]).unwrap_or_default();
        for datum in data(object) {
            pod.expansion.add(prefix.len(), &source.place)?;
            let assigned = self.assigned(&datum, object, &source.place);
            self.variables
                .insert([prefix, datum.key].concat(), assigned);
        }
        Ok(())
    }

    /// A finding never shows a line of a Secret, but the line that names it.
    fn assigned(
        &mut self,
        datum: &Datum<'_>,
        object: &KubernetesObject,
        named_in: &Place,
    ) -> Assigned {
        let place = match object.kind {
            ObjectKind::Secret => named_in,
            _ => &datum.yaml.place,
        };
        self.require_text(datum.yaml, datum.key, place);
        if datum.is_malformed() {
            let fault = ConfigFinding::new(place, not_base64(datum.key));
            self.findings.push(fault);
        }
        Assigned {
            place: place.clone(),
            value: datum.value(object),
        }
    }

    /// The API server decodes these values as strings, and refuses a number or a boolean.
    pub(super) fn require_text(&mut self, value: &Yaml, name: &str, place: &Place) {
        let is_switch = value.is_plain && value.text().is_some_and(|text| SWITCHES.contains(&text));
        if value.is_typed || is_switch || value.is_map() || value.is_list() {
            let fault = ConfigFinding::new(place, value_needs_quotes(name));
            self.findings.push(fault);
        }
    }

    fn add(&mut self, item: &Yaml, container: &Yaml, pod: InPod<'_>) -> Result<(), ConfigFinding> {
        let Some(named) = item.at(&["name"]) else {
            let fault = ConfigFinding::new(&item.place, env_is_no_list());
            self.findings.push(fault);
            return Ok(());
        };
        let name = named.text().unwrap_or_default();
        let mut place = named.place.clone();
        let value = if let Some(source) = item.at(&["valueFrom"]) {
            if item
                .text_at(&["value"])
                .is_some_and(|value| !value.is_empty())
            {
                let fault = ConfigFinding::new(&place, value_beside_source(name));
                self.findings.push(fault);
            }
            match self.referred_to(source, pod) {
                Some(assigned) if !is_name_of_secret(name) => {
                    place = assigned.place;
                    assigned.value
                }
                assigned => assigned.map_or_else(|| Text::of_platform("the pod"), |it| it.value),
            }
        } else if let Some(value) = item.at(&["value"]) {
            // The line of the value does not show that it is a secret.
            if !is_name_of_secret(name) {
                place = value.place.clone();
            }
            self.require_text(value, name, &place);
            self.note_references(value, container, name, &place);
            let expanded = self.expand(value, pod.expansion)?;
            without_templates(&expanded, container)
        } else {
            Text::default()
        };
        pod.expansion.add(value.text.len(), &place)?;
        self.variables
            .insert(name.into(), Assigned { place, value });
        Ok(())
    }

    fn referred_to(&mut self, source: &Yaml, pod: InPod<'_>) -> Option<Assigned> {
        let place = source.place.clone();
        if let Some(path) = source.text_at(&["fieldRef", "fieldPath"]) {
            if !is_field_path(path) {
                let fault = ConfigFinding::new(&place, field_path_unknown());
                self.findings.push(fault);
            }
            let value = pod.pod.field(path);
            return Some(Assigned { place, value });
        }
        let (kind, named) = reference(source, ["configMapKeyRef", "secretKeyRef"])?;
        let (name, key) = (named.text_at(&["name"])?, named.text_at(&["key"])?);
        let value = unknown_key(kind, name);
        let Some(object) = self.require(kind, name, named, pod) else {
            return Some(Assigned { place, value });
        };
        if let Some(datum) = datum(object, key) {
            return Some(self.assigned(&datum, object, &place));
        }
        // A pipeline may fill in the keys of an object that the files have as a sample.
        if named.text_at(&["optional"]) != Some("true") {
            let problem = key_missing(Words(kind.name()), name, key);
            self.findings.push(ConfigFinding::new(&place, problem));
        }
        Some(Assigned { place, value })
    }

    /// Replaces each `$(NAME)` of a variable that is set so far. Kubernetes leaves the others as they
    /// are, and makes `$` of `$$`.
    pub(super) fn expand(&self, yaml: &Yaml, expansion: &Expansion) -> Result<Text, ConfigFinding> {
        let (mut result, mut rest) = (Text::default(), yaml.text().unwrap_or_default());
        while let Some((before, after)) = rest.split_once('$') {
            result.text.push_str(before);
            let inside = after.strip_prefix('(').map(|inside| {
                let is_of_name = |next: char| next.is_ascii_alphanumeric() || "_.-".contains(next);
                let after = inside.trim_start_matches(is_of_name);
                (text::before(inside, after), after)
            });
            let known = inside
                .and_then(|(name, after)| Some((after.strip_prefix(')')?, self.value_of(name)?)));
            if let Some((after, value)) = known {
                expansion.add(value.text.len(), &yaml.place)?;
                result.append(value);
                rest = after;
            } else {
                result.text.push('$');
                rest = after.strip_prefix('$').unwrap_or(after);
            }
        }
        result.text.push_str(rest);
        Ok(result)
    }

    fn value_of(&self, name: &str) -> Option<Text> {
        if let Some(assigned) = self.variables.get(name) {
            return Some(assigned.value.clone());
        }
        // Kubernetes adds variables for each Service.
        let is_of_port = name.contains("_PORT_") && name.contains("_TCP");
        if name.ends_with("_SERVICE_HOST") || name.contains("_SERVICE_PORT") || is_of_port {
            return Some(Text::of_platform("a Service"));
        }
        let may_be_set = !self.gaps.is_empty() && name == name.to_ascii_uppercase();
        may_be_set.then(|| Text::unset(name))
    }
}

/// Returns the `ConfigMap` or the `Secret` that one of two keys names.
pub(super) fn reference<'a>(source: &'a Yaml, keys: [&str; 2]) -> Option<(ObjectKind, &'a Yaml)> {
    let mut kinds = [ObjectKind::ConfigMap, ObjectKind::Secret]
        .into_iter()
        .zip(keys);
    kinds.find_map(|(kind, key)| Some((kind, source.at(&[key])?)))
}

/// Takes `${NAME}` for a placeholder of `envsubst`. If the container has such a variable, its author
/// has expected Kubernetes to replace it, and the node gets the text as it is.
fn without_templates(value: &Text, container: &Yaml) -> Text {
    let (mut result, mut rest) = (Text::default(), value.text.as_str());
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
        result.append(value.part(before));
        result.append(Text::lacking(name, true));
        rest = after;
    }
    result.append(value.part(rest));
    result
}
