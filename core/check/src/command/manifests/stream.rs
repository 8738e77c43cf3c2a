//! Preprocesses a manifest stream for the YAML parser: separates concatenated JSON objects, and
//! blanks out unrelated documents in a large stream.
//!
//! Line numbers are preserved, unless two JSON objects share a line.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_config::text::TextFile;
use zeroize::Zeroizing;

use crate::discovery::keywords::{contains_text, is_name_byte, mentions_kafka, names};

/// A stream up to this size is parsed in full, so that every syntax error is found.
const FILTER_THRESHOLD_BYTES: usize = 1 << 20;

/// The longest chain that is followed: from a workload to a `ConfigMap` to a Service.
const MAX_REFERENCE_DEPTH: usize = 2;

/// Returns the text to parse, or `None` if the file is to be parsed as it is.
pub(super) fn preprocess(bytes: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
    let mut visible = bytes.iter().filter(|byte| byte.is_ascii_graphic());
    let may_be_json = visible.next() == Some(&b'{');
    if !may_be_json && bytes.len() <= FILTER_THRESHOLD_BYTES {
        return None;
    }
    let file = TextFile::decode(bytes).ok()?;
    let mut text = Zeroizing::new(Vec::with_capacity(bytes.len().saturating_add(1)));
    for (_, line) in file.lines() {
        text.extend_from_slice(line);
        text.push(b'\n');
    }
    if may_be_json {
        text = separate_json_objects(&text);
    }
    if text.len() > FILTER_THRESHOLD_BYTES {
        text = blank_unrelated_documents(&text);
    }
    Some(text)
}

/// Inserts `---` between the concatenated JSON objects that `kubectl` and `jq` write.
fn separate_json_objects(text: &[u8]) -> Zeroizing<Vec<u8>> {
    // Reserve enough up front: a reallocation would leave copies of secrets that are not zeroed.
    let mut separated = Zeroizing::new(Vec::with_capacity(text.len().saturating_mul(2)));
    let mut depth = 0_usize;
    let mut is_after_object = false;
    let mut is_in_string = false;
    let mut is_escaped = false;
    for &byte in text {
        if is_after_object && byte == b'{' {
            while separated.pop_if(|last| *last == b' ').is_some() {}
            if !separated.ends_with(b"\n") {
                separated.push(b'\n');
            }
            separated.extend_from_slice(b"--- ");
        }
        is_after_object &= byte.is_ascii_whitespace();
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = is_in_string,
            b'"' => is_in_string = !is_in_string,
            b'{' if !is_in_string => depth = depth.saturating_add(1),
            b'}' if !is_in_string => {
                is_after_object = depth == 1;
                depth = depth.saturating_sub(1);
            }
            _ => {}
        }
        separated.push(byte);
    }
    separated
}

/// Blanks each document that neither mentions Kafka nor is referenced by a kept document, so that
/// it does not count against the parser's limits.
fn blank_unrelated_documents(text: &[u8]) -> Zeroizing<Vec<u8>> {
    let documents = split_documents(text);
    let mut kept: Vec<bool> = documents.iter().map(|text| mentions_kafka(text)).collect();
    for _ in 0..MAX_REFERENCE_DEPTH {
        if kept.iter().all(|is_kept| *is_kept) {
            break;
        }
        let related = documents.iter().zip(&kept).filter(|(_, is_kept)| **is_kept);
        let words = related.flat_map(|(text, _)| text.split(|byte| !is_name_byte(*byte)));
        let mut referenced_names = BTreeSet::new();
        for word in words {
            referenced_names.insert(word);
            referenced_names.extend(word.split(|byte| *byte == b'.'));
        }
        for (document, is_kept) in documents.iter().zip(&mut kept) {
            *is_kept = *is_kept || is_referenced(document, &referenced_names);
        }
    }
    let mut filtered = Zeroizing::new(Vec::with_capacity(text.len()));
    for (document, is_kept) in documents.into_iter().zip(kept) {
        if is_kept {
            filtered.extend_from_slice(document);
        } else {
            filtered.extend(document.iter().filter(|byte| **byte == b'\n'));
        }
    }
    filtered
}

/// Returns whether the document has one of the names. Only a workload's first name counts, because
/// unrelated workloads often share the names of ports and volumes.
fn is_referenced(document: &[u8], referenced_names: &BTreeSet<&[u8]>) -> bool {
    let max_names = if contains_text(document, "containers") {
        1
    } else {
        usize::MAX
    };
    let mut names = names(document).into_iter().take(max_names);
    names.any(|name| referenced_names.contains(name))
}

/// Splits a text before each line that begins with `---`.
fn split_documents(mut text: &[u8]) -> Vec<&[u8]> {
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
