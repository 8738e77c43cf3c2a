//! `--state`, compared field by field with the `MetadataImage` that Kafka's loader builds.

use std::env;

use krabka_format_kafka_tests::cluster::tool;
use krabka_format_kafka_tests::history::shared;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::forms::Form;
use krabka_format_tests::memory::SEED_VARIABLE;
use krabka_format_tests::suite::Context;
use krabka_format_tests::{golden, schema};
use serde_json::{Value, json};

/// Returns each plain value with its path. Kafka's image keeps no order in two kinds of lists.
fn fields(path: &str, value: &Value) -> Vec<String> {
    match value.clone() {
        Value::Object(members) if !members.is_empty() => (members.iter())
            .flat_map(|(name, value)| fields(&format!("{path}/{name}"), value))
            .collect(),
        Value::Array(mut all) if path.ends_with("/endPoints") || path.ends_with("/logDirs") => {
            all.sort_by_key(Value::to_string);
            vec![format!("{path} {all:?}")]
        }
        value => vec![format!("{path} {value}")],
    }
}

/// Compares the states and the rejected offsets, for arguments of `java/Image.java`. Returns the
/// number of rejected records.
fn compare(context: &Context, arguments: &[String]) -> usize {
    let answers = tool::program(Release::V4_4_0, context.dir(), "Image", arguments);
    assert_eq!(answers.lines().count(), arguments.len());
    let mut rejected = 0;
    for (argument, answer) in arguments.iter().zip(answers.lines()) {
        let kafka: Value = serde_json::from_str(answer).expect("it is JSON");
        let directory = argument.split('=').next().expect("a folder");
        let run = context.run(&["dump", "--state", "--json", directory]);
        let offset = |line: &str| -> Option<i64> {
            let (_, rest) = line.split_once("cannot replay the record at offset ")?;
            rest.split_once(':')?.0.parse().ok()
        };
        let mut offsets: Vec<_> = run.stderr.lines().map(offset).collect();
        run.assert_code(if offsets.is_empty() { 0 } else { 3 });
        rejected += offsets.len();
        // This log begins with a `metadata.version` that Kafka 4 has dropped.
        offsets.extend((directory == "3.3.2").then_some(Some(1)));
        assert_eq!(json!(offsets), kafka["faults"], "{argument}");
        let mut state = serde_json::from_str(&run.stdout).expect("it is JSON");
        schema::assert_valid("state", &state);
        state.as_object_mut().expect("an object").remove("exitCode");
        let ours = fields("", &state);
        let kafka = fields("", &kafka["state"]);
        for at in 0..ours.len().max(kafka.len()) {
            assert_eq!(ours.get(at), kafka.get(at), "{argument}");
        }
    }
    rejected
}

#[test]
fn recorded_logs_give_kafkas_image() {
    let context = Context::new(Form::Native);
    golden::unpack("node-states/base.tar.gz", context.dir());
    let mut directories = vec!["d1/__cluster_metadata-0".to_owned()];
    for name in [
        "kafka-4.3.1/initial/meta/__cluster_metadata-0",
        "kafka-4.3.1/standalone/d1/__cluster_metadata-0",
        "kafka-4.4-trunk/initial/meta/__cluster_metadata-0",
        "kafka-4.4-trunk/standalone/d1/__cluster_metadata-0",
        "kafka-4.4-trunk/static/d1/__cluster_metadata-0",
    ] {
        directories.push(golden::path(name).display().to_string());
    }
    // Each release with its snapshot, and without it.
    let segment = "00000000000000000000.log";
    #[expect(clippy::disallowed_methods, reason = "the test lists the golden logs")]
    for entry in golden::path("metadata-logs")
        .read_dir()
        .expect("it is there")
    {
        let entry = entry.expect("an entry");
        if entry.path().is_dir() {
            let release = entry.file_name().into_string().expect("UTF-8");
            let log = golden::bytes(&format!("metadata-logs/{release}/{segment}"));
            context.write(&format!("{release}/{segment}"), log);
            directories.extend([entry.path().display().to_string(), release]);
        }
    }
    assert_eq!(compare(&context, &directories), 0);
}

#[test]
fn the_log_of_a_live_cluster_gives_kafkas_image() {
    let context = Context::new(Form::Native);
    let mut directories = Vec::new();
    for (number, snapshot) in shared().snapshots.iter().enumerate() {
        for file in shared().logs.iter().chain([snapshot]) {
            context.write(&format!("{number}/{}", file.name), &file.bytes);
        }
        directories.push(number.to_string());
    }
    assert_eq!(compare(&context, &directories), 0);
}

#[test]
fn random_histories_give_kafkas_image_and_faults() {
    let first: u32 = env::var(SEED_VARIABLE).map_or(0, |seed| seed.parse().expect("a number"));
    let seeds = (u64::from(first)..).take(200);
    let arguments: Vec<String> = seeds.map(|seed| format!("{seed}={seed}")).collect();
    assert!(compare(&Context::new(Form::Native), &arguments) > 1000);
}
