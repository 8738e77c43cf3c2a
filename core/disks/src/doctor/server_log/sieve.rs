//! Finds long texts in a line, and looks at every fourth position only. An automaton takes a step for
//! each byte, which makes the whole reader three times as slow.

use alloc::boxed::Box;
use alloc::vec::Vec;

const STRIDE: usize = 4;
const SAMPLE_BYTES: usize = 8;
const SLOTS: usize = 1 << u16::BITS;

/// Wherever a text of this length begins, one sample lies within it.
pub(super) const LEAST_TEXT_BYTES: usize = SAMPLE_BYTES + STRIDE - 1;

/// A sample that a text has.
struct Candidate {
    slot: u16,
    text: &'static str,
    /// The position of the text among all.
    position: usize,
    /// The position of the sample in the text.
    offset: usize,
}

pub(super) struct Sieve {
    is_taken: Box<[bool]>,
    /// Sorted by their slots.
    candidates: Vec<Candidate>,
}

fn slot_of(sample: [u8; SAMPLE_BYTES]) -> u16 {
    let mixed = u64::from_le_bytes(sample).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let [.., low, high] = mixed.to_le_bytes();
    u16::from_le_bytes([low, high])
}

impl Sieve {
    /// Takes texts of at least [`LEAST_TEXT_BYTES`], with their positions.
    pub(super) fn new(texts: impl Iterator<Item = (usize, &'static str)>) -> Self {
        let mut is_taken: Box<[bool]> = alloc::vec![false; SLOTS].into();
        let mut candidates = Vec::new();
        for (position, text) in texts {
            let samples = text.as_bytes().windows(SAMPLE_BYTES).take(STRIDE);
            for (offset, sample) in samples.filter_map(<[u8]>::first_chunk).enumerate() {
                let slot = slot_of(*sample);
                if let Some(is_taken) = is_taken.get_mut(usize::from(slot)) {
                    *is_taken = true;
                }
                candidates.push(Candidate {
                    slot,
                    text,
                    position,
                    offset,
                });
            }
        }
        candidates.sort_by_key(|candidate| candidate.slot);
        Self {
            is_taken,
            candidates,
        }
    }

    /// Visits the position of each text in a line, and where it begins.
    pub(super) fn search(&self, line: &[u8], visit: &mut dyn FnMut(usize, usize)) {
        // With its length known, the table needs no check of bounds.
        let Some(is_taken) = self.is_taken.first_chunk::<SLOTS>() else {
            return;
        };
        let mut rest = line;
        while let Some(sample) = rest.first_chunk() {
            let slot = slot_of(*sample);
            if is_taken.get(usize::from(slot)) == Some(&true) {
                self.compare(slot, line, line.len().saturating_sub(rest.len()), visit);
            }
            rest = rest.get(STRIDE..).unwrap_or_default();
        }
    }

    #[cold]
    fn compare(&self, slot: u16, line: &[u8], at: usize, visit: &mut dyn FnMut(usize, usize)) {
        let first = self.candidates.partition_point(|it| it.slot < slot);
        let from_first = self.candidates.iter().skip(first);
        for candidate in from_first.take_while(|it| it.slot == slot) {
            let Some(start) = at.checked_sub(candidate.offset) else {
                continue;
            };
            let from_start = line.get(start..).unwrap_or_default();
            if from_start.starts_with(candidate.text.as_bytes()) {
                visit(candidate.position, start);
            }
        }
    }
}
