//! Helpers that read the golden logs, split logs into batches, and dump a directory in memory.

use std::fs;
use std::ops::Range;
use std::path::PathBuf;

use krabka_format_disks::dump::{Dump, Options, OutputFormat};
use krabka_format_formatter::filesystem::Filesystem as _;
use krabka_format_tests::dumped::CapturedDump;
use krabka_format_tests::golden;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::suite::Context;

/// The logs that Kafka 4.4.0 dumped, each in its own subdirectory.
pub(crate) const LOGS: &str = "kafka-4.4.0/dump";

/// The name of a segment that begins at offset 0.
pub(crate) const SEGMENT: &str = "00000000000000000000.log";

pub(crate) const METADATA_SEGMENT: &str = "d/__cluster_metadata-0/00000000000000000000.log";
pub(crate) const CHECKPOINT: &str =
    "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";
pub(crate) const CLUSTER: &str = "4L6g3nShT-eMCtK--X86sw";

/// The log with every type of record. Its last batch is compressed.
pub(crate) const EVERY_TYPE: &str = "log-4.4-trunk/00000000000000000000.log";

/// The size of the first batch of [`EVERY_TYPE`].
pub(crate) const FIRST_BATCH_SIZE: usize = 174;

/// The Kafka versions that have a log and a snapshot in `metadata-logs`.
pub(crate) const RELEASES: [&str; 8] = [
    "3.2.3", "3.3.2", "3.5.2", "3.7.2", "3.9.1", "4.0.0", "4.1.1", "4.2.0",
];

pub(crate) fn options_for(form: OutputFormat) -> Options {
    Options {
        form,
        ..Options::default()
    }
}

/// Returns the byte range of each batch. A batch begins with its offset (8 bytes), and the length
/// of the rest (4 bytes).
pub(crate) fn batch_ranges(log: &[u8]) -> Vec<Range<usize>> {
    let mut ranges = Vec::new();
    let mut start = 0;
    while start < log.len() {
        let length = log[start + 8..start + 12].try_into().expect("4 bytes");
        let end = start + 12 + u32::from_be_bytes(length) as usize;
        ranges.push(start..end);
        start = end;
    }
    ranges
}

/// Recomputes the CRC in a batch header, which covers everything after the CRC.
pub(crate) fn set_checksum(batch: &mut [u8]) {
    let checksum = crc32c::crc32c(&batch[21..]);
    batch[17..21].copy_from_slice(&checksum.to_be_bytes());
}

/// Returns the bytes of a golden log, by its path in [`LOGS`].
pub(crate) fn log(name: &str) -> Vec<u8> {
    golden::bytes(&format!("{LOGS}/{name}"))
}

/// Returns a batch with one metadata record, at this offset. The batch has 72 bytes.
pub(crate) fn batch_at(offset: u64) -> Vec<u8> {
    let batch = log("starts-at-7/00000000000000000007.log");
    // No checksum covers the offset.
    [&offset.to_be_bytes(), &batch[8..72]].concat()
}

/// Dumps the directory `path` of a file system in memory.
pub(crate) fn dump_directory(
    disk: &SimulatedFilesystem,
    path: &str,
    options: &Options,
) -> CapturedDump {
    let opened = disk.open(path).expect("it is there");
    let mut output = CapturedDump::default();
    let mut dump = Dump::new(options);
    dump.directory(path, opened.directory.as_ref(), &mut output);
    output.code = dump.finish(&mut output).number();
    output
}

/// Returns the output of Kafka 4.4.0 for a golden log.
pub(crate) fn kafka_dump(name: &str) -> String {
    golden::text(&format!("{LOGS}/{name}.dump.txt"))
}

/// Writes a golden log into the directory of the case, under the same path.
pub(crate) fn write_log(context: &Context, name: &str) {
    context.write(name, log(name));
}

/// Returns the paths of all golden logs in [`LOGS`], in order.
pub(crate) fn all_logs() -> Vec<String> {
    let logs = logs_below(LOGS);
    assert!(logs.len() > 40, "{}", logs.len());
    logs
}

/// Returns the sorted paths of the golden logs and snapshots in the subdirectories of `directory`.
pub(crate) fn logs_below(directory: &str) -> Vec<String> {
    let root = golden::path(directory);
    let mut logs = Vec::new();
    for case in entries(&root).into_iter().filter(|path| path.is_dir()) {
        for file in entries(&case) {
            let is_log = file
                .extension()
                .is_some_and(|suffix| suffix == "log" || suffix == "checkpoint");
            if is_log {
                let name = file.strip_prefix(&root).expect("it is below");
                logs.push(name.to_str().expect("it is ASCII").to_owned());
            }
        }
    }
    logs
}

fn entries(directory: &PathBuf) -> Vec<PathBuf> {
    let listed = fs::read_dir(directory).expect("it is a directory");
    let mut paths: Vec<PathBuf> = listed
        .map(|entry| entry.expect("it is listed").path())
        .collect();
    paths.sort();
    paths
}
