//! Warns about a value that was probably meant as a list, such as `/d1;/d2`, but counts as one
//! item.

use alloc::string::String;
use alloc::vec::Vec;

use super::Note;
use super::declare::note_enum;
use crate::filesystem::split_drive;
use crate::format::request::Request;
use crate::seed::is_mistaken_for_comma;
use crate::shown::{Refused, Shown};

note_enum! {
    /// A note about a value that looks like a list, but counts as one thing.
    #[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
    #[non_exhaustive]
    pub enum ListNote {
        /// The path of a log directory looks like several paths.
        #[note(Refusal, ListAsOneValue)]
        #[non_exhaustive]
        #[display(
            "'{}' is treated as one log directory. Separate multiple paths with commas.",
            Shown(path)
        )]
        Paths {
            /// The path.
            path: String,
        },
        /// The principal or the resource of an ACL looks like several names.
        #[note(Refusal, ListAsOneValue)]
        #[non_exhaustive]
        #[display(
            "'{}' of --add-acl number {number} is treated as one literal name. Pass one --add-acl \
             per name, without surrounding spaces.",
            Refused(name)
        )]
        Names {
            /// The position of the entry on the command line, from 1.
            number: usize,
            /// The principal, or the name of the resource.
            name: String,
        },
        /// A credential has different values for one key.
        #[note(Refusal, KeyRepeated)]
        #[non_exhaustive]
        #[display(
            "the SCRAM credential of {} repeats '{key}', and only the last value counts. Give each \
             credential its own --add-scram, or its own line in the file.",
            Refused(user)
        )]
        CredentialKey {
            /// The user.
            user: String,
            /// The key.
            key: &'static str,
        },
        /// An ACL has different values for one key.
        #[note(Refusal, KeyRepeated)]
        #[non_exhaustive]
        #[display(
            "--add-acl number {number} repeats '{key}', and only the last value counts. Pass one \
             --add-acl per value."
        )]
        EntryKey {
            /// The position of the entry on the command line, from 1.
            number: usize,
            /// The key.
            key: &'static str,
        },
    }
}

/// Checks the paths, credentials and ACLs of a request. The notes are in print order.
pub(super) fn check(request: &Request) -> Vec<Note> {
    let mut notes = Vec::new();
    for path in request.log_directories() {
        if looks_like_paths(path) {
            notes.push(ListNote::Paths { path: path.clone() });
        }
    }
    for credential in &request.seed().credentials {
        if let Some(key) = credential.repeated_key() {
            let user = credential.whose().0.into();
            notes.push(ListNote::CredentialKey { user, key });
        }
    }
    for (number, entry) in (1..).zip(&request.seed().acls) {
        if let Some(key) = entry.repeated_key() {
            notes.push(ListNote::EntryKey { number, key });
        }
        for name in entry.names_with_stray_text().map(String::from) {
            notes.push(ListNote::Names { number, name });
        }
    }
    notes.into_iter().map(Note::List).collect()
}

/// Returns whether a path has a line end, or a separator before the beginning of another path.
fn looks_like_paths(path: &str) -> bool {
    let is_separator =
        |character| is_mistaken_for_comma(character) || character == ':' || character == ',';
    let is_path = |part: &str| part.trim_start_matches(['.', '~']).starts_with('/');
    // The colon in `C:/kafka` is not a separator.
    let after_drive = split_drive(path).map_or(path, |(_, rest)| rest);
    let is_later_path = |part: &str| is_path(part) || part.starts_with('\\');
    path.contains(['\n', '\r']) || after_drive.split(is_separator).skip(1).any(is_later_path)
}
