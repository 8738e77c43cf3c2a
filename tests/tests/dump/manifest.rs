//! Dumps of `bootstrap.json`, and the check that the formatter's files agree
//! with each other.

use std::fs;

use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden};
use serde_json::Value;

use super::support::{CHECKPOINT, CLUSTER};

const OTHER_CLUSTER: &str = "AQIDBAUGBwgJCgsMDQ4PEA";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            dumps_bootstrap_json_like_the_records_file,
            a_damaged_bootstrap_json_is_named,
            finds_no_difference_after_a_format,
            names_the_first_difference,
            a_missing_records_file_is_damage_before_the_first_start
        ]
    )
}

/// Compares krabka's two bootstrap files, which have the same records.
fn dumps_bootstrap_json_like_the_records_file(context: &Context) {
    for name in ["bootstrap-mv30-full", "bootstrap-golden"] {
        for (from, to) in [
            (".records.bin", "bootstrap.records.bin"),
            (".json", "bootstrap.json"),
        ] {
            context.write(to, golden::bytes(&format!("krabka-1.x/{name}{from}")));
        }
        let text = |file: &str| {
            let run = context.run(&["dump", file]);
            run.assert_code(0).assert_stderr("");
            let rest = run.stdout.strip_prefix(&format!("Dumping {file}\n"));
            rest.expect("it begins with the file name").to_owned()
        };
        assert_eq!(text("bootstrap.json"), text("bootstrap.records.bin"));
        let json = |file: &str| -> Vec<Value> {
            let run = context.run(&["dump", "--json", file]);
            run.assert_code(0).assert_stderr("");
            let objects = run.stdout.lines().map(|line| {
                let mut object: Value = serde_json::from_str(line).expect(line);
                // The two files differ only in these fields.
                object["position"] = Value::Null;
                object["file"] = Value::Null;
                object
            });
            objects.collect()
        };
        assert_eq!(json("bootstrap.json"), json("bootstrap.records.bin"));
    }
}

fn a_damaged_bootstrap_json_is_named(context: &Context) {
    for (text, expected) in [
        ("", "EOF while parsing a value at line 1 column 0"),
        ("{\n  \"version\": 1,\n", "EOF while parsing"),
        ("mine\n", "expected value at line 1 column 1"),
        (
            r#"{"version":1,"cluster_id":"","record_count":2,"records_b64":["EQAAAA=="]}"#,
            "record_count is 2, but the number of records is 1",
        ),
        (
            r#"{"version":1,"cluster_id":"","record_count":1,"records_b64":["?"]}"#,
            "record 0: not base64",
        ),
        (
            r#"{"version":1,"cluster_id":"","record_count":1,"records_b64":["EQAAAA=="]}"#,
            "record 0: decode: Attempting to read 8 bytes",
        ),
        (
            r#"{"version":1,"cluster_id":"","record_count":0,"records_b64":[]}"#,
            "the file holds no record",
        ),
    ] {
        context.write("bootstrap.json", text);
        let run = context.run(&["dump", "--verify", "bootstrap.json"]);
        run.assert_code(3).assert_stderr("");
        let expected = format!("bootstrap.json: damaged: {expected}");
        assert!(run.stdout.starts_with(&expected), "{run}");
    }
    // `bootstrap.records.bin` may also be cut off before its first record.
    context.write("bootstrap.records.bin", [0, 0]);
    let run = context.run(&["dump", "--verify", "bootstrap.records.bin"]);
    run.assert_code(3)
        .assert_stdout("bootstrap.records.bin: damaged: the file holds no record\n");
}

/// Formats `directory` with features, credentials and access control entries.
fn format(context: &Context, directory: &str, quorum: &[&str], more: &[&str]) {
    let arguments = [
        "--log-dir",
        directory,
        "--node-id",
        "1",
        "--feature",
        "transaction.version=1",
        "--add-scram",
        "SCRAM-SHA-256=[name=alice,password=a]",
        "--add-scram",
        "SCRAM-SHA-512=[name=alice,password=a]",
        "--add-acl",
        "principal=User:a,host=*,operation=All,permission=Allow,resource=Topic:t",
        "--add-acl",
        "principal=User:a,host=*,operation=Read,permission=Deny,resource=Group:g:Prefixed",
    ];
    let arguments = [&arguments, quorum, more].concat();
    context.run(&arguments).assert_code(0);
}

const STANDALONE: [&str; 3] = ["--standalone", "--controller-listener", "localhost:9093"];

