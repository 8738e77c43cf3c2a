//! Support for the unit tests.

use std::os::unix::process::CommandExt as _;
use std::process::Command;

/// Reruns one test as the user `nobody`, and asserts that it passes. Root bypasses permission
/// checks.
pub(crate) fn rerun_as_nobody(test: &str) {
    const NOBODY: u32 = 65534;
    // `nobody` may not be allowed to reach or run the test binary, so it gets a copy. `install` sets
    // mode 755, whatever the umask is.
    let folder = tempfile::tempdir().expect("a temporary directory");
    let copy = folder.path().join("test");
    let installed = Command::new("sh")
        .args(["-ec", r#"install -d "$1"; install "$0" "$1/test""#])
        .arg(std::env::current_exe().expect("a test has a path"))
        .arg(folder.path())
        .status();
    assert!(installed.expect("sh starts").success());

    let mut command = Command::new(copy);
    command.args(["--exact", test]).env_remove("TMPDIR");
    let output = command.uid(NOBODY).gid(NOBODY).output().expect("it starts");
    let stdout = String::from_utf8_lossy(&output.stdout);
    assert!(stdout.contains("test result: ok. 1 passed"), "{stdout}");
}
