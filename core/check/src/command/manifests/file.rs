//! One parsed file of manifests.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use super::stream;
use crate::container::yaml::Yaml;
use crate::discovery::evidence::defines_node;
use crate::discovery::input::Input;
use crate::discovery::marks::{ShortHash, has, names, searchable};
use crate::kubernetes::parse_manifests;

/// The reason why a file is read.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Reason {
    /// It does not mention Kafka, or is the template of a client. It counts only beside a node.
    MayBeUsed,
    MentionsKafka,
    Named,
}

pub(super) struct ManifestFile {
    pub(super) path: String,
    pub(super) reason: Reason,
    pub(super) has_marks_of_a_node: bool,
    /// Its objects, without the lists around them.
    pub(super) documents: Result<Vec<Yaml>, ConfigFinding>,
    /// The names that its objects may have, if it does not parse.
    pub(super) unparsed_names: BTreeSet<ShortHash>,
}

impl ManifestFile {
    pub(super) fn of(input: &Input) -> Self {
        let prepared = stream::prepared(&input.bytes);
        let documents = parse_manifests(&input.path, prepared.as_ref().unwrap_or(&input.bytes));
        let has_marks_of_a_node = input.has_marks_of_a_node();
        let mut unparsed_names = BTreeSet::new();
        let mut is_client_template = false;
        if documents.is_err() {
            let text = searchable(&input.bytes);
            unparsed_names.extend(names(&text).into_iter().map(ShortHash::of));
            is_client_template = has(&text, "{{") && !defines_node(&input.path, &text);
        }
        let reason = if input.is_named {
            Reason::Named
        } else if input.mentions_kafka() && !is_client_template {
            Reason::MentionsKafka
        } else {
            Reason::MayBeUsed
        };
        Self {
            path: input.path.clone(),
            reason,
            has_marks_of_a_node,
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
