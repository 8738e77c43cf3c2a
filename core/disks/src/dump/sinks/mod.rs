//! The sinks that turn scanned records into a dump's output, one for each output format.

mod bootstrap;
mod json;
mod payload;
mod selection;
mod state;
mod state_tree;
mod summary;
mod text;

use alloc::boxed::Box;

use super::options::{Options, OutputFormat};
use crate::metadata_log::verdict::Verdict;
use crate::metadata_log::{Output, Purpose, Sink, Totals};
use selection::FilterSink;

/// Returns the scan purpose and the sink for the requested output.
pub(super) fn from_options(options: &Options) -> (Purpose, Box<dyn Sink>) {
    let (printer, is_json): (Box<dyn Sink>, _) = match options.form {
        OutputFormat::Verdict => return (Purpose::Verify, Box::new(VerdictSink)),
        OutputFormat::State => return (Purpose::Replay, Box::new(state::StateSink::new(options))),
        OutputFormat::Text => (Box::new(text::TextSink::new(options.clone())), false),
        OutputFormat::Json => (Box::new(json::JsonSink::new(options)), true),
    };
    let mut sinks = alloc::vec![printer];
    if options.summary {
        sinks.push(Box::new(summary::Summary::new(options.log, is_json)));
    }
    (Purpose::Print, Box::new(FilterSink::new(options, sinks)))
}

/// Prints only the verdicts.
struct VerdictSink;

impl Sink for VerdictSink {
    fn verdict(&mut self, verdict: &Verdict, output: &mut dyn Output) {
        output.verdict(verdict);
    }

    /// Fails the dump if it has verified nothing, or not everything.
    fn finish(&mut self, totals: &mut Totals, _: &mut dyn Output) {
        totals.found_damage |= !totals.found_valid || totals.stopped_early;
    }
}
