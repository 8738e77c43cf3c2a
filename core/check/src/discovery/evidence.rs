//! Guesses whether YAML that `check` cannot evaluate defines a Kafka node, and so must be reported
//! as not checked. Templates are not valid YAML, so the text is read line by line.

use alloc::vec::Vec;

use super::keywords::{contains_text, has_node_keywords};
use crate::container::server_name::is_server_name;

/// A container that runs one of these programs is a client, even if it has a server image.
const CLIENT_TOOLS: [&str; 5] = [
    "connect-distributed",
    "kafka-acls",
    "kafka-configs",
    "kafka-console-",
    "kafka-topics",
];

/// The top-level keys of CI pipelines, and of GitHub's actions.
const PIPELINE_KEYS: [&str; 6] = ["jobs", "pipelines", "runs", "script", "stages", "steps"];

/// The top-level keys that the values of most charts have.
const VALUES_KEYS: [&str; 3] = ["global", "image", "replicaCount"];

/// A line `KEY: VALUE`. The value of a map is empty.
struct Field<'a> {
    indentation: usize,
    key: &'a str,
    value: &'a str,
}

/// Returns the lines that are not empty, without comments.
fn lines(text: &[u8]) -> impl Iterator<Item = &str> {
    text.split(|byte| matches!(byte, b'\r' | b'\n'))
        .filter_map(|line| str::from_utf8(line).ok()?.split(" #").next())
        .filter(|line| !line.trim().is_empty() && !line.starts_with('#'))
}

fn fields(text: &[u8]) -> impl Iterator<Item = Field<'_>> {
    // A map in braces has several fields in one line.
    let parts = lines(text).flat_map(|line| line.split(['{', ',']));
    parts.filter_map(|part| {
        let field = part.trim_start_matches([' ', '-']);
        let (key, value) = field.split_once(':')?;
        Some(Field {
            indentation: part.len().saturating_sub(field.len()),
            key: key.trim_matches(['"', '\'']),
            value: value.trim_matches([' ', '"', '\'', '}', ']']),
        })
    })
}

/// Returns whether the document is a list, as Ansible's playbooks and task files are.
pub(super) fn is_playbook(text: &[u8]) -> bool {
    let first = lines(text).find(|line| !line.starts_with("---"));
    first.is_some_and(|line| line.starts_with("- "))
        && !fields(text).any(|field| field.key == "apiVersion" && field.indentation <= 2)
}

/// The tool that turns a YAML file into a node.
#[derive(Clone, Copy)]
pub(super) enum Producer {
    Helm,
    Pipeline,
    Ansible,
    Unknown,
}

impl Producer {
    pub(super) fn guess(path: &str, text: &[u8]) -> Self {
        let has_top_key = |keys: &[&str]| {
            fields(text).any(|field| field.indentation == 0 && keys.contains(&field.key))
        };
        let name = path.rsplit('/').next().unwrap_or(path);
        if has_top_key(&PIPELINE_KEYS) || name.starts_with(".gitlab-ci") {
            Self::Pipeline
        } else if is_playbook(text) {
            Self::Ansible
        } else if name.contains("values")
            || has_top_key(&VALUES_KEYS)
            || has_server_values(path, text)
        {
            Self::Helm
        } else {
            Self::Unknown
        }
    }
}

/// Returns whether a file configures a node, or runs the image of one.
pub(crate) fn defines_node(path: &str, text: &[u8]) -> bool {
    configures_node(path, text) || (has_server_image(text) && !runs_client_tool(text))
}

/// Returns whether a file has a key with which a Compose service gets its image or its variables.
pub(super) fn describes_container(text: &[u8]) -> bool {
    let keys = [
        "image",
        "build",
        "extends",
        "include",
        "environment",
        "env_file",
    ];
    fields(text).any(|field| keys.contains(&field.key))
}

pub(crate) fn has_server_image(text: &[u8]) -> bool {
    fields(text)
        .any(|field| matches!(field.key, "image" | "repository") && is_server_name(field.value))
}

pub(crate) fn runs_client_tool(text: &[u8]) -> bool {
    CLIENT_TOOLS.iter().any(|tool| contains_text(text, tool))
}

/// Returns whether a file has node settings, a Kafka operator's custom resource, or a Kafka
/// server's Helm chart or values.
pub(crate) fn configures_node(path: &str, text: &[u8]) -> bool {
    let lists_charts = path.ends_with("Chart.yaml") || path.ends_with("requirements.yaml");
    let installs_server = |field: Field<'_>| match field.key {
        "chart" | "chart_ref" => is_server_name(field.value),
        "name" => lists_charts && is_server_name(field.value),
        "kind" => {
            field.indentation == 0
                && matches!(field.value, "Kafka" | "KafkaCluster" | "KafkaNodePool")
        }
        _ => false,
    };
    (has_node_keywords(text) && lines(text).any(|line| has_node_keywords(line.as_bytes())))
        || fields(text).any(installs_server)
        || has_server_values(path, text)
}

/// Recognises the Helm values of a Kafka server, which often name no image. Unlike a client's
/// values, they set replica counts, KRaft options or server listeners.
fn has_server_values(path: &str, text: &[u8]) -> bool {
    let is_named_kafka = path.contains("kafka");
    let mut parents: Vec<Field<'_>> = Vec::new();
    fields(text).any(|field| {
        while parents
            .last()
            .is_some_and(|parent| parent.indentation >= field.indentation)
        {
            parents.pop();
        }
        let is_count = matches!(field.key, "replicaCount" | "replicas");
        let is_under_kafka = match &*parents {
            [.., chart, _] => chart.key == "kafka",
            _ => is_named_kafka,
        };
        let is_server_setting = match parents.last().map(|parent| parent.key) {
            Some("kraft") => matches!(field.key, "enabled" | "clusterId"),
            Some("kafka") => field.key == "replicaCount",
            Some("controller" | "broker") => is_under_kafka && is_count,
            Some("listeners") => {
                field.key == "interbroker"
                    || (is_under_kafka && matches!(field.key, "client" | "controller"))
            }
            _ => false,
        };
        parents.push(field);
        is_server_setting
    })
}
