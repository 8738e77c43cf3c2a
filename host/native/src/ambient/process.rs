//! Reads the properties of this process that Linux shows in `/proc`.

use std::fs;
use std::io::Read as _;
use std::sync::LazyLock;

use krabka_format_formatter::filesystem::Owner;
use rustix::fs::Mode;

const ROOT: u32 = 0;

/// Returns the set of signals that this process ignores, such as SIGHUP after `nohup`. The
/// lowest bit is signal 1. Returns zero if the system does not show the set.
pub fn ignored_signals() -> u64 {
    status_number("SigIgn:", 16).unwrap_or_default()
}

/// Returns the capabilities of this process as a set of bits, if the system shows them.
pub(crate) fn effective_capabilities() -> Option<u64> {
    status_number("CapEff:", 16)
}

pub(crate) fn umask() -> u32 {
    let shown = status_number("Umask:", 8).and_then(|mask| u32::try_from(mask).ok());
    shown.unwrap_or_else(|| {
        // Without /proc, the mask can only be read by replacing it. A file that another thread
        // creates meanwhile becomes too private, but never too open.
        let mask = rustix::process::umask(Mode::RWXG | Mode::RWXO);
        rustix::process::umask(mask);
        #[allow(
            clippy::useless_conversion,
            reason = "a mode has 16 bits on some systems"
        )]
        mask.bits().into()
    })
}

fn status_number(label: &str, radix: u32) -> Option<u64> {
    // The file shows no size, so an empty buffer would take many small reads.
    let mut status = String::with_capacity(4 << 10);
    let mut file = fs::File::open("/proc/self/status").ok()?;
    file.read_to_string(&mut status).ok()?;
    let number = status.lines().find_map(|line| line.strip_prefix(label))?;
    u64::from_str_radix(number.trim(), radix).ok()
}

/// Returns the owner of an entry with these ids.
///
/// A user namespace shows each id that it does not map as the overflow id, usually 65534. That id
/// is nobody to set up files for, and so counts as root.
pub(crate) fn real_owner(user: u32, group: u32) -> Owner {
    static OVERFLOW_USER: LazyLock<Option<u32>> = LazyLock::new(|| overflow_id("uid"));
    static OVERFLOW_GROUP: LazyLock<Option<u32>> = LazyLock::new(|| overflow_id("gid"));
    let real_id = |id: u32, overflow: &LazyLock<Option<u32>>| match id {
        _ if id == ROOT || **overflow == Some(id) => ROOT,
        _ => id,
    };
    Owner::new(
        real_id(user, &OVERFLOW_USER),
        real_id(group, &OVERFLOW_GROUP),
    )
}

/// Returns `None` if this process's namespace maps all ids of the `kind`, `uid` or `gid`.
fn overflow_id(kind: &str) -> Option<u32> {
    const DEFAULT: u32 = 65534;
    let map = fs::read_to_string(format!("/proc/self/{kind}_map")).ok()?;
    if map.split_whitespace().eq(["0", "0", "4294967295"]) {
        return None;
    }
    let configured = fs::read_to_string(format!("/proc/sys/kernel/overflow{kind}")).ok();
    let configured = configured.and_then(|text| text.trim().parse().ok());
    Some(configured.unwrap_or(DEFAULT))
}
