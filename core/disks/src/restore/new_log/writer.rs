//! Collects the records of the new segment into batches.

use alloc::vec::Vec;
use core::mem;

use krabka_format_formatter::internal::records::ControlRecord;
use krabka_format_formatter::internal::records::kafka::EncodeError;
use krabka_format_formatter::internal::records::kafka::batch::{Attributes, Record};
use krabka_format_formatter::internal::records::kafka::snapshot::{FileWriter, control_record};

use super::packed::{Packed, Packer};

/// With this many records, a batch stays far below the size that a follower fetches.
const BATCH_RECORDS: usize = 2000;

pub(super) struct Writer {
    file: FileWriter,
    packer: Packer,
    /// A node dies on a batch whose records have different times. The clock of this machine would
    /// make the logs differ.
    time_ms: i64,
    open: Vec<Record>,
    /// The records of the last batch, whose memory the next ones take.
    written: Vec<Record>,
}

impl Writer {
    pub(super) fn new(offset: i64, epoch: i32, time_ms: i64) -> Self {
        Self {
            file: FileWriter::starting_at(offset, epoch),
            packer: Packer::default(),
            time_ms,
            open: Vec::new(),
            written: Vec::new(),
        }
    }

    pub(super) fn add(&mut self, value: Result<Vec<u8>, EncodeError>) -> Result<(), EncodeError> {
        self.open.push(Record {
            value: Some(value?),
            ..Record::default()
        });
        if self.open.len() < BATCH_RECORDS {
            return Ok(());
        }
        self.end_batch(Attributes::DATA)
    }

    /// Returns the memory of a record that is written.
    pub(super) fn buffer(&mut self) -> Vec<u8> {
        let used = self.written.pop().and_then(|record| record.value);
        used.unwrap_or_default()
    }

    /// The voters come last, so that a node that knows them has the whole segment.
    pub(super) fn finish(mut self, control: &[ControlRecord]) -> Result<Packed, EncodeError> {
        self.end_batch(Attributes::DATA)?;
        for record in control {
            self.open.push(control_record(record)?);
        }
        self.end_batch(Attributes::CONTROL)?;
        Ok(self.packer.finish())
    }

    fn end_batch(&mut self, kind: Attributes) -> Result<(), EncodeError> {
        let records = mem::take(&mut self.open);
        self.written = self.file.batch(kind, self.time_ms, records)?;
        self.packer.add(&self.file.out);
        self.file.out.clear();
        Ok(())
    }
}
