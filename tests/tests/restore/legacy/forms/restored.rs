//! Tests the files and the report of `--restore-from`, and the verdict of `doctor` on the result.

use krabka_format_tests::cases;
use krabka_format_tests::command_line::codes;
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::tree::Tree;
use serde_json::{Value, json};

use super::{FIRST_SEGMENT, FLAGS, command, for_node_2, report, unpack_cluster};

const LOG: &str = "__cluster_metadata-0";

/// The latest snapshot of the source, and its segments with later records.
const COPIES: [&str; 4] = [
    FIRST_SEGMENT,
    "00000000000000000341-0000000002.checkpoint",
    "00000000000000000345.log",
    "00000000000000000375.log",
];
const NEW_SEGMENT: &str = "00000000000000000383.log";

pub(super) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            restore_copies_the_log_for_its_owner_only,
            restore_writes_one_log_on_all_machines,
            restore_reports_what_its_dry_run_planned,
            restore_leaves_out_a_torn_tail,
            restore_keeps_the_cluster_id_as_it_is_spelled,
            doctor_lets_a_restored_node_start
        ]
    )
}

fn log(context: &Context, directory: &str) -> Tree {
    Tree::capture(&context.dir().join(directory).join(LOG))
}

fn restore_copies_the_log_for_its_owner_only(context: &Context) {
    unpack_cluster(context);
    context.tree();
    let survivor = Tree::capture(&context.dir().join("n1"));
    let run = command(context, &for_node_2("")).run();
    run.assert_code(0);
    assert!(codes(&run).contains(&"cleanup-not-suspended"), "{run}");
    assert!(codes(&run).contains(&"prefer-restore"), "{run}");
    let after = Tree::capture(&context.dir().join("n1"));
    assert_eq!(survivor.differences(&after), "");
    let source = log(context, "n1/d1");
    let restored = log(context, "new/d1");
    let mut files = restored.paths();
    files.retain(|name| restored.bytes(name).is_some());
    assert_eq!(files, [&COPIES[..], &[NEW_SEGMENT]].concat());
    for name in COPIES {
        assert_eq!(restored.bytes(name), source.bytes(name), "{name}");
    }
    let is_foreign = context.form().is_third_party();
    assert_eq!(codes(&run).contains(&"modes-not-set"), is_foreign, "{run}");
    for name in files.iter().filter(|_| !is_foreign) {
        assert_eq!(restored.mode(name), Some(0o600), "{name}");
    }
    for directory in ["new/d1", "new/d2"] {
        let stored = context.meta_properties(directory);
        assert_eq!(stored["cluster.id"], "4L6g3nShT-eMCtK--X86sw");
        assert_eq!(stored["node.id"], "2");
    }
    let id = &context.meta_properties("new/d1")["directory.id"];
    assert_eq!(id, "ERITFBUWFxgZGhscHR4fIA");
}

fn restore_writes_one_log_on_all_machines(context: &Context) {
    unpack_cluster(context);
    command(context, &for_node_2("")).at(0).run().assert_code(0);
    shell("cp -r n1/d1 copy", context.dir());
    let flags = FLAGS.replace("n1/d1", "copy").replace("2,3 ", "3,2 ");
    let other = command(context, &format!("{flags} --node-id 3 --log-dir other"));
    other.at(4_000_000_000).run().assert_code(0);
    let [first, second] = ["new/d1", "other"].map(|path| log(context, path).contents());
    assert_eq!(first, second);
}

fn restore_reports_what_its_dry_run_planned(context: &Context) {
    unpack_cluster(context);
    let before = context.tree();
    let run_report = |flags| {
        report(
            command(context, &for_node_2(flags))
                .at(0)
                .run()
                .assert_code(0),
        )
    };
    let planned = run_report("--json --dry-run");
    context.assert_unchanged(&before);
    let done = run_report("--json");
    assert_eq!(planned["restored"], done["restored"]);
    let files = &done["directories"][0]["files"];
    assert_eq!(planned["directories"][0]["files"], *files);
    assert_eq!(files.as_array().unwrap().len(), COPIES.len() + 2);
    let restored = &done["restored"];
    assert_eq!([&restored["sourceNodeId"], &restored["offset"]], [1, 383]);
    assert!(restored["epoch"].as_i64().unwrap() > 2);
    // Node 2 had the only replica of this topic.
    let lost =
        json!([{"topic": "dirmove", "partitions": [0], "replicas": [], "cause": "noReplica"}]);
    assert_eq!(restored["losses"], lost);
    let repeated = run_report("--json -g");
    assert_eq!(repeated["result"], "unchanged");
    assert_eq!(repeated["restored"], Value::Null);
}

/// The last segment has eight batches of 72 bytes. A kill may cut the last one.
fn restore_leaves_out_a_torn_tail(context: &Context) {
    unpack_cluster(context);
    let last = COPIES[3];
    shell(&format!("truncate -s -9 n1/d1/{LOG}/{last}"), context.dir());
    let run = command(context, &for_node_2("--json")).run();
    assert_eq!(report(run.assert_code(0))["restored"]["offset"], 382);
    let source = log(context, "n1/d1");
    let restored = log(context, "new/d1");
    let whole = &source.bytes(last).unwrap()[..7 * 72];
    assert_eq!(restored.bytes(last), Some(whole));
}

/// The source is the only broker of a static quorum that has lost all its controllers.
fn restore_keeps_the_cluster_id_as_it_is_spelled(context: &Context) {
    unpack("quorums/static-idle.tar.gz", context.dir());
    let line = "--kafka-layout --restore-from n4 --node-id 2 --log-dir new --lost-nodes 1,2,3";
    command(context, line).run().assert_code(0);
    assert_eq!(context.meta_properties("new")["cluster.id"], "my-cluster");
    assert_eq!(doctor(context, "new")["verdict"], "starts");
}

fn doctor(context: &Context, directories: &str) -> Value {
    let run = command(context, &format!("doctor --json {directories}")).run();
    let answer = serde_json::from_str(&run.stdout).unwrap();
    assert_valid("doctor", &answer);
    answer
}

fn doctor_lets_a_restored_node_start(context: &Context) {
    unpack_cluster(context);
    command(context, &for_node_2("")).run().assert_code(0);
    let answer = doctor(context, "new/d1 new/d2");
    assert_eq!(answer["verdict"], "starts", "{answer:#}");
    assert_eq!(answer["exitCode"], 0);
    let findings = answer["findings"].as_array().unwrap().iter();
    let found: Vec<&Value> = findings.map(|finding| &finding["code"]).collect();
    assert_eq!(found, ["restored-empty"]);
    // In each of these cases, the node may have received records after the restore.
    for change in [
        format!("cp n2/d1/{LOG}/quorum-state used/d1/{LOG}"),
        format!("cp n2/d1/{LOG}/partition.metadata used/d1/{LOG}"),
        "sed -i 1d used/d1/meta.properties".into(),
        // The log of the source has the node in sync.
        format!("rm used/d1/{LOG}/{NEW_SEGMENT}"),
    ] {
        let script = format!("rm -rf used; cp -r new used; {change}");
        shell(&script, context.dir());
        let answer = doctor(context, "used/d1 used/d2");
        assert_ne!(answer["verdict"], "starts", "{change}: {answer:#}");
    }
}
