//! Finds the entries on a path that another user may have put there for root to follow.

use std::fs::{self, Metadata};
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Component, Path, PathBuf};

use super::process::real_owner;

const ROOT: u32 = 0;
const OTHERS_MAY_WRITE: u32 = 0o002;

/// Linux follows at most this many symbolic links on one path.
const MAX_LINKS: u8 = 40;

/// What the owners of the entries on a path show. The targets of its symbolic links count too.
#[derive(Debug, Default)]
pub(crate) struct PathOwners {
    /// The users other than root who own a symbolic link, and so choose where the path ends.
    pub(crate) link_owners: Vec<u32>,
    /// True if a user owns an entry in a directory that everybody may write.
    pub(crate) could_be_planted: bool,
    followed_links: u8,
}

impl PathOwners {
    /// Examines `path` as far as it exists.
    pub(crate) fn of(path: &str) -> Self {
        let mut owners = Self::default();
        if let Ok(absolute) = std::path::absolute(path) {
            owners.follow(PathBuf::new(), &absolute).ok();
        }
        owners
    }

    /// Follows `path` from `directory`, which has no symbolic link. Returns such a path of its end.
    fn follow(&mut self, mut directory: PathBuf, path: &Path) -> io::Result<PathBuf> {
        for component in path.components() {
            match component {
                Component::RootDir => directory.push(component),
                Component::ParentDir => drop(directory.pop()),
                Component::Normal(name) => directory = self.enter(directory, Path::new(name))?,
                Component::CurDir | Component::Prefix(_) => {}
            }
        }
        Ok(directory)
    }

    fn enter(&mut self, directory: PathBuf, name: &Path) -> io::Result<PathBuf> {
        let entry = directory.join(name);
        let status = match fs::symlink_metadata(&entry) {
            // A later `..` cancels a missing component.
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(entry),
            status => status?,
        };
        let user = user_of(&status);
        if user != ROOT && fs::metadata(&directory)?.mode() & OTHERS_MAY_WRITE != 0 {
            self.could_be_planted = true;
        }
        if !status.is_symlink() {
            return Ok(entry);
        }
        if user != ROOT {
            self.link_owners.push(user);
        }
        if self.followed_links == MAX_LINKS {
            return Err(rustix::io::Errno::LOOP.into());
        }
        self.followed_links = self.followed_links.saturating_add(1);
        self.follow(directory, &fs::read_link(&entry)?)
    }
}

fn user_of(status: &Metadata) -> u32 {
    real_owner(status.uid(), status.gid()).user
}
