//! Binds the calls that the guest may import, which `tests/wasm-imports.allow` lists. A guest that
//! imports any other call does not start.
//!
//! wasi-common implements the calls as plain functions over the guest's memory. Its own bindings
//! need an older wasmtime.

use wasi_common::snapshots::preview_1::wasi_snapshot_preview1 as preview_1;
use wasmtime::{Caller, Engine, Linker};
use wiggle::run_in_dummy_executor;

use crate::limits::{BUFFER_LIMIT, Limit};
use crate::runtime::engine::{State, memory_and_wasi};
use crate::runtime::readdir::fd_readdir;

/// The module from which the guest imports the calls of preview 1.
const MODULE: &str = "wasi_snapshot_preview1";

/// Binds calls by their signatures. `if` names a check that runs before the call.
macro_rules! bind {
    ($linker:ident: $($name:ident($($argument:ident: $type:ty),*) $(if $check:expr)?;)*) => {$(
        $linker.func_wrap(
            MODULE,
            stringify!($name),
            |mut caller: Caller<'_, State>, $($argument: $type),*| -> wasmtime::Result<_> {
                $($check?;)?
                let (mut memory, wasi) = memory_and_wasi(&mut caller)?;
                let call = preview_1::$name(wasi, &mut memory, $($argument),*);
                // The conversion keeps the error's type, which holds an exit code or a limit.
                run_in_dummy_executor(call).flatten().map_err(wasmtime::Error::from_anyhow)
            },
        )?;
    )*};
}

/// Creates a linker with the allowed calls.
pub(crate) fn linker(engine: &Engine) -> wasmtime::Result<Linker<State>> {
    let mut linker = Linker::new(engine);
    bind! { linker:
        args_get(pointers: i32, buffer: i32);
        args_sizes_get(count: i32, size: i32);
        environ_get(pointers: i32, buffer: i32);
        environ_sizes_get(count: i32, size: i32);

        clock_res_get(clock: i32, result: i32);
        clock_time_get(clock: i32, precision: i64, result: i32);
        proc_exit(code: i32);
        random_get(buffer: i32, length: i32);

        fd_advise(fd: i32, offset: i64, length: i64, advice: i32);
        fd_allocate(fd: i32, offset: i64, length: i64);
        fd_close(fd: i32);
        fd_datasync(fd: i32);
        fd_fdstat_get(fd: i32, result: i32);
        fd_fdstat_set_flags(fd: i32, flags: i32);
        fd_fdstat_set_rights(fd: i32, base: i64, inheriting: i64);
        fd_filestat_get(fd: i32, result: i32);
        fd_filestat_set_size(fd: i32, size: i64);
        fd_filestat_set_times(fd: i32, accessed: i64, modified: i64, flags: i32);
        fd_pread(fd: i32, buffers: i32, count: i32, offset: i64, result: i32) if check_count(count);
        fd_prestat_dir_name(fd: i32, path: i32, length: i32);
        fd_prestat_get(fd: i32, result: i32);
        fd_pwrite(fd: i32, buffers: i32, count: i32, offset: i64, result: i32) if check_count(count);
        fd_read(fd: i32, buffers: i32, count: i32, result: i32) if check_count(count);
        fd_renumber(from: i32, to: i32);
        fd_seek(fd: i32, offset: i64, whence: i32, result: i32);
        fd_sync(fd: i32);
        fd_tell(fd: i32, result: i32);
        fd_write(fd: i32, buffers: i32, count: i32, result: i32) if check_count(count);

        path_create_directory(fd: i32, path: i32, length: i32);
        path_filestat_get(fd: i32, lookup: i32, path: i32, length: i32, result: i32);
        path_filestat_set_times(
            fd: i32, lookup: i32, path: i32, length: i32, accessed: i64, modified: i64, flags: i32
        );
        path_link(
            from_fd: i32, lookup: i32, from: i32, from_length: i32, to_fd: i32, to: i32, to_length: i32
        );
        path_open(
            fd: i32, lookup: i32, path: i32, length: i32, how: i32, base: i64, inheriting: i64,
            flags: i32, result: i32
        );
        path_readlink(fd: i32, path: i32, length: i32, buffer: i32, capacity: i32, result: i32);
        path_remove_directory(fd: i32, path: i32, length: i32);
        path_rename(from_fd: i32, from: i32, from_length: i32, to_fd: i32, to: i32, to_length: i32);
        path_symlink(target: i32, target_length: i32, fd: i32, path: i32, length: i32);
        path_unlink_file(fd: i32, path: i32, length: i32);
    }
    linker.func_wrap(MODULE, "fd_readdir", fd_readdir)?;
    Ok(linker)
}

/// Checks the length of a list of buffers. wasi-common copies each list, and the copy takes up to
/// 40 bytes for each 8 bytes of the guest's list.
fn check_count(count: i32) -> Result<(), Limit> {
    // The guest passes an unsigned number.
    if count.cast_unsigned() > BUFFER_LIMIT {
        return Err(Limit::Buffers);
    }
    Ok(())
}
