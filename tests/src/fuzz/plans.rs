//! The plan of a restore from any reports, and the flags of a plan and of its commands.

use krabka_format_core::filesystem::{ErrorKind, Fault, Operation, ReadFile};
use krabka_format_core::quorum::{Circumstances, Description, describe_in};
use krabka_format_core::restore::Survivor;
use krabka_format_core::voters::Addresses;

use super::assert_shown;
use crate::dumped::MemoryFile;
use crate::memory::MemoryFilesystem;

const PATHS: [&str; 4] = ["/0", "/1", "/2", "/3"];

/// The first line has words, each of which is tried as a survivor, as addresses and as a lost broker.
/// The other lines are reports.
pub(super) fn check(bytes: &[u8]) {
    let mut lines = bytes.split(|byte| *byte == b'\n');
    let circumstances = read_words(&String::from_utf8_lossy(lines.next().unwrap_or_default()));
    let lines = lines.filter(|line| !line.is_empty()).take(PATHS.len());
    let reports: Vec<Vec<u8>> = (lines.map(with_right_checksum))
        // The assignments have a checksum of their own.
        .map(|report| with_right_checksum(&report))
        .collect();
    let answer = describe(&circumstances, &reports);
    assert_shown(&answer.to_json());
    for finding in &answer.findings {
        assert_shown(&finding.message);
    }
    let Some(recovery) = &answer.recovery else {
        return;
    };
    assert_ne!(recovery.refused.is_some(), !recovery.steps.is_empty());
    let steps = recovery.steps.iter();
    let texts = steps.flat_map(|step| step.command.iter().chain([&step.text]));
    let notes = recovery.notes.iter().map(|note| &note.message);
    for text in texts.chain(&recovery.refused).chain(notes) {
        assert_shown(text);
    }
}

fn read_words(line: &str) -> Circumstances {
    let mut circumstances = Circumstances::default();
    for word in line.split(' ') {
        if let Ok(survivor) = word.parse::<Survivor>() {
            assert_eq!(survivor.to_string().parse(), Ok(survivor));
        }
        match word.parse::<Addresses>() {
            Ok(addresses) => circumstances.new_addresses = Some(addresses),
            Err(error) => assert_shown(&error.to_string()),
        }
        circumstances
            .lost_brokers
            .extend(word.parse::<u16>().ok().map(i32::from));
    }
    circumstances
}

fn describe(circumstances: &Circumstances, reports: &[Vec<u8>]) -> Description {
    let (mut disk, mut paths) = (MemoryFilesystem::new(), Vec::new());
    for path in &PATHS[..reports.len()] {
        disk = disk.file(path, "");
        paths.push((*path).to_owned());
    }
    let open = |path: &str| -> Result<Box<dyn ReadFile>, Fault> {
        let number = PATHS.iter().position(|known| *known == path);
        let number = number.ok_or(Fault::new(Operation::Open, ErrorKind::NotFound))?;
        Ok(Box::new(MemoryFile::new(reports[number].clone())))
    };
    describe_in(circumstances, &paths, &disk, &open)
}

/// Takes the checksum from the error, so that changed facts reach the rules.
fn with_right_checksum(report: &[u8]) -> Vec<u8> {
    let mended = || {
        let answer = describe(&Circumstances::default(), &[report.into()]);
        let (_, sums) = answer
            .findings
            .first()?
            .message
            .split_once("have the checksum ")?;
        let (found, stated) = sums.split_once(", not ")?;
        Some(str::from_utf8(report).ok()?.replacen(stated, found, 1))
    };
    mended().map_or_else(|| report.into(), String::into_bytes)
}
