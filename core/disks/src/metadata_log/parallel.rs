//! Speeds up a dump by rendering records on a second core.
//!
//! The *scan* still reads and checks every batch, in order. Meanwhile a *worker*, which is a fork
//! of the scan's sink, renders a later chunk of the log into memory. When the scan reaches a batch
//! that the worker has rendered without errors, it copies those lines. The output is therefore the
//! same on any number of cores.

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;
use core::ops::Range;

use krabka_format_formatter::Note;
use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::internal::records::kafka::batch::{BatchHeader, HEADER_LENGTH};
use krabka_format_formatter::internal::records::kafka::log::{
    Batch, ExpectedBatch, Records, Visitor, Window, read_until, to_u64,
};

use super::output::{Both, Output};
use super::report::Report;
use super::sink::{Event, Payload, Sink};
use super::verdict::Verdict;

/// The log bytes per round that the scan renders itself. This is the smaller share, because the
/// scan also reads and checks all batches.
const SCAN_BYTES: usize = 400 << 10;
/// The maximum log bytes per round for the worker. A larger batch is left to the scan.
const WORKER_BYTES: usize = 600 << 10;
/// The minimum average number of records per batch in a chunk. The scan prints each batch's header
/// line anyway, so on smaller batches the worker only wastes CPU time.
const MIN_RECORDS_PER_BATCH: i64 = 8;
/// The maximum text per round. A crafted log can expand to hundreds of times its size.
const MAX_TEXT_BYTES: usize = 6 << 20;

/// A visitor that copies the worker's lines instead of rendering those records itself.
pub(super) trait PrerenderedVisitor: Visitor {
    fn prerendered(&mut self) -> &mut Prerendered;
}

/// Returns whether a file is large enough for a second core. A followed file never is, because
/// reading ahead would block.
pub(super) fn is_worthwhile(window: &Window<'_>) -> bool {
    window.has_known_size() && window.left() > to_u64(2 * (SCAN_BYTES + WORKER_BYTES))
}

/// Reads a log to its end, with the same results as `records::kafka::log::read`.
pub(super) fn read(
    window: &mut Window<'_>,
    mut expected: ExpectedBatch,
    visitor: &mut impl PrerenderedVisitor,
    mut worker: Box<dyn Sink + Send>,
    join: Both,
) -> Result<(), Fault> {
    let mut chunk = BatchChunk::default();
    let mut next_chunk = BatchChunk::default();
    let mut worker_lines = Prerendered::default();
    loop {
        let mut should_continue = Ok(true);
        let mut scan = || {
            should_continue = read_until(window, &mut expected, visitor, chunk.position);
            if matches!(should_continue, Ok(true)) {
                next_chunk.fill_after(window, chunk.end());
            }
        };
        if chunk.bytes.is_empty() {
            scan();
        } else {
            join(
                &mut || worker_lines.render_chunk(worker.as_mut(), &chunk),
                &mut scan,
            );
            mem::swap(visitor.prerendered(), &mut worker_lines);
        }
        if !should_continue? {
            return Ok(());
        }
        mem::swap(&mut chunk, &mut next_chunk);
    }
}

/// A copy of consecutive complete batches, for the worker.
#[derive(Default)]
struct BatchChunk {
    position: u64,
    bytes: Vec<u8>,
}

impl BatchChunk {
    fn end(&self) -> u64 {
        self.position.saturating_add(to_u64(self.bytes.len()))
    }

    /// Copies the batches that start at least `SCAN_BYTES` after `previous_end`. The chunk stays
    /// empty if their lengths are implausible, or if they have too few records.
    fn fill_after(&mut self, window: &mut Window<'_>, previous_end: u64) {
        let position = window.position();
        let previous_end =
            usize::try_from(previous_end.saturating_sub(position)).unwrap_or_default();
        let min_start = previous_end.saturating_add(SCAN_BYTES);
        // Ignore a read error here. The scan reports it in order when it reaches these bytes.
        let buffered = window.peek(min_start.saturating_add(WORKER_BYTES));
        let buffered = buffered.unwrap_or_default();
        let mut begin = None;
        let mut end = 0_usize;
        let mut total_surplus = 0_i64;
        while let Some((header, bytes)) = first_batch(buffered.get(end..).unwrap_or_default()) {
            if end >= min_start {
                begin.get_or_insert(end);
                let surplus = i64::from(header.count).saturating_sub(MIN_RECORDS_PER_BATCH);
                total_surplus = total_surplus.saturating_add(surplus);
            }
            end = end.saturating_add(bytes.len());
        }
        let begin = begin.filter(|_| total_surplus >= 0);
        let begin = begin.unwrap_or(end.max(min_start));
        self.position = position.saturating_add(to_u64(begin));
        self.bytes.clear();
        self.bytes
            .extend(buffered.get(begin..end).unwrap_or_default());
    }
}

