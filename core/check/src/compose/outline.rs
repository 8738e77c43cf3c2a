//! What shows whether a compose file stands by itself, or changes another.

use alloc::collections::BTreeSet;
use alloc::string::String;

use super::project::is_default_name;
use crate::container::files::{FileCache, split_path};
use crate::container::yaml::Yaml;
use crate::deployment::instance::NotRunning;

/// The keys of which a service needs one, unless another file has it.
const TO_RUN: [&str; 4] = ["image", "build", "provider", "extends"];

/// The outline of one file, without the files that it names. It is empty if the file does not parse.
#[derive(Default)]
pub(crate) struct FileOutline {
    pub(crate) services: BTreeSet<String>,
    /// True if Compose takes the file only together with another.
    pub(crate) is_fragment: bool,
    /// True if the file gives roles to a node, or may get them from a file that it names.
    pub(crate) has_own_keys: bool,
    pub(crate) has_default_name: bool,
}

impl FileOutline {
    pub(crate) fn of(path: &str, bytes: &[u8]) -> Self {
        let mut files = FileCache::new(&NotRunning);
        let Ok(file) = files.add(path, bytes) else {
            return Self::default();
        };
        let mut outline = Self {
            has_own_keys: file.text.contains("_PROCESS_ROLES"),
            has_default_name: is_default_name(split_path(path).1),
            ..Self::default()
        };
        for document in files.documents(&file).unwrap_or_default().iter() {
            for (name, service) in document.get("services").into_iter().flat_map(Yaml::pairs) {
                let has = |key: &str| service.at(&[key]).is_some();
                outline.services.insert(name.into());
                outline.is_fragment |= !TO_RUN.into_iter().any(has);
                outline.has_own_keys |= has("env_file") || has("extends");
            }
        }
        outline
    }
}
