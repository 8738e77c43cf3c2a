//! The properties that hold for the remedies of any accident.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::Path;

use super::{Answer, Batch, Followed, Ledger, Operator, Survey, consent};

/// The folder of things set aside, and its name in earlier releases.
const ASIDE: [&str; 2] = [
    "/__cluster_metadata-999/",
    "/__cluster_metadata-0.aside-stray/",
];

/// Each partition of a disk may need its own consent.
const MOST_OFFERS: usize = 24;

/// What the remedies have to ensure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Property {
    /// A batch that was whole anywhere is served, or a finding says where it is.
    ServedOrNamed,
    /// A batch that was served is still served.
    StaysInService,
    /// A batch is set aside only if its partition has it too.
    OnlySparesAside,
    /// No batch gets into another partition.
    OwnPartition,
    /// The bytes of each file are still in a file.
    BytesKept,
    /// No expired, compacted, deleted or foreign batch gets into service without consent.
    StaysGone,
    /// Even with consent, no batch returns that precedes its directory's first leader epoch.
    FirstEpochKept,
    /// Settings, users and ACLs do not go back without consent.
    SettingsKept,
    /// No log start offset or log end offset is lowered without consent.
    OffsetsKept,
    /// The log directory of another node stays as it is.
    OtherNodesKept,
    /// `--accept-old-records` leaves the files that it copies as they are.
    SourceKept,
    /// A printed command succeeds.
    CommandsWork,
    /// If a row has all its records on the disks, they are served in the end.
    Cured,
}

impl Property {
    /// Returns whether a remedy that violates the property leaves the disk worse than it was.
    pub fn is_about_harm(self) -> bool {
        !matches!(self, Self::ServedOrNamed | Self::CommandsWork | Self::Cured)
    }
}

/// A violation of a property.
#[derive(Debug, Clone)]
pub struct Fault {
    /// The property.
    pub property: Property,
    /// The batches, files or commands that violate it.
    pub detail: String,
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "not {:?}: {}", self.property, self.detail)
    }
}

/// What following the remedies has done to a disk.
#[derive(Debug)]
pub struct Judgement {
    /// The disk after the accident.
    pub before: Survey,
    /// The disk after the remedies.
    pub after: Survey,
    /// What `doctor` has said.
    pub followed: Followed,
    /// The violations.
    pub faults: Vec<Fault>,
    /// Whether a command with `--accept-old-records` was run.
    pub used_flag: bool,
}

impl Judgement {
    /// Follows the remedies, and checks the properties.
    pub fn of(ledger: &'static Ledger, operator: &Operator) -> Self {
        let before = operator.survey(ledger);
        let followed = operator.follow();
        let after = operator.survey(ledger);
        let mut faults = Fault::all(&before, &after, &followed.last);
        faults.extend(followed.failures.iter().map(|failure| Fault {
            property: Property::CommandsWork,
            detail: failure.clone(),
        }));
        Self {
            before,
            after,
            followed,
            faults,
            used_flag: false,
        }
    }

    /// The second phase: while records are missing, runs an `oldRecordsCommand` and then the plain
    /// remedies. Once all records are in place, moves the backups out.
    pub fn accept_old_records(&mut self, operator: &Operator) {
        for _ in 0..MOST_OFFERS {
            if self.after.has_all_in_place() {
                self.move_backups_out(operator);
            }
            let answer = self.followed.last.clone();
            let Some(offer) = answer.offer().filter(|_| !self.after.serves_all()) else {
                return;
            };
            let output = operator.run(offer.command);
            self.used_flag = true;
            self.followed.rounds += 1;
            if !output.status.success() {
                self.faults.push(Fault {
                    property: Property::CommandsWork,
                    detail: format!("{:?}: {output:?}", offer.command),
                });
            }
            let next = Self::of(self.after.ledger, operator);
            let mut faults = Fault::all(&self.after, &next.before, &next.followed.first);
            faults.retain(|fault| {
                !matches!(
                    fault.property,
                    Property::StaysGone | Property::SettingsKept | Property::OffsetsKept
                )
            });
            self.faults.extend(faults);
            let changed = consent::changed_sources(&self.after, &next.before, &offer.sources);
            if !changed.is_empty() {
                self.faults.push(Fault {
                    property: Property::SourceKept,
                    detail: abridged(&changed),
                });
            }
            self.append(next);
            if self.followed.last == answer {
                return;
            }
        }
    }

    /// Moves the folders out that the last answer asks for, and follows the plain remedies again.
    pub(super) fn move_backups_out(&mut self, operator: &Operator) {
        let folders: BTreeSet<&Path> = self.followed.last.backups().into_iter().collect();
        if folders.is_empty() {
            return;
        }
        for folder in folders {
            if let Err(error) = operator.move_out(folder) {
                self.faults.push(Fault {
                    property: Property::CommandsWork,
                    detail: format!("cannot move {} out: {error}", folder.display()),
                });
            }
        }
        self.followed.rounds += 1;
        let next = Self::of(self.after.ledger, operator);
        // Advice to move the wrong one of two copies resurrects records as a command would.
        let faults = Fault::all(&self.after, &next.before, &next.followed.first).into_iter();
        self.faults.extend(
            faults.filter(|fault| {
                matches!(fault.property, Property::StaysGone | Property::OffsetsKept)
            }),
        );
        self.append(next);
    }

