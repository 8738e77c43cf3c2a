//! Tests that `dump --verify` accepts a `meta.properties` only if a broker would start with it.

use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden};

const NAME: &str = "meta.properties";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            accepts_only_files_that_a_broker_starts_with,
            accepts_the_same_real_files_as_kafka,
            names_the_first_failed_rule_in_a_dump_too
        ]
    )
}

/// Returns files, each with the beginning of its verdict. `KafkaRaftServer.initializeLogDirs` of
/// Kafka 4.3.1 and 4.4.0 accepts the files that are sound here. It refuses the damaged files with
/// the same words.
fn files() -> Vec<(Vec<u8>, &'static str)> {
    const CLUSTER: &str = "cluster.id=4L6g3nShT-eMCtK--X86sw\n";
    const NO_NODE: &str = "damaged: node ID not found: ";
    const VALID: &str = "sound, node 1 of cluster 4L6g3nShT-eMCtK--X86sw";
    let with_cluster_id = |text: &str| format!("{text}\n{CLUSTER}").into_bytes();
    let random: Vec<u8> = (0..=255).rev().collect();
    vec![
        (with_cluster_id("version=1\nnode.id=1"), VALID),
        (with_cluster_id("version=0\nbroker.id=1"), VALID),
        (with_cluster_id("broker.id=1"), VALID),
        (Vec::new(), NO_NODE),
        (vec![0; 4096], NO_NODE),
        (random, NO_NODE),
        (
            b"#\n#Mon Nov 30 06:10:30 UTC 2026\nnode.id=1\n".into(),
            NO_NODE,
        ),
        (with_cluster_id("version=0\nnode.id=1"), NO_NODE),
        (
            b"version=0\nbroker.id=1\n".into(),
            "damaged: cluster ID not found",
        ),
        (
            b"version=1\nnode.id=1\n".into(),
            "damaged: cluster.id was not found.",
        ),
        (
            with_cluster_id("version=1"),
            "damaged: Failed to find node.id",
        ),
        (
            with_cluster_id("version=2\nnode.id=1"),
            "not read: its version is not known",
        ),
        (
            with_cluster_id("version=x\nnode.id=1"),
            "damaged: Invalid meta.properties version string 'x'",
        ),
        (
            with_cluster_id("version=1\nnode.id=x"),
            "damaged: Unable to read node.id as a base-10 number.",
        ),
        (
            with_cluster_id("version=1\nnode.id=-3"),
            "damaged: Stored node id -3 doesn't match",
        ),
        (
            with_cluster_id("version=1\nnode.id=1\ndirectory.id=AAAAAAAAAAAAAAAAAAAAAg"),
            "damaged: Invalid reserved directory ID AAAAAAAAAAAAAAAAAAAAAg found",
        ),
        (
            with_cluster_id("version=1\nnode.id=1\ndirectory.id=AQIDBA"),
            "damaged: Unable to read directory.id as a Uuid: ",
        ),
        (
            b"cluster.id=\\u12".into(),
            "damaged: Malformed \\uxxxx encoding.",
        ),
        (
            vec![b'#'; (1 << 20) + 1],
            "not read: it has more than 1048576 bytes",
        ),
    ]
}

fn accepts_only_files_that_a_broker_starts_with(context: &Context) {
    let cases = files();
    for (index, (bytes, _)) in cases.iter().enumerate() {
        context.write(&format!("{index}/{NAME}"), bytes);
    }
    let paths: Vec<String> = (0..cases.len())
        .map(|index| format!("{index}/{NAME}"))
        .collect();
    let arguments = ["dump", "--verify"].map(str::to_owned).into_iter();
    let run = context.run(&arguments.chain(paths.clone()).collect::<Vec<_>>());
    run.assert_code(3).assert_stderr("");
    let lines: Vec<&str> = run.stdout.lines().collect();
    assert_eq!(lines.len(), cases.len(), "{run}");
    for ((line, path), (_, expected)) in lines.iter().zip(&paths).zip(&cases) {
        let expected = format!("{path}: {expected}");
        assert!(line.starts_with(&expected), "{line}\n{expected}");
    }
    // If Kafka accepts a file that krabka refuses, the verdict says so.
    let krabka = "; krabka refuses it: the file is version 0";
    assert!(!lines[0].contains("krabka"), "{}", lines[0]);
    assert!(lines[1].ends_with(krabka), "{}", lines[1]);
    for (path, code) in [(&paths[0], 0), (&paths[1], 0), (&paths[3], 3)] {
        context.run(&["dump", "--verify", path]).assert_code(code);
    }
}

/// Compares with `java17.tsv`, which has the result of Kafka's classes for each file. A file
/// without a node id or a cluster id is damaged, even if Kafka's classes can load it.
fn accepts_the_same_real_files_as_kafka(context: &Context) {
    let table = golden::text("meta-properties/java17.tsv");
    let mut valid_count = 0;
    for row in table.lines() {
        let (name, rest) = row.split_once('\t').expect("a name");
        let (_, verdict) = rest.split_once(" => ").expect("a verdict");
        context.write(NAME, golden::bytes(&format!("meta-properties/{name}")));
        let run = context.run(&["dump", "--verify", NAME]);
        let starts = verdict.starts_with("LOADS")
            && !verdict.contains("node=null")
            && !verdict.contains("cluster=null");
        let word = if starts { "sound, node " } else { "damaged: " };
        run.assert_code(if starts { 0 } else { 3 });
        let expected = format!("{NAME}: {word}");
        assert!(run.stdout.starts_with(&expected), "{name}: {run}");
        valid_count += usize::from(starts);
    }
    assert!(valid_count > 8, "{valid_count}");
}

/// Checks that a dump shows the properties even if the file breaks a rule.
fn names_the_first_failed_rule_in_a_dump_too(context: &Context) {
    context.write(NAME, "version=1\nnode.id=1\n");
    let run = context.run(&["dump", NAME]);
    run.assert_code(3)
        .assert_stdout_lines(&["Dumping meta.properties", "| node.id: 1", "| version: 1"])
        .assert_stderr_lines(&["meta.properties: cluster.id was not found."]);
    context.run(&["dump", "--json", NAME]).assert_code(3);
}
