//! The files with records that the node does not serve, sorted by their owners.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::logs::{LogName, Logs, METADATA};
use super::owner::Owner;
use crate::layout::{ASIDE, is_aside};
use crate::node::names::{
    from_offset, is_auxiliary, is_kafkas, is_leftover, numbered, snapshot_in,
};
use crate::node::search::{Content, FoundDirectory, Look, NotRead, Tree};
use crate::remedy::Target;

/// A file that was a segment or a snapshot.
#[derive(Debug, Clone)]
pub(super) struct Piece<'a> {
    pub(super) file: Target,
    pub(super) directory: &'a FoundDirectory,
    pub(super) content: Content,
    /// The offset in its name.
    pub(super) named_offset: Option<i64>,
    /// True if its whole directory belongs to the same log, and is not in service.
    pub(super) is_of_copy: bool,
}

impl Piece<'_> {
    /// Returns the entry that a finding names.
    pub(super) const fn place(&self) -> &Target {
        if self.is_of_copy {
            &self.directory.target
        } else {
            &self.file
        }
    }

    pub(super) fn is_aside(&self) -> bool {
        is_aside(self.file.top())
    }
}

#[derive(Default)]
pub(super) struct Finds<'a, 'b> {
    pub(super) of_logs: BTreeMap<LogName<'a>, Vec<Piece<'b>>>,
    pub(super) unowned: Vec<Piece<'b>>,
    /// It has only the entries that were not read.
    pub(super) rest: Tree,
}

impl<'a, 'b> Finds<'a, 'b> {
    pub(super) fn add(&mut self, logs: &Logs<'a>, directory: &'b FoundDirectory) {
        let owner = match logs.owner_of_directory(directory) {
            Ok(Owner::Deleted | Owner::OtherNodes) => return,
            Ok(owner) => owner,
            Err(why) => return self.rest.note(directory.target.clone(), why),
        };
        let served = logs.served_by(&directory.target);
        // Of the files that Kafka has named, only those of a log with a loss can be out of place.
        let is_suspect = served.is_some_and(|log| logs.is_wanting(log));
        for name in directory.files.iter().filter(|name| !is_auxiliary(name)) {
            let is_in_place = is_leftover(name) || served.is_some() && is_kafkas(name);
            // What a repair has written, or half written, is still in the file that it came from.
            let is_ours = is_aside(directory.target.top())
                && ["partial-", "undone-"]
                    .iter()
                    .any(|it| name.starts_with(it));
            if is_in_place && !is_suspect || is_ours {
                continue;
            }
            let piece = Piece {
                file: directory.target.file(name),
                directory,
                content: Content::Other,
                named_offset: from_offset(name).and_then(numbered).map(|it| it.offset),
                is_of_copy: served.is_none()
                    && (owner != Owner::Unknown || directory.topic_id.is_some()),
            };
            if let Err(why) = self.add_file(logs, owner, piece, is_in_place) {
                self.rest.note(directory.target.file(name), why);
            }
        }
    }

    fn add_file(
        &mut self,
        logs: &Logs<'a>,
        mut owner: Owner<'a>,
        mut piece: Piece<'b>,
        has_kafkas_name: bool,
    ) -> Result<(), NotRead> {
        let name = piece.file.name();
        let is_segment = piece.named_offset.is_some() && name.contains(".log");
        let look = if is_segment {
            Look::Whole
        } else {
            Look::Glance
        };
        piece.content = logs.search.content(&piece.file, look)?;
        if has_kafkas_name && !is_misplaced(logs, owner, &piece) {
            return Ok(());
        }
        match piece.content {
            // The name of an empty segment is all that says where its log ends.
            Content::Empty if is_segment && piece.named_offset > Some(0) => {}
            Content::Snapshot if snapshot_in(name).is_some() && owner == Owner::Log(METADATA) => {}
            Content::Batches(_) if snapshot_in(name).is_some() => return Ok(()),
            Content::Batches(first) if owner == Owner::Unknown => {
                if piece.directory.topic_id.is_none() {
                    owner = logs.owner_by_name(&piece.file);
                }
                if owner == Owner::Unknown {
                    owner = logs.owner_of_file(&piece.file, first)?;
                }
                piece.is_of_copy &= owner == Owner::Unknown;
            }
            Content::Batches(_) => {}
            Content::Empty | Content::Snapshot | Content::Other => return Ok(()),
        }
        // What is in that folder has passed INV-11, and has a note. Since then, compaction or the
        // deletion of its topic may have outdated it, so only a loss brings it back into question.
        let is_settled = piece.file.top() == ASIDE
            && match owner {
                Owner::Log(log) => !logs.is_wanting(log),
                _ => !logs.has_losses(),
            };
        match (owner, piece.content) {
            _ if is_settled => {}
            (Owner::Log(log), _) => self.of_logs.entry(log).or_default().push(piece),
            (Owner::Unknown, Content::Batches(_)) => self.unowned.push(piece),
            _ => {}
        }
        Ok(())
    }
}

/// Judges a file with one of Kafka's names, in a log that lacks records.
fn is_misplaced(logs: &Logs<'_>, owner: Owner<'_>, piece: &Piece<'_>) -> bool {
    let (Owner::Log(log), Content::Batches(first)) = (owner, piece.content) else {
        return false;
    };
    if !is_leftover(piece.file.name()) {
        // Kafka would put a swap in its place, or its name promises later offsets than it has.
        let swap = alloc::format!("{}.swap", piece.file.name());
        let earlier = 0..piece.named_offset.unwrap_or(0);
        return piece.directory.has(&swap) || earlier.contains(&first.offset);
    }
    // Retention has removed what lies before the first epoch, and compaction anything.
    let beginning = piece.directory.first_epoch_offset;
    beginning.is_some_and(|offset| first.offset >= offset)
        && logs.compacted_to(log, &piece.file) == 0
}
