//! The engine and the store that run the guest, with their limits.

use std::sync::Arc;
use std::time::Instant;

use wasi_common::WasiCtx;
use wasmtime::{Caller, CustomCodeMemory, Engine, Extern, ResourceLimiter, Store};
use wiggle::GuestMemory;

use crate::limits::{Allowances, Limit, TABLE_LIMIT, TimeLimit};
use crate::runtime::config::config;

/// The services that the guest gets, and its allowances.
pub(crate) struct Services {
    pub(crate) wasi: WasiCtx,
    pub(crate) allowances: Arc<Allowances>,
}

/// The state of a run of the guest.
pub(crate) struct State {
    pub(crate) wasi: WasiCtx,
    pub(crate) growth: GrowthLimiter,
}

/// Borrows the memory and the services of the calling guest.
pub(super) fn memory_and_wasi<'a>(
    caller: &'a mut Caller<'_, State>,
) -> wasmtime::Result<(GuestMemory<'a>, &'a mut WasiCtx)> {
    let Some(Extern::Memory(memory)) = caller.get_export("memory") else {
        return Err(wasmtime::Error::msg("it exports no memory"));
    };
    let (memory, state) = memory.data_and_store_mut(caller);
    Ok((GuestMemory::Unshared(memory), &mut state.wasi))
}

/// Creates the engine.
pub(crate) fn engine() -> wasmtime::Result<Engine> {
    let mut config = config();
    config.with_custom_code_memory(Some(Arc::new(ExecutableAlready)));
    Engine::new(&config)
}

/// Creates a store with its limits.
///
/// The clock is checked whenever the guest calls the host, and when the call returns.
/// Between two calls, the limit on instructions bounds the time. So the time limit needs no
/// extra thread, which a system may refuse to start.
pub(crate) fn store(
    engine: &Engine,
    services: Services,
    time: TimeLimit,
) -> wasmtime::Result<Store<State>> {
    let Services { wasi, allowances } = services;
    let growth = GrowthLimiter {
        max_bytes: allowances.memory,
        refusals: 0,
    };
    let mut store = Store::new(engine, State { wasi, growth });
    store.limiter(|state| &mut state.growth);
    store.set_fuel(time.fuel)?;
    let start = Instant::now();
    store.call_hook(move |_, _| {
        let running = start.elapsed().saturating_sub(allowances.printing());
        if running >= time.max_duration {
            return Err(Limit::Time.into());
        }
        Ok(())
    });
    Ok(store)
}

/// Limits the guest's memory and tables, and stops the guest with an error that names the limit.
///
/// The first 255 oversized memory requests only fail, so that the guest can report what needed the
/// memory.
pub(crate) struct GrowthLimiter {
    /// The maximum memory in bytes.
    pub(crate) max_bytes: usize,
    pub(crate) refusals: u8,
}

impl ResourceLimiter for GrowthLimiter {
    fn memory_growing(
        &mut self,
        current: usize,
        desired: usize,
        _maximum: Option<usize>,
    ) -> wasmtime::Result<bool> {
        if desired > self.max_bytes {
            // If even the initial memory is too large, the guest cannot report anything.
            let refusals = self.refusals.checked_add(1).filter(|_| current > 0);
            self.refusals = refusals.ok_or(Limit::Memory(self.max_bytes))?;
        }
        Ok(desired <= self.max_bytes)
    }

    fn table_growing(
        &mut self,
        _current: usize,
        desired: usize,
        _maximum: Option<usize>,
    ) -> wasmtime::Result<bool> {
        if desired > TABLE_LIMIT {
            return Err(Limit::Table.into());
        }
        Ok(true)
    }

    fn instances(&self) -> usize {
        1
    }

    fn tables(&self) -> usize {
        1
    }

    fn memories(&self) -> usize {
        1
    }
}

/// The code memory of the engine. The guest's code is executable from the start, so there
/// is nothing to do.
struct ExecutableAlready;

impl CustomCodeMemory for ExecutableAlready {
    fn required_alignment(&self) -> usize {
        1
    }

    fn publish_executable(&self, _code: *const u8, _length: usize) -> wasmtime::Result<()> {
        Ok(())
    }

    fn unpublish_executable(&self, _code: *const u8, _length: usize) -> wasmtime::Result<()> {
        Ok(())
    }
}
