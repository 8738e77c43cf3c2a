//! Whether the log directories of a node outlast its machine's clean-up, or its container.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::filesystem::{components, is_below, join};

use super::findings::NodeFindings;
use super::keys;
use super::server_properties::ServerProperties;
use super::storage::{NamedPath, Storage};
use super::surroundings::{InContainer, Runner, Surroundings};
use crate::image_table::image::Image;
use crate::image_table::traits::DATA;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn nothing_mounted(path: &str, data: &str) {
        name: "deployment/nothing-mounted",
        code: NoVolume,
        severity: Note,
        message: "{path} is not on a volume, so its data is lost with the container.",
        help: "For a new node, mount a volume at {data}.",
    }

    fn no_volume(path: &str, data: &str, setting: &str) {
        name: "deployment/no-volume",
        code: NoVolume,
        severity: Note,
        message: "{path} is not on a volume, so its data is lost with the container.",
        help: "For a new node, mount a volume at {data}, and set {setting}.",
    }

    fn volume_unused(volume: &str, path: &str, setting: &str) {
        name: "deployment/volume-unused",
        code: NoVolume,
        severity: StrictNote,
        message: "the volume at {volume} stays empty: Kafka writes to {path}, whose data is lost \
                  with the container.",
        help: "Set {setting}. If the node has data, stop it and copy {path} there first.",
    }

    fn volume_elsewhere(volume: &str, path: &str, data: &str, setting: &str) {
        name: "deployment/volume-elsewhere",
        code: NoVolume,
        severity: StrictNote,
        message: "the volume at {volume} stays empty: Kafka writes to {path}, whose data is lost \
                  with the container.",
        help: "Mount a new volume at {data}, and set {setting}. If the node has data, stop it and \
            copy {path} there first.",
    }

    fn directory_unused(volume: &str, path: &str, setting: &str) {
        name: "deployment/directory-unused",
        code: NoVolume,
        severity: StrictNote,
        message: "the volume at {volume} stays empty: Kafka writes to {path}, whose data is lost \
                  with the container.",
        help: "Make the mounted directory writable by the image's user, and set {setting}. If \
               the node has data, stop it and copy {path} there first.",
    }

    fn volume_of_root(volume: &str, data: &str, setting: &str) {
        name: "deployment/volume-of-root",
        code: VolumeOfRoot,
        severity: StrictNote,
        message: "the image lacks {volume}, so a new volume there belongs to root, and the node \
            cannot write to it.",
        help: "For a new node, mount a volume at {data}, and set {setting}.",
    }

    fn owner_not_known() {
        name: "deployment/owner-not-known",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether anything makes the image's user the owner of that volume.",
        advice: "Verify that the image's user owns the volume before the node starts.",
    }

    fn no_persistent_volume(path: &str, source: Words, target: &str) {
        name: "deployment/no-persistent-volume",
        code: NoVolume,
        severity: Note,
        message: "{path} is not on a persistent volume, so its data is lost with the pod.",
        help: "For a new node, mount {source} at {target} with a subPath. The pod needs an \
            fsGroup to write there.",
    }

    fn persistent_volume_unused(volume: &str, path: &str, setting: &str) {
        name: "deployment/persistent-volume-unused",
        code: NoVolume,
        severity: StrictNote,
        message: "the volume at {volume} stays empty: Kafka writes to {path}, whose data is lost \
                  with the pod.",
        help: "For a new node, set {setting}. The pod needs an fsGroup to write there.",
    }

    /// The mount point of the image's `VOLUME` stays in the enclosing volume, where it would stop a
    /// broker. The help therefore names a new volume.
    fn volume_hidden(volume: &str, path: &str, inner: &str) {
        name: "deployment/volume-hidden",
        code: VolumeHidden,
        severity: Error,
        message: "the image's VOLUME {inner} hides the volume at {volume}, so the data in {path} \
                  is lost with the container.",
        help: "Mount a new volume at {inner}. If the node has data, stop it and copy the content \
            of {inner} there first.",
    }

    fn persistent_volume_hidden(volume: &str, path: &str, inner: &str, below: &str) {
        name: "deployment/persistent-volume-hidden",
        code: VolumeHidden,
        severity: Error,
        message: "the image's VOLUME {inner} hides the volume at {volume}, so the data in {path} \
                  is lost with the container.",
        help: "Mount the volume at {inner}, with {below} at the end of its subPath. If the node \
               has data, copy it out before the container stops.",
    }

    fn unused_and_hidden(volume: &str, path: &str, data: &str, setting: &str) {
        name: "deployment/unused-and-hidden",
        code: VolumeHidden,
        severity: Error,
        message: "Kafka writes to {path}, whose data is lost with the container, and the image's \
                  VOLUME {data} hides that part of the volume at {volume}.",
        help: "Mount a new volume at {data}, and set {setting}. If the node has data, stop it and \
            copy {path} there first.",
    }

    fn image_volume_inside(inner: &str, path: &str, data: &str, setting: &str) {
        name: "deployment/image-volume-inside",
        code: VolumeHidden,
        severity: Error,
        message: "the image's VOLUME {inner} is a subdirectory of the log directory {path}, \
                  which keeps a broker from starting.",
        help: "Mount a new volume at {data}, and set {setting}. If the node has data, first copy \
               everything except that subdirectory there.",
    }

    fn default_directory(path: &str) {
        name: "node/default-directory",
        code: TemporaryLogDirectory,
        severity: FormatWarning,
        message: "log.dirs is not set, so the data goes to {path}, in a temporary directory that \
                  the system empties.",
        help: "Set log.dirs to a persistent path, and check the spelling of the key. If the node \
               has data, stop it and move {path} there first.",
    }

    fn temporary(key: &str, path: &str) {
        name: "node/temporary",
        code: TemporaryLogDirectory,
        severity: Note,
        message: "{path} is in a temporary directory that the system empties.",
        help: "Set {key} to a persistent path. If the node has data, stop it and move {path} \
               there first.",
    }
}

