//! Walks through a node in the order of its start. It reads one partition at a time, and hands the
//! facts to the rules.

use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Finding;

use crate::node::search::Search;
use crate::node::{OpenNode, PartitionFacts, SegmentReader};
use crate::startup::kafka::Judge;
use crate::startup::misplaced_records::{self, Guarded, SearchRoots};
use crate::startup::{PartitionDirectory, Reach, Start, Tell, krabka};

/// Returns the findings in the order in which the node meets their causes.
pub(super) fn kafka(
    start: &Start<'_>,
    accepted: &[Code],
    open: &OpenNode<'_>,
    reader: &mut SegmentReader<'_>,
    search: &Search<'_>,
) -> Vec<Guarded> {
    let (mut later, mut leads) = (Vec::new(), SearchRoots::default());
    let tell = &mut |finding| later.push(finding);
    let purpose = Purpose::Repair {
        search,
        leads: &mut leads,
    };
    let mut findings = partitions(start, accepted, open, reader, tell, purpose);
    findings.append(&mut later);
    misplaced_records::check(start, search, leads, findings)
}

/// What a walk gathers besides the findings.
pub(crate) enum Purpose<'a> {
    /// The entries in which records may be out of place.
    Repair {
        search: &'a Search<'a>,
        leads: &'a mut SearchRoots,
    },
    /// The ends of the logs.
    Compare(Collect<'a>),
}

/// The receiver of each partition that was read, with its end unless some of it is hidden.
pub(crate) type Collect<'a> =
    &'a mut dyn FnMut(PartitionDirectory<'_>, &PartitionFacts, Option<Reach>);

/// Judges a node of Kafka, and returns the findings on its `meta.properties`, which come first. If
/// the ends are collected, it reads every batch at which Kafka's recovery could cut a log.
pub(crate) fn partitions(
    start: &Start<'_>,
    accepted: &[Code],
    open: &OpenNode<'_>,
    reader: &mut SegmentReader<'_>,
    tell: Tell<'_>,
    mut purpose: Purpose<'_>,
) -> Vec<Finding> {
    let search = match purpose {
        Purpose::Repair { search, .. } => Some(search),
        Purpose::Compare(_) => None,
    };
    let mut judge = Judge::begin(start, accepted, search, tell);
    for on in judge.disks() {
        judge.disk(on, tell);
        for (name, parsed) in on.disk.directories() {
            let Some(parsed) = parsed else {
                judge.foreign(on, name, tell);
                continue;
            };
            let directory = PartitionDirectory { on, name, parsed };
            reader.recovery_point = None;
            if matches!(purpose, Purpose::Compare(_)) && !on.disk.is_clean {
                reader.recovery_point = Some(judge.recovery_point(directory));
            }
            let facts = open.partition(on.number, name, reader, &|files| {
                judge.gaps_from(directory, files)
            });
            let reach = judge.partition(directory, &facts, tell);
            match &mut purpose {
                Purpose::Repair { leads, .. } => leads.add(start, directory, &facts),
                Purpose::Compare(collect) => collect(directory, &facts, reach),
            }
        }
    }
    judge.end(tell);
    judge.markers()
}

pub(super) fn krabka(
    start: &Start<'_>,
    open: &OpenNode<'_>,
    reader: &mut SegmentReader<'_>,
) -> Vec<Guarded> {
    let mut findings = krabka::judge(start);
    for on in start.listed() {
        for name in krabka::served(on) {
            let facts = open.partition(on.number, name, reader, &|_| None);
            findings.extend(krabka::partition(on, name, &facts));
        }
    }
    findings.into_iter().map(Guarded::without_actions).collect()
}
