//! The rules about all keys of a node: each value by itself, and values against each other.
//! [`NodeConfig`] has those about roles, listeners, directories and the quorum.

mod broker;
mod coordinators;
mod given;
mod ignored;
mod rules;
mod start;
#[cfg(test)]
mod tests;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::findings::Findings;
use super::node::NodeConfig;
use super::properties::ServerProperties;
use super::refusal::{Refusal, RefusedLine};
use super::surroundings::Surroundings;
use crate::Code;
use crate::definitions::Definitions;
use crate::shown::{Shown, joined};
use given::Given;
use rules::{Fault, Rules};

/// Applies the rules. A line that `into` has refused already gets no second fault.
pub(super) fn review(
    file: &ServerProperties<'_>,
    config: Option<&NodeConfig>,
    surroundings: &Surroundings,
    into: &mut Findings,
) {
    let Some(definitions) = Definitions::of(file.dialect.release) else {
        return into
            .leave_out("other keys than those of roles, listeners, directories and the quorum");
    };
    let refused_lines: BTreeSet<usize> = into.found.iter().map(|found| found.line).collect();
    let given = Given::read(file, config, surroundings, into);
    for verdict in verdicts(&given, definitions) {
        let line = file.lines.of(&verdict.key);
        if !refused_lines.contains(&line) {
            into.add(verdict.refusal().in_line(line));
        }
    }
    ignored::review(file, definitions, into);
}

/// Returns a note for each value that a format does not need, but that Kafka refuses.
pub(super) fn notes(file: &ServerProperties<'_>, config: &NodeConfig) -> Vec<RefusedLine> {
    let Some(definitions) = Definitions::of(file.dialect.release) else {
        return Vec::new();
    };
    let given = Given::read(
        file,
        Some(config),
        &Surroundings::default(),
        &mut Findings::default(),
    );
    let verdicts = verdicts(&given, definitions).into_iter();
    verdicts
        .map(|verdict| verdict.note().in_line(file.lines.of(&verdict.key)))
        .collect()
}

/// The refusal of a key by one release or more.
#[derive(Debug)]
struct Verdict {
    key: String,
    /// The message of the latest of these releases.
    text: String,
    releases: Vec<&'static str>,
    /// True if the node's own Kafka is known to be among them.
    is_certain: bool,
}

impl Verdict {
    fn refusal(&self) -> Refusal {
        if self.is_certain {
            return Refusal::new(Code::ServerProperties, Shown(&self.text));
        }
        self.note()
    }

    fn note(&self) -> Refusal {
        let text = Shown(&self.text);
        let text = if self.is_certain {
            format!("Kafka refuses this value, so the node will not start: {text}")
        } else {
            format!(
                "Apache Kafka {} would refuse this value: {text}",
                joined(&self.releases)
            )
        };
        Refusal::new(Code::ValueRefused, text)
    }
}

/// Judges the keys. If the release is not known, or a vendor may have changed it, only what every
/// release refuses is certain.
fn verdicts(given: &Given<'_>, own: Definitions) -> Vec<Verdict> {
    let dialect = given.file.dialect;
    let releases: Vec<Definitions> = if dialect.is_known && !dialect.is_of_vendor {
        [own].into()
    } else {
        Definitions::of_all_releases().collect()
    };
    let mut verdicts = BTreeMap::<String, Verdict>::new();
    for definitions in &releases {
        for Fault { key, text } in faults(given, *definitions) {
            let verdict = verdicts.entry(key.clone()).or_insert(Verdict {
                key,
                text: String::new(),
                releases: Vec::new(),
                is_certain: false,
            });
            verdict.text = text;
            verdict.releases.push(definitions.release().name());
            verdict.is_certain = verdict.releases.len() == releases.len();
        }
    }
    let concerns_node =
        |verdict: &Verdict| !dialect.is_known || verdict.releases.contains(&own.release().name());
    verdicts.into_values().filter(concerns_node).collect()
}

/// Returns what one release refuses: at most one fault for each key.
fn faults(given: &Given<'_>, definitions: Definitions) -> Vec<Fault> {
    let mut rules = Rules::new(given, definitions);
    rules.check_each_value();
    coordinators::check(&mut rules);
    broker::check(&mut rules);
    start::check(&mut rules);
    rules.into_faults()
}