/// Reports the first directory that does not last. Nothing empties `/tmp` in a container.
pub(crate) fn review(
    file: &ServerProperties<'_>,
    storage: &Storage,
    surroundings: &Surroundings,
    into: &mut NodeFindings,
) {
    // The working directory is not known.
    let paths = || {
        storage
            .named_paths()
            .filter(|named| named.path.starts_with('/'))
    };
    let Some(volumes) = &surroundings.volumes else {
        if surroundings.container.is_none()
            && let Some(NamedPath { key, path }) = paths().find(|named| is_temporary(named.path))
        {
            let problem = if file.has(key) {
                temporary(key, path)
            } else {
                default_directory(path)
            };
            into.add(file.finding(key, problem));
        }
        return;
    };
    let not_known = InContainer::default();
    let own = surroundings.container.as_ref().unwrap_or(&not_known);
    let container = MountedContainer {
        own,
        volumes,
        storage,
    };
    // A note on one directory must not hide a fault of the next.
    let first = |rule: &dyn Fn(NamedPath<'_>) -> Option<Problem>| {
        paths().find_map(|named| Some(file.finding(named.key, rule(named)?)))
    };
    if let Some(fault) = first(&|named| container.against_image_volume(named)) {
        into.add(fault);
    } else if let Some(note) = first(&|named| container.owned_by_root(named)) {
        // Another container or a person may change the owner, so this is a gap and no fault.
        let gap = ConfigFinding::new(note.place(), owner_not_known());
        into.add(note);
        into.add(gap);
    } else {
        into.extend(first(&|named| container.without_volume(named)));
    }
}

/// A container whose mounts are all known.
struct MountedContainer<'a> {
    own: &'a InContainer,
    /// The mounts that last.
    volumes: &'a [String],
    storage: &'a Storage,
}

