//! The guest's runtime: the embedded module, the engine, and the WASI services for entropy,
//! scheduling and output.

mod config;
pub(crate) mod engine;
pub(crate) mod entropy;
pub(crate) mod guest;
pub(crate) mod linker;
mod readdir;
pub(crate) mod scheduler;
pub(crate) mod stream;
