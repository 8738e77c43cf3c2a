//! The directory tree in which a test case starts.

use std::fs;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

use super::rows::CLUSTER_ID;
use krabka_format_tests::environment::temporary_directory;

/// A directory that is rebuilt for each form.
pub(crate) struct Fixture {
    root: PathBuf,
    /// Removed with the fixture.
    _temporary: TempDir,
}

impl Fixture {
    pub(crate) fn new() -> Self {
        let temporary = temporary_directory();
        make_world_writable(temporary.path());
        let root = fs::canonicalize(temporary.path()).unwrap();
        Self {
            root: root.join("scene"),
            _temporary: temporary,
        }
    }

    /// Returns the path of the tree, which is the working directory of the
    /// program.
    pub(crate) fn root(&self) -> &Path {
        &self.root
    }

    /// Removes the tree, and builds it again.
    pub(crate) fn rebuild(&self, build: fn(&Self)) {
        if self.root.exists() {
            self.remove();
        }
        fs::create_dir(&self.root).unwrap();
        make_world_writable(&self.root);
        build(self);
    }

    fn remove(&self) {
        // The tree may have directories that cannot be entered.
        let mut chmod = Command::new("chmod");
        let status = chmod.args(["-R", "u+rwX"]).arg(&self.root).status();
        assert!(status.expect("chmod starts").success(), "chmod failed");
        fs::remove_dir_all(&self.root).expect("the tree is removed");
    }

    /// Adds an empty directory, and the missing directories above it. Every
    /// user may change them.
    pub(crate) fn directory(&self, name: &str) -> &Self {
        let mut path = self.root.clone();
        for component in name.split('/') {
            path.push(component);
            if !path.exists() {
                fs::create_dir(&path).unwrap();
                make_world_writable(&path);
            }
        }
        self
    }

    /// Adds a file, and the directories above it.
    pub(crate) fn file(&self, name: &str, bytes: impl AsRef<[u8]>) -> &Self {
        if let Some((parent, _)) = name.rsplit_once('/') {
            self.directory(parent);
        }
        fs::write(self.root.join(name), bytes).unwrap();
        self
    }

    /// Adds a `meta.properties` of node 7 with this directory id.
    pub(crate) fn formatted(&self, name: &str, directory_id: &str) -> &Self {
        self.formatted_for(name, CLUSTER_ID, "7", directory_id)
    }

    /// Adds a `meta.properties`.
    pub(crate) fn formatted_for(
        &self,
        name: &str,
        cluster_id: &str,
        node_id: &str,
        directory_id: &str,
    ) -> &Self {
        let text = format!(
            "#\n#Thu Jan 01 00:00:00 UTC 1970\ncluster.id={cluster_id}\n\
             directory.id={directory_id}\nnode.id={node_id}\nversion=1\n"
        );
        self.file(&format!("{name}/meta.properties"), text)
    }

    /// Adds a symbolic link.
    pub(crate) fn link(&self, name: &str, target: &str) -> &Self {
        symlink(target, self.root.join(name)).unwrap();
        self
    }

    /// Adds a named pipe that nobody opens.
    pub(crate) fn pipe(&self, name: &str) -> &Self {
        let status = Command::new("mkfifo").arg(self.root.join(name)).status();
        assert!(status.expect("mkfifo starts").success(), "no pipe");
        self
    }

    /// Sets the permission bits of an existing entry.
    pub(crate) fn mode(&self, name: &str, mode: u32) -> &Self {
        set_mode(&self.root.join(name), mode);
        self
    }
}

impl Drop for Fixture {
    fn drop(&mut self) {
        if self.root.exists() {
            self.remove();
        }
    }
}

fn make_world_writable(directory: &Path) {
    set_mode(directory, 0o777);
}

fn set_mode(path: &Path, mode: u32) {
    fs::set_permissions(path, fs::Permissions::from_mode(mode)).unwrap();
}
