//! Generates random accidents from a seed.
//!
//! Each step is a shell command that moves, copies, rotates or damages files around one segment. It
//! runs before the next step is chosen, so every step applies to the disk as it then is.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use super::backup_copies::BackupCopy;
use super::files::{DirectoryTree, base_offset};
use super::{Accident, DIRECTORIES, METADATA, batches};
use crate::golden;
use crate::random::Random;

const ARCHIVES: [&str; 3] = [
    "used-disks/rich.tar.gz",
    "used-disks/rich-kill.tar.gz",
    "node-states/base.tar.gz",
];

const ARCHIVES_WITH_BACKUPS: [&str; 2] = ["backups/life.tar.gz", "backups/aged.tar.gz"];

/// A killed node leaves 400 MB of preallocated indexes, which every `doctor --deep` would read.
/// This command shrinks them, as if `log.index.size.max.bytes` were smaller.
const SHRINK_INDEXES: &str = "find . -name '*index' -size +1M -exec truncate -s 2400 {} +";

impl Accident {
    /// Unpacks a disk into a directory, and applies one to three random steps.
    pub fn random(seed: u64, into: &Path) -> Self {
        let mut random = Random::new(seed);
        let archive = random.pick(&ARCHIVES);
        golden::unpack(archive, into);
        golden::shell(SHRINK_INDEXES, into);
        let mut commands = vec![SHRINK_INDEXES.to_owned()];
        let mut topic = String::new();
        for _ in 0..=random.below(3) {
            let Some(target) = TargetSegment::choose(&mut random, into, &topic) else {
                break;
            };
            let command = target.random_step(&mut random);
            golden::shell(&command, into);
            commands.push(command);
            topic = target.name.split('-').next().unwrap_or_default().to_owned();
        }
        Self {
            name: format!("seed-{seed}"),
            archive: archive.into(),
            command: commands.join("\n"),
        }
    }

    /// Unpacks a disk, and mixes in one or two old or foreign copies. Half of the disks then have
    /// an ordinary accident too.
    pub fn random_with_backups(seed: u64, into: &Path) -> Self {
        let mut random = Random::new(seed);
        let archive = random.pick(&ARCHIVES_WITH_BACKUPS);
        golden::unpack(archive, into);
        let mut commands = Vec::new();
        let mut partition = "";
        let copy_count = 1 + random.below(2);
        while commands.len() < copy_count {
            if let Some(copy) = BackupCopy::choose(&mut random, into) {
                golden::shell(&copy.command, into);
                commands.push(copy.command);
                partition = copy.partition;
            }
        }
        if random.below(2) == 0
            && let Some(target) = TargetSegment::choose(&mut random, into, partition)
        {
            let command = target.random_step(&mut random);
            golden::shell(&command, into);
            commands.push(command);
        }
        Self {
            name: format!("seed-{seed}"),
            archive: archive.into(),
            command: commands.join("\n"),
        }
    }
}

/// The non-empty segment that a step acts on, and the directories around it.
struct TargetSegment<'a> {
    root: &'a Path,
    disk: &'static str,
    other_disk: &'static str,
    dir: String,
    /// The last part of `dir`.
    name: String,
    /// The name of the segment, without `.log`.
    stem: String,
    /// The total size of the segment's intact batches.
    size: u64,
}

impl<'a> TargetSegment<'a> {
    fn choose(random: &mut Random, root: &'a Path, last_topic: &str) -> Option<Self> {
        let mut candidates = Vec::new();
        let [first, second] = DIRECTORIES;
        for (disk, other_disk) in [(first, second), (second, first)] {
            for (path, content) in DirectoryTree::read(root, disk).all_files() {
                let (dir, file) = path.rsplit_once('/')?;
                let (Some(base), Some((_, name))) = (base_offset(file), dir.rsplit_once('/'))
                else {
                    continue;
                };
                let intact = batches::read_until_damage(&content.bytes).0;
                let size = intact.iter().map(|(_, bytes)| bytes.len() as u64).sum();
                if size > 0 && !name.ends_with("-delete") {
                    candidates.push(Self {
                        root,
                        disk,
                        other_disk,
                        dir: dir.into(),
                        name: name.into(),
                        stem: format!("{base:020}"),
                        size,
                    });
                }
            }
        }
        // Several steps on one topic make the hard cases, and a uniform choice rarely gives those.
        let is_related = |target: &Self| target.dir.contains(last_topic);
        if random.below(2) == 0 && candidates.iter().any(is_related) {
            candidates.retain(is_related);
        }
        (!candidates.is_empty())
            .then(|| candidates.swap_remove(random.below(candidates.len() as u64)))
    }

