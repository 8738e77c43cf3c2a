//! Recognises files that may define a node in a language that `check` does not read. The result
//! only lists them.

use krabka_format_config::text::TextFile;
use krabka_format_formatter::filesystem::Directory;
use zeroize::Zeroizing;

use super::file_kind::has_extension;
use super::keywords::has_node_keywords;
use super::request::MAX_FILE_BYTES;
use crate::script::mentions_formatter;

const EXTENSIONS: [&str; 23] = [
    "bicep",
    "container",
    "cs",
    "cue",
    "dhall",
    "go",
    "groovy",
    "hcl",
    "java",
    "js",
    "jsonnet",
    "kt",
    "libsonnet",
    "nix",
    "nomad",
    "pkl",
    "pp",
    "py",
    "rb",
    "rs",
    "scala",
    "tf",
    "ts",
];

/// A larger source file is generated or bundled.
const MAX_BYTES: usize = 1 << 20;

pub(super) fn has_source_name(name: &str) -> bool {
    has_extension(name, &EXTENSIONS) || has_script_name(name)
}

/// Returns whether a file consists of shell commands.
fn has_script_name(name: &str) -> bool {
    has_extension(name, &["bash", "bat", "cmd", "ps1", "sh"])
        || matches!(name, "Dockerfile" | "Containerfile" | "Makefile")
}

/// What a source file mentions.
pub(super) struct Mentions {
    pub(super) has_node: bool,
    /// True for a shell script that may run a format.
    pub(super) has_formatter: bool,
}

impl Mentions {
    pub(super) fn read(directory: &dyn Directory, name: &str) -> Self {
        let is_shell = has_extension(name, &["bash", "sh"]);
        let limit = if is_shell { MAX_FILE_BYTES } else { MAX_BYTES };
        let bytes = Zeroizing::new(directory.read(name, limit).unwrap_or_default());
        let text = TextFile::lossy(&bytes);
        Self {
            has_node: has_node_keywords(&text),
            has_formatter: is_shell && mentions_formatter(&text),
        }
    }
}
