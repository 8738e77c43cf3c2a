//! The notes about credentials and access control entries that never have an effect. Kafka matches
//! the entries in `org.apache.kafka.metadata.authorizer.StandardAuthorizerData`.

use krabka_format_tests::suite::{Context, Suite};

use crate::decisions::support::{CLUSTER, assert_notes, run};

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case("entries_without_effect_are_noted", noted)
        .case("entries_with_an_effect_are_not_noted", in_order)
}

fn entry(principal: &str, host: &str, resource: &str) -> String {
    format!(
        "--add-acl=principal={principal},host={host},operation=All,permission=Allow,\
         resource={resource}"
    )
}

fn noted(context: &Context) {
    for (flag, parts) in [
        (
            entry("alice", "*", "Topic:t"),
            &["'alice' of --add-acl number 2", "User:alice"][..],
        ),
        (entry("", "*", "Topic:t"), &["''", "TYPE:NAME"]),
        (
            entry("User:a", "", "Topic:t"),
            &["'' of --add-acl number 2"],
        ),
        (
            entry("User:a", "10.0.0.0/8", "Topic:t"),
            &["'10.0.0.0/8'", "is an address range"],
        ),
        (
            entry("User:a", "10.0.0.0/33", "Topic:t"),
            &["'10.0.0.0/33'", "matches no client"],
        ),
        (
            entry("User:a", "10.0.0/8", "Topic:t"),
            &["'10.0.0/8'", "matches no client"],
        ),
        (
            entry("User:a", "host1", "Topic:t"),
            &["'host1'", "matches no client"],
        ),
        (
            entry("User:a", "::1", "Topic:t"),
            &["'::1'", "0:0:0:0:0:0:0:1"],
        ),
        (
            entry("User:a", "fe80::1%eth0", "Topic:t"),
            &["'fe80::1%eth0'", "Use fe80:0:0:0:0:0:0:1%eth0,"],
        ),
        (
            entry("User:a", "10.0.0.1%eth0", "Topic:t"),
            &["'10.0.0.1%eth0'", "matches no client"],
        ),
        (
            entry("User:a", "*", "Topic:"),
            &["--add-acl number 2 has no name", "matches nothing"],
        ),
        (
            entry("User:a", "*", "Topic::Prefixed"),
            &["matches every resource of the type"],
        ),
        (
            entry("User:a", "*", "Cluster:mine"),
            &["'Cluster:mine'", "Cluster:kafka-cluster"],
        ),
        (
            entry("User:a", "*", "Cluster:kafka"),
            &["'Cluster:kafka'", "Cluster:kafka-cluster"],
        ),
        (
            "-SSCRAM-SHA-256=[name=,password=p]".to_owned(),
            &["empty user name"],
        ),
    ] {
        let first = entry("User:first", "*", "Topic:t");
        let run = run(
            context,
            &["d"],
            &["-t", CLUSTER, &first, &flag, "--dry-run"],
        );
        run.assert_code(0);
        assert_notes(&run, &[parts]);
    }
}

fn in_order(context: &Context) {
    let flags = [
        entry("User:a", "*", "Cluster:kafka-cluster"),
        entry("User:a", "10.0.0.1", "Cluster:*"),
        entry("User:a", "0:0:0:0:0:0:0:1", "Cluster:kafka:Prefixed"),
        entry("User:a", "fe80:0:0:0:0:0:0:1%eth0", "Topic:t"),
        entry("Group:a:b", "*", "Topic:*"),
    ];
    let flags: Vec<&str> = flags.iter().map(String::as_str).collect();
    let formatted = run(context, &["d"], &[&["-t", CLUSTER][..], &flags].concat());
    formatted.assert_code(0);
    assert_notes(&formatted, &[]);
    // Every broker with this metadata.version supports ranges of addresses.
    let range = entry("User:a", "fd00::/8", "Topic:t");
    let unstable = ["-r", "4.4-IV1", "--unstable-feature-versions-enable"];
    let formatted = run(
        context,
        &["e"],
        &[&["-t", CLUSTER, &range][..], &unstable].concat(),
    );
    formatted.assert_code(0);
    assert_notes(&formatted, &[]);
}
