//! Reports SCRAM keys that every user of the machine can read. With them, a user can guess passwords
//! offline, and pose as the broker (INV-17).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::METADATA_PARTITION;
use krabka_format_formatter::internal::shown::Shown;

use super::examination::{Effect, Entry};
use crate::remedy::command_on;
use crate::startup::Startup;

/// Returns a note, since the node starts all the same.
pub(super) fn check(start: &Startup<'_>, filesystem: &dyn Filesystem) -> Option<Entry> {
    let facts = start.node.directories.first()?;
    let opened = filesystem.open(&facts.path).ok();
    let directory = opened.filter(|opened| opened.missing.is_empty())?.directory;
    let has_users = start
        .image()
        .is_some_and(|it| !it.metadata.users.is_empty());
    let paths: Vec<String> = (facts.bootstrap.key_holders().into_iter())
        .filter(|(name, has_keys)| *has_keys || has_users && *name == METADATA_PARTITION)
        .filter(|(name, _)| directory.is_world_readable(name))
        .map(|(name, _)| join(&facts.path, name))
        .collect();
    let path = paths.first()?.clone();
    let message = format!("{} has SCRAM keys that every user can read", Shown(&path));
    let operands: Vec<&str> = paths.iter().map(String::as_str).collect();
    // This is no `command` for a script to run: the node's user may be among the others.
    let remedy = format!(
        "Change the passwords if you do not trust those users. If the node runs as the owner or in \
         the group, run {}",
        command_on("chmod o-rwx", &operands)?
    );
    Some(Entry {
        path: Some(path),
        count: u64::try_from(paths.len()).ok()?,
        remedy: Some(remedy),
        paths,
        ..Entry::without_path(Code::CredentialsExposed, Effect::Note, message)
    })
}
