//! The ports that the JVM opens before Kafka opens its listeners.

use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use super::java::Jvm;
use super::subject::{KeySource, Subject};
use crate::container::runtime::Stated;
use crate::image_table::image::Image;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn port_no_number(user: Words) {
        name: "container/port-no-number",
        code: JavaOptions,
        severity: Error,
        message: "Java refuses this port for {user}.",
        help: "Write a number up to 65535.",
    }

    fn port_of_listener(user: Words, port: u16, name: &str) {
        name: "container/port-of-listener",
        code: PortTaken,
        severity: Error,
        message: "{user} uses port {port}, so the listener {name} cannot bind to it.",
        help: "Choose another port.",
    }

    fn port_of_jmx(port: u16) {
        name: "container/port-of-jmx",
        code: PortTaken,
        severity: Error,
        message: "a Java agent and JMX both use port {port}.",
        help: "Give each its own port.",
    }
}

pub(super) fn review(subject: &Subject<'_>, jvm: &Jvm<'_>, into: &mut Vec<ConfigFinding>) {
    let mut of_jmx = jvm.jmx_ports.clone();
    // The scripts of Apache and Confluent put their own variable in the place of Kafka's.
    let is_translated = subject.key_source == KeySource::Script
        && (subject.reference).is_some_and(|reference| reference.image != Image::Bitnami);
    let name = if is_translated && subject.variables.contains_key("KAFKA_JMX_PORT") {
        "KAFKA_JMX_PORT"
    } else {
        "JMX_PORT"
    };
    // The address of a Service has a fault of its own.
    if let Some(value) = subject.value(name).filter(|value| !value.contains("://")) {
        let place = subject.place_of(name);
        of_jmx.push(Stated { value, place });
    }
    let jmx = of_jmx.iter().map(|port| (Words("JMX"), port));
    let agents = jvm
        .agent_ports
        .iter()
        .map(|port| (Words("a Java agent"), port));
    for (user, stated) in jmx.chain(agents) {
        let Ok(port) = stated.value.trim().parse::<u16>() else {
            into.push(ConfigFinding::new(&stated.place, port_no_number(user)));
            continue;
        };
        let listeners = subject.review.config.iter();
        let mut listeners = listeners.flat_map(|config| &config.listeners.bound);
        let is_of_jmx = |other: &Stated<&str>| other.value.trim().parse() == Ok(port);
        let problem = match listeners.find(|listener| listener.port == i32::from(port)) {
            _ if port == 0 => continue,
            Some(listener) => port_of_listener(user, port, &listener.name),
            None if user != Words("JMX") && of_jmx.iter().any(is_of_jmx) => port_of_jmx(port),
            None => continue,
        };
        let found = ConfigFinding::new(&stated.place, problem);
        if !into.contains(&found) {
            into.push(found);
        }
    }
}
