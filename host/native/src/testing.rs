//! Support for the unit tests.

/// Runs a test of this program again, as a user whom permissions bind.
pub(crate) fn pass_as_nobody(test: &str) {
    use std::os::unix::process::CommandExt as _;
    const NOBODY: u32 = 65534;
    // That user may have no way to the program's path.
    let mut again = std::process::Command::new("/proc/self/exe");
    again.args(["--exact", test]).env_remove("TMPDIR");
    let ended = again.uid(NOBODY).gid(NOBODY).output().expect("it starts");
    let printed = String::from_utf8_lossy(&ended.stdout);
    assert!(printed.contains("test result: ok. 1 passed"), "{printed}");
}
