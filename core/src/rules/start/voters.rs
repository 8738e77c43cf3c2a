//! The configured voters of a static quorum against those that the node last ran with.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::Start;
use crate::Code;
use crate::node::{QuorumState, RaftLog};
use crate::rules::Consequence::Note;
use crate::rules::Finding;

/// Warns of a changed `controller.quorum.voters`, which Kafka takes without a check (`QuorumState`).
///
/// This is a note: a gate that kept this node down would leave the election to the new voters.
pub(super) fn judge(start: &Start<'_>, log: &RaftLog) -> Option<Finding> {
    let state = log
        .quorum_state
        .as_ref()
        .and_then(|read| read.as_ref().ok());
    let elected = state.map(QuorumState::voters).unwrap_or_default();
    let stored = if elected.is_empty() {
        &log.records.electors
    } else {
        &elected
    };
    let stored: BTreeSet<i32> = stored.iter().copied().collect();
    let configured: BTreeSet<i32> = start.voters.iter().copied().collect();
    let is_dynamic = start.image().is_none_or(|image| !image.voters.is_empty());
    if is_dynamic || stored.is_empty() || stored == configured {
        return None;
    }
    let text = format!(
        "the configuration has the voters {}, but this node last ran with {}. Voters without this \
         log can elect a leader among themselves. They then found another cluster, and the topics of \
         this one are lost",
        listed(&configured),
        listed(&stored),
    );
    let remedy = "If the change is a mistake, undo it. Never let a majority of the configured \
                  voters run without this log.";
    Some(
        Note.of(Code::VotersChanged, text)
            .file(&log.path)
            .remedy(remedy),
    )
}

fn listed(ids: &BTreeSet<i32>) -> String {
    let ids: Vec<String> = ids.iter().map(i32::to_string).collect();
    ids.join(",")
}
