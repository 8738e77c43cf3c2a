//! What a program in a container's command is to its image.

use super::mounts::Mounts;
use super::reference::Reference;
use super::text::Text;
use crate::image_table::Image;

/// The scripts that the images run by default. Bitnami's has two paths.
pub(crate) const START_SCRIPTS: [&str; 4] = [
    "/etc/confluent/docker/run",
    "/etc/kafka/docker/run",
    "/opt/bitnami/scripts/kafka/run.sh",
    "/run.sh",
];

/// Bitnami's entrypoint. It writes the keys and formats if its arguments name the start script.
pub(crate) const BITNAMIS_ENTRYPOINT: &str = "/opt/bitnami/scripts/kafka/entrypoint.sh";

pub(crate) enum Program<'a> {
    StartScript,
    /// `kafka-server-start`
    Server,
    /// `kafka-storage`
    Storage {
        /// True for a format without `--ignore-formatted`.
        needs_empty_directories: bool,
    },
    /// A script that runs its arguments.
    Entrypoint {
        sets_variables: bool,
    },
    Shell {
        is_bash: bool,
    },
    Mounted,
    /// A start script or a tool that the image lacks.
    Lacking,
    /// The subject of a gap.
    NotFollowed(&'static str),
    /// Another program, without the directory if that is in `PATH`.
    Other(&'a str),
}

pub(crate) fn file_name(word: &str) -> &str {
    word.rsplit('/').next().unwrap_or(word)
}

pub(crate) fn is_below(path: &str, directory: &str) -> bool {
    let below = path.strip_prefix(directory);
    below.is_some_and(|below| below.is_empty() || below.starts_with('/'))
}

pub(crate) fn is_bitnami(reference: Option<Reference>) -> bool {
    reference.is_some_and(|reference| reference.image == Image::Bitnami)
}

/// Returns whether an image certainly has a directory.
pub(crate) fn has_directory(reference: Option<Reference>, path: &str) -> bool {
    let installation = reference.map(|reference| reference.traits().installation);
    let mut known = installation.unwrap_or_default().iter();
    matches!(path, "/" | "/tmp")
        || (path.starts_with('/') && known.any(|inner| is_below(inner, path)))
}

pub(crate) fn recognize<'a>(
    path: &'a str,
    arguments: &[Text],
    reference: Option<Reference>,
    mounts: &Mounts,
) -> Program<'a> {
    let has = |word: &str| arguments.iter().any(|argument| *argument.text == word);
    let storage = Program::Storage {
        needs_empty_directories: has("format") && !has("--ignore-formatted") && !has("-g"),
    };
    let in_path = path
        .strip_prefix("/bin/")
        .or(path.strip_prefix("/usr/bin/"));
    let program = match file_name(path).trim_end_matches(".sh") {
        // This program is mounted under the name of Kafka's tool.
        "kafka-storage" if mounts.covers(path) => return storage,
        _ if mounts.covers(path) => return Program::Mounted,
        "kafka-storage" => storage,
        "kafka-server-start" => Program::Server,
        _ if is_bitnami(reference) && matches!(path, BITNAMIS_ENTRYPOINT | "/entrypoint.sh") => {
            return behind_bitnamis_entrypoint(arguments);
        }
        _ if is_bitnami(reference)
            && path.ends_with("/run.sh")
            && START_SCRIPTS.contains(&path) =>
        {
            return Program::NotFollowed("Bitnami's start script without its entrypoint");
        }
        _ if START_SCRIPTS.contains(&path) && arguments.is_empty() => Program::StartScript,
        _ if path == BITNAMIS_ENTRYPOINT => Program::NotFollowed("an external program"),
        _ => return other(in_path.unwrap_or(path), reference),
    };
    match reference.map(|reference| reference.traits().has_program(path)) {
        None | Some(Some(true)) => program,
        Some(Some(false)) => Program::Lacking,
        Some(None) => Program::NotFollowed("a program that the image may lack"),
    }
}

fn other(name: &str, reference: Option<Reference>) -> Program<'_> {
    // Only the image with Java has the entrypoint of its base image.
    let has_entrypoint = |image: Reference| image.image == Image::Apache && !image.is_native;
    match name {
        "sh" | "bash" => Program::Shell {
            is_bash: name == "bash",
        },
        "/__cacert_entrypoint.sh" if reference.is_none_or(has_entrypoint) => Program::Entrypoint {
            sets_variables: false,
        },
        _ => Program::Other(name),
    }
}

fn behind_bitnamis_entrypoint(arguments: &[Text]) -> Program<'static> {
    let names_script = arguments.iter().any(|word| word.text.contains("/run.sh"));
    match arguments {
        [script] if names_script && START_SCRIPTS.contains(&script.text.as_str()) => {
            Program::StartScript
        }
        _ if names_script => Program::NotFollowed("a step after Bitnami's entrypoint"),
        _ => Program::Entrypoint {
            sets_variables: true,
        },
    }
}
