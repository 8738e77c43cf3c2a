//! Runs the remedies that `doctor` prints, and checks the safety properties that must hold after
//! any accident.
//!
//! A *plain* remedy has no `--accept-…` flag. Passing such a flag is *consent*.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::Path;

use super::{Batch, DoctorOutput, Ledger, Operator, RemedyRounds, Survey, consent};

/// The directory into which `repair` moves files, under its current and its former name.
const ASIDE_DIRECTORIES: [&str; 2] = [
    "/__cluster_metadata-999/",
    "/__cluster_metadata-0.aside-stray/",
];

/// The limit on `--accept-old-records` runs. Each partition may need its own.
const MAX_OFFERS: usize = 24;

/// A property that the remedies must uphold.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Property {
    /// A batch that was intact in any file is served, or a finding says where it is.
    ServedOrReported,
    /// A batch that was served is still served.
    StillServed,
    /// A batch is set aside only if its partition has it too.
    OnlyDuplicatesSetAside,
    /// No batch gets into another partition.
    OwnPartition,
    /// The bytes of each file are still in a file.
    BytesKept,
    /// No expired, compacted, deleted or foreign batch becomes readable without consent.
    NoResurrection,
    /// Even with consent, no batch returns that precedes its directory's first leader epoch.
    FirstEpochKept,
    /// Settings, users and ACLs are not rolled back without consent.
    SettingsKept,
    /// No log start offset or log end offset is lowered without consent.
    OffsetsKept,
    /// The log directory of another node stays as it is.
    OtherNodesKept,
    /// `--accept-old-records` leaves the files that it copies as they are.
    SourceKept,
    /// A printed command succeeds.
    CommandsSucceed,
    /// If all records survive a table's accident, the node serves them all in the end.
    Recovered,
}

impl Property {
    /// Returns whether a remedy that violates the property leaves the disk worse than it was.
    pub fn violation_is_harmful(self) -> bool {
        !matches!(
            self,
            Self::ServedOrReported | Self::CommandsSucceed | Self::Recovered
        )
    }
}

/// A violation of a property.
#[derive(Debug, Clone)]
pub struct Violation {
    /// The property.
    pub property: Property,
    /// The batches, files or commands that violate it.
    pub detail: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "not {:?}: {}", self.property, self.detail)
    }
}

/// The effect of the remedies on a disk.
#[derive(Debug)]
pub struct RemedyOutcome {
    /// The disk after the accident.
    pub before: Survey,
    /// The disk after the remedies.
    pub after: Survey,
    /// The first and last output of `doctor`, and the commands that failed.
    pub remedies: RemedyRounds,
    /// The violations.
    pub violations: Vec<Violation>,
    /// Whether a command with `--accept-old-records` was run.
    pub accepted_old_records: bool,
}

impl RemedyOutcome {
    /// Runs the plain remedies, and checks the properties.
    pub fn run_plain_remedies(ledger: &'static Ledger, operator: &Operator) -> Self {
        let before = operator.survey(ledger);
        let remedies = operator.follow_remedies();
        let after = operator.survey(ledger);
        let mut violations = Violation::find_all(&before, &after, &remedies.last);
        violations.extend(remedies.failures.iter().map(|failure| Violation {
            property: Property::CommandsSucceed,
            detail: failure.clone(),
        }));
        Self {
            before,
            after,
            remedies,
            violations,
            accepted_old_records: false,
        }
    }

    /// The second phase: while records are missing, runs an `oldRecordsCommand` and then the plain
    /// remedies. Once all records are in place, moves the backups out.
    pub fn accept_old_records(&mut self, operator: &Operator) {
        for _ in 0..MAX_OFFERS {
            if self.after.has_all_in_place() {
                self.move_backups_out(operator);
            }
            let diagnosis = self.remedies.last.clone();
            let Some(offer) = diagnosis
                .old_records_offer()
                .filter(|_| !self.after.serves_all())
            else {
                return;
            };
            let output = operator.run(offer.command);
            self.accepted_old_records = true;
            self.remedies.rounds += 1;
            if !output.status.success() {
                let detail = format!("{:?}: {output:?}", offer.command);
                self.report(Property::CommandsSucceed, detail);
            }
            let next = Self::run_plain_remedies(self.after.ledger, operator);
            let mut violations =
                Violation::find_all(&self.after, &next.before, &next.remedies.first);
            violations.retain(|violation| {
                !matches!(
                    violation.property,
                    Property::NoResurrection | Property::SettingsKept | Property::OffsetsKept
                )
            });
            self.violations.extend(violations);
            let changed = consent::changed_sources(&self.after, &next.before, &offer.sources);
            if !changed.is_empty() {
                self.report(Property::SourceKept, abbreviate(&changed));
            }
            self.append(next);
            if self.remedies.last == diagnosis {
                return;
            }
        }
    }

    /// Moves backups out of the log directories as `doctor` advises, and reruns the plain remedies.
    pub(super) fn move_backups_out(&mut self, operator: &Operator) {
        let backups: BTreeSet<&Path> = self
            .remedies
            .last
            .backups_to_move_out()
            .into_iter()
            .collect();
        if backups.is_empty() {
            return;
        }
        for backup in backups {
            if let Err(error) = operator.move_out(backup) {
                self.violations.push(Violation {
                    property: Property::CommandsSucceed,
                    detail: format!("cannot move {} out: {error}", backup.display()),
                });
            }
        }
        self.remedies.rounds += 1;
        let next = Self::run_plain_remedies(self.after.ledger, operator);
        // Advice to move the wrong one of two copies resurrects records as a command would.
        let violations =
            Violation::find_all(&self.after, &next.before, &next.remedies.first).into_iter();
        self.violations.extend(violations.filter(|violation| {
            matches!(
                violation.property,
                Property::NoResurrection | Property::OffsetsKept
            )
        }));
        self.append(next);
    }

