//! The directories that the runtime opened for the program before it started.
#![expect(
    unsafe_code,
    reason = "std and rustix do not list the preopened directories: two system calls, and handles made of their numbers"
)]

use std::os::fd::{BorrowedFd, RawFd};

use super::preopen_index::decode_name;

/// The first descriptor after the three streams. The preopened directories are
/// numbered from it without a gap, which is how every C library finds them.
const FIRST_PREOPEN_FD: RawFd = 3;

/// A directory that the runtime opened for the program.
#[derive(Debug)]
pub(crate) struct Preopen {
    /// The name that the directory has for the guest.
    pub(crate) name: String,
    /// The directory, open for as long as the program runs.
    pub(crate) handle: BorrowedFd<'static>,
}

impl Preopen {
    /// Lists the preopened directories in the runtime's order, without those
    /// whose names are not UTF-8: no path on the command line is below them.
    ///
    /// Must be called before anything is opened.
    pub(crate) fn all() -> Vec<Self> {
        // The C library creates its own list when std first uses a path or first closes something.
        // For the list, it asks the runtime about each descriptor from 3 on, up to the first closed
        // one. If the program has opened a file by then, the C library asks about that file too.
        // Node returns an error for it, and the C library then ends the program. So this call makes
        // the C library create the list now.
        #[expect(clippy::disallowed_methods, reason = "the answer does not matter")]
        std::fs::exists("/").ok();
        (FIRST_PREOPEN_FD..)
            .map_while(|descriptor| Some((descriptor, name(descriptor)?)))
            .filter_map(|(descriptor, name)| {
                let name = decode_name(name)?;
                // SAFETY: the runtime has just said that the descriptor is an
                // open directory, and nothing in this program closes it.
                let handle = unsafe { BorrowedFd::borrow_raw(descriptor) };
                Some(Self { name, handle })
            })
            .collect()
    }
}

/// Returns the name of a preopened directory, or `None` after the last directory.
#[cfg(target_env = "p1")]
fn name(descriptor: RawFd) -> Option<Vec<u8>> {
    let descriptor = wasip1::Fd::try_from(descriptor).ok()?;
    // SAFETY: the call gets a number, and returns what it wrote by value.
    let described = unsafe { wasip1::fd_prestat_get(descriptor) }.ok()?;
    if described.tag != wasip1::PREOPENTYPE_DIR.raw() {
        return None;
    }
    // SAFETY: the tag says that this is the field that was written.
    let length = unsafe { described.u.dir.pr_name_len };
    let mut name = vec![0; length];
    // SAFETY: the pointer and the length are those of `name`, which the call
    // only writes to.
    unsafe { wasip1::fd_prestat_dir_name(descriptor, name.as_mut_ptr(), name.len()) }.ok()?;
    Some(name)
}

/// Returns the name of a preopened directory, or `None` after the last directory.
///
/// A component has handles instead of descriptors. The C library has given descriptors to the same
/// list of handles, in its order.
#[cfg(target_env = "p2")]
fn name(descriptor: RawFd) -> Option<Vec<u8>> {
    let position = usize::try_from(descriptor - FIRST_PREOPEN_FD).ok()?;
    let directories = wasip2::filesystem::preopens::get_directories();
    let (_handle, name) = directories.into_iter().nth(position)?;
    Some(name.into_bytes())
}
