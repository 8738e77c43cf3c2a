//! Predicts whether the steps of a plan would fail for lack of permissions or space. Nothing is
//! changed on disk.
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::error::{StepError, classify_concurrent_change, file_error};
use super::executor::Executor;
use crate::filesystem::{ErrorKind, Fault, Operation, Room, join};
use crate::log_directories::steps::{HandleSource, Place, PlaceOrigin, Step};
use crate::log_directories::survey::Survey;

/// The extent to which a dry run could check the steps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Foresight {
    /// The checks found nothing that would stop the real run.
    Clear,
    /// The platform cannot tell whether this user may write, or whether there is enough space.
    Unknown,
}

/// Checks whether the steps would succeed, without changing anything: whether this user may
/// create and remove the entries, and whether there is enough space.
///
/// # Errors
/// The [`StepError`] that [`apply`](super::apply()) would end with.
pub fn rehearse(
    steps: &[Step],
    places: &[PlaceOrigin],
    survey: &Survey,
) -> Result<Foresight, StepError> {
    let mut dry_run = DryRun {
        executor: Executor::new(survey, places),
        created: BTreeSet::new(),
        free_space: BTreeMap::new(),
        pools: BTreeMap::new(),
        foresight: Foresight::Clear,
    };
    for step in steps {
        dry_run.simulate(step).map_err(classify_concurrent_change)?;
    }
    Ok(dry_run.foresight)
}

/// Free space that several directories share. The device alone does not identify it: with project
/// quotas, directories on one device can report different limits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct SpacePool {
    device: u64,
    initially_free: Room,
}

struct DryRun<'a> {
    executor: Executor<'a>,
    /// The directories that the steps so far would have created.
    created: BTreeSet<(Place, &'a str)>,
    /// The space that the steps so far would leave free.
    free_space: BTreeMap<SpacePool, Room>,
    /// The pool of each checked directory, or the reason why the plan would fail there.
    pools: BTreeMap<Place, Result<SpacePool, Fault>>,
    foresight: Foresight,
}

impl<'a> DryRun<'a> {
    /// Checks a step. Renames, syncs and locks are not checked: they need no space, and only
    /// permissions that earlier steps need too. The removal of a leftover is not checked either:
    /// the real run goes on if this user may not change the directory.
    fn simulate(&mut self, step: &'a Step) -> Result<(), StepError> {
        match step {
            Step::CreateDirectory { parent, name } => {
                self.simulate_change(Operation::Create, *parent, name, Room::take_entry)?;
                self.created.insert((*parent, name));
                Ok(())
            }
            Step::WriteFile {
                directory,
                name,
                bytes,
                ..
            } => self.simulate_new_file(
                *directory,
                name,
                u64::try_from(bytes.len()).unwrap_or(u64::MAX),
            ),
            Step::RemoveFile { directory, name } => {
                let size = self.leftover_size(*directory, name)?;
                self.simulate_change(Operation::Remove, *directory, name, |space| {
                    space.give_back(size);
                    Ok(())
                })
            }
            Step::RemoveDirectory { parent, name } => {
                self.simulate_change(Operation::Remove, *parent, name, |space| {
                    space.give_back(0);
                    Ok(())
                })
            }
            Step::Announce(_)
            | Step::RestrictMetadataLog { .. }
            | Step::Rename { .. }
            | Step::Publish { .. }
            | Step::RemoveLeftover { .. }
            | Step::SyncDirectory { .. }
            | Step::SyncParent { .. }
            | Step::Lock { .. } => Ok(()),
        }
    }

    fn simulate_new_file(
        &mut self,
        directory: Place,
        name: &str,
        size: u64,
    ) -> Result<(), StepError> {
        self.simulate_change(Operation::Create, directory, name, Room::take_entry)?;
        self.simulate_change(Operation::Write, directory, name, |space| {
            space.take_bytes(size)
        })
    }

    /// Simulates the change of an entry: checks that this user may change the directory,
    /// and updates the free space.
    fn simulate_change(
        &mut self,
        operation: Operation,
        directory: Place,
        name: &str,
        update_space: impl FnOnce(&mut Room) -> Result<(), ErrorKind>,
    ) -> Result<(), StepError> {
        let existing = self.nearest_existing(directory);
        let pool = match self.space_pool(existing)? {
            Ok(pool) => pool,
            Err(fault) => return Err(self.error_at(operation, fault.kind, directory, name)),
        };
        let space = self.free_space.entry(pool).or_insert(pool.initially_free);
        update_space(space).map_err(|kind| self.error_at(operation, kind, directory, name))
    }

    fn error_at(
        &self,
        operation: Operation,
        kind: ErrorKind,
        place: Place,
        name: &str,
    ) -> StepError {
        let path = join(&self.executor.path(place), name);
        file_error(Fault::new(operation, kind), path)
    }

    /// Returns the directory itself or, if the plan creates it, its nearest existing
    /// ancestor.
    fn nearest_existing(&self, mut place: Place) -> Place {
        while let Some(origin) = self.executor.places.get(place.0)
            && let HandleSource::Child { parent, name } = &origin.handle
            && self.created.contains(&(*parent, name.as_str()))
        {
            place = *parent;
        }
        place
    }

    /// Returns the pool of an existing directory, or, as the inner error, the reason why this user
    /// cannot change the directory. The result is cached.
    fn space_pool(&mut self, place: Place) -> Result<Result<SpacePool, Fault>, StepError> {
        if let Some(known) = self.pools.get(&place) {
            return Ok(known.clone());
        }
        let path = self.executor.path(place);
        let directory = self.executor.handle(place)?;
        let identity = directory
            .identity()
            .map_err(|fault| file_error(fault, path))?;
        let pool = directory.room().map(|space| {
            if space.is_none() {
                self.foresight = Foresight::Unknown;
            }
            SpacePool {
                device: identity.device,
                initially_free: space.unwrap_or(Room::UNLIMITED),
            }
        });
        self.pools.insert(place, pool.clone());
        Ok(pool)
    }

    /// Returns the space that removing a file of an interrupted run frees. An unknown size counts
    /// as `u64::MAX`, so that a run that would succeed is never refused.
    fn leftover_size(&mut self, directory: Place, name: &str) -> Result<u64, StepError> {
        let file = self.executor.handle(directory)?.open_file(name);
        Ok(file.map_or(u64::MAX, |file| file.size()))
    }
}
