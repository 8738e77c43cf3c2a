//! Recognises *leftovers*, the files of an interrupted run, by their first bytes.
//!
//! Another program may have written a file with one of the formatter's names, so the name is not
//! enough. The file can't be parsed either, since it may be cut anywhere. After a crash, a file
//! that wasn't synced is empty, or has a prefix of its content, zeros, or both
//! (`docs/internals/durability.md`). So a file is recognised if its first bytes fit one of these
//! cases.

use crate::filesystem::{Directory, ErrorKind, Fault, FsError, ReadFile, fill, join};
use crate::layout::{BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, ZERO_CHECKPOINT};
use crate::meta_properties::TEMPORARY_FILE_NAME;

/// The number of leading bytes that identify a file of the formatter.
pub const TELLING_BYTES: usize = 35;

/// The placeholder for a byte that differs from run to run.
const WILDCARD: u8 = b'?';

/// The first bytes of each file that this formatter, krabka 1.x or krabka 0.x writes before
/// `meta.properties`.
///
/// krabka 0.x wrote `meta.properties.json` instead, which the formatter ignores. So its directories
/// count as interrupted, and are formatted again.
const SIGNATURES: [(&str, &[u8]); 8] = [
    // The empty comment and the date that Java writes.
    (TEMPORARY_FILE_NAME, b"#\n#??? ??? ?? ??:??:?? "),
    // A version, and then the first record: its length, its type, and the length
    // of the name of the feature.
    (
        BOOTSTRAP_RECORDS,
        b"\0\0\x1e\0\0\0\x11\0\0\0\x10\0\0\0\0\0\0\0metadata.version",
    ),
    (
        BOOTSTRAP_RECORDS,
        b"\x1e\0\0\0\x11\0\0\0\x10\0\0\0\0\0\0\0metadata.version",
    ),
    (
        BOOTSTRAP_MANIFEST,
        b"{\n  \"version\": 1,\n  \"cluster_id\": \"",
    ),
    (
        BOOTSTRAP_MANIFEST,
        b"{\n  \"schema\": 1,\n  \"cluster_id\": \"",
    ),
    // A control batch of magic 2 at offset 0 and epoch 0, with any length and checksum. The last
    // number counts the records after the first: kraft.version, and the voters, which Kafka and
    // earlier releases leave out if they are not known.
    // Kafka's checkpoint of a static quorum has neither of these records.
    (
        ZERO_CHECKPOINT,
        b"\0\0\0\0\0\0\0\0????\0\0\0\0\x02????\0\x20\0\0\0\x01",
    ),
    (
        ZERO_CHECKPOINT,
        b"\0\0\0\0\0\0\0\0????\0\0\0\0\x02????\0\x20\0\0\0\x02",
    ),
    // The same batch with only the header of a snapshot.
    (
        BOOTSTRAP_CHECKPOINT,
        b"\0\0\0\0\0\0\0\0????\0\0\0\0\x02????\0\x20\0\0\0\0",
    ),
];

/// Returns whether a file can be a leftover of an interrupted run. `prefix` has the first
/// [`TELLING_BYTES`] bytes of the file, or the whole file if it is shorter.
///
/// ```
/// use krabka_format_formatter::internal::log_directories::unfinished::can_be_left;
///
/// assert!(can_be_left("bootstrap.json", b"{\n  \"version\": 1,\n  \"clu"));
/// assert!(can_be_left("bootstrap.json", &[0; 35]));
/// assert!(!can_be_left("bootstrap.json", b"{\"servers\": [\"a:9092\"]}"));
/// assert!(!can_be_left("orders.json", b""));
/// ```
pub fn can_be_left(name: &str, prefix: &[u8]) -> bool {
    let written = trim_trailing_zeros(prefix);
    SIGNATURES
        .iter()
        .any(|(known, expected)| *known == name && matches_signature(expected, written))
}

fn trim_trailing_zeros(mut bytes: &[u8]) -> &[u8] {
    while let [rest @ .., 0] = bytes {
        bytes = rest;
    }
    bytes
}

fn matches_signature(expected: &[u8], written: &[u8]) -> bool {
    let mut pairs = expected.iter().zip(written);
    pairs.all(|(expected, written)| *expected == WILDCARD || expected == written)
}

