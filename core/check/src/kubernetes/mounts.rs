//! Resolves the `volumeMounts` of a container against the volumes and PVC templates of its pod.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::filesystem::{clean, join};

use super::init_containers::InitEffects;
use super::objects::ObjectKind;
use super::variables::{Environment, PodContext, config_reference, data_entries};
use crate::container::mounts::{Mount, MountSource, MountedText, Mounts, VolumeKind};
use crate::container::text::PartialText;
use crate::container::volume::{Location, Volume};
use crate::container::yaml::Yaml;
use crate::deployment::fields::field_not_checked;

declare_rules! {
    fn volume_missing(name: &str) {
        name: "kubernetes/volume-missing",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses this mount, since the pod lacks the volume {name}.",
        help: "Correct the name, or add the volume.",
    }
}

/// The volume types whose content is deleted with the pod.
const EPHEMERAL: [&str; 6] = [
    "emptyDir",
    "ephemeral",
    "configMap",
    "secret",
    "projected",
    "downwardAPI",
];

pub(super) fn read(
    container: &Yaml,
    environment: &mut Environment,
    context: PodContext<'_>,
) -> Result<Mounts, Diagnostic> {
    let mut mounts = Mounts::default();
    let filled = volumes_filled_by_others(container, context)?;
    for item in container.items_at(&["volumeMounts"]) {
        let sub_path = match item.at(&["subPathExpr"]) {
            Some(expression) => environment.expand(expression, context.budget)?,
            None => PartialText::new(item.text_at(&["subPath"]).unwrap_or_default()),
        };
        let name = item.text_at(&["name"]).unwrap_or_default();
        let Some(mut mount) = resolve_volume(name, &item.place, environment, context)? else {
            mounts.may_be_incomplete = true;
            let error = volume_missing(name).at(&item.place);
            environment.findings.push(error);
            continue;
        };
        mount.starts_empty = mount.kind == VolumeKind::EmptyDir && !filled.contains(name);
        mount.is_read_only |= item.at(&["readOnly"]).is_some_and(Yaml::is_on);
        if let Some((target, sub_path)) = item.text_at(&["mountPath"]).zip(sub_path.known()) {
            mounts.add(target, apply_sub_path(mount, sub_path));
        } else {
            mounts.may_be_incomplete = true;
            let not_checked = field_not_checked("volumeMounts");
            environment.findings.push(not_checked.at(&item.place));
        }
    }
    Ok(mounts)
}

/// Returns the volumes in which the other containers of the pod may create files.
fn volumes_filled_by_others<'a>(
    container: &Yaml,
    context: PodContext<'a>,
) -> Result<BTreeSet<&'a str>, Diagnostic> {
    let spec = context.pod.workload.spec;
    let mut names = BTreeSet::new();
    if container.items_at(&["volumeMounts"]).is_empty() || spec.items_at(&["volumes"]).is_empty() {
        return Ok(names);
    }
    let all = spec
        .items_at(&["initContainers"])
        .iter()
        .chain(spec.items_at(&["containers"]));
    for other in all.filter(|other| !core::ptr::eq(*other, container)) {
        let items = other.items_at(&["volumeMounts"]);
        context.budget.charge(items.len(), &other.place)?;
        if !items.is_empty() && !InitEffects::default().add(other) {
            let writable = items
                .iter()
                .filter(|item| !item.at(&["readOnly"]).is_some_and(Yaml::is_on));
            names.extend(writable.filter_map(|item| item.text_at(&["name"])));
        }
    }
    Ok(names)
}

/// Applies `subPath`.
fn apply_sub_path(mut mount: Mount, sub_path: &str) -> Mount {
    if sub_path.is_empty() {
        return mount;
    }
    mount.is_sub_path = true;
    let sub_path = clean(sub_path);
    mount.storage_id = mount.storage_id.map(|storage| join(&storage, &sub_path));
    mount.location = mount.location.map(|location| location.join(&sub_path));
    if let MountSource::Embedded(texts) = &mut mount.source {
        mount.source = match texts.remove(&sub_path) {
            Some(text) => MountSource::Embedded([(String::new(), text)].into()),
            None => MountSource::Unknown,
        };
    }
    mount
}

