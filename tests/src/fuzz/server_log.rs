//! Any bytes as the log of a node. The answer has no control character and no planted secret, and does
//! not depend on the parts in which the bytes come. The same holds for the bytes inside a Loki export.

use krabka_format_core::doctor::Verdict;
use krabka_format_core::filesystem::{Fault, ReadFile};
use krabka_format_disks::doctor::{examine_log, is_server_log};
use serde_json::json;

use super::assert_shown;

/// No input has it by chance.
const SECRET: &str = "w7Qz2kV9xT";

/// Bytes that come in parts of at most this length.
#[derive(Debug)]
struct Parts<'a>(&'a [u8], usize);

impl ReadFile for Parts<'_> {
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
    // Planting secrets would break a gzip stream.
    check_answer(bytes);
    let mut log = Vec::new();
    for byte in bytes {
        match byte {
            1 => log.extend(format!(" password={SECRET}").bytes()),
            2 => log.extend(format!(" password=kafka-{SECRET}").bytes()),
            _ => log.push(*byte),
        }
    }
    check_answer(&log);
    let record = json!({"line": String::from_utf8_lossy(&log), "timestamp": "1"});
    check_answer(record.to_string().as_bytes());
}

fn check_answer(log: &[u8]) {
    let answer = examine_log(&mut Parts(log, usize::MAX));
    assert_eq!(answer, examine_log(&mut Parts(log, 7)));
    assert_ne!(answer.verdict, Verdict::Starts);
    assert!(
        !answer.findings.is_empty() && !answer.to_json().contains(SECRET),
        "{answer:?}"
    );
    for finding in &answer.findings {
        assert_shown(&finding.message);
        finding
            .kafka_logs
            .iter()
            .for_each(|line| assert_shown(line));
    }
}
