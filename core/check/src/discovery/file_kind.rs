//! Which kind of file a user has given.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::doctor::{HEAD_BYTES, is_server_log};
use krabka_format_formatter::text_file::TextFile;

use super::evidence::{defines_node, has_server_image, is_playbook};
use super::marks::{has, has_marks_of_a_node, searchable};
use super::unread::Unread;
use crate::container::limits::MAX_COMPOSE_BYTES;
use crate::kubernetes::is_manifest;

/// What a file holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum FileKind {
    /// The arguments of `krabka-format`, for one node in each line.
    Flags,
    /// A `server.properties`.
    Properties,
    /// A compose file.
    Compose,
    /// Objects of Kubernetes.
    Manifest,
    /// Something that only another program can turn into the keys of a node.
    Unread(Unread),
}

const TEMPLATES: [&str; 7] = ["erb", "j2", "jinja", "jinja2", "template", "tmpl", "tpl"];

/// The beginnings of the keys that only a node of `KRaft` has.
const KRAFT_KEYS: [&str; 3] = [
    "process.roles",
    "controller.quorum.",
    "controller.listener.names",
];

/// The beginnings of lines that only a script or a Dockerfile has.
const COMMANDS: [&str; 7] = [
    "docker ", "podman ", "sudo ", "exec ", "export ", "FROM ", "cat ",
];

/// Returns the last part of a path, in lower case.
fn name_of(path: &str) -> String {
    path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase()
}

pub(super) fn has_ending(path: &str, endings: &[&str]) -> bool {
    let ending = path.rsplit_once('.').map_or("", |(_, ending)| ending);
    endings
        .iter()
        .any(|known| known.eq_ignore_ascii_case(ending))
}

pub(crate) fn is_named_yaml(path: &str) -> bool {
    has_ending(path, &["yaml", "yml"])
}

pub(crate) fn is_named_compose(path: &str) -> bool {
    is_named_yaml(path) && name_of(path).contains("compose")
}

pub(super) fn is_named_values(path: &str) -> bool {
    is_named_yaml(path) && name_of(path).contains("values")
}

pub(super) fn is_named_kustomization(path: &str) -> bool {
    matches!(&*name_of(path), "kustomization.yaml" | "kustomization.yml")
}

/// Returns `server.properties` for `server.properties.j2`.
pub(super) fn without_template_ending(path: &str) -> &str {
    let stem = path
        .rsplit_once('.')
        .filter(|_| has_ending(path, &TEMPLATES));
    stem.map_or(path, |(stem, _)| stem)
}

impl FileKind {
    /// Returns the kind of a file that nobody has named, or `None` if it seems to have no node.
    pub(crate) fn of_found(path: &str, bytes: &[u8]) -> Option<Self> {
        let (kind, text) = (Self::of(path, bytes), &*searchable(bytes));
        if has_ending(path, &["properties"]) {
            return Self::of_found_properties(kind, text);
        }
        if has_ending(path, &["nodes"]) {
            return Some(Self::Flags);
        }
        let other_yaml = Self::Unread(Unread::OtherYaml);
        // A task that searches or edits a key defines no node. A task that runs a container does.
        if is_named_yaml(path) && !is_named_compose(path) && is_playbook(text) {
            return (has_server_image(text) && defines_node(path, text)).then_some(other_yaml);
        }
        match kind? {
            // Values may embed objects, as in `extraDeploy`.
            Self::Manifest
                if is_named_values(path)
                    && !text.starts_with(b"kind:")
                    && !has(text, "\nkind:") =>
            {
                defines_node(path, text).then_some(other_yaml)
            }
            Self::Compose if name_of(path).starts_with(".gitlab-ci") => {
                has_marks_of_a_node(text).then_some(Self::Compose)
            }
            Self::Compose if is_named_yaml(path) => kind,
            Self::Manifest => kind,
            Self::Compose | Self::Unread(_) => kind.filter(|_| defines_node(path, text)),
            Self::Flags | Self::Properties => None,
        }
    }

