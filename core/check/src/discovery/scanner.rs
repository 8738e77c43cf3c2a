//! Scans a file for keywords in one pass, to decide whether it is worth parsing. The buffer has a
//! fixed size, however large the file is.

use alloc::collections::BTreeSet;
use alloc::vec;
use alloc::vec::Vec;

use krabka_format_config::text::BlockDecoder;
use krabka_format_formatter::filesystem::{Fault, ReadFile};
use krabka_format_formatter::internal::filesystem::fill;
use memchr::memmem::Finder;
use zeroize::Zeroizing;

use super::keywords::{KAFKA_KEYWORDS, ShortHash, names};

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
    block: Zeroizing<Vec<u8>>,
    /// The end of the previous block and the current one, decoded.
    text: Zeroizing<Vec<u8>>,
    mentions: [Finder<'static>; KAFKA_KEYWORDS.len()],
    objects: Finder<'static>,
    services: Finder<'static>,
}

impl Scanner {
    pub(super) fn new() -> Self {
        Self {
            block: Zeroizing::new(vec![0; BUFFER_BYTES]),
            text: Zeroizing::default(),
            mentions: KAFKA_KEYWORDS.map(Finder::new),
            objects: Finder::new("apiVersion"),
            services: Finder::new("services"),
        }
    }

    pub(super) fn scan_file(&mut self, file: &mut dyn ReadFile) -> Result<ScanResult, Fault> {
        let mut remaining = usize::try_from(file.size()).unwrap_or(usize::MAX);
        let mut result = ScanResult::default();
        let mut decoder = BlockDecoder::default();
        let mut overlap = 0_usize;
        loop {
            let free = self.block.get_mut(..remaining.min(BUFFER_BYTES));
            let read = fill(file, free.unwrap_or_default())?;
            let block = self.block.get(..read).unwrap_or_default();
            let end = decoder.decode(block, &mut self.text, overlap).len();
            self.scan(self.text.get(..end).unwrap_or_default(), &mut result);
            remaining = remaining.saturating_sub(read);
            if remaining == 0 || read < BUFFER_BYTES {
                return Ok(result);
            }
            overlap = OVERLAP_BYTES.min(end);
            self.text.copy_within(end.saturating_sub(overlap)..end, 0);
        }
    }

    /// Scans a decoded file, or one block of it, and updates `result`.
    pub(super) fn scan(&self, block: &[u8], result: &mut ScanResult) {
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
