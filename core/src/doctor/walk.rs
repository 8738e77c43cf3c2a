//! Walks through a node in the order of its start. It reads one partition at a time, and hands the
//! facts to the rules.

use alloc::vec::Vec;

use super::collect::Collector;
use crate::Code;
use crate::node::{OpenNode, PartitionFacts, SegmentReader};
use crate::rules::Finding;
use crate::rules::start::kafka::Judge;
use crate::rules::start::{PartitionDirectory, Reach, Start, Tell, krabka};

pub(super) fn kafka(
    start: &Start<'_>,
    accepted: &[Code],
    open: &OpenNode<'_>,
    reader: &mut SegmentReader<'_>,
    found: &mut Collector,
) {
    let tell = &mut |finding| found.add(&finding);
    let markers = partitions(start, accepted, open, reader, tell, None);
    found.put_first(&markers);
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
    mut collect: Option<Collect<'_>>,
) -> Vec<Finding> {
    let mut judge = Judge::begin(start, accepted, tell);
    for on in judge.disks() {
        judge.disk(on, tell);
        for (name, parsed) in on.disk.directories() {
            let Some(parsed) = parsed else {
                judge.foreign(on, name, tell);
                continue;
            };
            let directory = PartitionDirectory { on, name, parsed };
            reader.recovery_point = None;
            if collect.is_some() && !on.disk.is_clean {
                reader.recovery_point = Some(judge.recovery_point(directory));
            }
            let facts = open.partition(on.number, name, reader, &|files| {
                judge.gaps_from(directory, files)
            });
            let reach = judge.partition(directory, &facts, tell);
            if let Some(collect) = &mut collect {
                collect(directory, &facts, reach);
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
    found: &mut Collector,
) {
    found.add_all(&krabka::judge(start));
    for on in start.listed() {
        for name in krabka::served(on) {
            let facts = open.partition(on.number, name, reader, &|_| None);
            found.add_all(&krabka::partition(on, name, &facts));
        }
    }
}
