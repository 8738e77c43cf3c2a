//! Passes the records that the filter shows to other sinks.

use alloc::boxed::Box;
use alloc::format;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::records::kafka::log::{Batch, Log, Record};
use krabka_format_formatter::shown::Shown;

use crate::dump::filter::{Filter, TopicIds, topic_not_found};
use crate::dump::options::Options;
use crate::metadata_log::{Event, Output, Payload, Report, Sink, Totals};

pub(super) struct Selection {
    sinks: Vec<Box<dyn Sink>>,
    /// The filter, if it has any rule.
    filter: Option<Filter>,
    log: Log,
    ids: TopicIds,
    /// True if the batch is held back until one of its records is shown.
    batch_is_due: bool,
}

impl Selection {
    pub(super) fn new(options: &Options, sinks: Vec<Box<dyn Sink>>) -> Self {
        Self {
            sinks,
            filter: Some(options.filter.clone()).filter(Filter::is_any),
            log: options.log,
            ids: TopicIds::default(),
            batch_is_due: false,
        }
    }

    fn topic(&self) -> Option<&str> {
        self.filter.as_ref()?.topic.as_deref()
    }

    fn pass(&mut self, event: Event<'_>, report: &mut Report<'_>) {
        for sink in &mut self.sinks {
            sink.event(event, report);
        }
    }

    fn note_log_of_topic(&self, report: &mut Report<'_>) {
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

impl Sink for Selection {
    fn event(&mut self, event: Event<'_>, report: &mut Report<'_>) {
        if let (Event::Log(_), Log::Partition, Log::Metadata) = (event, report.tally.log, self.log)
        {
            self.note_log_of_topic(report);
        }
        match (event, &self.filter) {
            (Event::Batch(_), Some(_)) => self.batch_is_due = true,
            (Event::Seeded(seeded), Some(filter))
                if !filter.shows_seeded(seeded, &mut self.ids) => {}
            // A filter selects records, and this file has none.
            (Event::Properties(_), Some(_)) => {}
            _ => self.pass(event, report),
        }
    }

    fn record(&mut self, batch: &Batch, record: &Record<'_>, report: &mut Report<'_>) -> Payload {
        let mut payload = Payload::Unchecked;
        let filter = self.filter.as_ref();
        if filter.is_none_or(|filter| filter.shows(batch, record, self.log, &mut self.ids)) {
            if core::mem::take(&mut self.batch_is_due) {
                self.pass(Event::Batch(batch), report);
            }
            for sink in &mut self.sinks {
                if sink.record(batch, record, report) == Payload::Sound {
                    payload = Payload::Sound;
                }
            }
        }
        payload
    }

    /// A filter and a summary remember earlier records.
    fn twin(&self) -> Option<Box<dyn Sink + Send>> {
        match (&self.filter, self.sinks.as_slice()) {
            (None, [only]) => only.twin(),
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
