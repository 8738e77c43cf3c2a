//! Judges the format commands of any shell script.
//!
//! ```text
//! text --Walker--> calls, with the values that their words may have --verdict--> findings
//! ```
//!
//! The [interpreter](crate::shell) of a container's command stops at the first construct that it does
//! not know. The [`Walker`] never stops. It follows every branch, and what it cannot tell becomes unknown.

mod assignments;
mod builtins;
mod calls;
mod conditions;
mod expansion;
mod flow;
mod mentions;
mod programs;
mod source;
mod state;
pub(crate) mod verdict;
mod walker;
mod wrappers;

use verdict::ScriptResult;

use crate::format_command::Formatter;
pub(crate) use mentions::mentions_formatter;
pub(crate) use source::{Origin, Script};
use walker::Walker;

impl Script<'_> {
    pub(crate) fn check(&self, formatter: &dyn Formatter) -> ScriptResult {
        let calls = Walker::new(self, formatter.shell_parser()).run();
        verdict::judge(self, &calls, formatter)
    }
}
