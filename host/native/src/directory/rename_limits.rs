//! Reads the properties of an entry that can make `rename` fail despite sufficient permissions:
//! mount points, immutable flags and the sticky bit.

use cap_std::fs::{Dir, MetadataExt as _};
use krabka_format_formatter::internal::filesystem::RenameLimits;
use rustix::process::geteuid;

const STICKY: u32 = 0o1000;

/// The attributes that POSIX does not define.
#[derive(Default)]
struct Attributes {
    mount_id: Option<u64>,
    is_immutable: bool,
}

pub(super) fn read(directory: &Dir, name: &str) -> Option<RenameLimits> {
    let parent = directory.dir_metadata().ok()?;
    let entry = directory.symlink_metadata(name).ok()?;
    let entry_attributes = attributes(directory, name);
    let user = geteuid().as_raw();
    let mut limits = RenameLimits::default();
    limits.device = entry.dev();
    limits.mount_id = entry_attributes.mount_id;
    limits.is_immutable = entry_attributes.is_immutable;
    limits.is_mount_point = match entry_attributes.mount_id {
        Some(_) => entry_attributes.mount_id != attributes(directory, ".").mount_id,
        // On an overlay file system, a plain file may have the device of a lower layer.
        None => entry.is_dir() && entry.dev() != parent.dev(),
    };
    limits.is_sticky_protected =
        parent.mode() & STICKY != 0 && ![0, parent.uid(), entry.uid()].contains(&user);
    Some(limits)
}

#[cfg(target_os = "linux")]
fn attributes(directory: &Dir, name: &str) -> Attributes {
    use rustix::fs::{AtFlags, StatxAttributes, StatxFlags, statx};

    let Ok(status) = statx(
        directory,
        name,
        AtFlags::SYMLINK_NOFOLLOW,
        StatxFlags::MNT_ID,
    ) else {
        return Attributes::default();
    };
    let has_mount_id = status.stx_mask & StatxFlags::MNT_ID.bits() != 0;
    let immutable_flags = StatxAttributes::IMMUTABLE | StatxAttributes::APPEND;
    Attributes {
        mount_id: has_mount_id.then_some(status.stx_mnt_id),
        is_immutable: status.stx_attributes.intersects(immutable_flags),
    }
}

#[cfg(target_vendor = "apple")]
fn attributes(directory: &Dir, name: &str) -> Attributes {
    use rustix::fs::{AtFlags, statat};

    /// `UF_IMMUTABLE`, `UF_APPEND`, `SF_IMMUTABLE` and `SF_APPEND` of chflags(2).
    const IMMUTABLE_FLAGS: u32 = 0x2 | 0x4 | 0x2_0000 | 0x4_0000;
    let status = statat(directory, name, AtFlags::SYMLINK_NOFOLLOW);
    Attributes {
        mount_id: None,
        is_immutable: status.is_ok_and(|status| status.st_flags & IMMUTABLE_FLAGS != 0),
    }
}

#[cfg(not(any(target_os = "linux", target_vendor = "apple")))]
fn attributes(_: &Dir, _: &str) -> Attributes {
    Attributes::default()
}
