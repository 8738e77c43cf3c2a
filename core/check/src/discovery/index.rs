//! The manifests that do not mention Kafka. One is read only if a node names one of its objects.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use crate::container::files::resolve;
use crate::discovery::marks::ShortHash;

#[derive(Default)]
pub(crate) struct NameIndex {
    /// All paths, each followed by a zero byte. Texts of their own would take twice the memory.
    paths: String,
    names: Vec<NameInFile>,
}

struct NameInFile {
    name: ShortHash,
    /// The place of the file's path in `paths`.
    path: usize,
}

impl NameIndex {
    pub(crate) fn add(&mut self, path: &str, names: BTreeSet<ShortHash>) {
        let place = self.paths.len();
        self.paths.extend([path, "\0"]);
        let in_file = |name| NameInFile { name, path: place };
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
        let fitting = self.names.iter().filter(|name| wanted.contains(&name.name));
        let places: BTreeSet<usize> = fitting.map(|name| name.path).collect();
        self.names.retain(|name| !places.contains(&name.path));
        let path = |place: usize| self.paths.get(place..)?.split('\0').next();
        let paths = places.into_iter().filter_map(path);
        paths.map(String::from).collect()
    }
}
