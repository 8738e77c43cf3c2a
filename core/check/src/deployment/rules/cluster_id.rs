//! What the image and its release demand of the cluster id with which the start script formats.

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::ids::Uuid;

use super::subject::{KeySource, Subject};
use super::variables::value_needs;
use crate::deployment::preparation::cluster_id_at_each_start;
use crate::image_table::image::Image;
use crate::properties::storage::Storage;
use crate::rule::declare_rules;

declare_rules! {
    fn cluster_id_no_uuid(name: &str) {
        name: "container/cluster-id-no-uuid",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: before Kafka 3.7, {name} must be a \
                  22-character base64 UUID.",
        help: "Generate one with krabka-format random-uuid.",
    }

    fn cluster_id_with_blank(name: &str) {
        name: "container/cluster-id-with-blank",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: {name} contains whitespace.",
        help: "Generate an id with krabka-format random-uuid.",
    }

    fn cluster_id_not_known(name: &str) {
        name: "container/cluster-id-not-known",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether this image accepts this form of id in {name}.",
        help: "For a new cluster, generate an id with krabka-format random-uuid.",
    }
}

pub(super) fn review(subject: &Subject<'_>) -> Option<ConfigFinding> {
    let (variable, image) = (subject.cluster_id?, subject.reference?.image);
    let Some(id) = &variable.value else {
        // The Secret of a chart gives it to all nodes, but a variable of the check is just missing.
        let assigned = subject.variables.get(&variable.name)?;
        // Some builds of Bitnami's script take the id from the volume.
        if assigned.value.is_random() && image != Image::Bitnami && refuses_new_id(subject) {
            return Some(ConfigFinding::new(
                &variable.place,
                cluster_id_at_each_start(),
            ));
        }
        let needed = assigned.value.needed_variable(&variable.name)?;
        let problem = value_needs(&variable.name, &needed);
        return Some(ConfigFinding::new(&variable.place, problem));
    };
    if subject.key_source != KeySource::Script {
        return None;
    }
    let is_of_confluent = !matches!(image, Image::Apache | Image::Bitnami);
    let is_uuid = Uuid::parse(id.trim()).is_ok();
    let problem = if is_of_confluent && id.trim().contains(char::is_whitespace) {
        // Their script does not quote the variable.
        cluster_id_with_blank(&variable.name)
    } else if !is_uuid && !subject.review.dialect.compares_ids() {
        // Kafka's tool takes any text only from 3.7 on.
        cluster_id_no_uuid(&variable.name)
    } else if !is_uuid && (image == Image::ConfluentServer || id.contains('$')) {
        cluster_id_not_known(&variable.name)
    } else if image == Image::Bitnami && id.starts_with('-') {
        // Some builds pass it as a word of its own, which the tool takes for a flag.
        cluster_id_not_known(&variable.name)
    } else {
        return None;
    };
    Some(ConfigFinding::new(&variable.place, problem))
}

/// Returns whether the start script compares its cluster id with that of an earlier start.
fn refuses_new_id(subject: &Subject<'_>) -> bool {
    let mut paths = subject.review.storage.iter().flat_map(Storage::paths);
    subject.key_source == KeySource::Script
        && subject.review.dialect.compares_ids()
        && paths.any(|path| subject.mounts.lasts(&path))
}
