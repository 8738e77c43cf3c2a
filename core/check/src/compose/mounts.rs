//! Reads the mounts of a service from `volumes`, `tmpfs`, `configs` and `secrets`.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::Diagnostic;

use super::service::{ScopedValue, Service};
use crate::container::files::{FileCache, resolve};
use crate::container::mounts::{Mount, MountSource, Mounts, VolumeKind};
use crate::container::text::PartialText;
use crate::container::volume::{Location, Volume};
use crate::deployment::fields::field_needs;

/// Adds the mounts of a service, with a "not checked" note for each unknown path.
pub(super) fn add_all(
    service: &Service,
    files: &FileCache<'_>,
    mounts: &mut Mounts,
    not_checked_notes: &mut Vec<Diagnostic>,
) -> Result<(), Diagnostic> {
    mounts.may_be_incomplete = service.last("volumes_from").is_some();
    // Swarm puts the containers on several machines, each with volumes of its own.
    let mode = service.last_at(&["deploy", "mode"]);
    // `docker compose config --format json` prints an empty `placement` for every `deploy`.
    let placement = service.last_at(&["deploy", "placement"]);
    let is_in_swarm = placement.is_some_and(|rules| rules.yaml.pairs().next().is_some())
        || mode.is_some_and(|mode| mode.yaml.text() == Some("global"));
    let mut add = |target: &PartialText, source: &PartialText, mount: Mount| {
        let needed = target.missing_variable("volumes");
        if let Some(name) = needed.or_else(|| source.missing_variable("volumes")) {
            let not_checked = field_needs(StaticText("volumes"), &name);
            not_checked_notes.push(not_checked.at(&mount.place));
        }
        match target.known() {
            Some(target) => mounts.add(target, mount),
            None => mounts.may_be_incomplete = true,
        }
    };
    for volume in service.items("volumes") {
        let (source, target) = source_and_target(&volume, files)?;
        let mut mount = mount_for_source(&volume, source.known());
        mount.is_read_only = is_read_only(&volume, files);
        if mount.is_persistent && source.known().is_none() {
            let written = volume.get("source").unwrap_or_else(|| volume.clone());
            let written = written.yaml.text().unwrap_or_default();
            let name = written.rsplit_once(":/").map_or(written, |(name, _)| name);
            mount.location = Some(Location::new(Volume::Described(name.into()), ""));
        }
        if is_in_swarm {
            mount.storage_id = None;
        }
        add(&target, &source, mount);
    }
    for item in service.items("tmpfs") {
        let text = item.text(files)?;
        let target = text.derive(text.text.split(':').next().unwrap_or_default());
        add(
            &target,
            &target,
            Mount::new(&item.yaml.place, VolumeKind::EmptyDir),
        );
    }
    for (key, folder) in [("configs", "/"), ("secrets", "/run/secrets")] {
        for file in service.items(key) {
            let name = file.get("target").or_else(|| file.get("source"));
            let name = name.as_ref().unwrap_or(&file).text(files)?;
            let target = name.derive(&resolve(folder, &name.text));
            add(
                &target,
                &target,
                Mount::new(&file.yaml.place, VolumeKind::ConfigFiles),
            );
        }
    }
    Ok(())
}

/// Returns the known sources in a service's `volumes`, which include the named volumes.
pub(super) fn volume_names(service: &Service, files: &FileCache<'_>) -> Vec<String> {
    let name = |volume: &ScopedValue| {
        let (source, _) = source_and_target(volume, files).ok()?;
        source.known().map(String::from)
    };
    service.items("volumes").iter().filter_map(name).collect()
}

/// Returns the source of the mount at a path.
pub(super) fn volume_at(service: &Service, path: &str, files: &FileCache<'_>) -> Option<String> {
    service.items("volumes").iter().rev().find_map(|volume| {
        let (source, target) = source_and_target(volume, files).ok()?;
        source
            .known()
            .filter(|_| target.known() == Some(path))
            .map(String::from)
    })
}

/// Returns the named volumes that are mounted exactly once, and that have no option but `driver`.
pub(super) fn unshared_volumes(
    services: &[&Service],
    definitions: &BTreeMap<&str, Vec<ScopedValue>>,
    files: &FileCache<'_>,
) -> BTreeSet<String> {
    let mut is_shared = BTreeMap::new();
    for name in services
        .iter()
        .flat_map(|service| volume_names(service, files))
    {
        is_shared
            .entry(name)
            .and_modify(|shared| *shared = true)
            .or_insert(false);
    }
    let is_plain = |name: &str| {
        let is_bare =
            |definition: &ScopedValue| definition.yaml.pairs().all(|(key, _)| key == "driver");
        definitions
            .get(name)
            .is_some_and(|all| all.iter().all(is_bare))
    };
    let borrows_volumes = services
        .iter()
        .any(|service| service.last("volumes_from").is_some());
    is_shared.retain(|name, shared| !*shared && !borrows_volumes && is_plain(name));
    is_shared.into_keys().collect()
}