impl MountedContainer<'_> {
    fn image_volumes(&self) -> &'static [&'static str] {
        self.own.traits.map_or(&[], |traits| traits.volumes)
    }

    /// Returns the path at which a new volume of Docker is neither hidden nor closed to the node.
    fn data(&self) -> &'static str {
        self.own.traits.map_or(DATA, |traits| traits.data.path)
    }

    /// Returns the setting that puts a directory on a volume at [`Self::data`].
    fn usual_setting(&self, key: &str) -> String {
        self.setting(
            key,
            self.own.traits.map_or(DATA, |traits| traits.log_directory),
        )
    }

    fn setting(&self, key: &str, value: &str) -> String {
        let prefix = match self.own.image {
            None => return format!("{key}={value}"),
            Some(Image::Bitnami) => "KAFKA_CFG_",
            Some(_) => "KAFKA_",
        };
        // `log.dirs` counts before `log.dir`.
        let key = if key == keys::LOG_DIR {
            keys::LOG_DIRS
        } else {
            key
        };
        format!("{prefix}{}={value}", key.to_uppercase().replace('.', "_"))
    }

    /// Returns the innermost mount that has a path, if that mount lasts.
    fn volume_of(&self, path: &str) -> Option<&String> {
        let mounts = self.volumes.iter().chain(&self.own.ephemeral);
        let above = mounts.filter(|mount| is_below(path, mount));
        let innermost = above.max_by_key(|mount| components(mount).len());
        innermost.filter(|mount| self.volumes.contains(mount))
    }

    /// Returns a volume for data that has none of the node's directories.
    fn unused_volume(&self) -> Option<&String> {
        let is_unused = |volume: &&String| {
            let mut paths = self.storage.named_paths();
            seems_meant_for_data(volume) && !paths.any(|named| is_below(named.path, volume))
        };
        let usual = self.volume_of(self.data()).filter(is_unused);
        usual.or_else(|| self.volumes.iter().find(is_unused))
    }

    fn against_image_volume(&self, NamedPath { key, path }: NamedPath<'_>) -> Option<Problem> {
        let of_image = self.image_volumes();
        let has_pods = self.own.runner.has_pods();
        let Some(volume) = self.volume_of(path) else {
            let volume = self.unused_volume()?;
            let is_hidden = !has_pods && of_image.contains(&DATA) && is_entry_of(DATA, volume);
            let setting = self.usual_setting(key);
            return is_hidden.then(|| unused_and_hidden(volume, path, DATA, &setting));
        };
        // `LogManager` takes each folder of a log directory for a partition.
        if self.storage.is_broker
            && key != keys::METADATA_LOG_DIR
            && let Some(inner) = of_image.iter().find(|inner| is_entry_of(inner, path))
        {
            let setting = self.setting(key, &join(self.data(), "node"));
            return Some(image_volume_inside(inner, path, self.data(), &setting));
        }
        let hides = |inner: &&&str| is_below(path, inner) && !is_below(volume, inner);
        let inner = of_image.iter().find(hides)?;
        if !has_pods {
            return Some(volume_hidden(volume, path, inner));
        }
        // The files keep their place on the volume if a runtime ignores `VOLUME`, and `lost+found`
        // stays outside.
        let below = components(inner).into_iter().skip(components(volume).len());
        let below = below.collect::<Vec<_>>().join("/");
        Some(persistent_volume_hidden(volume, path, inner, &below))
    }

    fn owned_by_root(&self, NamedPath { key, path }: NamedPath<'_>) -> Option<Problem> {
        let volume = self.volume_of(path)?;
        self.is_closed(volume)
            .then(|| volume_of_root(volume, self.data(), &self.usual_setting(key)))
    }

    /// Returns whether Docker creates a volume for root, since the image is known to lack its path.
    fn is_closed(&self, volume: &String) -> bool {
        let is_missing = match components(volume)[..] {
            ["tmp", _, ..] | ["data" | "kafka", ..] => true,
            ["var", "lib", "kafka"] | ["var", "lib", "kafka", "data"] => self.data() != DATA,
            ["var", "lib", name, ..] => name.starts_with("kafka"),
            ["bitnami", ..] => self.own.image != Some(Image::Bitnami),
            _ => false,
        };
        is_missing
            && self.own.image.is_some()
            && !self.own.runs_as_root
            && self.own.volumes_of_docker.contains(volume)
    }

    fn without_volume(&self, NamedPath { key, path }: NamedPath<'_>) -> Option<Problem> {
        if self.volume_of(path).is_some() {
            return None;
        }
        let (data, usual) = (self.data(), self.usual_setting(key));
        let Some(volume) = self.unused_volume() else {
            // A mount further up may be hidden, also in an image that is built on a known one.
            let target = if is_below(path, DATA) { DATA } else { path };
            let in_pod = |source| no_persistent_volume(path, Words(source), target);
            return Some(match self.own.runner {
                Runner::StatefulSet => in_pod("a volume from volumeClaimTemplates"),
                Runner::OtherWorkload => in_pod("a PersistentVolumeClaim"),
                Runner::Compose if is_below(path, data) => nothing_mounted(path, data),
                Runner::Compose => no_volume(path, data, &usual),
            });
        };
        // The root of a file system may hold `lost+found`, on which a broker stops.
        let below = self.setting(key, &join(volume, "node"));
        let is_usual = is_below(data, volume) && (data != DATA || is_below(volume, data));
        Some(if self.own.runner.has_pods() {
            persistent_volume_unused(volume, path, &below)
        } else if !self.own.volumes_of_docker.contains(volume) {
            directory_unused(volume, path, if is_usual { &usual } else { &below })
        } else if is_usual {
            volume_unused(volume, path, &usual)
        } else {
            volume_elsewhere(volume, path, data, &usual)
        })
    }
}

/// Others have secrets, configurations, scripts, or the logs of the JVM.
fn seems_meant_for_data(volume: &str) -> bool {
    match components(volume)[..] {
        [] | ["etc" | "opt" | "usr", ..] | ["var", "log", ..] => false,
        ["bitnami"] => true,
        [.., last] => last == "kafka" || last.ends_with("data") || last.ends_with("-logs"),
    }
}

/// Returns whether a path is an entry of a directory.
fn is_entry_of(path: &str, directory: &str) -> bool {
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
            let (file, mut findings) = (file("4.3.1", &[line]), NodeFindings::default());
            let surroundings = Surroundings {
                volumes: Some(["/tmp/kafka/".into()].into()),
                ..Surroundings::default()
            };
            let storage = Storage::read_leniently(&file).unwrap();
            review(&file, &storage, &surroundings, &mut findings);
            let codes = findings.found.iter().map(ConfigFinding::code);
            assert_eq!(codes.collect::<Vec<_>>(), expected, "{line}");
        }
    }
}
