//! Fuzzes `restore` by editing one file between its steps: a segment, a node's report, the plan, or
//! the record of a finished step. No edit may cause a panic or lose a node's file.

use sha2::{Digest as _, Sha256};

use super::assert_printable;
use crate::memory::Content;
use crate::stopped_cluster::{STAGES, STEPS, disk_with, lost_since, restore};

/// The suffix of each kind of file, and the index of the first step that reads it.
const EDITED_FILES: [(&str, usize); 4] = [
    (".log", 0),
    ("report.json", 2),
    ("plan.json", 3),
    ("done.json", 6),
];

/// The first two bytes choose the file. The rest are the edits.
pub(super) fn check(bytes: &[u8]) {
    let [kind, number, edits @ ..] = bytes else {
        return;
    };
    let (suffix, first_step) = EDITED_FILES[usize::from(*kind) % EDITED_FILES.len()];
    let mut contents = STAGES[first_step].clone();
    let mut files: Vec<_> = contents
        .iter_mut()
        .filter(|(path, _)| path.ends_with(suffix))
        .collect();
    if let (_, Content::File(file)) = files.swap_remove(usize::from(*number) % files.len()) {
        edit(file, edits);
        fix_digest(file);
    }
    let disk = disk_with(&contents);
    let undo = STEPS[3..6].iter().map(|step| format!("{step} --undo"));
    for step in STEPS[first_step..]
        .iter()
        .map(ToString::to_string)
        .chain(undo)
    {
        let (code, output) = restore(&disk, &step);
        assert!([0, 3, 4].contains(&code), "{step}: {output}");
        output.lines().for_each(assert_printable);
    }
    // An edited segment must be preserved as edited. The other edits touch none of Kafka's files.
    let before = if first_step == 0 {
        &contents
    } else {
        &STAGES[0]
    };
    assert_eq!(lost_since(before, &disk.contents()), None);
}

/// Applies edits. Each has a two-byte position, the number of bytes to remove, the number to
/// insert, and the bytes to insert.
fn edit(file: &mut Vec<u8>, mut edits: &[u8]) {
    while let [high, low, old, new, rest @ ..] = edits {
        let at = usize::from(u16::from_be_bytes([*high, *low])) % (file.len() + 1);
        let inserted;
        (inserted, edits) = rest.split_at(rest.len().min((*new).into()));
        file.splice(
            at..file.len().min(at + usize::from(*old)),
            inserted.iter().copied(),
        );
    }
}

/// Recomputes the SHA-256 in a JSON file, so that the edit gets past the integrity check.
fn fix_digest(file: &mut [u8]) {
    let digest_at = r#"{"version":1,"sha256":""#.len();
    let content = digest_at + 64 + r#"","content":"#.len()..file.len().saturating_sub(2);
    if let Some(content) = file
        .get(content)
        .filter(|_| file.starts_with(b"{\"version"))
    {
        for (byte, digits) in Sha256::digest(content)
            .iter()
            .zip(file[digest_at..].chunks_mut(2))
        {
            digits.copy_from_slice(format!("{byte:02x}").as_bytes());
        }
    }
}
