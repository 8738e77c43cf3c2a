//! The fuzz targets: checks that must hold for any input.
//!
//! Each [`Target`] interprets bytes, and panics if it finds a defect. Defects are a panic of the
//! program, a value that changes in a round trip, a control character in a message, and a broken
//! invariant. cargo-fuzz searches for bytes that reveal a defect (`tests/fuzz`, `make fuzz`). The
//! suite `fuzz_corpus` replays the bytes that cargo-fuzz found, and an initial corpus.

mod boot;
mod command_line;
mod compose;
mod compression;
mod concurrent;
mod directories;
mod dump;
mod environment;
mod jaas;
mod manifests;
mod mask;
mod messages;
mod mounts;
mod nodes;
mod plans;
mod properties;
mod records;
mod repair;
mod reports;
mod restore_kit;
mod run;
mod script;
mod search;
mod server_log;
mod storage;
mod tree;
mod values;

pub use script::FuzzInput;

/// A check that must hold for any bytes.
#[derive(Debug, Clone, Copy)]
pub struct Target {
    /// The name of the target. Its fuzz program and the directory of its corpus have the same name.
    pub name: &'static str,
    /// Panics if the bytes reveal a defect.
    pub check: fn(&[u8]),
}

/// Every target.
pub const TARGETS: [Target; 30] = [
    Target::new("at_once", concurrent::check),
    Target::new("boots", boot::check),
    Target::new("command_line", command_line::check),
    Target::new("compose", compose::check),
    Target::new("compression", compression::check),
    Target::new("directories", directories::check),
    Target::new("dump", dump::check),
    Target::new("environment", environment::check),
    Target::new("features", values::features),
    Target::new("ids", values::ids),
    Target::new("jaas", jaas::check),
    Target::new("kit", restore_kit::check),
    Target::new("krabka_records", records::krabka),
    Target::new("manifests", manifests::check),
    Target::new("mask", mask::check),
    Target::new("messages", messages::check),
    Target::new("meta_properties", properties::meta_properties),
    Target::new("mounts", mounts::check),
    Target::new("nodes", nodes::check),
    Target::new("plans", plans::check),
    Target::new("properties", properties::properties),
    Target::new("repair_record", repair::check),
    Target::new("reports", reports::reports),
    Target::new("runs", run::check),
    Target::new("search", search::check),
    Target::new("seeds", values::seeds),
    Target::new("server_log", server_log::check),
    Target::new("snapshots", records::snapshots),
    Target::new("storage", storage::check),
    Target::new("voters", values::voters),
];

impl Target {
    const fn new(name: &'static str, check: fn(&[u8])) -> Self {
        Self { name, check }
    }

    /// Returns the target with this name.
    ///
    /// # Panics
    /// If there is no such target.
    pub fn named(name: &str) -> Self {
        let named = TARGETS.into_iter().find(|target| target.name == name);
        named.unwrap_or_else(|| panic!("there is no fuzz target {name}"))
    }
}

/// Fails if `line` has a control character, such as a line end.
fn assert_printable(line: &str) {
    assert!(!line.chars().any(char::is_control), "{line:?}");
}
