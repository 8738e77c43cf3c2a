//! The dry run of steps: it checks whether each step would fail, without carrying it out.

use alloc::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::error::{StepError, file, overtaken};
use super::run::Run;
use crate::filesystem::{ErrorKind, Fault, Operation, Room, join};
use crate::log_directories::steps::{Handle, Place, PlaceOrigin, Step};
use crate::log_directories::survey::Survey;

/// The extent to which a dry run could check the steps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Foresight {
    /// The checks found nothing that would stop the real run.
    Clear,
    /// The platform cannot tell whether this user may write, or whether there is
    /// room.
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
    let mut rehearsal = Rehearsal {
        run: Run::new(survey, places),
        created: BTreeSet::new(),
        rooms: BTreeMap::new(),
        answers: BTreeMap::new(),
        foresight: Foresight::Clear,
    };
    for step in steps {
        rehearsal.ask(step).map_err(overtaken)?;
    }
    Ok(rehearsal.foresight)
}

/// The device of a directory, and the free space that the directory reports. Directories share this
/// space if both values are the same. With project quotas, directories on one device can report
/// different limits.
type Pool = (u64, Room);

struct Rehearsal<'a> {
    run: Run<'a>,
    /// The directories that the steps so far would have created.
    created: BTreeSet<(Place, &'a str)>,
    /// The space that the steps so far would leave free.
    rooms: BTreeMap<Pool, Room>,
    /// The pool of each checked directory, or the reason why the plan would fail there.
    answers: BTreeMap<Place, Result<Pool, Fault>>,
    foresight: Foresight,
}

impl<'a> Rehearsal<'a> {
    /// Checks a step. Renames, syncs and locks are not checked: they need no space, and only
    /// permissions that earlier steps need too. The removal of a leftover is not checked either:
    /// the real run goes on if this user may not change the directory.
    fn ask(&mut self, step: &'a Step) -> Result<(), StepError> {
        match step {
            Step::CreateDirectory { parent, name } => {
                self.change(Operation::Create, *parent, name, Room::take_entry)?;
                self.created.insert((*parent, name));
                Ok(())
            }
            Step::WriteFile {
                directory,
                name,
                bytes,
                ..
            } => self.create(
                *directory,
                name,
                u64::try_from(bytes.len()).unwrap_or(u64::MAX),
            ),
            Step::CopyFile {
                directory,
                name,
                size,
                ..
            } => self.create(*directory, name, *size),
            Step::RemoveFile { directory, name } => {
                let size = self.size(*directory, name)?;
                self.change(Operation::Remove, *directory, name, |room| {
                    room.give_back(size);
                    Ok(())
                })
            }
            Step::RemoveDirectory { parent, name } => {
                self.change(Operation::Remove, *parent, name, |room| {
                    room.give_back(0);
                    Ok(())
                })
            }
            Step::Announce(_)
            | Step::Rename { .. }
            | Step::Publish { .. }
            | Step::RemoveLeftover { .. }
            | Step::SyncDirectory { .. }
            | Step::SyncParent { .. }
            | Step::Lock { .. } => Ok(()),
        }
    }

    fn create(&mut self, directory: Place, name: &str, size: u64) -> Result<(), StepError> {
        self.change(Operation::Create, directory, name, Room::take_entry)?;
        self.change(Operation::Write, directory, name, |room| {
            room.take_bytes(size)
        })
    }

    /// Simulates the change of an entry: checks that this user may change the directory,
    /// and updates the free space.
    fn change(
        &mut self,
        operation: Operation,
        directory: Place,
        name: &str,
        change: impl FnOnce(&mut Room) -> Result<(), ErrorKind>,
    ) -> Result<(), StepError> {
        let existing = self.existing(directory);
        let pool = match self.answer(existing)? {
            Ok(pool) => pool,
            Err(fault) => return Err(self.fails(operation, fault.kind, directory, name)),
        };
        let room = self.rooms.entry(pool).or_insert(pool.1);
        change(room).map_err(|kind| self.fails(operation, kind, directory, name))
    }

    fn fails(&self, operation: Operation, kind: ErrorKind, place: Place, name: &str) -> StepError {
        let path = join(&self.run.path(place), name);
        file(Fault::new(operation, kind), path)
    }

    /// Returns the directory itself or, if the plan creates it, its nearest existing
    /// ancestor.
    fn existing(&self, mut place: Place) -> Place {
        while let Some(origin) = self.run.places.get(place.0)
            && let Handle::Below { parent, name } = &origin.handle
            && self.created.contains(&(*parent, name.as_str()))
        {
            place = *parent;
        }
        place
    }

    /// Returns the pool of an existing directory, or the reason why this user cannot change it.
    /// Asks the platform once for each directory.
    fn answer(&mut self, place: Place) -> Result<Result<Pool, Fault>, StepError> {
        if let Some(known) = self.answers.get(&place) {
            return Ok(known.clone());
        }
        let path = self.run.path(place);
        let directory = self.run.handle(place)?;
        let identity = directory.identity().map_err(|fault| file(fault, path))?;
        let answer = directory.room().map(|room| {
            if room.is_none() {
                self.foresight = Foresight::Unknown;
            }
            (identity.device, room.unwrap_or(Room::UNLIMITED))
        });
        self.answers.insert(place, answer.clone());
        Ok(answer)
    }

    /// Returns the size of a file that an unfinished run left. The removal of the file frees this
    /// space. If the size is not known, returns the highest number, so that a run that would
    /// succeed is never refused.
    fn size(&mut self, directory: Place, name: &str) -> Result<u64, StepError> {
        let file = self.run.handle(directory)?.open_file(name);
        Ok(file.map_or(u64::MAX, |file| file.size()))
    }
}
