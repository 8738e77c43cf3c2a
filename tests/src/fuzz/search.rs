//! Fuzzes the search for misplaced records. A real node's disk lacks one segment, and the input is
//! stored where a misplaced copy might be. Then `doctor` and its repair command run.

use super::assert_printable;
use super::dump::{fix_checksums, parse_json};
use super::nodes::FILES;
use super::repair::assert_no_file_lost;
use crate::memory::SimulatedFilesystem;
use crate::platform::SimulatedPlatform;

const LOST_SEGMENT: &str = "/d2/orders-1/00000000000000000013.log";

const MISPLACED_PATHS: [&str; 4] = [
    "/d2/orders-1/00000000000000000013.log.1",
    "/d2/lost+found/#12",
    "/d1/orders-1.old/00000000000000000013.log",
    "/d1/__cluster_metadata-0/00000000000000000036.log.gz",
];

/// Checks that the printed command succeeds, and loses no file.
/// The first byte chooses the place, and whether checksums are corrected.
pub(super) fn check(bytes: &[u8]) {
    let Some((choice, content)) = bytes.split_first() else {
        return;
    };
    let mut content = content.to_vec();
    if choice & 4 != 0 {
        fix_checksums(&mut content);
    }
    let files = FILES
        .iter()
        .filter(|(path, _)| !path.starts_with(LOST_SEGMENT));
    let disk = files.fold(SimulatedFilesystem::new(), |disk, (path, bytes)| {
        disk.file(path, bytes.clone())
    });
    let disk = disk.file(MISPLACED_PATHS[usize::from(choice % 4)], content);
    let before = disk.contents();
    let mut doctor = SimulatedPlatform::new(&disk);
    doctor.run(&["doctor", "--json", "/d1", "/d2"]);
    assert_printable(&doctor.stdout[0]);
    assert_eq!(disk.contents(), before);
    let diagnosis = parse_json(&doctor.stdout[0]);
    let Some(command) = diagnosis.get("command").and_then(|line| line.as_str()) else {
        return;
    };
    let mut repair = SimulatedPlatform::new(&disk);
    let code = repair.run(&command.split(' ').skip(1).collect::<Vec<_>>());
    assert_eq!(code, 0, "{:?}", repair.stderr);
    assert_no_file_lost(&before, &disk.contents());
}
