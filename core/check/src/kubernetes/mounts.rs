//! What is mounted in a container of a pod.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::filesystem::{clean, join};

use super::objects::ObjectKind;
use super::variables::{Environment, InPod, data, reference};
use crate::container::mounts::{Backing, Mount, MountSource, MountedText, Mounts};
use crate::container::text::Text;
use crate::container::yaml::Yaml;
use crate::deployment::fields::field_not_judged;
use crate::rule::declare_rules;

declare_rules! {
    fn volume_missing(name: &str) {
        name: "kubernetes/volume-missing",
        code: ManifestFile,
        severity: Error,
        message: "Kubernetes refuses this mount, since the pod lacks the volume {name}.",
        help: "Correct the name, or add the volume.",
    }
}

/// The kinds of volumes whose content goes with the pod.
const EPHEMERAL: [&str; 6] = [
    "emptyDir",
    "ephemeral",
    "configMap",
    "secret",
    "projected",
    "downwardAPI",
];

pub(super) fn of(
    container: &Yaml,
    environment: &mut Environment,
    pod: InPod<'_>,
) -> Result<Mounts, ConfigFinding> {
    let mut mounts = Mounts::default();
    for item in container.items_at(&["volumeMounts"]) {
        let below = match item.at(&["subPathExpr"]) {
            Some(expression) => environment.expand(expression, pod.expansion)?,
            None => Text::of(item.text_at(&["subPath"]).unwrap_or_default()),
        };
        let name = item.text_at(&["name"]).unwrap_or_default();
        let Some(mut mount) = volume(name, &item.place, environment, pod)? else {
            mounts.has_others = true;
            let fault = ConfigFinding::new(&item.place, volume_missing(name));
            environment.findings.push(fault);
            continue;
        };
        mount.is_read_only |= item.at(&["readOnly"]).is_some_and(Yaml::is_on);
        if let Some((target, below)) = item.text_at(&["mountPath"]).zip(below.known()) {
            mounts.add(target, part(mount, below));
        } else {
            mounts.has_others = true;
            let gap = field_not_judged("volumeMounts");
            environment
                .findings
                .push(ConfigFinding::new(&item.place, gap));
        }
    }
    Ok(mounts)
}

/// Applies `subPath`.
fn part(mut mount: Mount, below: &str) -> Mount {
    if below.is_empty() {
        return mount;
    }
    mount.is_part = true;
    let below = clean(below);
    mount.storage = mount.storage.map(|storage| join(&storage, &below));
    if let MountSource::Texts(texts) = &mut mount.source {
        mount.source = match texts.remove(&below) {
            Some(text) => MountSource::Texts([(String::new(), text)].into()),
            None => MountSource::NotKnown,
        };
    }
    mount
}

/// A template of a claim counts before a volume with its name.
fn volume(
    name: &str,
    place: &Place,
    environment: &mut Environment,
    pod: InPod<'_>,
) -> Result<Option<Mount>, ConfigFinding> {
    let (workload, machine) = (pod.pod.workload, pod.pod.machine());
    let claims = workload
        .object
        .yaml
        .items_at(&["spec", "volumeClaimTemplates"]);
    let volumes = workload.spec.items_at(&["volumes"]);
    let searched = claims.len().saturating_add(volumes.len());
    pod.expansion.add(searched, &workload.spec.place)?;
    let mut mount = Mount {
        storage: Some(format!("pod:{machine}/{name}")),
        lasts: true,
        ..Mount::at(place, Backing::Claim)
    };
    if claims
        .iter()
        .any(|claim| claim.text_at(&["metadata", "name"]) == Some(name))
    {
        return Ok(Some(mount));
    }
    let Some(volume) = volumes
        .iter()
        .find(|it| it.text_at(&["name"]) == Some(name))
    else {
        return Ok(None);
    };
    // A volume without a kind is an `emptyDir`.
    let is_ephemeral = |(key, _): (&str, _)| key == "name" || EPHEMERAL.contains(&key);
    mount.lasts = !volume.pairs().all(is_ephemeral);
    describe(volume, &mut mount, environment, pod);
    let projected = volume.items_at(&["projected", "sources"]).iter();
    let sources = projected.chain([volume]);
    let mut sources = sources.filter_map(|source| reference(source, ["configMap", "secret"]));
    let mut texts = BTreeMap::new();
    let mut is_known = sources.clone().next().is_some();
    for (kind, source) in sources.by_ref() {
        let modes = volume.get("projected").unwrap_or(source);
        is_known &= add_texts(
            kind,
            source,
            may_execute(modes, source),
            environment,
            pod,
            &mut texts,
        )?;
    }
    if is_known {
        mount.source = MountSource::Texts(texts);
    }
    Ok(Some(mount))
}

