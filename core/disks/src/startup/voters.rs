//! Compares the configured voters of a static quorum with those that the node last ran with.

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Degraded, Unknown};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::Startup;
use crate::node::{LoadedLog, QuorumState};
use crate::remedy::peers::undo_voter_change;

declare_rules! {
    fn voters_changed(configured: &str, stored: &str) {
        code: VotersChanged,
        doctor: ByState,
        message: "the configuration has the voters {configured}, but this node last ran with \
                  {stored}. Voters without this log can elect a leader among themselves. They then \
                  start another cluster, and the topics of this one are lost",
        meaning: "`controller.quorum.voters` differs from the voters that the node last ran with.",
        advice: "Restore the previous `controller.quorum.voters`. Do not delete `quorum-state`.",
    }
}

/// Reports a changed `controller.quorum.voters`, which Kafka accepts without a check
/// (`QuorumState`).
pub(super) fn check(startup: &Startup<'_>, log: &LoadedLog) -> Option<Diagnostic> {
    let stored = last_voters(log);
    let configured: BTreeSet<i32> = startup.voters.iter().copied().collect();
    let is_dynamic = startup.image().is_none_or(|image| !image.voters.is_empty());
    if is_dynamic || stored.is_empty() || stored == configured {
        return None;
    }
    let problem = voters_changed(&comma_separated(&configured), &comma_separated(&stored));
    let newcomers = configured.difference(&stored).count();
    let consequence = if newcomers > configured.len() / 2 && !startup.is_observer() {
        Degraded
    } else {
        Unknown
    };
    Some(
        problem
            .about(&log.path)
            .with_effect(startup.unless_comparing_nodes(consequence))
            .with(undo_voter_change()),
    )
}

/// Returns the voters that the node last ran with.
pub(super) fn last_voters(log: &LoadedLog) -> BTreeSet<i32> {
    let elected = log.election().map_or_default(QuorumState::voters);
    let stored = if elected.is_empty() {
        log.history().last_election_voters()
    } else {
        &elected
    };
    stored.iter().copied().collect()
}

fn comma_separated(ids: &BTreeSet<i32>) -> String {
    let ids: Vec<String> = ids.iter().map(i32::to_string).collect();
    ids.join(",")
}
