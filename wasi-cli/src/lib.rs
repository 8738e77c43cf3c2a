//! The command line of `krabka-format`: converts arguments to a request, and the result to lines
//! and an exit code.
//!
//! A *form* is one way to run the program: as the native binary, as a `.wasm` (the *guest*) in a
//! WASI runtime, or with `--sandbox`, where the native binary is the guest's *host*. Each form
//! calls [`execute`] with its own [`Form`]. Before a sandboxed format, the host calls
//! [`prepare_for_sandbox`].

mod command_line;
mod commands;
#[cfg(all(target_os = "wasi", target_env = "p2"))]
mod component_stdout;
mod console;
mod exit;
mod form;
mod invocation;
mod kafka_arguments;
#[doc(hidden)]
pub mod kafka_storage;
mod krabka_version;
mod names;
mod operands;
pub mod render;
mod run;
mod secret_arguments;
mod usage;

#[doc(hidden)]
pub use command_line::resolve_path_arguments;
#[doc(hidden)]
pub use commands::check::check_silently;
pub use commands::check::{CheckInvocation, read as read_nodes};
pub use commands::doctor::DoctorInvocation;
#[doc(hidden)]
pub use commands::doctor::examine_node;
pub use commands::dump::DumpInvocation;
pub use commands::features::FeatureQuestion;
pub use commands::format::{FormatInvocation, Prepared, prepare, prepare_for_sandbox, succeed};
pub use commands::info::InfoInvocation;
pub use commands::quorum::QuorumInvocation;
pub use commands::repair::RepairInvocation;
#[doc(hidden)]
pub use commands::sandbox_inputs::SandboxInputs;
pub use console::{Console, ProcessStreams, Stdout, Styled};
#[doc(hidden)]
pub use console::{HOST_COLUMNS, terminal_columns};
pub use exit::{Ended, print_usage};
pub use form::{Form, Inputs};
pub use invocation::{Invocation, Typed, command};
pub use krabka_format_os::{InputFiles, OpenFile, SystemEntropy, ThisProcess, fault, read_bounded};
pub use render::{Line, Screen, Stream};
pub use run::{execute, run, run_init};
pub use usage::Usage;
