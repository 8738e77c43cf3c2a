//! Fuzzes the decoders of bootstrap records: Kafka's snapshots and krabka's records file.

use krabka_format_formatter::internal::records::kafka::snapshot::Snapshot;
use krabka_format_formatter::internal::records::krabka::{read_records_file, records_file};

use super::assert_printable;
use super::dump::fix_checksums;

/// Decodes the bytes as they are, and with correct checksums. A wrong checksum stops the decoder
/// before it reads a record.
pub(super) fn snapshots(bytes: &[u8]) {
    check_snapshot(bytes);
    let mut corrected = bytes.to_vec();
    fix_checksums(&mut corrected);
    check_snapshot(&corrected);
}

/// Checks that an accepted snapshot is encoded to the same bytes.
fn check_snapshot(bytes: &[u8]) {
    match Snapshot::decode(bytes) {
        Ok(snapshot) => assert_eq!(snapshot.encode().as_deref(), Ok(bytes)),
        Err(error) => assert_printable(&error.to_string()),
    }
}

/// Checks that the records of krabka's file survive a round trip. The bytes are compared, since a
/// missing leader and leader 0 have the same encoding.
pub(super) fn krabka(bytes: &[u8]) {
    match read_records_file(bytes) {
        Ok(records) => {
            let encoded = records_file(&records).expect("it was decoded");
            let decoded = read_records_file(&encoded).expect("it was encoded");
            assert_eq!(records_file(&decoded), Ok(encoded));
        }
        Err(error) => assert_printable(&error.to_string()),
    }
}
