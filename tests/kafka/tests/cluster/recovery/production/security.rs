//! Tests `finish.sh` in a broker's container environment, with a SCRAM login over TLS.

use krabka_format_kafka_tests::cluster::until;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::storage::ScriptOutput;
use serde_json::json;

use super::single_node::{NEW, NODE, OLD_END, SingleNode, assert_stopped};
use crate::cluster::Cluster;
use crate::recovery::steps::FINISHED;

const LOGIN_MODULE: &str = "org.apache.kafka.common.security.scram.ScramLoginModule required";
const THROTTLE: &str = "leader.replication.throttled.rate";
/// `kafka-configs` of 3.9.1 refuses to change a broker that has a stored password.
const PASSWORD: &str = "listener.name.other.ssl.key.password";
const TOPICS: [&str; 2] = ["orders", "payments"];

fn add_secure_listener(cluster: &mut Cluster) {
    cluster.run(
        "keytool -genkeypair -keyalg EC -dname CN=broker -ext san=ip:127.0.0.1 \
         -keystore broker.p12 -storepass password",
    );
    cluster.home.write(
        "client.properties",
        "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-256\n\
         ssl.truststore.location=broker.p12\nssl.truststore.password=password\n",
    );
    let keystore = format!("{}/broker.p12", cluster.home.path().display());
    let settings = cluster.settings(NODE);
    let listeners = format!(
        "{},SECURE://{}",
        settings.properties()["listeners"],
        settings.login_address()
    );
    settings
        .set("listeners", &listeners)
        .set(
            "listener.security.protocol.map",
            "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL",
        )
        .set("sasl.enabled.mechanisms", "SCRAM-SHA-256")
        .set(
            "listener.name.secure.scram-sha-256.sasl.jaas.config",
            &format!("{LOGIN_MODULE};"),
        )
        .set("ssl.keystore.location", &keystore)
        .set("ssl.keystore.password", "password")
        .set("super.users", "User:ANONYMOUS;User:admin");
}

impl SingleNode {
    fn add_user(&mut self, user: &str) {
        self.ledger
            .call(&self.cluster, "addUser", &json!({"user": user}));
        let login =
            format!(r#"KafkaClient {{ {LOGIN_MODULE} username="{user}" password="password"; }};"#);
        self.cluster.home.write(&format!("{user}.jaas"), login);
    }

    /// Adds a user with all rights on the cluster, but only on these topics and groups.
    fn add_limited_user(&mut self, user: &str, topics: &str, groups: &str) {
        self.add_user(user);
        for (kind, name) in [
            ("CLUSTER", "kafka-cluster"),
            ("TRANSACTIONAL_ID", "*"),
            ("TOPIC", topics),
            ("GROUP", groups),
        ] {
            self.call("allow", json!({"user": user, "type": kind, "name": name}));
        }
    }

    /// Returns variables that each prevent a second JVM from starting. The port is in use.
    fn broker_variables(&mut self) -> [String; 5] {
        let address = self.cluster.settings(NODE).client_address();
        let port = address.rsplit(':').next().unwrap();
        [
            format!("JMX_PORT={port}"),
            format!("KAFKA_JMX_OPTS=-Dcom.sun.management.jmxremote.port={port}"),
            format!("KAFKA_OPTS=-javaagent:exporter.jar={port}:exporter.yaml"),
            "KAFKA_HEAP_OPTS=-Xms999t".into(),
            "KAFKA_LOG4J_OPTS=-Xlog:gc:missing/gc.log".into(),
        ]
    }

    /// The login is in `KAFKA_OPTS` beside the agent, so the launcher must not drop the whole variable.
    fn finish_as(&mut self, user: &str) -> ScriptOutput {
        let variables = self.broker_variables().join(" ");
        let server = self.cluster.settings(NODE).login_address();
        self.cluster.home.bash(&format!(
            "export {variables}; KAFKA_OPTS+=' -Djava.security.auth.login.config={user}.jaas'
             busybox sh aside/kit/finish.sh --bootstrap-server {server} --command-config client.properties"
        ))
    }

    fn assert_variables_break_other_tools(&mut self) {
        let tool = "kafka-run-class.sh kafka.Kafka --version";
        self.cluster.run(tool);
        for variable in self.broker_variables() {
            let output = self.cluster.home.bash(&format!("{variable} {tool}"));
            assert_eq!(output.exit, 1, "{variable}: {output:#?}");
        }
    }

    fn assert_damaged_facts_change_nothing(&mut self) {
        let before = self.overrides("BROKER", "1");
        assert_eq!(before[THROTTLE], "1024");
        self.cluster.run("cp aside/kit/finish.facts facts");
        for damage in [
            "sed /orders/s/20/10/",
            "sed /payments/d",
            "head -n -1",
            "head -c 0",
        ] {
            self.cluster
                .run(&format!("{damage} facts >aside/kit/finish.facts"));
            assert_stopped(&self.finish_as("admin"), 2, "finish.facts");
        }
        self.cluster.run("cp facts aside/kit/finish.facts");
        assert_eq!(self.overrides("BROKER", "1"), before);
    }
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn only_a_super_user_with_intact_facts_finishes_in_a_brokers_container() {
    let mut node = SingleNode::start(Release::V3_9_1, add_secure_listener);
    for topic in TOPICS {
        node.fill(topic);
        node.commit(topic, topic, OLD_END);
    }
    node.add_user("admin");
    node.add_limited_user("one-topic", "orders", "*");
    node.add_limited_user("one-group", "*", "orders");
    node.configure(
        "BROKER",
        "1",
        &json!({THROTTLE: "1024", PASSWORD: "password"}),
    );
    node.restore("");

    node.assert_variables_break_other_tools();
    node.assert_damaged_facts_change_nothing();
    for user in ["one-topic", "one-group"] {
        assert_stopped(&node.finish_as(user), 2, "super user");
    }
    node.finish_as("admin").assert_output(0, FINISHED);
    until("only the password to be left", || {
        (node.overrides("BROKER", "1") == json!({PASSWORD: null})).then_some(())
    });
    for topic in TOPICS {
        node.write(topic, NEW);
        node.assert_group_gets(topic, topic, NEW);
    }
}