/// Returns whether a file of a volume may be executable. Without a mode, each has 0644.
fn may_execute(volume: &Yaml, source: &Yaml) -> bool {
    let mut items = source.items_at(&["items"]).iter();
    let mode = volume.text_at(&["defaultMode"]);
    !matches!(mode, None | Some("420" | "0644" | "0o644"))
        || items.any(|item| item.get("mode").is_some())
}

/// Sets what the kind of a volume means for its mount.
fn describe(volume: &Yaml, mount: &mut Mount, environment: &mut Environment, pod: InPod<'_>) {
    let workload = pod.pod.workload;
    let Some((kind, source)) = volume.pairs().find(|(key, _)| *key != "name") else {
        mount.backing = Backing::Empty;
        return;
    };
    let text = |key| source.text_at(&[key]).unwrap_or_default();
    mount.is_read_only = source.at(&["readOnly"]).is_some_and(Yaml::is_on);
    mount.backing = match kind {
        "emptyDir" => Backing::Empty,
        "configMap" | "secret" | "projected" | "downwardAPI" => {
            mount.is_read_only = true;
            Backing::Keys
        }
        "ephemeral" => Backing::Claim,
        "persistentVolumeClaim" => {
            let claim = text("claimName");
            mount.storage = Some(format!("claim:{}/{claim}", workload.namespace));
            environment.require(ObjectKind::Claim, claim, source, pod);
            Backing::Claim
        }
        "nfs" => {
            mount.storage = Some(format!("nfs:{}/{}", text("server"), text("path")));
            Backing::NotKnown
        }
        "hostPath" => {
            // Two pods on one machine have the same directory.
            if workload.replicas > Some(1) {
                let gap = field_not_judged(kind);
                environment
                    .findings
                    .push(ConfigFinding::new(&source.place, gap));
            }
            Backing::HostDirectory
        }
        _ => Backing::NotKnown,
    };
}

/// Adds the files of a `ConfigMap` or a `Secret`, and returns whether it is among the manifests.
fn add_texts(
    kind: ObjectKind,
    source: &Yaml,
    is_executable: bool,
    environment: &mut Environment,
    pod: InPod<'_>,
    into: &mut BTreeMap<String, MountedText>,
) -> Result<bool, ConfigFinding> {
    let name = source
        .text_at(&["name"])
        .or(source.text_at(&["secretName"]));
    let Some(object) = environment.require(kind, name.unwrap_or_default(), source, pod) else {
        return Ok(false);
    };
    pod.expansion.add(object.yaml.bytes(), &source.place)?;
    pod.expansion.add(source.bytes(), &source.place)?;
    let items = source.items_at(&["items"]).iter();
    let paths = items.filter_map(|item| item.text_at(&["key"]).zip(item.text_at(&["path"])));
    let paths: BTreeMap<&str, &str> = paths.collect();
    for datum in data(object) {
        let path = match paths.get(datum.key) {
            Some(path) => path,
            None if paths.is_empty() => datum.key,
            None => continue,
        };
        // A finding never shows a line of a Secret, but the line that names it.
        let (place, first_line) = match kind {
            ObjectKind::Secret => (source.place.clone(), None),
            _ if datum.is_encoded => (datum.yaml.place.clone(), None),
            _ => (datum.yaml.place.clone(), datum.yaml.first_line),
        };
        // A key store is no text, and no rule reads it.
        let text = Rc::new(datum.text().unwrap_or_default());
        let mounted = MountedText {
            text,
            place,
            first_line,
            is_executable,
        };
        into.insert(clean(path), mounted);
    }
    Ok(true)
}
