//! Says who can use the files that a run creates (INV-16).
//!
//! Any user other than root who may write a volume may be the node's user. So a warning needs a
//! result that no such user can use. The same rules judge predicted and real entries.

use alloc::vec::Vec;

use crate::diagnostics::{Diagnostic, declare_rules};
use crate::filesystem::{EntryPermissions, Opened, Owner, Users, Volume, VolumeOwner};
use crate::format::new_entries::NewEntries;
use crate::format::plan::{Plan, PlannedDirectory};
use crate::log_directories::{State, Survey, SurveyedDirectory};
use crate::shown::Shown;

declare_rules! {
    /// A log directory is set up for a user or a group, but no user other than root can use all of
    /// them after this format.
    fn owner_mismatch(path: Shown<'_>, users: Users, other: Shown<'_>, owner: VolumeOwner) {
        code: OwnerMismatch,
        format: Warn,
        message: "only {users} can use the new files of {path}, but {other} is set up for {owner}. \
                  Create {path} for the node's user and format as that user, or chown -R it before \
                  the node starts.",
        meaning: "The directories are set up for a user or a group, but no user other than root \
                  can use all of the new files.",
        advice: "Create the named directory for the node's user, and run the command as that user. \
                 Or `chown -R` it afterwards. A umask must leave the owner all permissions.",
    }

    /// The new entries belong to a user whom their own modes lock out.
    fn owner_locked_out(path: Shown<'_>, owner: Users) {
        code: OwnerMismatch,
        format: Warn,
        message: "the new entries of {path} belong to {owner}, but their modes do not let that \
                  user use them. Format with a umask such as 022 or 077, or correct the default \
                  ACL or the mount options.",
    }

    /// The node's user cannot change the modes of its own files, so Kafka writes no snapshot.
    fn modes_unchangeable(path: Shown<'_>, user: Users) {
        code: ModesUnchangeable,
        format: Warn,
        message: "{user} cannot change the modes of its new files in {path}, so Kafka cannot write \
                  snapshots of the metadata log there. On SMB, set the mount option uid= to the \
                  node's user.",
        meaning: "The user cannot change the modes of its own new files. Kafka makes each snapshot \
                  read-only, so it writes none, and the metadata log grows for ever.",
        advice: "On SMB, set the mount option `uid=` to the node's user.",
    }

    /// The new files do not get the volume's owner, but a user who may write the volume can use
    /// them.
    fn other_owner(path: Shown<'_>, users: Users, volume: Shown<'_>, owner: VolumeOwner) {
        code: OtherOwner,
        format: Note,
        message: "the new files of {path} belong to {users}, although {volume} is set up for \
                  {owner}.",
    }

    /// Root keeps the new files, since the volume's owner may stand for any unmapped user.
    fn overflow_owner(path: Shown<'_>, volume: Shown<'_>, user: u32) {
        code: OtherOwner,
        format: Note,
        message: "the new files of {path} belong to root, although {volume} shows user {user}: a \
                  user namespace shows that id for every unmapped owner. If the node runs as user \
                  {user}, format as that user.",
    }

    /// Root gives the new files away.
    fn new_owner(path: Shown<'_>, user: u32, group: u32, volume: Shown<'_>) {
        code: NewOwner,
        format: Note,
        message: "root gives the new files of {path} to user {user} and group {group}, because of \
                  the owner of {volume}.",
        meaning: "Root gives the new files to the volume's owner, or they belong to someone other \
                  than that owner.",
        advice: "Nothing, if the node runs as a user who can use them. Otherwise, `chown -R` the \
                 log directory.",
        also_explains: [OtherOwner],
    }

    /// A user owns a symbolic link on the path, but not the directory in which root creates entries.
    pub fn foreign_link(path: Shown<'_>, user: u32) {
        code: ForeignLink,
        format: Refuse,
        message: "{path} leads through a symbolic link of user {user} into a directory of someone \
                  else, so that user chooses where root writes. Use the link's target, or give the \
                  link to root.",
        meaning: "A user owns a symbolic link on the path, but not the directory in which root \
                  would create entries. That user may have planted the link.",
        advice: "If the link is right, use its target, or give it to root with `chown -h`.",
    }

    /// Everybody may read the credentials.
    fn credentials_exposed(path: Shown<'_>) {
        code: CredentialsExposed,
        format: Note,
        message: "every user who can reach {path} can read the credentials in it. To prevent this, \
                  give that directory to the node's user with mode 700: on SMB, with the mount \
                  options uid= and dir_mode=.",
    }

    /// Root keeps the files with credentials for itself. Kafka's tool lets everybody read them, so a
    /// later `chown` of the directory alone is enough there.
    fn credentials_root_only(path: Shown<'_>) {
        code: CredentialsRootOnly,
        format: Note,
        message: "only root can read the credentials in {path}. If the node runs as another user, \
                  chown -R that directory before the node starts.",
        meaning: "Root has formatted a directory that no other user may write, so only root can \
                  read the credentials in it.",
        advice: "Nothing, if the node runs as root. Otherwise, give the directory to the node's \
                 user before the format, or use `chown -R` after it.",
    }
}

