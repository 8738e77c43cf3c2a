//! The command `check`, which compares the flags of all nodes of a cluster
//! before any node is formatted.

use std::process::ExitCode;

use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::text_encodings;
use serde_json::Value;

fn main() -> ExitCode {
    cases(Suite::sampled_in(&Form::FOREIGN)).run()
}

fn cases(suite: Suite) -> Suite {
    suite
        .case("check_finds_nothing_wrong_with_the_example", example)
        .case("check_names_each_line_that_is_wrong", findings)
        .case("check_names_lines_that_only_look_right", subtle_findings)
        .case("check_compares_nodes_that_join_a_quorum", joining)
        .case("check_ignores_the_case_of_host_names", host_names)
        .case("check_accepts_seeds_in_any_order", same_seeds)
        .case(
            "check_refuses_a_directory_id_that_two_nodes_have",
            directory_ids,
        )
        .case("check_names_a_listener_name_that_differs", listener_names)
        .case("check_counts_a_file_as_credentials", scram_files)
        .case("check_refuses_what_a_format_refuses", refused)
        .case("check_refuses_arguments_that_are_not_utf_8", not_utf_8)
        .case("check_reads_a_file_however_it_was_saved", however_saved)
        .case("check_names_an_encoding_that_it_cannot_read", undecodable)
        .case("check_reads_standard_input", standard_input)
        .case_in(
            &[Form::Native, Form::Sandboxed],
            "a foreign runtime opens no pipe",
            "check_reads_a_pipe",
            pipe,
        )
}

const IDS: [&str; 3] = [
    "4znU-ou9Taa06bmEJxsjnw",
    "MvDxzVmcRsaTz33bUuRU6A",
    "07R5amHmR32VDA6jHkGbTA",
];

/// Returns the flags of one of three controllers.
fn controller(node: usize, flags: &str) -> String {
    let voters = (1..=3).zip(IDS);
    let voters: Vec<String> = voters
        .map(|(node, id)| format!("{node}@c{node}:9093:{id}"))
        .collect();
    format!(
        "--node-id {node} --log-dir /data -t {CLUSTER} --initial-controllers '{}' {flags}",
        voters.join(",")
    )
}

/// Returns the flags of a node that is the only voter.
fn standalone(node: usize) -> String {
    format!("--node-id {node} --log-dir /d -t {CLUSTER} -s --controller-listener c{node}:1")
}

fn check(context: &Context, lines: &[String]) -> Run {
    context.write("nodes", lines.join("\n"));
    let path = context.path("nodes");
    context.run(&["check", &path, "--json"])
}

/// Returns the line and the code of each finding. Notes are not findings.
fn found(run: &Run) -> Vec<(u64, String)> {
    let answer: Value = serde_json::from_str(&run.stdout).expect("it is JSON");
    assert_valid("check", &answer);
    let findings = answer["findings"].as_array().expect("findings").iter();
    findings
        .map(|finding| {
            let code = finding["code"].as_str().expect("a code").to_owned();
            (finding["line"].as_u64().expect("a line"), code)
        })
        .collect()
}

/// Checks the example file of docs/reference/check.md.
fn example(context: &Context) {
    let text = include_str!("../../../../docs/examples/three-controllers.nodes");
    context.write("nodes", text);
    let run = context.run(&["check", &context.path("nodes")]);
    // Many readers copy the cluster id too.
    let note = "Note: line 4: cluster id 5L6g3nShT-eMCtK--X86sw is a sample from documentation, ";
    run.assert_code(0).assert_stderr_contains(note);
    assert_eq!(run.stderr.lines().count(), 1, "{run}");
    run.assert_stdout("4 nodes checked: no errors found.\n");
}