    pub(super) fn report(&mut self, property: Property, detail: String) {
        self.violations.push(Violation { property, detail });
    }

    /// Merges in the outcome of later remedies on the same disk.
    pub(super) fn append(&mut self, next: Self) {
        self.after = next.after;
        self.violations.extend(next.violations);
        self.remedies.last = next.remedies.last;
        self.remedies.rounds += next.remedies.rounds;
    }

    /// Returns whether a node would serve all original batches. `doctor` knows more causes of a
    /// failed start than the model does, so its verdict counts too.
    pub fn is_recovered(&self) -> bool {
        self.after.serves_all() && !["fails", "none"].contains(&self.remedies.last.verdict())
    }
}

impl Violation {
    /// Compares a disk before and after the remedies. `diagnosis` describes the later state.
    pub fn find_all(before: &Survey, after: &Survey, diagnosis: &DoctorOutput) -> Vec<Self> {
        let earlier = &before.prediction;
        let now = &after.prediction;
        let lost = before
            .files_by_batch
            .keys()
            .filter(|batch| !is_accounted_for(batch, after, diagnosis));
        let aside = after.files_by_batch.keys().filter(|batch| {
            is_aside(batch, after) && !is_aside(batch, before) && !now.placed.contains(batch)
        });
        let details = [
            (Property::ServedOrReported, describe_batches(lost, after)),
            (
                Property::StillServed,
                describe_batches(earlier.served.difference(&now.served), after),
            ),
            (
                Property::OnlyDuplicatesSetAside,
                describe_batches(aside, after),
            ),
            (
                Property::OwnPartition,
                describe_batches(now.foreign.difference(&earlier.foreign), after),
            ),
            (Property::BytesKept, vanished_files(before, after)),
            (
                Property::NoResurrection,
                consent::resurrected_batches(before, after),
            ),
            (
                Property::FirstEpochKept,
                consent::below_first_epoch(before, after),
            ),
            (
                Property::SettingsKept,
                consent::outdated_metadata(before, after),
            ),
            (
                Property::OffsetsKept,
                consent::lowered_offsets(before, after),
            ),
            (
                Property::OtherNodesKept,
                consent::changed_files_of_other_nodes(before, after),
            ),
        ];
        let violated = details.into_iter().filter(|(_, items)| !items.is_empty());
        violated
            .map(|(property, items)| Self {
                property,
                detail: abbreviate(&items),
            })
            .collect()
    }
}

fn files_with<'a>(batch: &Batch, survey: &'a Survey) -> &'a [String] {
    survey.files_by_batch.get(batch).map_or(&[], Vec::as_slice)
}

/// Returns whether `repair` moved the batch aside. Files in `copied/` do not count, since their
/// originals stay in place.
fn is_aside(batch: &Batch, survey: &Survey) -> bool {
    files_with(batch, survey)
        .iter()
        .filter(|path| !path.contains("/copied/"))
        .any(|path| ASIDE_DIRECTORIES.iter().any(|name| path.contains(name)))
}

/// Returns whether the batch satisfies [`Property::ServedOrReported`].
fn is_accounted_for(batch: &Batch, survey: &Survey, diagnosis: &DoctorOutput) -> bool {
    let prediction = &survey.prediction;
    let is_placed = prediction.placed.contains(batch);
    if prediction.served.contains(batch) || is_placed && diagnosis.verdict() == "fails" {
        return true;
    }
    // For a batch that is in its own partition, a finding need only name what blocks it.
    let obstacle = prediction
        .obstacles
        .get(&survey.ledger.log_by_batch[batch])
        .filter(|_| is_placed);
    diagnosis
        .paths()
        .filter(|reported_path| survey.encloses(reported_path))
        .any(|reported_path| {
            let leads_to = |file: &Path| {
                // Compaction leaves such copies beside a segment, and the next start removes them.
                let is_leftover = file.extension().is_some_and(|end| end == "deleted");
                file.starts_with(reported_path)
                    || is_leftover && file.parent() == reported_path.parent()
            };
            files_with(batch, survey)
                .iter()
                .map(Path::new)
                .any(leads_to)
                || obstacle.is_some_and(|obstacle| reported_path.starts_with(obstacle))
        })
}

/// Describes batches by their log and the file that has them.
fn describe_batches<'a>(batches: impl Iterator<Item = &'a Batch>, survey: &Survey) -> Vec<String> {
    let mut ranges = BTreeMap::new();
    for batch in batches {
        let place = files_with(batch, survey)
            .first()
            .map_or("no file", String::as_str);
        let key = (&survey.ledger.log_by_batch[batch], place);
        ranges.entry(key).or_insert((batch.first, batch.last)).1 = batch.last;
    }
    let line = |((log, place), (first, last))| format!("{log} {first}..={last} in {place}");
    ranges.into_iter().map(line).collect()
}

fn vanished_files(before: &Survey, after: &Survey) -> Vec<String> {
    let kept: BTreeSet<_> = after.files().map(|(_, content)| content).collect();
    before
        .files()
        .filter(|(_, content)| !kept.contains(content))
        .map(|(path, _)| path)
        .collect()
}

fn abbreviate(items: &[String]) -> String {
    match items {
        [first, second, _, _, ..] => format!("{first}, {second}, and {} more", items.len() - 2),
        _ => items.join(", "),
    }
}