    /// Clients, Connect and loggers have such files too.
    fn of_found_properties(kind: Option<Self>, text: &[u8]) -> Option<Self> {
        let sets = |key: &str| {
            let mut lines = text.split(|byte| matches!(byte, b'\r' | b'\n' | 0x80..));
            lines.any(|line| line.trim_ascii_start().starts_with(key.as_bytes()))
        };
        if !KRAFT_KEYS.into_iter().any(sets) {
            let has_id = sets("node.id") || sets("broker.id");
            let has_server_key = sets("log.dir") || sets("advertised.listeners");
            if sets("zookeeper.connect") && (has_id || has_server_key) {
                return Some(Self::Unread(Unread::ZooKeeper));
            }
            // With both, this is the file of a node whose roles are set elsewhere.
            if !has_id || !has_server_key {
                return None;
            }
        }
        // Without a provider, a script replaces `${…}` before Kafka reads the file.
        let mut lines = text.split(|byte| matches!(byte, b'\r' | b'\n'));
        let has_variable = lines.any(|line| !line.starts_with(b"#") && has(line, "${"));
        let is_template = kind == Some(Self::Unread(Unread::Template))
            || (has_variable && !sets("config.providers"));
        Some(if is_template {
            Self::Unread(Unread::Template)
        } else {
            Self::Properties
        })
    }

    /// Returns `None` if nothing shows the kind.
    pub fn of(path: &str, bytes: &[u8]) -> Option<Self> {
        if is_log(path, bytes) {
            return Some(Self::Unread(Unread::Log));
        }
        // Such a compose file is refused, so its lines need not be listed.
        let head = bytes
            .get(..HEAD_BYTES)
            .filter(|_| bytes.len() > MAX_COMPOSE_BYTES);
        if head.and_then(|head| Self::of(path, head)) == Some(Self::Compose) {
            return Some(Self::Compose);
        }
        let Ok(file) = TextFile::decode(bytes) else {
            return is_named_yaml(path).then_some(Self::Compose);
        };
        let is_said = |line: &&[u8]| !matches!(line.trim_ascii().first(), None | Some(b'#'));
        let lines: Vec<&[u8]> = file.lines().map(|(_, line)| line).filter(is_said).collect();
        let any = |holds: fn(&[u8]) -> bool| lines.iter().copied().any(holds);
        // Only the first line counts, since a compose file may have flags in a command.
        let first = lines.first().copied().unwrap_or_default().trim_ascii();
        if has_flags(first) {
            return Some(Self::Flags);
        }
        if has_ending(path, &TEMPLATES) {
            return Some(Self::Unread(Unread::Template));
        }
        let is_command = |start: &&str| first.starts_with(start.as_bytes());
        if bytes.starts_with(b"#!/") || has_ending(path, &["sh"]) || COMMANDS.iter().any(is_command)
        {
            return Some(Self::Unread(Unread::Script));
        }
        let is_properties = !is_named_yaml(path) && any(|line| line.starts_with(b"process.roles"));
        if !is_properties && let Some(kind) = Self::of_yaml(path, &lines) {
            return Some(kind);
        }
        if any(has_placeholder) {
            return Some(Self::Unread(Unread::Template));
        }
        any(|line| sets_a_key(line.trim_ascii())).then_some(Self::Properties)
    }

    fn of_yaml(path: &str, lines: &[&[u8]]) -> Option<Self> {
        let any = |holds: fn(&[u8]) -> bool| lines.iter().copied().any(holds);
        // All keys of a document may be indented.
        let first = lines.iter().find(|line| !line.starts_with(b"---"));
        let indent = first.map_or(0, |line| {
            line.iter().take_while(|byte| **byte == b' ').count()
        });
        let has_key = |key: &[u8]| {
            let mut lines = lines
                .iter()
                .filter_map(|line| line.split_at_checked(indent));
            lines.any(|(before, rest)| before.trim_ascii().is_empty() && rest.starts_with(key))
        };
        let has_inner_services = |line: &[u8]| line.trim_ascii_start().starts_with(b"services:");
        // A pipeline of GitHub or GitLab has services as Compose does, and may have manifests in a script.
        let is_pipeline = has_key(b"jobs:") || name_of(path).starts_with(".gitlab-ci");
        if is_pipeline && any(has_inner_services) {
            Some(Self::Compose)
        } else if is_manifest(lines.iter().copied()) || is_named_kustomization(path) {
            Some(Self::Manifest)
        } else if is_named_compose(path)
            || ((has_key(b"services:") || any(begins_services))
                && !name_of(path).starts_with("values"))
        {
            Some(Self::Compose)
        } else if is_named_yaml(path) || any(begins_map) {
            Some(Self::Unread(Unread::OtherYaml))
        } else {
            None
        }
    }
}

/// A script or a `ConfigMap` may have lines of a log in it, and a log has lines of a configuration.
fn is_log(path: &str, bytes: &[u8]) -> bool {
    let head = bytes.get(..HEAD_BYTES).unwrap_or(bytes);
    let is_document =
        |line: &[u8]| line.starts_with(b"apiVersion:") || line.starts_with(b"services:");
    !has_ending(path, &["yaml", "yml", "properties", "nodes", "sh"])
        && !head.split(|byte| *byte == b'\n').any(is_document)
        && is_server_log(head)
}