/// Returns the mount for a volume name, or `None` if the pod has no such volume. A PVC template
/// takes precedence over a volume of the same name.
fn resolve_volume(
    name: &str,
    place: &Place,
    environment: &mut Environment,
    context: PodContext<'_>,
) -> Result<Option<Mount>, Diagnostic> {
    let workload = context.pod.workload;
    let machine = context.pod.machine();
    let claims = workload
        .object
        .yaml
        .items_at(&["spec", "volumeClaimTemplates"]);
    let volumes = workload.spec.items_at(&["volumes"]);
    let searched = claims.len().saturating_add(volumes.len());
    context.budget.charge(searched, &workload.spec.place)?;
    let mut mount = Mount {
        storage_id: Some(format!("pod:{machine}/{name}")),
        is_persistent: true,
        ..Mount::new(place, VolumeKind::Pvc)
    };
    if claims
        .iter()
        .any(|claim| claim.text_at(&["metadata", "name"]) == Some(name))
    {
        let claim = format!("{name}-{}", context.pod.display_name());
        mount.location = Some(locate_claim(claim, context));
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
    mount.is_persistent = !volume.pairs().all(is_ephemeral);
    mount.location = mount.is_persistent.then(|| locate(volume, context));
    apply_volume_type(volume, &mut mount, environment, context);
    let projected = volume.items_at(&["projected", "sources"]).iter();
    let sources = projected.chain([volume]);
    let mut sources =
        sources.filter_map(|source| config_reference(source, ["configMap", "secret"]));
    let mut texts = BTreeMap::new();
    let mut is_known = sources.clone().next().is_some();
    for (kind, source) in sources.by_ref() {
        let modes = volume.get("projected").unwrap_or(source);
        is_known &= add_embedded_files(
            kind,
            source,
            may_execute(modes, source),
            environment,
            context,
            &mut texts,
        )?;
    }
    if is_known {
        mount.source = MountSource::Embedded(texts);
    }
    Ok(Some(mount))
}

fn locate_claim(name: String, context: PodContext<'_>) -> Location {
    let namespace = context.pod.workload.object.namespace.clone();
    Location::new(Volume::Claim { namespace, name }, "")
}

/// Locates a persistent volume that a pod defines itself.
fn locate(volume: &Yaml, context: PodContext<'_>) -> Location {
    let pod = context.pod.display_name();
    let text = |kind, key| volume.text_at(&[kind, key]);
    if let Some(claim) = text("persistentVolumeClaim", "claimName") {
        locate_claim(claim.into(), context)
    } else if let Some((server, path)) = text("nfs", "server").zip(text("nfs", "path")) {
        Location::new(Volume::Server(server.into()), path)
    } else if let Some(path) = text("hostPath", "path") {
        Location::new(Volume::Machine, path)
    } else {
        let name = volume.text_at(&["name"]).unwrap_or_default();
        Location::new(Volume::Described(format!("{name} of {pod}")), "")
    }
}

/// Returns whether a file of a volume may be executable. Without a mode, each has 0644.
fn may_execute(volume: &Yaml, source: &Yaml) -> bool {
    let mut items = source.items_at(&["items"]).iter();
    let mode = volume.text_at(&["defaultMode"]);
    !matches!(mode, None | Some("420" | "0644" | "0o644"))
        || items.any(|item| item.get("mode").is_some())
}

/// Sets the properties of `mount` that depend on the volume type.
fn apply_volume_type(
    volume: &Yaml,
    mount: &mut Mount,
    environment: &mut Environment,
    context: PodContext<'_>,
) {
    let workload = context.pod.workload;
    let Some((kind, source)) = volume.pairs().find(|(key, _)| *key != "name") else {
        mount.kind = VolumeKind::EmptyDir;
        return;
    };
    let text = |key| source.text_at(&[key]).unwrap_or_default();
    mount.is_read_only = source.at(&["readOnly"]).is_some_and(Yaml::is_on);
    mount.kind = match kind {
        "emptyDir" => VolumeKind::EmptyDir,
        "configMap" | "secret" | "projected" | "downwardAPI" => {
            mount.is_read_only = true;
            VolumeKind::ConfigFiles
        }
        "ephemeral" => VolumeKind::Pvc,
        "persistentVolumeClaim" => {
            let claim = text("claimName");
            mount.storage_id = Some(format!("claim:{}/{claim}", workload.namespace));
            environment.require(ObjectKind::Pvc, claim, source, context);
            VolumeKind::Pvc
        }
        "nfs" => {
            mount.storage_id = Some(format!("nfs:{}/{}", text("server"), text("path")));
            VolumeKind::Unknown
        }
        "hostPath" => {
            // Two replicas on the same Kubernetes node would share the directory.
            if workload.replicas > Some(1) {
                let not_checked = field_not_checked(kind);
                environment.findings.push(not_checked.at(&source.place));
            }
            VolumeKind::HostDirectory
        }
        _ => VolumeKind::Unknown,
    };
}

/// Adds the files of a `ConfigMap` or a `Secret`, and returns whether it is among the manifests.
fn add_embedded_files(
    kind: ObjectKind,
    source: &Yaml,
    is_executable: bool,
    environment: &mut Environment,
    context: PodContext<'_>,
    files: &mut BTreeMap<String, MountedText>,
) -> Result<bool, Diagnostic> {
    let name = source
        .text_at(&["name"])
        .or(source.text_at(&["secretName"]));
    let Some(object) = environment.require(kind, name.unwrap_or_default(), source, context) else {
        return Ok(false);
    };
    context.budget.charge(object.yaml.bytes(), &source.place)?;
    context.budget.charge(source.bytes(), &source.place)?;
    let items = source.items_at(&["items"]).iter();
    let paths = items.filter_map(|item| item.text_at(&["key"]).zip(item.text_at(&["path"])));
    let paths: BTreeMap<&str, &str> = paths.collect();
    for entry in data_entries(object) {
        let path = match paths.get(entry.key) {
            Some(path) => path,
            None if paths.is_empty() => entry.key,
            None => continue,
        };
        // A finding must not show a line of a Secret, so point at the line that refers to it.
        let (place, first_line) = match kind {
            ObjectKind::Secret => (source.place.clone(), None),
            _ if entry.is_encoded => (entry.yaml.place.clone(), None),
            _ => (entry.yaml.place.clone(), entry.yaml.first_line),
        };
        // Binary content, such as a keystore, becomes empty text. No rule reads it.
        let text = Rc::new(entry.text().unwrap_or_default());
        let mounted = MountedText {
            text,
            place,
            first_line,
            is_executable,
        };
        files.insert(clean(path), mounted);
    }
    Ok(true)
}
