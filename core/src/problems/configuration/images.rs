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