fn findings(context: &Context) {
    let [one, two, three] = [1, 2, 3].map(|node| controller(node, ""));
    let broker = format!("--node-id 4 --log-dir /data -t {CLUSTER} --no-initial-controllers");
    let of = |node: usize, from: &str, to: &str| {
        let line = controller(node, "");
        assert!(line.contains(from), "{line}");
        line.replace(from, to)
    };
    let with = |flags: &str| format!("{two} {flags}");
    let list =
        |lines: &[&String]| -> Vec<String> { lines.iter().map(|&one| one.clone()).collect() };
    for (lines, line, code) in [
        (list(&[&one, &two, &three, &one]), 4, "node-id-repeated"),
        (list(&[&one, &two]), 1, "voter-without-node"),
        (
            list(&[&one, &of(2, CLUSTER, "ERITFBUWFxgZGhscHR4fIA"), &three]),
            2,
            "cluster-id-mismatch",
        ),
        (
            list(&[&one, &of(2, "c3:9093", "c3:9094"), &three]),
            2,
            "voter-sets-differ",
        ),
        (
            list(&[&one, &with("-f group.version=0"), &three]),
            2,
            "features-mismatch",
        ),
        (
            list(&[
                &one,
                &with("-S 'SCRAM-SHA-256=[name=a,password=b]'"),
                &three,
            ]),
            2,
            "seeds-mismatch",
        ),
        (
            list(&[&one, &with("--controller-listener c2:9999"), &three]),
            2,
            "listener-mismatch",
        ),
        (vec![broker.clone()], 1, "no-first-voter"),
        (
            vec![format!("--node-id 1 --log-dir /d -t {CLUSTER}"), broker],
            2,
            "quorum-modes-mixed",
        ),
        (vec![standalone(1), standalone(2)], 2, "several-standalone"),
        (
            vec![
                "--node-id 1 --log-dir /d".into(),
                "--node-id 2 --log-dir /d".into(),
            ],
            1,
            "cluster-id-missing",
        ),
    ] {
        let run = check(context, &lines);
        run.assert_code(3);
        let found = found(&run);
        assert!(found.contains(&(line, code.to_owned())), "{code}\n{run}");
    }
}

/// Checks lines that are valid alone, but don't fit together.
fn subtle_findings(context: &Context) {
    let [one, three] = [1, 3].map(|node| controller(node, ""));
    let same_address = [1, 2, 3].map(|node| controller(node, "").replace("@c2:", "@C1:"));
    for (lines, line, code) in [
        (same_address.to_vec(), 1, "voter-address-repeated"),
        // Node 2 is a voter, but its own flags don't say so. It would draw a
        // directory id that is not in the voter set.
        (
            vec![
                one,
                format!("--node-id 2 --log-dir /data -t {CLUSTER} --no-initial-controllers"),
                three,
            ],
            2,
            "voter-sets-differ",
        ),
        (
            vec![
                format!("--node-id 1 --log-dir /d -t {CLUSTER} -r 4.1 --kafka-layout"),
                format!("--node-id 2 --log-dir /d -t {CLUSTER} -r 4.1"),
            ],
            2,
            "layouts-mixed",
        ),
        // Kafka compares cluster ids as text, and these are two spellings of
        // one id.
        (
            ["A", "B"]
                .iter()
                .zip([1, 2])
                .map(|(last, node)| {
                    let id = format!("IBAJ7egoRk6IbYaxeud3Y{last}");
                    format!("--node-id {node} --log-dir /d --kafka-layout -r 4.1 -t {id}")
                })
                .collect(),
            2,
            "cluster-id-mismatch",
        ),
        // A backslash at the end of a comment does not continue the line.
        (
            vec![
                format!("--node-id 1 --log-dir /d -t {CLUSTER} # first \\"),
                format!("--node-id 1 --log-dir /d -t {CLUSTER}"),
            ],
            2,
            "node-id-repeated",
        ),
        // A comment after a continued line does not continue the line either.
        (
            vec![
                format!("--node-id 1 --log-dir /d -t {CLUSTER} \\"),
                "# note \\".to_owned(),
                format!("--node-id 1 --log-dir /d -t {CLUSTER}"),
            ],
            3,
            "node-id-repeated",
        ),
        // An escaped backslash does not continue the line, and neither does a
        // backslash in single quotes.
        (
            vec![
                format!("--node-id 1 -t {CLUSTER} --log-dir /d\\\\"),
                format!("--node-id 1 -t {CLUSTER} --log-dir '/d\\'"),
            ],
            2,
            "node-id-repeated",
        ),
    ] {
        let run = check(context, &lines);
        run.assert_code(3);
        let found = found(&run);
        assert!(found.contains(&(line, code.to_owned())), "{code}\n{run}");
    }
}

/// Checks a node with `--no-initial-controllers`. It gets its metadata from the other nodes. But a
/// Kafka node also reads its own files: Kafka 3.9.1 does not start on files of a later release.
fn joining(context: &Context) {
    let joining = |flags| format!("--node-id 2 --log-dir /d -t {CLUSTER} -N {flags}");
    let credential = "-S 'SCRAM-SHA-256=[name=a,password=b]'";
    let scram_file = "--add-scram-file /none";
    let [old, new] = ["--kafka-layout -r 3.9", "--kafka-layout -r 4.3"];
    for (first, flags, exit_code, code) in [
        (new, old, 0, None),
        (old, new, 3, Some("features-mismatch")),
        (new, "", 3, Some("layouts-mixed")),
        ("", new, 3, Some("layouts-mixed")),
        (credential, credential, 0, None),
        (scram_file, credential, 0, None),
        ("", credential, 0, Some("seed-without-effect")),
        ("", scram_file, 0, Some("seed-without-effect")),
    ] {
        let first = format!("{} {first}", standalone(1));
        let run = check(context, &[first, joining(flags)]);
        run.assert_code(exit_code);
        let expected: Vec<_> = code.iter().map(|&code| (2, code.to_owned())).collect();
        assert_eq!(found(&run), expected, "{run}");
    }
    // In this layout, the files do not depend on the kind of quorum.
    let first = format!("--node-id 1 --log-dir /d -t {CLUSTER} {new}");
    let run = check(context, &[first, joining(new)]);
    run.assert_code(0);
    assert_eq!(found(&run), [], "{run}");
}

