//! The guest's code, as the build script compiled it.
#![expect(
    unsafe_code,
    reason = "this file loads compiled code; there is no other way to run without a compiler"
)]

use std::collections::BTreeMap;
use std::ptr::NonNull;
use std::sync::{Mutex, PoisonError};

use wasmtime::{Engine, Module};

use crate::runtime::engine::engine;

/// Compiled code, aligned as wasmtime requires.
#[repr(C, align(4096))]
struct Code<const LENGTH: usize>([u8; LENGTH]);

/// Embeds a compiled guest in the program's own code. There, the guest is executable from the
/// start. Hardened systems forbid making memory executable at run time.
macro_rules! code {
    ($name:literal) => {{
        #[cfg_attr(target_vendor = "apple", unsafe(link_section = "__TEXT,__guest"))]
        #[cfg_attr(not(target_vendor = "apple"), unsafe(link_section = ".text.guest"))]
        static CODE: Code<{ include_bytes!(concat!(env!("OUT_DIR"), "/", $name)).len() }> =
            Code(*include_bytes!(concat!(env!("OUT_DIR"), "/", $name)));
        CODE.0.as_slice()
    }};
}

/// The SHA-256 of the guest's `.wasm`, or an empty text if this build has no guest.
static SHA256: &str = include_str!(concat!(env!("OUT_DIR"), "/guest.sha256"));

/// Returns the SHA-256 of the guest's `.wasm` in hexadecimal, or `None` if this build has
/// no guest.
pub fn guest_sha256() -> Option<&'static str> {
    (!SHA256.is_empty()).then_some(SHA256)
}

/// The loaded modules, by the address of their code. Wasmtime loads the code at an address
/// only once, and several threads of a process may each run the guest.
static LOADED: Mutex<BTreeMap<usize, Module>> = Mutex::new(BTreeMap::new());

/// Loads the guest, or returns `None` if this build has no guest.
pub(crate) fn load() -> Option<wasmtime::Result<Module>> {
    let guest = code!("guest.cwasm");
    (!guest.is_empty()).then(|| load_cached(guest))
}

/// Loads one of the hostile guests of the tests.
#[cfg(test)]
pub(crate) fn load_hostile(name: &str) -> wasmtime::Result<Module> {
    let code = match name {
        "collector" => code!("collector.cwasm"),
        "dawdler" => code!("dawdler.cwasm"),
        "endless" => code!("endless.cwasm"),
        "exit" => code!("exit.cwasm"),
        "filler" => code!("filler.cwasm"),
        "greedy" => code!("greedy.cwasm"),
        "hoarder" => code!("hoarder.cwasm"),
        "intruder" => code!("intruder.cwasm"),
        "puppet" => code!("puppet.cwasm"),
        "recursive" => code!("recursive.cwasm"),
        "returns" => code!("returns.cwasm"),
        "scatterer" => code!("scatterer.cwasm"),
        "sleeper" => code!("sleeper.cwasm"),
        "steerer" => code!("steerer.cwasm"),
        "talker" => code!("talker.cwasm"),
        "unreachable" => code!("unreachable.cwasm"),
        other => panic!("no guest of that name: {other}"),
    };
    load_cached(code)
}

fn load_cached(code: &'static [u8]) -> wasmtime::Result<Module> {
    let mut loaded = LOADED.lock().unwrap_or_else(PoisonError::into_inner);
    let address = code.as_ptr().addr();
    if let Some(module) = loaded.get(&address) {
        return Ok(module.clone());
    }
    let module = deserialize(&engine()?, code)?;
    loaded.insert(address, module.clone());
    Ok(module)
}

fn deserialize(engine: &Engine, compiled: &'static [u8]) -> wasmtime::Result<Module> {
    // SAFETY: the bytes must be the output of wasmtime's compiler, and must never change.
    // The build script had them compiled, and they are a part of this program's code.
    // Whoever can change these bytes can change any other part of the program as well.
    // wasmtime refuses code of another version or configuration.
    unsafe { Module::deserialize_raw(engine, NonNull::from(compiled)) }
}
