//! Checks that a node can still write the files that it has created as another user.

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::edits::Edit;
use super::pairing::{Directory, Pairing};
use crate::deployed::Ownership;

declare_rules! {
    fn files_of_other_user(old: i64, new: i64) {
        name: "changes/owner",
        code: UnsafeChange,
        check: Error,
        message: "the node ran as user {old}. User {new} cannot write its files, so the node does not \
                  start.",
        help: "Run it as user {old}, or give the files to user {new} with chown -R while it is stopped.",
    }

    fn files_may_be_of_other_user(old: i64, new: i64) {
        name: "changes/owner-unknown",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the node ran as user {old}. It does not start unless user {new} can write its files.",
        help: "Run it as user {old}, or give the files to user {new} with chown -R while it is stopped.",
    }
}

/// With a container's umask, only the owner may write a file.
pub(super) fn check(edit: Edit<'_>, pairing: &Pairing<'_>) -> Option<Diagnostic> {
    let (old, new) = edit.old.user.as_ref().zip(edit.new.user.as_ref())?;
    if new.value == old.value || new.value == 0 {
        return None;
    }
    let is_certain = |directory: Directory<'_>| match directory.ownership {
        // The old version may itself have made the files writable for a group.
        Ownership::Unchanged => Some(edit.old.volume_group.is_none()),
        Ownership::ChangedWithGroup => {
            (edit.old.volume_group == edit.new.volume_group).then_some(false)
        }
        Ownership::Adjusted => None,
        Ownership::Unknown => Some(false),
    };
    let used = Directory::all_of(edit.new).filter(|it| pairing.old(*it).is_some());
    let rule = if used.filter_map(is_certain).max()? {
        files_of_other_user
    } else {
        files_may_be_of_other_user
    };
    Some(edit.between(
        &old.place,
        &new.place,
        rule(old.value.into(), new.value.into()),
    ))
}
