//! Damages the partition segments in a log directory at random, as power cuts and bad disks do.

use std::fs;
use std::path::{Path, PathBuf};

use crate::random::Random;

fn entries(directory: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(directory).into_iter().flatten();
    let mut paths: Vec<PathBuf> = paths.map(|entry| entry.expect("an entry").path()).collect();
    paths.sort();
    paths
}

/// Lists the non-empty segments of each partition, except the metadata log.
fn partitions(disk: &Path) -> Vec<Vec<PathBuf>> {
    let is_segment = |path: &PathBuf| {
        path.extension().is_some_and(|extension| extension == "log")
            && !path.to_string_lossy().contains("__cluster_metadata")
            && path.metadata().is_ok_and(|metadata| metadata.len() > 0)
    };
    let segments =
        |directory: &PathBuf| entries(directory).into_iter().filter(is_segment).collect();
    entries(disk)
        .iter()
        .map(segments)
        .filter(|paths: &Vec<_>| !paths.is_empty())
        .collect()
}

/// Truncates the last segment of most partitions. Half of the time, also empties the indexes and
/// the high watermark checkpoint, which would reveal the loss.
pub fn truncate_tails(disk: &Path, random: &mut Random) {
    let is_silent = random.below(2) == 0;
    for last in partitions(disk).iter().filter_map(|paths| paths.last()) {
        let bytes = fs::read(last).expect("a segment");
        let new_length = bytes.len() * random.below(130).min(100) / 100;
        fs::write(last, &bytes[..new_length]).expect("a segment");
        if is_silent {
            for file in [
                last.with_extension("index"),
                last.with_extension("timeindex"),
                disk.join("replication-offset-checkpoint"),
            ] {
                fs::write(file, "").expect("a small file");
            }
        }
    }
}

/// In about half of the partitions, corrupts, partly zeroes, truncates or removes one segment.
pub fn damage(disk: &Path, random: &mut Random) {
    for segments in partitions(disk) {
        let segment = &segments[random.below(segments.len() as u64)];
        let mut bytes = fs::read(segment).expect("a segment");
        let position = bytes.len() * random.below(1000) / 1000;
        match random.below(8) {
            0 => bytes[position] ^= 0x10,
            1 => bytes[position..]
                .iter_mut()
                .take(150)
                .for_each(|byte| *byte = 0),
            2 => bytes.truncate(position),
            3 => {
                fs::remove_file(segment).expect("a segment");
                continue;
            }
            _ => continue,
        }
        fs::write(segment, bytes).expect("a segment");
    }
}
