//! Classifies the programs in a container's command, using what is known about the image.

use krabka_format_config::image_table::Image;

use super::mounts::Mounts;
use super::reference::KafkaImage;
use super::text::PartialText;

/// The scripts that the images run by default. Bitnami's has two paths.
pub(crate) const START_SCRIPTS: [&str; 4] = [
    "/etc/confluent/docker/run",
    "/etc/kafka/docker/run",
    "/opt/bitnami/scripts/kafka/run.sh",
    "/run.sh",
];

/// Bitnami's entrypoint. If its arguments include the start script, it first writes the
/// configuration and formats the log directories.
pub(crate) const BITNAMI_ENTRYPOINT: &str = "/opt/bitnami/scripts/kafka/entrypoint.sh";

/// The role of a program in starting a node.
pub(crate) enum Program<'a> {
    /// The image's own start script.
    StartScript,
    /// `kafka-server-start`
    Server,
    /// `kafka-storage`
    StorageTool {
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
    /// A file on a mount.
    Mounted,
    /// A start script or a tool that the image lacks.
    MissingFromImage,
    /// A program that cannot be analysed, with its description for the "not checked" note.
    Unsupported(&'static str),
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

pub(crate) fn is_bitnami(reference: Option<KafkaImage>) -> bool {
    reference.is_some_and(|reference| reference.image == Image::Bitnami)
}

/// Returns whether an image certainly has a directory.
pub(crate) fn has_directory(reference: Option<KafkaImage>, path: &str) -> bool {
    let installation = reference.map(|reference| reference.traits().installation);
    let mut known = installation.unwrap_or_default().iter();
    matches!(path, "/" | "/tmp")
        || (path.starts_with('/') && known.any(|inner| is_below(inner, path)))
}

/// Classifies the program at `path`, which is run with `arguments`.
pub(crate) fn recognize<'a>(
    path: &'a str,
    arguments: &[PartialText],
    reference: Option<KafkaImage>,
    mounts: &Mounts,
) -> Program<'a> {
    let has_argument = |word: &str| arguments.iter().any(|argument| *argument.text == word);
    let storage = Program::StorageTool {
        needs_empty_directories: has_argument("format")
            && !has_argument("--ignore-formatted")
            && !has_argument("-g"),
    };
    let in_path = path
        .strip_prefix("/bin/")
        .or(path.strip_prefix("/usr/bin/"));
    let program = match file_name(path).trim_end_matches(".sh") {
        // `krabka-format` may be mounted as a drop-in replacement under this name.
        "kafka-storage" if mounts.covers(path) => return storage,
        _ if mounts.covers(path) => return Program::Mounted,
        "kafka-storage" => storage,
        "kafka-server-start" => Program::Server,
        _ if is_bitnami(reference) && matches!(path, BITNAMI_ENTRYPOINT | "/entrypoint.sh") => {
            return classify_bitnami_entrypoint(arguments);
        }
        _ if is_bitnami(reference)
            && path.ends_with("/run.sh")
            && START_SCRIPTS.contains(&path) =>
        {
            return Program::Unsupported("Bitnami's start script without its entrypoint");
        }
        _ if START_SCRIPTS.contains(&path) && arguments.is_empty() => Program::StartScript,
        _ if path == BITNAMI_ENTRYPOINT => Program::Unsupported("an external program"),
        _ => return classify_other(in_path.unwrap_or(path), reference),
    };
    match reference.map(|reference| reference.traits().has_program(path)) {
        None | Some(Some(true)) => program,
        Some(Some(false)) => Program::MissingFromImage,
        Some(None) => Program::Unsupported("a program that the image may lack"),
    }
}

fn classify_other(name: &str, reference: Option<KafkaImage>) -> Program<'_> {
    // Only Apache's JVM image inherits this entrypoint from its base image.
    let has_entrypoint = |image: KafkaImage| image.image == Image::Apache && !image.is_native;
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

fn classify_bitnami_entrypoint(arguments: &[PartialText]) -> Program<'static> {
    let names_script = arguments.iter().any(|word| word.text.contains("/run.sh"));
    match arguments {
        [script] if names_script && START_SCRIPTS.contains(&script.text.as_str()) => {
            Program::StartScript
        }
        _ if names_script => Program::Unsupported("a step after Bitnami's entrypoint"),
        _ => Program::Entrypoint {
            sets_variables: true,
        },
    }
}
