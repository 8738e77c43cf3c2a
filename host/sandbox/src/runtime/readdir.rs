//! Keeps host memory out of directory listings. wasi-common copies each `dirent` to the guest with
//! its three uninitialised bytes of padding, which is the bug of RUSTSEC-2026-0323.

use wasi_common::snapshots::preview_1::wasi_snapshot_preview1::WasiSnapshotPreview1 as _;
use wasmtime::Caller;
use wiggle::{GuestMemory, GuestPtr, run_in_dummy_executor};

use crate::runtime::engine::{State, memory_and_wasi};

/// The fields of a `dirent` end with the name's length and the file type. The padding and the name
/// follow.
const FIELDS_SIZE: usize = 21;
const PADDING_SIZE: usize = 3;

/// Calls wasi-common's `fd_readdir`, and clears the padding before the guest continues.
pub(crate) fn fd_readdir(
    mut caller: Caller<'_, State>,
    directory: u32,
    address: u32,
    length: u32,
    cookie: u64,
    result_address: u32,
) -> wasmtime::Result<i32> {
    let (mut memory, wasi) = memory_and_wasi(&mut caller)?;
    let buffer = memory
        .as_slice_mut(GuestPtr::new((address, length)))?
        .ok_or_else(|| wasmtime::Error::msg("its memory is shared"))?;
    let listed = run_in_dummy_executor(wasi.fd_readdir(
        &mut GuestMemory::Unshared(buffer),
        directory.into(),
        GuestPtr::new(0),
        length,
        cookie,
    ));
    match listed.map_err(wasmtime::Error::from_anyhow)? {
        Ok(used) => {
            clear_padding(buffer.get_mut(..used.try_into()?).unwrap_or_default());
            // This comes last, because the guest may point the result at a name's length.
            memory.write(GuestPtr::new(result_address), used)?;
            Ok(0)
        }
        Err(error) => {
            // An unknown number of entries was copied before the error.
            buffer.fill(0);
            let errno = error.downcast().map_err(wasmtime::Error::from_anyhow)?;
            Ok(u16::from(errno).into())
        }
    }
}

/// Clears the padding of each entry. The last entry may be cut off anywhere.
fn clear_padding(mut entries: &mut [u8]) {
    while let Some((fields, rest)) = entries.split_first_chunk_mut::<FIELDS_SIZE>() {
        let [.., byte0, byte1, byte2, byte3, _file_type] = *fields;
        let name_length = u32::from_le_bytes([byte0, byte1, byte2, byte3]);
        let (padding, rest) = rest.split_at_mut(PADDING_SIZE.min(rest.len()));
        padding.fill(0);
        let next_entry = usize::try_from(name_length).unwrap_or(usize::MAX);
        entries = rest.get_mut(next_entry..).unwrap_or_default();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Lays out two entries as WASI preview 1 specifies.
    fn listing(padding: u8) -> Vec<u8> {
        let entry = |name: &[u8], length: u8| {
            let cookie_and_inode = [7; 16];
            let regular_file = 4;
            [
                &cookie_and_inode[..],
                &[length, 0, 0, 0, regular_file],
                &[padding; 3],
                name,
            ]
            .concat()
        };
        [entry(b"meta.properties", 15), entry(b"t-0", 3)].concat()
    }

    #[test]
    fn clears_only_the_padding_wherever_the_buffer_ends() {
        let expected = listing(0);
        for length in 0..=expected.len() {
            let entries = &mut listing(0xAA)[..length];
            clear_padding(entries);
            assert_eq!(entries, &expected[..length]);
        }
    }
}
