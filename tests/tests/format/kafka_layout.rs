//! Kafka's layout: the files from which a node of Apache Kafka starts.

use krabka_format_formatter::internal::records::kafka::Snapshot;
use krabka_format_formatter::records::MetadataRecord;
use krabka_format_tests::cases;
use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::forms::Run;
use krabka_format_tests::suite::{Context, Suite};

const CHECKPOINT: &str = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

/// A cluster id from Confluent's examples. Its spelling is not canonical.
const SAMPLE: &str = "MkU3OEVBNTcwNTJENDM2Qk";

/// The canonical spelling of [`SAMPLE`].
const CANONICAL: &str = "MkU3OEVBNTcwNTJENDM2Qg";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            kafka_layout_writes_kafkas_files,
            kafka_layout_keeps_the_spelling_of_a_cluster_id,
            kafka_layout_compares_cluster_ids_as_text,
            kafka_layout_finishes_an_unfinished_run,
            names_kafka_layout_only_if_it_may_help,
            reports_another_layout_and_changes_nothing,
        ]
    )
}

fn run(context: &Context, flags: &[&str]) -> Run {
    let directories = ["a", "b"].map(|name| format!("--log-dir={}", context.path(name)));
    let common = [
        "--node-id=1",
        &directories[0],
        &directories[1],
        "--kafka-version=4.4.0",
    ];
    context.run(&[&common, flags].concat())
}

fn format(context: &Context, flags: &[&str]) {
    let common = ["-r", "4.1", "-t", CLUSTER];
    run(context, &[&common, flags].concat()).assert_code(0);
}

#[track_caller]
fn assert_files(context: &Context, expected: &[&str]) {
    let tree = context.tree();
    let paths = tree.paths().into_iter();
    let files: Vec<&str> = paths.filter(|path| tree.bytes(path).is_some()).collect();
    assert_eq!(files, expected);
}

fn kafka_layout_writes_kafkas_files(context: &Context) {
    let checkpoint = format!("a/{CHECKPOINT}");
    let static_files = [
        "a/bootstrap.checkpoint",
        "a/meta.properties",
        "b/meta.properties",
    ];
    for flags in [&[][..], &["--no-initial-controllers"]] {
        format(context, flags);
        assert_files(context, &static_files);
        for name in ["a", "b"] {
            std::fs::remove_dir_all(context.dir().join(name)).unwrap();
        }
    }
    let quorum = ["--standalone", "--controller-listener=h:9093"];
    format(context, &quorum);
    assert_files(
        context,
        &[&[checkpoint.as_str()], &static_files[..]].concat(),
    );

    let tree = context.tree();
    let records = |path: &str| -> Vec<MetadataRecord> {
        let snapshot = Snapshot::decode(tree.bytes(path).expect(path)).expect(path);
        snapshot.into_metadata_records().collect()
    };
    assert_eq!(records(&checkpoint), []);
    assert_eq!(records("a/bootstrap.checkpoint").len(), 4);
}

fn kafka_layout_keeps_the_spelling_of_a_cluster_id(context: &Context) {
    let first_run = run(context, &["-r", "4.1", "-t", SAMPLE]);
    first_run.assert_code(0).assert_stdout_contains(SAMPLE);
    assert!(!first_run.stderr.contains("is written as"), "{first_run}");
    std::fs::remove_dir_all(context.dir().join("b")).unwrap();
    run(context, &["-r", "4.1", "--ignore-formatted"]).assert_code(0);
    for name in ["a", "b"] {
        assert_eq!(context.meta_properties(name)["cluster.id"], SAMPLE);
    }
}

/// Kafka's own formatter prints the same messages. A node of Apache Kafka does not start if its
/// directories spell the cluster id differently.
fn kafka_layout_compares_cluster_ids_as_text(context: &Context) {
    run(context, &["-r", "4.1", "-t", SAMPLE]).assert_code(0);
    let assert_refused = |flags: &[&str], name: &str, expected: &str, read: &str| {
        let before = context.tree();
        let run = run(context, &[&["-r", "4.1", "-g"], flags].concat());
        let path = context.path(&format!("{name}/meta.properties"));
        let line = format!("Invalid cluster.id in: {path}. Expected {expected}, but read {read}\n");
        run.assert_code(3).assert_stderr_contains(&line);
        context.assert_unchanged(&before);
    };
    assert_refused(&["-t", CANONICAL], "a", CANONICAL, SAMPLE);
    let path = context.dir().join("b/meta.properties");
    let text = std::fs::read_to_string(&path).expect("it was written");
    std::fs::write(&path, text.replace(SAMPLE, CANONICAL)).expect("it is written");
    assert_refused(&["-t", SAMPLE], "b", SAMPLE, CANONICAL);
    assert_refused(&[], "b", SAMPLE, CANONICAL);
}

fn kafka_layout_finishes_an_unfinished_run(context: &Context) {
    let invocation = context.invocation(&[
        "--node-id=1",
        &format!("--log-dir={}", context.path("a")),
        "--kafka-version=4.4.0",
        "--release-version=4.1",
        &format!("--cluster-id={CLUSTER}"),
    ]);
    let failed = invocation.clone().failing_after("bootstrap.checkpoint");
    failed.run().assert_code(4);
    assert_files(context, &["a/bootstrap.checkpoint"]);
    invocation.run().assert_code(0);
    assert_files(context, &["a/bootstrap.checkpoint", "a/meta.properties"]);
}

/// Checks a `bootstrap.checkpoint` that no run left. With `--kafka-version`, the run reads the file.
/// Without this flag, the run checks only whether it is a regular file.
fn names_kafka_layout_only_if_it_may_help(context: &Context) {
    context.write("file/bootstrap.checkpoint", "hello");
    context.create("link");
    std::os::unix::fs::symlink("nowhere", context.dir().join("link/bootstrap.checkpoint")).unwrap();
    let may_help = "If an interrupted format left this file, run that command again, or pass \
                    --kafka-version.";
    let cannot_help = "it holds bootstrap.checkpoint, which krabka-format did not write.";
    for (name, flags, advice) in [
        ("file", &[][..], may_help),
        ("file", &["--kafka-version=4.4.0", "-r4.1"], cannot_help),
        ("link", &[], cannot_help),
    ] {
        let directory = format!("--log-dir={}", context.path(name));
        let run = context.run(&[&["--node-id=1", &directory], flags].concat());
        run.assert_code(3).assert_stderr_contains(advice);
    }
}

fn reports_another_layout_and_changes_nothing(context: &Context) {
    format(context, &[]);
    // A node has run since, so the note must not advise to empty the directory.
    context.write("a/__cluster_metadata-0/quorum-state", "{}");
    let before = context.tree();
    let directory = format!("--log-dir={}", context.path("a"));
    let run = context.run(&["--node-id=1", &directory, "--ignore-formatted", "--codes"]);
    run.assert_code(0);
    run.assert_stderr_contains(
        "was formatted for Apache Kafka, but this run is for krabka: pass --kafka-version. \
         [layout-differs]\n",
    );
    context.assert_unchanged(&before);
}