    fn random_step(&self, random: &mut Random) -> String {
        loop {
            if let Some(command) = self.try_random_step(random) {
                return command;
            }
        }
    }

    /// Returns a random command, or `None` if it does not apply to this disk.
    fn try_random_step(&self, random: &mut Random) -> Option<String> {
        match random.below(20) {
            0..=4 => self.move_directory(random),
            5..=8 => self.copy_directory(random),
            9..=11 => Some(self.rotate(random)),
            12..=13 => self.move_segment(random),
            14..=15 => self.mark_stray(random),
            16 => self.change_disk(random),
            _ => Some(self.damage(random)),
        }
    }

    /// Returns `path` if nothing exists there.
    fn unused_path(&self, path: String) -> Option<String> {
        (!self.root.join(&path).exists()).then_some(path)
    }

    /// Returns an unused path for the directory, and a command prefix that creates its parent.
    fn destination(&self, random: &mut Random) -> Option<(String, String)> {
        let Self {
            disk,
            other_disk,
            dir,
            name,
            ..
        } = self;
        let path = self.unused_path(match random.below(8) {
            0 | 1 => format!("{other_disk}/{name}"),
            2 | 3 => format!(
                "{dir}{}",
                random.pick(&[".old", ".bak", "_copy", "-20261227"])
            ),
            4 => format!("{disk}/{}{name}", random.pick(&["old-", "."])),
            5 => format!(
                "{}/{}/{name}",
                random.pick(&DIRECTORIES),
                random.pick(&["backup", "tmp/kafka"])
            ),
            _ => format!("{disk}/lost+found/#{}", 1000 + random.below(9000)),
        })?;
        let parent = path.rsplit_once('/')?.0;
        let mkdir = self
            .unused_path(parent.into())
            .map(|parent| format!("mkdir -p {parent}; "));
        (!Path::new(&path).starts_with(dir)).then(|| (path, mkdir.unwrap_or_default()))
    }

    fn move_directory(&self, random: &mut Random) -> Option<String> {
        let Self { dir, name, .. } = self;
        if random.below(6) == 0 {
            return Some(format!("mv {dir} x; mkdir {dir}; mv x {dir}/{name}"));
        }
        let (to, mkdir) = self.destination(random)?;
        Some(format!("{mkdir}mv {dir} {to}"))
    }

    fn copy_directory(&self, random: &mut Random) -> Option<String> {
        let Self {
            dir, stem, size, ..
        } = self;
        let (to, mkdir) = self.destination(random)?;
        let interruption = match random.below(7) {
            0 => format!("; rm {to}/{stem}.*"),
            1 => format!("; rm {dir}/{stem}.*"),
            2 => format!("; truncate -s {} {to}/{stem}.log", random.below(*size)),
            3 => format!("; rm -f {to}/partition.metadata {to}/leader-epoch-checkpoint"),
            4 => format!("; rm {dir}/{stem}.* {to}/{}.*", self.other_stem(random)?),
            _ => String::new(),
        };
        Some(format!("{mkdir}cp -a {dir} {to}{interruption}"))
    }

    fn other_stem(&self, random: &mut Random) -> Option<String> {
        let entries = fs::read_dir(self.root.join(&self.dir)).ok()?.flatten();
        let bases: BTreeSet<u64> = entries
            .filter_map(|entry| base_offset(entry.file_name().to_str()?))
            .collect();
        let base = bases.iter().nth(random.below(bases.len() as u64))?;
        Some(format!("{base:020}")).filter(|stem| *stem != self.stem)
    }

