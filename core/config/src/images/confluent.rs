//! Simulates the start scripts of Confluent's images: `cp-kafka`, `cp-server` and
//! `confluent-local`.
//!
//! The code compares Kafka versions: Confluent 7.x is Kafka 3.x, and Confluent 8.x is Kafka 4.x.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::configure::{
    self, ADVERTISED, CLUSTER_ID, JMX_PORT, LISTENERS, NON_CONFIG_VARIABLES, ROLES,
};
use super::shell::{ScriptState, known_value, some_builds_need};
use super::{misnamed, service_links};
use crate::image_table::image::Image;

declare_rules! {
    fn deprecated(name: &str) {
        name: "images/deprecated",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: {name} is deprecated.",
        help: "Use KAFKA_ADVERTISED_LISTENERS.",
    }

    fn proxy_port() {
        name: "images/proxy-port",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: KAFKA_REST_PORT is deprecated.",
        help: "Use KAFKA_REST_LISTENERS.",
    }

    fn listeners_without_names() {
        name: "images/listeners-without-names",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: without KAFKA_LISTENERS, it derives listeners \
                  without names, which Kafka refuses.",
        help: "Set KAFKA_LISTENERS.",
    }
}

const SCRIPTS: &str = "/etc/confluent/docker";
const ZOOKEEPER: &str = "KAFKA_ZOOKEEPER_CONNECT";
const REST_PROXY_PORT: &str = "KAFKA_REST_PORT";
const PROTOCOL_MAP: &str = "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP";

/// The variables that the scripts refuse. Kubernetes sets `KAFKA_PORT` for a service named `kafka`.
const DEPRECATED: [&str; 4] = [
    "KAFKA_ADVERTISED_PORT",
    "KAFKA_ADVERTISED_HOST",
    "KAFKA_HOST",
    "KAFKA_PORT",
];

/// The defaults of `confluent-local`. Overriding one keeps the others.
const LOCAL_DEFAULTS: [(&str, &str); 14] = [
    (CLUSTER_ID, "4L6g3nShT-eMCtK--X86sw"),
    (ROLES, "broker,controller"),
    ("KAFKA_NODE_ID", "1"),
    ("KAFKA_CONTROLLER_QUORUM_VOTERS", "1@localhost:29093"),
    (
        LISTENERS,
        "PLAINTEXT://localhost:29092,CONTROLLER://localhost:29093,PLAINTEXT_HOST://0.0.0.0:9092",
    ),
    (
        ADVERTISED,
        "PLAINTEXT://localhost:29092,PLAINTEXT_HOST://localhost:9092",
    ),
    (
        PROTOCOL_MAP,
        "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT",
    ),
    ("KAFKA_INTER_BROKER_LISTENER_NAME", "PLAINTEXT"),
    ("KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER"),
    ("KAFKA_LOG_DIRS", "/tmp/kraft-combined-logs"),
    ("KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR", "1"),
    ("KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR", "1"),
    ("KAFKA_TRANSACTION_STATE_LOG_MIN_ISR", "1"),
    ("KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS", "0"),
];

/// The program with which the scripts check variables and write the file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Utility {
    /// `dub`, in Python.
    Dub,
    /// `ub`, in Go. It treats an empty variable as set.
    Ub,
}

pub(super) fn run(shell: &mut ScriptState<'_>, image: Image) -> Result<(), Diagnostic> {
    let utility = if image == Image::ConfluentLocal || shell.dialect.is_at_least(4, 1) {
        Utility::Ub
    } else {
        Utility::Dub
    };
    let misnamed = misnamed::find_bitnami_names(shell);
    if image == Image::ConfluentLocal {
        for (name, default) in LOCAL_DEFAULTS {
            shell.set_default(name, default);
        }
    }
    check_mode(shell, utility);
    check_ports(shell, image);
    derive_variables(shell, image)?;
    let has_options = utility == Utility::Ub && shell.get("KAFKA_OPTS").is_some();
    if configure::advertises_sasl(shell) && !has_options {
        shell.require("KAFKA_OPTS", configure::SASL_REASON);
    }
    // A mount may replace the scripts, and then their checks do not apply.
    if shell.container.has_mount_under(SCRIPTS) {
        shell.result.script_faults.clear();
        shell.result.is_complete = false;
    }
    write_config(shell, image, utility)?;
    configure::require_static_quorum(shell);
    if !shell.container.has_mount_under(SCRIPTS) {
        misnamed::report(shell, misnamed);
    }
    Ok(())
}

/// Checks the variables for hosts and ports, some of which Kubernetes sets for a Service.
fn check_ports(shell: &mut ScriptState<'_>, image: Image) {
    for name in DEPRECATED {
        if !service_links::refuse_address(shell, name) && shell.has_value(name) {
            shell.refuse(name, deprecated(name));
        }
    }
    if image != Image::ConfluentLocal {
        service_links::refuse_address(shell, JMX_PORT);
    } else if !service_links::refuse_address(shell, REST_PROXY_PORT)
        && shell.has_value(REST_PROXY_PORT)
    {
        shell.refuse(REST_PROXY_PORT, proxy_port());
    }
}