/// Checks lines that spell host names in upper and in lower case. A resolver ignores the case.
fn host_names(context: &Context) {
    let two = controller(2, "--controller-listener C2:9093");
    let three = controller(3, "").replace("@c1:", "@C1:");
    let run = check(context, &[controller(1, ""), two, three]);
    run.assert_code(0);
    assert_eq!(found(&run), [], "{run}");
}

/// Checks that the order of credentials and entries does not matter, except for the credentials of
/// one user: the last of them counts.
fn same_seeds(context: &Context) {
    let scram = |user, password| format!("-S 'SCRAM-SHA-256=[name={user},password={password}]'");
    let [a, b, new_a] = [scram("a", "x"), scram("b", "x"), scram("a", "y")];
    let [read, write] = ["Read", "Write"].map(|operation| {
        let entry = "principal=User:a,host=*,permission=Allow,resource=Topic:t";
        format!("--add-acl {entry},operation={operation}")
    });
    for (one, other, is_same) in [
        ([&a, &b], [&b, &a], true),
        ([&read, &write], [&write, &read], true),
        ([&read, &read], [&read, &write], false),
        ([&read, &write], [&read, &read], false),
        ([&a, &a], [&a, &b], false),
        ([&a, &new_a], [&b, &new_a], false),
        ([&a, &new_a], [&new_a, &a], false),
        ([&a, &new_a], [&new_a, &new_a], true),
    ] {
        let line = |node, seeds: [&String; 2]| {
            let [one, other] = seeds;
            format!("--node-id {node} --log-dir /d -t {CLUSTER} {one} {other}")
        };
        let run = check(context, &[line(1, one), line(2, other)]);
        let mismatch = (2, "seeds-mismatch".to_owned());
        let expected = if is_same { vec![] } else { vec![mismatch] };
        assert_eq!(found(&run), expected, "{run}");
    }
}

/// Kafka refuses to register a broker with the directory id of another broker
/// (`ClusterControlManager.registerBroker`).
fn directory_ids(context: &Context) {
    let [id, ..] = IDS;
    let broker = format!("--node-id 2 --log-dir /d -t {CLUSTER} -N --directory-id {id}");
    let first = format!("{} --directory-id {id}", standalone(1));
    let run = check(context, &[first, broker]);
    run.assert_code(3);
    let expected = (2, "duplicate-directory-id".to_owned());
    assert_eq!(found(&run), [expected], "{run}");

    // The entry of a node in `--initial-controllers` does not count as another node.
    let nodes = (1..=3).zip(IDS);
    let lines = nodes.map(|(node, id)| controller(node, &format!("--directory-id {id}")));
    let run = check(context, &lines.collect::<Vec<_>>());
    run.assert_code(0);
}

/// Checks lines with the same voters and addresses, but another listener name.
fn listener_names(context: &Context) {
    let flags = "--controller-listener c2:9093 --controller-listener-name foo";
    let lines = [controller(1, ""), controller(2, flags), controller(3, "")];
    context.write("nodes", lines.join("\n"));
    let run = context.run(&["check", &context.path("nodes")]);
    run.assert_code(3).assert_stderr(
        "line 2: the controller listener name is FOO, but line 1 has CONTROLLER. Give all nodes \
         the same listener name.\n",
    );
}

