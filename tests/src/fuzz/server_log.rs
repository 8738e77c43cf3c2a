//! Fuzzes `doctor` on a server log, both plain and inside a Loki export.
//!
//! The diagnosis must contain no control character and no planted secret, and must not depend on
//! the size of the reads.

use krabka_format_core::doctor::Verdict;
use krabka_format_core::filesystem::{Fault, ReadFile};
use krabka_format_disks::doctor::{examine_log, is_server_log};
use serde_json::json;

use super::assert_printable;

/// A password that no input contains by chance. The input bytes 1 and 2 insert it.
const SECRET: &str = "w7Qz2kV9xT";

/// The unread bytes, and the maximum length of one read.
#[derive(Debug)]
struct ChunkedReader<'a>(&'a [u8], usize);

impl ReadFile for ChunkedReader<'_> {
    fn size(&self) -> u64 {
        u64::MAX
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        let length = self.0.len().min(self.1).min(buffer.len());
        buffer[..length].copy_from_slice(self.0.split_off(..length).expect("it is there"));
        Ok(length)
    }
}

pub(super) fn check(bytes: &[u8]) {
    is_server_log(bytes);
    // The fuzzer learns the password from comparisons. Without a key before it, it is no secret.
    if String::from_utf8_lossy(bytes).contains(SECRET) {
        return;
    }
    // Planting secrets would break a gzip stream.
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
    let answer = examine_log(&mut ChunkedReader(log, usize::MAX));
    assert_eq!(answer, examine_log(&mut ChunkedReader(log, 7)));
    assert_ne!(answer.verdict, Verdict::Starts);
    assert!(
        !answer.findings.is_empty() && !answer.to_json().contains(SECRET),
        "{answer:?}"
    );
    for finding in &answer.findings {
        assert_printable(&finding.message);
        finding
            .kafka_logs
            .iter()
            .for_each(|line| assert_printable(line));
    }
}
