//! The owners of the log directories. WASI has no owners, so the host sets them, and tells the guest
//! in environment variables what its report and its warnings need.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use krabka_format_formatter::filesystem::{Filesystem as _, Identity, Owner};
use krabka_format_formatter::internal::binder::Prepared;
use krabka_format_formatter::meta_properties::FILE_NAME;
use krabka_format_native::NativeFilesystem;
use zeroize::Zeroizing;

/// The owners of the log directories of one format.
#[derive(Default)]
pub(crate) struct Owners {
    /// The owner of new entries, by the nearest existing directory.
    pub(crate) new_by_directory: BTreeMap<Identity, Owner>,
    /// Lines of `USER GROUP:PATH`, for the log directories that get an owner.
    new_lines: String,
    /// Lines of `VOLUME:PATH`. Empty if all log directories are formatted.
    volume_lines: String,
}

impl Owners {
    pub(crate) fn find(prepared: &Prepared) -> Self {
        let mut owners = Self::default();
        let mut found = Vec::new();
        let mut has_new_directory = false;
        for path in prepared.request.log_directories() {
            // The guest reports a directory that cannot be opened.
            let Ok(opened) = NativeFilesystem.open(path) else {
                continue;
            };
            found.push((path, opened.path));
            let directory = opened.directory;
            if opened.missing.is_empty() && directory.lookup(FILE_NAME) != Ok(None) {
                continue;
            }
            has_new_directory = true;
            if prepared.options.inherit_owner
                && let Some(owner) = directory.inherit_owner()
                && let Ok(identity) = directory.identity()
            {
                owners.new_by_directory.insert(identity, owner);
                writeln!(owners.new_lines, "{} {}:{path}", owner.user, owner.group).ok();
            }
        }
        for (path, nearest) in found.iter().filter(|_| has_new_directory) {
            if let Some(volume) = NativeFilesystem.volume(path, nearest) {
                writeln!(owners.volume_lines, "{}:{path}", volume.encode()).ok();
            }
        }
        owners
    }

    /// Returns the variables that `wasi-cli/format/src/guest/owners.rs` reads.
    pub(crate) fn variables(&self) -> BTreeMap<&'static str, Zeroizing<String>> {
        BTreeMap::from([
            (
                "KRABKA_FORMAT_HOST_VOLUMES",
                self.volume_lines.clone().into(),
            ),
            (
                "KRABKA_FORMAT_HOST_NEW_OWNERS",
                self.new_lines.clone().into(),
            ),
        ])
    }
}
