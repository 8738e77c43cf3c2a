//! What one pass over the bytes of a file shows. The pass needs the same memory for any size.

use alloc::collections::BTreeSet;

use super::marks::{ShortHash, has, mentions_kafka, names, searchable};
use crate::filesystem::{Fault, ReadFile, fill};

/// The size of the buffer for [`Glance::at_file`].
pub(super) const BUFFER_BYTES: usize = 32 << 10;

/// The end of a block begins the next one, so that no word and no name is cut in both.
const OVERLAP_BYTES: usize = 1 << 10;

#[derive(Default)]
pub(super) struct Glance {
    pub(super) mentions_kafka: bool,
    /// True if the file may have objects of Kubernetes.
    pub(super) has_objects: bool,
    /// True if the file may be a compose file or a workflow.
    pub(super) has_services: bool,
    /// The names that such objects may have.
    pub(super) names: BTreeSet<ShortHash>,
}

impl Glance {
    pub(super) fn at_file(file: &mut dyn ReadFile, buffer: &mut [u8]) -> Result<Self, Fault> {
        let mut left = usize::try_from(file.size()).unwrap_or(usize::MAX);
        let (mut glance, mut kept) = (Self::default(), 0_usize);
        loop {
            let end = kept.saturating_add(left).min(buffer.len());
            let read = fill(file, buffer.get_mut(kept..end).unwrap_or_default())?;
            let filled = kept.saturating_add(read);
            glance.add(buffer.get(..filled).unwrap_or_default());
            left = left.saturating_sub(read);
            if left == 0 || filled < end || filled <= OVERLAP_BYTES {
                return Ok(glance);
            }
            buffer.copy_within(filled.saturating_sub(OVERLAP_BYTES)..filled, 0);
            kept = OVERLAP_BYTES;
        }
    }

    pub(super) fn add(&mut self, block: &[u8]) {
        let block = &*searchable(block);
        self.mentions_kafka = self.mentions_kafka || mentions_kafka(block);
        self.has_objects = self.has_objects || has(block, "apiVersion");
        self.has_services = self.has_services || has(block, "services");
        if self.has_objects && !self.mentions_kafka {
            let names = names(block).into_iter();
            self.names.extend(names.map(ShortHash::of));
        }
    }
}
