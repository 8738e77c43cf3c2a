//! Whether the log directories of a node outlast its machine's clean-up, or its container.

use alloc::string::String;

use super::findings::Findings;
use super::properties::ServerProperties;
use super::storage::{NamedPath, Storage};
use super::surroundings::Surroundings;
use crate::filesystem::components;
use crate::problems::configuration::node as problem;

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
    let found = match &surroundings.volumes {
        Some(volumes) => paths
            .find(|named| !is_on_a_volume(named.path, volumes))
            .map(|NamedPath { key, path }| file.finding(key, problem::no_volume(key, path))),
        None => paths
            .find(|named| is_temporary(named.path))
            .map(|NamedPath { key, path }| file.finding(key, problem::temporary(key, path))),
    };
    into.extend(found);
}

fn is_on_a_volume(path: &str, volumes: &[String]) -> bool {
    let path = components(path);
    (volumes.iter()).any(|volume| path.starts_with(&components(volume)))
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
