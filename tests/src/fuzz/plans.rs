//! Fuzzes the answer that `quorum` derives from node reports, and the addresses of `restore plan`.

use krabka_format_disks::quorum::{self, Description};
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation, ReadFile};
use krabka_format_formatter::internal::voters::Addresses;

use super::assert_printable;
use crate::dumped::MemoryFile;
use crate::memory::SimulatedFilesystem;

const PATHS: [&str; 4] = ["/0", "/1", "/2", "/3"];

/// The first line is parsed as addresses. Each further line is a node's report.
pub(super) fn check(bytes: &[u8]) {
    let mut lines = bytes.split(|byte| *byte == b'\n');
    let addresses = String::from_utf8_lossy(lines.next().unwrap_or_default());
    if let Err(error) = addresses.parse::<Addresses>() {
        assert_printable(&error.to_string());
    }
    let lines = lines.filter(|line| !line.is_empty()).take(PATHS.len());
    let reports: Vec<Vec<u8>> = (lines.map(with_corrected_checksum))
        // The assignments have a checksum of their own.
        .map(|report| with_corrected_checksum(&report))
        .collect();
    let description = describe(&reports);
    assert_printable(&description.to_json());
    for finding in &description.findings {
        assert_printable(&finding.message);
    }
}

fn describe(reports: &[Vec<u8>]) -> Description {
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
    quorum::describe(&paths, false, true, &disk, &open)
}

/// Replaces a wrong checksum with the one that the error message states, so that a fuzzed report
/// gets past the integrity check.
fn with_corrected_checksum(report: &[u8]) -> Vec<u8> {
    let corrected = || {
        let description = describe(&[report.into()]);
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
