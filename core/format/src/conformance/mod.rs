//! Checks an implementation of the [`filesystem`](crate::filesystem) traits against their contract.
//!
//! This module needs the feature `conformance`. Call [`check`] from a test:
//!
//! ```
//! use krabka_format_formatter::{conformance, memory::MemoryFilesystem};
//!
//! let filesystem = MemoryFilesystem::new();
//! filesystem.add_directory("/scratch")?;
//! let report = conformance::check(&filesystem, "/scratch")?;
//! assert!(report.violations.is_empty(), "{report}");
//! # Ok::<(), krabka_format_formatter::Error>(())
//! ```
//!
//! The check sees only what the traits show. So it does not cover the guarantees after a crash,
//! file modes, owners, the locks of other processes, a full or failing disk, or
//! [`Repairable`](crate::filesystem::Repairable).

mod changes;
mod handles;
mod links;
mod reads;
mod scratch;

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::fmt;

use crate::filesystem::{ErrorKind, Fault, Filesystem, FsError, Operation, join};
use scratch::{Scratch, Stop};

/// The result of [`check`]. It is displayed as one line for each violated or skipped rule.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Report {
    /// The number of rules that hold.
    pub passed: usize,
    /// The rules that the implementation breaks.
    pub violations: Vec<RuleOutcome>,
    /// The rules that were not checked, because the platform lacks an optional operation.
    pub skipped: Vec<RuleOutcome>,
}

/// A rule of the contract that was violated or skipped.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("`{method}` {requirement}: {observed}")]
#[non_exhaustive]
pub struct RuleOutcome {
    /// The method whose documentation has the rule, such as `Directory::create_file`.
    pub method: &'static str,
    /// What the method must do.
    pub requirement: &'static str,
    /// What happened instead.
    pub observed: String,
}

/// A function that creates a symbolic link. It receives the target, and then the link's path.
pub type CreateLink<'a> = &'a dyn Fn(&str, &str) -> Result<(), Fault>;

struct Rule {
    method: &'static str,
    requirement: &'static str,
    check: fn(&Scratch<'_>) -> Result<(), Stop>,
}

/// Checks `filesystem` in the empty directory `scratch`, and leaves files there. The rules about
/// symbolic links are skipped, since the traits cannot create one.
///
/// # Errors
/// `scratch` does not exist, is not empty or cannot be read. Nothing was written then.
pub fn check(filesystem: &dyn Filesystem, scratch: &str) -> Result<Report, FsError> {
    check_rules(filesystem, scratch, None)
}

/// Like [`check`], for a file system with symbolic links.
///
/// # Errors
/// Those of [`check`].
pub fn check_with_links(
    filesystem: &dyn Filesystem,
    scratch: &str,
    create_link: CreateLink<'_>,
) -> Result<Report, FsError> {
    check_rules(filesystem, scratch, Some(create_link))
}

fn check_rules(
    filesystem: &dyn Filesystem,
    path: &str,
    create_link: Option<CreateLink<'_>>,
) -> Result<Report, FsError> {
    let at_path = |fault: Fault| fault.at(path);
    let opened = filesystem.open(path).map_err(at_path)?;
    if !opened.missing.is_empty() {
        return Err(Fault::new(Operation::Open, ErrorKind::NotFound).at(path));
    }
    if !opened.directory.list(1).map_err(at_path)?.is_empty() {
        return Err(Fault::new(Operation::Open, ErrorKind::DirectoryNotEmpty).at(path));
    }
    let rules = [handles::RULES, reads::RULES, changes::RULES, links::RULES];
    let mut report = Report::default();
    // Each rule has a directory of its own, so that one violation does not cause others.
    for (number, rule) in rules.into_iter().flatten().enumerate() {
        let name = number.to_string();
        let prepared = Scratch::prepare(&*opened.directory, &name).map(|directory| Scratch {
            filesystem,
            path: join(path, &name),
            directory,
            create_link,
        });
        report.add(rule, prepared.and_then(|scratch| (rule.check)(&scratch)));
    }
    Ok(report)
}

impl Report {
    fn add(&mut self, rule: &Rule, result: Result<(), Stop>) {
        let outcome = |observed| RuleOutcome {
            method: rule.method,
            requirement: rule.requirement,
            observed,
        };
        match result {
            Ok(()) => self.passed = self.passed.saturating_add(1),
            Err(Stop::Violated(observed)) => self.violations.push(outcome(observed)),
            Err(Stop::Unsupported(reason)) => self.skipped.push(outcome(reason.into())),
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for violation in &self.violations {
            writeln!(f, "violated: {violation}")?;
        }
        for skipped in &self.skipped {
            writeln!(f, "skipped: {skipped}")?;
        }
        write!(f, "{} rules hold", self.passed)
    }
}
