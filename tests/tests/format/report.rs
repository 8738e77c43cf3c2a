//! `--json`, which prints the result of a run as a value for scripts.
#![expect(
    clippy::disallowed_methods,
    reason = "the suite reads the written files"
)]

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

const CLUSTER: &str = "AQIDBAUGBwgJCgsMDQ4PEA";

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case("a_report_says_what_is_on_disk", on_disk)
        .case("a_rerun_reports_that_nothing_changed", rerun)
        .case("a_dry_run_reports_what_would_be_done", dry_run)
        .case("a_refusal_reports_its_code", refused)
        .case("a_failed_run_reports_what_it_left", failed)
}

/// Parses the report, which must be the only line on standard output.
#[track_caller]
fn report(run: &Run) -> Value {
    let lines: Vec<&str> = run.stdout.lines().collect();
    let [line] = lines[..] else {
        panic!("there is not one line\n{run}")
    };
    let report: Value = serde_json::from_str(line).unwrap_or_else(|error| panic!("{error}\n{run}"));
    assert_valid("report", &report);
    report
}

fn run(context: &Context, names: &[&str], flags: &[&str]) -> Run {
    let mut arguments = vec!["--node-id=1".to_owned(), "--json".to_owned()];
    arguments.extend(
        names
            .iter()
            .map(|name| format!("--log-dir={}", context.path(name))),
    );
    arguments.extend(flags.iter().map(|flag| (*flag).to_owned()));
    context.run(&arguments)
}

/// Asserts that a report names exactly the files that exist.
#[track_caller]
fn assert_files(context: &Context, directory: &Value) {
    let path = directory["path"].as_str().expect("a path");
    let files = directory["files"].as_array().expect("files");
    for file in files {
        let name = file["name"].as_str().expect("a name");
        let path = format!("{path}/{name}");
        let bytes = fs::read(&path).expect(&path);
        assert_eq!(file["size"], bytes.len(), "{name}");
        let digest: Vec<String> = Sha256::digest(&bytes)
            .iter()
            .map(|byte| format!("{byte:02x}"))
            .collect();
        assert_eq!(file["sha256"], digest.concat(), "{name}");
        if let Form::Native | Form::Sandboxed = context.form() {
            let mode = fs::metadata(&path).expect(&path).permissions().mode() & 0o777;
            assert_eq!(file["mode"], format!("{mode:04o}"), "{name}");
        }
    }
    let tree = context.tree();
    let name = path.rsplit('/').next().expect("a name");
    let found = tree.paths().into_iter().filter(|found| {
        found.starts_with(&format!("{name}/")) && context.dir().join(found).is_file()
    });
    let found = found.count();
    assert_eq!(found, files.len(), "{directory}");
}

fn on_disk(context: &Context) {
    let credential = "-SSCRAM-SHA-256=[name=alice,password=hunter2]";
    let entry = "--add-acl=principal=User:a,host=*,operation=All,permission=Allow,resource=Topic:t";
    let flags = [
        "-s",
        "--controller-listener=h1:9093",
        "-t",
        CLUSTER,
        credential,
        entry,
    ];
    let formatted = run(context, &["m", "d"], &flags);
    formatted.assert_code(0);
    let said = report(&formatted);
    assert_eq!(
        (&said["result"], &said["changed"], &said["dryRun"]),
        (&json!("formatted"), &json!(true), &json!(false))
    );
    assert_eq!(
        (&said["nodeId"], &said["clusterId"]),
        (&json!(1), &json!(CLUSTER))
    );
    assert_eq!(said["clusterIdSource"], "given");
    assert_eq!(
        (&said["quorum"], &said["kraftVersion"]),
        (&json!("standalone"), &json!(1))
    );
    assert_eq!(said["features"]["metadata.version"], 30);
    assert_eq!(said["metadataVersion"], "4.3-IV0");
    assert_eq!(
        said["seeded"],
        json!({
            "records": 8,
            "credentials": [{"user": "alice", "mechanism": "SCRAM-SHA-256"}],
            "accessControlEntries": ["User:a"],
        })
    );
    assert!(!formatted.stdout.contains("hunter2"), "{formatted}");
    let directories = said["directories"].as_array().expect("directories");
    assert_eq!(directories.len(), 2);
    for (directory, (name, role)) in directories
        .iter()
        .zip([("m", "dynamic-metadata-voter"), ("d", "data")])
    {
        assert_eq!(directory["path"], context.path(name));
        assert_eq!(
            (
                &directory["role"],
                &directory["before"],
                &directory["after"]
            ),
            (&json!(role), &json!("absent"), &json!("formatted"))
        );
        let written = &context.meta_properties(name)["directory.id"];
        assert_eq!(directory["directoryId"], **written);
        assert_files(context, directory);
    }
    let voter = &said["voters"][0];
    assert_eq!(voter["directoryId"], directories[0]["directoryId"]);
    assert_eq!(
        (&voter["nodeId"], &voter["endpoint"]),
        (
            &json!(1),
            &json!({"listener": "CONTROLLER", "host": "h1", "port": 9093})
        )
    );
}

