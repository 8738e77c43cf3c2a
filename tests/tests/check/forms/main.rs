//! Tests `check` on files that list the format flags of each node of a cluster, and runs its tables.

use std::process::ExitCode;

use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::command_tables;
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, text_encodings};
use serde_json::Value;

fn main() -> ExitCode {
    cases(command_tables::add(
        Suite::sampled_in(&Form::THIRD_PARTY),
        "check",
    ))
    .run()
}

fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            accepts_the_documented_example,
            reports_the_line_of_each_conflict,
            reports_subtle_conflicts,
            compares_nodes_that_join_a_quorum,
            ignores_the_case_of_host_names,
            accepts_credentials_and_acls_in_any_order,
            refuses_a_directory_id_that_two_nodes_have,
            names_a_listener_name_that_differs,
            counts_a_file_as_credentials,
            refuses_the_same_flags_as_format,
            refuses_arguments_that_are_not_utf_8,
            reads_each_supported_encoding,
            names_an_encoding_that_it_cannot_read,
            reads_standard_input,
            compares_with_the_deployed_version
        ]
    )
    .case_in(
        &[Form::Native, Form::Sandboxed],
        "a foreign runtime opens no pipe",
        "reads_a_pipe",
        reads_a_pipe,
    )
}

const DIRECTORY_IDS: [&str; 3] = [
    "4znU-ou9Taa06bmEJxsjnw",
    "MvDxzVmcRsaTz33bUuRU6A",
    "07R5amHmR32VDA6jHkGbTA",
];

