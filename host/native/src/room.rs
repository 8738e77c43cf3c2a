//! Checks whether a directory could be changed, without changing it.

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

/// Checks whether entries could be created in a directory, and returns the free space.
///
/// # Errors
/// The fault that the creation of an entry would cause.
pub fn room(directory: &Dir) -> Result<Room, Fault> {
    let fails = |operation| move |errno: Errno| fault(operation, &errno.into());
    let found = fstatvfs(directory).ok();
    let is_read_only = |found: &StatVfs| found.f_flag.contains(StatVfsMountFlags::RDONLY);
    if found.as_ref().is_some_and(is_read_only) {
        return Err(fails(Operation::Create)(Errno::ROFS));
    }
    let is_removed = directory
        .dir_metadata()
        .is_ok_and(|found| found.nlink() == 0);
    if is_removed {
        return Err(fails(Operation::Create)(Errno::NOENT));
    }
    refuse_kernel_tree(directory).map_err(fails(Operation::Create))?;
    access(directory, ".", Access::WRITE_OK | Access::EXEC_OK).map_err(fails(Operation::Create))?;
    Ok(found.map_or(Room::UNLIMITED, |found| left(&found, geteuid().is_root())))
}

/// Returns what this user may do with an entry, or with the directory itself.
pub fn access_to(directory: &Dir, name: Option<&str>) -> Option<filesystem::Access> {
    // A node has very many files, and the program never changes its user.
    static USER: LazyLock<u32> = LazyLock::new(|| geteuid().as_raw());
    let enter = name.map_or(Access::EXEC_OK, |_| Access::empty());
    let name = name.unwrap_or(".");
    let mut found = filesystem::Access::new(true, true);
    found.user = Some(*USER);
    if *USER == 0 {
        let status = statat(directory, name, AtFlags::empty()).ok()?;
        let owner = filesystem::Owner::new(status.st_uid, status.st_gid);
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
    match access(directory, name, Access::READ_OK | Access::WRITE_OK | enter) {
        Ok(()) => return Some(found),
        // The node may have the disk mounted for writing.
        Err(Errno::ROFS) => {}
        Err(Errno::ACCESS | Errno::PERM) => found.may_write = false,
        Err(_) => return None,
    }
    found.may_read = access(directory, name, Access::READ_OK | enter).is_ok();
    Some(found)
}

/// Refuses the directories of procfs and sysfs, with the errors that the kernel returns for
/// new entries there. The permissions of these directories may allow new entries all the same.
#[cfg(target_os = "linux")]
fn refuse_kernel_tree(directory: &Dir) -> Result<(), Errno> {
    const SYSFS_MAGIC: FsWord = 0x6265_6572;
    match fstatfs(directory).map(|found| found.f_type) {
        Ok(PROC_SUPER_MAGIC) => Err(Errno::NOENT),
        Ok(SYSFS_MAGIC) => Err(Errno::PERM),
        _ => Ok(()),
    }
}

#[cfg(not(target_os = "linux"))]
fn refuse_kernel_tree(_: &Dir) -> Result<(), Errno> {
    Ok(())
}

/// Checks the access of the process's effective user. If the system refuses this check with EPERM,
/// checks the access of the real user instead.
fn access(directory: &Dir, name: &str, access: Access) -> Result<(), Errno> {
    match accessat(directory, name, access, AtFlags::EACCESS) {
        // Some containers answer EPERM to each system call that they do not know. The
        // system call with flags is newer than the system call without flags.
        Err(Errno::PERM) => accessat(directory, name, access, AtFlags::empty()),
        answered => answered,
    }
}

/// Returns the free space that a file system reports. If the file system does not count its
/// blocks or its entries, their number is unlimited.
fn left(found: &StatVfs, is_root: bool) -> Room {
    // Some blocks are reserved for root.
    let blocks = if is_root {
        found.f_bfree
    } else {
        found.f_bavail
    };
    let entries = if is_root {
        found.f_ffree
    } else {
        found.f_favail
    };
    let bytes = blocks.saturating_mul(found.f_frsize);
    Room {
        // `Room` counts blocks of 4 KiB. A smaller block counts as one too, since it can hold a
        // small file.
        blocks: match found.f_blocks {
            0 => u64::MAX,
            _ => blocks.max(Room::blocks_of(bytes)),
        },
        entries: match found.f_files {
            0 => u64::MAX,
            _ => entries,
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the status of a file system with blocks of `block` bytes. Root can use `free`
    /// blocks, and other users can use `for_all` blocks.
    fn file_system(block: u64, free: u64, for_all: u64) -> StatVfs {
        StatVfs {
            f_bsize: block,
            f_frsize: block,
            f_blocks: 100,
            f_bfree: free,
            f_bavail: for_all,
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
        for (block, free, for_all, is_root, blocks, entries) in [
            (4096, 7, 5, true, 7, 3),
            (4096, 7, 5, false, 5, 2),
            (1024, 3, 3, false, 3, 2),
            (65536, 1, 1, false, 16, 2),
            (4096, 0, 0, false, 0, 2),
        ] {
            let found = left(&file_system(block, free, for_all), is_root);
            assert_eq!(found, Room { blocks, entries }, "{block} {free}");
        }
    }

    #[test]
    fn uncounted_space_is_unlimited() {
        let found = StatVfs {
            f_blocks: 0,
            f_files: 0,
            ..file_system(4096, 0, 0)
        };
        assert_eq!(left(&found, false), Room::UNLIMITED);
    }
}
