//! Files that may define a node in a language that `check` does not read. They are only counted.

use krabka_format_formatter::filesystem::Directory;
use zeroize::Zeroizing;

use super::file_kind::has_ending;
use super::marks::{has_marks_of_a_node, searchable};

const EXTENSIONS: [&str; 28] = [
    "bash",
    "bat",
    "bicep",
    "cmd",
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
    "ps1",
    "py",
    "rb",
    "rs",
    "scala",
    "sh",
    "tf",
    "ts",
];

/// A larger source file is generated or bundled.
const MAX_BYTES: usize = 1 << 20;

pub(super) fn is_named_as_source(name: &str) -> bool {
    has_ending(name, &EXTENSIONS) || matches!(name, "Dockerfile" | "Containerfile" | "Makefile")
}

pub(super) fn mentions_node(directory: &dyn Directory, name: &str) -> bool {
    let bytes = directory.read(name, MAX_BYTES).map(Zeroizing::new);
    bytes.is_ok_and(|bytes| has_marks_of_a_node(&searchable(&bytes)))
}
