//! The flags with which `repair` judges a node as `doctor` has. What the disks show anyway is left
//! out, so that the line stays short.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use krabka_format_formatter::features::KafkaVersion;
use krabka_format_formatter::layout::{BOOTSTRAP_CHECKPOINT, Layout, OLD_ASIDE};
use krabka_format_formatter::log_directories::Outer;

use super::group::Group;
use super::{Question, assume, nesting};
use crate::node::NodeOnDisk;
use crate::remedy::{Flag, Offer, RepairLine, Work};
use crate::startup::{Given, Roles, Start};

/// What was given to `doctor`, and differs from what it would have inferred.
pub(super) struct Needed<'a> {
    question: &'a Question,
    given: Given<'a>,
    broker: Option<Layout>,
    /// True if the release decides whether a folder is renamed.
    has_old_aside: bool,
}

impl<'a> Needed<'a> {
    /// `inferred` is the broker that the files show.
    pub(super) fn of(question: &'a Question, node: &NodeOnDisk, inferred: Layout) -> Self {
        let mut given = assume::given(question);
        let assumed = Start::assume(node, given);
        let mut leave_out = |forget: fn(&mut Given<'a>)| {
            let mut fewer = given;
            forget(&mut fewer);
            if Start::assume(node, fewer).assumes_the_same(&assumed) {
                given = fewer;
            }
        };
        leave_out(|given| given.voters = &[]);
        leave_out(|given| given.node_id = None);
        // Which directories may be nested is decided before anything is inferred.
        let outer = nesting(question).outer;
        if outer != Outer::All {
            leave_out(|given| given.roles = None);
        }
        if outer != Outer::Metadata || question.paths.len() == 1 {
            leave_out(|given| given.metadata_holds_partitions = None);
        }
        // If the directories differ, only a given id says which is right.
        let mut stored = node.facts.formatted().peekable();
        if stored.peek().is_some()
            && stored.all(|(_, marker)| Some(marker.cluster_id_text()) == given.cluster_id)
        {
            given.cluster_id = None;
        }
        Self {
            question,
            given,
            has_old_aside: assumed.listed().any(|on| on.disk.listing.has(OLD_ASIDE)),
            broker: question.broker.filter(|named| *named != inferred),
        }
    }

    /// Returns the line for one repair. `accepted` has the value of `--ignore`.
    pub(super) fn line(&self, offer: &Offer, accepted: &[String]) -> Option<String> {
        let work = &offer.work;
        let paths = self.question.paths.as_slice();
        let first = paths.first().map(String::as_str);
        let (metadata_directory, directories) = match self.given.metadata_holds_partitions {
            None => (None, paths),
            Some(true) => (first, paths),
            Some(false) => (first, paths.get(1..)?),
        };
        let line = RepairLine {
            program: self.question.program.as_deref().unwrap_or("krabka-format"),
            id: offer.id,
            consent: offer.consent,
            flags: &self.flags(work, accepted),
            needs_mount: work.needs_mount,
            metadata_directory,
            directories,
        };
        line.render()
    }

    fn flags(&self, work: &Work, accepted: &[String]) -> Vec<Flag> {
        let (given, mut flags) = (self.given, Vec::new());
        if self.question.is_deep {
            flags.push(Flag {
                long: "deep",
                short: 'd',
                value: None,
            });
        }
        let mut add = |long, short, value: Option<String>| {
            if value.is_some() {
                flags.push(Flag { long, short, value });
            }
        };
        add("broker", 'b', self.broker.map(broker_name));
        // No other file is moved for the sake of a release.
        if self.has_old_aside
            || work
                .entry_paths()
                .any(|entry_path| entry_path.name() == BOOTSTRAP_CHECKPOINT)
        {
            add("kafka-version", 'k', given.kafka.map(KafkaVersion::name));
        }
        add("roles", 'r', given.roles.and_then(role_names));
        add("node-id", 'n', given.node_id.map(|id| id.to_string()));
        add("cluster-id", 't', given.cluster_id.map(String::from));
        add("voters", 'v', listed(given.voters));
        add("ignore", 'i', listed(accepted));
        flags
    }
}

/// Lists the codes of `--ignore` that the answer has. Behind their findings, others have shown.
pub(super) fn accepted(question: &Question, groups: &[Group]) -> Vec<String> {
    let codes = question.ignored.iter();
    let found = codes.filter(|code| groups.iter().any(|group| group.entry.code == **code));
    found.map(|code| code.name().into()).collect()
}

fn broker_name(broker: Layout) -> String {
    match broker {
        Layout::Kafka => "kafka".into(),
        Layout::Krabka => "krabka".into(),
    }
}

fn role_names(roles: Roles) -> Option<String> {
    match (roles.is_broker, roles.is_controller) {
        (true, true) => Some("broker,controller".into()),
        (true, false) => Some("broker".into()),
        (false, true) => Some("controller".into()),
        (false, false) => None,
    }
}

fn listed(items: &[impl ToString]) -> Option<String> {
    let texts: Vec<String> = items.iter().map(ToString::to_string).collect();
    (!texts.is_empty()).then(|| texts.join(","))
}
