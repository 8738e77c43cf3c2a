//! Tests the notes about credentials and access control entries that never have an effect. Kafka
//! matches the entries in `org.apache.kafka.metadata.authorizer.StandardAuthorizerData`.

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};

use crate::decisions::support::{CLUSTER, assert_notes, run};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            entries_without_effect_are_noted,
            entries_with_an_effect_are_not_noted,
        ]
    )
}

fn acl_flag(principal: &str, host: &str, resource: &str) -> String {
    format!(
        "--add-acl=principal={principal},host={host},operation=All,permission=Allow,\
         resource={resource}"
    )
}

fn entries_without_effect_are_noted(context: &Context) {
    for (flag, parts) in [
        (
            acl_flag("alice", "*", "Topic:t"),
            &["'alice' of --add-acl number 2", "User:alice"][..],
        ),
        (acl_flag("", "*", "Topic:t"), &["''", "TYPE:NAME"]),
        (
            acl_flag("User:cn=orders", "*", "Topic:t"),
            &["'User:cn=orders'", "RFC 2253"],
        ),
        (
            acl_flag("User:a", "", "Topic:t"),
            &["'' of --add-acl number 2"],
        ),
        (
            acl_flag("User:a", "10.0.0.0/8", "Topic:t"),
            &["'10.0.0.0/8'", "is an address range"],
        ),
        (
            acl_flag("User:a", "10.0.0.0/33", "Topic:t"),
            &["'10.0.0.0/33'", "matches no client"],
        ),
        (
            acl_flag("User:a", "10.0.0/8", "Topic:t"),
            &["'10.0.0/8'", "matches no client"],
        ),
        (
            acl_flag("User:a", "host1", "Topic:t"),
            &["'host1'", "matches no client"],
        ),
        (
            acl_flag("User:a", "::1", "Topic:t"),
            &["'::1'", "0:0:0:0:0:0:0:1"],
        ),
        (
            acl_flag("User:a", "fe80::1%eth0", "Topic:t"),
            &["'fe80::1%eth0'", "Use fe80:0:0:0:0:0:0:1%eth0,"],
        ),
        (
            acl_flag("User:a", "10.0.0.1%eth0", "Topic:t"),
            &["'10.0.0.1%eth0'", "matches no client"],
        ),
        (
            acl_flag("User:a", "*", "Topic:"),
            &["--add-acl number 2 has no name", "matches nothing"],
        ),
        (
            acl_flag("User:a", "*", "Topic::Prefixed"),
            &["matches every resource of the type"],
        ),
        (
            acl_flag("User:a", "*", "Topic:a*"),
            &["'a*'", "matches no topic"],
        ),
        (
            acl_flag("User:a", "*", "Cluster:mine"),
            &["'Cluster:mine'", "Cluster:kafka-cluster"],
        ),
        (
            acl_flag("User:a", "*", "Cluster:kafka"),
            &["'Cluster:kafka'", "Cluster:kafka-cluster"],
        ),
        (
            "-SSCRAM-SHA-256=[name=,password=p]".to_owned(),
            &["empty user name"],
        ),
    ] {
        let first = acl_flag("User:first", "*", "Topic:t");
        let run = run(
            context,
            &["d"],
            &["-t", CLUSTER, &first, &flag, "--dry-run"],
        );
        // Each warning about an entry or a credential refuses the format.
        let is_refused = run.stderr.starts_with("Warning: ");
        run.assert_code(if is_refused { 3 } else { 0 });
        assert_notes(&run, &[parts]);
    }
}

fn entries_with_an_effect_are_not_noted(context: &Context) {
    let flags = [
        acl_flag("User:a", "*", "Cluster:kafka-cluster"),
        acl_flag("User:a", "10.0.0.1", "Cluster:*"),
        acl_flag("User:a", "0:0:0:0:0:0:0:1", "Cluster:kafka:Prefixed"),
        acl_flag("User:a", "fe80:0:0:0:0:0:0:1%eth0", "Topic:t"),
        acl_flag("Group:a:b", "*", "Topic:*"),
        // X.500 has no attribute `team`, so this is a plain name.
        acl_flag("User:team=a", "*", "Topic:t"),
    ];
    let flags: Vec<&str> = flags.iter().map(String::as_str).collect();
    let output = run(context, &["d"], &[&["-t", CLUSTER][..], &flags].concat());
    assert_notes(output.assert_code(0), &[]);
    // Every broker with this metadata.version supports ranges of addresses.
    let range = acl_flag("User:a", "fd00::/8", "Topic:t");
    let unstable = ["-r", "4.4-IV1", "--unstable-feature-versions-enable"];
    let output = run(
        context,
        &["e"],
        &[&["-t", CLUSTER, &range][..], &unstable].concat(),
    );
    assert_notes(output.assert_code(0), &[]);
}
