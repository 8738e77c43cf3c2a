//! Sets up volumes that several users share, and acts as those users. All of it needs root.

use std::path::Path;
use std::process::{Command, Output};

use crate::forms::binary;
use crate::golden::shell;

/// A user with its groups.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct User {
    /// The user id.
    pub id: u32,
    /// The primary group.
    pub group: u32,
    /// One more group. It may repeat the primary group.
    pub other_group: u32,
}

impl User {
    /// Root, with all its capabilities.
    pub const ROOT: Self = Self::alone(0);
    /// A user as some Kubernetes platforms make them: an arbitrary id in the group of root.
    pub const ARBITRARY: Self = Self::in_group(1_000_660_000, 0);

    /// Returns a user who is only in a group with the same id.
    pub const fn alone(id: u32) -> Self {
        Self::in_group(id, id)
    }

    /// Returns a user who is only in this group.
    pub const fn in_group(id: u32, group: u32) -> Self {
        Self {
            id,
            group,
            other_group: group,
        }
    }

    /// Runs a script as this user. `krabka-format` is the copy of [`install_program`] in `directory`.
    pub fn run(self, script: &str, directory: &Path) -> Output {
        Command::new("setpriv")
            .arg(format!("--reuid={}", self.id))
            .arg(format!("--regid={}", self.group))
            .arg(format!("--groups={}", self.other_group))
            .args(["sh", "-ec", script])
            .env_clear()
            .env("PATH", format!("{}/bin:/usr/bin:/bin", directory.display()))
            .current_dir(directory)
            .output()
            .expect("setpriv starts")
    }

    /// Returns whether a script succeeds as this user.
    pub fn succeeds(self, script: &str, directory: &Path) -> bool {
        self.run(script, directory).status.success()
    }
}

/// Opens `directory` to all users, and copies the program into its `bin`: other users may have no
/// access to the project.
pub fn install_program(directory: &Path) {
    let program = binary();
    let copy = format!("install -D '{}' bin/krabka-format", program.display());
    shell(&format!("chmod 755 .; {copy}; chmod 755 bin"), directory);
}

/// A named entry of a POSIX ACL.
#[derive(Debug, Clone, Copy)]
pub enum AclEntry {
    /// The user may do everything.
    WritingUser(u32),
    /// Both users may do everything.
    WritingUsers(u32, u32),
    /// The group may do everything.
    WritingGroup(u32),
    /// The user may list and enter.
    ReadingUser(u32),
}

impl AclEntry {
    /// Returns a command that adds the entry to the access ACL and the default ACL of directories,
    /// as `setfacl -m ENTRY -d -m ENTRY` does.
    pub fn command(self, directories: &str) -> String {
        let entry = match self {
            Self::WritingUser(id) => format!("(2, 7, {id})"),
            Self::WritingUsers(first, second) => format!("(2, 7, {first}), (2, 7, {second})"),
            Self::WritingGroup(id) => format!("(8, 7, {id})"),
            Self::ReadingUser(id) => format!("(2, 5, {id})"),
        };
        format!(
            r#"python3 -IS -c '
import os, struct, sys
for path in sys.argv[1:]:
    mode = os.stat(path).st_mode
    named, group = [{entry}], mode >> 3 & 7
    entries = [(1, mode >> 6 & 7, -1), *named, (4, group, -1), (16, group | named[0][1], -1), (32, mode & 7, -1)]
    value = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in sorted(entries))
    for kind in "access", "default":
        os.setxattr(path, "system.posix_acl_" + kind, value)
' {directories}"#
        )
    }
}
