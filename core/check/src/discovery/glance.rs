//! What one pass over the bytes of a file shows. The pass needs the same memory for any size.

use alloc::collections::BTreeSet;
use alloc::vec;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{Fault, ReadFile, fill};
use memchr::memmem::Finder;
use zeroize::Zeroizing;

use super::marks::{MENTIONS, ShortHash, names, searchable};

/// The size of a block. Most files fit into one.
const BUFFER_BYTES: usize = 32 << 10;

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

/// The buffer and the searches, which are prepared once for all files.
pub(super) struct Scanner {
    buffer: Zeroizing<Vec<u8>>,
    mentions: [Finder<'static>; MENTIONS.len()],
    objects: Finder<'static>,
    services: Finder<'static>,
}

impl Scanner {
    pub(super) fn new() -> Self {
        Self {
            buffer: Zeroizing::new(vec![0; BUFFER_BYTES]),
            mentions: MENTIONS.map(Finder::new),
            objects: Finder::new("apiVersion"),
            services: Finder::new("services"),
        }
    }

    pub(super) fn glance_at_file(&mut self, file: &mut dyn ReadFile) -> Result<Glance, Fault> {
        let mut left = usize::try_from(file.size()).unwrap_or(usize::MAX);
        let (mut glance, mut kept) = (Glance::default(), 0_usize);
        loop {
            let end = kept.saturating_add(left).min(BUFFER_BYTES);
            let read = fill(file, self.buffer.get_mut(kept..end).unwrap_or_default())?;
            let filled = kept.saturating_add(read);
            self.scan(self.buffer.get(..filled).unwrap_or_default(), &mut glance);
            left = left.saturating_sub(read);
            if left == 0 || filled < BUFFER_BYTES {
                return Ok(glance);
            }
            self.buffer.copy_within(BUFFER_BYTES - OVERLAP_BYTES.., 0);
            kept = OVERLAP_BYTES;
        }
    }

    /// Adds what a file, or a block of it, shows.
    pub(super) fn scan(&self, block: &[u8], glance: &mut Glance) {
        let block = &*searchable(block);
        let has = |word: &Finder<'_>| word.find(block).is_some();
        glance.mentions_kafka = glance.mentions_kafka || self.mentions.iter().any(has);
        glance.has_objects = glance.has_objects || has(&self.objects);
        glance.has_services = glance.has_services || has(&self.services);
        if glance.has_objects && !glance.mentions_kafka {
            let names = names(block).into_iter();
            glance.names.extend(names.map(ShortHash::of));
        }
    }
}
