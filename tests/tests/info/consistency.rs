//! Tests that `info`, `dump --verify` and `--ignore-formatted` agree about disks that were damaged
//! before the first start.

use krabka_format_tests::command_line::{CLUSTER, run_line};
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::{Context, Suite};

const KAFKA_LAYOUT: &str = "--kafka-version=4.4.0 -r4.3";

/// Each row has a name, layout flags, a shell command that damages the disks, and the expected
/// code.
pub(crate) fn cases(suite: Suite) -> Suite {
    [
        (
            "a_truncated_checkpoint",
            "",
            "truncate -s-9 a/__*/*",
            "bootstrap-records",
        ),
        (
            "truncated_records",
            "",
            "truncate -s-9 a/*.bin",
            "bootstrap-records",
        ),
        (
            "truncated_records_of_kafka",
            KAFKA_LAYOUT,
            "truncate -s-9 a/boot*",
            "bootstrap-records",
        ),
        ("no_zero_checkpoint", "", "rm a/__*/*", "files-disagree"),
        (
            "no_voters_of_kafka",
            KAFKA_LAYOUT,
            // A format for SCRAM leaves an empty directory too, but a private one.
            "rm a/__*/*; chmod 755 a/__*",
            "files-disagree",
        ),
        ("lost_records", "", "rm a/*.bin", "files-disagree"),
        ("lost_users", KAFKA_LAYOUT, "rm a/boot*", "files-disagree"),
        (
            "a_lost_directory_id",
            "",
            "sed -i /^dir/d a/meta*",
            "not-a-voter",
        ),
        (
            "lost_meta_properties",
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
    .fold(suite, |suite, (name, layout, damage, code)| {
        suite.case(&format!("commands_agree_on_{name}"), move |context| {
            assert_commands_agree(context, layout, damage, code);
        })
    })
}

/// The format has no SCRAM user, with which an empty metadata log would be no sign of damage.
fn assert_commands_agree(context: &Context, layout: &str, damage: &str, code: &str) {
    let flags = format!(
        "{layout} -gs --controller-listener=h:1 --node-id=1 -t {CLUSTER} \
         --add-acl principal=User:ops,host=*,operation=All,permission=Allow,resource=Topic:t"
    );
    let rerun = format!("{flags} --log-dir=@/a,@/b");
    run_line(context, &rerun).assert_code(0);
    let id = context.meta_properties("a")["directory.id"].clone();
    shell(damage, context.dir());
    let before = context.tree();
    let message_of = |line: &str, exit| {
        let run = run_line(context, line);
        run.assert_code(exit);
        let mut lines = run.stdout.lines().chain(run.stderr.lines());
        let line = lines.find(|line| line.ends_with(&format!("[{code}]")));
        let line = line.unwrap_or_else(|| panic!("no {code}: {run}"));
        let message = line.trim().trim_start_matches("Note: ");
        message.trim_start_matches("Warning: ").to_owned()
    };
    let info = message_of("info @/a @/b", 3);
    assert_eq!(message_of("dump --verify @/a @/b", 3), info);
    let json = run_line(context, "dump --verify --json @/a @/b").stdout;
    let json: serde_json::Value = serde_json::from_str(&json).expect("JSON");
    krabka_format_tests::schema::assert_valid("verify", &json);
    assert_eq!(json["findings"][0]["code"], code);
    match code {
        // Kafka's `format` and `info` word this error differently.
        "cluster-id-mismatch" => {
            assert!(message_of(&rerun, 3).starts_with("Invalid cluster.id in: "));
        }
        "broker-directory" => assert_eq!(message_of(&rerun, 3), info),
        _ => assert_eq!(message_of(&rerun, 0), info),
    }
    context.assert_unchanged(&before);

    if info.contains("To replace the bootstrap files") {
        run_line(
            context,
            &format!("{flags} --log-dir=@/new --directory-id={id}"),
        )
        .assert_code(0);
        shell("cp -r new/boot* new/__* a", context.dir());
        run_line(context, "info @/a @/b")
            .assert_code(0)
            .assert_stdout_contains("Access control entries: 1");
    }
}
