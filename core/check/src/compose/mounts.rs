//! What is mounted in the container of a service: `volumes`, `configs` and `secrets`.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use super::service::{ScopedValue, Service};
use crate::container::files::{FileCache, resolve};
use crate::container::mounts::{Backing, Mount, MountSource, Mounts};
use crate::container::text::Text;
use crate::deployment::fields::field_needs;
use crate::rule::Words;

/// Adds the mounts of a service, and a gap for each whose paths are not known.
pub(super) fn add_all(
    service: &Service,
    files: &FileCache<'_>,
    mounts: &mut Mounts,
    gaps: &mut Vec<ConfigFinding>,
) -> Result<(), ConfigFinding> {
    mounts.has_others = service.last("volumes_from").is_some();
    // Swarm puts the containers on several machines, each with volumes of its own.
    let mode = service.last_at(&["deploy", "mode"]);
    // `docker compose config --format json` prints an empty `placement` for every `deploy`.
    let placement = service.last_at(&["deploy", "placement"]);
    let is_in_swarm = placement.is_some_and(|rules| rules.yaml.pairs().next().is_some())
        || mode.is_some_and(|mode| mode.yaml.text() == Some("global"));
    let mut add = |target: &Text, source: &Text, mount: Mount| {
        let needed = target.needed_variable("volumes");
        if let Some(name) = needed.or_else(|| source.needed_variable("volumes")) {
            let gap = field_needs(Words("volumes"), &name);
            gaps.push(ConfigFinding::new(&mount.place, gap));
        }
        match target.known() {
            Some(target) => mounts.add(target, mount),
            None => mounts.has_others = true,
        }
    };
    for volume in service.items("volumes") {
        let (source, target) = source_and_target(&volume, files)?;
        let mut mount = mount_of(&volume, source.known());
        mount.is_read_only = is_read_only(&volume, files);
        if is_in_swarm {
            mount.storage = None;
        }
        add(&target, &source, mount);
    }
    for item in service.items("tmpfs") {
        let text = item.text(files)?;
        let target = text.part(text.text.split(':').next().unwrap_or_default());
        add(
            &target,
            &target,
            Mount::at(&item.yaml.place, Backing::Empty),
        );
    }
    for (key, folder) in [("configs", "/"), ("secrets", "/run/secrets")] {
        for file in service.items(key) {
            let name = file.get("target").or_else(|| file.get("source"));
            let name = name.as_ref().unwrap_or(&file).text(files)?;
            let target = name.part(&resolve(folder, &name.text));
            add(&target, &target, Mount::at(&file.yaml.place, Backing::Keys));
        }
    }
    Ok(())
}

/// Returns the names of the volumes of Docker that a service mounts.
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

/// Returns the volumes without a definition of their own that exactly one service mounts.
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
        let is_bare = |own: &ScopedValue| own.yaml.pairs().all(|(key, _)| key == "driver");
        definitions
            .get(name)
            .is_some_and(|all| all.iter().all(is_bare))
    };
    is_shared.retain(|name, shared| !*shared && is_plain(name));
    is_shared.into_keys().collect()
}

fn is_read_only(volume: &ScopedValue, files: &FileCache<'_>) -> bool {
    if let Some(switch) = volume.get("read_only") {
        return switch.switch(files) == Some(true);
    }
    let short = volume.yaml.text().unwrap_or_default();
    let modes = short.rsplit_once(':').map_or("", |(_, modes)| modes);
    modes.split(',').any(|mode| mode == "ro")
}

/// A source is a path beside the compose file, one on the machine of the containers, or the name of a
/// volume. A volume without a name belongs to one container.
fn mount_of(volume: &ScopedValue, source: Option<&str>) -> Mount {
    let place = &volume.yaml.place;
    if volume.yaml.text_at(&["type"]) == Some("tmpfs") {
        return Mount::at(place, Backing::Empty);
    }
    let mut mount = Mount::at(place, Backing::NotKnown);
    mount.lasts = true;
    // `docker compose config` makes the relative paths absolute.
    let is_piped = place.in_file().is_some_and(|line| &*line.path == "-");
    match source {
        None => {}
        Some("") => mount.backing = Backing::DockerVolume,
        Some(path) if path.starts_with('.') || (is_piped && path.starts_with('/')) => {
            let path = volume.scope.resolve(path);
            mount.backing = Backing::HostDirectory;
            mount.storage = Some(path.clone());
            mount.source = MountSource::Path(path);
        }
        Some(path) if path.contains(['/', '\\']) => {
            mount.backing = Backing::HostDirectory;
            mount.storage = Some(String::from(path));
        }
        Some(name) => {
            let below = volume.yaml.text_at(&["volume", "subpath"]);
            if below.is_none() {
                mount.backing = Backing::DockerVolume;
            }
            let below = below.unwrap_or_default();
            mount.storage = (!below.contains('$')).then(|| format!("volume:{name}/{below}"));
        }
    }
    mount
}

/// Reads `[SOURCE:]TARGET[:MODE]`, or the long form.
fn source_and_target(
    volume: &ScopedValue,
    files: &FileCache<'_>,
) -> Result<(Text, Text), ConfigFinding> {
    if let Some(target) = volume.get("target") {
        let source = volume.get("source").map(|source| source.text(files));
        return Ok((source.transpose()?.unwrap_or_default(), target.text(files)?));
    }
    // Compose usually runs in the folder of its file, whichever one the check runs in.
    let written = volume.yaml.text().unwrap_or_default();
    let below = written
        .strip_prefix("$PWD/")
        .or(written.strip_prefix("${PWD}/"));
    let relative = below.map(|below| volume.yaml.with_plain_text(&format!("./{below}")));
    let short = volume
        .scope
        .with(relative.as_ref().unwrap_or(&volume.yaml))
        .text(files)?;
    // The source may have the colon of a drive of Windows, and a mode has no slash.
    let without_mode = match short.text.rsplit_once(':') {
        Some((before, mode)) if mode.chars().all(is_of_mode) => before,
        _ => short.text.as_str(),
    };
    let (source, target) = without_mode.rsplit_once(':').unwrap_or(("", without_mode));
    Ok((short.part(source), short.part(target)))
}

const fn is_of_mode(character: char) -> bool {
    character.is_ascii_alphabetic() || character == ','
}
