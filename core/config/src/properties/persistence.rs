//! Checks that a node's log directories are persistent: not in a temporary directory, and in a
//! container, on a volume.
//!
//! An image's `VOLUME` instruction mounts an anonymous volume at its path. That *hides* the same
//! path in any volume that the user mounts on a parent directory.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::filesystem::{components, is_below, join};

use super::findings::NodeFindings;
use super::keys;
use super::node_environment::{ContainerDetails, NodeEnvironment, Runner};
use super::server_properties::ServerProperties;
use super::storage::{NamedPath, Storage};
use crate::image_table::image::Image;
use crate::image_table::traits::DATA;
use crate::rule::StaticText;

declare_rules! {
    fn nothing_mounted(path: &str, data: &str) {
        name: "deployment/nothing-mounted",
        code: NoVolume,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "{path} is not on a volume, so its data is lost with the container.",
        help: "For a new node, mount a volume at {data}.",
    }

    fn no_volume(path: &str, data: &str, setting: &str) {
        name: "deployment/no-volume",
        code: NoVolume,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "{path} is not on a volume, so its data is lost with the container.",
        help: "For a new node, mount a volume at {data}, and set {setting}.",
    }

    fn volume_unused(volume: &str, path: &str, setting: &str) {
        name: "deployment/volume-unused",
        code: NoVolume,
        format: Silent,
        check: Defect,
        doctor: Note,
        message: "the volume at {volume} stays empty: Kafka writes to {path}, whose data is lost \
                  with the container.",
        help: "Set {setting}. If the node has data, stop it and copy {path} there first.",
    }

    fn volume_elsewhere(volume: &str, path: &str, data: &str, setting: &str) {
        name: "deployment/volume-elsewhere",
        code: NoVolume,
        format: Silent,
        check: Defect,
        doctor: Note,
        message: "the volume at {volume} stays empty: Kafka writes to {path}, whose data is lost \
                  with the container.",
        help: "Mount a new volume at {data}, and set {setting}. If the node has data, stop it and \
            copy {path} there first.",
    }

    fn directory_unused(volume: &str, path: &str, setting: &str) {
        name: "deployment/directory-unused",
        code: NoVolume,
        format: Silent,
        check: Defect,
        doctor: Note,
        message: "the volume at {volume} stays empty: Kafka writes to {path}, whose data is lost \
                  with the container.",
        help: "Make the mounted directory writable by the image's user, and set {setting}. If \
               the node has data, stop it and copy {path} there first.",
    }

    fn volume_of_root(volume: &str, data: &str, setting: &str) {
        name: "deployment/volume-of-root",
        code: VolumeOfRoot,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the image lacks {volume}, so a new volume there belongs to root, and the node \
            cannot write to it.",
        help: "For a new node, mount a volume at {data}, and set {setting}.",
    }

    fn new_volume_of_root(volume: &str, data: &str, setting: &str) {
        name: "deployment/new-volume-of-root",
        code: VolumeOfRoot,
        format: Silent,
        check: Defect,
        doctor: Note,
        message: "the image lacks {volume}, so the new volume there belongs to root, and the node \
            cannot write to it. No other service mounts it.",
        help: "For a new node, mount the volume at {data}, and set {setting}.",
    }

    fn partly_on_volume(path: &str, kept: &str, target: &str) {
        name: "deployment/partly-on-volume",
        code: NoVolume,
        format: Silent,
        check: Defect,
        doctor: Note,
        message: "{path} is not on a volume, but {kept} is. A new container has only a part of the \
                  node's data.",
        help: "Keep that volume, and mount another one at {target}. If the node has data, stop it \
               and copy {path} there first.",
    }

    fn owner_not_known() {
        name: "deployment/owner-not-known",
        code: NotChecked,
        check: Note,
        message: "not checked: whether anything makes the image's user the owner of that volume.",
        advice: "Verify that the image's user owns the volume before the node starts.",
    }

    fn no_persistent_volume(path: &str, source: StaticText, target: &str) {
        name: "deployment/no-persistent-volume",
        code: NoVolume,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "{path} is not on a persistent volume, so its data is lost with the pod.",
        help: "For a new node, mount {source} at {target} with a subPath. The pod needs an \
            fsGroup to write there.",
    }

    fn persistent_volume_unused(volume: &str, path: &str, setting: &str) {
        name: "deployment/persistent-volume-unused",
        code: NoVolume,
        format: Silent,
        check: Defect,
        doctor: Note,
        message: "the volume at {volume} stays empty: Kafka writes to {path}, whose data is lost \
                  with the pod.",
        help: "For a new node, set {setting}. The pod needs an fsGroup to write there.",
    }

    /// The mount point of the image's `VOLUME` stays in the enclosing volume, where it would stop a
    /// broker. The help therefore names a new volume.
    fn volume_hidden(volume: &str, path: &str, inner: &str) {
        name: "deployment/volume-hidden",
        code: VolumeHidden,
        check: Error,
        message: "the image's VOLUME {inner} hides the volume at {volume}, so the data in {path} \
                  is lost with the container.",
        help: "Mount a new volume at {inner}. If the node has data, stop it and copy the content \
            of {inner} there first.",
    }

    fn persistent_volume_hidden(volume: &str, path: &str, inner: &str, below: &str) {
        name: "deployment/persistent-volume-hidden",
        code: VolumeHidden,
        check: Error,
        message: "the image's VOLUME {inner} hides the volume at {volume}, so the data in {path} \
                  is lost with the container.",
        help: "Mount the volume at {inner}, with {below} at the end of its subPath. If the node \
               has data, copy it out before the container stops.",
    }

    fn shared_volume_hidden(volume: &str, path: &str, inner: &str, below: &str, kept: &str) {
        name: "deployment/shared-volume-hidden",
        code: VolumeHidden,
        check: Error,
        message: "the image's VOLUME {inner} hides the volume at {volume}, so the data in {path} \
                  is lost with the container.",
        help: "Keep that mount, which {kept} needs. Mount the volume a second time at {inner}, \
               with {below} at the end of its subPath. If the node has data, copy it out before \
               the container stops.",
    }

    fn unused_and_hidden(volume: &str, path: &str, data: &str, setting: &str) {
        name: "deployment/unused-and-hidden",
        code: VolumeHidden,
        check: Error,
        message: "Kafka writes to {path}, whose data is lost with the container, and the image's \
                  VOLUME {data} hides that part of the volume at {volume}.",
        help: "Mount a new volume at {data}, and set {setting}. If the node has data, stop it and \
            copy {path} there first.",
    }

    fn image_volume_inside(inner: &str, path: &str, data: &str, setting: &str) {
        name: "deployment/image-volume-inside",
        code: VolumeHidden,
        check: Error,
        message: "the image's VOLUME {inner} is a subdirectory of the log directory {path}, \
                  which keeps a broker from starting.",
        help: "Mount a new volume at {data}, and set {setting}. If the node has data, first copy \
               everything except that subdirectory there.",
    }

    fn default_directory(path: &str) {
        name: "node/default-directory",
        code: TemporaryLogDirectory,
        format: Warn,
        check: Strict,
        doctor: Note,
        message: "log.dirs is not set, so the data goes to {path}, in a temporary directory that \
                  the system empties.",
        help: "Set log.dirs to a persistent path, and check the spelling of the key. If the node \
               has data, stop it and move {path} there first.",
    }

    fn temporary(key: &str, path: &str) {
        name: "node/temporary",
        code: TemporaryLogDirectory,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "{path} is in a temporary directory that the system empties.",
        help: "Set {key} to a persistent path. If the node has data, stop it and move {path} \
               there first.",
    }
}

