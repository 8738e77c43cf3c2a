//! Whether the log directories of a node outlast its machine's clean-up, or its container.

use alloc::format;
use alloc::string::String;

use super::environment::Image;
use super::findings::Findings;
use super::properties::ServerProperties;
use super::storage::{NamedPath, Storage};
use super::surroundings::{InContainer, Surroundings};
use crate::filesystem::{components, join};
use crate::problems::Problem;
use crate::problems::configuration::{deployment, node as problem};

/// The directory that Apache's and Confluent's images have for data. It belongs to their user, and so
/// does a new volume of Docker there.
const DATA: &str = "/var/lib/kafka/data";

/// The same of Bitnami's image. Its `log.dirs` is `data` below it.
const BITNAMIS_DATA: &str = "/bitnami/kafka";

/// Notes the first directory that does not last. Nothing empties `/tmp` in a container.
pub(super) fn review(
    file: &ServerProperties<'_>,
    storage: &Storage,
    surroundings: &Surroundings,
    into: &mut Findings,
) {
    // The working directory is not known.
    let mut paths = storage
        .named_paths()
        .filter(|named| named.path.starts_with('/'));
    let container = surroundings.container.as_ref();
    into.extend(paths.find_map(|named| {
        let problem = match (&surroundings.volumes, container) {
            (Some(volumes), Some(container)) => in_container(named, volumes, container),
            (Some(volumes), None) => in_container(named, volumes, &InContainer::default()),
            (None, Some(_)) => None,
            (None, None) => {
                is_temporary(named.path).then(|| problem::temporary(named.key, named.path))
            }
        };
        Some(file.finding(named.key, problem?))
    }));
}

fn in_container(named: NamedPath<'_>, volumes: &[String], own: &InContainer) -> Option<Problem> {
    let NamedPath { key, path } = named;
    let is_of_bitnami = own.image == Some(Image::Bitnami);
    let setting = |value: &str| {
        let prefix = match own.image {
            None => return format!("{key}={value}"),
            Some(Image::Bitnami) => "KAFKA_CFG_",
            Some(_) => "KAFKA_",
        };
        // `log.dirs` counts before `log.dir`.
        let key = if key == "log.dir" { "log.dirs" } else { key };
        format!("{prefix}{}={value}", key.to_uppercase().replace('.', "_"))
    };
    let (data, usual) = if is_of_bitnami {
        (BITNAMIS_DATA, setting(&join(BITNAMIS_DATA, "data")))
    } else {
        (DATA, setting(DATA))
    };
    if is_on_a_volume(path, volumes) {
        let mut of_docker = own.volumes_of_docker.iter();
        let volume = of_docker.rfind(|volume| is_below(path, volume))?;
        return is_missing_in(own.image?, volume)
            .then(|| deployment::volume_of_root(volume, data, &usual));
    }
    let unused = volumes.iter().find(|volume| seems_meant_for_data(volume));
    Some(match (unused, own.is_in_pod) {
        (None, true) => deployment::no_persistent_volume(path),
        // The root of such a volume may hold `lost+found`, on which a broker stops.
        (Some(volume), true) => {
            deployment::persistent_volume_unused(volume, path, &setting(&join(volume, "node")))
        }
        (None, false) if is_below(path, data) => deployment::nothing_mounted(path, data),
        (None, false) => deployment::no_volume(path, data, &usual),
        (Some(volume), false) if is_below(data, volume) => {
            deployment::volume_unused(volume, path, &usual)
        }
        (Some(volume), false) => deployment::volume_elsewhere(volume, path, data, &usual),
    })
}

/// Returns whether an image is known to lack a directory, so that Docker creates it for root.
fn is_missing_in(image: Image, directory: &str) -> bool {
    match components(directory)[..] {
        ["tmp" | "data", _, ..] | ["data"] | ["var", "lib", "kafka", "data", _, ..] => true,
        ["var", "lib", "kafka", name] => name != "data" || image == Image::Bitnami,
        _ => false,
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

fn is_below(path: &str, directory: &str) -> bool {
    components(path).starts_with(&components(directory))
}

fn is_on_a_volume(path: &str, volumes: &[String]) -> bool {
    volumes.iter().any(|volume| is_below(path, volume))
}

/// Kafka's default is below `/tmp` (`ServerLogConfigs`), where the system removes old files.
fn is_temporary(path: &str) -> bool {
    matches!(components(path)[..], ["tmp", ..] | ["var", "tmp", ..])
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;
    use crate::Code;
    use crate::config::testing::file;

    #[test]
    fn a_volume_covers_the_paths_below_it() {
        for (line, expected) in [
            ("log.dirs=/tmp/kafka/1,/tmp/kafka", &[][..]),
            ("log.dirs=/tmp/kafka,/tmp/kafka-2", &[Code::NoVolume]),
            ("log.dirs=/tmp", &[Code::NoVolume]),
            ("metadata.log.dir=/tmp/kafka/../meta", &[Code::NoVolume]),
        ] {
            let (file, mut findings) = (file("4.3.1", &[line]), Findings::default());
            let surroundings = Surroundings {
                volumes: Some(["/tmp/kafka/".into()].into()),
                ..Surroundings::default()
            };
            let storage = Storage::read_leniently(&file).unwrap();
            review(&file, &storage, &surroundings, &mut findings);
            let codes = findings
                .found
                .iter()
                .map(crate::config::ConfigFinding::code);
            assert_eq!(codes.collect::<Vec<_>>(), expected, "{line}");
        }
    }
}