/// Checks nodes with a file of credentials. `check` does not read this file, which does not exist.
fn scram_files(context: &Context) {
    let file = "--add-scram-file /none";
    let credential = "-S 'SCRAM-SHA-256=[name=a,password=b]'";
    let acl = "--add-acl principal=User:a,host=*,operation=All,permission=Allow,resource=Topic:t";
    let both = format!("{file} {acl}");
    for (one, other, is_mismatch) in [
        (file, "", true),
        ("", file, true),
        (file, file, false),
        (file, credential, false),
        (credential, file, false),
        (file, both.as_str(), true),
    ] {
        let line = |node, flags| format!("--node-id {node} --log-dir /d -t {CLUSTER} {flags}");
        let run = check(context, &[line(1, one), line(2, other)]);
        let mismatch = (2, "seeds-mismatch".to_owned());
        let expected = if is_mismatch { vec![mismatch] } else { vec![] };
        assert_eq!(found(&run), expected, "{run}");
    }
    context.write("nodes", format!("--node-id 1 --log-dir /d {file}"));
    let run = context.run(&["check", &context.path("nodes")]);
    run.assert_code(0)
        .assert_stdout("1 node checked: no errors found. Credential files were not read.\n");
}

fn refused(context: &Context) {
    for (line, exit_code, code) in [
        ("--node-id 1", 2, "usage"),
        ("--node-id 1 --log-dir /d -r 9.9", 5, "unknown-release"),
        ("--node-id 1 --log-dir '/d", 2, "usage"),
        ("dump /d", 2, "usage"),
        (
            "--node-id 1 --log-dir /d --node-id 2 --log-dir /d",
            2,
            "usage",
        ),
        ("# nothing", 2, "usage"),
        ("--node-id 1 --log-dir /d -I 1@h", 4, "invalid-voter"),
        (
            "--node-id 1 --log-dir /d -S 'SCRAM-SHA-256=[name=a]'",
            2,
            "invalid-credential",
        ),
        (
            "--node-id 1 --log-dir /d -r 3.4 --add-scram-file /none",
            5,
            "scram-unsupported",
        ),
        (
            "--node-id 1 --log-dir /d -r 3.4 --add-scram-file /none --add-acl bad",
            5,
            "scram-unsupported",
        ),
        (
            "--node-id 1 --log-dir /data,/data/1",
            3,
            "nested-log-directories",
        ),
        (
            "--node-id 1 --log-dir /data/1 --metadata-log-dir /data",
            3,
            "nested-log-directories",
        ),
    ] {
        let run = check(context, &[line.to_owned()]);
        run.assert_code(exit_code);
        assert_eq!(found(&run), [(1, code.to_owned())], "{run}");
    }
    let path = context.path("none");
    let run = context.run(&["check", "--json", &path]);
    run.assert_code(4).assert_stderr_contains("no such file");
    let answer: Value = serde_json::from_str(&run.stdout).expect("it is JSON");
    assert_valid("check", &answer);
    assert_eq!(answer["error"]["path"], path);
}

/// Checks lines in ISO 8859-1. The arguments must be UTF-8, but a comment need not be.
fn not_utf_8(context: &Context) {
    let lines = b"# Donn\xe9es\0\n--node-id 1 --log-dir /d\n--node-id 2 --log-dir /donn\xe9es\n";
    context.write("nodes", lines);
    let run = context.run(&["check", "--json", &context.path("nodes")]);
    run.assert_code(2);
    assert_eq!(found(&run), [(3, "usage".to_owned())], "{run}");
}

fn however_saved(context: &Context) {
    let node = |id| format!("--node-id {id} \\\n  --log-dir /données -t {CLUSTER} # a node\n");
    for bytes in
        text_encodings::in_all_encodings(&format!("# nodes\n{}", [1, 2, 1].map(node).concat()))
    {
        context.write("nodes", bytes);
        let run = context.run(&["check", "--json", &context.path("nodes")]);
        assert_eq!(found(&run), [(6, "node-id-repeated".to_owned())], "{run}");
    }
}

fn undecodable(context: &Context) {
    for (bytes, message) in text_encodings::undecodable(&standalone(1)) {
        let run = context.invocation(&["check", "-"]).stdin(bytes).run();
        run.assert_code(2).assert_stderr_lines(&[message]);
    }
}

fn standard_input(context: &Context) {
    let invocation = context.invocation(&["check", "-"]);
    let lines = format!("--node-id 1 \\\n  --log-dir /d -t {CLUSTER} # one node\n");
    let run = invocation.stdin(lines.into_bytes()).run();
    run.assert_code(0);
    run.assert_stdout("1 node checked: no errors found.\n");
}

/// Checks a pipe that the command line names, as in `check <(…)`.
fn pipe(context: &Context) {
    let line = format!("--node-id 1 --log-dir /d -t {CLUSTER}");
    let piped = ["sh", "-c", r#"echo "$0" | "$@""#, &line];
    for arguments in [&["check", "/dev/stdin"][..], &["check", "--", "/dev/stdin"]] {
        let run = context.invocation(arguments).under(piped).run();
        run.assert_code(0);
        run.assert_stdout("1 node checked: no errors found.\n");
    }
}