/// Reports the first directory that is not persistent. `/tmp` is a problem only outside containers,
/// where the system cleans it.
pub(crate) fn review(
    file: &ServerProperties<'_>,
    storage: &Storage,
    node_environment: &NodeEnvironment,
    findings: &mut NodeFindings,
) {
    // Relative paths are skipped, because the working directory is unknown.
    let paths = || {
        storage
            .named_paths()
            .filter(|named| named.path.starts_with('/'))
    };
    let Some(volumes) = &node_environment.volumes else {
        if node_environment.container.is_none()
            && let Some(NamedPath { key, path }) = paths().find(|named| is_temporary(named.path))
        {
            let problem = if file.has(key) {
                temporary(key, path)
            } else {
                default_directory(path)
            };
            findings.add(file.finding(key, problem));
        }
        return;
    };
    let defaults = ContainerDetails::default();
    let details = node_environment.container.as_ref().unwrap_or(&defaults);
    let container = MountedContainer {
        details,
        volumes,
        storage,
    };
    // Each rule runs on all paths before the next rule, so that a note cannot mask an error.
    let first_finding = |rule: &dyn Fn(NamedPath<'_>) -> Option<Diagnostic>| {
        paths().find_map(|named| Some(file.finding(named.key, rule(named)?)))
    };
    if let Some(error) = first_finding(&|named| container.check_image_volumes(named)) {
        findings.add(error);
    } else if let Some(error) = first_finding(&|named| container.check_all_or_none(named)) {
        findings.add(error);
    } else if let Some(found) = first_finding(&|named| container.check_volume_owner(named)) {
        let unchecked = (!found.is_check_error()).then(|| owner_not_known().at(found.place()));
        findings.add(found);
        findings.extend(unchecked);
    } else {
        findings.extend(first_finding(&|named| container.check_has_volume(named)));
    }
}

