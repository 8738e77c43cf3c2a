//! The format command of `krabka-format`, and what every command needs: the console, usage errors
//! and the WASI file system.
//!
//! The WASI program for init containers consists of this crate, the formatter and
//! `krabka-format-os`. `krabka-format-cli` adds the other commands.
//!
//! This crate is internal.
//!
//! A *form* is one way to run the program: as the native binary, as a `.wasm` (the *guest*) in a
//! WASI runtime, or with `--sandbox`, where the native binary is the guest's *host*.

#[cfg(all(target_os = "wasi", target_env = "p2"))]
mod component_stdout;
pub mod console;
pub mod exit;
pub mod format;
pub mod guest;
pub mod init;
pub mod names;
pub mod render;
pub mod streams;
pub mod system;
pub mod usage;
