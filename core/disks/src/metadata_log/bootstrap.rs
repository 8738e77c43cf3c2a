//! Reads krabka's bootstrap records in `bootstrap.records.bin`. The records have no offsets, so
//! they are numbered from 0. `bootstrap.json` has the same records.

use alloc::format;
use alloc::string::ToString as _;

use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::internal::records::kafka::log::{Window, to_u64};
use krabka_format_formatter::internal::records::kafka::metadata;
use krabka_format_formatter::internal::records::krabka::{ManifestFile, record};
use krabka_format_formatter::records::MetadataRecord::{ClientQuota, FeaturesEpoch, TopicConfig};

use super::damage::Damage;
use super::report::Report;
use super::sink::{BootstrapEntry, Event, Sink};
use super::verdict::{Contents, NotRead};

/// The maximum length of `bootstrap.json`. It is read into memory as a whole, with its records.
const MAX_MANIFEST_BYTES: usize = 32 << 20;

/// The version that krabka 1.x writes at the beginning of the file.
const VERSION: [u8; 2] = [0, 0];

/// The maximum length of a record. krabka limits each string and each list in a record to 4 MiB. A
/// record with several fields of that length exceeds this maximum, and is reported as damaged.
const MAX_RECORD_BYTES: usize = 8 << 20;

/// Reads `bootstrap.records.bin` to its end, or to the first bytes that cannot be a record.
pub(super) fn read_records_file(
    window: &mut Window<'_>,
    sink: &mut dyn Sink,
    report: &mut Report<'_>,
) -> Result<Contents, Fault> {
    read_records(window, sink, report)?;
    if !window.has_shrunk() {
        require_records(report);
    }
    Ok(Contents::Records(report.tally.records))
}

/// Reports a file without records. The formatter always writes at least the level of
/// `metadata.version`.
fn require_records(report: &mut Report<'_>) {
    if report.tally.records == 0 && !report.tally.has_failed() && report.output.is_read() {
        report.file_damage(&Damage::BootstrapFile("the file holds no record".into()));
    }
}

fn read_records(
    window: &mut Window<'_>,
    sink: &mut dyn Sink,
    report: &mut Report<'_>,
) -> Result<(), Fault> {
    let version = window.peek(VERSION.len())?.to_vec();
    if window.has_shrunk() {
        return Ok(());
    }
    if version != VERSION {
        let text = format!("the file begins with version {version:?} instead of 0");
        report.damage_at(0, 0, &Damage::BootstrapFile(text));
        return Ok(());
    }
    window.skip(to_u64(VERSION.len()))?;
    let mut index = 0_i64;
    while window.left() > 0 && report.should_continue(window.position()) {
        let position = window.position();
        let length = window.peek(4)?.try_into().map(u32::from_le_bytes);
        if window.has_shrunk() {
            return Ok(());
        }
        let Ok(length) = length else {
            report.bootstrap_damage(Some(position), index, "truncated length prefix");
            return Ok(());
        };
        let size = usize::try_from(length).unwrap_or(usize::MAX);
        if u64::from(length).saturating_add(4) > window.left() || size > MAX_RECORD_BYTES {
            report.bootstrap_damage(Some(position), index, "truncated record body");
            return Ok(());
        }
        window.skip(4)?;
        if window.peek(size)?.len() < size {
            return Ok(()); // the file became shorter
        }
        emit_record(window.peek(size)?, Some(position), index, sink, report);
        window.skip(to_u64(size))?;
        index = index.saturating_add(1);
    }
    Ok(())
}

/// Reads `bootstrap.json`, and returns the number of its records and its cluster id. `None` if it
/// cannot be parsed or read whole.
pub(super) fn read_manifest(
    window: &mut Window<'_>,
    sink: &mut dyn Sink,
    report: &mut Report<'_>,
) -> Result<Option<Contents>, Fault> {
    let max_bytes = to_u64(MAX_MANIFEST_BYTES);
    if window.left() > max_bytes {
        report.tally.set_not_read(NotRead::TooLarge(max_bytes));
        return Ok(None);
    }
    let file = ManifestFile::parse(window.peek(MAX_MANIFEST_BYTES)?);
    window.skip(max_bytes)?;
    if window.has_shrunk() {
        return Ok(None);
    }
    let file = match file {
        Ok(file) => file,
        Err(error) => {
            report.file_damage(&Damage::BootstrapFile(error.to_string()));
            return Ok(None);
        }
    };
    for (index, payload) in (0..).zip(file.payloads()) {
        if !report.should_continue(window.position()) {
            break;
        }
        match payload {
            Some(bytes) => emit_record(&bytes, None, index, sink, report),
            None => report.bootstrap_damage(None, index, "not base64"),
        }
    }
    require_records(report);
    Ok(Some(Contents::Manifest {
        records: report.tally.records,
        cluster_id: file.cluster_id,
    }))
}

/// Decodes a record, and passes it to the sink.
fn emit_record(
    bytes: &[u8],
    position: Option<u64>,
    index: i64,
    sink: &mut dyn Sink,
    report: &mut Report<'_>,
) {
    let decoded = match record::decode_if_bootstrap(bytes) {
        Ok(Some(record)) => record,
        Ok(None) => return report.tally.set_not_read(NotRead::OtherRecord(index)),
        Err(error) => return report.bootstrap_damage(position, index, &format!("decode: {error}")),
    };
    report.tally.add_record();
    let is_converted = matches!(decoded, TopicConfig(_) | ClientQuota(_) | FeaturesEpoch(_));
    for part in metadata::split_for_kafka(&decoded) {
        let message = is_converted.then(|| metadata::to_message(&part, 0));
        let message = match message.transpose() {
            Err(error) => return report.bootstrap_damage(position, index, &error.to_string()),
            Ok(_) if !report.output.is_read() => return,
            Ok(message) => message,
        };
        let entry = BootstrapEntry {
            position,
            index,
            size: bytes.len(),
            record: &part,
            message,
        };
        sink.event(Event::BootstrapEntry(&entry), report);
    }
}
