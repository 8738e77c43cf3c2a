//! The operating system's file system, which `krabka-format` uses through handles on
//! directories.
//!
//! A broker needs only [`NativeFilesystem`], [`ThisProcess`] and [`SystemEntropy`], together with
//! `krabka-format-formatter`: see `examples/broker.rs`. The other modules are for the program
//! `krabka-format` and its sandbox. The sandbox opens and locks log directories with the same
//! functions. These modules are not covered by semantic versioning.
#![warn(
    clippy::arithmetic_side_effects,
    clippy::as_conversions,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::string_slice,
    clippy::unreachable,
    clippy::unwrap_used
)]

mod ambient;
#[expect(clippy::missing_errors_doc, reason = "the module is internal")]
mod directory;
mod filesystem;
mod lock;
mod mount_files;
mod permissions;
mod room;
#[cfg(test)]
mod testing;

pub use filesystem::NativeFilesystem;
pub use krabka_format_os::{SystemEntropy, ThisProcess};

/// What the sandbox and the programs need beyond the public interface. Any release may change it.
#[doc(hidden)]
pub mod internal {
    pub mod ambient {
        pub use crate::ambient::*;
    }
    pub mod directory {
        pub use crate::directory::*;
    }
    pub mod lock {
        pub use crate::lock::*;
    }
    pub mod mount_files {
        pub use crate::mount_files::*;
    }
    pub mod room {
        pub use crate::room::*;
    }
}