/// JSON has the key in any line.
fn begins_services(line: &[u8]) -> bool {
    line.starts_with(b"services:")
        || line.starts_with(b"include:")
        || has(line, "\"services\":")
        || has(line, "{services:")
}

/// A key of Kafka has dots.
fn begins_map(line: &[u8]) -> bool {
    let key = line.trim_ascii_end().strip_suffix(b":").unwrap_or_default();
    !key.is_empty() && key != b"listeners" && key.iter().all(u8::is_ascii_alphabetic)
}

/// Returns whether a line has `{{…}}`, `{%…%}` or `<%…%>`, or a value such as `{0}`.
fn has_placeholder(line: &[u8]) -> bool {
    let has_sign = |sign: &[u8; 2]| line.windows(2).any(|pair| pair == sign);
    if !line.contains(&b'{') && !line.contains(&b'<') {
        return false;
    }
    matches!(line.trim_ascii_end(), [.., b'=', b'{', b'0'..=b'9', b'}'])
        || [[b"{{", b"}}"], [b"{%", b"%}"], [b"<%", b"%>"]]
            .into_iter()
            .any(|signs| signs.into_iter().all(has_sign))
}

fn has_flags(line: &[u8]) -> bool {
    let after_dashes = line.strip_prefix(b"--").or(line.strip_prefix(b"-"));
    let is_flag =
        after_dashes.is_some_and(|name| name.first().is_some_and(u8::is_ascii_alphabetic));
    let commands: [&[u8]; 4] = [
        b"krabka-format ",
        b"format -",
        b"kafka-storage format ",
        b"kafka-storage.sh format ",
    ];
    is_flag || commands.iter().any(|command| line.starts_with(command))
}

/// Almost all keys of Kafka have dots, and no capitals.
fn sets_a_key(line: &[u8]) -> bool {
    let mut parts = line.split(|byte| b"=: \t".contains(byte));
    let key = parts.next().unwrap_or_default();
    let is_allowed = |byte: &u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'.' | b'_' | b'-');
    let is_key = key.first().is_some_and(u8::is_ascii_lowercase)
        && key.iter().all(is_allowed)
        && (key.contains(&b'.') || key == b"listeners");
    is_key && parts.next().is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_content_shows_the_kind() {
        for (path, text, kind) in [
            ("n.yaml", "# a\n\n --node-id 1", Some(FileKind::Flags)),
            ("-", "-g --log-dir \\\na.b:1", Some(FileKind::Flags)),
            ("-", "krabka-format --node-id 1", Some(FileKind::Flags)),
            ("-", "format --node-id 1", Some(FileKind::Flags)),
            (
                "-",
                "---\nservices:\n  a:\n    command:\n      --x",
                Some(FileKind::Compose),
            ),
            ("compose.yml", "x-a.b: 1", Some(FileKind::Compose)),
            ("-", "s\0e\0r\0v\0i\0c\0e\0s\0:\0", Some(FileKind::Compose)),
            ("-", "{\"services\": {}}", Some(FileKind::Compose)),
            ("-", "kind: Pod\napiVersion: v1", Some(FileKind::Manifest)),
            (
                "-",
                "{\"kind\":\"Pod\",\"apiVersion\":\"v1\"}",
                Some(FileKind::Manifest),
            ),
            (
                "-",
                "image:\n  a.b: 1",
                Some(FileKind::Unread(Unread::OtherYaml)),
            ),
            (
                "values.yaml",
                "services:",
                Some(FileKind::Unread(Unread::OtherYaml)),
            ),
            (
                "-",
                "node.id={{ id }}",
                Some(FileKind::Unread(Unread::Template)),
            ),
            (
                "-",
                "#!/bin/sh\nnode.id=1",
                Some(FileKind::Unread(Unread::Script)),
            ),
            ("-", "#!/bin/sh\nkrabka-format -g", Some(FileKind::Flags)),
            ("-", "! a\r\nnode.id : 1\r\n", Some(FileKind::Properties)),
            ("-", "\u{feff}listeners=A://:1", Some(FileKind::Properties)),
            ("-", "node.id={0}", Some(FileKind::Unread(Unread::Template))),
            ("-", "node-id 1 --log-dir d", None),
            ("-", "", None),
        ] {
            assert_eq!(FileKind::of(path, text.as_bytes()), kind, "{text}");
        }
    }
}
