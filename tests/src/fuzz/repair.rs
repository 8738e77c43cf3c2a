//! Fuzzes the JSON file in which `repair` records its steps, and from which a later run resumes.

use super::assert_printable;
use super::dump::parse_json;
use crate::memory::{Content, Contents, SimulatedFilesystem};
use crate::platform::SimulatedPlatform;

const REPAIR_DIRECTORY: &str = "/n/d1/__cluster_metadata-0.aside-stray/99a00af3";
const META_PROPERTIES: &str = "version=1\ncluster.id=AQIDBAUGBwgJCgsMDQ4PEA\nnode.id=1\n";

/// Checks that no record makes `repair` lose a file, change anything outside of the log directories
/// (INV-10) or print a control character, and that a dry run and a refusal change nothing (INV-4).
pub(super) fn check(bytes: &[u8]) {
    for name in ["begun.json", "done.json"] {
        let disk = node().file(&format!("{REPAIR_DIRECTORY}/{name}"), bytes);
        let before = disk.contents();
        for line in repair(&disk, "--dry-run") {
            assert_printable(&line);
        }
        assert_eq!(disk.contents(), before);

        let report = parse_json(&repair(&disk, "--json").concat());
        let after = disk.contents();
        assert!(report["changed"] == true || after == before, "{report:?}");
        assert_eq!(
            outside_log_directories(&after),
            outside_log_directories(&before)
        );
        assert_no_file_lost(&before, &after);
    }
}

/// Asserts that the content of each file still exists, under any path.
pub(super) fn assert_no_file_lost(before: &Contents, after: &Contents) {
    for (path, content) in before {
        let count = |disk: &Contents| disk.values().filter(|other| *other == content).count();
        assert!(count(after) >= count(before), "{path} is lost");
    }
}

/// Returns a node on which an earlier run has moved `t-0` aside. The directory `d3` is absent.
fn node() -> SimulatedFilesystem {
    SimulatedFilesystem::new()
        .file("/n/server.properties", "node.id=1\n")
        .file("/n/d1/meta.properties", META_PROPERTIES)
        .file("/n/d1/bootstrap.checkpoint", "seed")
        .file(&format!("{REPAIR_DIRECTORY}/moved/t-0/0.log"), "moved")
        .file("/n/d2/meta.properties", META_PROPERTIES)
        .file("/n/d2/t-1/0.log", "records")
        .link("/n/d2/out", "/n")
}

fn repair(disk: &SimulatedFilesystem, flag: &str) -> Vec<String> {
    let line = format!("repair -f 99a00af3 --mounted=yes --stopped=yes {flag} /n/d1 /n/d2 /n/d3");
    let mut platform = SimulatedPlatform::new(disk);
    let code = platform.run(&line.split(' ').collect::<Vec<_>>());
    assert!([0, 3, 4].contains(&code), "{code}: {:?}", platform.stderr);
    platform.stdout
}

fn outside_log_directories(contents: &Contents) -> Vec<(&String, &Content)> {
    let is_outside = |path: &str| !matches!(path.split('/').nth(2), Some("d1" | "d2" | "d3"));
    let all = contents.iter();
    all.filter(|(path, _)| is_outside(path)).collect()
}
