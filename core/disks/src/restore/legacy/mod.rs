//! `--restore-from`: restores a quorum by formatting. Empty directories get the metadata log of a
//! survivor, and one more segment. No survivor is changed.
//!
//! ```text
//! source --read, judge--> Source --+--> the files to copy --+--> the plan of a format
//!                                  +--> the new segment  ---+
//! ```
//!
//! | file | job |
//! |---|---|
//! | `source` | reads and checks the source |
//! | `answers` | reads the reports of the survivors |
//! | `staging` | the steps, and the check of their result |

mod answers;
pub(crate) mod source;
mod staging;

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::format::{
    Event, FailedRun, FormatError, Note, Plan, Platform, Report, Request, Run, RunOptions,
    check_outside_with, notes_on_supplied_log,
};
use krabka_format_formatter::log_directories::{State, Survey, observe_nested};

use crate::node::{Holdings, OpenLinked};
use crate::quorum::holdings_in;
use crate::restore::new_log::error::RestoreRefusal;
use staging::Staging;

pub use crate::node::{InvalidSurvivor, Survivor};
#[doc(hidden)]
pub use answers::is_answer;

/// The source of a restore, and what has become of the other nodes. Runs with equal sources,
/// answers and fates, and with the same voters, write the same log.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Restore {
    /// The metadata log directory of a survivor, or a copy of it.
    pub source: String,
    /// The nodes whose disks are there. The source counts as one, unless it is among the lost.
    pub survivors: Vec<Survivor>,
    /// The voters and brokers that come back empty, or not at all.
    pub lost: BTreeSet<i32>,
    /// The survivors that keep their partitions, but get a restored metadata log.
    pub replaced: BTreeSet<i32>,
    /// A directory with the answers of `quorum --json` for the surviving brokers.
    pub reports: Option<String>,
    /// The id of the plan. The run refuses if it would write another log than the plan's.
    pub plan: Option<String>,
    /// The number of earlier restores of which no survivor has a trace.
    pub earlier_restores: u8,
    /// The partitions beside the log of the source, if they stand in for a report.
    pub(crate) of_source: Option<Holdings>,
}

/// The name in 0.2.0. Since 0.3.0, use [`FileProgress`].
pub use FileProgress as Reading;

/// How far a restore has come with a file.
#[derive(Debug, Clone, Copy)]
#[non_exhaustive]
pub struct FileProgress<'a> {
    /// The file, of the source or of the result.
    pub path: &'a str,
    /// The number of bytes so far.
    pub position: u64,
    /// The size of the file.
    pub size: u64,
}

/// Carries out a request, with a restored log in place of the first records. The cluster id and the
/// features are those of the source.
///
/// # Errors
/// [`FailedRun`], as for [`format::run`](krabka_format_formatter::format::run).
pub fn run(
    request: &Request,
    restore: &Restore,
    options: &RunOptions,
    platform: &mut dyn Platform,
    tell: &mut dyn FnMut(Event<'_>),
    progress: &dyn Fn(FileProgress<'_>),
) -> Result<Report, Box<FailedRun>> {
    let mut request = request.restoring();
    // A start script may repeat the command when the source is long gone (INV-5).
    let log = if needs_log(&request, platform) {
        source::read(&mut request, restore, platform.filesystem(), progress)
    } else {
        Err(RestoreRefusal::Overtaken)
    };
    let mut staging = Staging::new(&request, restore, log, progress);
    let mut run = Run::start(&request, options, platform, tell);
    let result = write_log(&mut run, &request, &mut staging, platform);
    let mut ended = run.finish(result);
    staging.complete(match &mut ended {
        Ok(report) => report,
        Err(failed) => &mut failed.report,
    });
    ended
}

/// The steps of a format, with the restored log in place of the bootstrap records.
fn write_log(
    run: &mut Run<'_>,
    request: &Request,
    staging: &mut Staging<'_>,
    platform: &mut dyn Platform,
) -> Result<(), FormatError> {
    let mut survey = run.survey(platform)?;
    staging.attach_source(&mut survey);
    let plan = plan(run, &survey, staging, platform)?;
    let mut notes = notes_on_supplied_log(request, &survey, &plan, platform.filesystem());
    notes.extend(staging.notes().into_iter().map(Note::Restore));
    run.review(&plan, notes, platform)?;
    run.apply_with_check(&plan, &survey, platform, &mut |filesystem| {
        staging.check(filesystem)
    })
}

fn plan(
    run: &mut Run<'_>,
    survey: &Survey,
    staging: &mut Staging<'_>,
    platform: &mut dyn Platform,
) -> Result<Plan, FormatError> {
    staging.refuse_other_format(survey)?;
    run.plan_with_log(survey, platform, &mut |steps, place, marker| {
        staging.stage(survey, steps, place, marker)
    })
}

/// Does what [`format::check_outside`](krabka_format_formatter::format::check_outside) does, before a restore in a
/// sandbox. Only the guest reads the source.
///
/// # Errors
/// [`FailedRun`], if the run is refused.
#[doc(hidden)]
pub fn check_outside(
    request: &Request,
    restore: &Restore,
    options: &RunOptions,
    platform: &mut dyn Platform,
    tell: &mut dyn FnMut(Event<'_>),
) -> Result<(), Box<FailedRun>> {
    let request = &request.restoring();
    // The check comes to the log only if a directory was in use a moment ago.
    let staging = &mut Staging::new(request, restore, Err(RestoreRefusal::Overtaken), &|_| {});
    check_outside_with(request, options, platform, tell, &mut |run, platform| {
        let survey = run.survey(platform)?;
        plan(run, &survey, staging, platform).map(drop)
    })
}

/// Returns whether the run may format the metadata log directory.
fn needs_log(request: &Request, platform: &dyn Platform) -> bool {
    let (paths, layout) = (request.log_directories(), request.layout());
    let survey = observe_nested(platform.filesystem(), paths, layout, request.nesting);
    survey.is_ok_and(|survey| {
        let mut metadata = survey.directories.iter().take(1);
        metadata.all(|directory| !matches!(directory.state, State::Formatted(_)))
    })
}

/// Lets the source of a restore stand in for its own report, if it is the only survivor and no other
/// directory of reports is named. The id of the plan shows whether it is the whole node.
#[doc(hidden)]
pub fn read_only_survivor(
    restore: &mut Restore,
    filesystem: &dyn Filesystem,
    open_linked: OpenLinked<'_>,
) {
    let has_reports = (restore.reports.as_ref()).is_some_and(|path| *path != restore.source);
    if has_reports || restore.plan.is_none() || restore.survivors.len() != 1 {
        return;
    }
    restore.of_source = holdings_in(&restore.source, filesystem, open_linked);
}
