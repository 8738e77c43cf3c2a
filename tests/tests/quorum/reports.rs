//! Tests that `quorum` gives the same result from a node's JSON report as from its directory.

use std::fs;

use krabka_format_tests::cases;
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use super::{NODES, quorum, quorum_json, unpack_combined, unpack_quorum};

pub(super) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            quorum_answers_from_reports_as_from_disks,
            quorum_finds_in_reports_what_the_disks_show,
            quorum_reads_a_reformatted_or_reencoded_report,
            quorum_concludes_nothing_from_an_unusable_report
        ]
    )
}

/// Saves the JSON report of a directory, and returns the name of the file.
fn save_report(context: &Context, directory: &str) -> String {
    let name = format!("{directory}.json");
    let run = quorum(context, &["--json", directory]);
    fs::write(context.path(&name), run.stdout).unwrap();
    name
}

/// Returns the output without the parts that must differ between a report and a directory.
fn normalized_output(context: &Context, arguments: &[&str], exit: u8) -> Value {
    let (answer, _) = quorum_json(context, arguments, exit);
    let mut answer: Value = serde_json::from_str(&answer.to_string().replace(".json", "")).unwrap();
    for member in ["report", "notCompared", "exitCode"] {
        answer[member].take();
    }
    for finding in answer["findings"].as_array_mut().unwrap() {
        // These findings name files, which are on the node's machine.
        let names_local_files = finding["remedy"].to_string().contains("doctor for details");
        if names_local_files || finding["code"] == "observer-ahead" {
            *finding = json!([finding["code"], finding["consequence"]]);
        }
    }
    answer
}

/// Compares the answers from the directories, from their reports, and from a mix.
pub(super) fn assert_equivalent(context: &Context, directories: &[&str], exit: u8) {
    let is_report = directories.len() == 1;
    let expected = normalized_output(context, directories, if is_report { 0 } else { exit });
    let reports: Vec<String> = directories
        .iter()
        .map(|path| save_report(context, path))
        .collect();
    let reports: Vec<&str> = reports.iter().map(String::as_str).collect();
    let mix = [&directories[..1], &reports[1..]].concat();
    for given in [&reports, if is_report { &reports } else { &mix }] {
        let found = normalized_output(context, given, exit);
        assert_eq!(found, expected, "{given:?}");
    }
}

fn quorum_answers_from_reports_as_from_disks(context: &Context) {
    for name in ["three-leader-killed", "static-idle"] {
        unpack_quorum(context, name);
        assert_equivalent(context, &NODES, 0);
        assert_equivalent(context, &["n3", "n4"], 3);
    }
    let (answer, _) = quorum_json(context, &["n1", "n4.json"], 3);
    // Unlike a directory, a report is listed as not compared with the other logs.
    assert_eq!(answer["notCompared"], json!(["n4.json"]));
    assert!(
        quorum(context, &["n1", "n4.json"])
            .stdout
            .contains("Not compared:")
    );

    shell("rm -rf ./*", context.dir());
    unpack_combined(context);
    // Each node could lead the replicas on its second disk, which is not given.
    assert_equivalent(context, &["n1/d1", "n2/d1", "n3/d1"], 4);
    assert_equivalent(context, &["n2/d1", "n3/d1"], 4);
    assert_equivalent(context, &["n3/d1"], 3);
}

fn quorum_finds_in_reports_what_the_disks_show(context: &Context) {
    unpack("quorums/grown-voters.tar.gz", context.dir());
    assert_equivalent(context, &["split/n1", "split/n2", "split/n3"], 3);
    unpack_quorum(context, "two-standalone");
    assert_equivalent(context, &["n1", "n2"], 3);
    unpack_quorum(context, "three-leader-killed");
    shell(": >n2/__cluster_metadata-0/quorum-state", context.dir());
    assert_equivalent(context, &["n1", "n2", "n4"], 3);
}

fn quorum_reads_a_reformatted_or_reencoded_report(context: &Context) {
    unpack_quorum(context, "three-leader-killed");
    let file = &save_report(context, "n4");
    let text = fs::read_to_string(context.path(file)).unwrap();
    let answer: Value = serde_json::from_str(&text).unwrap();
    // The report must not reveal the user `first`. It may name the topic `first`.
    let facts = answer["report"].to_string();
    let facts = facts.replace("\"name\":\"first\"", "");
    assert!(!facts.contains("first"), "{text}");
    let expected = quorum_json(context, &["n1", file], 3).0;
    let indented = format!("{answer:#}");
    let with_bom = format!("\u{feff}{text}");
    for bytes in [
        indented.replace('\n', "\r\n").into_bytes(),
        with_bom.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        text.as_bytes().chunks(80).collect::<Vec<_>>().join(&b'\n'),
    ] {
        fs::write(context.path(file), bytes).unwrap();
        assert_eq!(quorum_json(context, &["n1", file], 3).0, expected);
    }
}

fn quorum_concludes_nothing_from_an_unusable_report(context: &Context) {
    unpack_quorum(context, "three-leader-killed");
    let file = &save_report(context, "n2");
    let text = fs::read_to_string(context.path(file)).unwrap();
    let mut earlier: Value = serde_json::from_str(&text).unwrap();
    earlier.as_object_mut().unwrap().remove("report");
    for (contents, reason) in [
        (String::new(), "it is empty"),
        (text[..text.len() / 2].into(), "empty or truncated"),
        (format!("Welcome\n{text}"), "other text around it"),
        (text.repeat(2), "other text around it"),
        ("{}".into(), "not the output of"),
        (earlier.to_string(), "an earlier krabka-format release"),
        (
            quorum(context, &["--json", "n1", "n2"]).stdout,
            "exactly one node",
        ),
        (
            text.replace("\"version\":3", "\"version\":4"),
            "has version 4",
        ),
        (
            text.replace("\"offset\":26", "\"offset\":25"),
            "it was changed",
        ),
        (text.replace("\"isCut\"", "\"x\""), "missing field `isCut`"),
        (
            text.replace("\"leader\":4", "\"leader\":5"),
            "it was changed",
        ),
    ] {
        fs::write(context.path(file), contents).unwrap();
        let (answer, codes) = quorum_json(context, &["n1", file], 4);
        assert_eq!(codes, "report-unusable broker-without-disk");
        let message = answer["findings"][0]["message"].as_str().unwrap();
        assert!(
            message.starts_with(file) && message.contains(reason),
            "{message}"
        );
        assert_eq!(answer["recovery"], Value::Null);
    }
    shell(&format!("truncate -s 65M {file}"), context.dir());
    let large = context.invocation(&["quorum", "n1", file]);
    let run = large.preopened(context.dir(), ".").run();
    assert!(run.assert_code(4).stdout.contains("at most 64 MiB"));
}
