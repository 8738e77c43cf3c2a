//! How the findings about a node's configuration enter the answer.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::answer::{Effect, Entry, Source, SourceLine};
use crate::config_finding::{ConfigFinding, History, Place, Suspicion};
use crate::startup::{ConfiguredQuorum, Start};

/// What the rules of `check` say about the node.
#[derive(Debug, Clone, PartialEq, Eq)]
#[doc(hidden)]
pub struct Configuration {
    pub found: Vec<ConfigFinding>,
    /// What the rules decide once the disks are read.
    pub suspicions: Vec<Suspicion>,
    pub not_checked: Vec<String>,
    pub quorum: ConfiguredQuorum,
}

impl Configuration {
    /// Returns an entry for each finding. There is no `start` if the disks could not be opened.
    pub(super) fn entries(&self, start: Option<&Start<'_>>) -> Vec<Entry> {
        let history = start.map(History::of).unwrap_or_default();
        let suspicions = self.suspicions.iter().cloned();
        let mut found = self.found.clone();
        found.extend(suspicions.filter_map(|one| one.judge(&history)));
        found.sort_by_key(|found| found.place().without_key());
        found.iter().map(entry).collect()
    }
}

fn entry(finding: &ConfigFinding) -> Entry {
    let message = format!("{}: {}", finding.place(), finding.text());
    Entry {
        source: source(finding).map(Box::new),
        of_configuration: Some(finding.clone()),
        ..Entry::of_configuration(finding.code(), Effect::of(finding.consequence()), message)
    }
}

fn source(finding: &ConfigFinding) -> Option<Source> {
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