/// The log directories as a run leaves them, as far as their permissions are known.
#[derive(Debug)]
pub(in crate::format) struct Outcomes<'a> {
    formatted: Vec<Location<'a>>,
    pub(in crate::format) new: Vec<NewDirectory<'a>>,
}

/// A log directory and its volume.
#[derive(Debug, Clone, Copy)]
pub(in crate::format) struct Location<'a> {
    surveyed: &'a SurveyedDirectory,
    /// The log directory, or its nearest existing ancestor.
    pub(in crate::format) opened: &'a Opened,
    volume: Volume,
}

/// A log directory that the run formats.
#[derive(Debug)]
pub(in crate::format) struct NewDirectory<'a> {
    pub(in crate::format) location: Location<'a>,
    pub(in crate::format) planned: &'a PlannedDirectory,
    pub(in crate::format) entries: NewEntries,
}

/// A directory that shows for whom the node was set up.
struct Expectation<'a> {
    path: Shown<'a>,
    owner: VolumeOwner,
}

impl<'a> Location<'a> {
    fn of(surveyed: &'a SurveyedDirectory) -> Option<Self> {
        let (_, opened) = surveyed.opened.as_ref()?;
        Some(Self {
            surveyed,
            opened,
            volume: surveyed.volume?,
        })
    }

    const fn is_missing(&self) -> bool {
        !self.opened.missing.is_empty()
    }

    fn path(&self) -> Shown<'a> {
        Shown(&self.surveyed.path)
    }

    fn volume_path(&self) -> Shown<'a> {
        Shown(&self.opened.path)
    }

    fn expectation(&self) -> Option<Expectation<'a>> {
        Some(Expectation {
            path: self.volume_path(),
            owner: self.volume.owner?,
        })
    }
}

impl NewDirectory<'_> {
    /// Returns the owner that root gives to the new files, unless the file system has refused it.
    pub(in crate::format) fn accepted_owner(&self) -> Option<Owner> {
        let new_owner = self.location.surveyed.new_owner;
        new_owner.filter(|owner| *owner == self.entries.owner)
    }

    /// Returns the user behind the owner of a new entry. An NFS server that squashes root stores
    /// root's entries under another id. On someone else's volume, that id still stands for root.
    fn user_behind(&self, owner: Owner) -> Users {
        if !self.entries.is_owner_certain {
            return Users::Several;
        }
        let volume = &self.location.volume;
        let is_from_root = Users::of(volume.process_user) == Users::Root;
        let is_foreign = |expected| expected != VolumeOwner::User(owner.user);
        if is_from_root && volume.owner.is_some_and(is_foreign) {
            return Users::Root;
        }
        Users::of(owner.user)
    }

    fn file_owner(&self) -> Users {
        self.user_behind(self.entries.owner)
    }

    fn users_of(&self, entry: &EntryPermissions) -> Users {
        if entry.owner_may_use {
            entry.other_users.union(self.user_behind(entry.owner))
        } else {
            entry.other_users
        }
    }

    /// Returns the users as whom a node can run. It writes each directory, and reads each file.
    fn node_users(&self) -> Users {
        let writers = match &self.entries.log_directory {
            Some(log_directory) => self.users_of(log_directory),
            None => self.location.volume.writers,
        };
        let contents = self.entries.contents().map(|entry| self.users_of(entry));
        contents.fold(writers, Users::intersection)
    }

    fn locks_out_owner(&self) -> bool {
        let mut entries = self.entries.contents().chain(&self.entries.log_directory);
        matches!(self.file_owner(), Users::One(_)) && entries.any(|entry| !entry.owner_may_use)
    }

    fn check_link(&self) -> Option<Diagnostic> {
        let user = self.location.volume.foreign_link_owner?;
        Some(foreign_link(self.location.path(), user))
    }

    /// Only its owner may change the mode of a file. So a refusal says nothing about the node if the
    /// file belongs to a third user, as whom the node may run.
    fn check_mode_change(&self) -> Option<Diagnostic> {
        let process_user = Users::of(self.location.volume.process_user);
        let owner = Users::of(self.entries.owner.user);
        let has_no_third_user = owner == process_user || owner == Users::Root;
        (self.entries.refuses_mode_change && has_no_third_user)
            .then(|| modes_unchangeable(self.location.path(), process_user))
    }

    fn check_credentials(&self) -> impl Iterator<Item = Diagnostic> {
        let path = self.location.path();
        let of_log = self.entries.private_log.map(|log| log.other_users);
        let readers = [self.entries.credential_readers(), of_log];
        let is_exposed = readers.contains(&Some(Users::Everybody));
        let is_root_only = readers.contains(&Some(Users::Root)) && self.file_owner() == Users::Root;
        let exposed = is_exposed.then(|| credentials_exposed(path));
        let root_only = is_root_only.then(|| credentials_root_only(path));
        exposed.into_iter().chain(root_only)
    }

    fn check_other_owner(&self) -> Option<Diagnostic> {
        let Location { volume, .. } = self.location;
        let path = self.location.path();
        let volume_path = self.location.volume_path();
        let file_owner = self.file_owner();
        if let (Some(user), Users::Root) = (volume.overflow_owner, file_owner) {
            return Some(overflow_owner(path, volume_path, user));
        }
        let owner @ VolumeOwner::User(user) = volume.owner? else {
            return None;
        };
        let is_surprising = file_owner != Users::of(user)
            && (file_owner == Users::Root || self.node_users() == file_owner);
        is_surprising.then(|| other_owner(path, file_owner, volume_path, owner))
    }

    fn describe_new_owner(&self) -> Option<Diagnostic> {
        let Owner { user, group } = self.accepted_owner()?;
        let location = &self.location;
        Some(new_owner(
            location.path(),
            user,
            group,
            location.volume_path(),
        ))
    }
}