    /// Treats segments as logrotate treats text logs.
    fn rotate(&self, random: &mut Random) -> String {
        let Self { dir, stem, .. } = self;
        let files = random.pick(&[stem.as_str(), "*"]);
        let action = random.pick(&[
            "mv $f $f.1",
            "mv $f $f.1; : > $f",
            "mv $f $f-20261227",
            "cp $f $f.bak",
            "gzip -f $f",
            "gzip -f $f",
            "gzip < $f > $f.2.gz; : > $f",
        ]);
        format!("for f in {dir}/{files}.log; do {action}; done")
    }

    fn move_segment(&self, random: &mut Random) -> Option<String> {
        let Self {
            disk,
            other_disk,
            dir,
            name,
            stem,
            ..
        } = self;
        let to = match random.below(6) {
            0 => format!("{dir}/old"),
            1 => format!("{other_disk}/{name}"),
            2 => (*disk).to_owned(),
            _ => {
                let to =
                    self.unused_path(format!("{disk}/lost+found/#{}", 1000 + random.below(9000)))?;
                return Some(format!(
                    "mkdir -p {disk}/lost+found; mv {dir}/{stem}.log {to}"
                ));
            }
        };
        self.unused_path(format!("{to}/{stem}.log"))?;
        Some(format!("mkdir -p {to}; mv {dir}/{stem}.* {to}"))
    }

    /// Imitates a start of Kafka on a partition without `partition.metadata`: the directory is
    /// renamed to `…-stray`, and an empty one replaces it.
    fn mark_stray(&self, random: &mut Random) -> Option<String> {
        let Self {
            disk, dir, name, ..
        } = self;
        let (topic, number) = name.rsplit_once('-')?;
        let exists = |path: String| self.unused_path(path).is_none();
        let is_live = *dir == format!("{disk}/{name}") && number.len() == 1 && name != METADATA;
        let is_applicable = is_live
            && exists(format!("{dir}/partition.metadata"))
            && exists(format!("{disk}/replication-offset-checkpoint"));
        let stray = format!("{dir}.{:032x}-stray", u128::from_be_bytes(random.bytes()));
        // `cp` imitates a topic that the metadata log lacked: the stray directory keeps the file.
        let transfer = random.pick(&["mv", "cp"]);
        is_applicable.then(|| {
            format!(
                "mv {dir} {stray}; mkdir {dir}; {transfer} {stray}/partition.metadata {dir}; \
             for e in log index timeindex; do : > {dir}/00000000000000000000.$e; done; \
             sed -i 's/^{topic} {number} .*/{topic} {number} 0/' {disk}/*-offset-checkpoint"
            )
        })
    }

    fn change_disk(&self, random: &mut Random) -> Option<String> {
        let Self {
            disk, other_disk, ..
        } = self;
        let nest = format!("mv {disk} x; mkdir {disk}; mv x {disk}/data");
        let is_formatted = self.root.join(disk).join("meta.properties").exists();
        match random.below(4) {
            0 => Some(nest),
            1 => is_formatted.then(|| format!("{nest}; cp {disk}/data/meta.properties {disk}")),
            2 => Some(format!(
                "cp -a {disk} {}",
                self.unused_path(format!("{other_disk}/{disk}.bak"))?
            )),
            _ => Some(format!("find {disk} -name '*.log' -exec gzip -f {{}} +")),
        }
    }

    fn damage(&self, random: &mut Random) -> String {
        let Self {
            dir, stem, size, ..
        } = self;
        let at = random.below(*size);
        match random.below(6) {
            0 => format!("truncate -s {at} {dir}/{stem}.log"),
            1 => format!("rm {dir}/{stem}.log"),
            2 => format!("rm -f {dir}/partition.metadata"),
            3 => format!("rm -f {dir}/*index"),
            _ => format!(
                "head -c 32 /dev/zero | dd of={dir}/{stem}.log bs=1 seek={at} conv=notrunc status=none"
            ),
        }
    }
}
