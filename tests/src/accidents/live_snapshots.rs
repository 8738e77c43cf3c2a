//! Generates accidents in which a log is lost, and only a file system snapshot of it remains.
//!
//! The archive's `killed/` is a copy of the running node during its last run, so its epochs and end
//! offsets look current. Each snapshot is that copy with one change undone: a retention setting or
//! a deletion of records. Restoring it would silently revert that change.

use std::path::Path;

use super::files::DirectoryTree;
use super::{Accident, METADATA, batches};
use crate::golden;
use crate::random::Random;

const ARCHIVE: &str = "backups/life.tar.gz";

/// Partitions whose records were deleted (by retention, request or compaction) after the backup in
/// `monday/` was taken.
const WITH_DELETIONS: [&str; 4] = ["d1/purged-0", "d2/drained-0", "d1/erased-0", "d1/users-0"];

impl Accident {
    /// Unpacks a disk, and replaces one log with a snapshot that `seed` decides.
    pub fn random_with_live_snapshot(seed: u64, into: &Path) -> Self {
        let mut random = Random::new(seed);
        golden::unpack(ARCHIVE, into);
        let mut lines =
            vec!["find killed -name '*index' -size +1M -exec truncate -s 2400 {} +".to_owned()];
        if random.below(2) == 0 {
            lines.push("rm -r d1 d2; cp -a killed/d1 killed/d2 .".into());
        }
        let log = if random.below(3) == 0 {
            lines.push(undo_setting(&mut random, into));
            format!("d1/{METADATA}")
        } else {
            let log = random.pick(&WITH_DELETIONS);
            lines.push(undo_deletion(&mut random, log));
            log.to_owned()
        };
        let (disk, name) = log.split_once('/').expect("a log is on a disk");
        let snapshot = match random.below(3) {
            0 => format!("{log}.hourly"),
            1 => format!("{disk}/.snapshot/hourly.0/{name}"),
            _ => format!("d2/mirror/{name}"),
        };
        lines.push(format!(
            "rm -r {log}; mkdir -p {snapshot}; cp -a killed/{log}/. {snapshot}"
        ));
        let command = lines.join("\n");
        golden::shell(&command, into);
        Self {
            name: format!("seed-{seed}"),
            archive: ARCHIVE.into(),
            command,
        }
    }
}

/// Returns a command that truncates the copied metadata log before a change of retention.
fn undo_setting(random: &mut Random, root: &Path) -> String {
    const KEY: &[u8] = b"retention.";
    let log = DirectoryTree::read(root, &format!("killed/d1/{METADATA}"));
    let mut position = 0;
    let mut changes = Vec::new();
    for (_, bytes) in batches::read_until_damage(log.segments()[0].1).0 {
        if bytes.windows(KEY.len()).any(|part| part == KEY) {
            changes.push(position);
        }
        position += bytes.len();
    }
    let size = changes[random.below(changes.len() as u64)];
    format!("truncate -s {size} {}/*.log", log.path)
}

/// Returns a command that adds the deleted segments back to the copy of a partition.
fn undo_deletion(random: &mut Random, log: &str) -> String {
    let segments = format!("cp monday/{log}/*.log monday/{log}/*index killed/{log}");
    // A mirror without `--delete` keeps the old segments beside the current leader epochs.
    if random.below(2) == 0 {
        return segments;
    }
    format!("{segments}; sed -i '3s/ .*/ 0/' killed/{log}/leader-epoch-checkpoint")
}
