//! How the findings about a node's configuration enter the answer.

use alloc::string::String;
use alloc::vec::Vec;

use super::answer::{Effect, Entry};
use crate::Code;
use crate::format::Remark;
use crate::node::LoadedLog;
use crate::problems::Problem;
use crate::records::MetadataRecord;
use crate::rules::start::{ConfiguredQuorum, Start};

/// What the rules of `check` say about the node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Configuration {
    /// The faults and the notes. Each message begins with its place.
    pub(crate) found: Vec<Remark>,
    pub(crate) not_checked: Vec<String>,
    pub(crate) quorum: ConfiguredQuorum,
    /// The problem that the node's Kafka is named, but is none of the known releases.
    pub(crate) unknown_release: Option<Problem>,
}

impl Configuration {
    /// Returns an entry for each finding. There is no `start` if the disks could not be opened.
    pub(super) fn entries(&self, start: Option<&Start<'_>>) -> Vec<Entry> {
        let entry = |Remark { code, message }: &Remark| {
            let (code, effect) = match start {
                Some(start) if *code == Code::NodeLockedOut => locked_out(start),
                // The other voters may reach this one through a forwarded port.
                Some(start) if *code == Code::ListenerMismatch && start.voters.len() > 1 => {
                    (*code, Effect::Unknown)
                }
                _ if code.is_note() => (*code, Effect::Note),
                _ => (*code, Effect::Fails),
            };
            Entry::of_configuration(code, effect, message.clone())
        };
        // The configuration of one node cannot show the other brokers, but its log does.
        let image = start.and_then(Start::image);
        let has_other_brokers = image.is_some_and(|image| image.metadata.brokers.len() > 1);
        let holds = |found: &&Remark| found.code != Code::TooFewBrokers || !has_other_brokers;
        let mut entries: Vec<Entry> = self.found.iter().filter(holds).map(entry).collect();
        if let Some(problem) = &self.unknown_release {
            let (code, message) = (problem.code(), problem.text().into());
            entries.push(Entry::of_configuration(code, Effect::Unknown, message));
        }
        entries
    }
}

/// `check` judges the first start of a cluster. Later, an access control entry may let a node in that
/// is no super user, and other voters may have a leader already.
fn locked_out(start: &Start<'_>) -> (Code, Effect) {
    let has_run = start.log.is_some_and(LoadedLog::has_had_records);
    let has_entries = if has_run {
        (start.image()).is_some_and(|image| !image.metadata.access_control.is_empty())
    } else {
        let seeded = start
            .node
            .directories
            .first()
            .and_then(|first| first.bootstrap.records().ok());
        let mut seeded = seeded.into_iter().flatten();
        seeded.any(|record| matches!(record, MetadataRecord::AccessControlEntry(_)))
    };
    if start.voters.len() > 1 && has_run {
        (Code::NodeLockedOut, Effect::Unknown)
    } else if start.voters.len() <= 1 && has_entries {
        (Code::SuperUserMissing, Effect::Note)
    } else {
        (Code::NodeLockedOut, Effect::Fails)
    }
}
