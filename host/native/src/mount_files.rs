//! Parses the files that declare mounts, and the kernel's list of what is mounted.

use std::path::PathBuf;

use ini_core::{Item, Parser};
use mount_fstab::escape::decode_escapes;
use mount_fstab::{Entry, Fstab};

/// A mount point that a file declares.
#[derive(Debug, PartialEq, Eq)]
pub struct Declaration {
    /// The mount point, which may lead through symbolic links.
    pub mount_point: PathBuf,
    /// True if nothing mounts the volume unless a user asks for it.
    pub is_manual: bool,
}

/// A line of `/proc/self/mounts`.
#[derive(Debug, PartialEq, Eq)]
pub struct Mount {
    /// The mount point, without symbolic links.
    pub point: PathBuf,
    /// True if a lookup below the mount point may wait for a server, or trigger a mount.
    pub may_block: bool,
}

/// The options with which systemd mounts a volume despite `noauto`.
const PULLED_IN_BY: [&str; 3] = [
    "x-systemd.automount",
    "x-systemd.required-by",
    "x-systemd.wanted-by",
];

/// Lists the volumes of an fstab. Like mount(8), this skips a line that it cannot parse.
pub fn parse_fstab(text: &str) -> Vec<Declaration> {
    let parse_line = |line: &str| {
        // The last two fields concern only dump and fsck, and a comment may stand in their place.
        let fields: Vec<&str> = line.split_ascii_whitespace().take(4).collect();
        Fstab::parse_str(&fields.join(" "))
            .ok()?
            .into_entries()
            .pop()
    };
    let declaration = |entry: Entry| Declaration {
        mount_point: entry.file.as_path().into(),
        is_manual: entry.options.is_noauto()
            && !PULLED_IN_BY.iter().any(|name| entry.options.has(name)),
    };
    let entries = text.lines().filter_map(parse_line);
    let volumes = entries.filter(|entry| !entry.is_swap()).map(declaration);
    volumes.filter(|it| it.mount_point.is_absolute()).collect()
}

/// Returns the volume of a systemd mount unit.
pub fn parse_mount_unit(text: &str) -> Option<Declaration> {
    let mut is_in_mount = false;
    let mut mount_point = None;
    for item in Parser::new(text).auto_trim(true) {
        match item {
            Item::Section(name) => is_in_mount = name == "Mount",
            Item::Property("Where", value) if is_in_mount => mount_point = value,
            _ => {}
        }
    }
    Some(Declaration {
        mount_point: Some(PathBuf::from(mount_point?)).filter(|path| path.is_absolute())?,
        is_manual: false,
    })
}

/// Lists the mounts of `/proc/self/mounts`. Its other fields are not validated: a skipped line would
/// make a mounted volume look unmounted.
pub fn parse_mounts(text: &str) -> Vec<Mount> {
    const MAY_BLOCK: [&str; 7] = ["9p", "autofs", "ceph", "cifs", "fuse", "nfs", "smb"];
    let parse_line = |line: &str| {
        let mut fields = line.split(' ').skip(1);
        let (point, kind) = (fields.next()?, fields.next()?);
        Some(Mount {
            point: decode_escapes(point).into(),
            may_block: MAY_BLOCK.iter().any(|prefix| kind.starts_with(prefix)),
        })
    };
    text.lines().filter_map(parse_line).collect()
}
