//! Warns about a value that was probably meant as a list, such as `/d1;/d2`, but counts as one
//! item.

use alloc::vec::Vec;

use crate::diagnostics::{Diagnostic, declare_rules};
use crate::filesystem::split_drive;
use crate::format::request::CheckedRequest;
use crate::pasted::is_mistaken_for_comma;
use crate::shown::{Refused, Shown};

declare_rules! {
    /// The path of a log directory looks like several paths.
    fn several_paths(path: &str) {
        code: ListAsOneValue,
        format: Refuse,
        message: "'{}' is treated as one log directory. Separate multiple paths with commas.",
        arguments: [Shown(path)],
        meaning: "A path, a principal or a resource looks like a list, or has stray spaces. It is \
                  treated as a single name.",
        advice: "Separate log directories with commas. Pass a separate `--add-acl` for each name.",
    }

    /// The principal or the resource of an ACL looks like several names.
    fn several_names(number: usize, name: &str) {
        code: ListAsOneValue,
        format: Refuse,
        message: "'{}' of --add-acl number {number} is treated as one literal name. Pass one \
                  --add-acl per name, without surrounding spaces.",
        arguments: [Refused(name)],
    }

    /// A credential has different values for one key.
    fn repeated_credential_key(user: &str, key: &str) {
        code: KeyRepeated,
        format: Refuse,
        message: "the SCRAM credential of {} repeats '{key}', and only the last value counts. Give \
                  each credential its own --add-scram, or its own line in the file.",
        arguments: [Refused(user)],
        meaning: "A credential or an ACL repeats a key. Only the last value is used.",
        advice: "Pass a separate `--add-scram` or `--add-acl` for each value.",
    }

    /// An ACL has different values for one key.
    fn repeated_entry_key(number: usize, key: &str) {
        code: KeyRepeated,
        format: Refuse,
        message: "--add-acl number {number} repeats '{key}', and only the last value counts. Pass \
                  one --add-acl per value.",
    }
}

pub(super) fn check_path(path: &str) -> Option<Diagnostic> {
    looks_like_paths(path).then(|| several_paths(path))
}

/// Checks the credentials and ACLs of a request. The notes are in print order.
pub(super) fn check_users(request: &CheckedRequest) -> Vec<Diagnostic> {
    let mut notes = Vec::new();
    for credential in &request.seed().credentials {
        if let Some(key) = credential.repeated_key() {
            notes.push(repeated_credential_key(credential.whose().0, key));
        }
    }
    for (number, entry) in (1..).zip(&request.seed().acls) {
        if let Some(key) = entry.repeated_key() {
            notes.push(repeated_entry_key(number, key));
        }
        for name in entry.names_with_stray_text() {
            notes.push(several_names(number, name));
        }
    }
    notes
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
