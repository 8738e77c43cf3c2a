//! Applies a dump's filter, and forwards the matching records to the printing sinks.

use alloc::boxed::Box;
use alloc::format;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::records::kafka::log::{Batch, Log, Record};
use krabka_format_formatter::internal::shown::Shown;

use crate::dump::filter::{Filter, TopicIds, topic_not_found};
use crate::dump::options::Options;
use crate::metadata_log::{Event, Output, Payload, Report, Sink, Totals};

pub(super) struct FilterSink {
    sinks: Vec<Box<dyn Sink>>,
    /// `None` if all records are shown.
    filter: Option<Filter>,
    log: Log,
    ids: TopicIds,
    /// True while a batch's header is held back, until one of its records matches.
    is_batch_pending: bool,
}

impl FilterSink {
    pub(super) fn new(options: &Options, sinks: Vec<Box<dyn Sink>>) -> Self {
        Self {
            sinks,
            filter: Some(options.filter.clone()).filter(Filter::is_active),
            log: options.log,
            ids: TopicIds::default(),
            is_batch_pending: false,
        }
    }

    fn topic(&self) -> Option<&str> {
        self.filter.as_ref()?.topic.as_deref()
    }

    fn forward(&mut self, event: Event<'_>, report: &mut Report<'_>) {
        for sink in &mut self.sinks {
            sink.event(event, report);
        }
    }

    fn warn_not_metadata(&self, report: &mut Report<'_>) {
        // `--deep-iteration` cannot be used with `--topic`.
        let advice = match self.topic() {
            None => " Add --deep-iteration to read them as records of a topic.",
            Some(_) => "",
        };
        let text = format!(
            "{} is the log of a topic partition, and its records are not metadata.{advice}",
            Shown(report.path)
        );
        report.diagnosis(Code::PartitionLog, text);
    }
}

impl Sink for FilterSink {
    fn event(&mut self, event: Event<'_>, report: &mut Report<'_>) {
        if let (Event::Log(_), Log::Partition, Log::Metadata) = (event, report.tally.log, self.log)
        {
            self.warn_not_metadata(report);
        }
        match (event, &self.filter) {
            (Event::Batch(_), Some(_)) => self.is_batch_pending = true,
            (Event::BootstrapEntry(entry), Some(filter))
                if !filter.shows_bootstrap(entry, &mut self.ids) => {}
            // A filter selects records, and this file has none.
            (Event::Properties(_), Some(_)) => {}
            _ => self.forward(event, report),
        }
    }

    fn record(&mut self, batch: &Batch, record: &Record<'_>, report: &mut Report<'_>) -> Payload {
        let mut payload = Payload::Unchecked;
        let filter = self.filter.as_ref();
        if filter.is_none_or(|filter| filter.shows(batch, record, self.log, &mut self.ids)) {
            if core::mem::take(&mut self.is_batch_pending) {
                self.forward(Event::Batch(batch), report);
            }
            for sink in &mut self.sinks {
                if sink.record(batch, record, report) == Payload::Valid {
                    payload = Payload::Valid;
                }
            }
        }
        payload
    }

    /// A filter or a summary depends on earlier records, so neither can be forked.
    fn fork(&self) -> Option<Box<dyn Sink + Send>> {
        match (&self.filter, self.sinks.as_slice()) {
            (None, [only]) => only.fork(),
            _ => None,
        }
    }

    fn finish(&mut self, totals: &mut Totals, output: &mut dyn Output) {
        if let Some(topic) = self.topic().filter(|_| self.ids.is_empty()) {
            output.diagnosis(&topic_not_found(topic));
        }
        for sink in &mut self.sinks {
            sink.finish(totals, output);
        }
    }
}