fn first_batch(bytes: &[u8]) -> Option<(BatchHeader, &[u8])> {
    let header = BatchHeader::read(bytes).ok()?;
    let batch = bytes.get(..header.size()?)?;
    Some((header, batch))
}

/// The record lines that the worker has rendered for one chunk.
#[derive(Default)]
pub(super) struct Prerendered {
    lines: LineBuffer,
    batches: VecDeque<RenderedBatch>,
}

struct RenderedBatch {
    position: u64,
    /// The byte range of its lines in the buffer.
    lines: Range<usize>,
}

impl Prerendered {
    /// Prints the rendered lines of `batch`. Returns false if there are none.
    pub(super) fn copy(&mut self, batch: &Batch, output: &mut dyn Output) -> bool {
        while let Some(found) = self
            .batches
            .pop_front_if(|rendered| rendered.position <= batch.position)
        {
            // The worker does not verify checksums, and its JSON lines claim a valid one.
            if found.position == batch.position
                && batch.is_valid
                && let Some(lines) = self.lines.0.get(found.lines)
            {
                output.printed(lines);
                return true;
            }
        }
        false
    }

    fn render_chunk(&mut self, sink: &mut dyn Sink, chunk: &BatchChunk) {
        self.lines.0.clear();
        self.batches.clear();
        let mut rest = chunk.bytes.as_slice();
        let mut position = chunk.position;
        let report = &mut Report::lines_only(&mut self.lines);
        while let Some((header, bytes)) = first_batch(rest) {
            let batch = Batch {
                position,
                header,
                is_valid: true,
            };
            let records = bytes.get(HEADER_LENGTH..).unwrap_or_default();
            if let Some(lines) = render_batch(sink, &batch, records, report) {
                self.batches.push_back(RenderedBatch { position, lines });
            }
            rest = rest.get(bytes.len()..).unwrap_or_default();
            position = position.saturating_add(to_u64(bytes.len()));
        }
    }
}

/// Renders the records of a batch, and returns the byte range of their lines. Returns `None` to
/// leave the batch to the scan, which is the case whenever it may have an error to report.
fn render_batch(
    sink: &mut dyn Sink,
    batch: &Batch,
    bytes: &[u8],
    report: &mut Report<'_>,
) -> Option<Range<usize>> {
    let header = &batch.header;
    let length = |report: &mut Report<'_>| {
        let length = report.output.text().len();
        (length <= MAX_TEXT_BYTES).then_some(length)
    };
    // The scan decompresses, so that only one core needs memory for that.
    if header.attributes.compression().is_some() || header.count < 1 {
        return None;
    }
    length(report)?;
    sink.event(Event::Batch(batch), report);
    let begin = length(report)?;
    let mut records = Records::new(header, bytes).ok()?;
    let mut expected_offset = header.base_offset;
    while let Some(record) = records.next().ok()? {
        if record.offset != expected_offset || sink.record(batch, &record, report) != Payload::Valid
        {
            return None;
        }
        length(report)?;
        expected_offset = expected_offset.wrapping_add(1);
    }
    (expected_offset == header.last_offset().wrapping_add(1)).then_some(begin..length(report)?)
}

/// The worker's output. It drops diagnostics, because the scan handles every batch with an error.
#[derive(Default)]
struct LineBuffer(String);

impl Output for LineBuffer {
    fn text(&mut self) -> &mut String {
        &mut self.0
    }

    fn end_line(&mut self) {
        self.0.push('\n');
    }

    fn verdict(&mut self, _: &Verdict) {}

    fn diagnosis(&mut self, _: &Note) {}
}
