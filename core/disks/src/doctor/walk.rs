//! Runs the startup checks over a node, in the order in which the broker loads its directories.
//! Partitions are read and checked one at a time.

use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::layout::METADATA_PARTITION;

use crate::node::search::Search;
use crate::node::{OpenNode, PartitionFacts, SegmentReader};
use crate::startup::kafka::KafkaChecker;
use crate::startup::krabka::inventory::Inventory;
use crate::startup::misplaced_records::{self, Guarded, SearchRoots};
use crate::startup::{EmitFinding, LoadedReplica, PartitionDirectory, Startup, krabka};

/// Checks an Apache Kafka node, including the search for misplaced records. Returns the findings in
/// the order in which the node would run into them.
pub(super) fn check_kafka(
    start: &Startup<'_>,
    ignored: &[Code],
    open: &OpenNode<'_>,
    reader: &mut SegmentReader<'_>,
    search: &Search<'_>,
) -> Vec<Guarded> {
    let mut other_findings = Vec::new();
    let mut search_roots = SearchRoots::default();
    let emit = &mut |finding| other_findings.push(finding);
    let purpose = Purpose::Repair {
        search,
        search_roots: &mut search_roots,
    };
    let mut findings = check_partitions(start, ignored, open, reader, emit, purpose);
    findings.append(&mut other_findings);
    misplaced_records::check(start, search, search_roots, findings)
}

/// The purpose of a walk, which decides what it collects besides the findings.
pub(crate) enum Purpose<'a> {
    /// Collects the entries that may hold misplaced records.
    Repair {
        search: &'a Search<'a>,
        search_roots: &'a mut SearchRoots,
    },
    /// Collects the end of each partition's log, for a comparison with other nodes.
    Compare(PartitionVisitor<'a>),
}

/// Receives each partition that was read, with its end unless part of it was unreadable.
pub(crate) type PartitionVisitor<'a> =
    &'a mut dyn FnMut(PartitionDirectory<'_>, &PartitionFacts, Option<LoadedReplica>);

/// Checks the directories and partitions of an Apache Kafka node.
///
/// Returns the findings about `meta.properties`, which must be listed first, and passes all others
/// to `emit`. It reads every batch that Kafka's log recovery would.
pub(crate) fn check_partitions(
    start: &Startup<'_>,
    ignored: &[Code],
    open: &OpenNode<'_>,
    reader: &mut SegmentReader<'_>,
    emit: EmitFinding<'_>,
    mut purpose: Purpose<'_>,
) -> Vec<Diagnostic> {
    let search = match purpose {
        Purpose::Repair { search, .. } => Some(search),
        Purpose::Compare(_) => None,
    };
    let mut checker = KafkaChecker::begin(start, ignored, search, emit);
    for log_directory in checker.log_dirs_to_scan() {
        checker.check_log_dir(log_directory, emit);
        for (name, parsed) in log_directory.disk.directories() {
            let Some(parsed) = parsed else {
                checker.check_foreign_directory(log_directory, name, emit);
                continue;
            };
            let directory = PartitionDirectory {
                log_dir: log_directory,
                name,
                parsed,
            };
            reader.recovery_point =
                (start.recovers(log_directory)).then(|| checker.recovery_point(directory));
            let facts = open.partition(log_directory.number, name, reader, &|files| {
                checker.gaps_from(directory, files)
            });
            let reach = checker.check_partition(directory, &facts, emit);
            match &mut purpose {
                Purpose::Repair { search_roots, .. } => search_roots.add(start, directory, &facts),
                Purpose::Compare(collect) => collect(directory, &facts, reach),
            }
        }
    }
    checker.finish(emit);
    checker.check_identity()
}

/// Checks a krabka node. Its findings have no repairs.
pub(super) fn check_krabka(
    start: &Startup<'_>,
    open: &OpenNode<'_>,
    reader: &mut SegmentReader<'_>,
) -> Vec<Guarded> {
    let mut findings = krabka::check(start);
    if start.log.is_some() {
        let facts = open.krabka_log(0, METADATA_PARTITION, reader);
        findings.extend(krabka::metadata_log::check_segments(start, &facts));
    }
    let emit = &mut |finding| findings.push(finding);
    check_krabka_partitions(start, open, reader, emit, &mut |_, _, _| ());
    findings.into_iter().map(Guarded::without_actions).collect()
}

/// Checks the disks and partitions of a krabka node, and passes each partition to `visit`.
pub(crate) fn check_krabka_partitions(
    start: &Startup<'_>,
    open: &OpenNode<'_>,
    reader: &mut SegmentReader<'_>,
    emit: EmitFinding<'_>,
    visit: PartitionVisitor<'_>,
) {
    let mut inventory = Inventory::default();
    for directory in krabka::partitions::served(start).filter(|_| start.is_broker) {
        let facts = open.krabka_log(directory.log_dir.number, directory.name, reader);
        let (findings, loaded) = krabka::partitions::check(start, directory, &facts);
        findings.into_iter().for_each(&mut *emit);
        inventory.add(start, directory, &facts);
        visit(directory, &facts, loaded);
    }
    krabka::check_disks(start, &inventory).for_each(emit);
}
