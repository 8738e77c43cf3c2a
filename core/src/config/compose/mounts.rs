//! What is mounted in the container of a service: `volumes`, `configs` and `secrets`.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::files::{Files, resolve};
use super::interpolation::Text;
use super::service::{Service, Written};
use crate::filesystem::clean;
use crate::rules::configuration::ConfigFinding;

struct Mount {
    /// The path beside the compose file, if that is what is mounted.
    source: Option<String>,
    /// False for a `tmpfs`, a config and a secret.
    lasts: bool,
}

/// The mounts of a container.
pub(super) struct Mounts {
    /// The mounts by their paths in the container.
    by_target: BTreeMap<String, Mount>,
    /// False if there may be more.
    is_complete: bool,
}

impl Mounts {
    pub(super) fn of(service: &Service, files: &Files<'_>) -> Result<Self, ConfigFinding> {
        let mut mounts = Self {
            by_target: BTreeMap::new(),
            is_complete: service.last("volumes_from").is_none(),
        };
        for volume in service.items("volumes") {
            let (source, target) = source_and_target(&volume, files)?;
            // Another source is the name of a volume, or a path on the machine of the containers.
            let source = source.known().filter(|source| source.starts_with('.'));
            let mount = Mount {
                source: source.map(|source| volume.scope.resolve(source)),
                lasts: volume.yaml.get("type").and_then(|kind| kind.text()) != Some("tmpfs"),
            };
            mounts.add(&target, mount);
        }
        let files_of_project = ["configs", "secrets"].map(|key| service.items(key));
        for file in files_of_project.iter().flatten() {
            if let Some(target) = file.get("target") {
                let (source, lasts) = (None, false);
                mounts.add(&target.text(files)?, Mount { source, lasts });
            }
        }
        Ok(mounts)
    }

    fn add(&mut self, target: &Text, mount: Mount) {
        match target.known() {
            Some(target) => drop(self.by_target.insert(clean(target), mount)),
            None => self.is_complete = false,
        }
    }

    pub(super) fn targets(&self) -> Vec<String> {
        self.by_target.keys().cloned().collect()
    }

    /// Returns the paths whose content outlasts the container, if they are all known.
    pub(super) fn volumes(&self) -> Option<Vec<String>> {
        let lasting = self.by_target.iter().filter(|(_, mount)| mount.lasts);
        let targets = lasting.map(|(target, _)| target.clone());
        self.is_complete.then(|| targets.collect())
    }

    /// Returns the path beside the compose file of a file in the container. Of several mounts, the
    /// innermost one counts.
    pub(super) fn source_of(&self, path: &str) -> Option<String> {
        let (below, mount) = self.by_target.iter().rev().find_map(|(target, mount)| {
            let below = path.strip_prefix(target.as_str())?;
            (below.is_empty() || below.starts_with('/')).then_some((below, mount))
        })?;
        Some(resolve(
            mount.source.as_ref()?,
            below.trim_start_matches('/'),
        ))
    }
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
