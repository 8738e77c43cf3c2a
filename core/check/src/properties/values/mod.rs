//! The rules about all keys of a node: each value by itself, and values against each other.
//! [`NodeConfig`] has those about roles, listeners, directories and the quorum.

pub(crate) mod broker;
pub(crate) mod coordinators;
mod given;
pub(crate) mod ignored;
pub(crate) mod rules;
pub(crate) mod start;
#[cfg(test)]
mod tests;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::definitions::Definitions;
use krabka_format_formatter::diagnostics::Problem;

use super::dialect::{Dialect, refused_by_kafka_4, refused_by_some};
use super::findings::NodeFindings;
use super::known::Outline;
use super::node::NodeConfig;
use super::server_properties::ServerProperties;
use super::surroundings::Surroundings;
use crate::rule::{Words, declare_rules};
use given::GivenSettings;
use rules::{KeyFault, Rules};

declare_rules! {
    fn refused_at_start(fault: &Problem) {
        name: "values/refused-at-start",
        code: ValueRefused,
        severity: Warning,
        message: "Kafka refuses this value, so the node will not start: {fault}",
        advice: "Correct the value before you start the node.",
    }

    fn refused_later(release: Words, fault: &Problem) {
        name: "values/refused-later",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether this older Kafka version accepts the value. Kafka \
                  {release} does not: {fault}",
        advice: "Choose a value that the later version accepts too.",
    }
}

/// The earliest release whose rules a node may have, unless it is known to be older.
const FIRST_ASSUMED: (u16, u16) = (3, 9);

/// Applies the rules. A line that `into` has refused already gets no second fault.
pub(crate) fn review(
    file: &ServerProperties<'_>,
    node: Option<Outline<'_>>,
    surroundings: &Surroundings,
    into: &mut NodeFindings,
) {
    let own = file.dialect.definitions();
    let Some(definitions) = own.or_else(|| Definitions::of_all_releases().next()) else {
        return;
    };
    let refused_lines = into.found.iter().map(|found| found.place().without_key());
    let refused_lines: BTreeSet<Place> = refused_lines.collect();
    let given = GivenSettings::read(file, node, surroundings, into);
    if own.is_none() {
        // The table begins after this release. What its first one refuses, this one may still take.
        for KeyFault { key, problem } in faults(&given, definitions) {
            if !refused_lines.contains(&file.places.of(&key).without_key()) {
                let release = Words(definitions.release().name());
                into.add(file.finding(&key, refused_later(release, &problem)));
            }
        }
        return;
    }
    for verdict in verdicts(&given, definitions) {
        if !refused_lines.contains(&file.places.of(&verdict.key).without_key()) {
            into.add(file.finding(&verdict.key, verdict.fault_or_note(file.dialect)));
        }
    }
    ignored::review(file, definitions, into);
}

/// Returns a note for each value that a format does not need, but that Kafka refuses.
pub(crate) fn notes(file: &ServerProperties<'_>, config: &NodeConfig) -> Vec<ConfigFinding> {
    let Some(definitions) = file.dialect.definitions() else {
        return Vec::new();
    };
    let given = GivenSettings::read(
        file,
        Some(config.outline()),
        &Surroundings::default(),
        &mut NodeFindings::default(),
    );
    let verdicts = verdicts(&given, definitions).into_iter();
    verdicts
        .map(|verdict| file.finding(&verdict.key, verdict.note()))
        .collect()
}

/// The refusal of a key by one release or more.
#[derive(Debug)]
struct KeyRefusal {
    key: String,
    /// The reason of the latest of these releases.
    problem: Problem,
    releases: Vec<&'static str>,
    /// True if the node's own Kafka is known to be among them.
    is_certain: bool,
}

impl KeyRefusal {
    fn fault_or_note(&self, dialect: Dialect) -> Problem {
        if self.is_certain {
            return self.problem.clone();
        }
        // Without a version, `--strict` must not pass what only Kafka 3.x accepts.
        let releases = Definitions::of_all_releases().map(Definitions::release);
        let mut current = releases.filter(|release| !release.config().has_zookeeper_mode);
        if !dialect.is_known && current.all(|release| self.releases.contains(&release.name())) {
            return refused_by_kafka_4(&self.problem);
        }
        self.note()
    }

    fn note(&self) -> Problem {
        if self.is_certain {
            return refused_at_start(&self.problem);
        }
        refused_by_some(&self.releases.join(", "), &self.problem)
    }
}

/// Judges the keys. If the release is not known, or a vendor may have changed it, only what every
/// release refuses is certain.
fn verdicts(given: &GivenSettings<'_>, own: Definitions) -> Vec<KeyRefusal> {
    let dialect = given.file.dialect;
    let releases: Vec<Definitions> = if dialect.is_apaches() {
        [own].into()
    } else {
        let is_near = |other: &Definitions| {
            let other = other.release();
            other.numbers() >= FIRST_ASSUMED || other >= own.release()
        };
        let near = Definitions::of_all_releases().filter(is_near);
        near.map(|release| release.with_patch(None)).collect()
    };
    let mut verdicts = BTreeMap::<String, KeyRefusal>::new();
    for definitions in &releases {
        for KeyFault { key, problem } in faults(given, *definitions) {
            let verdict = verdicts.entry(key.clone()).or_insert(KeyRefusal {
                key,
                problem: problem.clone(),
                releases: Vec::new(),
                is_certain: false,
            });
            verdict.problem = problem;
            verdict.releases.push(definitions.release().name());
            verdict.is_certain = verdict.releases.len() == releases.len();
        }
    }
    let concerns_node = |verdict: &KeyRefusal| {
        !dialect.is_known || verdict.releases.contains(&own.release().name())
    };
    verdicts.into_values().filter(concerns_node).collect()
}

/// Returns what one release refuses: at most one fault for each key.
fn faults(given: &GivenSettings<'_>, definitions: Definitions) -> Vec<KeyFault> {
    let mut rules = Rules::new(given, definitions);
    rules.check_each_value();
    coordinators::check(&mut rules);
    broker::check(&mut rules);
    start::check(&mut rules);
    rules.into_faults()
}
