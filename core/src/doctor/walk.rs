//! Walks through a node in the order of its start. It reads one partition at a time, and hands the
//! facts to the rules.

use super::collect::Collector;
use crate::Code;
use crate::node::{OpenNode, SegmentReader};
use crate::rules::start::kafka::Judge;
use crate::rules::start::{PartitionDirectory, Start, krabka};

pub(super) fn kafka(
    start: &Start<'_>,
    accepted: &[Code],
    open: &OpenNode<'_>,
    reader: &mut SegmentReader<'_>,
    found: &mut Collector,
) {
    let tell = &mut |finding| found.add(&finding);
    let mut judge = Judge::begin(start, accepted, tell);
    for on in judge.disks() {
        judge.disk(on, tell);
        for (name, parsed) in on.disk.directories() {
            let Some(parsed) = parsed else {
                judge.foreign(on, name, tell);
                continue;
            };
            let directory = PartitionDirectory { on, name, parsed };
            let facts = open.partition(on.number, name, reader, &|files| {
                judge.gaps_from(directory, files)
            });
            judge.partition(directory, &facts, tell);
        }
    }
    judge.end(tell);
    found.put_first(&judge.markers());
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
