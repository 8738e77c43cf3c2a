//! Builders for the initial content of the disk.
//!
//! Paths are absolute, and missing parent directories are created. Each builder
//! makes the whole disk durable.

use krabka_format_formatter::filesystem::{ErrorKind, Room};
use krabka_format_formatter::internal::filesystem::components;

use super::SimulatedFilesystem;
use super::image::{Body, Image, Inode, InodeData, ROOT};

impl SimulatedFilesystem {
    /// Adds a directory.
    #[must_use]
    pub fn directory(self, path: &str) -> Self {
        self.build(|live| {
            make_directories(live, &components(path));
        })
    }

    /// Adds a file, or replaces the existing file.
    #[must_use]
    pub fn file(self, path: &str, bytes: impl Into<Vec<u8>>) -> Self {
        self.build(|live| put(live, path, Body::File(bytes.into())))
    }

    /// Adds many empty files. A call of [`file`](Self::file) for each would copy the disk each
    /// time.
    #[must_use]
    pub fn empty_files(self, paths: impl Iterator<Item = String>) -> Self {
        self.build(|live| paths.for_each(|path| put(live, &path, Body::File(Vec::new()))))
    }

    /// Adds a symbolic link that leads to `target`, whether `target` exists or not.
    #[must_use]
    pub fn link(self, path: &str, target: &str) -> Self {
        self.build(|live| put(live, path, Body::Link(target.to_owned())))
    }

    /// Adds a named pipe.
    #[must_use]
    pub fn fifo(self, path: &str) -> Self {
        self.build(|live| put(live, path, Body::Other))
    }

    /// Denies every access to the file or directory at `path` except `stat`, like mode 0000.
    #[must_use]
    pub fn denied(self, path: &str) -> Self {
        self.inaccessible(path, ErrorKind::PermissionDenied)
    }

    /// Refuses every access to the file or directory at `path` with `kind`, except `stat`.
    #[must_use]
    pub fn inaccessible(self, path: &str, kind: ErrorKind) -> Self {
        self.edit_inode(path, |inode| inode.inaccessible = Some(kind))
    }

    /// Locks the file at `path` from another process, like the `.lock` of a running broker.
    #[must_use]
    pub fn locked(self, path: &str) -> Self {
        self.edit_inode(path, |inode| inode.is_locked = true)
    }

    /// Refuses to add, rename or remove entries of the directory at `path`, with the
    /// error `kind`. [`ErrorKind::PermissionDenied`] is like mode 0555, and
    /// [`ErrorKind::ReadOnly`] is like a read-only file system.
    #[must_use]
    pub fn unchangeable(self, path: &str, kind: ErrorKind) -> Self {
        self.edit_inode(path, |inode| inode.unchangeable = Some(kind))
    }

    /// Sets the free space that the directory at `path` reports. Changes succeed even without free
    /// space, so this matters only to a dry run.
    #[must_use]
    pub fn free_space(self, path: &str, room: Room) -> Self {
        self.edit_inode(path, |inode| inode.room = room)
    }

    /// Puts the directory at `path` on the device `device`, with all entries
    /// that are created in it later. Everything else is on device 1.
    #[must_use]
    pub fn device(self, path: &str, device: u64) -> Self {
        self.edit_inode(path, |inode| inode.device = device)
    }

    /// Makes the directory at `path` the working directory.
    #[must_use]
    pub fn working_directory(self, path: &str) -> Self {
        let inode = find(&self.state.borrow().live, path);
        self.state.borrow_mut().working_directory = inode;
        self
    }

    /// Disables directory syncs, which many WASI runtimes lack. The sync
    /// of a file then also makes its name and the names of its parent
    /// directories durable. This was observed on ext4, xfs and btrfs.
    #[must_use]
    pub fn without_directory_sync(self) -> Self {
        self.state.borrow_mut().syncs_directories = false;
        self
    }

    /// Disables directory locks, which no WASI runtime has.
    #[must_use]
    pub fn without_directory_locks(self) -> Self {
        self.state.borrow_mut().locks_directories = false;
        self
    }

    fn edit_inode(self, path: &str, edit: impl FnOnce(&mut InodeData)) -> Self {
        self.build(|live| edit(live.get_mut(find(live, path))))
    }

    fn build(self, edit: impl FnOnce(&mut Image)) -> Self {
        let mut state = self.state.borrow_mut();
        edit(&mut state.live);
        state.make_durable();
        drop(state);
        self
    }
}

fn put(live: &mut Image, path: &str, body: Body) {
    let components = components(path);
    let (name, parents) = components.split_last().expect("a path below the root");
    let directory = make_directories(live, parents);
    add_entry(live, directory, name, body);
}

fn add_entry(live: &mut Image, directory: Inode, name: &str, body: Body) -> Inode {
    let inode = live.next();
    let device = live.get(directory).device;
    live.put(inode, body, device, 0);
    live.entries_mut(directory).insert(name.to_owned(), inode);
    inode
}

fn make_directories(live: &mut Image, components: &[&str]) -> Inode {
    let mut directory = ROOT;
    for name in components {
        let existing = live.entries(directory).get(*name).copied();
        directory = existing
            .unwrap_or_else(|| add_entry(live, directory, name, Body::empty_directory(directory)));
    }
    directory
}

fn find(live: &Image, path: &str) -> Inode {
    components(path).iter().fold(ROOT, |directory, name| {
        *live
            .entries(directory)
            .get(*name)
            .unwrap_or_else(|| panic!("{path} was not built yet"))
    })
}