fn rerun(context: &Context) {
    run(context, &["d"], &[]).assert_code(0);
    let before = context.tree();
    let again = run(context, &["d"], &["-g"]);
    again.assert_code(0);
    let said = report(&again);
    assert_eq!(
        (&said["result"], &said["changed"], &said["clusterIdSource"]),
        (&json!("unchanged"), &json!(false), &json!("kept"))
    );
    assert_eq!(said["directories"][0]["before"], "formatted");
    assert_eq!(said["directories"][0]["files"], json!([]));
    context.assert_unchanged(&before);
}

fn dry_run(context: &Context) {
    let said = report(&run(context, &["d"], &["--dry-run", "-N"]));
    assert_eq!(
        (&said["result"], &said["changed"], &said["dryRun"]),
        (&json!("planned"), &json!(false), &json!(true))
    );
    assert_eq!(said["notes"][0]["code"], "cluster-id-generated");
    assert_eq!(said["directories"][0]["after"], "formatted");
    let files = said["directories"][0]["files"].as_array().expect("files");
    assert_eq!(files.len(), 4);
    assert!(!context.dir().join("d").exists());
}

fn refused(context: &Context) {
    run(context, &["d"], &["-t", CLUSTER]).assert_code(0);
    context.write("foreign/letter.txt", "");
    for (names, flags, code, exit_code, retry) in [
        (&["d"][..], &[][..], "already-formatted", 3, false),
        (&["foreign"], &[], "foreign-directory", 3, false),
        (
            &["d"],
            &["-g", "-tERITFBUWFxgZGhscHR4fIA"],
            "cluster-id-mismatch",
            3,
            false,
        ),
        (&["d", "d/x"], &["-g"], "nested-log-directories", 3, false),
        (&["new"], &["-r1.0"], "unknown-release", 5, false),
        (&["new"], &["-I,"], "no-voters", 4, false),
        (
            &["new"],
            &["--add-acl=x"],
            "invalid-access-control-entry",
            2,
            false,
        ),
        (&["new"], &["--no-such-flag"], "usage", 2, false),
        (&[], &[], "usage", 2, false),
    ] {
        let run = run(context, names, flags);
        run.assert_code(exit_code);
        let said = report(&run);
        assert_eq!(
            (&said["result"], &said["changed"]),
            (&json!("refused"), &json!(false))
        );
        let error = &said["error"];
        assert_eq!(error["code"], code, "{run}");
        assert_eq!(
            (&error["exitCode"], &error["retry"]),
            (&json!(exit_code), &json!(retry)),
            "{run}"
        );
        let message = error["message"].as_str().expect("a message");
        assert!(run.stderr.contains(message), "{run}");
    }
}

fn failed(context: &Context) {
    let arguments = ["--json", "--node-id=1", "--log-dir", &context.path("d")];
    let run = context
        .invocation(&arguments)
        .failing_after("bootstrap.json")
        .run();
    run.assert_code(4);
    let said = report(&run);
    assert_eq!(
        (&said["result"], &said["changed"]),
        (&json!("failed"), &json!(true))
    );
    assert_eq!(said["error"]["code"], "injected");
    assert_eq!(
        (
            &said["directories"][0]["before"],
            &said["directories"][0]["after"]
        ),
        (&json!("absent"), &json!("interrupted"))
    );
}