/// From 8.1 on, `ub listeners` drops the listener names when it derives `KAFKA_LISTENERS` from the
/// advertised listeners. If this program replaces the script, the names are kept.
fn check_derived_listeners(shell: &mut ScriptState<'_>) {
    let is_broker = shell.has_value(ROLES) && !configure::is_only_controller(shell);
    let derives = is_broker && shell.is_empty(LISTENERS) && shell.may_have_value(ADVERTISED);
    if !derives || !shell.dialect.is_known || !shell.dialect.is_at_least(4, 1) {
        return;
    }
    if !shell.dialect.is_at_least(4, 3) {
        shell.refuse(LISTENERS, listeners_without_names());
    } else if shell.uses_image_script() {
        shell.note(LISTENERS, some_builds_need(LISTENERS));
    }
}

/// Checks the variables that `KRaft` needs since 7.4, or those that `ZooKeeper` needs before 8.0.
fn check_mode(shell: &mut ScriptState<'_>, utility: Utility) {
    if shell.dialect.is_at_least(4, 0) {
        shell.require(ROLES, "");
    } else if !shell.dialect.is_at_least(3, 4) {
        shell.require(ZOOKEEPER, " before 7.4");
    } else if shell.is_empty(ROLES) {
        shell.require_either(ZOOKEEPER, ROLES, " or KAFKA_PROCESS_ROLES");
    }
    // The image defaults `CLUSTER_ID` to an empty string, which `ub` and Kafka's tool accept.
    if utility == Utility::Dub && shell.has_value(ROLES) && shell.dialect.is_at_least(3, 4) {
        shell.require(CLUSTER_ID, "");
    }
    let is_broker = shell.text(ROLES).is_some() && !configure::is_only_controller(shell);
    // `ub` accepts the image's empty value, but then Kafka's tool refuses it.
    if is_broker {
        shell.require(ADVERTISED, "");
    }
    if shell.may_have_value(CLUSTER_ID) {
        shell.result.cluster_id = shell.get(CLUSTER_ID).cloned();
    }
}

fn derive_variables(shell: &mut ScriptState<'_>, image: Image) -> Result<(), Diagnostic> {
    if image != Image::ConfluentLocal {
        check_derived_listeners(shell);
    }
    configure::derive_listeners(shell);
    // Since 8.0, `cp-kafka` writes the image's empty value also on a controller. Kafka refuses that
    // from 4.2 on.
    let writes_empty = image == Image::Confluent || !configure::is_only_controller(shell);
    let is_refused = shell.dialect.is_known && shell.dialect.has_typed_lists();
    if writes_empty && is_refused && shell.is_empty(ADVERTISED) {
        shell.export(ADVERTISED, known_value(""), ADVERTISED);
    }
    shell.set_default("KAFKA_LOG_DIRS", "/var/lib/kafka/data");
    let mut uses_tls = configure::advertises_tls(shell);
    if image == Image::ConfluentServer {
        shell.set_default("KAFKA_CONFLUENT_BALANCER_ENABLE", "true");
        let map = shell.text(PROTOCOL_MAP).unwrap_or_default();
        let has_tls = map.contains("CONTROLLER:SSL") || map.contains("CONTROLLER:SASL_SSL");
        if has_tls && shell.dialect.is_at_least(4, 0) {
            uses_tls = Some(true);
        }
    }
    configure::derive_tls_stores(shell, uses_tls)
}

/// Writes the file (`kafka.properties.template`, `kafka-propertiesSpec.json`).
fn write_config(
    shell: &mut ScriptState<'_>,
    image: Image,
    utility: Utility,
) -> Result<(), Diagnostic> {
    for variable in shell.with_prefix("KAFKA_") {
        let name = variable.name.as_str();
        let is_for_rest_proxy = image == Image::ConfluentLocal && name.starts_with("KAFKA_REST_");
        if !is_for_rest_proxy && !NON_CONFIG_VARIABLES.contains(&name) {
            shell.write_property(
                &to_property_key(&name.replacen("KAFKA_", "", 1), utility),
                &variable,
            )?;
        }
    }
    let kept_prefixes: &[&str] = match image {
        Image::ConfluentLocal => &["CONFLUENT"],
        Image::ConfluentServer => &["CONFLUENT_SUPPORT_", "CONFLUENT_METRICS_"],
        _ => &["CONFLUENT_SUPPORT_"],
    };
    for prefix in kept_prefixes {
        for variable in shell.with_prefix(prefix) {
            shell.write_property(&to_property_key(&variable.name, utility), &variable)?;
        }
    }
    Ok(())
}

/// Returns the key for a name: one underscore is a dot, two are an underscore, and three are a
/// dash.
fn to_property_key(name: &str, utility: Utility) -> String {
    let characters: Vec<char> = name.chars().collect();
    let mut dotted = String::new();
    let mut rest = characters.as_slice();
    while let [first, after @ ..] = rest {
        dotted.push(*first);
        rest = after;
        if let ['_', next, after_next @ ..] = after
            && *first != '_'
            && *next != '_'
        {
            dotted.push('.');
            rest = after.get(1..).unwrap_or_default();
            // The pattern of `ub` consumes the next character, so the underscore after a word of
            // one letter stays.
            if utility == Utility::Ub {
                dotted.push(*next);
                rest = after_next;
            }
        }
    }
    dotted.replace("___", "-").replace("__", "_").to_lowercase()
}
