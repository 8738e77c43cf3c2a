//! Prepares a stream of manifests for the parser. Each line keeps its number.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_formatter::text_file::TextFile;
use zeroize::Zeroizing;

use crate::discovery::marks::{has, is_of_name, mentions_kafka, names};

/// A smaller stream is parsed as a whole, so that each fault of its syntax is found.
const LEAST_SIFTED_BYTES: usize = 1 << 20;

/// A workload names a `ConfigMap`, which names a Service.
const ROUNDS: usize = 2;

/// Returns the text to parse, if that is not the file itself.
pub(super) fn prepared(bytes: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
    let mut signs = bytes.iter().filter(|byte| byte.is_ascii_graphic());
    let may_be_json = signs.next() == Some(&b'{');
    if !may_be_json && bytes.len() <= LEAST_SIFTED_BYTES {
        return None;
    }
    let file = TextFile::decode(bytes).ok()?;
    let mut text = Zeroizing::new(Vec::with_capacity(bytes.len().saturating_add(1)));
    for (_, line) in file.lines() {
        text.extend_from_slice(line);
        text.push(b'\n');
    }
    if may_be_json {
        text = with_markers(&text);
    }
    if text.len() > LEAST_SIFTED_BYTES {
        text = without_unrelated(&text);
    }
    Some(text)
}

/// `kubectl` and `jq` write objects of JSON one after the other. YAML needs `---` between them.
fn with_markers(text: &[u8]) -> Zeroizing<Vec<u8>> {
    // A buffer that grows would leave copies behind.
    let mut marked = Zeroizing::new(Vec::with_capacity(text.len().saturating_mul(2)));
    let (mut depth, mut has_ended) = (0_usize, false);
    let (mut is_in_text, mut is_escaped) = (false, false);
    for &byte in text {
        if has_ended && byte == b'{' {
            while marked.pop_if(|last| *last == b' ').is_some() {}
            if !marked.ends_with(b"\n") {
                marked.push(b'\n');
            }
            marked.extend_from_slice(b"--- ");
        }
        has_ended &= byte.is_ascii_whitespace();
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = is_in_text,
            b'"' => is_in_text = !is_in_text,
            b'{' if !is_in_text => depth = depth.saturating_add(1),
            b'}' if !is_in_text => {
                has_ended = depth == 1;
                depth = depth.saturating_sub(1);
            }
            _ => {}
        }
        marked.push(byte);
    }
    marked
}

/// Empties the lines of each document that neither mentions Kafka nor has a name that such a
/// document has. They then count against no limit.
fn without_unrelated(text: &[u8]) -> Zeroizing<Vec<u8>> {
    let documents = documents(text);
    let mut kept: Vec<bool> = documents.iter().map(|text| mentions_kafka(text)).collect();
    for _ in 0..ROUNDS {
        if kept.iter().all(|is_kept| *is_kept) {
            break;
        }
        let related = documents.iter().zip(&kept).filter(|(_, is_kept)| **is_kept);
        let words = related.flat_map(|(text, _)| text.split(|byte| !is_of_name(*byte)));
        let mut known = BTreeSet::new();
        for word in words {
            known.insert(word);
            known.extend(word.split(|byte| *byte == b'.'));
        }
        for (document, is_kept) in documents.iter().zip(&mut kept) {
            *is_kept = *is_kept || is_named_among(document, &known);
        }
    }
    let mut sifted = Zeroizing::new(Vec::with_capacity(text.len()));
    for (document, is_kept) in documents.into_iter().zip(kept) {
        if is_kept {
            sifted.extend_from_slice(document);
        } else {
            sifted.extend(document.iter().filter(|byte| **byte == b'\n'));
        }
    }
    sifted
}

/// Other workloads have the same names for their ports and volumes, so only their first name counts.
fn is_named_among(document: &[u8], known: &BTreeSet<&[u8]>) -> bool {
    let most = if has(document, "containers") {
        1
    } else {
        usize::MAX
    };
    let mut names = names(document).into_iter().take(most);
    names.any(|name| known.contains(name))
}

/// Splits a text before each line that begins with `---`.
fn documents(mut text: &[u8]) -> Vec<&[u8]> {
    let mut documents = Vec::new();
    while let Some(at) = memchr::memmem::find(text, b"\n---")
        && let Some((document, rest)) = text.split_at_checked(at.saturating_add(1))
    {
        documents.push(document);
        text = rest;
    }
    documents.push(text);
    documents
}
