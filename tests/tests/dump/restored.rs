//! Log directories that `krabka-restore` formatted. From a metadata snapshot, it also copies
//! configurations, quotas and the epoch of the features.

use std::fs;

use krabka_format_formatter::internal::records::krabka::ManifestFile;
use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use super::records::{self, batch_of, payload, string};
use super::state::{batches, state};

const CHECKPOINT: &str = "d/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

/// krabka's records in base64: the configuration of the topic `t`, a quota, and the epoch of the
/// features.
const RESTORED: [&str; 3] = [
    "BAAAAAEAAAAAAAAAdAIAAAAAAAAADgAAAAAAAABjbGVhbnVwLnBvbGljeQcAAAAAAAAAY29tcGFjdA0AAAAAAAAAc2Vn\
     bWVudC5ieXRlcwcAAAAAAAAAMTA0ODU3Ng==",
    "CgAAAAIAAAAAAAAABAAAAAAAAAB1c2VyAQEAAAAAAAAAYQkAAAAAAAAAY2xpZW50LWlkABIAAAAAAAAAY29uc3VtZXJf\
     Ynl0ZV9yYXRlAQAAAAAAAKBA",
    "EwAAAAcAAAAAAAAA",
];

/// krabka's record that deletes a delegation token. `dump` does not decode it.
const UNDECODED: &str = "DQAAAAMAAAAAAAAAdG9r";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            a_restored_directory_is_sound,
            the_checkpoint_must_have_the_restored_records,
            the_records_of_a_restore_are_shown_as_kafkas,
            a_record_that_is_not_decoded_is_not_damaged
        ]
    )
}

/// Formats `d`, and adds krabka's records `more` to its bootstrap files.
fn restore(context: &Context, more: &[&str]) {
    let format = ["--log-dir=d", "--node-id=1", "-s"];
    let listener = ["--controller-listener=localhost:9093"];
    context
        .run(&[&format[..], &listener].concat())
        .assert_code(0);
    let manifest = fs::read(context.path("d/bootstrap.json")).expect("it was written");
    let mut manifest: Value = serde_json::from_slice(&manifest).expect("it is JSON");
    let records = manifest["records_b64"].as_array_mut().expect("a list");
    records.extend(more.iter().map(|record| json!(record)));
    let count = records.len();
    manifest["record_count"] = json!(count);
    let manifest = manifest.to_string();
    context.write("d/bootstrap.json", &manifest);
    let manifest = ManifestFile::parse(manifest.as_bytes()).expect("it is krabka's");
    let mut file = vec![0, 0];
    for payload in manifest.payloads() {
        let payload = payload.expect("it is base64");
        let length = u32::try_from(payload.len()).expect("it is short");
        file.extend(length.to_le_bytes());
        file.extend(payload);
    }
    context.write("d/bootstrap.records.bin", file);
}

/// Adds Kafka's forms of [`RESTORED`] to the zero checkpoint, before its footer.
fn restore_checkpoint(context: &Context) {
    let config = |name: &str, value: &str| {
        payload(
            records::CONFIG,
            &[&[2], &string("t"), &string(name), &string(value)],
        )
    };
    let entity = [&[3][..], &string("user"), &string("a"), &[0]].concat();
    let default = [&string("client-id")[..], &[0, 0]].concat();
    let value = [&2048_f64.to_be_bytes()[..], &[0]].concat();
    // krabka's own record is in the tagged field 1001.
    let epoch = [
        1, 20, 0, 1, 0xe9, 7, 14, 0, 0, 19, 0, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0,
    ];
    let records = [
        config("cleanup.policy", "compact"),
        config("segment.bytes", "1048576"),
        payload(
            records::CLIENT_QUOTA,
            &[&entity, &default, &string("consumer_byte_rate"), &value],
        ),
        epoch.to_vec(),
    ];
    let file = fs::read(context.path(CHECKPOINT)).expect("it was written");
    let batches = batches(&file);
    let (footer, before) = batches.split_last().expect("a footer");
    let next = u64::from_be_bytes(footer[..8].try_into().expect("8 bytes"));
    // No checksum covers the offset and the leader epoch.
    let at = |offset: u64, batch: &[u8]| {
        [
            &offset.to_be_bytes()[..],
            &batch[8..12],
            &[0; 4],
            &batch[16..],
        ]
        .concat()
    };
    let added = at(next, &batch_of(&records));
    let footer = at(next + 4, footer);
    context.write(CHECKPOINT, [before.concat(), added, footer].concat());
}