/// Returns the flags of one of three controllers.
fn controller(node: usize, flags: &str) -> String {
    let voters = (1..=3).zip(DIRECTORY_IDS);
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
fn findings(run: &Run) -> Vec<(u64, String)> {
    let report: Value = serde_json::from_str(&run.stdout).unwrap();
    assert_valid("check", &report);
    let findings = report["findings"].as_array().expect("findings").iter();
    findings
        .map(|finding| {
            let code = finding["code"].as_str().expect("a code").to_owned();
            (finding["line"].as_u64().expect("a line"), code)
        })
        .collect()
}

/// Checks the example file of docs/reference/check.md.
fn accepts_the_documented_example(context: &Context) {
    let text = include_str!("../../../../docs/examples/three-controllers.nodes");
    context.write("nodes", text);
    let run = context.run(&["check", &context.path("nodes")]);
    // Many readers copy the cluster id too.
    let note = "Note: line 4: cluster id 5L6g3nShT-eMCtK--X86sw is a sample from documentation, ";
    run.assert_code(0).assert_stderr_contains(note);
    assert_eq!(run.stderr.lines().count(), 1, "{run}");
    run.assert_stdout("4 nodes checked: no errors found. 1 note.\n");
}

fn reports_the_line_of_each_conflict(context: &Context) {
    let [one, two, three] = [1, 2, 3].map(|node| controller(node, ""));
    let broker = format!("--node-id 4 --log-dir /data -t {CLUSTER} --no-initial-controllers");
    let edited = |node: usize, from: &str, to: &str| {
        let line = controller(node, "");
        assert!(line.contains(from), "{line}");
        line.replace(from, to)
    };
    let second_with = |flags: &str| format!("{two} {flags}");
    let list =
        |lines: &[&String]| -> Vec<String> { lines.iter().map(|&one| one.clone()).collect() };
    for (lines, line, code) in [
        (list(&[&one, &two, &three, &one]), 4, "node-id-repeated"),
        (list(&[&one, &two]), 1, "voter-without-node"),
        (
            list(&[&one, &edited(2, CLUSTER, "ERITFBUWFxgZGhscHR4fIA"), &three]),
            2,
            "cluster-id-mismatch",
        ),
        (
            list(&[&one, &edited(2, "c3:9093", "c3:9094"), &three]),
            2,
            "voter-sets-differ",
        ),
        (
            list(&[&one, &second_with("-f group.version=0"), &three]),
            2,
            "features-mismatch",
        ),
        (
            list(&[
                &one,
                &second_with("-S 'SCRAM-SHA-256=[name=a,password=b]'"),
                &three,
            ]),
            2,
            "seeds-mismatch",
        ),
        (
            list(&[&one, &second_with("--controller-listener c2:9999"), &three]),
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
        let findings = findings(&run);
        assert!(findings.contains(&(line, code.to_owned())), "{code}\n{run}");
    }
}

/// Checks lines that are valid alone, but don't fit together.
fn reports_subtle_conflicts(context: &Context) {
    let [one, three] = [1, 3].map(|node| controller(node, ""));
    let same_address = [1, 2, 3].map(|node| controller(node, "").replace("@c2:", "@C1:"));
    for (lines, line, code) in [
        (same_address.to_vec(), 1, "voter-address-repeated"),
        // Node 2 is a voter, but its own flags don't say so. It would generate a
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
                format!("--node-id 1 --log-dir /d -t {CLUSTER} -r 4.1 --kafka-version=4.3.1"),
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
                    format!("--node-id {node} --log-dir /d --kafka-version=4.3.1 -r 4.1 -t {id}")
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
        let findings = findings(&run);
        assert!(findings.contains(&(line, code.to_owned())), "{code}\n{run}");
    }
}

/// Checks a node with `--no-initial-controllers`. It gets its metadata from the other nodes. But a
/// Kafka node also reads its own files: Kafka 3.9.1 does not start on files of a later release.
fn compares_nodes_that_join_a_quorum(context: &Context) {
    let joining = |flags| format!("--node-id 2 --log-dir /d -t {CLUSTER} -N {flags}");
    let credential = "-S 'SCRAM-SHA-256=[name=a,password=b]'";
    let scram_file = "--add-scram-file /none";
    let [old, new] = [
        "--kafka-version=4.3.1 -r 3.9",
        "--kafka-version=4.3.1 -r 4.3",
    ];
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
        // The joiner's own format warns of its credentials.
        let warning = [credential, scram_file]
            .contains(&flags)
            .then_some("credentials-ignored");
        let expected: Vec<_> = code
            .into_iter()
            .chain(warning)
            .map(|code| (2, code.to_owned()))
            .collect();
        assert_eq!(findings(&run), expected, "{run}");
    }
    // In this layout, the files do not depend on the kind of quorum.
    let first = format!("--node-id 1 --log-dir /d -t {CLUSTER} {new}");
    let run = check(context, &[first, joining(new)]);
    run.assert_code(0);
    assert_eq!(findings(&run), [], "{run}");
}

/// Checks lines that spell host names in upper and in lower case. A resolver ignores the case.
fn ignores_the_case_of_host_names(context: &Context) {
    let two = controller(2, "--controller-listener C2:9093");
    let three = controller(3, "").replace("@c1:", "@C1:");
    let run = check(context, &[controller(1, ""), two, three]);
    run.assert_code(0);
    assert_eq!(findings(&run), [], "{run}");
}

/// Checks that the order of credentials and entries does not matter, except for the credentials of
/// one user: the last of them counts.
fn accepts_credentials_and_acls_in_any_order(context: &Context) {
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
            let consent = "--ignore credentials-ignored";
            format!("--node-id {node} --log-dir /d -t {CLUSTER} {consent} {one} {other}")
        };
        let run = check(context, &[line(1, one), line(2, other)]);
        let mismatch = (2, "seeds-mismatch".to_owned());
        let expected = if is_same { vec![] } else { vec![mismatch] };
        assert_eq!(findings(&run), expected, "{run}");
    }
}

/// Kafka refuses to register a broker with the directory id of another broker
/// (`ClusterControlManager.registerBroker`).
fn refuses_a_directory_id_that_two_nodes_have(context: &Context) {
    let [id, ..] = DIRECTORY_IDS;
    let broker = format!("--node-id 2 --log-dir /d -t {CLUSTER} -N --directory-id {id}");
    let first = format!("{} --directory-id {id}", standalone(1));
    let run = check(context, &[first, broker]);
    run.assert_code(3);
    let expected = (2, "duplicate-directory-id".to_owned());
    assert_eq!(findings(&run), [expected], "{run}");

    // The entry of a node in `--initial-controllers` does not count as another node.
    let nodes = (1..=3).zip(DIRECTORY_IDS);
    let lines = nodes.map(|(node, id)| controller(node, &format!("--directory-id {id}")));
    let run = check(context, &lines.collect::<Vec<_>>());
    run.assert_code(0);
}