fn is_read_only(volume: &ScopedValue, files: &FileCache<'_>) -> bool {
    if let Some(switch) = volume.get("read_only") {
        return switch.boolean(files) == Some(true);
    }
    let short = volume.yaml.text().unwrap_or_default();
    let modes = short.rsplit_once(':').map_or("", |(_, modes)| modes);
    modes.split(',').any(|mode| mode == "ro")
}

/// Creates the mount for a source: a path relative to the compose file, a path on the host, or a
/// volume name. An empty source is an anonymous volume, which belongs to one container.
fn mount_for_source(volume: &ScopedValue, source: Option<&str>) -> Mount {
    let place = &volume.yaml.place;
    if volume.yaml.text_at(&["type"]) == Some("tmpfs") {
        return Mount::new(place, VolumeKind::EmptyDir);
    }
    let mut mount = Mount::new(place, VolumeKind::Unknown);
    mount.is_persistent = true;
    // `docker compose config` makes the relative paths absolute.
    let is_piped = place.in_file().is_some_and(|line| &*line.path == "-");
    match source {
        None => {}
        Some("") => {
            mount.kind = VolumeKind::DockerVolume;
            mount.starts_empty = true;
        }
        Some(path) if path.starts_with('.') || (is_piped && path.starts_with('/')) => {
            let is_relative = path.starts_with('.');
            let path = volume.scope.resolve(path);
            let base = if is_relative {
                Volume::BesideFiles
            } else {
                Volume::Machine
            };
            mount.location = Some(Location::new(base, &path));
            mount.kind = VolumeKind::HostDirectory;
            mount.storage_id = Some(path.clone());
            mount.source = MountSource::Path(path);
        }
        Some(path) if path.contains(['/', '\\']) => {
            mount.kind = VolumeKind::HostDirectory;
            mount.storage_id = Some(String::from(path));
            mount.location = Some(Location::new(Volume::Machine, path));
        }
        Some(name) => {
            let sub_path = volume.yaml.text_at(&["volume", "subpath"]);
            if sub_path.is_none() {
                mount.kind = VolumeKind::DockerVolume;
            }
            let sub_path = sub_path.unwrap_or_default();
            mount.location = Some(Location::new(Volume::OfProject(name.into()), sub_path));
            mount.storage_id =
                (!sub_path.contains('$')).then(|| format!("volume:{name}/{sub_path}"));
        }
    }
    mount
}

/// Reads `[SOURCE:]TARGET[:MODE]`, or the long form.
fn source_and_target(
    volume: &ScopedValue,
    files: &FileCache<'_>,
) -> Result<(PartialText, PartialText), Diagnostic> {
    if let Some(target) = volume.get("target") {
        let source = volume.get("source").map(|source| source.text(files));
        return Ok((source.transpose()?.unwrap_or_default(), target.text(files)?));
    }
    // Treat `$PWD` as the folder of the compose file, where Compose usually runs.
    let raw = volume.yaml.text().unwrap_or_default();
    let sub_path = raw.strip_prefix("$PWD/").or(raw.strip_prefix("${PWD}/"));
    let relative = sub_path.map(|sub_path| volume.yaml.with_plain_text(&format!("./{sub_path}")));
    let short = volume
        .scope
        .with(relative.as_ref().unwrap_or(&volume.yaml))
        .text(files)?;
    // Split from the right, since a Windows source contains a colon. A mode has no slash.
    let without_mode = match short.text.rsplit_once(':') {
        Some((before, mode)) if mode.chars().all(is_mode_char) => before,
        _ => short.text.as_str(),
    };
    let (source, target) = without_mode.rsplit_once(':').unwrap_or(("", without_mode));
    Ok((short.derive(source), short.derive(target)))
}

const fn is_mode_char(character: char) -> bool {
    character.is_ascii_alphabetic() || character == ','
}

/// Returns the paths of a service's bind mounts, as far as they can be read.
pub(super) fn host_paths(service: &Service, files: &mut FileCache<'_>) -> Vec<String> {
    let mut mounts = Mounts::default();
    add_all(service, files, &mut mounts, &mut Vec::new()).ok();
    let path = |(_, mount): (_, &Mount)| match &mount.source {
        MountSource::Path(path) => Some(path.clone()),
        MountSource::Unknown | MountSource::Embedded(_) => None,
    };
    mounts.all().filter_map(path).collect()
}
