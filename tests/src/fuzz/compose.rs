//! Fuzzes `check` with a Compose file and the files that it may refer to.

use serde_json::Value;

use super::assert_printable;
use crate::memory::SimulatedFilesystem;
use crate::platform::SimulatedPlatform;

/// The files into which the input is split at NUL bytes.
const FILES: [&str; 6] = [
    "compose.yaml",
    ".env",
    "kafka.env",
    "other.yaml",
    "server.properties",
    "Dockerfile",
];

/// Checks that no run panics or prints a control character, and that each finding has a location.
pub(super) fn check(bytes: &[u8]) {
    let contents = bytes.splitn(FILES.len(), |byte| *byte == 0);
    let files: Vec<(&str, &[u8])> = FILES.into_iter().zip(contents).collect();
    let disk = SimulatedFilesystem::new();
    let run = |arguments: &[&str]| {
        let mut platform = SimulatedPlatform::new(&disk);
        for (path, content) in &files {
            platform = platform.input(path, *content);
        }
        let code = platform.run(arguments);
        let lines = platform.stdout.iter().chain(&platform.stderr);
        lines.map(String::as_str).for_each(assert_printable);
        (code, platform.stdout.concat())
    };
    let (code, json) = run(&["check", "--json", "compose.yaml"]);
    assert_eq!(run(&["check", "compose.yaml"]).0, code);
    let report: Value = serde_json::from_str(&json).expect("valid JSON");
    for finding in report["findings"].as_array().expect("an array") {
        assert_location_exists(finding, &files);
    }
}

/// Asserts that a finding points to a line of one of `files`, or just past its end.
pub(super) fn assert_location_exists(finding: &Value, files: &[(&str, &[u8])]) {
    // The JSON for a single file of flags has only lines.
    let name = match finding["file"].as_str() {
        None if finding["rule"].is_null() => files[0].0,
        name => name.unwrap_or_default(),
    };
    let file = files.iter().find(|(path, _)| name == *path);
    let (_, content) = file.expect("the finding names a file");
    let line_ends = content.iter().filter(|byte| b"\r\n".contains(byte)).count();
    let line = finding["line"].as_u64().expect("a number");
    assert!((1..=line_ends as u64 + 2).contains(&line), "{finding}");
}
