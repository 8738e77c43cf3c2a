//! Random accidents. Each step is drawn for the disk as the earlier steps have left it.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use super::files::{Folder, base_offset};
use super::restores::Restore;
use super::{Accident, DIRECTORIES, METADATA, batches};
use crate::golden;
use crate::random::Random;

const ARCHIVES: [&str; 3] = [
    "used-disks/rich.tar.gz",
    "used-disks/rich-kill.tar.gz",
    "node-states/base.tar.gz",
];

const WITH_BACKUPS: [&str; 2] = ["backups/life.tar.gz", "backups/aged.tar.gz"];

/// A killed node leaves 400 MB of preallocated indexes, and `--deep` reads them at each question.
/// With this command, they are those of a node with a smaller `log.index.size.max.bytes`.
const SMALLER_INDEXES: &str = "find . -name '*index' -size +1M -exec truncate -s 2400 {} +";

impl Accident {
    /// Unpacks a disk into a directory, and changes it in one to three steps that `seed` decides.
    pub fn drawn(seed: u64, into: &Path) -> Self {
        let mut random = Random::new(seed);
        let archive = random.pick(&ARCHIVES);
        golden::unpack(archive, into);
        golden::shell(SMALLER_INDEXES, into);
        let (mut lines, mut topic) = (vec![SMALLER_INDEXES.to_owned()], String::new());
        for _ in 0..=random.below(3) {
            let Some(target) = Target::draw(&mut random, into, &topic) else {
                break;
            };
            let line = target.fitting_step(&mut random);
            golden::shell(&line, into);
            lines.push(line);
            topic = target.name.split('-').next().unwrap_or_default().to_owned();
        }
        Self {
            name: format!("seed-{seed}"),
            archive: archive.into(),
            command: lines.join("\n"),
        }
    }

    /// Unpacks a disk, and mixes in one or two old or foreign copies. Half of the disks then have
    /// an ordinary accident too.
    pub fn drawn_with_backups(seed: u64, into: &Path) -> Self {
        let mut random = Random::new(seed);
        let archive = random.pick(&WITH_BACKUPS);
        golden::unpack(archive, into);
        let mut lines = Vec::new();
        let mut partition = "";
        let restores = 1 + random.below(2);
        while lines.len() < restores {
            if let Some(restore) = Restore::draw(&mut random, into) {
                golden::shell(&restore.command, into);
                lines.push(restore.command);
                partition = restore.partition;
            }
        }
        if random.below(2) == 0
            && let Some(target) = Target::draw(&mut random, into, partition)
        {
            let line = target.fitting_step(&mut random);
            golden::shell(&line, into);
            lines.push(line);
        }
        Self {
            name: format!("seed-{seed}"),
            archive: archive.into(),
            command: lines.join("\n"),
        }
    }
}

/// A segment with records, and the directories around it.
struct Target<'a> {
    root: &'a Path,
    disk: &'static str,
    other_disk: &'static str,
    folder: String,
    /// The last part of `folder`.
    name: String,
    /// The name of the segment, without `.log`.
    stem: String,
    /// The size of its whole batches.
    size: u64,
}

impl<'a> Target<'a> {
    fn draw(random: &mut Random, root: &'a Path, last_topic: &str) -> Option<Self> {
        let mut all = Vec::new();
        let [first, second] = DIRECTORIES;
        for (disk, other_disk) in [(first, second), (second, first)] {
            for (path, content) in Folder::read(root, disk).all() {
                let (folder, file) = path.rsplit_once('/')?;
                let (Some(base), Some((_, name))) = (base_offset(file), folder.rsplit_once('/'))
                else {
                    continue;
                };
                let whole = batches::in_order(&content.bytes).0;
                let size = whole.iter().map(|(_, bytes)| bytes.len() as u64).sum();
                if size > 0 && !name.ends_with("-delete") {
                    all.push(Self {
                        root,
                        disk,
                        other_disk,
                        folder: folder.into(),
                        name: name.into(),
                        stem: format!("{base:020}"),
                        size,
                    });
                }
            }
        }
        // The hard cases are steps that meet in one topic, which chance alone seldom gives.
        let is_related = |target: &Self| target.folder.contains(last_topic);
        if random.below(2) == 0 && all.iter().any(is_related) {
            all.retain(is_related);
        }
        (!all.is_empty()).then(|| all.swap_remove(random.below(all.len() as u64)))
    }

    fn fitting_step(&self, random: &mut Random) -> String {
        loop {
            if let Some(line) = self.step(random) {
                return line;
            }
        }
    }

    /// Returns a command, unless the drawn one does not fit the disk.
    fn step(&self, random: &mut Random) -> Option<String> {
        match random.below(20) {
            0..=4 => self.move_folder(random),
            5..=8 => self.copy_folder(random),
            9..=11 => Some(self.rotate(random)),
            12..=13 => self.move_segment(random),
            14..=15 => self.stray(random),
            16 => self.change_disk(random),
            _ => Some(self.damage(random)),
        }
    }

    fn vacant(&self, path: String) -> Option<String> {
        (!self.root.join(&path).exists()).then_some(path)
    }

