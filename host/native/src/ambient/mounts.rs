//! Finds the log directories whose volume the machine declares, but has not mounted.
//!
//! A file that cannot be read declares nothing, and without the kernel's list no volume is known to be
//! missing. So an error here never refuses a format.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::path::{Component, Path, PathBuf};

use krabka_format_formatter::filesystem::UnmountedVolume;
use krabka_format_os::read_bounded;

use crate::mount_files::{Declaration, Mount, parse_fstab, parse_mount_unit, parse_mounts};

const FSTAB: &str = "/etc/fstab";

/// The directories of the administrator's units, in systemd's order of precedence. A distribution's
/// own unit, such as `tmp.mount`, counts only through the link that enables it.
const UNIT_DIRECTORIES: [&str; 3] = [
    "/etc/systemd/system",
    "/run/systemd/system",
    "/usr/local/lib/systemd/system",
];

/// The size limit of each file. It is enough for 100,000 mounts.
const MAX_FILE_BYTES: usize = 64 << 20;

/// A declared volume whose mount point is not in the kernel's list.
struct Missing {
    file: PathBuf,
    declaration: Declaration,
    /// The mount point without symbolic links.
    real_path: PathBuf,
}

/// Implements [`Filesystem::unmounted_volumes`](krabka_format_formatter::filesystem::Filesystem::unmounted_volumes).
pub(crate) fn unmounted_volumes(log_directories: &[String]) -> Vec<UnmountedVolume> {
    let mut declared = declarations();
    // The root is always there, although the kernel does not list it in a chroot.
    declared.retain(|(_, declaration)| declaration.mount_point.parent().is_some());
    if declared.is_empty() {
        return Vec::new();
    }
    let Some(mounts) = read_text(Path::new("/proc/self/mounts")) else {
        return Vec::new();
    };
    let mounts = parse_mounts(&mounts);
    let missing: Vec<Missing> = declared
        .into_iter()
        .filter_map(|(file, declaration)| Missing::new(file, declaration, &mounts))
        .collect();
    if missing.is_empty() {
        return Vec::new();
    }
    let volume = |path: &String| volume_of(path, &missing, &mounts);
    log_directories.iter().filter_map(volume).collect()
}

impl Missing {
    /// Returns `None` if something is mounted there. The trigger of an automount counts, since the first
    /// access then mounts the volume or fails.
    fn new(file: PathBuf, declaration: Declaration, mounts: &[Mount]) -> Option<Self> {
        let declared = &declaration.mount_point;
        let real_path = match enclosing_mount(declared, mounts) {
            // An unrelated server that is down must not stall a restart.
            Some(mount) if mount.point == *declared || mount.may_block => declared.clone(),
            Some(_) | None => resolve(declared)?,
        };
        let is_mounted = mounts.iter().any(|mount| mount.point == real_path);
        (!is_mounted).then_some(Self {
            file,
            declaration,
            real_path,
        })
    }
}

fn volume_of(path: &str, missing: &[Missing], mounts: &[Mount]) -> Option<UnmountedVolume> {
    let directory = resolve(Path::new(path))?;
    let actual = enclosing_mount(&directory, mounts);
    // With a volume of its own further down, the directory does not depend on the missing one.
    let depends_on = |volume: &&Missing| {
        directory.starts_with(&volume.real_path)
            && actual.is_none_or(|mount| volume.real_path.starts_with(&mount.point))
    };
    let above = missing.iter().filter(depends_on);
    let volume = above.min_by_key(|volume| volume.declaration.is_manual)?;
    let mut unmounted = UnmountedVolume::new(
        path,
        volume.declaration.mount_point.to_string_lossy(),
        volume.file.to_string_lossy(),
    );
    unmounted.is_manual = volume.declaration.is_manual;
    Some(unmounted)
}

/// Returns the deepest mount at or above a path.
fn enclosing_mount<'a>(path: &Path, mounts: &'a [Mount]) -> Option<&'a Mount> {
    let above = mounts.iter().filter(|mount| path.starts_with(&mount.point));
    above.max_by_key(|mount| mount.point.as_os_str().len())
}

/// Returns a path without symbolic links. Its last components need not exist.
fn resolve(path: &Path) -> Option<PathBuf> {
    let mut resolved = PathBuf::new();
    for component in std::path::absolute(path).ok()?.components() {
        if component == Component::ParentDir {
            resolved.pop();
        } else {
            resolved.push(component);
            resolved = fs::canonicalize(&resolved).unwrap_or(resolved);
        }
    }
    Some(resolved)
}

/// Lists each declared volume, with the file that declares it.
fn declarations() -> Vec<(PathBuf, Declaration)> {
    let fstab = parse_fstab(&read_text(Path::new(FSTAB)).unwrap_or_default());
    let units = mount_units().into_iter().filter_map(|file| {
        let declaration = parse_mount_unit(&read_text(&file)?)?;
        Some((file, declaration))
    });
    let entries = fstab.into_iter().map(|entry| (FSTAB.into(), entry));
    entries.chain(units).collect()
}

/// Lists the files of the mount units. The first one with a name counts, so that a link to `/dev/null`
/// masks the others.
fn mount_units() -> Vec<PathBuf> {
    let has_extension = |path: &Path, name: &str| path.extension().is_some_and(|it| it == name);
    let entries: Vec<PathBuf> = UNIT_DIRECTORIES.iter().flat_map(list).collect();
    let dependencies = entries
        .iter()
        .filter(|path| has_extension(path, "wants") || has_extension(path, "requires"));
    let enabled: Vec<PathBuf> = dependencies.flat_map(list).collect();
    let mut by_name: BTreeMap<Option<OsString>, PathBuf> = BTreeMap::new();
    for path in entries.into_iter().chain(enabled) {
        if has_extension(&path, "mount") {
            let name = path.file_name().map(Into::into);
            by_name.entry(name).or_insert(path);
        }
    }
    by_name.into_values().collect()
}

fn list(directory: impl AsRef<Path>) -> impl Iterator<Item = PathBuf> {
    let entries = fs::read_dir(directory).into_iter().flatten();
    entries.flatten().map(|entry| entry.path())
}

fn read_text(path: &Path) -> Option<String> {
    let file = super::open_input_file(path.to_str()?).ok()?;
    let bytes = read_bounded(file, MAX_FILE_BYTES).ok()?;
    Some(String::from_utf8_lossy_owned(bytes))
}
