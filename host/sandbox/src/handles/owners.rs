//! The owners of the log directories. WASI has no owners, so the host sets them, and tells the guest
//! in environment variables what its report and its warnings need.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use krabka_format_cli::Prepared;
use krabka_format_formatter::filesystem::{Filesystem as _, Identity, Owner};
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
    /// Lines of `OWNER:PATH`, for the log directories whose owner is not this process.
    other_lines: String,
}

impl Owners {
    pub(crate) fn find(prepared: &Prepared) -> Self {
        let mut owners = Self::default();
        for path in prepared.request.log_directories() {
            // The guest reports a directory that cannot be opened.
            let Ok(opened) = NativeFilesystem.open(path) else {
                continue;
            };
            if let Some(owner) = opened.other_owner {
                writeln!(owners.other_lines, "{owner}:{path}").ok();
            }
            let directory = opened.directory;
            let is_new = || !opened.missing.is_empty() || directory.lookup(FILE_NAME) == Ok(None);
            if prepared.options.inherit_owner
                && is_new()
                && let Some(owner) = directory.inherit_owner()
                && let Ok(identity) = directory.identity()
            {
                owners.new_by_directory.insert(identity, owner);
                writeln!(owners.new_lines, "{} {}:{path}", owner.user, owner.group).ok();
            }
        }
        owners
    }

    /// Returns the variables that `wasi-cli/format/src/guest/owners.rs` reads.
    pub(crate) fn variables(&self) -> BTreeMap<&'static str, Zeroizing<String>> {
        BTreeMap::from([
            ("KRABKA_FORMAT_HOST_OWNERS", self.other_lines.clone().into()),
            (
                "KRABKA_FORMAT_HOST_NEW_OWNERS",
                self.new_lines.clone().into(),
            ),
        ])
    }
}
