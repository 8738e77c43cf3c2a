//! Decides whether a run creates `__cluster_metadata-0`, and who may enter it.
//!
//! Kafka writes its segments and snapshots for all to read, and they hold the keys of every SCRAM user.
//! So only their directory can keep the keys private. But that must stop no node that Kafka's tool
//! leaves working (INV-16).

use crate::filesystem::{Readers, Users};
use crate::format::request::ScramUse;
use crate::log_directories::{Survey, SurveyedDirectory};

/// Returns who may read the new metadata log's directory, or `None` if the run leaves it to the node.
pub(super) fn readers(
    scram: ScramUse,
    has_zero_checkpoint: bool,
    survey: &Survey,
) -> Option<Readers> {
    let access = survey.directories.first().and_then(PrivateAccess::of);
    if has_zero_checkpoint {
        // A dedicated controller names no mechanism, but stores every user that is added later.
        let is_private = scram != ScramUse::NotSeen || access == Some(PrivateAccess::KnownOwner);
        return Some(if is_private {
            Readers::Owner
        } else {
            Readers::Everybody
        });
    }
    let is_wanted = match scram {
        ScramUse::NotSeen => false,
        // A script may hand over only the log directory afterwards, with `chown` or `chmod`.
        ScramUse::Configured => access != Some(PrivateAccess::OnlyRoot),
        ScramUse::Typed => true,
    };
    // Strimzi removes the old log of a node whose metadata log directory has changed, but only if it
    // finds exactly one.
    (is_wanted && survey.misplaced_log().is_none()).then_some(Readers::Owner)
}

/// The users who could use a private directory.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PrivateAccess {
    OnlyRoot,
    /// It would belong to a user other than root, and keep some users out.
    KnownOwner,
    /// Its owner is root or not certain, or it would keep no further user out.
    Other,
}

impl PrivateAccess {
    /// Returns `None` if the platform hides owners.
    fn of(directory: &SurveyedDirectory) -> Option<Self> {
        let volume = directory.volume?;
        let owner = directory
            .new_owner
            .map_or(volume.process_user, |it| it.user);
        let writers = match directory.handle() {
            Some(_) => volume.writers,
            None => volume.new_directory_writers,
        };
        Some(match (Users::of(owner), writers) {
            (Users::Root, Users::Root) => Self::OnlyRoot,
            (Users::Root, _) | (_, Users::Everybody) => Self::Other,
            // An ordinary directory keeps other users out too. Restricting it can clear its setgid bit,
            // and so hide the zero checkpoint from the volume's group.
            (_, Users::Several) if volume.new_file_readers != Users::Everybody => Self::Other,
            _ if volume.may_squash_root => Self::Other,
            _ => Self::KnownOwner,
        })
    }
}