/// A container whose mounts are all known.
struct MountedContainer<'a> {
    details: &'a ContainerDetails,
    /// The mount points of the persistent volumes.
    volumes: &'a [String],
    storage: &'a Storage,
}

impl MountedContainer<'_> {
    fn image_volumes(&self) -> &'static [&'static str] {
        self.details.traits.map_or(&[], |traits| traits.volumes)
    }

    /// Returns the recommended mount point: a new Docker volume there is writable and not hidden.
    fn data_path(&self) -> &'static str {
        self.details.traits.map_or(DATA, |traits| traits.data.path)
    }

    /// Returns the setting that puts a directory on a volume at [`Self::data_path`].
    fn recommended_setting(&self, key: &str) -> String {
        self.format_setting(
            key,
            self.details
                .traits
                .map_or(DATA, |traits| traits.log_directory),
        )
    }

    /// Formats `key=value` for a message, as an environment variable if a known image reads those.
    fn format_setting(&self, key: &str, value: &str) -> String {
        let prefix = match self
            .details
            .image
            .filter(|_| !self.details.ignores_variables)
        {
            None => return format!("{key}={value}"),
            Some(Image::Bitnami) => "KAFKA_CFG_",
            Some(_) => "KAFKA_",
        };
        // `log.dirs` takes precedence over `log.dir`.
        let key = if key == keys::LOG_DIR {
            keys::LOG_DIRS
        } else {
            key
        };
        format!("{prefix}{}={value}", key.to_uppercase().replace('.', "_"))
    }

    /// Returns the innermost mount that contains `path`, if that mount is persistent.
    fn persistent_volume_of(&self, path: &str) -> Option<&String> {
        let mounts = self.volumes.iter().chain(&self.details.ephemeral);
        let above = mounts.filter(|mount| is_below(path, mount));
        let innermost = above.max_by_key(|mount| components(mount).len());
        innermost.filter(|mount| self.volumes.contains(mount))
    }

    /// Returns a volume that looks intended for data, but contains none of the node's directories.
    fn unused_volume(&self) -> Option<&String> {
        let is_unused = |volume: &&String| {
            let mut paths = self.storage.named_paths();
            looks_like_data_volume(volume) && !paths.any(|named| is_below(named.path, volume))
        };
        let recommended = self
            .persistent_volume_of(self.data_path())
            .filter(is_unused);
        recommended.or_else(|| self.volumes.iter().find(is_unused))
    }

    /// Reports a `VOLUME` of the image that hides the user's volume, or lies inside a log
    /// directory.
    fn check_image_volumes(&self, NamedPath { key, path }: NamedPath<'_>) -> Option<Diagnostic> {
        let image_volumes = self.image_volumes();
        let has_pods = self.details.runner.has_pods();
        let Some(volume) = self.persistent_volume_of(path) else {
            let volume = self.unused_volume()?;
            let is_hidden =
                !has_pods && image_volumes.contains(&DATA) && is_direct_child(DATA, volume);
            let setting = self.recommended_setting(key);
            return is_hidden.then(|| unused_and_hidden(volume, path, DATA, &setting));
        };
        // `LogManager` treats every subdirectory of a log directory as a partition.
        if self.storage.is_broker
            && key != keys::METADATA_LOG_DIR
            && let Some(inner) = image_volumes
                .iter()
                .find(|inner| is_direct_child(inner, path))
        {
            let setting = self.format_setting(key, &join(self.data_path(), "node"));
            return Some(image_volume_inside(inner, path, self.data_path(), &setting));
        }
        let hides = |inner: &&&str| is_below(path, inner) && !is_below(volume, inner);
        let inner = image_volumes.iter().find(hides)?;
        if !has_pods {
            return Some(volume_hidden(volume, path, inner));
        }
        // Suggest a `subPath` that keeps the files where they already are if the runtime ignores
        // `VOLUME`. It also keeps `lost+found` out of the log directory.
        let below = components(inner).into_iter().skip(components(volume).len());
        let below = below.collect::<Vec<_>>().join("/");
        let needs_mount = |other: &&str| {
            self.persistent_volume_of(other) == Some(volume) && !is_below(other, inner)
        };
        let kept = self
            .storage
            .named_paths()
            .map(|named| named.path)
            .find(needs_mount);
        Some(match kept {
            Some(kept) => shared_volume_hidden(volume, path, inner, &below, kept),
            None => persistent_volume_hidden(volume, path, inner, &below),
        })
    }

    fn check_volume_owner(&self, NamedPath { key, path }: NamedPath<'_>) -> Option<Diagnostic> {
        let volume = self.persistent_volume_of(path)?;
        // Another container or an operator may change the owner of any other volume.
        let rule = if self.details.untouched_volumes.contains(volume) {
            new_volume_of_root
        } else {
            volume_of_root
        };
        self.is_unwritable(volume)
            .then(|| rule(volume, self.data_path(), &self.recommended_setting(key)))
    }

    /// Reports a directory with data that is not on a volume, although another one is. A node without
    /// any volume may be meant to be thrown away.
    fn check_all_or_none(&self, NamedPath { path, .. }: NamedPath<'_>) -> Option<Diagnostic> {
        let mut all = self.storage.named_paths();
        let has_data = self.storage.is_broker || path == self.storage.metadata_log_dir;
        let kept = all.find(|other| {
            other.path.starts_with('/') && self.persistent_volume_of(other.path).is_some()
        })?;
        let target = if is_below(path, DATA) { DATA } else { path };
        // If a volume stays empty, the cure is to use it.
        (has_data && self.persistent_volume_of(path).is_none() && self.unused_volume().is_none())
            .then(|| partly_on_volume(path, kept.path, target))
    }

    /// Returns whether the node cannot write to a new Docker volume. Docker makes root the owner if
    /// the mount point does not exist in the image.
    fn is_unwritable(&self, volume: &String) -> bool {
        let is_missing_in_image = match components(volume)[..] {
            ["tmp", _, ..] | ["data" | "kafka", ..] => true,
            ["var", "lib", "kafka"] | ["var", "lib", "kafka", "data"] => self.data_path() != DATA,
            ["var", "lib", name, ..] => name.starts_with("kafka"),
            ["bitnami", ..] => self.details.image != Some(Image::Bitnami),
            _ => false,
        };
        is_missing_in_image
            && self.details.image.is_some()
            && !self.details.runs_as_root
            && self.details.docker_volumes.contains(volume)
    }

    fn check_has_volume(&self, NamedPath { key, path }: NamedPath<'_>) -> Option<Diagnostic> {
        if self.persistent_volume_of(path).is_some() {
            return None;
        }
        let data = self.data_path();
        let recommended = self.recommended_setting(key);
        let Some(volume) = self.unused_volume() else {
            // A mount on a parent directory may be hidden, even in an image derived from a known
            // one.
            let target = if is_below(path, DATA) { DATA } else { path };
            let in_pod = |source| no_persistent_volume(path, StaticText(source), target);
            return Some(match self.details.runner {
                Runner::StatefulSet => in_pod("a volume from volumeClaimTemplates"),
                Runner::OtherWorkload => in_pod("a PersistentVolumeClaim"),
                Runner::Compose if is_below(path, data) => nothing_mounted(path, data),
                Runner::Compose => no_volume(path, data, &recommended),
            });
        };
        // Suggest a subdirectory: the root of a volume may hold `lost+found`, which stops a broker.
        let below = self.format_setting(key, &join(volume, "node"));
        let is_recommended_volume =
            is_below(data, volume) && (data != DATA || is_below(volume, data));
        Some(if self.details.runner.has_pods() {
            persistent_volume_unused(volume, path, &below)
        } else if !self.details.docker_volumes.contains(volume) {
            directory_unused(
                volume,
                path,
                if is_recommended_volume {
                    &recommended
                } else {
                    &below
                },
            )
        } else if is_recommended_volume {
            volume_unused(volume, path, &recommended)
        } else {
            volume_elsewhere(volume, path, data, &recommended)
        })
    }
}

