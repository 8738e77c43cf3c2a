//! The calls that the guest can import: those of wasi-common, some of them behind a check.

use wasi_common::snapshots::preview_1::wasi_snapshot_preview1 as preview_1;
use wasi_common::sync::snapshots::preview_1::add_wasi_snapshot_preview1_to_linker;
use wasmtime::{Caller, Engine, Linker};
use wiggle::run_in_dummy_executor;

use crate::limits::{BUFFER_LIMIT, Limit};
use crate::runtime::engine::{State, memory_and_wasi};
use crate::runtime::readdir::fd_readdir;

/// The module from which the guest imports the calls of preview 1.
const MODULE: &str = "wasi_snapshot_preview1";

/// Creates a linker with the calls of preview 1.
pub(crate) fn linker(engine: &Engine) -> wasmtime::Result<Linker<State>> {
    let mut linker = Linker::new(engine);
    add_wasi_snapshot_preview1_to_linker(&mut linker, |state: &mut State| &mut state.wasi)?;
    linker.allow_shadowing(true);
    limit_lists(&mut linker)?;
    linker.func_wrap(MODULE, "fd_readdir", fd_readdir)?;
    Ok(linker)
}

/// Replaces each call that takes a list of buffers or events. The new call first checks the length
/// of the list, which is the third argument: wasi-common copies each list, and the copy takes up to
/// 40 bytes for each 8 bytes of the guest's list.
fn limit_lists(linker: &mut Linker<State>) -> wasmtime::Result<()> {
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
    bound!(fd_read(read: i32));
    bound!(fd_pread(offset: i64, read: i32));
    bound!(fd_write(written: i32));
    bound!(fd_pwrite(offset: i64, written: i32));
    bound!(sock_recv(flags: i32, read: i32, out_flags: i32));
    bound!(sock_send(flags: i32, written: i32));
    bound!(poll_oneoff(occurred: i32));
    Ok(())
}

fn check_count(count: i32) -> Result<(), Limit> {
    // The guest passes an unsigned number.
    if count.cast_unsigned() > BUFFER_LIMIT {
        return Err(Limit::Buffers);
    }
    Ok(())
}
