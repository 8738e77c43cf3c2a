//! Support for the unit tests.

/// Reruns one test as the user `nobody`, and asserts that it passes. Root bypasses permission
/// checks.
pub(crate) fn rerun_as_nobody(test: &str) {
    use std::os::unix::process::CommandExt as _;
    const NOBODY: u32 = 65534;
    // `nobody` may not be allowed to enter the directories above the test binary.
    let mut command = std::process::Command::new("/proc/self/exe");
    command.args(["--exact", test]).env_remove("TMPDIR");
    let output = command.uid(NOBODY).gid(NOBODY).output().expect("it starts");
    let stdout = String::from_utf8_lossy(&output.stdout);
    assert!(stdout.contains("test result: ok. 1 passed"), "{stdout}");
}
