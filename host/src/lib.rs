//! Formats the log directories of a KRaft node, without a JVM.
//!
//! - [`format()`] formats the log directories of a checked [`Request`], and returns a [`Report`];
//! - [`run_from_args`] runs a command line, and [`run_from_args_with_records`] also writes
//!   records of the caller, such as restored topics;
//! - [`check()`], [`doctor()`], [`doctor_log`] and [`quorum()`] run those commands;
//! - [`MetaProperties`] is a `meta.properties`, which [`StoredFile`] loads, compares and stores;
//! - [`boot`] decides what a broker does with its log directories when it starts;
//! - [`memory`] has a file system for [`format_on`] that touches no disk.
//!
//! These functions neither print anything, nor read the environment, nor end the process.
//!
//! # Formatting and starting a node
//!
//! ```
//! use krabka_format::boot::{self, BootSettings};
//! use krabka_format::{
//!     Error, NativeFilesystem, NodeId, RunOptions, Settings, SystemEntropy, format,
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
//! let findings = boot::observe(&NativeFilesystem, &settings)?;
//! let now_ms = 1_764_460_800_000;
//! let checked = boot::check(&settings, &findings, &mut SystemEntropy, now_ms)?;
//! let started = checked.apply(&findings, &mut |progress| println!("{progress}"))?;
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
//! The crate follows semantic versioning. Types that will grow are `#[non_exhaustive]`, and
//! have constructors if callers create them. The other types, such as [`records::Topic`], get
//! no new fields or variants. The written bytes, the exit codes, the [codes](Code) and the
//! JSON of a [`Report`] are part of the interface. Printed lines are part of the interface if they
//! have Kafka's words. Other printed lines may change.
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
mod library;
mod platform;
mod sandboxed;
mod stored;
mod version;
// Only for the program itself: not part of the interface.
#[doc(hidden)]
pub mod dispatch;
#[doc(hidden)]
pub mod process;

pub use krabka_format_formatter::features::{
    Feature, FeatureSettings, MetadataVersion, TargetKafka,
};
pub use krabka_format_formatter::format::{
    DirectoryReport, DirectoryState, Event, FailedRun, Failure, FormatError, IdSource, PlannedFile,
    Platform, Quorum, QuorumMode, QuorumSettings, Report, Request, RunOptions, RunResult, Seed,
    Seeded, SeededCredential, Settings,
};
pub use krabka_format_formatter::ids::{
    ClusterId, DirectoryId, Entropy, EntropyError, GivenClusterId, NodeId, Uuid,
};
pub use krabka_format_formatter::java::base64::Base64Error;
pub use krabka_format_formatter::java::properties::PropertiesError;
pub use krabka_format_formatter::layout::{DirectoryKind, Layout};
pub use krabka_format_formatter::log_directories::{Journal, Progress};
pub use krabka_format_formatter::meta_properties::MetaProperties;
pub use krabka_format_formatter::records::MetadataRecord;
pub use krabka_format_formatter::seed::{AclSpecification, ScramSpecification};
pub use krabka_format_formatter::voters::{ControllerListener, InitialController, ListenerName};
pub use krabka_format_formatter::{Code, Error, ExitCode, Note, Retry};
#[doc(inline)]
pub use krabka_format_formatter::{
    boot, features, filesystem, ids, log_directories, memory, meta_properties, records, seed,
    voters,
};

/// The result of [`check()`].
pub mod check {
    pub use krabka_format_check::report::{Checked, ClusterVerdict, Finding, Verdict};
}

/// The input and the result of [`doctor()`].
pub mod doctor {
    pub use krabka_format_disks::doctor::{Effect, Entry, Examination, Question, Verdict};
}

pub use diagnostics::{CheckError, CheckOptions, check, doctor};
pub use krabka_format_cli::{Line, Stream, SystemEntropy};
pub use krabka_format_native::NativeFilesystem;
pub use library::{Outcome, format, format_on, run_from_args, run_from_args_with_records};
pub use stored::StoredFile;
