//! Mounts a small tmpfs for each case, in a private mount namespace.

use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

use krabka_format_tests::environment::temporary_directory;
use krabka_format_tests::forms::Unavailable;

/// The variable that marks a process with its own mount namespace.
const NAMESPACE_VARIABLE: &str = "KRABKA_FORMAT_OWN_MOUNTS";

/// Restarts this program in its own mount namespace, unless it already runs in
/// one. The mounts disappear when the program ends, even if it is killed. No
/// other process sees them.
///
/// # Errors
/// If this user may not mount a file system, or `unshare` does not start.
pub(crate) fn enter_mount_namespace() -> Result<(), Unavailable> {
    if env::var_os(NAMESPACE_VARIABLE).is_some() {
        return Ok(());
    }
    let unshare = || {
        let mut command = Command::new("unshare");
        command.args(["--mount", "--propagation", "private", "--"]);
        command
    };
    let probe = r#"mount -t tmpfs tmpfs "$0""#;
    let directory = temporary_directory();
    let permitted = unshare()
        .args(["sh", "-c", probe])
        .arg(directory.path())
        .stderr(Stdio::null())
        .status();
    let cause = match permitted {
        Ok(status) if status.success() => {
            let program = env::current_exe().expect("a test has a path");
            let arguments = env::args_os().skip(1);
            unshare()
                .arg(program)
                .args(arguments)
                .env(NAMESPACE_VARIABLE, "1")
                .exec()
                .to_string()
        }
        Ok(_) => "this user may not mount a file system: run the test as root".to_owned(),
        Err(error) => format!("unshare does not start: {error}"),
    };
    Err(Unavailable {
        missing: "no mounts",
        remedy: cause,
    })
}

/// A file system in memory, unmounted at the end of the case.
pub(crate) struct Disk {
    root: PathBuf,
}

impl Disk {
    /// Mounts a tmpfs with these options at `root`, a directory.
    pub(crate) fn mount(root: PathBuf, options: &str) -> Self {
        let disk = Self { root };
        disk.run("mount", &["-t", "tmpfs", "-o", options, "tmpfs"]);
        disk
    }

    pub(crate) fn root(&self) -> &Path {
        &self.root
    }

    /// Makes the file system read-only.
    pub(crate) fn make_read_only(&self) {
        self.run("mount", &["-o", "remount,ro"]);
    }

    /// Writes files with these bytes until the disk is full.
    pub(crate) fn fill(&self, bytes: &[u8]) -> Filler {
        let directory = self.root.join("filler");
        fs::create_dir(&directory).expect("an empty disk has room");
        let mut files = Vec::new();
        loop {
            assert!(files.len() < 1000, "the disk never gets full");
            let file = directory.join(files.len().to_string());
            let written = fs::write(&file, bytes);
            if let Err(error) = written {
                assert_eq!(error.kind(), std::io::ErrorKind::StorageFull);
                // The failed write may have created an empty file.
                fs::remove_file(&file).ok();
                return Filler { files };
            }
            files.push(file);
        }
    }

    fn run(&self, program: &str, arguments: &[&str]) {
        let status = Command::new(program)
            .args(arguments)
            .arg(&self.root)
            .status();
        assert!(
            status.expect("it starts").success(),
            "{program} {arguments:?}"
        );
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        self.run("umount", &["--lazy"]);
    }
}

/// The files that fill a disk.
pub(crate) struct Filler {
    files: Vec<PathBuf>,
}

impl Filler {
    /// Removes this many files, to make room.
    pub(crate) fn remove(&mut self, count: usize) {
        for file in self.files.drain(..count) {
            fs::remove_file(file).expect("it is ours");
        }
    }

    /// Removes all files, to make room.
    pub(crate) fn remove_all(&mut self) {
        self.remove(self.files.len());
    }
}