/// Returns whether the regular file `name` can be a leftover of an interrupted run.
///
/// # Errors
/// The file can't be read, so nothing is known about its origin.
pub(crate) fn is_leftover(
    path: &str,
    directory: &dyn Directory,
    name: &str,
) -> Result<bool, FsError> {
    let with_path = |fault| FsError {
        path: join(path, name),
        fault,
    };
    let mut file = match directory.open_file(name) {
        Ok(file) => file,
        // The file has been removed since it was listed. Only another run of the formatter does
        // that.
        Err(fault) if fault.kind == ErrorKind::NotFound => return Ok(true),
        Err(fault) if fault.kind == ErrorKind::NotARegularFile => return Ok(false),
        Err(fault) => return Err(with_path(fault)),
    };
    reads_as_left(name, file.as_mut()).map_err(with_path)
}

/// Reads at most [`TELLING_BYTES`] bytes of an open file, and applies [`can_be_left`] to them.
///
/// # Errors
/// The same as [`ReadFile::read`].
pub fn reads_as_left(name: &str, file: &mut dyn ReadFile) -> Result<bool, Fault> {
    // Missing bytes are zeros here, as after a crash.
    let mut prefix = [0; TELLING_BYTES];
    fill(file, &mut prefix)?;
    Ok(can_be_left(name, &prefix))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_as_many_bytes_as_the_longest_signature() {
        let lengths = SIGNATURES.iter().map(|(_, prefix)| prefix.len());
        assert_eq!(lengths.max(), Some(TELLING_BYTES));
    }

    macro_rules! golden {
        ($name:literal) => {
            include_bytes!(concat!(
                env!("CARGO_MANIFEST_DIR"),
                "/../../tests/data/",
                $name
            ))
            .as_slice()
        };
    }

    /// The bytes are those of krabka's own crates and of Apache Kafka.
    #[test]
    fn recognises_files_that_a_crash_cut_off() {
        let records = golden!("krabka-1.x/bootstrap-mv30-full.records.bin");
        for (name, whole) in [
            (BOOTSTRAP_RECORDS, records),
            // krabka 0.x wrote no version.
            (BOOTSTRAP_RECORDS, &records[2..]),
            (
                BOOTSTRAP_MANIFEST,
                golden!("krabka-1.x/bootstrap-mv30-full.json"),
            ),
            (
                ZERO_CHECKPOINT,
                golden!(
                    "kafka-4.4-trunk/initial/meta/__cluster_metadata-0/\
                     00000000000000000000-0000000000.checkpoint"
                ),
            ),
            (
                BOOTSTRAP_CHECKPOINT,
                golden!("kafka-4.3.1/static/d1/bootstrap.checkpoint"),
            ),
            (
                TEMPORARY_FILE_NAME,
                golden!("kafka-4.4-trunk/standalone/d1/meta.properties"),
            ),
        ] {
            for length in 0..=whole.len() {
                let mut left = whole[..length].to_vec();
                assert!(can_be_left(name, &left), "{name}, {length} bytes");
                left.resize(whole.len(), 0);
                assert!(can_be_left(name, &left), "{name}, {length}, then zeros");
            }
        }
    }

    /// This formatter writes no zero checkpoint for a static quorum.
    #[test]
    fn kafkas_checkpoint_of_a_static_quorum_is_foreign() {
        let checkpoint = golden!(
            "kafka-4.4-trunk/static/d1/__cluster_metadata-0/\
             00000000000000000000-0000000000.checkpoint"
        );
        assert!(!can_be_left(ZERO_CHECKPOINT, &checkpoint[..TELLING_BYTES]));
    }

    #[test]
    fn rejects_files_that_begin_differently() {
        for (name, prefix) in [
            (BOOTSTRAP_MANIFEST, "x"),
            (BOOTSTRAP_MANIFEST, "{}"),
            (BOOTSTRAP_MANIFEST, "{\n  \"servers\": [\"a:9092\"]\n}\n"),
            (BOOTSTRAP_MANIFEST, "{\n  \"version\": 2,\n"),
            (BOOTSTRAP_MANIFEST, "{\"version\":1,\"cluster_id\":\""),
            (BOOTSTRAP_RECORDS, "records"),
            (BOOTSTRAP_RECORDS, "\0\u{1}"),
            (TEMPORARY_FILE_NAME, "node.id=1\n"),
            (TEMPORARY_FILE_NAME, "#Thu Jan 01 00:00:00 UTC 1970\n"),
            (TEMPORARY_FILE_NAME, "#\n# of the old disk\n"),
            (ZERO_CHECKPOINT, "a list of what was checked"),
            (ZERO_CHECKPOINT, "\0\0\0\0\0\0\0\u{1}"),
            // No run of the formatter writes a file with this name.
            ("orders.json", ""),
        ] {
            let is_leftover = can_be_left(name, prefix.as_bytes());
            assert!(!is_leftover, "{name} {prefix:?}");
        }
    }
}
