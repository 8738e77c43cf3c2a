//! A fast search for many long strings at once, which inspects only every fourth position of a
//! line.
//!
//! A *sample* is 8 consecutive bytes. The first four samples of each string are hashed into a
//! table. The search hashes the line's sample at every fourth position, and compares strings only
//! on a hit. An automaton takes a step for each byte, which makes reading a log three times as
//! slow.

use alloc::boxed::Box;
use alloc::vec::Vec;

const STRIDE: usize = 4;
const SAMPLE_BYTES: usize = 8;
const SLOTS: usize = 1 << u16::BITS;

/// The shortest string that contains a whole sample of the line, wherever the string starts.
pub(super) const MIN_TEXT_BYTES: usize = SAMPLE_BYTES + STRIDE - 1;

/// One sample of a search string.
struct Candidate {
    slot: u16,
    text: &'static str,
    /// The caller's id for the string.
    id: usize,
    /// The position of the sample in the string.
    offset: usize,
}

pub(super) struct SampledSearch {
    /// True for each hash slot that has a candidate.
    is_occupied: Box<[bool]>,
    /// The index of the first candidate of each occupied slot. Only a hit reads this larger table.
    first_candidate: Box<[usize]>,
    /// Sorted by slot.
    candidates: Vec<Candidate>,
}

fn slot_of(sample: [u8; SAMPLE_BYTES]) -> u16 {
    let mixed = u64::from_le_bytes(sample).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let [.., low, high] = mixed.to_le_bytes();
    u16::from_le_bytes([low, high])
}

impl SampledSearch {
    /// Builds the table from `(id, string)` pairs. Each string needs at least [`MIN_TEXT_BYTES`].
    pub(super) fn new(texts: impl Iterator<Item = (usize, &'static str)>) -> Self {
        let mut is_occupied: Box<[bool]> = alloc::vec![false; SLOTS].into();
        let mut candidates = Vec::new();
        for (id, text) in texts {
            let samples = text.as_bytes().windows(SAMPLE_BYTES).take(STRIDE);
            for (offset, sample) in samples.filter_map(<[u8]>::first_chunk).enumerate() {
                let slot = slot_of(*sample);
                if let Some(is_occupied) = is_occupied.get_mut(usize::from(slot)) {
                    *is_occupied = true;
                }
                candidates.push(Candidate {
                    slot,
                    text,
                    id,
                    offset,
                });
            }
        }
        candidates.sort_by_key(|candidate| candidate.slot);
        let mut first_candidate: Box<[usize]> = alloc::vec![0; SLOTS].into();
        for (index, candidate) in candidates.iter().enumerate().rev() {
            if let Some(first) = first_candidate.get_mut(usize::from(candidate.slot)) {
                *first = index;
            }
        }
        Self {
            is_occupied,
            first_candidate,
            candidates,
        }
    }

    /// Calls `visit` with the id and the start position of each match.
    pub(super) fn search(&self, line: &[u8], visit: &mut dyn FnMut(usize, usize)) {
        // An array of known length lets the compiler remove the bounds check.
        let Some(is_occupied) = self.is_occupied.first_chunk::<SLOTS>() else {
            return;
        };
        let mut rest = line;
        while let Some(sample) = rest.first_chunk() {
            let slot = slot_of(*sample);
            if is_occupied.get(usize::from(slot)) == Some(&true) {
                self.compare(slot, line, line.len().saturating_sub(rest.len()), visit);
            }
            rest = rest.get(STRIDE..).unwrap_or_default();
        }
    }

    #[cold]
    fn compare(&self, slot: u16, line: &[u8], at: usize, visit: &mut dyn FnMut(usize, usize)) {
        let Some(&first) = self.first_candidate.get(usize::from(slot)) else {
            return;
        };
        let from_first = self.candidates.iter().skip(first);
        for candidate in from_first.take_while(|candidate| candidate.slot == slot) {
            let Some(start) = at.checked_sub(candidate.offset) else {
                continue;
            };
            let from_start = line.get(start..).unwrap_or_default();
            if from_start.starts_with(candidate.text.as_bytes()) {
                visit(candidate.id, start);
            }
        }
    }
}
