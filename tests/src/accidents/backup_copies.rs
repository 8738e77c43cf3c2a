//! Generates accident steps that copy the wrong data into a log directory. It comes from two
//! directories of the archive: `monday/` is an older backup, and `staging/` is another cluster.

use std::path::Path;

use super::DIRECTORIES;
use crate::random::Random;

/// The partitions to copy, with what happened to each since the backup. Only `life.tar.gz` has
/// `staging/`.
const SOURCES: [&str; 12] = [
    "monday/d1/purged-0",  // expired in part
    "monday/d2/drained-0", // expired entirely
    "monday/d1/users-0",   // compacted
    "monday/d1/erased-0",  // deleted up to the middle of a segment
    "monday/d1/reborn-0",  // created again, with new records
    "monday/d2/again-0",   // created again, and empty
    "monday/d2/dropped-0", // deleted topic
    "monday/d2/orders-1",  // only appended to
    "staging/d1/fresh-0",
    "staging/d1/orders-0",
    "staging/d2/orders-1",
    "staging/d2/idle-0",
];

/// A step that brings a copy into a log directory.
pub(super) struct BackupCopy {
    pub(super) partition: &'static str,
    pub(super) command: String,
}

impl BackupCopy {
    /// Returns a random step, or `None` if it does not apply to this disk.
    pub(super) fn choose(random: &mut Random, root: &Path) -> Option<Self> {
        let source = random.pick(&SOURCES);
        let (source_disk, partition) = source.rsplit_once('/')?;
        let disk = random.pick(&DIRECTORIES);
        let target = format!("{disk}/{partition}");
        let exists = root.join(&target).exists();
        let backup = format!("{disk}/backup{}", random.below(1000));
        let for_each_segment = format!("for f in {source}/*.log; do");
        let command = match random.below(12) {
            // A copy beside the partitions: renamed, in a subdirectory, or as fsck leaves it.
            0 => format!("cp -a {source} {target}.bak"),
            1 => format!("mkdir -p {backup}; cp -a {source} {backup}"),
            2 => format!("mkdir -p {backup}/{partition}; cp {source}/*.log {backup}/{partition}"),
            3 => format!("cp -a {source_disk} {backup}"),
            4 => format!(
                "mkdir -p {disk}/lost+found; n=100; {for_each_segment} n=$((n+1)); cp $f {disk}/lost+found/#$n; done"
            ),
            // A backup that seems to be the metadata log of another node.
            5 => format!(
                "mkdir -p {backup}; cp -a monday/d1/__cluster_metadata-0 {backup}; \
                 sed 's/^node.id=.*/node.id=2/; s/^directory.id=..../directory.id=Node/' \
                 monday/d1/meta.properties > {backup}/meta.properties"
            ),
            // A partition that this directory lacks: whole, or without its segment at 20 or 25.
            6 | 7 if !exists => format!("cp -a {source} {disk}"),
            8 if !exists => format!("cp -a {source} {disk}; rm -f {target}/*2[05].*"),
            // Copies inside the existing partition, as from logrotate or a storage snapshot.
            6 => format!("{for_each_segment} gzip < $f > {target}/${{f##*/}}.gz; done"),
            7 => format!("{for_each_segment} cp $f {target}/${{f##*/}}.1; done"),
            8 => format!("mkdir -p {target}/.snapshot; cp -a {source} {target}/.snapshot/daily.0"),
            // The existing partition is deleted or moved away.
            9 if exists => format!("rm -r {target}; cp -a {source} {disk}"),
            10 if exists => {
                format!("mkdir -p {backup}; mv {target} {backup}; cp -a {source} {disk}")
            }
            11 if exists => format!("rm -r {target}; mkdir -p {backup}; cp -a {source} {backup}"),
            _ => return None,
        };
        root.join(source)
            .exists()
            .then_some(Self { partition, command })
    }
}
