//! The command line of `krabka-format`: converts arguments to a request, and the result to lines
//! and an exit code.
//!
//! A *form* is one way to run the program: as the native binary, as a `.wasm` (the *guest*) in a
//! WASI runtime, or with `--sandbox`, where the native binary is the guest's *host*. Each form
//! calls [`execute`] with its own [`Form`]. Before a sandboxed format, the host calls
//! [`prepare_for_sandbox`].
//!
//! The format command and the console are in `krabka-format-command`, and are re-exported here.

mod command_line;
mod commands;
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
pub use commands::features::FeatureQuestion;
pub use commands::format::prepare_for_sandbox;
pub use commands::info::InfoInvocation;
pub use commands::quorum::QuorumInvocation;
pub use commands::repair::RepairInvocation;
pub use commands::sandbox_inputs::SandboxInputs;
pub use invocation::{Invocation, Typed, command};
pub use krabka_format_command::console::{Console, Stdout, Styled};
pub use krabka_format_command::exit::{Ended, print_usage};
pub use krabka_format_command::form::{Form, Inputs};
pub use krabka_format_command::format::{ParsedFormat, Prepared, succeed};
pub use krabka_format_command::init::run_init;
pub use krabka_format_command::usage::Usage;
pub use krabka_format_os::{InputFiles, OpenFile, SystemEntropy, ThisProcess, fault, read_bounded};
pub use render::{Line, Screen, Stream};
pub use run::{execute, run};
pub use terminal::ProcessStreams;
pub use terminal::{HOST_COLUMNS, terminal_columns};
