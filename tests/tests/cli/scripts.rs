//! Tests features for scripts: `random-uuid`, `--quiet`, `--codes`, and flags of `dump`.

use krabka_format_formatter::ids::Uuid;
use krabka_format_tests::cases;
use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            random_uuid_prints_only_ids,
            quiet_prints_only_notes_and_errors,
            codes_adds_the_code_to_notes_and_errors,
            verify_prints_one_json_object,
            redact_hides_secrets,
            since_and_until_select_records_by_time
        ]
    )
}

fn random_uuid_prints_only_ids(context: &Context) {
    let run = context.run(&["random-uuid", "--count", "3"]);
    run.assert_code(0).assert_stderr("");
    let mut ids: Vec<&str> = run.stdout.lines().collect();
    assert!(ids.iter().all(|id| Uuid::parse(id).is_ok()), "{run}");
    ids.sort_unstable();
    ids.dedup();
    assert_eq!(ids.len(), 3, "{run}");
}

fn format(context: &Context, flags: &[&str]) -> krabka_format_tests::forms::Run {
    let directory = format!("--log-dir={}", context.path("d"));
    context.run(&[&["--node-id=1", &directory], flags].concat())
}

fn quiet_prints_only_notes_and_errors(context: &Context) {
    let run = format(context, &["-t", CLUSTER, "--quiet"]);
    run.assert_code(0).assert_stdout("");
    // In a runtime that cannot sync directories, a note says so.
    assert!(
        run.stderr.lines().all(|line| line.starts_with("Note: ")),
        "{run}"
    );
    let run = format(context, &["-g", "-q", "--dry-run"]);
    run.assert_code(0)
        .assert_stdout_contains("Log directories:");
}

fn codes_adds_the_code_to_notes_and_errors(context: &Context) {
    format(context, &["-t", CLUSTER]).assert_code(0);
    let run = format(context, &["--codes", "-t", "4L6g3nShT-eMCtK--X86sw"]);
    run.assert_code(3)
        .assert_stderr_contains(" [cluster-id-mismatch]\n");
    let run = context.run(&["--codes", "--no-such-flag"]);
    run.assert_code(2).assert_stderr_contains(" [usage]\n");
}

fn verify_prints_one_json_object(context: &Context) {
    format(context, &["-t", CLUSTER]).assert_code(0);
    context.write("d/bootstrap.json", "{}");
    let path = context.path("d");
    let run = context.run(&["dump", "--verify", "--json", &path]);
    run.assert_code(3);
    let report: Value = serde_json::from_str(&run.stdout).unwrap();
    assert_valid("verify", &report);
    assert_eq!(report["exitCode"], 3);
    let files = report["files"].as_array().expect("files");
    let manifest = format!("{path}/bootstrap.json");
    let file_report = |path: &str| files.iter().find(|file| file["path"] == path).expect(path);
    assert_eq!(file_report(&manifest)["state"], "damaged");
    assert_eq!(
        file_report(&format!("{path}/meta.properties"))["state"],
        "sound"
    );
}

fn redact_hides_secrets(context: &Context) {
    let credential = "--add-scram=SCRAM-SHA-256=[name=alice,password=secret,salt=c2FsdA==]";
    format(context, &[credential, "--no-initial-controllers"]).assert_code(0);
    let secret = "\"salt\":\"***\",\"storedKey\":\"***\",\"serverKey\":\"***\"";
    let checkpoint = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";
    let files = ["bootstrap.records.bin", "bootstrap.json", checkpoint];
    for (name, count) in files.map(|name| (name, 1)).into_iter().chain([("", 3)]) {
        let path = context.path(&format!("d/{name}"));
        for form in [&["dump", &path][..], &["dump", "--json", &path]] {
            let run = context.run(&[form, &["--no-redact"]].concat());
            run.assert_code(0).assert_stdout_contains("c2FsdA==");
            let run = context.run(form);
            run.assert_code(0);
            assert_eq!(run.stdout.matches(secret).count(), count, "{run}");
            assert!(!run.stdout.contains("c2FsdA=="), "{run}");
        }
    }
}

fn since_and_until_select_records_by_time(context: &Context) {
    let invocation = context.invocation(&[
        "--node-id=1",
        "--no-initial-controllers",
        &format!("--log-dir={}", context.path("d")),
    ]);
    invocation.at(1_764_460_800).run().assert_code(0);
    let path = context.path("d/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint");
    let count_records = |flags: &[&str]| {
        let run = context.run(&[&["dump", &path], flags].concat());
        run.assert_code(0);
        run.stdout
            .lines()
            .filter(|line| line.starts_with('|'))
            .count()
    };
    let all = count_records(&[]);
    assert_eq!(count_records(&["--since", "2025-11-30T00:00:00Z"]), all);
    assert_eq!(count_records(&["--since", "2025-11-30T00:00:01Z"]), 0);
    assert_eq!(count_records(&["--until", "1764460799999"]), 0);
    assert_eq!(
        count_records(&["--type", "FEATURE_LEVEL_RECORD,KRAFT_VERSION"]),
        7
    );
    let run = context.run(&["dump", "--iso-time", &path]);
    run.assert_stdout_contains("CreateTime: 2025-11-30T00:00:00.000Z ");
}
