//! The sinks of a dump, and the choice between them.

mod json;
mod payload;
mod seeded;
mod selection;
mod state;
mod state_tree;
mod summary;
mod text;

use alloc::boxed::Box;

use super::options::{Form, Options};
use crate::metadata_log::verdict::Verdict;
use crate::metadata_log::{Output, Purpose, Sink, Totals};
use selection::Selection;

/// Returns the purpose of the scan and its sink.
pub(super) fn choose(options: &Options) -> (Purpose, Box<dyn Sink>) {
    let (printer, is_json): (Box<dyn Sink>, _) = match options.form {
        Form::Verdict => return (Purpose::Verify, Box::new(Verdicts)),
        Form::State => return (Purpose::Replay, Box::new(state::StateSink::new(options))),
        Form::Text => (Box::new(text::Text::new(options.clone())), false),
        Form::Json => (Box::new(json::Json::new(options)), true),
    };
    let mut sinks = alloc::vec![printer];
    if options.summary {
        sinks.push(Box::new(summary::Summary::new(options.log, is_json)));
    }
    (Purpose::Print, Box::new(Selection::new(options, sinks)))
}

/// Prints only the verdicts.
struct Verdicts;

impl Sink for Verdicts {
    fn verdict(&mut self, verdict: &Verdict, output: &mut dyn Output) {
        output.verdict(verdict);
    }

    /// Fails the dump if it has verified nothing, or not everything.
    fn finish(&mut self, totals: &mut Totals, _: &mut dyn Output) {
        totals.found_damage |= !totals.found_sound || totals.is_cut_short;
    }
}
