//! [`Diagnostic`], the macro that declares its rules, and the rules about disks that a format shares with
//! `info` and `doctor`.
//!
//! A rule is a pure function that returns a diagnostic. It declares its effect on a format, on `check` and
//! on `doctor`. A command chooses how much it reads, and which exit code an effect gets.
//!
//! The rules here are `id_conflicts`, `placement`, `bootstrap`, `partitions` and `mounts`. They read no
//! log. The rules that no format runs are in `krabka-format-disks`.

pub mod bootstrap;
mod bootstrap_files;
mod diagnostic;
mod effect;
mod facts;
mod id_conflicts;
pub mod mounts;
pub mod never_joined;
pub mod other_product;
pub mod partitions;
mod place;
pub mod placement;
mod quoting;
mod registry;
pub mod rejoin;
mod remedy;
mod rule;
mod target;

pub use bootstrap_files::{Depth, MetadataLogState, UnreadReason};
pub use diagnostic::{Diagnostic, Omission};
pub use effect::{CheckEffect, DoctorEffect, FormatEffect, RefusalCase};
pub use facts::{DirectoryFacts, NodeFacts};
pub(crate) use id_conflicts::verify;
pub use id_conflicts::{id_conflicts, is_same_cluster};
pub use place::{FileLine, InputName, Place};
pub use quoting::{MarkedMessage, Quoted};
pub use registry::{Registry, register};
pub use remedy::{Action, Condition, Remedy, ReturnedRecords, Transfer};
pub use rule::{Declaration, Detail, DoctorColumn, Rule, declare_rules};
pub use target::Target;

pub use crate::code::{Explanation, Subject};
