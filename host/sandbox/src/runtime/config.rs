//! The compiler settings of the guest. The build script shares this file: the guest must
//! be compiled and loaded with the same settings.

use wasmtime::{Config, WasmBacktraceDetails, WasmFeatures};

/// The address space that is reserved for the guest's memory: all that a 32-bit guest can address.
/// So the memory never moves, and the compiled code checks no bounds. Reserved addresses use no
/// memory, and the limits of containers do not count them.
const MEMORY_RESERVATION: u64 = 4 << 30;
/// The size of the inaccessible pages behind that address space. The compiled code adds constants
/// of up to this size to an address.
const MEMORY_GUARD: u64 = 32 << 20;

/// The proposals that the Rust compiler uses for the guest. Without SIMD, the compiled guest runs on
/// every processor of its architecture.
const GUEST_FEATURES: WasmFeatures = WasmFeatures::FLOATS
    .union(WasmFeatures::MUTABLE_GLOBAL)
    .union(WasmFeatures::BULK_MEMORY)
    .union(WasmFeatures::MULTI_VALUE)
    .union(WasmFeatures::REFERENCE_TYPES)
    .union(WasmFeatures::SATURATING_FLOAT_TO_INT)
    .union(WasmFeatures::SIGN_EXTENSION);

/// Returns the configuration of the compiler and of the runtime.
pub(crate) fn config() -> Config {
    let mut config = Config::new();
    config
        .memory_reservation(MEMORY_RESERVATION)
        .memory_guard_size(MEMORY_GUARD)
        .signals_based_traps(true)
        // The guest runs once: copying its initial memory is cheaper than sharing it.
        .memory_init_cow(false)
        // The limit on instructions needs this. Epochs are faster, but need a thread, and a seccomp
        // filter may kill a process that asks for one.
        .consume_fuel(true)
        // A program with its own wasmtime adds cargo features either to the compiler in the build
        // script or to the runtime. So no default may depend on them.
        .wasm_features(WasmFeatures::all(), false)
        .wasm_features(GUEST_FEATURES, true)
        .concurrency_support(false)
        // By default, an environment variable decides this.
        .wasm_backtrace_details(WasmBacktraceDetails::Disable)
        // Nobody reads a stack trace of the guest.
        .generate_address_map(false)
        .native_unwind_info(cfg!(windows))
        .wasm_backtrace_max_frames(None);
    config
}