impl<'a> Outcomes<'a> {
    /// Predicts the outcome of a plan. A directory in which no file can be created is left out: the
    /// run fails there with the system's own error.
    pub(in crate::format) fn predict(survey: &'a Survey, plan: &'a Plan) -> Self {
        let mut formatted = Vec::new();
        let mut new = Vec::new();
        // The plan has its directories in the order of the survey.
        let mut all_planned = plan.directories.iter().peekable();
        for surveyed in &survey.directories {
            let planned = all_planned.next_if(|planned| planned.path == surveyed.path);
            let Some(location) = Location::of(surveyed) else {
                continue;
            };
            if matches!(surveyed.state, State::Formatted(_)) {
                formatted.push(location);
            } else if let Some(planned) = planned.filter(|_| location.volume.may_create) {
                let is_missing = location.is_missing();
                let entries =
                    NewEntries::predict(planned, &location.volume, surveyed.new_owner, is_missing);
                new.push(NewDirectory {
                    location,
                    planned,
                    entries,
                });
            }
        }
        Self { formatted, new }
    }

    /// Returns the reasons why the node would not work, or why root should not write.
    pub(in crate::format) fn warnings(&self) -> Vec<Diagnostic> {
        let links = self.new.iter().filter_map(NewDirectory::check_link);
        let modes = self.new.iter().filter_map(NewDirectory::check_mode_change);
        links.chain(self.check_common_user()).chain(modes).collect()
    }

    /// Returns the notes on owners and readers.
    pub(in crate::format) fn notes(&self) -> Vec<Diagnostic> {
        let new = || self.new.iter();
        let mut notes = Vec::new();
        // The warning has said more about the owners.
        if self.check_common_user().is_none() {
            notes.extend(new().find_map(NewDirectory::check_other_owner));
        }
        notes.extend(new().flat_map(NewDirectory::check_credentials));
        notes.extend(new().filter_map(NewDirectory::describe_new_owner));
        notes
    }

    /// Returns whether anybody but their owner may be able to read files with credentials.
    pub(in crate::format) fn shares_credentials(&self) -> bool {
        let entries = self.new.iter().map(|directory| &directory.entries);
        let mut readers = entries.filter_map(NewEntries::credential_readers);
        readers.any(|readers| readers != Users::Root)
    }

    /// Warns about the first new directory that leaves no user who can use all directories.
    fn check_common_user(&self) -> Option<Diagnostic> {
        let mut common = Users::Everybody;
        let mut single_user = None;
        let mut narrow = |location: &Location<'a>, users: Users| {
            common = common.intersection(users);
            if let (Users::One(user), false) = (users, common == Users::Root) {
                single_user.get_or_insert(Expectation {
                    path: location.path(),
                    owner: VolumeOwner::User(user),
                });
            }
            common == Users::Root
        };
        // If only root can use the formatted directories, the node runs as root.
        let mut formatted = self.formatted.iter();
        if formatted.any(|location| narrow(location, location.volume.writers)) {
            return None;
        }
        let mut new = self.new.iter();
        let unusable = new.find(|directory| narrow(&directory.location, directory.node_users()))?;
        let path = unusable.location.path();
        if unusable.locks_out_owner() {
            return Some(owner_locked_out(path, unusable.file_owner()));
        }
        // The node may also run as root if no directory is set up for anybody else.
        let new_locations = self.new.iter().map(|directory| &directory.location);
        let mut locations = self.formatted.iter().chain(new_locations);
        let expected = single_user.or_else(|| locations.find_map(Location::expectation))?;
        let users = unusable.node_users();
        Some(owner_mismatch(path, users, expected.path, expected.owner))
    }
}
