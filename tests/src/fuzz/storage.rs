//! Fuzzes `kafka-storage` with a command line and a `server.properties`.

use super::assert_printable;
use crate::memory::SimulatedFilesystem;
use crate::platform::SimulatedPlatform;

/// Checks that no run panics or prints a control character, that a failed run formats nothing, and
/// that a formatted node can restart.
///
/// The first line has the arguments, and the other lines are the file `f`.
pub(super) fn check(bytes: &[u8]) {
    let mut parts = bytes.splitn(2, |byte| *byte == b'\n');
    let line = String::from_utf8_lossy(parts.next().unwrap_or_default());
    let file = parts.next().unwrap_or_default();
    // Deriving the keys of a credential is slow, and has its own target.
    let arguments: Vec<&str> = line
        .split(' ')
        .filter(|word| !word.contains("password"))
        .collect();
    let disk = SimulatedFilesystem::new();
    let run = |arguments: &[&str]| {
        let mut platform = SimulatedPlatform::new(&disk).input("f", file);
        let code = platform.run_storage(arguments);
        let texts = platform.stdout.iter().chain(&platform.stderr);
        texts
            .flat_map(|text| text.split('\n'))
            .for_each(assert_printable);
        (code, platform.stdout.concat())
    };
    let before = disk.contents();
    assert!(run(&["check", "f", "f"]).0 <= 4);
    let (code, output) = run(&arguments);
    if code == 0 && output.starts_with("Bootstrap metadata") && !arguments.contains(&"--") {
        let (code, output) = run(&[&arguments[..], &["-g"]].concat());
        assert_eq!(code, 0);
        assert!(output.ends_with("already formatted."), "{output}");
    } else if code != 0 {
        let is_meta_properties = |path: &&String| path.ends_with("/meta.properties");
        let formatted_count = disk.contents().keys().filter(is_meta_properties).count();
        assert_eq!(
            formatted_count,
            before.keys().filter(is_meta_properties).count()
        );
    }
}
