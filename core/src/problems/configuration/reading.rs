//! A file of properties, its values and its config providers. Most texts are those of `ConfigDef`.

use super::Words;
use crate::problems::Detail;

rows! {
    // The file
    wide_characters(path: &str) => ServerProperties,
        "{path} is in UTF-16 or UTF-32, which Kafka cannot read: save it as ASCII";
    malformed_escape(error: Detail<'_>, line: usize) => ServerProperties,
        "{error} In line {line}, write each \\ of a path as / or \\\\.";
    byte_order_mark() => ValueAsTyped,
        "the file begins with a byte order mark, so Kafka does not see a key in its first line. Save \
         it without the mark.";
    key_repeated(key: &str, earlier: usize) => RepeatedKey,
        "{key} has another value in line {earlier}, which Kafka ignores. Remove the line that is not \
         meant.";
    key_repeated_for_disks(key: &str, earlier: usize) => RepeatedKey,
        "{key} has another value in line {earlier}, which Kafka ignores. Remove one of the lines. A \
         node that has run must keep the value with which it has run.";
    conflict_markers() => ConflictMarkers,
        "the file has the markers of a merge conflict, and Kafka reads the lines of both sides. Finish \
         the merge.";

    // The type of a value
    missing(key: &str) => ServerProperties,
        "Missing required configuration \"{key}\" which has no default value.";
    not_a_number(key: &str, value: &str) => ServerProperties,
        "Invalid value {value} for configuration {key}: Not a number of type INT";
    not_a_boolean(key: &str, value: &str) => ServerProperties,
        "Invalid value {value} for configuration {key}: Expected value to be either true or false";
    not_one_of(key: &str, value: &str, allowed: Words) => ServerProperties,
        "Invalid value {value} for configuration {key}: String must be one of: {allowed}";
    empty_list(key: &str, allowed: Words) => ServerProperties,
        "Configuration '{key}' must not be empty. Valid values include: {allowed}";
    empty_item(key: &str) => ServerProperties, "Configuration '{key}' values must not be empty.";
    not_known_yet(key: &str) => NotChecked, "the value of {key} is not known before the node runs.";

    // The habits of other file formats
    quotation_marks(key: &str) => ValueAsTyped,
        "{key} has quotation marks, which Kafka takes for a part of the value.";
    trailing_comment(key: &str) => ValueAsTyped,
        "{key} has a comment behind its value, which Kafka takes for a part of the value.";
    windows_path(key: &str) => ValueAsTyped,
        "{key} has a path of Windows, from which Kafka drops each \\. Write / or \\\\.";
    beyond_ascii(key: &str) => ValueAsTyped,
        "{key} has bytes beyond ASCII, which Kafka reads as ISO-8859-1. Write \\uXXXX.";

    // Config providers
    too_long(key: &str, mebibytes: usize) => ServerProperties, "{key} is longer than {mebibytes} MiB";
    allow_list_ignored(key: &str) => ValueAsTyped,
        "{key} is resolved without the allow list of its provider, which the broker applies.";
    provider_needs_java(key: &str, class: &str) => ServerProperties,
        "{key} needs the config provider {class}, but only Kafka's providers for the environment, \
         files and directories work without a JVM.";
    provider_takes_no_path(path: &str) => ServerProperties,
        "Path is not supported for EnvVarConfigProvider, invalid value '{path}'";
    provided_properties_unreadable(path: &str) => ServerProperties,
        "Could not read properties from file {path}";
    provided_file_unreadable(error: Detail<'_>) => ServerProperties, "{error}";
}
