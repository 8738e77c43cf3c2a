//! Tests that `info`, `dump --verify` and `--ignore-formatted` agree about disks that were damaged
//! before the first start.

use krabka_format_tests::command_line::{CLUSTER, run_typed};
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::{Context, Suite};

const KAFKA: &str = "--kafka-layout -r4.3";

pub(crate) fn cases(suite: Suite) -> Suite {
    [
        (
            "a_cut_checkpoint",
            "",
            "truncate -s-9 a/__*/*",
            "bootstrap-records",
        ),
        (
            "cut_records",
            "",
            "truncate -s-9 a/*.bin",
            "bootstrap-records",
        ),
        (
            "cut_records_of_kafka",
            KAFKA,
            "truncate -s-9 a/boot*",
            "bootstrap-records",
        ),
        ("no_zero_checkpoint", "", "rm a/__*/*", "files-disagree"),
        ("no_voters_of_kafka", KAFKA, "rm a/__*/*", "files-disagree"),
        ("lost_records", "", "rm a/*.bin", "files-disagree"),
        ("lost_users", KAFKA, "rm a/boot*", "files-disagree"),
        ("a_lost_vote", "", "sed -i /^dir/d a/meta*", "not-a-voter"),
        (
            "a_lost_marker",
            "",
            "rm b/meta*; mkdir b/t-0",
            "broker-directory",
        ),
        (
            "two_clusters",
            "",
            "sed -i s/=AQID/=BQID/ b/meta*",
            "cluster-id-mismatch",
        ),
    ]
    .into_iter()
    .fold(suite, |suite, (name, layout, change, code)| {
        suite.case(&format!("one_answer_on_{name}"), move |context| {
            one_answer(context, layout, change, code);
        })
    })
}

fn one_answer(context: &Context, layout: &str, change: &str, code: &str) {
    let flags = format!(
        "{layout} -gs --controller-listener=h:1 --node-id=1 -t {CLUSTER} \
         -S SCRAM-SHA-256=[name=ops,password=example]"
    );
    let rerun = format!("{flags} --log-dir=@/a,@/b");
    run_typed(context, &rerun).assert_code(0);
    let id = context.meta_properties("a")["directory.id"].clone();
    shell(change, context.dir());
    let before = context.tree();
    let said = |line: &str, exit| {
        let run = run_typed(context, line);
        run.assert_code(exit);
        let mut lines = run.stdout.lines().chain(run.stderr.lines());
        let line = lines.find(|line| line.ends_with(&format!("[{code}]")));
        let line = line.unwrap_or_else(|| panic!("no {code}: {run}"));
        let message = line.trim().trim_start_matches("Note: ");
        message.trim_start_matches("Warning: ").to_owned()
    };
    let info = said("info @/a @/b", 3);
    assert_eq!(said("dump --verify @/a @/b", 3), info);
    let json = run_typed(context, "dump --verify --json @/a @/b").stdout;
    let json: serde_json::Value = serde_json::from_str(&json).expect("JSON");
    krabka_format_tests::schema::assert_valid("verify", &json);
    assert_eq!(json["findings"][0]["code"], code);
    match code {
        // Kafka's `format` has other words than its `info`.
        "cluster-id-mismatch" => assert!(said(&rerun, 3).starts_with("Invalid cluster.id in: ")),
        "broker-directory" => assert_eq!(said(&rerun, 3), info),
        _ => assert_eq!(said(&rerun, 0), info),
    }
    context.assert_unchanged(&before);

    if info.contains("To replace the bootstrap files") {
        run_typed(
            context,
            &format!("{flags} --log-dir=@/new --directory-id={id}"),
        )
        .assert_code(0);
        shell("cp -r new/boot* new/__* a", context.dir());
        run_typed(context, "info @/a @/b")
            .assert_code(0)
            .assert_stdout_contains("SCRAM credential: ops");
    }
}
