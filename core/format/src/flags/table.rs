//! The table of flags. `definition.rs` describes its columns.

use zeroize::Zeroizing;

use super::deadlines::{set_found_until, set_replaced_nodes};
use super::definition::Content::{Acl, Credential, Level, Plain, Setting, Text};
use super::definition::Value::{Repeated, Single, Switch};
use super::definition::{Command, Value, flags};
use super::format_arguments::FormatArguments;
use crate::Code;
use crate::format::consent::{FOUND_UNTIL_VARIABLE, REPLACED_NODES_VARIABLE};
use crate::format::quorum::Quorum;

flags! {
    Config "--config" 'c', Single("CONFIG", Text), {
        in: [KafkaOwnFormat, DropInFormat, Info, Doctor, Properties],
        drop_in_help: "The node's server.properties",
        placeholder: "server.properties",
    }
    KafkaVersion "--kafka-version", Single("VERSION", Plain), {
        in: [Format, DropIn, DropInFormat, Info, VersionMapping, FeatureDependencies, RandomUuid, Doctor,
            Check, Properties],
        heading: "Target",
        help: "The lowest Kafka version that the nodes run, such as 4.3.1. Always pass it for Apache \
               Kafka: without it, the files are for krabka",
        drop_in_help: "The Kafka version; by default that of the installed jars, or KAFKA_VERSION",
        placeholder: "4.3.1",
        store: |it, value| it.kafka_version = Some(value.into()),
    }
    KrabkaVersion "--krabka-version", Single("VERSION", Plain), {
        in: [Format],
        heading: "Target",
        help: "The lowest krabka version that the nodes run. Not for Apache Kafka [default: \
               `KRABKA_VERSION`]",
        placeholder: "1.2",
        store: |it, value| it.krabka_version = Some(value.into()),
    }
    LogDir "--log-dir", Repeated("DIR", Text), {
        in: [Format, KrabkaOwnFormat],
        heading: "Log directories",
        help: "A log directory (log.dirs); repeatable or comma-separated",
        placeholder: "/unknown-log-directory",
        store: |it, value| it.log_directories.push(value.into()),
    }
    MetadataLogDir "--metadata-log-dir", Single("DIR", Text), {
        in: [Format, KrabkaOwnFormat],
        heading: "Log directories",
        help: "The metadata log directory [default: the first log directory]",
        store: |it, value| it.metadata_log_directory = Some(value.into()),
    }
    NodeId "--node-id", Single("ID", Plain), {
        in: [Format, KrabkaOwnFormat],
        heading: "Identity",
        help: "The node id, 0 to 2147483647",
        leading_hyphen: true,
        placeholder: "2147483647",
        store: |it, value| it.node_id = Some(value.into()),
    }
    ClusterId "--cluster-id" 't', Single("ID", Text), {
        in: [Format, KrabkaOwnFormat, KafkaOwnFormat, DropInFormat, Doctor],
        heading: "Identity",
        help: "The cluster id, the same on all nodes [default: from a formatted directory, or a new id]",
        drop_in_help: "The cluster id, used exactly as typed. With --kafka-version, a sole voter needs none",
        other_help: "The cluster id, used exactly as typed",
        leading_hyphen: true,
        placeholder: "unknown0ClusterId0000A",
        store: |it, value| it.cluster_id = Some(value.into()),
    }
    DirectoryId "--directory-id", Single("ID", Plain), {
        in: [Format, KrabkaOwnFormat],
        heading: "Identity",
        help: "The id of the metadata log directory [default: from --initial-controllers, or a new id]",
        leading_hyphen: true,
        store: |it, value| it.directory_id = Some(value.into()),
    }
    Release "--release-version" 'r', Single("RELEASE", Plain), {
        in: [Format, KrabkaOwnFormat, KafkaOwnFormat, DropInFormat, VersionMapping],
        heading: "Features",
        help: "The initial metadata.version, such as 4.3 or 4.3-IV0. It sets the default feature levels",
        drop_in_help: "The metadata.version; by default that of the Kafka version",
        leading_hyphen: true,
        store: |it, value| it.release = Some(value.into()),
    }
    Feature "--feature" 'f', Repeated("NAME=LEVEL", Level), {
        in: [Format, KrabkaOwnFormat, KafkaOwnFormat, DropInFormat, FeatureDependencies],
        heading: "Features",
        help: "Set a feature level; repeatable",
        other_help: "A feature level; repeatable",
        leading_hyphen: true,
        store: |it, value| it.features.push(value.into()),
    }
    UnstableFeatures "--unstable-feature-versions-enable", Switch, {
        in: [Format, KrabkaOwnFormat],
        heading: "Features",
        help: "Allow unstable feature levels, and default to the newest",
        store: |it, _| it.allows_unstable_features = true,
    }
    Standalone "--standalone" 's', Switch, {
        in: [Format, KrabkaOwnFormat, KafkaOwnFormat, DropInFormat],
        heading: "Quorum",
        help: "Bootstrap a dynamic quorum with only this controller; needs --controller-listener",
        drop_in_help: "This controller is the only voter of a dynamic quorum",
        store: |it, _| it.quorum = Quorum::Standalone(()),
    }
    InitialControllers "--initial-controllers" 'I', Repeated("VOTERS", Plain), {
        in: [Format, KrabkaOwnFormat, KafkaOwnFormat, DropInFormat],
        heading: "Quorum",
        help: "Bootstrap a dynamic quorum with these controllers, each as `ID@HOST:PORT:DIRECTORY_ID`; \
               repeatable or comma-separated. The command initial-controllers generates the list",
        drop_in_help: "The initial controllers: ID@HOST:PORT:DIRECTORY_ID,…",
        leading_hyphen: true,
        placeholder: "2147483646@unknown:9093:unknown0Directory0000A",
        store: |it, value| {
            it.quorum = Quorum::InitialControllers(());
            it.voter_lists.push(value.into());
        },
    }
    NoInitialControllers "--no-initial-controllers" 'N', Switch, {
        in: [Format, KrabkaOwnFormat, KafkaOwnFormat, DropInFormat],
        heading: "Quorum",
        help: "Join a dynamic quorum as a broker or an additional controller",
        store: |it, _| it.quorum = Quorum::NoInitialControllers,
    }
    FoundUntil "--found-until", Single("TIME", Plain), {
        in: [Format, DropInFormat],
        heading: "Quorum",
        help: "Deadline for bootstrapping the cluster, such as 2026-01-31T12:00:00Z. After it, only a \
               node in --replaced-nodes formats a disk [default: `KRABKA_FORMAT_FOUND_UNTIL`]",
        placeholder: "2000-01-01T00:00:00Z",
        variable: FOUND_UNTIL_VARIABLE,
        parse: |it, value| set_found_until(&mut it.options, value),
    }
    ReplacedNodes "--replaced-nodes", Single("IDS", Plain), {
        in: [Format, DropInFormat],
        heading: "Quorum",
        help: "Nodes that may get a new disk, or replace a lost one, each as `ID` or as `ID@TIME`, \
               which expires. May be empty [default: `KRABKA_FORMAT_REPLACED_NODES`]",
        placeholder: "",
        variable: REPLACED_NODES_VARIABLE,
        parse: |it, value| set_replaced_nodes(&mut it.options, value),
    }
    ControllerListener "--controller-listener", Single("HOST:PORT", Plain), {
        in: [Format, KrabkaOwnFormat],
        heading: "Quorum",
        help: "This controller's address, for --standalone",
        placeholder: "unknown:9093",
        store: |it, value| it.controller_listener = Some(value.into()),
    }
    ControllerListenerName "--controller-listener-name", Single("NAME", Text), {
        in: [Format, KrabkaOwnFormat],
        heading: "Quorum",
        help: "The first entry of controller.listener.names [default: CONTROLLER]",
        store: |it, value| it.controller_listener_name = Some(value.into()),
    }
    AddScram "--add-scram" 'S', Repeated("SPEC", Credential), {
        in: [Format, KrabkaOwnFormat, KafkaOwnFormat, DropInFormat],
        heading: "Users and ACLs",
        help: "Create a SCRAM user, as `SCRAM-SHA-256=[name=…,password=…]` or `SCRAM-SHA-512=[…]`; \
               repeatable. The password shows in the process list, so prefer --add-scram-file",
        leading_hyphen: true,
        store: |it, value| it.credentials.push(Zeroizing::new(value.into())),
    }
    AddScramFile "--add-scram-file", Single("FILE", Text), {
        in: [Format, DropInFormat],
        heading: "Users and ACLs",
        help: "Read --add-scram values from a file, one per line, or - for standard input",
        leading_hyphen: true,
        store: |it, value| it.credentials_file = Some(value.into()),
    }
    AddAcl "--add-acl", Repeated("SPEC", Acl), {
        in: [Format, KrabkaOwnFormat, DropInFormat],
        heading: "Users and ACLs",
        help: "Create an ACL, as \
               `principal=…,host=…,operation=…,permission=…,resource=TYPE:NAME[:PATTERN]`; repeatable",
        drop_in_help: "Create an ACL, with the keys principal, host, operation, permission and \
                       resource: 'principal=User:NAME,host=*,…,resource=Topic:NAME'; repeatable",
        leading_hyphen: true,
        store: |it, value| it.acls.push(value.into()),
    }
    FromEnvironment "--from-environment", Switch, {
        in: [DropInFormat, Info, Doctor, Properties],
        drop_in_help: "Read the configuration and the cluster id from environment variables",
    }
    Image "--image", Single("NAME", Plain), {
        in: [DropInFormat, Info, Doctor, Properties],
        drop_in_help: "The container image that defines the variables: apache (the default), cp-kafka, \
                       cp-server, confluent-local or bitnami",
    }
    Override "--override", Repeated("KEY=VALUE", Setting), {
        in: [DropInFormat, Info, Doctor, Properties],
        drop_in_help: "Override a configuration key; repeatable",
    }
    Output "--output", Single("FILE", Text), {
        in: [Properties],
        drop_in_help: "Replace this file, with mode 0600. Only - prints secrets; by default standard output",
    }
    Deep "--deep", Switch, {
        in: [Doctor],
        drop_in_help: "Read every batch and index",
    }
    Each "--each", Switch, {
        in: [Check],
        drop_in_help: "Check each server.properties separately, not as part of one cluster",
    }
    IgnoreFormatted "--ignore-formatted" 'g', Switch, {
        in: [Format, KrabkaOwnFormat, KafkaOwnFormat, DropInFormat],
        heading: "Behaviour",
        help: "Skip directories that are already formatted. If that is all of them, only the ids are \
               checked",
        store: |it, _| it.ignore_formatted = true,
    }
    Strict "--strict", Switch, {
        in: [Format, DropInFormat, Check],
        heading: "Behaviour",
        help: "Refuse every warning, not only the unsafe ones. Never fails a run that has nothing to \
               format",
        other_help: "Also exit with 4 if a node was checked only in part, or a note says that something \
                     may not work",
        store: |it, _| it.options.strict = true,
    }
    Ignore "--ignore", Repeated("CODE", Plain), {
        in: [Format, DropInFormat, Doctor, Check],
        heading: "Behaviour",
        help: "Format despite this warning; repeatable or comma-separated. Adds to \
               `KRABKA_FORMAT_IGNORE`",
        other_help: "Accept the findings with this code; repeatable. For doctor, a node that fails \
                     still counts",
        parse: |it, name| {
            let code = Code::of_format_note(name);
            let code = code.ok_or("it must be the code of a warning, which --codes shows")?;
            it.options.ignored.push(code);
            Ok(())
        },
    }
    OutsideName "--outside-name", Repeated("HOST", Plain), {
        in: [Check],
        drop_in_help: "Assume that this host, or *.DOMAIN, resolves to a node, although no file defines \
                       it; repeatable",
    }
    Exclude "--exclude", Repeated("PATTERN", Text), {
        in: [Check],
        drop_in_help: "Skip paths that match this .gitignore pattern; repeatable",
    }
    Tracked "--tracked", Switch, {
        in: [Check],
        drop_in_help: "Read only the files that Git would commit",
    }
    ComposeFile "--file" 'f', Repeated("FILE", Text), {
        in: [Check],
        drop_in_help: "Merge these compose files as docker compose -f does; repeatable",
    }
    GitHub "--github", Switch, {
        in: [Check],
        drop_in_help: "Also print the findings as GitHub Actions annotations",
    }
    Verbose "--verbose", Switch, {
        in: [Check, Doctor],
        drop_in_help: "Print each note, cluster and assumption, and what was left out",
    }
    DryRun "--dry-run", Switch, {
        in: [Format, DropInFormat],
        heading: "Behaviour",
        help: "Print the plan and exit as the real run would, but change nothing",
        store: |it, _| it.options.dry_run = true,
    }
    Quiet "--quiet" 'q', Switch, {
        in: [Format],
        heading: "Behaviour",
        help: "Print only notes, warnings and errors; no effect with --dry-run or --json",
    }
    Json "--json", Switch, {
        in: [Format, DropInFormat, Info, VersionMapping, FeatureDependencies, RandomUuid, Doctor, Check],
        heading: "Behaviour",
        help: "Print the result as one JSON object",
    }
    Sandbox "--sandbox", Switch, {
        in: [Format],
        heading: "Behaviour",
        help: "Run in a WebAssembly sandbox, limited to the paths that the command needs. Not for \
               repair, restore or --from-environment",
    }
    Codes "--codes", Switch, {
        in: [Format, DropIn, DropInFormat, Info, VersionMapping, FeatureDependencies, RandomUuid, Doctor,
            Check, Properties],
        heading: "Behaviour",
        help: "Append its code to each note, warning and error, for `krabka-format explain`",
    }
    Help "--help" 'h', Switch, {
        in: [Format, KrabkaOwnFormat, KafkaOwnFormat, DropIn, DropInFormat, Info, VersionMapping,
            FeatureDependencies, RandomUuid, Doctor, Check, Properties],
        drop_in_help: "Print this help",
    }
    Version "--version", Switch, {
        in: [Format, KrabkaOwnFormat, DropIn],
        drop_in_help: "Print the version",
    }
}
