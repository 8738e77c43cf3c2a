//! Fuzzes the parsers of fstab, of mount units and of the kernel's list of mounts.

use krabka_format_native::internal::mount_files::{parse_fstab, parse_mount_unit, parse_mounts};

/// Checks that no parser panics, that every declared mount point is absolute, and that no line of an
/// fstab hides a later one.
pub(super) fn check(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let mut declared = parse_fstab(&format!("{text}\n/dev/sdb /last xfs rw"));
    assert_eq!(declared.last().unwrap().mount_point.to_str(), Some("/last"));
    declared.extend(parse_mount_unit(&text));
    assert!(declared.iter().all(|it| it.mount_point.is_absolute()));
    assert!(parse_mounts(&text).len() <= text.lines().count());
}
