//! Tests formats of log directories that Apache Kafka accepts and krabka does not, such as those
//! with a free-text cluster id.

use krabka_format_formatter::internal::meta_properties::KafkaMetaProperties;
use krabka_format_tests::cases;
use krabka_format_tests::command_line::{CLUSTER, codes, run_line};
use krabka_format_tests::golden::{self, node_state, shell};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

const KAFKA: &str = "-g --kafka-version=4.4.0 -r4.3";
const HYPHENATED: &str = "01020304-0506-0708-090a-0b0c0d0e0f10";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            kafka_disks_are_accepted_if_a_node_accepts_them,
            reports_an_unmigrated_zookeeper_directory,
            accepts_a_free_text_cluster_id,
            kafka_disks_keep_a_hyphenated_id,
            copies_a_non_ascii_cluster_id_to_a_new_directory,
            refuses_a_cluster_id_that_is_clearly_a_mistake,
            kafka_disks_get_release_4_4_without_a_flag,
        ]
    )
}

/// `java17.tsv` lists the values that Kafka reads from each file. A node needs both ids.
fn kafka_disks_are_accepted_if_a_node_accepts_them(context: &Context) {
    let mut accepted = 0;
    for row in golden::text("meta-properties/java17.tsv").lines() {
        let (name, read) = row.split_once('\t').expect("two columns");
        let bytes = golden::bytes(&format!("meta-properties/{name}"));
        context.write(&format!("{name}/a/meta.properties"), bytes);
        let ids = read
            .split_once(" node=")
            .and_then(|(_, ids)| ids.split_once(" dir=")?.0.split_once(" cluster="));
        let directories = format!("--log-dir=@/{name}/a,@/{name}/b");
        let Some((node, cluster)) = ids.filter(|(node, id)| ![*node, *id].contains(&"null")) else {
            run_line(context, &format!("{KAFKA} --node-id=0 {directories}")).assert_code(3);
            continue;
        };
        run_line(context, &format!("{KAFKA} --node-id={node} {directories}")).assert_code(0);
        run_line(context, &format!("info @/{name}/a @/{name}/b")).assert_code(0);
        let added = std::fs::read(context.path(&format!("{name}/b/meta.properties")));
        let added = KafkaMetaProperties::parse(&added.expect(name)).expect(name);
        assert_eq!(added.cluster_id(), Some(cluster), "{name}");
        accepted += 1;
    }
    assert_eq!(accepted, 16);
}

fn reports_an_unmigrated_zookeeper_directory(context: &Context) {
    node_state("meta-v0", context.dir());
    let directories = "--log-dir=@/d1,@/d2,@/d3";
    let rerun = format!("{KAFKA} --node-id=1 {directories}");
    let info = "info @/d1 @/d2 @/d3";
    run_line(context, &format!("-g --node-id=1 {directories}")).assert_code(3);
    assert_eq!(
        codes(run_line(context, &rerun).assert_code(3)),
        ["new-directory", "unsafe-format"]
    );
    run_line(context, &format!("{rerun} --replaced-nodes=1")).assert_code(0);
    run_line(context, info)
        .assert_code(0)
        .assert_stdout_contains("{broker.id=1, cluster.id=gTBb85_WRXu6oQgq-brTQw, ");

    let script = "rm -r d1/__cluster_metadata-0 d*/bootstrap.checkpoint";
    shell(script, context.dir());
    let run = run_line(context, &rerun);
    run.assert_code(0).assert_stderr_contains("-stray");
    assert!(
        codes(&run).contains(&"not-migrated") && !run.stderr.contains("empty"),
        "{run}"
    );
    run_line(context, info)
        .assert_code(3)
        .assert_stdout_contains("[not-migrated]");
}

