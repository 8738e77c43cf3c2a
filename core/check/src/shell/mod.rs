//! Interprets the command of a container up to the point where it starts Kafka. Nothing is
//! executed.
//!
//! The interpreter supports only constructs for which a seeded test shows that it agrees with bash,
//! dash and `BusyBox` ash. It stops at any other construct, which the caller reports as not
//! checked.

mod branches;
pub(crate) mod builtins;
pub(crate) mod filters;
mod flat;
mod image_steps;
mod outcome;
pub(crate) mod processes;
mod scope;
mod statements;
mod subset;
pub mod syntax;
mod words;

use crate::container::files::FileCache;
use crate::container::text::PartialText;
pub(crate) use flat::FlatScript;
use krabka_format_formatter::internal::diagnostics::Place;
pub(crate) use outcome::{Invocation, Stop, Trace};
pub(crate) use scope::{HostNames, ShellContext};
use scope::{Interpreter, ProcessState};
pub(crate) use statements::{Statements, Unparsed};

/// The result of interpreting a command.
pub(crate) struct Interpretation {
    pub(crate) stop: Stop,
    /// The line at which the interpreter stopped.
    pub(crate) place: Place,
    pub(crate) trace: Trace,
}

/// Interprets a command line.
///
/// `first_line` is the line at which the last word begins, if that word is a script whose lines map
/// one to one to those of the input file.
pub(crate) fn interpret(
    words: &[PartialText],
    first_line: Option<&Place>,
    context: ShellContext<'_>,
    files: &mut FileCache<'_>,
) -> Interpretation {
    branches::explore(|assumptions| {
        let mut interpreter = Interpreter {
            assumptions,
            context,
            files,
            scope: ProcessState::default(),
            place: context.place.clone(),
            trace: Trace::default(),
        };
        interpreter.scope.exported = context.variables.clone();
        interpreter.scope.first_line = first_line.cloned();
        let stop = interpreter
            .run_program(words)
            .map_or_else(|stop| stop, Stop::Exited);
        let Interpreter { place, trace, .. } = interpreter;
        Interpretation { stop, place, trace }
    })
}
