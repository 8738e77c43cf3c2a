//! The command line of `krabka-format`: converts arguments to a request, and the result to lines
//! and an exit code.
//!
//! A *form* is one way to run the program: as the native binary, as a `.wasm` (the *guest*) in a
//! WASI runtime, or with `--sandbox`, where the native binary is the guest's *host*. Each form
//! calls [`execute`] with its own [`System`](krabka_format_command::system::System). Before a sandboxed format, the host calls
//! [`prepare_for_sandbox`].
//!
//! The format command and the console are in `krabka-format-command`. This crate is internal:
//! programs call `krabka_format::run_from_args`.

mod command_line;
mod commands;
pub mod explanations;
mod invocation;
mod kafka_arguments;
pub mod kafka_storage;
mod operands;
pub mod render;
mod run;
mod terminal;

pub use command_line::resolve_path_arguments;
pub use commands::check::check_silently;
pub use commands::check::{CheckInvocation, read as read_nodes};
pub use commands::config_files::{ConfiguredDirectories, WithDirectories};
pub use commands::doctor::DoctorInvocation;
pub use commands::doctor::examine_node;
pub use commands::dump::DumpInvocation;
pub use commands::features::FeatureQuery;
pub use commands::format::prepare_for_sandbox;
pub use commands::info::InfoInvocation;
pub use commands::quorum::QuorumInvocation;
pub use commands::repair::RepairInvocation;
pub use commands::sandbox_inputs::SandboxInputs;
pub use invocation::{Invocation, Typed, command};
pub use run::{execute, run};
pub use terminal::ProcessStreams;
pub use terminal::{HOST_COLUMNS, terminal_columns};