fn accepts_a_free_text_cluster_id(context: &Context) {
    for id in [
        "my-cluster",
        "Mk3OEYBSD34fcwNTJEND",
        "Mk3OEYBSD34fcwNTJENDM2Qk",
    ] {
        let flags = format!("--node-id=1 --log-dir=@/{id} -t {id}");
        run_line(context, &flags).assert_code(2);
        let run = run_line(context, &format!("{KAFKA} {flags} --json"));
        assert_eq!(codes(run.assert_code(0)), ["cluster-id-text"]);
        let report: Value = serde_json::from_str(&run.stdout).expect("JSON");
        assert_valid("report", &report);
        assert_eq!(report["clusterIdText"], id);
        assert_eq!(report["clusterId"], Value::Null);
        assert_eq!(context.meta_properties(id)["cluster.id"], id);
        let run = run_line(context, &format!("format {KAFKA} {flags}"));
        assert_eq!(codes(run.assert_code(0)), [""; 0]);
        run_line(context, &format!("{KAFKA} {flags}x"))
            .assert_code(3)
            .assert_stderr_contains(&format!("Expected {id}x, but read {id} "));
    }
    // krabka does not start with such a text beside its own files.
    run_line(context, "--node-id=1 --log-dir=@/k").assert_code(0);
    shell("cp my-cluster/meta.properties k", context.dir());
    run_line(context, "info @/k")
        .assert_code(3)
        .assert_stdout_contains("as krabka requires");
}

fn kafka_disks_keep_a_hyphenated_id(context: &Context) {
    let run = |directories| {
        let line = format!("{KAFKA} --node-id=1 -t {HYPHENATED} --log-dir={directories}");
        run_line(context, &line)
    };
    run("@/new")
        .assert_code(0)
        .assert_stderr_contains("will not join nodes that kafka-storage");
    run("@/new,@/added").assert_code(0);
    assert_eq!(context.meta_properties("added")["cluster.id"], CLUSTER);

    let script = format!("sed -i s/{CLUSTER}/{HYPHENATED}/ new/meta.properties");
    shell(&script, context.dir());
    assert_eq!(codes(run("@/new,@/third").assert_code(0)), [""; 0]);
    assert_eq!(context.meta_properties("third")["cluster.id"], HYPHENATED);
    run("@/new,@/added").assert_code(3);
    run_line(context, "info @/new @/added").assert_code(3);
}

/// `Properties.load` reads each byte as a character of ISO 8859-1.
fn copies_a_non_ascii_cluster_id_to_a_new_directory(context: &Context) {
    context.write(
        "a/meta.properties",
        b"version=1\nnode.id=1\ncluster.id=caf\xc3\xa9\n",
    );
    run_line(context, &format!("{KAFKA} --node-id=1 --log-dir=@/a,@/b")).assert_code(0);
    assert_eq!(
        context.meta_properties("b")["cluster.id"],
        "caf\\u00C3\\u00A9"
    );
}

fn refuses_a_cluster_id_that_is_clearly_a_mistake(context: &Context) {
    let directory = format!("--log-dir={}", context.path("a"));
    let before = context.tree();
    let credential = "SCRAM-SHA-256=[name=a,password=hunter2]";
    for id in [
        "",
        " ",
        "$(CLUSTER_ID)",
        "--standalone",
        "-g",
        "id\r",
        "caf\u{e9}",
        credential,
    ] {
        let run = context.run(&[
            "--kafka-version=4.4.0",
            "-r4.3",
            "--node-id=1",
            &directory,
            "-t",
            id,
        ]);
        assert!(!run.assert_code(2).stderr.contains("hunter2"), "{run}");
    }
    context.assert_unchanged(&before);
}

/// The latest stable version of Kafka 4.4.0 is 4.4-IV2, with share.version 2.
fn kafka_disks_get_release_4_4_without_a_flag(context: &Context) {
    for (flags, exit) in [
        ("--kafka-version=4.4.0 -r4.4", 0),
        ("--kafka-version=4.4.0 -r4.4.0 -f share.version=2", 0),
        ("--kafka-version=4.4.0 -f metadata.version=33", 0),
        ("--kafka-version=4.4.0 -f metadata.version=34", 5),
        ("--kafka-version=4.4.0 -r4.99", 5),
        ("--kafka-version=4.3.1 -f share.version=2", 5),
        ("-r4.4", 5),
    ] {
        let line = format!("--dry-run --node-id=1 --log-dir=@/a {flags}");
        let run = run_line(context, &line);
        assert_eq!(
            run.assert_code(exit).stdout.contains("4.4-IV2"),
            exit == 0,
            "{run}"
        );
    }
}
