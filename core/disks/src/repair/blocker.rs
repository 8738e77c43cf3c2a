//! The reasons why a step of a repair cannot work. Each message follows a path.

use krabka_format_formatter::Code;

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Blocker {
    #[error("is on a read-only file system. Remount it read-write, and run the command again")]
    ReadOnly,
    #[error("is a mount point, which cannot be moved. Unmount it, and run doctor again")]
    MountPoint,
    #[error(
        "would need a move across mounts. Copy its files to the log directory's own file system, \
         unmount it, and run doctor again"
    )]
    OtherMount,
    #[error("is not writable by this user. Run the command as its owner or as root")]
    NotWritable,
    #[error("is not readable by this user. Run the command as its owner or as root")]
    NotReadable,
    #[error(
        "belongs to another user, in a directory with the sticky bit. Run the command as its owner \
         or as root"
    )]
    Sticky,
    #[error("is immutable or append-only. Clear that with chattr -ia, and run the command again")]
    Immutable,
    #[error("is missing, but a step needs it. Run doctor again")]
    Missing,
    #[error("already exists, and a repair overwrites nothing. Run doctor again")]
    Occupied,
    #[error("has too few free inodes (df -i). Enlarge the volume, and run the command again")]
    NoInodes,
}

impl Blocker {
    pub(super) const fn code(self) -> Code {
        match self {
            Self::ReadOnly => Code::ReadOnly,
            Self::MountPoint | Self::OtherMount => Code::MountPoint,
            Self::NotWritable | Self::Sticky => Code::DirectoryNotWritable,
            Self::NotReadable | Self::Immutable => Code::PermissionDenied,
            Self::Missing | Self::Occupied => Code::FindingGone,
            Self::NoInodes => Code::NoSpace,
        }
    }
}
