//! Tests the JSON report of `format --json`.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use krabka_format_tests::cases;
use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::forms::Run;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            a_report_says_what_is_on_disk,
            a_rerun_reports_that_nothing_changed,
            a_dry_run_reports_what_would_be_done,
            a_refusal_reports_its_code,
            a_failed_run_reports_what_it_left,
        ]
    )
}

/// Parses the report, which must be the only line on standard output.
#[track_caller]
fn parse_report(run: &Run) -> Value {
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
        let mode = fs::metadata(&path).expect(&path).permissions().mode() & 0o777;
        assert_eq!(file["mode"], format!("{mode:04o}"), "{name}");
    }
    let tree = context.tree();
    let name = path.rsplit('/').next().expect("a name");
    let found = tree.paths().into_iter().filter(|found| {
        found.starts_with(&format!("{name}/")) && context.dir().join(found).is_file()
    });
    let found = found.count();
    assert_eq!(found, files.len(), "{directory}");
}

fn a_report_says_what_is_on_disk(context: &Context) {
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
    let output = run(context, &["m", "d"], &flags);
    output.assert_code(0);
    let report = parse_report(&output);
    assert_eq!(report["result"], "formatted");
    assert_eq!(report["changed"], true);
    assert_eq!(report["dryRun"], false);
    assert_eq!(report["nodeId"], 1);
    assert_eq!(report["clusterId"], CLUSTER);
    assert_eq!(report["clusterIdSource"], "given");
    assert_eq!(report["quorum"], "standalone");
    assert_eq!(report["kraftVersion"], 1);
    assert_eq!(report["features"]["metadata.version"], 30);
    assert_eq!(report["metadataVersion"], "4.3-IV0");
    assert_eq!(
        report["seeded"],
        json!({
            "records": 8,
            "credentials": [{"user": "alice", "mechanism": "SCRAM-SHA-256"}],
            "accessControlEntries": ["User:a"],
            "acls": ["principal=User:a,host=*,operation=All,permission=Allow,resource=Topic:t:Literal"],
        })
    );
    assert!(!output.stdout.contains("hunter2"), "{output}");
    let directories = report["directories"].as_array().expect("directories");
    assert_eq!(directories.len(), 2);
    for (directory, (name, role)) in directories
        .iter()
        .zip([("m", "dynamic-metadata-voter"), ("d", "data")])
    {
        assert_eq!(directory["path"], context.path(name));
        assert_eq!(directory["role"], role);
        assert_eq!(directory["before"], "absent");
        assert_eq!(directory["after"], "formatted");
        let written = &context.meta_properties(name)["directory.id"];
        assert_eq!(directory["directoryId"], **written);
        assert_files(context, directory);
    }
    let voter = &report["voters"][0];
    assert_eq!(voter["directoryId"], directories[0]["directoryId"]);
    assert_eq!(voter["nodeId"], 1);
    assert_eq!(
        voter["endpoint"],
        json!({"listener": "CONTROLLER", "host": "h1", "port": 9093})
    );
}

fn a_rerun_reports_that_nothing_changed(context: &Context) {
    run(context, &["d"], &[]).assert_code(0);
    let before = context.tree();
    let rerun = run(context, &["d"], &["-g"]);
    rerun.assert_code(0);
    let report = parse_report(&rerun);
    assert_eq!(report["result"], "unchanged");
    assert_eq!(report["changed"], false);
    assert_eq!(report["clusterIdSource"], "kept");
    assert_eq!(report["directories"][0]["before"], "formatted");
    assert_eq!(report["directories"][0]["files"], json!([]));
    context.assert_unchanged(&before);
}

fn a_dry_run_reports_what_would_be_done(context: &Context) {
    let report = parse_report(&run(context, &["d"], &["--dry-run", "-N"]));
    assert_eq!(report["result"], "planned");
    assert_eq!(report["changed"], false);
    assert_eq!(report["dryRun"], true);
    assert_eq!(report["notes"][0]["code"], "cluster-id-generated");
    assert_eq!(report["directories"][0]["after"], "formatted");
    let files = report["directories"][0]["files"].as_array().expect("files");
    assert_eq!(files.len(), 4);
    assert!(!context.dir().join("d").exists());
}

fn a_refusal_reports_its_code(context: &Context) {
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
        let report = parse_report(&run);
        assert_eq!(report["result"], "refused");
        assert_eq!(report["changed"], false);
        let error = &report["error"];
        assert_eq!(error["code"], code, "{run}");
        assert_eq!(error["exitCode"], exit_code, "{run}");
        assert_eq!(error["retry"], retry, "{run}");
        let message = error["message"].as_str().expect("a message");
        assert!(run.stderr.contains(message), "{run}");
    }
}

fn a_failed_run_reports_what_it_left(context: &Context) {
    let arguments = ["--json", "--node-id=1", "--log-dir", &context.path("d")];
    let run = context
        .invocation(&arguments)
        .failing_after("bootstrap.json")
        .run();
    run.assert_code(4);
    let report = parse_report(&run);
    assert_eq!(report["result"], "failed");
    assert_eq!(report["changed"], true);
    assert_eq!(report["error"]["code"], "injected");
    assert_eq!(report["directories"][0]["before"], "absent");
    assert_eq!(report["directories"][0]["after"], "interrupted");
}
