//! Checks that the segments of a log do not overlap. In a metadata log, no record may be missing
//! between them, and a snapshot has to contain the records before the first segment.

use krabka_format_formatter::records::kafka::log::Log;

use super::continuity::{Seam, lacks_beginning};
use super::damage::Damage;
use super::file_name::FileKind;
use super::verdict::{Contents, Extent, State};

/// The state of the check, after the files of a partition that were read so far.
#[derive(Debug, Default)]
pub(crate) struct Segments {
    /// The end offset of the last snapshot.
    snapshot: Option<i64>,
    /// True after the first segment.
    has_segment: bool,
    /// The offset that the next segment should begin at, if the last segment is sound.
    next: Option<i64>,
    /// True if the last segment was not read to its end, so that it may have more records.
    is_cut: bool,
}

impl Segments {
    /// Adds the next file. The caller adds the snapshots first, and then the segments, each in the
    /// order of their names. `state` is `None` if the file cannot be read, or if a node has removed
    /// it. The check does not report the records of such a file as missing. Returns a fault if the
    /// file does not fit the files before it.
    pub(crate) fn follow(&mut self, name: &str, state: Option<&State>) -> Option<Damage> {
        match FileKind::of(name) {
            FileKind::Checkpoint(Some((end, _))) => self.snapshot = self.snapshot.max(Some(end)),
            FileKind::Segment(Some(begin)) => return self.segment(name, begin, state),
            _ => {}
        }
        None
    }

    fn segment(&mut self, name: &str, begin: i64, state: Option<&State>) -> Option<Damage> {
        let is_first = !core::mem::replace(&mut self.has_segment, true);
        let (due, was_cut) = (self.next.take(), self.is_cut);
        let Some(State::Sound(Contents::Log {
            log,
            offsets,
            extent,
            ..
        })) = state
        else {
            return None;
        };
        self.next = Some(offsets.map_or(begin, |(_, last)| last.saturating_add(1)));
        self.is_cut = *extent != Extent::Whole;
        let is_metadata = *log == Log::Metadata;
        let seam = due.map(|due| Seam::between(due, begin));
        Some(match seam {
            Some(Seam::Overlap) => Damage::Overlap {
                name: name.into(),
                begin,
            },
            Some(Seam::Gap(missing)) if !was_cut && is_metadata => Damage::Gap {
                name: name.into(),
                missing,
            },
            None if is_first
                && is_metadata
                && lacks_beginning(begin, self.snapshot.unwrap_or(0)) =>
            {
                Damage::NoBeginning(begin)
            }
            _ => return None,
        })
    }
}
