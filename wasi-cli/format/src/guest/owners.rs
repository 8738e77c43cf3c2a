//! Reads the owners and mounts that the sandbox's host lists in environment variables. WASI has neither.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use krabka_format_formatter::filesystem::{Owner, UnmountedVolume, Volume};

type ByPath = BTreeMap<String, String>;

static VOLUMES: LazyLock<ByPath> = LazyLock::new(|| listed("KRABKA_FORMAT_HOST_VOLUMES"));
static NEW_OWNERS: LazyLock<ByPath> = LazyLock::new(|| listed("KRABKA_FORMAT_HOST_NEW_OWNERS"));

/// Returns whether the sandbox's host runs this program, and protects its credentials.
pub(super) fn host_sets_modes() -> bool {
    std::env::var_os("KRABKA_FORMAT_HOST_SETS_MODES").is_some()
}

/// Returns the permissions of a log directory.
pub(super) fn volume(path: &str) -> Option<Volume> {
    Volume::decode(VOLUMES.get(path)?)
}

/// Returns the owner that the host gives to the new entries of a log directory.
pub(super) fn new_owner(path: &str) -> Option<Owner> {
    let (user, group) = NEW_OWNERS.get(path)?.split_once(' ')?;
    Some(Owner::new(user.parse().ok()?, group.parse().ok()?))
}

/// Lists the log directories whose declared volume is not mounted.
pub(super) fn unmounted_volumes(paths: &[String]) -> Vec<UnmountedVolume> {
    let by_path = listed("KRABKA_FORMAT_HOST_UNMOUNTED");
    let volume = |path: &String| UnmountedVolume::decode(path, by_path.get(path)?);
    paths.iter().filter_map(volume).collect()
}

/// Reads a variable that has lines of `VALUE:PATH`.
fn listed(variable: &str) -> ByPath {
    let mut by_path = ByPath::new();
    for line in std::env::var(variable).unwrap_or_default().split('\n') {
        if let Some((value, path)) = line.split_once(':') {
            by_path.insert(path.into(), value.into());
        }
    }
    by_path
}
