//! A compose file and the files that it names: what Compose refuses, and what is left unknown.

use super::Words;
use crate::problems::Detail;

rows! {
    // Files and limits
    undecodable(fault: Detail<'_>) => ComposeFile, "{fault}";
    too_many_files(most: usize) => ComposeFile,
        "the compose file names more than {most} files. Split it.";
    too_deep(what: Words, most: usize) => ComposeFile,
        "{what} is nested more than {most} levels deep, or names itself.";
    too_large(mebibytes: usize) => ComposeFile,
        "with their aliases and variables, the files of this cluster have more than {mebibytes} MiB. \
         Give fewer files, or split this one.";
    mounted_file_malformed(error: Detail<'_>) => ServerProperties, "{error}";

    // YAML
    not_yaml(why: &str) => ComposeFile, "this is not YAML: {why}.";
    yaml_cut() => ComposeFile, "the YAML ends too early.";
    value_missing() => ComposeFile, "this is not YAML: a value is missing.";
    alias_in_anchor() => ComposeFile, "the alias is inside its anchor.";
    key_not_text() => ComposeFile, "a key has to be a text, not a list or a map.";
    key_repeated(key: &str) => ComposeFile, "Compose refuses the repeated key {key}. Keep only one.";
    merge_not_map() => ComposeFile, "<< takes only maps. Write <<: *ANCHOR or <<: [*ONE, *OTHER].";

    // Keys and types
    key_misspelt(key: &str, meant: Words) => ComposeFile,
        "Compose refuses the key {key}. Did you mean {meant}?";
    key_misplaced(key: &str) => ComposeFile,
        "Compose refuses the key {key} here. Check its indentation.";
    key_unknown(key: &str) => NotChecked,
        "not checked: Compose 5.5 refuses the key {key}, which a newer one may know. Begin a key of \
         your own with x-.";
    key_missing(subject: &str, key: Words) => ComposeFile, "Compose refuses {subject} without {key}.";
    type_wrong(found: Words, subject: &str, advice: Words) => ComposeFile,
        "Compose refuses {found} as {subject}. {advice}.";
    word_unknown(subject: &str, words: Words) => ComposeFile,
        "Compose refuses this {subject}. Write one of {words}.";
    service_name_malformed() => ComposeFile,
        "Compose refuses this name of a service. Use only letters, digits and ._-.";

    // What services name
    undefined(what: Words, name: &str, section: Words) => ComposeFile,
        "Compose refuses the {what} {name}, which the file does not define. Correct the name, or add \
         it to the top-level key {section}.";
    maybe_undefined(what: Words, name: &str) => NotChecked,
        "not checked: the file does not define the {what} {name}, so Compose takes it only together \
         with another file.";
    dependency_in_profile(name: &str) => NotChecked,
        "not checked: whether a profile of the service {name} is active. Without one, Compose refuses \
         this dependency. Add required: false, or set COMPOSE_PROFILES.";
    dependency_cycle(name: &str) => ComposeFile,
        "Compose refuses services that wait for each other, and {name} is one. Remove an item of \
         depends_on.";
    container_name_repeated(name: &str) => ComposeFile,
        "Compose refuses a second container with the name {name}. Give each its own, or remove \
         container_name.";
    networks_beside_mode() => ComposeFile,
        "Compose refuses network_mode beside networks. Keep only one.";
    mount_malformed() => ComposeFile,
        "Compose refuses this mount, which has too many colons. Write SOURCE:TARGET[:MODE].";
    mount_target_relative() => ComposeFile,
        "Docker refuses a mount at a relative path. Write SOURCE:/TARGET.";
    restart_unknown() => ComposeFile,
        "Docker refuses this restart. Write always, unless-stopped, on-failure or \"no\".";
    port_malformed() => ComposeFile,
        "Compose refuses this port. Write [[IP:]HOST_PORT:]PORT, with numbers up to 65535.";

    // Variables
    interpolation_malformed() => ComposeFile,
        "Compose refuses a ${{…}} of this value. Write ${{NAME}} or ${{NAME:-default}}, or $$ for a $ \
         that the container gets.";
    dollar_in_secret(name: &str) => ValueAsTyped,
        "{name} has a $, so Compose takes what follows for a variable, which is not set. Set that \
         variable. If the $ is a part of the secret, write $$.";
    value_not_text(name: &str) => ComposeFile,
        "Compose refuses a list or map for {name}. Quote the value.";
    item_is_map() => ComposeFile,
        "Compose refuses this item. Write NAME=VALUE, and quote an item with `: `.";
    blank_in_name() => ComposeFile, "Compose refuses a blank before the =.";
    line_malformed() => ComposeFile, "Compose refuses this line. Write NAME=VALUE.";
    variables_in_utf16() => ComposeFile, "Compose refuses a file of variables in UTF-16. Save it as UTF-8.";
    quote_not_closed() => ComposeFile, "the value has no closing quotation mark.";

    // A file that is not checked
    unreadable(path: &str, why: Detail<'_>) => NotChecked, "not checked: {path} cannot be read: {why}.";
    implied_unreadable(path: &str, why: Detail<'_>) => NotChecked,
        "not checked: Compose also reads {path}, which cannot be read: {why}. With --sandbox, name \
         its directory.";
    carriage_return() => NotChecked,
        "not checked: the line ends with CR alone, so Compose may take the next line for a part of \
         it. Save the file with LF or CR LF.";
    path_needs(variable: &str) => NotChecked,
        "not checked: a file whose path needs the variable {variable}.";
    often_not_yaml() => NotChecked,
        "not checked: too many lines, such as this one, are YAML only for Go's library.";
    alias_across_documents() => NotChecked,
        "not checked: the anchor of this alias is in an earlier document.";
    override_file() => NotChecked,
        "not checked: an override file is only a part. Check the file that it changes.";
    no_node() => NotChecked,
        "not checked: the file has no service that runs a node with a known image of Kafka.";

    // A service that is not checked, or only in part
    base_not_found(name: &str) => NotChecked, "not checked: it extends {name}, which was not found.";
    only_a_part() => NotChecked,
        "not checked: it seems to be a part, to which another file or service adds keys.";
    no_image() => NotChecked,
        "not checked: it has no image. Check what `docker compose config` makes of all files.";
    image_needs(variable: &str) => NotChecked, "not checked: its image needs the variable {variable}.";
    image_unknown(image: &str) => NotChecked,
        "not checked: the start script of its image {image} is not known.";
    release_unknown() => NotChecked,
        "not checked: the release of its image is older or newer than the known ones.";
    needs_zookeeper() => NotChecked,
        "not checked: it needs ZooKeeper, which Kafka has only before 4.0.";
    may_have_more_keys() => NotChecked,
        "not checked: a mounted file, or this build of the image, may set more keys.";
    command_replaces_script() => NotChecked, "not checked: its command replaces the start script.";
}