/// Distinguishes data volumes from those for secrets, configuration, scripts or application logs.
fn looks_like_data_volume(volume: &str) -> bool {
    match components(volume)[..] {
        [] | ["etc" | "opt" | "usr", ..] | ["var", "log", ..] => false,
        ["bitnami"] => true,
        [.., last] => last == "kafka" || last.ends_with("data") || last.ends_with("-logs"),
    }
}

fn is_direct_child(path: &str, directory: &str) -> bool {
    let names = components(path);
    names
        .split_last()
        .is_some_and(|(_, above)| above == components(directory))
}

/// Kafka's default is below `/tmp` (`ServerLogConfigs`), where the system removes old files.
fn is_temporary(path: &str) -> bool {
    matches!(components(path)[..], ["tmp", ..] | ["var", "tmp", ..])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::properties::testing::file;
    use krabka_format_formatter::Code;

    #[test]
    fn a_volume_covers_the_paths_below_it() {
        for (line, expected) in [
            ("log.dirs=/tmp/kafka/1,/tmp/kafka", &[][..]),
            ("log.dirs=/tmp/kafka,/tmp/kafka-2", &[Code::NoVolume]),
            ("log.dirs=/tmp", &[Code::NoVolume]),
            ("metadata.log.dir=/tmp/kafka/../meta", &[Code::NoVolume]),
        ] {
            let file = file("4.3.1", &[line]);
            let mut findings = NodeFindings::default();
            let node_environment = NodeEnvironment {
                volumes: Some(["/tmp/kafka/".into()].into()),
                ..NodeEnvironment::default()
            };
            let storage = Storage::read_leniently(&file).unwrap();
            review(&file, &storage, &node_environment, &mut findings);
            let codes = findings.reported.iter().map(Diagnostic::code);
            assert_eq!(codes.collect::<Vec<_>>(), expected, "{line}");
        }
    }
}
