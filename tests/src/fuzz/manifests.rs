//! Fuzzes `check` with Kubernetes manifests, and its search of a directory with Git's files.

use serde_json::Value;

use super::assert_printable;
use super::compose::assert_location_exists;
use crate::memory::SimulatedFilesystem;
use crate::platform::SimulatedPlatform;

/// The files into which the input is split at a NUL byte.
const FILES: [&str; 2] = ["a/k.yaml", "b/k.yaml"];

/// The files of the searched directory. They get the parts of the input in turn.
const DIRECTORY_FILES: [&str; 9] = [
    "/r/a/k.yaml",
    "/r/b/k.json",
    "/r/compose.yaml",
    "/r/compose.prod.yaml",
    "/r/a/server.properties",
    "/r/b/server.properties",
    "/r/a/.gitignore",
    "/r/.git/info/exclude",
    "/r/a/start.sh",
];

/// Checks that no run panics or prints a control character, that each finding is in one of the
/// files, and that `--strict` succeeds only after checking a node.
pub(super) fn check(bytes: &[u8]) {
    let contents = bytes.splitn(FILES.len(), |byte| *byte == 0);
    let files: Vec<(&str, &[u8])> = FILES.into_iter().zip(contents).collect();
    let disk = SimulatedFilesystem::new();
    let mut platform = SimulatedPlatform::new(&disk);
    let mut arguments = vec!["check", "--json", "--strict"];
    for (path, content) in &files {
        platform = platform.input(path, *content);
        arguments.push(path);
    }
    check_directory(&files, bytes);
    let code = platform.run_storage(&arguments);
    let report: Value = serde_json::from_str(&platform.stdout.concat()).expect("valid JSON");
    let has_checked_node = report["nodes"] != 0 || !report["nodesInPart"].is_null();
    assert!(code != 0 || has_checked_node, "{report}");
    for finding in report["findings"].as_array().expect("an array") {
        assert_printable(finding["message"].as_str().expect("a text"));
        assert_location_exists(finding, &files);
    }
}

/// Runs `check` on a directory that has the input as every kind of file. Each reported cluster must
/// refer only to findings that exist.
fn check_directory(files: &[(&str, &[u8])], index: &[u8]) {
    let contents = files.iter().map(|(_, content)| *content).cycle();
    let directory_files: Vec<(&str, &[u8])> = DIRECTORY_FILES.into_iter().zip(contents).collect();
    let mut disk = SimulatedFilesystem::new()
        .file("/r/.git/HEAD", b"ref: refs/heads/main".as_slice())
        .file("/r/.git/index", index);
    for (path, content) in &directory_files {
        disk = disk.file(path, *content);
    }
    let mut platform = SimulatedPlatform::new(&disk);
    for (path, content) in &directory_files {
        platform = platform.input(path, *content);
    }
    platform.run(&["check", "--json", "/r"]);
    let report: Value = serde_json::from_str(&platform.stdout.concat()).expect("valid JSON");
    assert_ne!(report["error"]["code"], "not-found", "{report}");
    for cluster in report["clusters"].as_array().into_iter().flatten() {
        for position in cluster["findings"].as_array().expect("an array") {
            let position =
                usize::try_from(position.as_u64().expect("a number")).expect("fits in usize");
            assert!(report["findings"][position].is_object(), "{report}");
        }
    }
}
