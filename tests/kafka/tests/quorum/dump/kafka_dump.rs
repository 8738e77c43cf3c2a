//! Writes the files of a cluster into a directory, and returns Kafka's output for them.

use krabka_format_kafka_tests::cluster::tool::DUMP_LOG;
use krabka_format_kafka_tests::history::HistoryFile;
use krabka_format_kafka_tests::oracle::{self, ToolRun};
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::{Form, Invocation, Run};
use krabka_format_tests::suite::Context;
use serde_json::Value;

/// Files in a directory that is removed when this value is dropped.
pub(crate) struct DumpFiles {
    context: Context,
    paths: Vec<String>,
}

impl DumpFiles {
    /// Writes `files` into a new directory.
    pub(crate) fn new<'a>(files: impl IntoIterator<Item = &'a HistoryFile>) -> Self {
        let context = Context::new(Form::Native);
        let put = |file: &HistoryFile| {
            context.write(&file.name, &file.bytes);
            context.path(&file.name)
        };
        let paths = files.into_iter().map(put).collect();
        Self { context, paths }
    }

    /// Returns the paths of the files, in the order in which they were given.
    pub(crate) fn paths(&self) -> &[String] {
        &self.paths
    }

    /// Replaces the bytes of the file `name`.
    pub(crate) fn overwrite(&self, name: &str, bytes: &[u8]) {
        self.context.write(name, bytes);
    }

    /// Runs `krabka-format dump --no-redact` with `arguments`.
    pub(crate) fn dump(&self, form: Form, arguments: &[&str]) -> Run {
        let arguments = ["dump", "--no-redact"].iter().chain(arguments).copied();
        Invocation::new(form, self.context.dir())
            .arguments(arguments)
            .run()
    }
}

/// Runs `kafka-dump-log --cluster-metadata-decoder` on the file at `path`.
pub(crate) fn run(path: &str, flags: &[&str]) -> ToolRun {
    let always = ["--cluster-metadata-decoder", "--files", path];
    let arguments: Vec<String> = always
        .iter()
        .chain(flags)
        .map(ToString::to_string)
        .collect();
    oracle::run_tool(Release::V4_4_0, DUMP_LOG, &arguments)
}

/// Returns what `kafka-dump-log` prints for an intact file without
/// `--cluster-metadata-decoder`: only the batches.
#[track_caller]
pub(crate) fn shallow(path: &str) -> String {
    let arguments = ["--files", path].map(str::to_owned);
    let run = oracle::run_tool(Release::V4_4_0, DUMP_LOG, &arguments);
    assert_eq!((run.exit, &run.uncaught), (0, &None), "{path}");
    run.stdout
}

/// Returns what `kafka-dump-log --cluster-metadata-decoder` prints for an intact file.
#[track_caller]
pub(crate) fn text(path: &str, flags: &[&str]) -> String {
    let run = run(path, flags);
    assert_eq!((run.exit, &run.uncaught), (0, &None), "{path} {flags:?}");
    run.stdout
}

/// A batch in Kafka's text: its own line, and the lines of its records.
pub(crate) struct Batch<'a> {
    pub(crate) line: &'a str,
    pub(crate) records: Vec<&'a str>,
}

/// Returns the lines before the first batch, and the batches.
pub(crate) fn batches(text: &str) -> (Vec<&str>, Vec<Batch<'_>>) {
    let mut head = Vec::new();
    let mut batches = Vec::<Batch<'_>>::new();
    for line in text.lines() {
        if line.starts_with("baseOffset: ") {
            let records = Vec::new();
            batches.push(Batch { line, records });
        } else if let Some(batch) = batches.last_mut() {
            assert!(line.starts_with("| offset: "), "{line}");
            batch.records.push(line);
        } else {
            head.push(line);
        }
    }
    (head, batches)
}

/// Returns the value after `name` and a colon in a line.
#[track_caller]
pub(crate) fn field<'a>(line: &'a str, name: &str) -> &'a str {
    let named = format!("{name}: ");
    let found = line.split_once(named.as_str());
    let (_, rest) = found.unwrap_or_else(|| panic!("no {name} in {line}"));
    rest.split(' ').next().unwrap_or_default()
}

/// Returns [`field`] as a number.
#[track_caller]
pub(crate) fn number(line: &str, name: &str) -> i64 {
    let field = field(line, name);
    field.parse().unwrap_or_else(|_| panic!("{name} in {line}"))
}

/// Returns the type and the data of the record in a line.
#[track_caller]
pub(crate) fn parse_record(line: &str) -> (String, Value) {
    let (_, record) = line.split_once(" headerKeys: [] ").expect(line);
    let (label, record) = record.split_once(' ').expect(line);
    let mut record: Value = serde_json::from_str(record).expect(line);
    let control = match label {
        "payload:" => {
            let name = record["type"].as_str().expect(line).to_owned();
            return (name, record["data"].take());
        }
        "LeaderChange:" => "LEADER_CHANGE",
        "SnapshotHeader" => "SNAPSHOT_HEADER",
        "SnapshotFooter" => "SNAPSHOT_FOOTER",
        "KRaftVersion" => "KRAFT_VERSION",
        "KRaftVoters" => "KRAFT_VOTERS",
        other => panic!("{other} in {line}"),
    };
    (control.to_owned(), record)
}
