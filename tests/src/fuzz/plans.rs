//! Fuzzes the recovery plan that `quorum` derives from node reports, and the parsers of its flags.

use krabka_format_core::filesystem::{ErrorKind, Fault, Operation, ReadFile};
use krabka_format_core::quorum::{Circumstances, Description, describe_in};
use krabka_format_core::restore::Survivor;
use krabka_format_core::voters::Addresses;

use super::assert_printable;
use crate::dumped::MemoryFile;
use crate::memory::SimulatedFilesystem;

const PATHS: [&str; 4] = ["/0", "/1", "/2", "/3"];

/// Each word of the first line is parsed as a survivor, as addresses and as a lost broker's id.
/// Each further line is a node's report.
pub(super) fn check(bytes: &[u8]) {
    let mut lines = bytes.split(|byte| *byte == b'\n');
    let circumstances =
        parse_flag_values(&String::from_utf8_lossy(lines.next().unwrap_or_default()));
    let lines = lines.filter(|line| !line.is_empty()).take(PATHS.len());
    let reports: Vec<Vec<u8>> = (lines.map(with_corrected_checksum))
        // The assignments have a checksum of their own.
        .map(|report| with_corrected_checksum(&report))
        .collect();
    let description = describe(&circumstances, &reports);
    assert_printable(&description.to_json());
    for finding in &description.findings {
        assert_printable(&finding.message);
    }
    let Some(recovery) = &description.recovery else {
        return;
    };
    assert_ne!(recovery.refused.is_some(), !recovery.steps.is_empty());
    let steps = recovery.steps.iter();
    let texts = steps.flat_map(|step| step.command.iter().chain([&step.text]));
    let notes = recovery.notes.iter().map(|note| &note.message);
    for text in texts.chain(&recovery.refused).chain(notes) {
        assert_printable(text);
    }
}

fn parse_flag_values(line: &str) -> Circumstances {
    let mut circumstances = Circumstances::default();
    for word in line.split(' ') {
        if let Ok(survivor) = word.parse::<Survivor>() {
            assert_eq!(survivor.to_string().parse(), Ok(survivor));
        }
        match word.parse::<Addresses>() {
            Ok(addresses) => circumstances.new_addresses = Some(addresses),
            Err(error) => assert_printable(&error.to_string()),
        }
        circumstances
            .lost_brokers
            .extend(word.parse::<u16>().ok().map(i32::from));
    }
    circumstances
}

fn describe(circumstances: &Circumstances, reports: &[Vec<u8>]) -> Description {
    let mut disk = SimulatedFilesystem::new();
    let mut paths = Vec::new();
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

/// Replaces a wrong checksum with the one that the error message states, so that a fuzzed report
/// gets past the integrity check.
fn with_corrected_checksum(report: &[u8]) -> Vec<u8> {
    let corrected = || {
        let description = describe(&Circumstances::default(), &[report.into()]);
        let (_, sums) = description
            .findings
            .first()?
            .message
            .split_once("have the checksum ")?;
        let (found, stated) = sums.split_once(", not ")?;
        Some(str::from_utf8(report).ok()?.replacen(stated, found, 1))
    };
    corrected().map_or_else(|| report.into(), String::into_bytes)
}
