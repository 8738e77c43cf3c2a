//! Checks the permissions and the free space of a directory, without changing it.

use std::sync::LazyLock;

use cap_std::fs::{Dir, MetadataExt};
use krabka_format_formatter::filesystem::{self, Fault, Operation, Room};
use krabka_format_os::fault;
use rustix::fs::{
    Access, AtFlags, FileType, StatVfs, StatVfsMountFlags, accessat, fstatvfs, statat,
};
#[cfg(target_os = "linux")]
use rustix::fs::{FsWord, PROC_SUPER_MAGIC, fstatfs};
use rustix::io::Errno;
use rustix::process::geteuid;

use crate::ambient::process::real_owner;

/// Checks whether entries could be created in a directory, and returns the free space.
///
/// # Errors
/// The fault that the creation of an entry would cause.
pub fn room(directory: &Dir) -> Result<Room, Fault> {
    let cannot_create = |errno: Errno| fault(Operation::Create, &errno.into());
    let stats = fstatvfs(directory).ok();
    let is_read_only = |stats: &StatVfs| stats.f_flag.contains(StatVfsMountFlags::RDONLY);
    if stats.as_ref().is_some_and(is_read_only) {
        return Err(cannot_create(Errno::ROFS));
    }
    let is_removed = directory
        .dir_metadata()
        .is_ok_and(|metadata| metadata.nlink() == 0);
    if is_removed {
        return Err(cannot_create(Errno::NOENT));
    }
    refuse_procfs_and_sysfs(directory).map_err(cannot_create)?;
    check_access(directory, ".", Access::WRITE_OK | Access::EXEC_OK).map_err(cannot_create)?;
    Ok(stats.map_or(Room::UNLIMITED, |stats| {
        free_space(&stats, geteuid().is_root())
    }))
}

/// Returns what this user may do with an entry, or with the directory itself.
pub fn access_to(directory: &Dir, name: Option<&str>) -> Option<filesystem::Access> {
    // Cached: this runs for every file of a node, and the program never changes its user.
    static USER: LazyLock<u32> = LazyLock::new(|| geteuid().as_raw());
    let enter = name.map_or(Access::EXEC_OK, |_| Access::empty());
    let name = name.unwrap_or(".");
    let mut granted = filesystem::Access::new(true, true);
    granted.user = Some(*USER);
    if *USER == 0 {
        let status = statat(directory, name, AtFlags::empty()).ok()?;
        let owner = real_owner(status.st_uid, status.st_gid);
        let is_directory = FileType::from_raw_mode(status.st_mode).is_dir();
        #[allow(
            clippy::useless_conversion,
            reason = "a mode has 16 bits on some systems"
        )]
        return Some(filesystem::Access::of_root(
            owner,
            status.st_mode.into(),
            is_directory,
        ));
    }
    match check_access(directory, name, Access::READ_OK | Access::WRITE_OK | enter) {
        Ok(()) => return Some(granted),
        // A read-only mount says nothing about the node, which may mount the disk read-write.
        Err(Errno::ROFS) => {}
        Err(Errno::ACCESS | Errno::PERM) => granted.may_write = false,
        Err(_) => return None,
    }
    granted.may_read = check_access(directory, name, Access::READ_OK | enter).is_ok();
    Some(granted)
}

/// Refuses the directories of procfs and sysfs, with the errors that the kernel returns for
/// new entries there. The permissions of these directories may allow new entries all the same.
#[cfg(target_os = "linux")]
fn refuse_procfs_and_sysfs(directory: &Dir) -> Result<(), Errno> {
    const SYSFS_MAGIC: FsWord = 0x6265_6572;
    match fstatfs(directory).map(|stats| stats.f_type) {
        Ok(PROC_SUPER_MAGIC) => Err(Errno::NOENT),
        Ok(SYSFS_MAGIC) => Err(Errno::PERM),
        _ => Ok(()),
    }
}

#[cfg(not(target_os = "linux"))]
fn refuse_procfs_and_sysfs(_: &Dir) -> Result<(), Errno> {
    Ok(())
}

/// Checks the access of the process's effective user. If the system refuses this check with EPERM,
/// checks the access of the real user instead.
pub(crate) fn check_access(directory: &Dir, name: &str, access: Access) -> Result<(), Errno> {
    match accessat(directory, name, access, AtFlags::EACCESS) {
        // Some container runtimes return EPERM for system calls that they do not know, such as
        // `faccessat2`. Without flags, the older `faccessat` is used.
        Err(Errno::PERM) => accessat(directory, name, access, AtFlags::empty()),
        result => result,
    }
}

/// Returns the free space that a file system reports. If the file system does not count its
/// blocks or its entries, their number is unlimited.
fn free_space(stats: &StatVfs, is_root: bool) -> Room {
    // Some blocks are reserved for root.
    let blocks = if is_root {
        stats.f_bfree
    } else {
        stats.f_bavail
    };
    let entries = if is_root {
        stats.f_ffree
    } else {
        stats.f_favail
    };
    let bytes = blocks.saturating_mul(stats.f_frsize);
    Room {
        // `Room` counts blocks of 4 KiB. A smaller block counts as one too, since it can hold a
        // small file.
        blocks: match stats.f_blocks {
            0 => u64::MAX,
            _ => blocks.max(Room::blocks_of(bytes)),
        },
        entries: match stats.f_files {
            0 => u64::MAX,
            _ => entries,
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the status of a file system with blocks of `block` bytes. Root can use `free`
    /// blocks, and other users can use `available` blocks.
    fn file_system(block: u64, free: u64, available: u64) -> StatVfs {
        StatVfs {
            f_bsize: block,
            f_frsize: block,
            f_blocks: 100,
            f_bfree: free,
            f_bavail: available,
            f_files: 10,
            f_ffree: 3,
            f_favail: 2,
            f_fsid: 0,
            f_flag: StatVfsMountFlags::empty(),
            f_namemax: 255,
        }
    }

    #[test]
    fn free_space_is_never_underestimated() {
        for (block, free, available, is_root, blocks, entries) in [
            (4096, 7, 5, true, 7, 3),
            (4096, 7, 5, false, 5, 2),
            (1024, 3, 3, false, 3, 2),
            (65536, 1, 1, false, 16, 2),
            (4096, 0, 0, false, 0, 2),
        ] {
            let space = free_space(&file_system(block, free, available), is_root);
            assert_eq!(space, Room { blocks, entries }, "{block} {free}");
        }
    }

    #[test]
    fn uncounted_space_is_unlimited() {
        let stats = StatVfs {
            f_blocks: 0,
            f_files: 0,
            ..file_system(4096, 0, 0)
        };
        assert_eq!(free_space(&stats, false), Room::UNLIMITED);
    }
}
