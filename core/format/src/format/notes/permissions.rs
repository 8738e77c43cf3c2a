//! Says who can use the files that a run creates (INV-16).
//!
//! Any user other than root who may write a volume may be the node's user. So a warning needs a
//! result that no such user can use.

use alloc::vec::Vec;

use super::Note;
use super::declare::declare_notes;
use crate::filesystem::{Readers, Users, Volume, VolumeOwner};
use crate::format::plan::Plan;
use crate::format::planned_file::PlannedFile;
use crate::log_directories::{State, Survey, SurveyedDirectory};
use crate::shown::Shown;

declare_notes! {
    /// A log directory is set up for a user or a group, but no user other than root can use all of
    /// them after this format.
    #[note(Warning, OwnerMismatch)]
    fn owner_mismatch(path: Shown<'_>, users: Users, other: Shown<'_>, owner: VolumeOwner) =
        "only {users} can use the new files of {path}, but {other} is set up for {owner}. Create \
         {path} for the node's user and format as that user, or chown -R it before the node starts.";

    /// The new files do not get the volume's owner, but a user who may write the volume can use
    /// them.
    #[note(Note, OtherOwner)]
    fn other_owner(path: Shown<'_>, users: Users, volume: Shown<'_>, owner: VolumeOwner) =
        "the new files of {path} belong to {users}, although {volume} is set up for {owner}.";

    /// Root gives the new files away.
    #[note(Note, NewOwner)]
    fn new_owner(path: Shown<'_>, user: u32, group: u32, volume: Shown<'_>) =
        "root gives the new files of {path} to user {user} and group {group}, because of the owner \
         of {volume}.";

    /// A user owns a symbolic link on the path, but not the directory in which root creates entries.
    #[note(Warning, ForeignLink)]
    pub fn foreign_link(path: Shown<'_>, user: u32) =
        "{path} leads through a symbolic link of user {user} into a directory of someone else, so \
         that user chooses where root writes. Use the link's target, or give the link to root.";

    /// Everybody may write the directory that gets the credentials, and so may read them.
    #[note(Note, CredentialsExposed)]
    fn credentials_exposed(path: Shown<'_>) =
        "every user who can reach {path} can read the credentials in it, because everybody may write \
         that directory. To prevent this, give it to the node's user with mode 700.";

    /// Root keeps the files with credentials for itself. Kafka's tool lets everybody read them, so a
    /// later `chown` of the directory alone is enough there.
    #[note(Note, CredentialsRootOnly)]
    fn credentials_root_only(path: Shown<'_>) =
        "only root can read the credentials in {path}. If the node runs as another user, chown -R \
         that directory before the node starts.";
}

/// A log directory as the run leaves it.
struct Outcome<'a> {
    directory: &'a SurveyedDirectory,
    volume: Volume,
    /// The path of the log directory, or of its nearest existing ancestor.
    volume_path: &'a str,
    is_missing: bool,
    /// Empty if the directory is already formatted.
    new_files: &'a [PlannedFile],
}

impl<'a> Outcome<'a> {
    /// Returns `None` if the permissions are unknown, the node will not use the directory, or the
    /// files cannot be created. The run then fails with the system's own error.
    fn of(directory: &'a SurveyedDirectory, planned: Option<&'a [PlannedFile]>) -> Option<Self> {
        let (_, opened) = directory.opened.as_ref()?;
        let volume = directory.volume?;
        let new_files = match planned {
            Some(files) if volume.may_create => files,
            None if matches!(directory.state, State::Formatted(_)) => &[],
            Some(_) | None => return None,
        };
        Some(Self {
            directory,
            volume,
            volume_path: &opened.path,
            is_missing: !opened.missing.is_empty(),
            new_files,
        })
    }

    const fn is_new(&self) -> bool {
        !self.new_files.is_empty()
    }

    fn path(&self) -> Shown<'a> {
        Shown(&self.directory.path)
    }

    fn has_credentials(&self) -> bool {
        let mut files = self.new_files.iter();
        files.any(|file| file.readers == Readers::Owner)
    }

    fn file_owner(&self) -> Users {
        let owner = self.directory.accepted_owner();
        Users::of(owner.map_or(self.volume.process_user, |owner| owner.user))
    }

    fn new_directory_writers(&self) -> Users {
        self.volume.new_directory_writers.union(self.file_owner())
    }

    fn writers(&self) -> Users {
        if self.is_missing {
            self.new_directory_writers()
        } else {
            self.volume.writers
        }
    }

    /// Returns the users as whom a node can run. It writes each directory, and reads each file.
    fn node_users(&self) -> Users {
        let mut users = self.writers();
        if !self.is_new() {
            return users;
        }
        let has_subdirectory = self.new_files.iter().any(|file| file.name.contains('/'));
        if has_subdirectory {
            users = users.intersection(self.new_directory_writers());
        }
        // The mode of a file cannot let a single other user read it.
        if self.has_credentials() && !self.volume.has_acls && matches!(users, Users::One(_)) {
            users = users.intersection(self.file_owner());
        }
        users.intersection(self.volume.new_file_readers.union(self.file_owner()))
    }

    fn check_link(&self) -> Option<Note> {
        Some(foreign_link(self.path(), self.volume.foreign_link_owner?))
    }

    /// Returns whether the files with credentials are opened to anybody but their owner.
    fn shares_credentials(&self) -> bool {
        let has_other_writer = self.writers().union(self.file_owner()) != self.file_owner();
        has_other_writer && self.volume.new_file_readers != Users::Root
    }

    fn check_exposed_credentials(&self) -> Option<Note> {
        let readers = self.writers().intersection(self.volume.new_file_readers);
        let is_exposed = self.has_credentials() && readers == Users::Everybody;
        is_exposed.then(|| credentials_exposed(self.path()))
    }

    fn check_root_credentials(&self) -> Option<Note> {
        let is_private = self.has_credentials() && !self.shares_credentials();
        (is_private && self.file_owner() == Users::Root).then(|| credentials_root_only(self.path()))
    }

    fn check_other_owner(&self) -> Option<Note> {
        let owner @ VolumeOwner::User(user) = self.volume.owner? else {
            return None;
        };
        let file_owner = self.file_owner();
        let is_surprising = file_owner != Users::of(user)
            && (file_owner == Users::Root || self.node_users() == file_owner);
        is_surprising.then(|| other_owner(self.path(), file_owner, Shown(self.volume_path), owner))
    }
}

fn outcomes<'a>(survey: &'a Survey, plan: &'a Plan) -> Vec<Outcome<'a>> {
    // The plan has its directories in the order of the survey.
    let mut planned = plan.directories.iter().peekable();
    let directories = survey.directories.iter();
    directories
        .filter_map(|directory| {
            let planned = planned.next_if(|planned| planned.path == directory.path);
            Outcome::of(directory, planned.map(|planned| planned.files.as_slice()))
        })
        .collect()
}

/// Checks the permissions that a plan leaves. A second call, after the files are written, also finds
/// the result of a refused `chown`.
pub(crate) fn check_permissions(survey: &Survey, plan: &Plan) -> Vec<Note> {
    let outcomes = outcomes(survey, plan);
    let new = || outcomes.iter().filter(|outcome| outcome.is_new());
    let mut notes: Vec<Note> = new().filter_map(Outcome::check_link).collect();
    if let Some(mismatch) = check_common_user(&outcomes) {
        notes.push(mismatch);
    } else {
        notes.extend(new().find_map(Outcome::check_other_owner));
        notes.extend(new().filter_map(Outcome::check_root_credentials));
    }
    notes.extend(new().filter_map(Outcome::check_exposed_credentials));
    notes
}

/// Returns whether anybody but their owner may be able to read the plan's files with credentials.
pub(crate) fn shares_credentials(survey: &Survey, plan: &Plan) -> bool {
    let outcomes = outcomes(survey, plan);
    let mut with_credentials = outcomes.iter().filter(|outcome| outcome.has_credentials());
    with_credentials.any(Outcome::shares_credentials)
}

/// Warns about the first new directory that leaves no user who can use all directories.
fn check_common_user(outcomes: &[Outcome<'_>]) -> Option<Note> {
    let formatted = outcomes.iter().filter(|outcome| !outcome.is_new());
    let new = outcomes.iter().filter(|outcome| outcome.is_new());
    let mut in_order = formatted.chain(new);
    let mut common = Users::Everybody;
    let mut with_single_user = None;
    for outcome in in_order.clone() {
        let users = outcome.node_users();
        common = common.intersection(users);
        if common != Users::Root {
            if let Users::One(user) = users {
                with_single_user.get_or_insert((outcome, VolumeOwner::User(user)));
            }
            continue;
        }
        // If only root can use the formatted directories, the node runs as root. It may also do so
        // if no directory is set up for anybody else.
        if !outcome.is_new() {
            return None;
        }
        let (other, owner) = match with_single_user {
            Some((other, owner)) => (other.path(), owner),
            None => {
                in_order.find_map(|other| Some((Shown(other.volume_path), other.volume.owner?)))?
            }
        };
        return Some(owner_mismatch(outcome.path(), users, other, owner));
    }
    None
}

/// Says to whom root gives the new files of each directory.
pub(crate) fn notes_on_new_owners(survey: &Survey) -> Vec<Note> {
    let note = |directory: &SurveyedDirectory| {
        let owner = directory.accepted_owner()?;
        let (_, opened) = directory.opened.as_ref()?;
        let path = Shown(&directory.path);
        Some(new_owner(
            path,
            owner.user,
            owner.group,
            Shown(&opened.path),
        ))
    };
    survey.directories.iter().filter_map(note).collect()
}