    /// Returns a new path for the folder, and the start of a command that makes its parent.
    fn destination(&self, random: &mut Random) -> Option<(String, String)> {
        let Self {
            disk,
            other_disk,
            folder,
            name,
            ..
        } = self;
        let path = self.vacant(match random.below(8) {
            0 | 1 => format!("{other_disk}/{name}"),
            2 | 3 => format!(
                "{folder}{}",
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
            .vacant(parent.into())
            .map(|parent| format!("mkdir -p {parent}; "));
        (!Path::new(&path).starts_with(folder)).then(|| (path, mkdir.unwrap_or_default()))
    }

    fn move_folder(&self, random: &mut Random) -> Option<String> {
        let Self { folder, name, .. } = self;
        if random.below(6) == 0 {
            return Some(format!(
                "mv {folder} x; mkdir {folder}; mv x {folder}/{name}"
            ));
        }
        let (to, mkdir) = self.destination(random)?;
        Some(format!("{mkdir}mv {folder} {to}"))
    }

    fn copy_folder(&self, random: &mut Random) -> Option<String> {
        let Self {
            folder, stem, size, ..
        } = self;
        let (to, mkdir) = self.destination(random)?;
        let interruption = match random.below(7) {
            0 => format!("; rm {to}/{stem}.*"),
            1 => format!("; rm {folder}/{stem}.*"),
            2 => format!("; truncate -s {} {to}/{stem}.log", random.below(*size)),
            3 => format!("; rm -f {to}/partition.metadata {to}/leader-epoch-checkpoint"),
            4 => format!("; rm {folder}/{stem}.* {to}/{}.*", self.other_stem(random)?),
            _ => String::new(),
        };
        Some(format!("{mkdir}cp -a {folder} {to}{interruption}"))
    }

    fn other_stem(&self, random: &mut Random) -> Option<String> {
        let entries = fs::read_dir(self.root.join(&self.folder)).ok()?.flatten();
        let bases: BTreeSet<u64> = entries
            .filter_map(|entry| base_offset(entry.file_name().to_str()?))
            .collect();
        let base = bases.iter().nth(random.below(bases.len() as u64))?;
        Some(format!("{base:020}")).filter(|stem| *stem != self.stem)
    }

    fn rotate(&self, random: &mut Random) -> String {
        let Self { folder, stem, .. } = self;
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
        format!("for f in {folder}/{files}.log; do {action}; done")
    }

    fn move_segment(&self, random: &mut Random) -> Option<String> {
        let Self {
            disk,
            other_disk,
            folder,
            name,
            stem,
            ..
        } = self;
        let to = match random.below(6) {
            0 => format!("{folder}/old"),
            1 => format!("{other_disk}/{name}"),
            2 => (*disk).to_owned(),
            _ => {
                let to =
                    self.vacant(format!("{disk}/lost+found/#{}", 1000 + random.below(9000)))?;
                return Some(format!(
                    "mkdir -p {disk}/lost+found; mv {folder}/{stem}.log {to}"
                ));
            }
        };
        self.vacant(format!("{to}/{stem}.log"))?;
        Some(format!("mkdir -p {to}; mv {folder}/{stem}.* {to}"))
    }

    /// Does what a start does with a partition that has lost its `partition.metadata`.
    fn stray(&self, random: &mut Random) -> Option<String> {
        let Self {
            disk, folder, name, ..
        } = self;
        let (topic, number) = name.rsplit_once('-')?;
        let has = |path: String| self.vacant(path).is_none();
        let is_live = *folder == format!("{disk}/{name}") && number.len() == 1 && name != METADATA;
        let fits = is_live
            && has(format!("{folder}/partition.metadata"))
            && has(format!("{disk}/replication-offset-checkpoint"));
        let stray = format!(
            "{folder}.{:032x}-stray",
            u128::from_be_bytes(random.bytes())
        );
        // If the metadata was missing instead, the old directory keeps the file.
        let transfer = random.pick(&["mv", "cp"]);
        fits.then(|| format!(
            "mv {folder} {stray}; mkdir {folder}; {transfer} {stray}/partition.metadata {folder}; \
             for e in log index timeindex; do : > {folder}/00000000000000000000.$e; done; \
             sed -i 's/^{topic} {number} .*/{topic} {number} 0/' {disk}/*-offset-checkpoint"
        ))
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
                self.vacant(format!("{other_disk}/{disk}.bak"))?
            )),
            _ => Some(format!("find {disk} -name '*.log' -exec gzip -f {{}} +")),
        }
    }

    fn damage(&self, random: &mut Random) -> String {
        let Self {
            folder, stem, size, ..
        } = self;
        let at = random.below(*size);
        match random.below(6) {
            0 => format!("truncate -s {at} {folder}/{stem}.log"),
            1 => format!("rm {folder}/{stem}.log"),
            2 => format!("rm -f {folder}/partition.metadata"),
            3 => format!("rm -f {folder}/*index"),
            _ => format!(
                "head -c 32 /dev/zero | dd of={folder}/{stem}.log bs=1 seek={at} conv=notrunc status=none"
            ),
        }
    }
}
