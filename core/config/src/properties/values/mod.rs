//! Validates all values of a node, individually and against each other. Roles, listeners,
//! directories and the quorum are validated by [`NodeConfig`] instead.

pub(crate) mod broker;
pub(crate) mod coordinators;
mod explicit;
pub(crate) mod ignored;
pub(crate) mod startup;
#[cfg(test)]
mod tests;
pub(crate) mod validator;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::features::KafkaRelease;

use super::dialect::{Dialect, OLDEST_ASSUMED_RELEASE, refusing_since};
use super::findings::NodeFindings;
use super::node::NodeConfig;
use super::node_environment::NodeEnvironment;
use super::partial::NodeView;
use super::server_properties::ServerProperties;
use crate::definitions::Definitions;
use crate::rule::StaticText;
use explicit::ExplicitSettings;
use validator::{KeyError, Validator};

declare_rules! {
    fn refused_at_start(fault: &Diagnostic) {
        name: "values/refused-at-start",
        code: ValueRefused,
        format: Warn,
        check: Strict,
        doctor: Note,
        message: "Kafka refuses this value, so the node will not start: {fault}",
        advice: "Correct the value before you start the node.",
    }

    fn refused_later(release: StaticText, fault: &Diagnostic) {
        name: "values/refused-later",
        code: NotChecked,
        check: Note,
        message: "not checked: whether this older Kafka version accepts the value. Kafka \
                  {release} does not: {fault}",
        advice: "Choose a value that the later version accepts too.",
    }
}

/// Applies the rules. A line that already has a finding gets no second error.
pub(crate) fn review(
    file: &ServerProperties<'_>,
    node: Option<NodeView<'_>>,
    node_environment: &NodeEnvironment,
    findings: &mut NodeFindings,
) {
    let target = file.dialect.definitions();
    let Some(definitions) = target.or_else(|| Definitions::of_all_releases().next()) else {
        return;
    };
    let refused_lines = findings
        .reported
        .iter()
        .map(|finding| finding.place().without_key());
    let refused_lines: BTreeSet<Place> = refused_lines.collect();
    let settings = ExplicitSettings::read(file, node, node_environment, findings);
    if target.is_none() {
        // This version predates the key definitions. It may accept what the oldest defined version
        // refuses, so such values are reported as not checked.
        for KeyError { key, problem } in validate(&settings, definitions) {
            if !refused_lines.contains(&file.places.for_key(&key).without_key()) {
                let release = StaticText(definitions.release().name());
                findings.add(file.finding(&key, refused_later(release, &problem)));
            }
        }
        return;
    }
    for refusal in find_refusals(&settings, definitions) {
        if !refused_lines.contains(&file.places.for_key(&refusal.key).without_key()) {
            let mut finding = file.finding(&refusal.key, refusal.error_or_note(file.dialect));
            if let Some(release) = refusal.refused_since().filter(|_| !file.dialect.is_known) {
                let error = file.finding(&refusal.key, refusal.problem);
                finding = finding.with_error_since(release, error);
            }
            findings.add(finding);
        }
    }
    ignored::review(file, definitions, findings);
}

/// Returns a note for each value that a format does not need, but that Kafka refuses.
pub(crate) fn notes(file: &ServerProperties<'_>, config: &NodeConfig) -> Vec<Diagnostic> {
    let Some(definitions) = file.dialect.definitions() else {
        return Vec::new();
    };
    let settings = ExplicitSettings::read(
        file,
        Some(config.view()),
        &NodeEnvironment::default(),
        &mut NodeFindings::default(),
    );
    let refusals = find_refusals(&settings, definitions).into_iter();
    refusals
        .map(|refusal| file.finding(&refusal.key, refusal.note(file.dialect)))
        .collect()
}

/// The refusal of a key by one release or more.
#[derive(Debug)]
struct KeyRefusal {
    key: String,
    /// The error of the latest version in `releases`.
    problem: Diagnostic,
    releases: Vec<KafkaRelease>,
    /// True if every version that the node may run refuses the key.
    is_certain: bool,
}

impl KeyRefusal {
    fn error_or_note(&self, dialect: Dialect) -> Diagnostic {
        if self.is_certain {
            return self.problem.clone();
        }
        dialect.uncertain_refusal(&self.releases, &self.problem)
    }

    /// Returns the release from which on all refuse the key, if an earlier one accepts it.
    fn refused_since(&self) -> Option<KafkaRelease> {
        refusing_since(&self.releases).filter(|_| !self.is_certain)
    }

    fn note(&self, dialect: Dialect) -> Diagnostic {
        if self.is_certain {
            return self.problem.restated(refused_at_start);
        }
        dialect.uncertain_refusal(&self.releases, &self.problem)
    }
}

/// Validates the keys against each version that the node may run. For an unknown version or a
/// vendor's build, a refusal is certain only if all candidate versions agree.
fn find_refusals(settings: &ExplicitSettings<'_>, target: Definitions) -> Vec<KeyRefusal> {
    let dialect = settings.file.dialect;
    let releases: Vec<Definitions> = if dialect.is_apache_build() {
        [target].into()
    } else {
        let is_candidate = |other: &Definitions| {
            let other = other.release();
            other.numbers() >= OLDEST_ASSUMED_RELEASE || other >= target.release()
        };
        let candidates = Definitions::of_all_releases().filter(is_candidate);
        candidates.map(|release| release.with_patch(None)).collect()
    };
    let mut refusals = BTreeMap::<String, KeyRefusal>::new();
    for definitions in &releases {
        for KeyError { key, problem } in validate(settings, *definitions) {
            let refusal = refusals.entry(key.clone()).or_insert(KeyRefusal {
                key,
                problem: problem.clone(),
                releases: Vec::new(),
                is_certain: false,
            });
            refusal.problem = problem;
            refusal.releases.push(definitions.release());
            refusal.is_certain = refusal.releases.len() == releases.len();
        }
    }
    let concerns_node =
        |refusal: &KeyRefusal| !dialect.is_known || refusal.releases.contains(&target.release());
    refusals.into_values().filter(concerns_node).collect()
}

/// Validates the keys against one version. Returns at most one error per key.
fn validate(settings: &ExplicitSettings<'_>, definitions: Definitions) -> Vec<KeyError> {
    let mut validator = Validator::new(settings, definitions);
    validator.check_each_value();
    coordinators::check(&mut validator);
    broker::check(&mut validator);
    startup::check(&mut validator);
    validator.into_errors()
}
