//! Fuzzes the library's startup checks for brokers (`boot`), on random log directories and with an
//! injected I/O error or crash.

use std::collections::BTreeSet;

use krabka_format_formatter::boot::{BootSettings, Node};
use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::boot::{self, BootError};
use krabka_format_formatter::internal::log_directories::Progress;

use super::run::InjectedFault;
use super::script::FuzzInput;
use super::tree::{DIRECTORIES, Tree, check_foreign_unchanged};
use crate::interruptions::read_meta_properties;
use crate::memory::{Contents, SimulatedFilesystem};
use crate::platform::{CountingEntropy, FIXED_MS};

/// The maximum number of crash states that are tried.
const MAX_CRASH_STATES: usize = 8;

/// Checks that a boot changes only its own files, that a refusal changes nothing, and that the
/// returned ids are on the disk. After a fault, the next boot must finish the work.
pub(super) fn check(bytes: &[u8]) {
    let mut input = FuzzInput::new(bytes);
    let settings = settings(&mut input);
    let fault = InjectedFault::generate(&mut input);
    let tree = Tree::generate(&mut input);

    let disk = tree.build();
    let initial = disk.contents();
    let baseline = boot(&settings, &disk);
    check_files_preserved(&initial, &disk.contents());
    match &baseline {
        Ok(node) => check_node(node, &disk.contents()),
        Err(_) => assert_eq!(disk.contents(), initial, "a refusal changes nothing"),
    }

    let disk = tree.build();
    fault.inject(&disk);
    // The boot may succeed without the directory that failed.
    drop(boot(&settings, &disk));
    for state in disk.crash_states_up_to(MAX_CRASH_STATES) {
        check_files_preserved(&initial, &state.disk.contents());
        let retry = boot(&settings, &state.disk);
        let unusable =
            |result: &Result<Node, BootError>| result.as_ref().map(|node| node.unusable.len()).ok();
        assert_eq!(unusable(&retry), unusable(&baseline), "{retry:?}");
        if let Ok(node) = &retry {
            check_node(node, &state.disk.contents());
        }
    }
}

fn settings(input: &mut FuzzInput) -> BootSettings {
    let sets: [&[&str]; 5] = [
        &["/d1"],
        &["/d1", "/d2"],
        &["/d2", "/x/d3", "/x/y/d4"],
        &["/d1/", "/d2", "/d1", "/x/d3"],
        &["/l", "/d1"],
    ];
    let metadata = *input.choice(&["/d1", "/d2", "/x/d3"]);
    let node = NodeId::new(*input.choice(&[1, 2])).expect("not negative");
    BootSettings::new(metadata, input.choice(&sets).iter().copied(), node)
}

fn boot(settings: &BootSettings, disk: &SimulatedFilesystem) -> Result<Node, BootError> {
    let Ok(findings) = boot::observe(disk, settings) else {
        return Err(BootError::NoneReadable);
    };
    let boot = boot::check(settings, &findings, &mut CountingEntropy(0), FIXED_MS)?;
    boot::apply(&boot, &findings, &mut |_: &Progress| {})
}

/// Checks the same as [`check_foreign_unchanged`], with one exception: a boot may add a directory
/// id to a `meta.properties` that had no directory id.
fn check_files_preserved(before: &Contents, after: &Contents) {
    let mut after = after.clone();
    for directory in DIRECTORIES {
        let Some(old) = read_meta_properties(before, directory) else {
            continue;
        };
        if old.directory_id().is_some() {
            continue;
        }
        let new = read_meta_properties(&after, directory).expect("it is still there");
        assert_eq!(new.cluster_id(), old.cluster_id(), "{directory}");
        assert_eq!(new.node_id(), old.node_id(), "{directory}");
        for name in ["meta.properties", "meta.properties.tmp"] {
            let path = format!("{directory}/{name}");
            if let Some(content) = before.get(&path) {
                after.insert(path, content.clone());
            }
        }
    }
    check_foreign_unchanged(before, &after);
}

/// Checks that each directory of `node` has a `meta.properties` with the same
/// ids, and that no two directories share an id.
fn check_node(node: &Node, contents: &Contents) {
    let mut ids = BTreeSet::new();
    for directory in &node.directories {
        let path = match directory.path.as_str() {
            "/l" => "/d2",
            path => path.trim_end_matches('/'),
        };
        let properties = read_meta_properties(contents, path).expect("it was written");
        assert_eq!(properties.cluster_id(), node.cluster_id, "{path}");
        assert_eq!(properties.node_id(), node.node_id.get(), "{path}");
        assert_eq!(properties.directory_id(), Some(directory.directory_id));
        assert!(ids.insert(directory.directory_id), "{path}");
    }
}
