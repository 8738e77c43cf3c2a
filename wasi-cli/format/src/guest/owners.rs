//! Reads the owners that the sandbox's host lists in environment variables. WASI has no owners.

use krabka_format_formatter::filesystem::{Owner, Volume};

/// Returns the permissions of a log directory.
pub(super) fn volume(path: &str) -> Option<Volume> {
    Volume::decode(&listed("KRABKA_FORMAT_HOST_VOLUMES", path)?)
}

/// Returns the owner that the host gives to the new entries of a log directory.
pub(super) fn new_owner(path: &str) -> Option<Owner> {
    let ids = listed("KRABKA_FORMAT_HOST_NEW_OWNERS", path)?;
    let (user, group) = ids.split_once(' ')?;
    Some(Owner::new(user.parse().ok()?, group.parse().ok()?))
}

/// Finds the value for `path` in a variable that has lines of `VALUE:PATH`.
fn listed(variable: &str, path: &str) -> Option<String> {
    let lines = std::env::var(variable).ok()?;
    let mut entries = lines.split('\n').filter_map(|line| line.split_once(':'));
    let (value, _) = entries.find(|(_, listed)| *listed == path)?;
    Some(value.into())
}
