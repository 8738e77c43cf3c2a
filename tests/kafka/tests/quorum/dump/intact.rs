//! Compares dumps of intact files with Kafka's: the text, its flags, `--json` and `--verify`.

use std::fmt::Write as _;

use krabka_format_kafka_tests::history::{self, HistoryFile};
use krabka_format_tests::forms::Form;
use krabka_format_tests::tools::report_missing;
use serde_json::Value;

use super::kafka_dump::{self, Batch, DumpFiles, batches, field, number, parse_record};

fn all_files() -> impl Iterator<Item = &'static HistoryFile> {
    let history = history::shared();
    history.logs.iter().chain(&history.snapshots)
}

#[test]
fn every_segment_and_snapshot_is_dumped_as_kafka_dumps_it() {
    let files = DumpFiles::new(all_files());
    let mut together = String::new();
    for path in files.paths() {
        let expected = kafka_dump::text(path, &[]);
        for form in [Form::Native, Form::Sandboxed] {
            let run = files.dump(form, &[path]);
            run.assert_code(0)
                .assert_stderr("")
                .assert_stdout(&expected);
        }
        together += &expected;
    }
    let paths: Vec<&str> = files.paths().iter().map(String::as_str).collect();
    let run = files.dump(Form::Native, &paths);
    run.assert_code(0)
        .assert_stderr("")
        .assert_stdout(&together);
    assert_eq!(kafka_dump::text(&paths.join(","), &[]), together);
}

#[test]
fn the_wasi_program_dumps_files_as_kafka_does() {
    if Form::Node.available().is_err() {
        report_missing("node");
        return;
    }
    let history = history::shared();
    let files = DumpFiles::new(
        history
            .logs
            .last()
            .into_iter()
            .chain(history.snapshots.last()),
    );
    for path in files.paths() {
        let run = files.dump(Form::Node, &[path]);
        run.assert_code(0)
            .assert_stderr("")
            .assert_stdout(&kafka_dump::text(path, &[]));
    }
}

#[test]
fn skip_record_metadata_leaves_out_the_same_text_as_kafka() {
    let files = DumpFiles::new(all_files());
    for path in files.paths() {
        let flag = "--skip-record-metadata";
        let expected = kafka_dump::text(path, &[flag]);
        for form in [Form::Native, Form::Sandboxed] {
            let run = files.dump(form, &[flag, path]);
            run.assert_code(0)
                .assert_stderr("")
                .assert_stdout(&expected);
        }
    }
}

/// The values of `--max-bytes` are inside batches, at the ends of batches, and around the size of
/// the file.
#[test]
fn reads_the_same_number_of_bytes_as_kafka() {
    let files = DumpFiles::new(all_files());
    for (path, file) in files.paths().iter().zip(all_files()) {
        let text = kafka_dump::text(path, &[]);
        let (_, all) = batches(&text);
        let ends = |batch: &Batch<'_>| number(batch.line, "position") + number(batch.line, " size");
        let first = all.first().map(ends).expect("it has batches");
        let size = i64::try_from(file.bytes.len()).expect("it is short");
        assert_eq!(all.last().map(ends), Some(size), "{path}");
        let middle = all.get(all.len() / 2).map(ends).expect("it has batches");
        let values = [
            0,
            1,
            17,
            18,
            61,
            first - 1,
            first,
            first + 1,
            first + 17,
            first + 18,
            middle,
            middle + 40,
            size - 1,
            size,
            size + 1,
            i64::from(i32::MAX),
        ];
        for value in values {
            let value = value.to_string();
            let flags = ["--max-bytes", &value];
            let expected = kafka_dump::text(path, &flags);
            let run = files.dump(Form::Native, &[&flags[..], &[path]].concat());
            run.assert_code(0)
                .assert_stderr("")
                .assert_stdout(&expected);
        }
    }
}

#[test]
fn json_objects_have_the_data_of_kafkas_lines() {
    let files = DumpFiles::new(all_files());
    for path in files.paths() {
        let text = kafka_dump::text(path, &[]);
        let run = files.dump(Form::Native, &["--json", path]);
        run.assert_code(0).assert_stderr("");
        let mut objects = run.stdout.lines();
        for batch in batches(&text).1 {
            for line in &batch.records {
                let object = objects.next().expect("an object for each record");
                assert_object(object, path, &batch, line);
            }
        }
        assert_eq!(objects.next(), None, "{path}");
    }
}

#[track_caller]
fn assert_object(object: &str, path: &str, batch: &Batch<'_>, line: &str) {
    let read: Value = serde_json::from_str(object).expect(object);
    assert_eq!(read["file"], path);
    for (name, source, kafka) in [
        ("position", batch.line, "position"),
        ("baseOffset", batch.line, "baseOffset"),
        ("epoch", batch.line, "partitionLeaderEpoch"),
        ("offset", line, "| offset"),
        ("timestamp", line, "CreateTime"),
        ("keySize", line, "keySize"),
        ("valueSize", line, "valueSize"),
    ] {
        assert_eq!(
            read[name],
            number(source, kafka),
            "{name}: {object}\n{line}"
        );
    }
    assert_eq!(read["control"].to_string(), field(batch.line, "isControl"));
    assert_eq!(read["valid"].to_string(), field(batch.line, "isvalid"));
    let (kind, data) = parse_record(line);
    assert_eq!(read["type"], kind, "{object}\n{line}");
    assert_eq!(read["data"], data, "{object}\n{line}");
    if let Some((_, payload)) = line.split_once(" payload: ") {
        let payload: Value = serde_json::from_str(payload).expect(line);
        assert_eq!(read["version"], payload["version"], "{object}\n{line}");
        // The members are also in the same order as in Kafka's line.
        let (_, data) = line.split_once("\"data\":").expect(line);
        assert!(object.ends_with(&format!("\"data\":{data}")), "{object}");
    }
}

#[test]
fn verify_accepts_every_intact_file() {
    let files = DumpFiles::new(all_files());
    let mut expected = String::new();
    for path in files.paths() {
        let text = kafka_dump::text(path, &[]);
        let (_, batches) = batches(&text);
        let records: usize = batches.iter().map(|batch| batch.records.len()).sum();
        let first = &batches[0];
        let last = &batches[batches.len() - 1];
        let written = writeln!(
            expected,
            "{path}: sound, {} in {}, offsets {} to {}",
            pluralize(records, "record", "records"),
            pluralize(batches.len(), "batch", "batches"),
            number(first.line, "baseOffset"),
            number(last.line, "lastOffset"),
        );
        written.expect("it is text");
    }
    let paths = files.paths().iter().map(String::as_str);
    let arguments: Vec<&str> = ["--verify"].into_iter().chain(paths).collect();
    for form in [Form::Native, Form::Sandboxed] {
        let run = files.dump(form, &arguments);
        run.assert_code(0)
            .assert_stderr("")
            .assert_stdout(&expected);
    }
}

fn pluralize(count: usize, one: &str, several: &str) -> String {
    format!("{count} {}", if count == 1 { one } else { several })
}
