//! Formats the log directories of a KRaft node, without a JVM.
//!
//! - [`format()`] formats the log directories of a checked [`Request`], and returns a [`Report`];
//! - [`run_from_args`] runs a command line, and [`run_from_args_with_records`] also writes
//!   records of the caller, such as restored topics;
//! - [`check()`] and [`doctor()`] run those commands;
//! - [`MetaProperties`] is a `meta.properties`, which [`StoredFile`] loads, compares and stores;
//! - [`boot`] decides what a broker does with its log directories when it starts;
//! - [`memory`] has a file system for [`format::run`] that touches no disk.
//!
//! These functions neither print anything, nor read the environment, nor end the process.
//!
//! # Formatting and starting a node
//!
//! ```
//! use krabka_format::boot::{self, BootSettings};
//! use krabka_format::{
//!     Error, NativeFilesystem, NodeId, RunOptions, Settings, ThisProcess, format,
//! };
//!
//! # fn main() -> Result<(), Error> {
//! # let disks = tempfile::tempdir().expect("a temporary directory");
//! # let path = |name: &str| format!("{}/{name}", disks.path().display());
//! let node = NodeId::new(1)?;
//! let request = Settings::new([path("metadata")], node).check()?;
//! let report = format(&request, &RunOptions::default())?;
//! assert!(report.changed);
//!
//! // The data directory was added after the node was formatted.
//! let settings = BootSettings::new(path("metadata"), [path("data")], node);
//! let mut platform = ThisProcess::new(NativeFilesystem);
//! let started = boot::run(&settings, &mut platform, &mut |progress| println!("{progress}"))?;
//! assert_eq!(started.directories.len(), 2);
//! # Ok(())
//! # }
//! ```
//!
//! # Features
//! `sandbox`, on by default, embeds the WebAssembly form for `--sandbox`. Without this
//! feature, the build does not need the wasm target, and compiles less than half of the packages.
//!
//! # Versions
//! The names that the README, the manual and the example programs show keep working. Types that may
//! grow are `#[non_exhaustive]`. The written bytes, the exit codes, the [codes](Code) and the JSON
//! of a [`Report`] are part of the interface. Printed lines are not, unless they have Kafka's words.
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

mod diagnostics;
mod dispatch;
mod library;
mod platform;
mod process;
mod sandboxed;
mod stored;
mod version;

pub use diagnostics::{CheckError, CheckOptions, check, doctor};
pub use krabka_format_command::render::{Line, Stream};
pub use krabka_format_formatter::features::{Feature, MetadataVersion, TargetKafka};
pub use krabka_format_formatter::format::{
    FailedRun, QuorumSettings, Report, Request, RunOptions, RunResult, Seed, Settings,
};
pub use krabka_format_formatter::ids::{ClusterId, DirectoryId, GivenClusterId, NodeId, Uuid};
pub use krabka_format_formatter::meta_properties::MetaProperties;
pub use krabka_format_formatter::records::MetadataRecord;
pub use krabka_format_formatter::seed::{AclSpecification, ScramSpecification};
pub use krabka_format_formatter::voters::{ControllerListener, InitialController, ListenerName};
pub use krabka_format_formatter::{Code, Error, ExitCode, Note};
pub use krabka_format_formatter::{
    boot, features, filesystem, format, ids, java_properties, memory, meta_properties, records,
};
pub use krabka_format_native::{NativeFilesystem, SystemEntropy, ThisProcess};
pub use library::{Outcome, format, run_from_args, run_from_args_with_records};
pub use stored::StoredFile;

/// The result of [`check()`].
pub mod check {
    pub use krabka_format_check::report::{
        Checked, ClusterVerdict, Finding, Severity, Unjudged, Verdict,
    };
}

/// The input and the result of [`doctor()`].
pub mod doctor {
    pub use krabka_format_disks::doctor::{
        DoctorOptions as Question, Effect, Entry, Examination, Verdict,
    };
}

/// What the two programs of this package need. Any release may change it.
#[doc(hidden)]
pub mod internal {
    pub use crate::dispatch::{Caller, run};
    pub use crate::process::{prepare, run_without_panicking};
}
