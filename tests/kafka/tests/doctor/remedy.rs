//! Runs the commands that `doctor` prints.

use std::fs;
use std::process::Command;

use crate::disk::Disk;
use crate::report::{Report, search_path};

/// A remedy may uncover the next finding, so `doctor` runs up to this many times.
const ROUNDS: usize = 4;

/// Runs the commands for a disk, and returns what `doctor` says then.
///
/// # Errors
/// If a command fails, or if the bytes of a file are in no file afterwards.
pub(crate) fn apply(disk: &Disk) -> Result<Report, String> {
    let before = files(disk);
    let mut report = Report::deep(disk);
    for _ in 0..ROUNDS {
        if report.commands().is_empty() {
            break;
        }
        for command in report.commands() {
            run(disk, command)?;
        }
        report = Report::deep(disk);
    }
    let mut after = files(disk);
    for (path, bytes) in before {
        let kept = after.iter().position(|(_, other)| *other == bytes);
        after.swap_remove(kept.ok_or(format!("the commands have lost {path}"))?);
    }
    Ok(report)
}

pub(crate) fn run(disk: &Disk, command: &str) -> Result<(), String> {
    let mut shell = Command::new("sh");
    shell.args(["-ec", command]).env("PATH", search_path());
    shell.env("MOUNTED", "yes");
    let output = shell.current_dir(disk.path()).output().unwrap();
    let errors = String::from_utf8_lossy(&output.stderr);
    let succeeded = output.status.success().then_some(());
    succeeded.ok_or_else(|| format!("{command:?} has failed: {errors:?}"))
}

/// Returns the path and the bytes of each file. A remedy may change `server.properties`.
fn files(disk: &Disk) -> Vec<(String, Vec<u8>)> {
    let read = |name: String| {
        let path = disk.path().join(&name);
        let is_data = !path.is_symlink() && name != "server.properties";
        Some((name, fs::read(path).ok().filter(|_| is_data)?))
    };
    disk.paths().into_iter().filter_map(read).collect()
}
