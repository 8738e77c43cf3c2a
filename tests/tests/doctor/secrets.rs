//! Tests secrets that refer to a config provider. Kafka leaves a reference without a value as it is
//! (KIP-297), so that text becomes the secret.

use krabka_format_tests::command_line::CLUSTER;
use krabka_format_tests::doctor::findings;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

const NODE: &str = "process.roles=broker,controller\nnode.id=1\nlog.dirs=d\n\
    listeners=BROKER://h1:9092,CONTROLLER://h1:9093\ncontroller.listener.names=CONTROLLER\n\
    inter.broker.listener.name=BROKER\ncontroller.quorum.bootstrap.servers=h1:9093\n\
    listener.security.protocol.map=BROKER:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT\n\
    offsets.topic.replication.factor=1\nconfig.providers=env\n\
    config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n\
    sasl.enabled.mechanisms=PLAIN\nsasl.mechanism.inter.broker.protocol=PLAIN\n";
const REFERENCE: &str = "${env:SECRET}";

pub(crate) fn cases(suite: Suite) -> Suite {
    let forms = [Form::Native, Form::Node, Form::Wasmtime];
    let reason = "the sandbox resolves no provider";
    suite
        .case_in(
            &forms,
            reason,
            "a_reference_without_a_value_degrades_the_node",
            a_reference_without_a_value_degrades_the_node,
        )
        .case_in(
            &forms,
            reason,
            "an_unused_secret_needs_no_value",
            an_unused_secret_needs_no_value,
        )
}

fn login(mechanism: &str, password: &str) -> String {
    format!(
        "listener.name.broker.{mechanism}.sasl.jaas.config=\
         org.apache.kafka.common.security.plain.PlainLoginModule required \
         username=\"node\" password=\"{password}\" user_node=\"{password}\";\n"
    )
}

fn format(context: &Context) {
    context.write("p", format!("{NODE}{}", login("plain", "example")));
    let command = ["kafka-storage", "format", "--kafka-version=4.3.1", "-s"];
    let format = context.invocation(&[&command[..], &["-t", CLUSTER, "-c", "p"]].concat());
    format.preopened(context.dir(), ".").run().assert_code(0);
}

/// Returns what `doctor` says about the node with these further settings, and this value of `SECRET`.
fn diagnose(context: &Context, settings: &str, secret: Option<&str>) -> Value {
    context.write("p", format!("{NODE}{settings}"));
    let mut doctor = context.invocation(&["doctor", "--json", "--kafka-version=4.3.1", "-c", "p"]);
    if let Some(secret) = secret {
        doctor = doctor.variable("SECRET", secret);
    }
    let run = doctor.preopened(context.dir(), ".").run();
    serde_json::from_str(&run.stdout).unwrap_or_else(|_| panic!("{run}"))
}

fn a_reference_without_a_value_degrades_the_node(context: &Context) {
    format(context);
    let token_key = format!(
        "{}delegation.token.secret.key={REFERENCE}\n",
        login("plain", "example")
    );
    for settings in [login("plain", REFERENCE), token_key] {
        let unset = diagnose(context, &settings, None);
        assert_eq!(unset["verdict"], "degraded", "{unset:#}");
        assert_eq!(findings(&unset)[0]["code"], "unexpanded-variable");
        let set = diagnose(context, &settings, Some("example"));
        assert_eq!(set["verdict"], "starts", "{set:#}");
    }
}

/// A template often has keys for protocols and mechanisms that this node lacks.
fn an_unused_secret_needs_no_value(context: &Context) {
    format(context);
    let settings = format!(
        "{}{}ssl.keystore.password={REFERENCE}\n",
        login("plain", "example"),
        login("scram-sha-256", REFERENCE)
    );
    let diagnosis = diagnose(context, &settings, None);
    assert_eq!(diagnosis["verdict"], "starts", "{diagnosis:#}");
}
