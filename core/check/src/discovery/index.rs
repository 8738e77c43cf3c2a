//! Indexes the manifests that do not mention Kafka by the names in them. Such a file is parsed only
//! if a node refers to one of those names.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use crate::container::files::resolve;
use crate::discovery::keywords::ShortHash;

#[derive(Default)]
pub(crate) struct NameIndex {
    /// All paths, each followed by a zero byte. Separate `String`s would take twice the memory.
    paths: String,
    names: Vec<NameInFile>,
}

struct NameInFile {
    name: ShortHash,
    /// The offset of the file's path in `paths`.
    path_offset: usize,
}

impl NameIndex {
    pub(crate) fn add(&mut self, path: &str, names: BTreeSet<ShortHash>) {
        let offset = self.paths.len();
        self.paths.extend([path, "\0"]);
        let in_file = |name| NameInFile {
            name,
            path_offset: offset,
        };
        self.names.extend(names.into_iter().map(in_file));
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.names.is_empty()
    }

    /// Returns the paths of the indexed files that are among these resolved paths.
    pub(crate) fn paths_among(&self, wanted: &BTreeSet<String>) -> Vec<&str> {
        if wanted.is_empty() {
            return Vec::new();
        }
        let paths = self.paths.split_terminator('\0');
        paths
            .filter(|path| wanted.contains(&resolve(".", path)))
            .collect()
    }

    /// Removes the files that have one of these names, and returns their paths.
    pub(crate) fn take(&mut self, wanted: &BTreeSet<ShortHash>) -> Vec<String> {
        let matching = self.names.iter().filter(|name| wanted.contains(&name.name));
        let offsets: BTreeSet<usize> = matching.map(|name| name.path_offset).collect();
        self.names
            .retain(|name| !offsets.contains(&name.path_offset));
        let path = |offset: usize| self.paths.get(offset..)?.split('\0').next();
        let paths = offsets.into_iter().filter_map(path);
        paths.map(String::from).collect()
    }
}
