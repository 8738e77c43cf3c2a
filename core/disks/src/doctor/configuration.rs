//! Converts the findings about a node's configuration into entries of `doctor`'s result.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use super::cluster_facts;
use super::examination::{Effect, Entry, Source, SourceLine};
use crate::startup::{Startup, release};
use krabka_format_config::node::Configuration;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};

/// Returns an entry for each finding. `start` is `None` if the disks could not be opened.
pub(super) fn entries(configuration: &Configuration, start: Option<&Startup<'_>>) -> Vec<Entry> {
    let history = start.map_or_default(cluster_facts::from_disks);
    let suspicions = configuration.suspicions.iter().cloned();
    let mut found = configuration.found.clone();
    found.extend(suspicions.filter_map(|suspicion| suspicion.resolve(&history)));
    found.sort_by_key(|found| found.place().without_key());
    // No Kafka runs on disks that it cannot read.
    let oldest = start
        .filter(|_| !found.is_empty())
        .and_then(release::oldest_reader);
    let found = found.iter().map(|found| found.for_kafka_since(oldest));
    found.map(to_entry).collect()
}

fn to_entry(finding: &Diagnostic) -> Entry {
    let message = finding.message();
    Entry {
        source: source(finding).map(Box::new),
        config_finding: Some(finding.clone()),
        ..Entry::without_path(finding.code(), Effect::of(finding.doctor_effect()), message)
    }
}

fn source(finding: &Diagnostic) -> Option<Source> {
    let place = finding.place();
    Some(Source {
        text: finding.text().into(),
        line: source_line(place)?,
        key: place.in_file()?.key.as_deref().map(String::from),
        other: finding.other().and_then(source_line),
    })
}

fn source_line(place: &Place) -> Option<SourceLine> {
    place.in_file().map(|line| SourceLine {
        path: String::from(&*line.path),
        number: line.number,
    })
}
