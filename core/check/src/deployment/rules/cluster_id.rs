//! Checks that the image's start script and Kafka version accept the configured cluster id.

use krabka_format_config::image_table::image::Image;
use krabka_format_config::properties::storage::Storage;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::node_container::{ConfigSource, NodeContainer};
use super::variables::value_needs;
use crate::deployment::storage_commands::cluster_id_at_each_start;

declare_rules! {
    fn cluster_id_no_uuid(name: &str) {
        name: "container/cluster-id-no-uuid",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: before Kafka 3.7, {name} must be a \
                  22-character base64 UUID.",
        help: "Generate one with krabka-format random-uuid.",
    }

    fn cluster_id_with_blank(name: &str) {
        name: "container/cluster-id-with-blank",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: {name} contains whitespace.",
        help: "Generate an id with krabka-format random-uuid.",
    }

    fn cluster_id_not_known(name: &str) {
        name: "container/cluster-id-not-known",
        code: NotChecked,
        check: Note,
        message: "not checked: whether this image accepts this form of id in {name}.",
        help: "For a new cluster, generate an id with krabka-format random-uuid.",
    }
}

pub(super) fn check(container: &NodeContainer<'_>) -> Option<Diagnostic> {
    let variable = container.cluster_id?;
    let image = container.reference?.image;
    let Some(id) = &variable.value else {
        // The id is unknown: it is either random, or depends on a missing variable or Secret.
        let assignment = container.variables.get(&variable.name)?;
        // Some builds of Bitnami's script take the id from the volume.
        if assignment.value.is_random() && image != Image::Bitnami && refuses_new_id(container) {
            return Some(cluster_id_at_each_start().at(&variable.place));
        }
        let needed = assignment.value.missing_variable(&variable.name)?;
        let problem = value_needs(&variable.name, &needed);
        return Some(problem.at(&variable.place));
    };
    if container.config_source != ConfigSource::Script {
        return None;
    }
    let is_confluent = !matches!(image, Image::Apache | Image::Bitnami);
    let is_uuid = Uuid::parse(id.trim()).is_ok();
    let problem = if is_confluent && id.trim().contains(char::is_whitespace) {
        // Confluent's script does not quote the variable.
        cluster_id_with_blank(&variable.name)
    } else if !is_uuid && !container.review.dialect.compares_ids() {
        // `kafka-storage` accepts an arbitrary string only since 3.7.
        cluster_id_no_uuid(&variable.name)
    } else if !is_uuid && (image == Image::ConfluentServer || id.contains('$')) {
        cluster_id_not_known(&variable.name)
    } else if image == Image::Bitnami && id.starts_with('-') {
        // Some builds pass the id as a separate argument, which is then parsed as a flag.
        cluster_id_not_known(&variable.name)
    } else {
        return None;
    };
    Some(problem.at(&variable.place))
}

/// Returns whether the start script compares its cluster id with that of an earlier start.
fn refuses_new_id(container: &NodeContainer<'_>) -> bool {
    let mut paths = container.review.storage.iter().flat_map(Storage::paths);
    container.config_source == ConfigSource::Script
        && container.review.dialect.compares_ids()
        && paths.any(|path| container.mounts.is_persistent(&path))
}
