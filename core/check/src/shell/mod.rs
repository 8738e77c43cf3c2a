//! Runs the command of a container up to the start of its node.
//!
//! It follows only forms on which a seeded test finds bash, dash and the shell of `BusyBox` to agree
//! with it. At the first other word it stops, and the caller reports a gap.

pub(crate) mod builtins;
mod filters;
mod outcome;
pub(crate) mod processes;
mod scope;
mod syntax;
mod words;

use krabka_format_disks::config_finding::Place;

use crate::container::files::FileCache;
use crate::container::text::Text;
pub(crate) use outcome::{Call, Stop, Trace};
pub(crate) use scope::{Host, ShellContext};
use scope::{Interpreter, ProcessState};

/// How far a command was followed.
pub(crate) struct Followed {
    pub(crate) stop: Stop,
    /// The line in which it has stopped.
    pub(crate) place: Place,
    pub(crate) trace: Trace,
}

/// `first_line` is the line in which the last word begins, if its lines are those of the file.
pub(crate) fn follow(
    words: &[Text],
    first_line: Option<Place>,
    setting: ShellContext<'_>,
    files: &mut FileCache<'_>,
) -> Followed {
    let mut run = Interpreter {
        setting,
        files,
        scope: ProcessState::default(),
        place: setting.place.clone(),
        trace: Trace::default(),
    };
    (run.scope.exported, run.scope.first_line) = (setting.variables.clone(), first_line);
    let stop = run.program(words).map_or_else(|stop| stop, Stop::Exited);
    let Interpreter { place, trace, .. } = run;
    Followed { stop, place, trace }
}