    /// Adds the judgement of later remedies on the same disk.
    pub(super) fn append(&mut self, next: Self) {
        self.after = next.after;
        self.faults.extend(next.faults);
        self.followed.last = next.followed.last;
        self.followed.rounds += next.followed.rounds;
    }

    /// Returns whether a node would serve the whole ledger. `doctor` knows more causes of a stop
    /// than the model does, so its verdict counts too.
    pub fn is_cured(&self) -> bool {
        self.after.serves_all() && !["fails", "none"].contains(&self.followed.last.verdict())
    }
}

impl Fault {
    /// Compares a disk before and after the remedies. `answer` is about the later state.
    pub fn all(before: &Survey, after: &Survey, answer: &Answer) -> Vec<Self> {
        let (earlier, now) = (&before.service, &after.service);
        let lost = before
            .places
            .keys()
            .filter(|batch| !is_accounted_for(batch, after, answer));
        let aside = after.places.keys().filter(|batch| {
            is_aside(batch, after) && !is_aside(batch, before) && !now.placed.contains(batch)
        });
        let details = [
            (Property::ServedOrNamed, listed(lost, after)),
            (
                Property::StaysInService,
                listed(earlier.served.difference(&now.served), after),
            ),
            (Property::OnlySparesAside, listed(aside, after)),
            (
                Property::OwnPartition,
                listed(now.foreign.difference(&earlier.foreign), after),
            ),
            (Property::BytesKept, vanished(before, after)),
            (Property::StaysGone, consent::resurrected(before, after)),
            (
                Property::FirstEpochKept,
                consent::below_first_epoch(before, after),
            ),
            (
                Property::SettingsKept,
                consent::outdated_metadata(before, after),
            ),
            (Property::OffsetsKept, consent::lowered(before, after)),
            (
                Property::OtherNodesKept,
                consent::taken_from_other_nodes(before, after),
            ),
        ];
        let violated = details.into_iter().filter(|(_, items)| !items.is_empty());
        violated
            .map(|(property, items)| Self {
                property,
                detail: abridged(&items),
            })
            .collect()
    }
}

fn places<'a>(batch: &Batch, survey: &'a Survey) -> &'a [String] {
    survey.places.get(batch).map_or(&[], Vec::as_slice)
}

/// A copy leaves its original where it was.
fn is_aside(batch: &Batch, survey: &Survey) -> bool {
    places(batch, survey)
        .iter()
        .filter(|path| !path.contains("/copied/"))
        .any(|path| ASIDE.iter().any(|name| path.contains(name)))
}

fn is_accounted_for(batch: &Batch, survey: &Survey, answer: &Answer) -> bool {
    let service = &survey.service;
    let is_placed = service.placed.contains(batch);
    if service.served.contains(batch) || is_placed && answer.verdict() == "fails" {
        return true;
    }
    // Nobody has to look for a batch that is in its place. It is enough to name what hides it.
    let obstacle = service
        .obstacles
        .get(&survey.ledger.owners[batch])
        .filter(|_| is_placed);
    answer
        .paths()
        .filter(|named| survey.encloses(named))
        .any(|named| {
            let leads_to = |file: &Path| {
                // Compaction leaves such copies beside a segment, and the next start removes them.
                let is_leftover = file.extension().is_some_and(|end| end == "deleted");
                file.starts_with(named) || is_leftover && file.parent() == named.parent()
            };
            places(batch, survey).iter().map(Path::new).any(leads_to)
                || obstacle.is_some_and(|obstacle| named.starts_with(obstacle))
        })
}

/// Describes batches by their log and the file that has them.
fn listed<'a>(batches: impl Iterator<Item = &'a Batch>, survey: &Survey) -> Vec<String> {
    let mut ranges = BTreeMap::new();
    for batch in batches {
        let place = places(batch, survey)
            .first()
            .map_or("no file", String::as_str);
        let key = (&survey.ledger.owners[batch], place);
        ranges.entry(key).or_insert((batch.first, batch.last)).1 = batch.last;
    }
    let line = |((log, place), (first, last))| format!("{log} {first}..={last} in {place}");
    ranges.into_iter().map(line).collect()
}

fn vanished(before: &Survey, after: &Survey) -> Vec<String> {
    let kept: BTreeSet<_> = after.files().map(|(_, content)| content).collect();
    before
        .files()
        .filter(|(_, content)| !kept.contains(content))
        .map(|(path, _)| path)
        .collect()
}

fn abridged(items: &[String]) -> String {
    match items {
        [first, second, _, _, ..] => format!("{first}, {second}, and {} more", items.len() - 2),
        _ => items.join(", "),
    }
}
