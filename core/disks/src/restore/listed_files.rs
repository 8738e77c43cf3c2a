//! A read-only view of the kit that has only the files which the reports list.
//!
//! Copying a kit can add files, such as the `._NAME` files of macOS. The log reader follows Kafka's
//! rules, and would take `._0….log` for a broken segment. Unlisted files have no checksum, so they
//! must not influence a plan.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{
    Directory, Durability, Entry, EntryKind, ErrorKind, Fault, Filesystem, Holder, Identity, Lock,
    Opened, Operation, ReadFile, Readers, Room,
};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::METADATA_PARTITION;

use crate::remedy::LogFile;

const READ_ONLY: Fault = Fault::new(Operation::Write, ErrorKind::ReadOnly);

pub(super) struct ListedFiles<'a> {
    filesystem: &'a dyn Filesystem,
    visible_paths: Rc<BTreeSet<String>>,
}

#[derive(Debug)]
struct FilteredDirectory {
    directory: Box<dyn Directory>,
    path: String,
    visible_paths: Rc<BTreeSet<String>>,
}

impl<'a> ListedFiles<'a> {
    pub(super) fn new(filesystem: &'a dyn Filesystem) -> Self {
        Self {
            filesystem,
            visible_paths: Rc::default(),
        }
    }

    /// Makes the files of the report in `folder` visible.
    pub(super) fn add(&mut self, folder: &str, files: &[LogFile]) {
        let paths = Rc::make_mut(&mut self.visible_paths);
        paths.insert(join(folder, METADATA_PARTITION));
        paths.extend(files.iter().map(|file| join(folder, &file.name)));
    }
}

impl Filesystem for ListedFiles<'_> {
    fn open(&self, path: &str) -> Result<Opened, Fault> {
        let mut opened = self.filesystem.open(path)?;
        opened.directory = Box::new(FilteredDirectory {
            directory: opened.directory,
            path: path.into(),
            visible_paths: Rc::clone(&self.visible_paths),
        });
        Ok(opened)
    }
}

impl FilteredDirectory {
    fn is_visible(&self, name: &str) -> bool {
        self.visible_paths.contains(&join(&self.path, name))
    }

    fn require_visible(&self, name: &str) -> Result<(), Fault> {
        if self.is_visible(name) {
            return Ok(());
        }
        Err(Fault::new(Operation::Open, ErrorKind::NotFound))
    }
}

impl Directory for FilteredDirectory {
    fn identity(&self) -> Result<Identity, Fault> {
        self.directory.identity()
    }

    fn lookup(&self, name: &str) -> Result<Option<EntryKind>, Fault> {
        Ok(self
            .directory
            .lookup(name)?
            .filter(|_| self.is_visible(name)))
    }

    fn list(&self, most: usize) -> Result<Vec<Entry>, Fault> {
        let mut entries = self.directory.list(most)?;
        // A listing that reached the limit may be incomplete, which the caller must still see.
        if entries.len() < most {
            entries.retain(|entry| self.is_visible(&entry.name));
        }
        Ok(entries)
    }

    fn open_directory(&self, name: &str) -> Result<Box<dyn Directory>, Fault> {
        self.require_visible(name)?;
        Ok(Box::new(Self {
            directory: self.directory.open_directory(name)?,
            path: join(&self.path, name),
            visible_paths: Rc::clone(&self.visible_paths),
        }))
    }

    fn open_parent(&self) -> Option<Box<dyn Directory>> {
        None
    }

    fn open_file(&self, name: &str) -> Result<Box<dyn ReadFile>, Fault> {
        self.require_visible(name)?;
        self.directory.open_file(name)
    }

    fn read(&self, name: &str, most_bytes: usize) -> Result<Vec<u8>, Fault> {
        self.require_visible(name)?;
        self.directory.read(name, most_bytes)
    }

    fn create_directory(&self, _: &str) -> Result<(), Fault> {
        Err(READ_ONLY)
    }

    fn create_file(&self, _: &str, _: &[u8], _: Readers) -> Result<(), Fault> {
        Err(READ_ONLY)
    }

    fn rename_replacing(&self, _: &str, _: &str) -> Result<(), Fault> {
        Err(READ_ONLY)
    }

    fn rename_exclusively(&self, _: &str, _: &str) -> Result<(), Fault> {
        Err(READ_ONLY)
    }

    fn remove_file(&self, _: &str) -> Result<(), Fault> {
        Err(READ_ONLY)
    }

    fn remove_directory(&self, _: &str) -> Result<(), Fault> {
        Err(READ_ONLY)
    }

    fn sync_file(&self, _: &str) -> Result<(), Fault> {
        Err(READ_ONLY)
    }

    fn sync(&self) -> Result<Durability, Fault> {
        Err(READ_ONLY)
    }

    fn sync_parent(&self) -> Result<Durability, Fault> {
        Err(READ_ONLY)
    }

    fn lock(&self) -> Result<Lock, Fault> {
        Err(READ_ONLY)
    }

    fn locked_by(&self) -> Option<Holder> {
        None
    }

    fn file_locked_by(&self, _: &str) -> Option<Holder> {
        None
    }

    fn room(&self) -> Result<Option<Room>, Fault> {
        Ok(None)
    }
}

#[cfg(test)]
mod tests {
    use krabka_format_formatter::memory::MemoryFilesystem;

    use super::*;

    #[test]
    fn an_unlisted_entry_cannot_be_opened_by_its_name() {
        let kit = MemoryFilesystem::new();
        kit.add_directory("/node/folder").unwrap();
        kit.add_file("/node/listed", "a", 0o600).unwrap();
        kit.add_file("/node/unlisted", "b", 0o600).unwrap();
        let listed = LogFile {
            name: "listed".into(),
            size: 1,
            sha256: String::new(),
        };
        let mut view = ListedFiles::new(&kit);
        view.add("/node", &[listed]);
        let node = view.open("/node").unwrap().directory;

        assert_eq!(node.read("listed", 9).unwrap(), b"a");
        let faults = [
            node.read("unlisted", 9).err(),
            node.open_file("unlisted").err(),
            node.open_directory("folder").err(),
        ];
        let kinds = faults.map(|fault| fault.map(|fault| fault.kind));
        assert_eq!(kinds, [const { Some(ErrorKind::NotFound) }; 3]);
    }
}
