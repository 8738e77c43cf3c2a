//! Prints records ahead of the scan, on a second core.
//!
//! The scan still reads and judges every batch, in order. Meanwhile a twin of its sink prints a later
//! part of the log into memory. When the scan arrives at a batch in which the twin has found no
//! fault, it copies those lines. So the output does not depend on the number of cores.

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;
use core::ops::Range;

use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::records::kafka::batch::{BatchHeader, HEADER_LENGTH};
use krabka_format_formatter::records::kafka::log::{
    Batch, Expected, Records, Visitor, Window, read_until, to_u64,
};

use super::output::{Both, Diagnosis, Output};
use super::report::Report;
use super::sink::{Event, Payload, Sink};
use super::verdict::Verdict;

/// The bytes of a round that the scan prints itself. It has the smaller share, since it also reads
/// and checks all batches.
const OWN_BYTES: usize = 400 << 10;
/// The most bytes of a round that the twin prints. The scan prints a longer batch.
const TWIN_BYTES: usize = 600 << 10;
/// The fewest records of an average batch in the twin's share. The scan prints the line of each batch,
/// so with fewer the twin only costs processor time.
const FEWEST_RECORDS: i64 = 8;
/// The most text of a round. A crafted log has lines that are hundreds of times its size.
const MOST_TEXT_BYTES: usize = 6 << 20;

/// A visitor that takes the lines of records from a [`Printed`].
pub(super) trait Copying: Visitor {
    fn printed(&mut self) -> &mut Printed;
}

/// Returns whether a file is long enough for a second core. A growing file is not: a look ahead
/// would wait.
pub(super) fn pays_for(window: &Window<'_>) -> bool {
    window.has_known_size() && window.left() > to_u64(2 * (OWN_BYTES + TWIN_BYTES))
}

/// Reads a log to its end, with the same results as `records::kafka::log::read`.
pub(super) fn read(
    window: &mut Window<'_>,
    mut expected: Expected,
    visitor: &mut impl Copying,
    mut twin: Box<dyn Sink + Send>,
    both: Both,
) -> Result<(), Fault> {
    let (mut part, mut next_part) = (BatchChunk::default(), BatchChunk::default());
    let mut printing = Printed::default();
    loop {
        let mut goes_on = Ok(true);
        let mut scan = || {
            goes_on = read_until(window, &mut expected, visitor, part.position);
            if matches!(goes_on, Ok(true)) {
                next_part.choose(window, part.end());
            }
        };
        if part.bytes.is_empty() {
            scan();
        } else {
            both(&mut || printing.fill(twin.as_mut(), &part), &mut scan);
            mem::swap(visitor.printed(), &mut printing);
        }
        if !goes_on? {
            return Ok(());
        }
        mem::swap(&mut part, &mut next_part);
    }
}

/// A copy of whole batches.
#[derive(Default)]
struct BatchChunk {
    position: u64,
    bytes: Vec<u8>,
}

impl BatchChunk {
    fn end(&self) -> u64 {
        self.position.saturating_add(to_u64(self.bytes.len()))
    }

    /// Takes the batches that follow the position `taken` and the scan's own share. It takes none if
    /// their lengths are not plausible, or if they are small.
    fn choose(&mut self, window: &mut Window<'_>, taken: u64) {
        let position = window.position();
        let taken = usize::try_from(taken.saturating_sub(position)).unwrap_or_default();
        let least = taken.saturating_add(OWN_BYTES);
        // The scan meets an error again when it needs these bytes, and reports it in its place.
        let held = window.peek(least.saturating_add(TWIN_BYTES));
        let held = held.unwrap_or_default();
        let (mut begin, mut end, mut spare_records) = (None, 0_usize, 0_i64);
        while let Some((header, bytes)) = first_batch(held.get(end..).unwrap_or_default()) {
            if end >= least {
                begin.get_or_insert(end);
                let spare = i64::from(header.count).saturating_sub(FEWEST_RECORDS);
                spare_records = spare_records.saturating_add(spare);
            }
            end = end.saturating_add(bytes.len());
        }
        let begin = begin.filter(|_| spare_records >= 0);
        let begin = begin.unwrap_or(end.max(least));
        self.position = position.saturating_add(to_u64(begin));
        self.bytes.clear();
        self.bytes.extend(held.get(begin..end).unwrap_or_default());
    }
}

fn first_batch(bytes: &[u8]) -> Option<(BatchHeader, &[u8])> {
    let header = BatchHeader::read(bytes).ok()?;
    let batch = bytes.get(..header.size()?)?;
    Some((header, batch))
}

/// The lines of the records of some batches.
#[derive(Default)]
pub(super) struct Printed {
    lines: Lines,
    batches: VecDeque<PrintedBatch>,
}

struct PrintedBatch {
    position: u64,
    /// The place of its lines in the text.
    lines: Range<usize>,
}

impl Printed {
    /// Prints the lines of a batch's records, and returns whether it has them.
    pub(super) fn copy(&mut self, batch: &Batch, output: &mut dyn Output) -> bool {
        while let Some(found) = self
            .batches
            .pop_front_if(|it| it.position <= batch.position)
        {
            // The twin has not computed the checksum, and the lines of JSON say that it is right.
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

    fn fill(&mut self, sink: &mut dyn Sink, part: &BatchChunk) {
        self.lines.0.clear();
        self.batches.clear();
        let (mut rest, mut position) = (part.bytes.as_slice(), part.position);
        let report = &mut Report::unseen(&mut self.lines);
        while let Some((header, bytes)) = first_batch(rest) {
            let batch = Batch {
                position,
                header,
                is_valid: true,
            };
            let records = bytes.get(HEADER_LENGTH..).unwrap_or_default();
            if let Some(lines) = print(sink, &batch, records, report) {
                self.batches.push_back(PrintedBatch { position, lines });
            }
            rest = rest.get(bytes.len()..).unwrap_or_default();
            position = position.saturating_add(to_u64(bytes.len()));
        }
    }
}

/// Prints the records of a batch, and returns the place of their lines. Returns `None` if the scan
/// may have anything to say about them.
fn print(
    sink: &mut dyn Sink,
    batch: &Batch,
    bytes: &[u8],
    report: &mut Report<'_>,
) -> Option<Range<usize>> {
    let header = &batch.header;
    let length = |report: &mut Report<'_>| {
        let length = report.output.text().len();
        (length <= MOST_TEXT_BYTES).then_some(length)
    };
    // The scan decompresses, so that only one core needs memory for that.
    if header.attributes.compression().is_some() || header.count < 1 {
        return None;
    }
    length(report)?;
    sink.event(Event::Batch(batch), report);
    let begin = length(report)?;
    let (mut records, mut due) = (Records::new(header, bytes).ok()?, header.base_offset);
    while let Some(record) = records.next().ok()? {
        if record.offset != due || sink.record(batch, &record, report) != Payload::Sound {
            return None;
        }
        length(report)?;
        due = due.wrapping_add(1);
    }
    (due == header.last_offset().wrapping_add(1)).then_some(begin..length(report)?)
}

/// The twin's output. It reports nothing, since it leaves a batch with a fault to the scan.
#[derive(Default)]
struct Lines(String);

impl Output for Lines {
    fn text(&mut self) -> &mut String {
        &mut self.0
    }

    fn end_line(&mut self) {
        self.0.push('\n');
    }

    fn verdict(&mut self, _: &Verdict) {}

    fn diagnosis(&mut self, _: &Diagnosis) {}
}
