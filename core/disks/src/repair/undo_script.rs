//! The script that undoes a repair. It is stored before the first change, so it must also be right
//! for a repair that was interrupted, and when it runs a second time.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::FsError;
use krabka_format_formatter::internal::diagnostics::Transfer;
use krabka_format_formatter::internal::filesystem::{join, join_all};

use super::disks::Disks;
use super::progress::has_text;
use super::record::{Attempt, BEGUN, REVERTED, Record};
use crate::remedy::{Change, Edit, EntryPath, command_on};

const PREAMBLE: &str = r#"# Undoes a repair of krabka-format. Run it with sh, and only if the node has not started since.
# It deletes and overwrites nothing, and skips the steps that were never done.
has() { [ -e "$1" ] || [ -L "$1" ]; }
fail() { printf '%s\n' "$1" >&2; exit 1; }
require_script() { cmp -s "$1" "$0" || fail 'Run this script from the directory in which repair ran.'; }
# Moves $1, which the repair has set aside, back to $2.
put_back() {
    has "$1" || return 0
    if has "$2"; then ls -dq "$2" >&2; fail 'This entry is in the way. The undo has stopped.'; fi
    mv -n "$1" "$2" || exit
}
# Moves $1 to $2. Unless $3 exists, $1 is still the entry that the repair was to replace.
take_out() {
    if has "$1" && ! has "$2" && has "${3-$1}"; then mv -n "$1" "$2" || exit; fi
}
"#;

pub(super) struct UndoScript {
    /// The file name in the folder of the attempt.
    pub(super) name: String,
    pub(super) path: String,
    pub(super) text: String,
    pub(super) exists: bool,
}

impl UndoScript {
    /// Returns `None` if there is nothing to undo, or a path is not UTF-8.
    ///
    /// The script has the log directories as they were given. A run that spells them differently
    /// gets a script of its own, because no file is overwritten.
    pub(super) fn prepare(
        disks: &Disks,
        attempt: &Attempt,
        record: &Record,
        paths: &[String],
    ) -> Result<Option<Self>, FsError> {
        if record.work.changes().next().is_none() {
            return Ok(None);
        }
        let disk = disks.folder(record.disk_index())?;
        let mut name = String::from("undo.sh");
        for number in 2..u32::MAX {
            let file = &attempt.file(&name);
            let path = join_all(&disk.path, file);
            let Some(text) = render(&path, attempt, record, paths) else {
                break;
            };
            let exists = disk.kind_below(file)?.is_some();
            if !exists || has_text(disk, file, &text)? {
                return Ok(Some(Self {
                    name,
                    path,
                    text,
                    exists,
                }));
            }
            name = format!("undo-{number}.sh");
        }
        Ok(None)
    }
}

fn render(own_path: &str, attempt: &Attempt, record: &Record, paths: &[String]) -> Option<String> {
    // Retiring the record makes the next repair start afresh, instead of resuming this one.
    let record_dir = paths.get(record.disk_index())?;
    let begun = join_all(record_dir, &attempt.file(BEGUN));
    let reverted = join_all(record_dir, &attempt.file(REVERTED));
    let mut lines = Vec::from([command_on("take_out", &[&begun, &reverted])?]);
    // Maps each vacated path to the new path of its former entry.
    let mut vacated: BTreeMap<&EntryPath, String> = BTreeMap::new();
    for (index, change) in record.work.changes().enumerate() {
        let Change { entry_path, edit } = change;
        let disk = paths.get(entry_path.disk)?;
        let path = entry_path.path(paths);
        let of_holder = || vacated.get(&entry_path.top_directory()?);
        let replaced = vacated.get(entry_path).or_else(of_holder);
        let take_out = |to: &str| match replaced {
            Some(replaced) => command_on("take_out", &[&path, to, replaced]),
            None => command_on("take_out", &[&path, to]),
        };
        match edit {
            Edit::MoveAside | Edit::Replace => {
                let aside = join_all(disk, &attempt.moved_path(change));
                lines.push(command_on("put_back", &[&aside, &path])?);
                vacated.insert(entry_path, aside);
            }
            Edit::Rename(name) => {
                let renamed = join(disk, name);
                lines.push(command_on("put_back", &[&renamed, &path])?);
                vacated.insert(entry_path, renamed);
            }
            Edit::Return {
                from,
                by: Transfer::Rename,
                ..
            } => {
                lines.push(take_out(&from.path(paths))?);
                vacated.insert(from, path);
            }
            Edit::Return { .. }
            | Edit::Write(_)
            | Edit::AddDirectory { .. }
            | Edit::Salvage(_)
            | Edit::Restore(_) => lines.push(take_out(&attempt.undone_path(disk, index))?),
        }
    }
    lines.push(command_on("require_script", &[own_path])?);
    lines.reverse();
    Some(format!("{PREAMBLE}{}\n", lines.join("\n")))
}