fn finds_no_difference_after_a_format(context: &Context) {
    let cluster = ["--cluster-id", CLUSTER];
    let initial = ["--initial-controllers", "1@h:9093:MvDxzVmcRsaTz33bUuRU6A"];
    for (directory, quorum) in [
        ("static", &[][..]),
        ("standalone", &STANDALONE),
        ("initial", &initial),
        ("observer", &["--no-initial-controllers"]),
    ] {
        format(context, directory, quorum, &cluster);
        let run = context.run(&["dump", "--verify", directory]);
        run.assert_code(0).assert_stderr("");
        let files = if directory == "static" { 3 } else { 4 };
        let last = run.stdout.lines().last().expect("a line");
        assert_eq!(last, format!("{directory}: sound, {files} files"));
    }
    // Another spelling of the same id is not a difference.
    let file = context.path("static/meta.properties");
    let properties = fs::read_to_string(&file).expect("it reads");
    context.write(
        "static/meta.properties",
        properties.replace(CLUSTER, &format!("{CLUSTER}\\=\\=")),
    );
    context.run(&["dump", "--verify", "static"]).assert_code(0);
}

/// Replaces one file at a time by the same file of another run. Each file is
/// sound by itself.
fn names_the_first_difference(context: &Context) {
    let id = "--directory-id=MvDxzVmcRsaTz33bUuRU6A";
    format(context, "d", &STANDALONE, &["--cluster-id", CLUSTER, id]);
    let other = [
        "--cluster-id",
        OTHER_CLUSTER,
        "--release-version",
        "4.2",
        id,
    ];
    format(context, "e", &STANDALONE, &other);
    let file = |name: &str| fs::read(context.path(name)).expect("it reads");
    for (name, expected) in [
        (
            "bootstrap.json",
            "meta.properties has cluster id 4L6g3nShT-eMCtK--X86sw, but bootstrap.json has \
             AQIDBAUGBwgJCgsMDQ4PEA",
        ),
        (
            "bootstrap.records.bin",
            "bootstrap.json and bootstrap.records.bin differ in record 0: \
             bootstrap.records.bin has feature metadata.version=29",
        ),
        (
            CHECKPOINT,
            "bootstrap.records.bin has feature metadata.version=30, but \
             00000000000000000000-0000000000.checkpoint does not",
        ),
    ] {
        let original = file(&format!("d/{name}"));
        context.write(&format!("d/{name}"), file(&format!("e/{name}")));
        let run = context.run(&["dump", "--verify", "d"]);
        run.assert_code(3)
            .assert_stderr(&format!("d: {expected}\n"));
        let lines: Vec<&str> = run.stdout.lines().collect();
        let (last, files) = lines.split_last().expect("a line");
        assert!(files.iter().all(|line| line.contains(": sound, ")), "{run}");
        assert_eq!(*last, format!("d: damaged: {expected}"));
        context.write(&format!("d/{name}"), original);
    }
    // Another run with the same settings generates other salts, so its credentials differ. The
    // message names the credential, but shows no key.
    let other = ["--cluster-id", CLUSTER, id];
    format(context, "f", &STANDALONE, &other);
    context.write(&format!("d/{CHECKPOINT}"), file(&format!("f/{CHECKPOINT}")));
    let run = context.run(&["dump", "--verify", "d"]);
    run.assert_code(3).assert_stdout_contains(
        "d: damaged: bootstrap.records.bin has the SCRAM-SHA-256 credential of alice, but \
         00000000000000000000-0000000000.checkpoint does not\n",
    );
}

/// Checks directories without `bootstrap.records.bin`. krabka reads a missing file as one without
/// records. Once a node has run, the records are in its metadata log.
fn a_missing_records_file_is_damage_before_the_first_start(context: &Context) {
    for (directory, quorum) in [("static", &[][..]), ("standalone", &STANDALONE)] {
        format(context, directory, quorum, &[]);
        let records = context.path(&format!("{directory}/bootstrap.records.bin"));
        fs::remove_file(records).expect("it was written");
        let expected = "bootstrap.records.bin is missing, and no node reads the copy in \
                        bootstrap.json";
        let run = context.run(&["dump", "--verify", directory]);
        run.assert_code(3)
            .assert_stderr_contains(&format!("{expected}. To replace the bootstrap files, "))
            .assert_stdout_contains(&format!("\n{directory}: damaged: {expected}\n"));
        let run = context.run(&["info", directory]);
        run.assert_code(3)
            .assert_stdout_contains(&format!("{directory}: {expected}"));
        context.write(
            &format!("{directory}/__cluster_metadata-0/00000000000000000000.log"),
            golden::bytes("metadata-logs/4.2.0/00000000000000000000.log"),
        );
        context.run(&["dump", "--verify", directory]).assert_code(0);
        context.run(&["info", directory]).assert_code(0);
    }
}
