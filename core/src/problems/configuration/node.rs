//! The roles, the id, the directories and the quorum of one node. Most texts are those of
//! `KafkaConfig` and `QuorumConfig`.

use super::Words;

rows! {
    // Roles and ids
    legacy() => ServerProperties,
        "The kafka configuration file appears to be for a legacy cluster. Formatting is only \
         supported for clusters in KRaft mode.";
    role_repeated() => ServerProperties, "Duplicate role names found in `process.roles`";
    id_not_a_number(value: &str) => ServerProperties,
        "Invalid value {value} for configuration broker.id: Not a number of type INT. It is the value \
         of node.id.";
    id_negative(id: i32) => ServerProperties,
        "Invalid value {id} for configuration node.id: Value must be at least 0";
    ids_differ() => ServerProperties, "You must set `node.id` to the same value as `broker.id`.";
    ids_differ_since_4_4() => ServerProperties,
        "`node.id` and `broker.id` must be set to the same value. `broker.id` is deprecated, please \
         use `node.id` instead.";

    // Directories
    no_log_directory() => ServerProperties,
        "requirement failed: At least one log directory must be defined via log.dirs or log.dir.";
    cordoned_beside_all() => ServerProperties,
        "requirement failed: When cordoned.log.dirs is set to *, it must not contain other values";
    cordoned_not_own(paths: &str) => ServerProperties,
        "requirement failed: All entries in cordoned.log.dirs must be present in log.dirs or log.dir. \
         Missing entries : {paths}";
    metadata_directory_empty() => ServerProperties,
        "metadata.log.dir is empty, so Kafka would write to the root directory. Give it a path, or \
         remove the line.";
    path_with_secret(key: &str) => ServerProperties,
        "{key} has a password or a key in its path, so it has probably taken in the next line. Remove \
         the \\ at its end, or begin the next item with a dash.";
    path_with_variable(key: &str, path: &str) => ServerProperties,
        "{key} has the path {path}, in which no provider has replaced the variable. Set the variable, \
         and list its provider in config.providers.";
    temporary(key: &str, path: &str) => TemporaryLogDirectory,
        "{path} is in a directory that the system empties. Set {key} to a path that lasts. If the node \
         has data, stop it and move {path} there first.";

    // The quorum
    no_voters() => ServerProperties,
        "If using process.roles, controller.quorum.voters must contain a parseable set of voters.";
    no_controllers() => ServerProperties,
        "If using process.roles, either controller.quorum.bootstrap.servers must contain the set of \
         bootstrap controllers or controller.quorum.voters must contain a parseable set of \
         controllers.";
    controller_no_voter(id: i32, class: Words, voters: &str) => ServerProperties,
        "requirement failed: If process.roles contains the 'controller' role, the node id {id} must \
         be included in the set of voters controller.quorum.voters={class}({voters})";
    broker_is_voter(id: i32, class: Words, voters: &str) => ServerProperties,
        "requirement failed: If process.roles contains just the 'broker' role, the node id {id} must \
         not be included in the set of voters controller.quorum.voters={class}({voters})";
    broker_joins() => ServerProperties,
        "requirement failed: controller.quorum.auto.join.enable is only supported when process.roles \
         contains the 'controller' role.";
    voter_malformed() => ServerProperties,
        "Invalid configuration value for controller.quorum.voters. Each entry should be in the form \
         `{{id}}@{{host}}:{{port}}`.";
    voter_id_malformed(id: &str) => ServerProperties,
        "Failed to parse voter ID as an integer from {id}";
    voter_address_malformed(entry: &str) => ServerProperties,
        "Failed to parse host name from entry {entry} for the configuration controller.quorum.voters. \
         Each entry should be in the form `{{id}}@{{host}}:{{port}}`.";
    bootstrap_server_malformed(entry: &str) => ServerProperties,
        "Failed to parse host name from {entry} for the configuration \
         controller.quorum.bootstrap.servers. Each entry should be in the form \"{{host}}:{{port}}\"";
}