fn a_restored_directory_is_sound(context: &Context) {
    restore(context, &RESTORED);
    restore_checkpoint(context);
    let run = context.run(&["dump", "--verify", "d"]);
    run.assert_code(0)
        .assert_stderr("")
        .assert_stdout_contains("d/bootstrap.records.bin: sound, 9 records\n")
        .assert_stdout_contains("\nd: sound, 4 files\n");
    context.run(&["info", "d"]).assert_code(0);
    // All records of the two bootstrap files are compared.
    let manifest = fs::read_to_string(context.path("d/bootstrap.json")).expect("it is there");
    context.write(
        "d/bootstrap.json",
        manifest.replace(RESTORED[2], RESTORED[1]),
    );
    let run = context.run(&["dump", "--verify", "d"]);
    run.assert_code(3).assert_stdout_contains(
        "\nd: damaged: bootstrap.json and bootstrap.records.bin differ in record 8: \
         bootstrap.records.bin has epoch 7 of the features\n",
    );
}

fn the_checkpoint_must_have_the_restored_records(context: &Context) {
    restore(context, &RESTORED[1..]);
    restore_checkpoint(context);
    let run = context.run(&["dump", "--verify", "d"]);
    run.assert_code(3).assert_stdout_contains(
        ".checkpoint has a configuration of topic t, but bootstrap.records.bin does not\n",
    );
}

fn the_records_of_a_restore_are_shown_as_kafkas(context: &Context) {
    restore(context, &RESTORED);
    restore_checkpoint(context);
    let run = context.run(&["dump", "d/bootstrap.records.bin"]);
    run.assert_code(0).assert_stderr("");
    let config = "| record: 6 size: 94 payload: {\"type\":\"CONFIG_RECORD\",\"data\":{\
                  \"resourceType\":2,\"resourceName\":\"t\",";
    let expected = [
        format!("{config}\"name\":\"cleanup.policy\",\"value\":\"compact\"}}}}"),
        format!("{config}\"name\":\"segment.bytes\",\"value\":\"1048576\"}}}}"),
        "| record: 7 size: 87 payload: {\"type\":\"CLIENT_QUOTA_RECORD\",\"data\":{\"entity\":[{\
         \"entityType\":\"user\",\"entityName\":\"a\"},{\"entityType\":\"client-id\",\
         \"entityName\":null}],\"key\":\"consumer_byte_rate\",\"value\":2048.0,\"remove\":false}}"
            .to_owned(),
        "| record: 8 size: 12 payload: {\"type\":\"NO_OP_RECORD\",\"data\":{}}".to_owned(),
    ];
    let lines: Vec<&str> = run.stdout.lines().collect();
    assert_eq!(lines[7..], expected);
    for path in ["d/bootstrap.records.bin", "d/bootstrap.json", "d"] {
        let state = state(context, &[path]);
        let settings = json!({"cleanup.policy": "compact", "segment.bytes": "1048576"});
        assert_eq!(state["configurations"], json!({ "topic t": settings }));
        let quota = json!({"consumer_byte_rate": 2048.0});
        let quotas = json!({ "user=a,client-id=<default>": quota });
        assert_eq!(state["quotas"], quotas, "{path}");
    }
}

fn a_record_that_is_not_decoded_is_not_damaged(context: &Context) {
    restore(context, &[UNDECODED]);
    let line = |file: &str| format!("{file}: not read: record 6 has a type that is not decoded\n");
    let run = context.run(&["dump", "--verify", "d"]);
    run.assert_code(3)
        .assert_stderr("")
        .assert_stdout_contains(&line("d/bootstrap.records.bin"))
        .assert_stdout_contains(&line("d/bootstrap.json"))
        .assert_stdout_contains("\nd: not read: 2 of 4 files\n");
    let file = "d/bootstrap.records.bin";
    for form in ["--json", "--state"] {
        let run = context.run(&["dump", form, file]);
        run.assert_code(3).assert_stderr(&line(file));
    }
    context.run(&["info", "d"]).assert_code(0);
}
