//! Converts the findings about a node's configuration into entries of `doctor`'s result.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::examination::{Effect, Entry, Source, SourceLine};
use crate::config_finding::{ClusterFacts, ConfigFinding, Place, Suspicion};
use crate::startup::{ConfiguredQuorum, Startup};

/// The result of running the rules of `check` on the node's configuration.
#[derive(Debug, Clone, PartialEq, Eq)]
#[doc(hidden)]
pub struct Configuration {
    /// The findings that do not depend on the disks.
    pub found: Vec<ConfigFinding>,
    /// Possible findings that only the disks can confirm or rule out.
    pub suspicions: Vec<Suspicion>,
    /// Descriptions of the settings that could not be checked.
    pub not_checked: Vec<String>,
    pub quorum: ConfiguredQuorum,
}

impl Configuration {
    /// Returns an entry for each finding. `start` is `None` if the disks could not be opened.
    pub(super) fn entries(&self, start: Option<&Startup<'_>>) -> Vec<Entry> {
        let history = start.map(ClusterFacts::from_disks).unwrap_or_default();
        let suspicions = self.suspicions.iter().cloned();
        let mut found = self.found.clone();
        found.extend(suspicions.filter_map(|suspicion| suspicion.resolve(&history)));
        found.sort_by_key(|found| found.place().without_key());
        found.iter().map(to_entry).collect()
    }
}

fn to_entry(finding: &ConfigFinding) -> Entry {
    let message = format!("{}: {}", finding.place(), finding.text());
    Entry {
        source: source(finding).map(Box::new),
        config_finding: Some(finding.clone()),
        ..Entry::without_path(
            finding.code(),
            Effect::from_consequence(finding.consequence()),
            message,
        )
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
