//! A restore in which one file is changed before a step: a segment, a report, the plan, or a record.

use sha2::{Digest as _, Sha256};

use super::assert_shown;
use crate::cold::{STAGES, STEPS, disk_with, lost_since, restore};
use crate::memory::Content;

/// The ending of the files, and the first step that reads them.
const CHANGED: [(&str, usize); 4] = [
    (".log", 0),
    ("report.json", 2),
    ("plan.json", 3),
    ("done.json", 6),
];

/// Two bytes choose the file. Each edit has its position, the numbers of old and new bytes, and those.
pub(super) fn check(bytes: &[u8]) {
    let [kind, number, edits @ ..] = bytes else {
        return;
    };
    let (ending, first) = CHANGED[usize::from(*kind) % CHANGED.len()];
    let mut contents = STAGES[first].clone();
    let mut files: Vec<_> = contents
        .iter_mut()
        .filter(|(path, _)| path.ends_with(ending))
        .collect();
    if let (_, Content::File(file)) = files.swap_remove(usize::from(*number) % files.len()) {
        edit(file, edits);
        reseal(file);
    }
    let disk = disk_with(&contents);
    let undo = STEPS[3..6].iter().map(|step| format!("{step} --undo"));
    for step in STEPS[first..].iter().map(ToString::to_string).chain(undo) {
        let (code, said) = restore(&disk, &step);
        assert!([0, 3, 4].contains(&code), "{step}: {said}");
        said.lines().for_each(assert_shown);
    }
    // A changed segment has to stay as it was changed. The other changes touch no file of a node's own.
    let before = if first == 0 { &contents } else { &STAGES[0] };
    assert_eq!(lost_since(before, &disk.contents()), None);
}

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

/// Lets the changed content reach the rules.
fn reseal(file: &mut [u8]) {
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
