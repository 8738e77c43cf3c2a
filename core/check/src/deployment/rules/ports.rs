//! Checks that the ports of JMX and Java agents are valid, and clash neither with each other nor
//! with a Kafka listener.

use alloc::vec::Vec;

use krabka_format_config::image_table::image::Image;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::java::JvmOptions;
use super::node_container::{ConfigSource, NodeContainer};
use crate::container::runtime::Located;

declare_rules! {
    fn port_no_number(user: StaticText) {
        name: "container/port-no-number",
        code: JavaOptions,
        check: Error,
        message: "Java refuses this port for {user}.",
        help: "Write a number up to 65535.",
    }

    fn port_of_listener(user: StaticText, port: u16, name: &str) {
        name: "container/port-of-listener",
        code: PortTaken,
        check: Error,
        message: "{user} uses port {port}, so the listener {name} cannot bind to it.",
        help: "Choose another port.",
    }

    fn port_of_jmx(port: u16) {
        name: "container/port-of-jmx",
        code: PortTaken,
        check: Error,
        message: "a Java agent and JMX both use port {port}.",
        help: "Give each its own port.",
    }
}

pub(super) fn check(
    container: &NodeContainer<'_>,
    jvm: &JvmOptions<'_>,
    findings: &mut Vec<Diagnostic>,
) {
    let mut jmx_ports = jvm.jmx_ports.clone();
    // Apache's and Confluent's start scripts override `JMX_PORT` with `KAFKA_JMX_PORT`.
    let is_translated = container.config_source == ConfigSource::Script
        && container
            .reference
            .is_some_and(|reference| reference.image != Image::Bitnami);
    let name = if is_translated && container.variables.contains_key("KAFKA_JMX_PORT") {
        "KAFKA_JMX_PORT"
    } else {
        "JMX_PORT"
    };
    // Another rule reports a `tcp://…` value that Kubernetes injects for a Service.
    if let Some(value) = container
        .variable(name)
        .filter(|value| !value.starts_with("tcp://"))
    {
        let place = container.place_of(name);
        jmx_ports.push(Located { value, place });
    }
    let jmx = jmx_ports.iter().map(|port| (StaticText("JMX"), port));
    let agents = jvm
        .agent_ports
        .iter()
        .map(|port| (StaticText("a Java agent"), port));
    for (owner, setting) in jmx.chain(agents) {
        let Ok(port) = setting.value.trim().parse::<u16>() else {
            findings.push(port_no_number(owner).at(&setting.place));
            continue;
        };
        let partial = container
            .review
            .partial_config
            .iter()
            .map(|partial| &partial.config);
        let listeners = container.review.config.iter().chain(partial);
        let mut listeners = listeners.flat_map(|config| &config.listeners.bound);
        let is_same_port = |other: &Located<&str>| other.value.trim().parse() == Ok(port);
        let problem = match listeners.find(|listener| listener.port == i32::from(port)) {
            _ if port == 0 => continue,
            Some(listener) => port_of_listener(owner, port, &listener.name),
            None if owner != StaticText("JMX") && jmx_ports.iter().any(is_same_port) => {
                port_of_jmx(port)
            }
            None => continue,
        };
        let finding = problem.at(&setting.place);
        if !findings.contains(&finding) {
            findings.push(finding);
        }
    }
}
