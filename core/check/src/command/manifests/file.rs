//! Parses one file of Kubernetes manifests.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::text::TextFile;
use krabka_format_formatter::internal::diagnostics::Diagnostic;

use super::stream;
use crate::container::yaml::Yaml;
use crate::discovery::evidence::defines_node;
use crate::discovery::input::Input;
use crate::discovery::keywords::{ShortHash, contains_text, names};
use crate::kubernetes::parse_manifests;

/// The reason why a file is part of the check, from weakest to strongest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Relevance {
    /// The file does not mention Kafka, or is a client's template. It matters only if a node uses
    /// it.
    MayBeReferenced,
    MentionsKafka,
    /// The user passed the file's path.
    Explicit,
}

pub(super) struct ManifestFile {
    pub(super) path: String,
    pub(super) relevance: Relevance,
    pub(super) has_node_keywords: bool,
    /// The objects, with `List` wrappers flattened, or the parse error.
    pub(super) documents: Result<Vec<Yaml>, Diagnostic>,
    /// If the file does not parse, the hashes of its possible object names.
    pub(super) unparsed_names: BTreeSet<ShortHash>,
}

impl ManifestFile {
    pub(super) fn new(input: &Input) -> Self {
        let prepared = stream::preprocess(&input.bytes);
        let documents = parse_manifests(&input.path, prepared.as_ref().unwrap_or(&input.bytes));
        let has_node_keywords = input.has_node_keywords();
        let mut unparsed_names = BTreeSet::new();
        let mut is_client_template = false;
        if documents.is_err() {
            let text = TextFile::lossy(&input.bytes);
            unparsed_names.extend(names(&text).into_iter().map(ShortHash::new));
            is_client_template = contains_text(&text, "{{") && !defines_node(&input.path, &text);
        }
        let relevance = if input.is_explicit {
            Relevance::Explicit
        } else if input.mentions_kafka() && !is_client_template {
            Relevance::MentionsKafka
        } else {
            Relevance::MayBeReferenced
        };
        Self {
            path: input.path.clone(),
            relevance,
            has_node_keywords,
            documents: documents.map(|documents| {
                let mut objects = Vec::new();
                add_objects(&documents, &mut objects);
                objects
            }),
            unparsed_names,
        }
    }

    pub(super) fn objects(&self) -> &[Yaml] {
        self.documents.as_deref().unwrap_or_default()
    }
}

fn add_objects(documents: &[Yaml], objects: &mut Vec<Yaml>) {
    for document in documents {
        let kind = document.text_at(&["kind"]).unwrap_or_default();
        match document.items_at(&["items"]) {
            items @ [_, ..] if kind.ends_with("List") => add_objects(items, objects),
            _ => objects.push(document.clone()),
        }
    }
}
