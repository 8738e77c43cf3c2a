//! Command lines, credentials as text, and the records that a run wrote.

use krabka_format_formatter::internal::records::kafka::Snapshot;
use krabka_format_formatter::internal::records::krabka::read_records_file;
use krabka_format_formatter::records::{MetadataRecord, ScramCredential};
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::suite::Context;

/// The cluster id in every golden `bootstrap.json`.
pub(crate) const CLUSTER_ID: &str = "AQIDBAUGBwgJCgsMDQ4PEA";

/// The salt of the golden records, 00 to 0f.
pub(crate) const SALT: &str = "AAECAwQFBgcICQoLDA0ODw==";

/// The zero checkpoint, by its path below the metadata log directory.
pub(crate) const CHECKPOINT: &str =
    "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

/// A flag that makes a run write the zero checkpoint.
pub(crate) const DYNAMIC: [&str; 1] = ["--no-initial-controllers"];

pub(crate) const ACL: &str =
    "principal=User:admin,host=*,operation=All,permission=Allow,resource=Cluster:kafka-cluster";

/// The forms of a case with a long table of values. They include only one
/// foreign runtime, Node.js, because it starts faster than wasmtime.
pub(crate) const TABLE_FORMS: [Form; 3] = [Form::Native, Form::Sandboxed, Form::Node];

pub(crate) const TABLE_REASON: &str =
    "a long table: the .wasm is run in one foreign runtime, not in two";

/// Returns the arguments that format `d` as node 7, followed by `arguments`.
pub(crate) fn node_arguments(context: &Context, arguments: &[&str]) -> Vec<String> {
    let directory = context.path("d");
    let fixed = ["--log-dir", &directory, "--node-id", "7", "-t", CLUSTER_ID];
    let all = fixed.iter().chain(arguments);
    all.map(|&argument| argument.to_owned()).collect()
}

/// Formats `d`, which must succeed.
#[track_caller]
pub(crate) fn format(context: &Context, arguments: &[&str]) -> Run {
    let run = context.run(&node_arguments(context, arguments));
    run.assert_code(0);
    run
}

/// Runs a command that must be refused with this message. It must print nothing on standard output,
/// and change nothing on disk (INV-4). A note may come before the message.
#[track_caller]
pub(crate) fn assert_refused(context: &Context, arguments: &[&str], code: i32, message: &str) {
    let before = context.tree();
    let run = context.run(&node_arguments(context, arguments));
    run.assert_code(code).assert_stdout("");
    let lines = run.stderr.lines();
    let causes: Vec<&str> = lines.filter(|line| !line.starts_with("Note: ")).collect();
    assert_eq!(causes, [message], "\n{run}");
    context.assert_unchanged(&before);
}

/// Returns a credential of `user` with the golden salt.
pub(crate) fn credential_of(user: &str) -> String {
    format!("SCRAM-SHA-256=[name={user},password=p,salt={SALT}]")
}

/// Returns the bytes of a file in `d`.
#[track_caller]
pub(crate) fn read_file(context: &Context, name: &str) -> Vec<u8> {
    let tree = context.tree();
    let bytes = tree.bytes(&format!("d/{name}"));
    let bytes = bytes.unwrap_or_else(|| panic!("no {name} in\n{tree}"));
    bytes.to_vec()
}

/// Returns the records in `bootstrap.records.bin`.
#[track_caller]
pub(crate) fn krabka_records(context: &Context) -> Vec<MetadataRecord> {
    read_records_file(&read_file(context, "bootstrap.records.bin")).expect("records")
}

/// Returns the metadata records in the zero checkpoint.
#[track_caller]
pub(crate) fn kafka_records(context: &Context) -> Vec<MetadataRecord> {
    let snapshot = Snapshot::decode(&read_file(context, CHECKPOINT)).expect("a snapshot");
    snapshot.into_metadata_records().collect()
}

/// Returns the credentials among records.
pub(crate) fn credentials(records: Vec<MetadataRecord>) -> Vec<ScramCredential> {
    let credential = |record| match record {
        MetadataRecord::ScramCredential(credential) => Some(credential),
        _ => None,
    };
    records.into_iter().filter_map(credential).collect()
}

/// Returns the users of all credentials among records, in order.
pub(crate) fn users(records: Vec<MetadataRecord>) -> Vec<String> {
    let credentials = credentials(records).into_iter();
    credentials.map(|credential| credential.user).collect()
}
