//! The start scripts of images: why they end, and what they change by accident. `name` is a variable.

use super::Words;
use crate::problems::Detail;

rows! {
    // The script ends
    needs(name: &str, reason: Words) => StartScript,
        "the image's start script ends: it needs {name}{reason}.";
    deprecated(name: &str) => StartScript,
        "the image's start script ends: {name} is deprecated. Use KAFKA_ADVERTISED_LISTENERS.";
    controller_advertises() => StartScript,
        "the image's start script ends: KAFKA_ADVERTISED_LISTENERS is not supported on a KRaft \
         controller. Remove it.";
    dynamic_quorum() => StartScript,
        "the image's start script ends: it cannot format a controller of a dynamic quorum. Set \
         KAFKA_CONTROLLER_QUORUM_VOTERS, or replace the image's command.";
    lists_differ() => StartScript,
        "the image's start script ends: KAFKA_CLIENT_USERS and KAFKA_CLIENT_PASSWORDS differ in \
         length.";
    not_one_of(name: &str, allowed: Words) => StartScript,
        "the image's start script ends: {name} must be one of: {allowed}.";
    proxy_port() => StartScript,
        "the image's start script ends: KAFKA_REST_PORT is deprecated. Use KAFKA_REST_LISTENERS.";
    listeners_without_names() => StartScript,
        "the image's start script ends: without KAFKA_LISTENERS, it derives listeners that lack \
         their names, which Kafka refuses. Set KAFKA_LISTENERS.";
    flag_beside_voters() => StartScript,
        "the image's start script ends: it formats with --standalone or --initial-controllers, which \
         Kafka refuses beside controller.quorum.voters. Set KAFKA_KRAFT_VERSION=0.";
    only_dynamic() => StartScript,
        "the image's start script ends: it formats with --standalone or --initial-controllers, which \
         Kafka refuses beside controller.quorum.voters. Set KAFKA_KRAFT_VERSION=0, which the images \
         read from 4.2 on.";
    both_modes() => StartScript,
        "the image's start script ends: a node with roles may have KAFKA_CFG_ZOOKEEPER_CONNECT only \
         in a migration. Remove it.";
    several_controller_listeners() => StartScript,
        "the image's start script ends: it takes only one name in \
         KAFKA_CFG_CONTROLLER_LISTENER_NAMES. Give one, or mount a server.properties.";
    colons_in_host() => StartScript,
        "the image's start script ends: it finds no port behind the host [::] in \
         KAFKA_CFG_LISTENERS. Leave the host empty.";

    // The script of some builds ends
    some_builds_need(name: &str) => StartScriptVaries,
        "the start script of this image may end without {name}. Set the variable.";
    may_be_dynamic() => StartScriptVaries,
        "the start script of this image may format a dynamic quorum in spite of the voters, which \
         Kafka refuses from 4.1.1 on. Set KAFKA_KRAFT_VERSION=0, which the images read from 4.2 on.";

    // The variables of Kubernetes
    address_of_service(name: &str) => StartScript,
        "the image's start script ends: it misreads {name}, which Kubernetes sets to the address of \
         a Service. Set enableServiceLinks: false in the pod.";
    service_hides_defaults(name: &str) => StartScript,
        "the image's start script ends: it drops its default configuration because of {name}, which \
         Kubernetes sets for a Service. Set enableServiceLinks: false in the pod.";

    // The names of another image
    prefix_not_read(name: &str, meant: &str) => StartScript,
        "the image's start script ends: this image does not read KAFKA_CFG_*, which are Bitnami's \
         names. Rename {name} to {meant}, and the others likewise. A node that has run must keep its \
         ids and its log directories.";
    needed_not_read(name: &str, meant: &str) => StartScript,
        "the image's start script ends: this image does not read {name}. Rename it to {meant}.";
    not_read(name: &str, meant: &str) => VariableNotRead,
        "this image does not read {name}. Rename it to {meant}, or remove it.";
    not_read_for_disks(name: &str, meant: &str, harm: Words) => VariableNotRead,
        "this image does not read {name}. Remove it. Rename it to {meant} only for a node that has \
         never run: one that has run {harm}.";

    // No file can result
    file_missing(name: &str, path: &str) => NotFound, "{name} needs the file {path}, which is missing";
    malformed_escape(error: Detail<'_>, source: &str) => ServerProperties,
        "{error} In {source}, write each \\ as \\\\.";

    // Java reads a value in another way
    several_lines(name: &str) => ValueAsTyped,
        "{name} has several lines, and Kafka takes each for a key. Join them, or end each with \\.";
    trailing_backslash(name: &str) => ValueAsTyped,
        "{name} ends with \\, so the image's script may join another variable to it. Write \\\\.";
    beyond_ascii(name: &str) => ValueAsTyped,
        "{name} has characters beyond ASCII, which Kafka reads as ISO-8859-1. Write \\uXXXX.";

    // Bitnami's passwords
    default_password(name: &str) => DefaultPassword,
        "{name} is not set, so a login has this image's default password, which everybody knows. Set \
         the variable.";
    password_missing(name: &str) => PasswordMissing,
        "{name} is not set, and only images up to Kafka 4.1 are known to have a default. The logins \
         that need it are left out. Set the variable.";
}
