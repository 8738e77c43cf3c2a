//! Tests what a first format refuses so that access fails closed, and what it says it has stored.

use std::fs;

use krabka_format_tests::cases;
use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::forms::{Form, Invocation};
use krabka_format_tests::suite::{Context, Suite};

const NODE: &str = "process.roles=broker,controller\nnode.id=1\n\
    listeners=BROKER://h1:9092,CONTROLLER://h1:9093\ncontroller.listener.names=CONTROLLER\n\
    inter.broker.listener.name=BROKER\ncontroller.quorum.bootstrap.servers=h1:9093\n\
    listener.security.protocol.map=BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT\n\
    offsets.topic.replication.factor=1\n";
const AUTHORIZER: &str = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n\
     super.users=User:ANONYMOUS\n";
const ACL: &str =
    "--add-acl=principal=User:a,host=*,operation=Read,permission=Allow,resource=Topic:t";
const USER: &str = "--add-scram=SCRAM-SHA-512=[name=a,password=example]";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            acls_need_an_authorizer_until_the_node_is_formatted,
            a_path_is_refused_only_if_kafka_garbles_it,
            a_node_that_never_ran_is_left_with_one_metadata_log,
        ]
    )
    .case_in(
        &[Form::Native, Form::Sandboxed],
        "a third-party runtime does not get the node's variables and files",
        "a_reference_without_a_value_is_no_password",
        a_reference_without_a_value_is_no_password,
    )
    .case_in(
        &[Form::Native],
        "the other forms have no terminal in the tests",
        "a_terminal_shows_what_was_stored",
        a_terminal_shows_what_was_stored,
    )
}

fn format(context: &Context, settings: impl AsRef<[u8]>, flags: &[&str]) -> Invocation {
    let node = format!("{NODE}log.dirs={}\n", context.path("d"));
    context.write(
        "s.properties",
        [node.as_bytes(), settings.as_ref()].concat(),
    );
    let config = context.path("s.properties");
    let command = ["kafka-storage", "format", "--kafka-version=4.3.1", "-g"];
    let arguments = [&command[..], &["-t", CLUSTER, "-c", &config], flags].concat();
    let invocation = context.invocation(&arguments);
    invocation.preopened(context.dir(), context.path("").trim_suffix("/"))
}

fn acls_need_an_authorizer_until_the_node_is_formatted(context: &Context) {
    let refused = format(context, "", &["-s", ACL]).run();
    refused
        .assert_code(1)
        .assert_stderr_contains("this node has no authorizer");
    assert!(!context.dir().join("d").exists());
    let stored = format(context, AUTHORIZER, &["-s", ACL]).run();
    stored
        .assert_code(0)
        .assert_stderr_contains("Formatted node 1: voter 1 of 1, 0 users, 1 ACL.");
    assert!(!stored.stdout.contains("Formatted node"), "{stored}");
    format(context, "", &["-s", ACL]).run().assert_code(0);
}

/// Kafka reads the file as ISO-8859-1, and resolves escapes.
fn a_path_is_refused_only_if_kafka_garbles_it(context: &Context) {
    let line = |name: &[u8]| [b"log.dirs=", context.path("").as_bytes(), name].concat();
    format(context, line("é1".as_bytes()), &["-s"])
        .run()
        .assert_code(1)
        .assert_stderr_contains("ISO-8859-1");
    assert_eq!(context.tree().paths(), ["s.properties"]);
    for (typed, created) in [(&b"\xe92"[..], "é2"), (br"\u00e93", "é3")] {
        format(context, line(typed), &["-s"]).run().assert_code(0);
        assert_eq!(context.meta_properties(created)["cluster.id"], CLUSTER);
    }
}

fn a_node_that_never_ran_is_left_with_one_metadata_log(context: &Context) {
    format(context, "", &["-N", USER]).run().assert_code(0);
    assert!(context.dir().join("d/__cluster_metadata-0").is_dir());
    let moved = format!("metadata.log.dir={}\n", context.path("m"));
    format(context, moved, &["-N", USER]).run().assert_code(0);
    let tree = context.tree();
    let mut logs = tree.paths();
    logs.retain(|path| path.contains("__cluster_metadata-0"));
    assert_eq!(logs, ["m/__cluster_metadata-0"]);
}

fn a_reference_without_a_value_is_no_password(context: &Context) {
    let secrets = context.path("secrets");
    let settings = |reference: &str| {
        format!(
            "listener.security.protocol.map=BROKER:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT\n\
             sasl.enabled.mechanisms=PLAIN\nsasl.mechanism.inter.broker.protocol=PLAIN\n\
             config.providers=env,file\n\
             config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n\
             config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider\n\
             listener.name.broker.plain.sasl.jaas.config=\
             org.apache.kafka.common.security.plain.PlainLoginModule required \
             username=\"node\" password=\"{reference}\" user_node=\"{reference}\";\n"
        )
    };
    for reference in ["${env:SECRET}".into(), format!("${{file:{secrets}:key}}")] {
        context.write("secrets", "other=example\n");
        let run = format(context, settings(&reference), &["-s"]).run();
        run.assert_code(1)
            .assert_stderr_contains("takes the reference itself as the password");
        assert!(!context.dir().join("d").exists());
        context.write("secrets", "key=example\n");
        let with_value = format(context, settings(&reference), &["-s"]);
        with_value
            .variable("SECRET", "example")
            .run()
            .assert_code(0);
        fs::remove_dir_all(context.path("d")).expect("it was formatted");
    }
}

fn a_terminal_shows_what_was_stored(context: &Context) {
    let voters = "-I=2@h2:9093:o9A8yH6hS-mOaWkZ9w1C9Q,1@h1:9093:SPfoghk9RJamCLcGKBD8tw";
    let both_mechanisms = "--add-scram=SCRAM-SHA-256=[name=a,password=example]";
    for (flags, line) in [
        (
            &[voters, USER, both_mechanisms, ACL][..],
            "voter 1 of 2, 1 user, 1 ACL.",
        ),
        (&["-N"], "observer, 0 users, 0 ACLs."),
    ] {
        let run = format(context, AUTHORIZER, flags).in_terminal(80).run();
        run.assert_code(0)
            .assert_stdout_contains(&format!("Formatted node 1: {line}"));
        let rerun = format(context, AUTHORIZER, flags).in_terminal(80).run();
        assert!(!rerun.assert_code(0).stdout.contains(line), "{rerun}");
        fs::remove_dir_all(context.path("d")).expect("it was formatted");
    }
}
