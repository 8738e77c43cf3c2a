//! Scans a file for keywords in one pass, to decide whether it is worth parsing. The buffer has a
//! fixed size, however large the file is.

use alloc::collections::BTreeSet;
use alloc::vec;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{Fault, ReadFile};
use krabka_format_formatter::internal::filesystem::fill;
use memchr::memmem::Finder;
use zeroize::Zeroizing;

use super::keywords::{KAFKA_KEYWORDS, ShortHash, names, searchable};

/// The size of a block. Most files fit into one.
const BUFFER_BYTES: usize = 32 << 10;

/// Consecutive blocks overlap by this much, so that every keyword and name is whole in one of them.
const OVERLAP_BYTES: usize = 1 << 10;

#[derive(Default)]
pub(super) struct ScanResult {
    pub(super) mentions_kafka: bool,
    /// True if the file may have Kubernetes objects.
    pub(super) has_objects: bool,
    /// True if the file may be a compose file or a workflow.
    pub(super) has_services: bool,
    /// The hashes of the possible object names. Needed only if the file does not mention Kafka.
    pub(super) names: BTreeSet<ShortHash>,
}

/// The buffer and the substring searchers, which are reused for all files.
pub(super) struct Scanner {
    buffer: Zeroizing<Vec<u8>>,
    mentions: [Finder<'static>; KAFKA_KEYWORDS.len()],
    objects: Finder<'static>,
    services: Finder<'static>,
}

impl Scanner {
    pub(super) fn new() -> Self {
        Self {
            buffer: Zeroizing::new(vec![0; BUFFER_BYTES]),
            mentions: KAFKA_KEYWORDS.map(Finder::new),
            objects: Finder::new("apiVersion"),
            services: Finder::new("services"),
        }
    }

    pub(super) fn scan_file(&mut self, file: &mut dyn ReadFile) -> Result<ScanResult, Fault> {
        let mut remaining = usize::try_from(file.size()).unwrap_or(usize::MAX);
        let mut result = ScanResult::default();
        let mut overlap = 0_usize;
        loop {
            let end = overlap.saturating_add(remaining).min(BUFFER_BYTES);
            let read = fill(file, self.buffer.get_mut(overlap..end).unwrap_or_default())?;
            let filled = overlap.saturating_add(read);
            self.scan(self.buffer.get(..filled).unwrap_or_default(), &mut result);
            remaining = remaining.saturating_sub(read);
            if remaining == 0 || filled < BUFFER_BYTES {
                return Ok(result);
            }
            self.buffer.copy_within(BUFFER_BYTES - OVERLAP_BYTES.., 0);
            overlap = OVERLAP_BYTES;
        }
    }

    /// Scans a file, or one block of it, and updates `result`.
    pub(super) fn scan(&self, block: &[u8], result: &mut ScanResult) {
        let block = &*searchable(block);
        let has = |word: &Finder<'_>| word.find(block).is_some();
        result.mentions_kafka = result.mentions_kafka || self.mentions.iter().any(has);
        result.has_objects = result.has_objects || has(&self.objects);
        result.has_services = result.has_services || has(&self.services);
        if result.has_objects && !result.mentions_kafka {
            let names = names(block).into_iter();
            result.names.extend(names.map(ShortHash::new));
        }
    }
}
