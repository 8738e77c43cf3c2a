//! The switches of the mutants. plant.py adds this module to a copy of each crate.
//!
//! Tests clear the environment of the programs that they start. So the switches are in a file that
//! is named after the session, which every process of one test shares.

extern crate std;

use std::fs::{self, OpenOptions};
use std::os::unix::fs::FileExt as _;
use std::string::String;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU8, Ordering};
use std::vec::Vec;

// The file has one byte for each mutant. judge.py has the same values.
const DISABLED: u8 = b'x';
const WATCHED: u8 = b'?';
const REACHED: u8 = b'!';

static PATH: LazyLock<String> = LazyLock::new(|| {
    let status = fs::read_to_string("/proc/self/stat").unwrap_or_default();
    let after_name = status.rsplit(')').next().unwrap_or_default();
    let session = after_name.split_whitespace().nth(3).unwrap_or_default();
    [env!("KRABKA_FORMAT_SWITCHES"), session].join("/")
});

static SWITCHES: LazyLock<Vec<AtomicU8>> = LazyLock::new(|| {
    let bytes = fs::read(&*PATH).unwrap_or_default();
    bytes.into_iter().map(AtomicU8::new).collect()
});

/// Returns whether the original code runs. A mutant is reached if its condition holds, or its
/// statement is next.
pub(crate) const fn is_intact(mutant: usize) -> bool {
    core::intrinsics::const_eval_select((mutant,), at_compile_time, at_run_time)
}

const fn at_compile_time(_mutant: usize) -> bool {
    true
}

fn at_run_time(mutant: usize) -> bool {
    let Some(switch) = SWITCHES.get(mutant) else {
        return true;
    };
    let state = switch.load(Ordering::Relaxed);
    if state == WATCHED {
        switch.store(REACHED, Ordering::Relaxed);
        if let Ok(file) = OpenOptions::new().write(true).open(&*PATH) {
            drop(file.write_at(&[REACHED], mutant as u64));
        }
    }
    state != DISABLED
}
