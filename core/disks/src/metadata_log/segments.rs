//! Checks that the segments of a log do not overlap. In a metadata log, no record may be missing
//! between them, and a snapshot has to contain the records before the first segment.

use krabka_format_formatter::internal::records::kafka::log::Log;

use super::continuity::{Continuity, lacks_beginning};
use super::damage::Damage;
use super::file_name::FileKind;
use super::verdict::{Contents, Extent, State};

/// The state of the check, after the files of a partition that were read so far.
#[derive(Debug, Default)]
pub(crate) struct SegmentSequence {
    /// The end offset of the last snapshot.
    snapshot_end: Option<i64>,
    /// True after the first segment.
    has_segment: bool,
    /// The expected base offset of the next segment. `None` unless the previous segment is valid.
    next_offset: Option<i64>,
    /// True if the last segment was not read to its end, so that it may have more records.
    is_partly_read: bool,
}

impl SegmentSequence {
    /// Adds the next file, and returns the damage if it does not continue the files before it.
    ///
    /// Snapshots must be added before segments, each sorted by name. `state` is `None` if the file
    /// is unreadable or was deleted. The records of such a file are not reported as missing.
    pub(crate) fn add_file(&mut self, name: &str, state: Option<&State>) -> Option<Damage> {
        match FileKind::from_name(name) {
            FileKind::Checkpoint(Some((end, _))) => {
                self.snapshot_end = self.snapshot_end.max(Some(end));
            }
            FileKind::Segment(Some(begin)) => return self.add_segment(name, begin, state),
            _ => {}
        }
        None
    }

    fn add_segment(&mut self, name: &str, begin: i64, state: Option<&State>) -> Option<Damage> {
        let is_first = !core::mem::replace(&mut self.has_segment, true);
        let expected = self.next_offset.take();
        let was_partly_read = self.is_partly_read;
        let Some(State::Sound(Contents::Log {
            log,
            offsets,
            extent,
            ..
        })) = state
        else {
            return None;
        };
        self.next_offset = Some(offsets.map_or(begin, |(_, last)| last.saturating_add(1)));
        self.is_partly_read = *extent != Extent::Whole;
        let is_metadata = *log == Log::Metadata;
        let continuity = expected.map(|expected| Continuity::between(expected, begin));
        Some(match continuity {
            Some(Continuity::Overlap) => Damage::Overlap {
                name: name.into(),
                begin,
            },
            Some(Continuity::Gap(missing)) if !was_partly_read && is_metadata => Damage::Gap {
                name: name.into(),
                missing,
            },
            None if is_first
                && is_metadata
                && lacks_beginning(begin, self.snapshot_end.unwrap_or(0)) =>
            {
                Damage::NoBeginning(begin)
            }
            _ => return None,
        })
    }
}
