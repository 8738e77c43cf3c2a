//! Functions that read the golden logs, write them into the directory of a test case, and dump a
//! directory in memory.

use std::fs;
use std::path::PathBuf;

use krabka_format_core::dump::{Dump, Options};
use krabka_format_core::filesystem::Filesystem as _;
use krabka_format_tests::dumped::CapturedDump;
use krabka_format_tests::golden;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::suite::Context;

/// The folder with the logs that Kafka 4.4.0 dumped. Each log has its own
/// subfolder.
pub(crate) const LOGS: &str = "kafka-4.4.0/dump";

/// The name of a segment that begins at offset 0.
pub(crate) const SEGMENT: &str = "00000000000000000000.log";

/// The log with every type of record. Its last batch is compressed.
pub(crate) const EVERY_TYPE: &str = "log-4.4-trunk/00000000000000000000.log";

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
pub(crate) fn dumped_directory(
    disk: &SimulatedFilesystem,
    path: &str,
    options: &Options,
) -> CapturedDump {
    let opened = disk.open(path).expect("it is there");
    let mut dumped = CapturedDump::default();
    let mut dump = Dump::new(options);
    dump.directory(path, opened.directory.as_ref(), &mut dumped);
    dumped.code = dump.finish(&mut dumped).number();
    dumped
}

/// Returns the output of Kafka 4.4.0 for a golden log.
pub(crate) fn dumped(name: &str) -> String {
    golden::text(&format!("{LOGS}/{name}.dump.txt"))
}

/// Writes a golden log into the directory of the case, under the same path.
pub(crate) fn put(context: &Context, name: &str) {
    context.write(name, log(name));
}

/// Returns the paths of all golden logs in [`LOGS`], in order.
pub(crate) fn all_logs() -> Vec<String> {
    let logs = logs_below(LOGS);
    assert!(logs.len() > 40, "{}", logs.len());
    logs
}

/// Returns the paths of the golden logs and snapshots in the subfolders of
/// `folder`, in order.
pub(crate) fn logs_below(folder: &str) -> Vec<String> {
    let root = golden::path(folder);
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