/// Checks lines with the same voters and addresses, but another listener name.
fn names_a_listener_name_that_differs(context: &Context) {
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
fn counts_a_file_as_credentials(context: &Context) {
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
        assert_eq!(findings(&run), expected, "{run}");
    }
    context.write("nodes", format!("--node-id 1 --log-dir /d {file}"));
    let run = context.run(&["check", "--verbose", &context.path("nodes")]);
    run.assert_code(0)
        .assert_stdout("1 node checked: no errors found. Credential files were not read.\n");
}

fn refuses_the_same_flags_as_format(context: &Context) {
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
        assert_eq!(findings(&run), [(1, code.to_owned())], "{run}");
    }
    let path = context.path("none");
    let run = context.run(&["check", "--json", &path]);
    run.assert_code(4).assert_stderr_contains("no such file");
    let report: Value = serde_json::from_str(&run.stdout).unwrap();
    assert_valid("check", &report);
    assert_eq!(report["error"]["path"], path);
}

/// Checks lines in ISO 8859-1. The arguments must be UTF-8, but a comment need not be.
fn refuses_arguments_that_are_not_utf_8(context: &Context) {
    let lines = b"# Donn\xe9es\0\n--node-id 1 --log-dir /d\n--node-id 2 --log-dir /donn\xe9es\n";
    context.write("nodes", lines);
    let run = context.run(&["check", "--json", &context.path("nodes")]);
    run.assert_code(2);
    assert_eq!(findings(&run), [(3, "usage".to_owned())], "{run}");
}

fn reads_each_supported_encoding(context: &Context) {
    let node = |id| format!("--node-id {id} \\\n  --log-dir /données -t {CLUSTER} # a node\n");
    for bytes in
        text_encodings::in_all_encodings(&format!("# nodes\n{}", [1, 2, 1].map(node).concat()))
    {
        context.write("nodes", bytes);
        let run = context.run(&["check", "--json", &context.path("nodes")]);
        assert_eq!(
            findings(&run),
            [(6, "node-id-repeated".to_owned())],
            "{run}"
        );
    }
}

fn names_an_encoding_that_it_cannot_read(context: &Context) {
    for (bytes, message) in text_encodings::undecodable(&standalone(1)) {
        let run = context.invocation(&["check", "-"]).stdin(bytes).run();
        run.assert_code(2).assert_stderr_lines(&[&message]);
    }
}

fn reads_standard_input(context: &Context) {
    let invocation = context.invocation(&["check", "-"]);
    let lines = format!("--node-id 1 \\\n  --log-dir /d -t {CLUSTER} # one node\n");
    let run = invocation.stdin(lines.into_bytes()).run();
    run.assert_code(0);
    run.assert_stdout("1 node checked: no errors found.\n");
}

/// Checks a pipe that the command line names, as in `check <(…)`.
fn reads_a_pipe(context: &Context) {
    let line = format!("--node-id 1 --log-dir /d -t {CLUSTER}");
    let piped = ["sh", "-c", r#"echo "$0" | "$@""#, &line];
    for arguments in [&["check", "/dev/stdin"][..], &["check", "--", "/dev/stdin"]] {
        let run = context.invocation(arguments).under(piped).run();
        run.assert_code(0);
        run.assert_stdout("1 node checked: no errors found.\n");
    }
}

fn compares_with_the_deployed_version(context: &Context) {
    let write = |version: &str, flags: &str| {
        let lines = [1, 2, 3].map(|node| controller(node, flags));
        context.create(version);
        context.write(&format!("{version}/cluster.nodes"), lines.join("\n"));
        context.path(version)
    };
    for broker in ["--krabka-version 1.2", "--kafka-version 4.3.1"] {
        let old = write("old", &format!("{broker} --ignore-formatted"));
        // The metadata log is then in a data directory, which a real format refuses.
        let new = write(
            "new",
            &format!("{broker} --ignore-formatted --metadata-log-dir /new"),
        );
        for (version, exit_code, rule) in [
            (&old, 0, Value::Null),
            (&new, 3, "changes/log-directories".into()),
        ] {
            let run = context.run(&["check", "--json", "--against", &old, version]);
            let report: Value = serde_json::from_str(&run.stdout).unwrap();
            assert_valid("check", &report);
            assert_eq!(report["comparedNodes"], 3, "{report}");
            assert_eq!(report["exitCode"], exit_code, "{report}");
            assert_eq!(report["findings"][0]["rule"], rule, "{report}");
        }
    }
}
