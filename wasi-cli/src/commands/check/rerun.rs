//! Gives `check --against` what it needs to restart a node: its arguments, and the rules of `doctor`.

use krabka_format_check::format_command::RerunFacts;
use krabka_format_check::restart::{Prediction, RestartingNode};
use krabka_format_config::node::Configuration;
use krabka_format_config::properties::Dialect;
use krabka_format_disks::doctor::{self, DoctorOptions, Effect, Entry};
use krabka_format_formatter::features::Feature;
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Filesystem, Operation};
use krabka_format_formatter::internal::flags::FormatArguments;

pub(super) fn rerun_facts(given: &FormatArguments, kafka: Option<Dialect>) -> RerunFacts {
    let options = &given.options;
    let expiring = options.replaced_nodes_until_ms.iter().map(|(id, _)| id);
    let replaced = options.replaced_nodes.iter().flatten().chain(expiring);
    let features = given.features.iter();
    let features = features.filter_map(|it| Feature::from_name(it.split('=').next()?.trim()));
    let release = given.release.as_ref().map(|_| Feature::MetadataVersion);
    RerunFacts {
        replaced_nodes: replaced.copied().collect(),
        stated_features: features.chain(release).collect(),
        kafka,
        krabka: given.krabka_version.as_ref().and_then(|it| it.parse().ok()),
        config: None,
    }
}

/// Returns what keeps a node from starting on these disks, or may do so.
pub(super) fn predict_start(node: &RestartingNode, disks: &dyn Filesystem) -> Vec<Prediction> {
    let mut options = DoctorOptions::default();
    options.paths.clone_from(&node.paths);
    options.metadata_holds_partitions = node.metadata_holds_partitions;
    options.broker = Some(node.broker);
    options.roles = node.roles;
    options.node_id = Some(node.id);
    options.voters.clone_from(&node.static_voters);
    options.kafka = node.kafka;
    // The check of the files has applied the rules that need no disk.
    options.configuration = node.quorum.clone().map(|quorum| Configuration {
        found: Vec::new(),
        suspicions: Vec::new(),
        not_checked: Vec::new(),
        quorum,
    });
    let has_no_links = &|_: &str| Err(Fault::new(Operation::Open, ErrorKind::NotFound));
    let examination = doctor::examine_silently(&options, disks, has_no_links);
    let faults = examination.findings.into_iter();
    let faults = faults.filter(|entry| entry.consequence != Effect::Note);
    let prediction = |entry: Entry| Prediction {
        code: entry.code,
        is_certain: entry.consequence == Effect::Fails,
        message: entry.message,
    };
    faults.map(prediction).collect()
}
