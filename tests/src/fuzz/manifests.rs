//! `check` with any manifests.

use serde_json::Value;

use super::assert_shown;
use crate::memory::MemoryFilesystem;
use crate::platform::MemoryPlatform;

/// The files, which a zero byte separates in the input.
const FILES: [&str; 2] = ["a/k.yaml", "b/k.yaml"];

/// Checks that no run panics or prints a control character, that each finding is in one of the files,
/// and that a strict success has looked at a node.
pub(super) fn check(bytes: &[u8]) {
    let contents = bytes.splitn(FILES.len(), |byte| *byte == 0);
    let files: Vec<(&str, &[u8])> = FILES.into_iter().zip(contents).collect();
    let disk = MemoryFilesystem::new();
    let mut platform = MemoryPlatform::new(&disk);
    let mut arguments = vec!["check", "--json", "--strict"];
    for (path, content) in &files {
        platform = platform.input(path, *content);
        arguments.push(path);
    }
    let code = platform.run_storage(&arguments);
    let checked: Value = serde_json::from_str(&platform.stdout.concat()).expect("it is JSON");
    let has_looked = checked["nodes"] != 0 || !checked["nodesInPart"].is_null();
    assert!(code != 0 || has_looked, "{checked}");
    for finding in checked["findings"].as_array().expect("an array") {
        assert_shown(finding["message"].as_str().expect("a text"));
        let file = files.iter().find(|(path, _)| finding["file"] == *path);
        let (_, content) = file.expect("the finding names a file");
        let line_ends = content.iter().filter(|byte| b"\r\n".contains(byte)).count();
        let line = finding["line"].as_u64().expect("a number");
        assert!((1..=line_ends as u64 + 2).contains(&line), "{finding}");
    }
}
