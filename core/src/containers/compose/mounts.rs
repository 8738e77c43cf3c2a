//! What is mounted in the container of a service: `volumes`, `configs` and `secrets`.

use alloc::format;
use alloc::string::String;

use super::interpolation::Text;
use super::service::{Service, Written};
use crate::containers::files::Files;
use crate::containers::mounts::{Mount, Mounts, Source};
use crate::rules::configuration::ConfigFinding;

pub(super) fn of(service: &Service, files: &Files<'_>) -> Result<Mounts, ConfigFinding> {
    let mut mounts = Mounts::default();
    mounts.has_others = service.last("volumes_from").is_some();
    // Swarm puts the containers on several machines, each with volumes of its own.
    let is_in_swarm = service.merged("deploy").iter().any(|deploy| {
        deploy.yaml.get("placement").is_some() || deploy.yaml.text_at(&["mode"]) == Some("global")
    });
    for volume in service.items("volumes") {
        let (source, target) = source_and_target(&volume, files)?;
        let mut mount = mount_of(&volume, source.known());
        if is_in_swarm {
            mount.storage = None;
        }
        add(&mut mounts, &target, mount);
    }
    let files_of_project = ["configs", "secrets"].map(|key| service.items(key));
    for file in files_of_project.iter().flatten() {
        if let Some(target) = file.get("target") {
            add(&mut mounts, &target.text(files)?, Mount::default());
        }
    }
    Ok(mounts)
}

fn add(mounts: &mut Mounts, target: &Text, mount: Mount) {
    match target.known() {
        Some(target) => mounts.add(target, mount),
        None => mounts.has_others = true,
    }
}

/// A source is a path beside the compose file, one on the machine of the containers, or the name of a
/// volume. A volume without a name belongs to one container.
fn mount_of(volume: &Written, source: Option<&str>) -> Mount {
    if volume.yaml.text_at(&["type"]) == Some("tmpfs") {
        return Mount::default();
    }
    let mut mount = Mount {
        lasts: true,
        ..Mount::default()
    };
    // `docker compose config` makes the relative paths absolute.
    let is_piped = (volume.yaml.place.in_file()).is_some_and(|line| &*line.path == "-");
    match source {
        None => {}
        Some("") => mount.is_volume_of_docker = true,
        Some(path) if path.starts_with('.') || (is_piped && path.starts_with('/')) => {
            let path = volume.scope.resolve(path);
            mount.storage = Some(path.clone());
            mount.source = Source::Path(path);
        }
        Some(path) if path.contains(['/', '\\']) => mount.storage = Some(String::from(path)),
        Some(name) => {
            let below = volume.yaml.text_at(&["volume", "subpath"]);
            mount.is_volume_of_docker = below.is_none();
            let below = below.unwrap_or_default();
            mount.storage = (!below.contains('$')).then(|| format!("volume:{name}/{below}"));
        }
    }
    mount
}

/// Reads `[SOURCE:]TARGET[:MODE]`, or the long form.
fn source_and_target(volume: &Written, files: &Files<'_>) -> Result<(Text, Text), ConfigFinding> {
    if let Some(target) = volume.get("target") {
        let source = volume.get("source").map(|source| source.text(files));
        return Ok((source.transpose()?.unwrap_or_default(), target.text(files)?));
    }
    let short = volume.text(files)?;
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
