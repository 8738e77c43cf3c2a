//! Tests directories of a real node that have lost only their `meta.properties`.

use std::fs;

use krabka_format_tests::cases;
use krabka_format_tests::forms::Run;
use krabka_format_tests::golden::{self, shell};
use krabka_format_tests::suite::{Context, Suite};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            each_directory_gets_its_registered_id_back,
            an_ambiguous_id_is_a_warning,
            a_lost_marker_does_not_hide_a_missing_disk,
        ]
    )
}

/// Unpacks the node, runs a script in its folder, and returns its cluster id and directory ids.
fn node_after(context: &Context, script: &str) -> (String, [String; 2]) {
    golden::unpack("node-states/base.tar.gz", context.dir());
    let log_dirs = format!("log.dirs={},{}", context.path("d1"), context.path("d2"));
    let properties = fs::read_to_string(context.path("server.properties")).expect("it is there");
    context.write("server.properties", format!("{properties}\n{log_dirs}\n"));
    let cluster_id = context.meta_properties("d1")["cluster.id"].clone();
    let ids = directory_ids(context);
    shell(script, context.dir());
    (cluster_id, ids)
}

fn directory_ids(context: &Context) -> [String; 2] {
    ["d1", "d2"].map(|name| context.meta_properties(name)["directory.id"].clone())
}

fn format(context: &Context, cluster_id: &str, flags: &str) -> Run {
    let config = context.path("server.properties");
    let words = format!("kafka-storage format --kafka-version 4.3.1 -g -t {cluster_id} {flags}");
    let words = words.split_whitespace().chain(["-c", &config]);
    let invocation = context.invocation(&words.collect::<Vec<_>>());
    invocation
        .preopened(context.dir(), context.path("").trim_suffix("/"))
        .run()
}

fn each_directory_gets_its_registered_id_back(context: &Context) {
    let (cluster_id, ids) = node_after(context, "true");
    for lost in ["d1", "d2", "d1 d2"] {
        let script = format!("for name in {lost}; do rm $name/meta.properties; done");
        shell(&script, context.dir());
        format(context, &cluster_id, "-N").assert_code(0);
        assert_eq!(directory_ids(context), ids, "{lost}");
    }
}

/// Replicas that were swapped by hand give both directories a claim to both ids.
fn an_ambiguous_id_is_a_warning(context: &Context) {
    let script = "mv d1/orders-0 d2 && mv d2/orders-1 d1 && rm d?/meta.properties";
    let (cluster_id, ids) = node_after(context, script);
    format(context, &cluster_id, "-N --strict")
        .assert_code(1)
        .assert_stderr_contains("directory-id-changed");
    format(context, &cluster_id, "-N")
        .assert_code(0)
        .assert_stderr_contains("d2 has lost its meta.properties");
    assert!(!ids.contains(&directory_ids(context)[1]));
}

fn a_lost_marker_does_not_hide_a_missing_disk(context: &Context) {
    let (cluster_id, ids) = node_after(context, "rm -r d1/meta.properties d2/*");
    fs::remove_file(context.path("d2/.kafka_cleanshutdown")).expect("it is there");
    let before = context.tree();
    format(context, &cluster_id, "-N")
        .assert_code(1)
        .assert_stderr_contains(&format!("lacks its disk with directory id {}", ids[1]));
    context.assert_unchanged(&before);
}
