//! Fuzzes `doctor` on a server log, both plain and inside a Loki export.
//!
//! The diagnosis must contain no control character and no planted secret, and must not depend on
//! the size of the reads.

use krabka_format_disks::doctor::{Verdict, examine_log, is_server_log};
use serde_json::json;

use super::assert_printable;
use crate::dumped::MemoryFile;

/// A password that no input contains by chance. It replaces the byte values 1 and 2.
const SECRET: &str = "w7Qz2kV9xT";

pub(super) fn check(bytes: &[u8]) {
    is_server_log(bytes); // Must not panic.
    // The fuzzer can learn `SECRET` by tracing comparisons. Skip such inputs: `doctor` masks a
    // secret only after a key such as `password=`.
    if String::from_utf8_lossy(bytes).contains(SECRET) {
        return;
    }
    // Check the unchanged input first, because planting secrets breaks a gzip stream.
    check_diagnosis(bytes);
    let mut log = Vec::new();
    for byte in bytes {
        match byte {
            1 => log.extend(format!(" password={SECRET}").bytes()),
            2 => log.extend(format!(" password=kafka-{SECRET}").bytes()),
            _ => log.push(*byte),
        }
    }
    check_diagnosis(&log);
    let record = json!({"line": String::from_utf8_lossy(&log), "timestamp": "1"});
    check_diagnosis(record.to_string().as_bytes());
}

fn check_diagnosis(log: &[u8]) {
    // `u64::MAX` means that the size is unknown, as for a pipe.
    let file = || MemoryFile::new(log.to_vec()).with_size(u64::MAX);
    let diagnosis = examine_log(&mut file());
    assert_eq!(diagnosis, examine_log(&mut file().with_max_read(7)));
    // A log alone never proves that the next start succeeds.
    assert_ne!(diagnosis.verdict, Verdict::Starts);
    assert!(
        !diagnosis.findings.is_empty() && !diagnosis.to_json().contains(SECRET),
        "{diagnosis:?}"
    );
    for finding in &diagnosis.findings {
        assert_printable(&finding.message);
        finding
            .kafka_logs
            .iter()
            .for_each(|line| assert_printable(line));
    }
}
