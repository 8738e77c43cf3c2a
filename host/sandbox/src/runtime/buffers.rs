//! Limits the length of the lists of buffers or events that the guest passes.
//! wasi-common copies each list, and the copy takes up to 40 bytes for each 8 bytes
//! of the guest's list.

use wasi_common::WasiCtx;
use wasi_common::snapshots::preview_1::wasi_snapshot_preview1 as preview_1;
use wasmtime::{Caller, Extern, Linker};
use wiggle::{GuestMemory, run_in_dummy_executor};

use crate::limits::{BUFFER_LIMIT, Limit};
use crate::runtime::engine::State;

/// The module from which the guest imports the calls of preview 1.
const MODULE: &str = "wasi_snapshot_preview1";

/// Replaces each call that takes a list of buffers or events. The new call first checks
/// the length of the list, which is the third argument.
///
/// # Errors
/// The errors of `Linker::func_wrap`.
pub(crate) fn bound(linker: &mut Linker<State>) -> wasmtime::Result<()> {
    macro_rules! bound {
        ($name:ident($($further:ident: $type:ty),*)) => {
            linker.func_wrap(
                MODULE,
                stringify!($name),
                |mut caller: Caller<'_, State>, a: i32, b: i32, count: i32, $($further: $type),*| {
                    check_count(count)?;
                    let (mut memory, wasi) = memory_and_wasi(&mut caller)?;
                    run_in_dummy_executor(
                        preview_1::$name(wasi, &mut memory, a, b, count, $($further),*)
                    )?
                },
            )?
        };
    }
    linker.allow_shadowing(true);
    bound!(fd_read(read: i32));
    bound!(fd_pread(offset: i64, read: i32));
    bound!(fd_write(written: i32));
    bound!(fd_pwrite(offset: i64, written: i32));
    bound!(sock_recv(flags: i32, read: i32, out_flags: i32));
    bound!(sock_send(flags: i32, written: i32));
    bound!(poll_oneoff(occurred: i32));
    linker.allow_shadowing(false);
    Ok(())
}

fn check_count(count: i32) -> Result<(), Limit> {
    // The guest passes an unsigned number.
    if count.cast_unsigned() > BUFFER_LIMIT {
        return Err(Limit::Buffers);
    }
    Ok(())
}

fn memory_and_wasi<'a>(
    caller: &'a mut Caller<'_, State>,
) -> wasmtime::Result<(GuestMemory<'a>, &'a mut WasiCtx)> {
    let Some(Extern::Memory(memory)) = caller.get_export("memory") else {
        return Err(wasmtime::Error::msg("it exports no memory"));
    };
    let (memory, state) = memory.data_and_store_mut(caller);
    Ok((GuestMemory::Unshared(memory), &mut state.wasi))
}
