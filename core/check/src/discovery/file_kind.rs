//! Detects the kind of an input file from its name and content.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::mask::known::is_harmless;
use krabka_format_config::text::TextFile;

use super::evidence::{defines_node, describes_container, has_server_image, is_playbook};
use super::keywords::{contains_text, has_node_keywords};
use super::unsupported::Unsupported;
use crate::container::limits::MAX_COMPOSE_BYTES;
use crate::format_command::program_name;

/// The beginning of a large file that is enough to detect its kind.
const HEAD_BYTES: usize = 64 << 10;

/// Returns whether the first bytes of a file are those of a server log. `doctor` has that parser.
pub(crate) type IsServerLog<'a> = &'a dyn Fn(&[u8]) -> bool;
use crate::kubernetes::is_manifest;

/// The kind of an input file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FileKind {
    /// `krabka-format` arguments, one node per line.
    Flags,
    /// A `server.properties`.
    Properties,
    /// A compose file.
    Compose,
    /// Kubernetes objects.
    Manifest,
    /// A file that `check` cannot evaluate, such as a template or a script.
    Unsupported(Unsupported),
}

const TEMPLATE_EXTENSIONS: [&str; 7] = ["erb", "j2", "jinja", "jinja2", "template", "tmpl", "tpl"];

/// The prefixes of the keys that only a KRaft node has.
const KRAFT_KEYS: [&str; 3] = [
    "process.roles",
    "controller.quorum.",
    "controller.listener.names",
];

/// The beginnings of lines that only a script or a Dockerfile has.
const SCRIPT_PREFIXES: [&str; 7] = [
    "docker ", "podman ", "sudo ", "exec ", "export ", "FROM ", "cat ",
];

/// Returns the last part of a path, in lower case.
fn lowercase_file_name(path: &str) -> String {
    path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase()
}

pub(super) fn has_extension(path: &str, extensions: &[&str]) -> bool {
    let extension = path.rsplit_once('.').map_or("", |(_, extension)| extension);
    extensions
        .iter()
        .any(|known| known.eq_ignore_ascii_case(extension))
}

pub(crate) fn has_yaml_name(path: &str) -> bool {
    has_extension(path, &["yaml", "yml"])
}

pub(crate) fn has_compose_name(path: &str) -> bool {
    has_yaml_name(path) && lowercase_file_name(path).contains("compose")
}

pub(super) fn has_values_name(path: &str) -> bool {
    has_yaml_name(path) && lowercase_file_name(path).contains("values")
}

pub(super) fn has_kustomization_name(path: &str) -> bool {
    matches!(
        &*lowercase_file_name(path),
        "kustomization.yaml" | "kustomization.yml"
    )
}

/// Returns `server.properties` for `server.properties.j2`.
pub(super) fn without_template_extension(path: &str) -> &str {
    let stem = path
        .rsplit_once('.')
        .filter(|_| has_extension(path, &TEMPLATE_EXTENSIONS));
    stem.map_or(path, |(stem, _)| stem)
}

impl FileKind {
    /// Detects the kind of a file that a directory search found. Returns `None` if it seems to
    /// define no node.
    pub(crate) fn detect_discovered(
        path: &str,
        bytes: &[u8],
        is_server_log: IsServerLog<'_>,
    ) -> Option<Self> {
        let kind = Self::detect(path, bytes, is_server_log);
        let text = &*TextFile::lossy(bytes);
        if has_extension(path, &["properties"]) {
            return Self::detect_discovered_properties(kind, text);
        }
        if has_extension(path, &["nodes"]) {
            return Some(Self::Flags);
        }
        let other_yaml = Self::Unsupported(Unsupported::OtherYaml);
        // An Ansible task that greps or edits a key defines no node. One that runs a container
        // does.
        if has_yaml_name(path) && !has_compose_name(path) && is_playbook(text) {
            return (has_server_image(text) && defines_node(path, text)).then_some(other_yaml);
        }
        match kind? {
            // Helm values may embed Kubernetes objects, as in `extraDeploy`.
            Self::Manifest
                if has_values_name(path)
                    && !text.starts_with(b"kind:")
                    && !contains_text(text, "\nkind:") =>
            {
                defines_node(path, text).then_some(other_yaml)
            }
            Self::Compose if lowercase_file_name(path).starts_with(".gitlab-ci") => {
                has_node_keywords(text).then_some(Self::Compose)
            }
            // An application's own template may have the key `services`, and name a broker.
            Self::Compose if !has_compose_name(path) && is_template_without_containers(text) => {
                kind.filter(|_| defines_node(path, text))
            }
            Self::Compose if has_yaml_name(path) => kind,
            Self::Manifest => kind,
            Self::Compose | Self::Unsupported(_) => kind.filter(|_| defines_node(path, text)),
            Self::Flags | Self::Properties => None,
        }
    }

    /// Distinguishes a node's properties from those of clients, Kafka Connect and loggers.
    fn detect_discovered_properties(kind: Option<Self>, text: &[u8]) -> Option<Self> {
        let sets = |key: &str| {
            let mut lines = text.split(|byte| matches!(byte, b'\r' | b'\n' | 0x80..));
            lines.any(|line| line.trim_ascii_start().starts_with(key.as_bytes()))
        };
        let has_id = sets("node.id") || sets("broker.id");
        let has_server_key = sets("log.dir") || sets("advertised.listeners");
        // During a migration, such a broker also names the controllers.
        if sets("zookeeper.connect") && !sets("process.roles") && (has_id || has_server_key) {
            return Some(Self::Unsupported(Unsupported::ZooKeeper));
        }
        // A file with both an id and a server key belongs to a node whose roles are set elsewhere.
        if !KRAFT_KEYS.into_iter().any(sets) && (!has_id || !has_server_key) {
            return None;
        }
        // Without a config provider, `${…}` must be a placeholder that a script replaces.
        let mut lines = text.split(|byte| matches!(byte, b'\r' | b'\n'));
        let has_variable = lines.any(|line| !line.starts_with(b"#") && contains_text(line, "${"));
        let is_template = kind == Some(Self::Unsupported(Unsupported::Template))
            || (has_variable && !sets("config.providers"));
        Some(if is_template {
            Self::Unsupported(Unsupported::Template)
        } else {
            Self::Properties
        })
    }

    /// Detects the kind of a file, or returns `None` if it is not recognised.
    pub fn detect(path: &str, bytes: &[u8], is_server_log: IsServerLog<'_>) -> Option<Self> {
        if is_log(path, bytes, is_server_log) {
            return Some(Self::Unsupported(Unsupported::Log));
        }
        // An oversized compose file is refused anyway, so detect it from its head alone.
        let head = bytes
            .get(..HEAD_BYTES)
            .filter(|_| bytes.len() > MAX_COMPOSE_BYTES);
        if head.and_then(|head| Self::detect(path, head, is_server_log)) == Some(Self::Compose) {
            return Some(Self::Compose);
        }
        let Ok(file) = TextFile::decode(bytes) else {
            // The reader of either kind reports the encoding.
            let text = TextFile::lossy(bytes);
            let is_manifest = is_manifest(text.lines().map(|(_, line)| line));
            return has_yaml_name(path).then_some(if is_manifest {
                Self::Manifest
            } else {
                Self::Compose
            });
        };
        let has_content = |line: &&[u8]| !matches!(line.trim_ascii().first(), None | Some(b'#'));
        let lines: Vec<&[u8]> = file
            .lines()
            .map(|(_, line)| line)
            .filter(has_content)
            .collect();
        let any_line = |predicate: fn(&[u8]) -> bool| lines.iter().copied().any(predicate);
        // Only the first line counts, since a compose file may have flags in a command.
        let first = lines.first().copied().unwrap_or_default().trim_ascii();
        let is_script = bytes.starts_with(b"#!/") || has_extension(path, &["bash", "sh"]);
        if has_flags(first) && (!is_script || has_only_format_commands(&lines)) {
            return Some(Self::Flags);
        }
        if has_extension(path, &TEMPLATE_EXTENSIONS) {
            return Some(Self::Unsupported(Unsupported::Template));
        }
        let is_command = |start: &&str| first.starts_with(start.as_bytes());
        if is_script || SCRIPT_PREFIXES.iter().any(is_command) {
            return Some(Self::Unsupported(Unsupported::Script));
        }
        let is_properties =
            !has_yaml_name(path) && any_line(|line| line.starts_with(b"process.roles"));
        if !is_properties && let Some(kind) = Self::detect_yaml(path, &lines) {
            return Some(kind);
        }
        if any_line(has_placeholder) || any_line(has_marked_name) {
            return Some(Self::Unsupported(Unsupported::Template));
        }
        let is_migrating = |line: &[u8]| line.starts_with(b"zookeeper.metadata.migration.enable");
        if !is_properties
            && any_line(is_migrating)
            && any_line(|line| line.starts_with(b"broker.id"))
        {
            return Some(Self::Unsupported(Unsupported::ZooKeeper));
        }
        any_line(|line| sets_a_key(line.trim_ascii())).then_some(Self::Properties)
    }

    /// Returns the kind of a named file that [`Self::detect`] does not recognise. `is_alone` is true for
    /// the only path of `krabka-format`, which may be a file of flags with a mistake in its first line.
    pub(crate) fn fallback(path: &str, bytes: &[u8], is_alone: bool) -> Self {
        let text = TextFile::lossy(bytes);
        let has_other_extension =
            lowercase_file_name(path).contains('.') && !has_extension(path, &["nodes"]);
        let mut lines = text.split(|byte| *byte == b'\n').map(<[u8]>::trim_ascii);
        match lines.find(|line| !matches!(line.first(), None | Some(b'#'))) {
            // A section of an INI file, such as a systemd unit.
            Some([b'[', .., b']']) => Self::Unsupported(Unsupported::Unknown),
            _ if !is_alone => Self::Properties,
            _ if has_extension(path, &["properties"]) => Self::Properties,
            Some(first) if has_other_extension && !contains_text(first, " -") => {
                Self::Unsupported(Unsupported::Unknown)
            }
            Some(_) | None => Self::Flags,
        }
    }

    fn detect_yaml(path: &str, lines: &[&[u8]]) -> Option<Self> {
        let any_line = |predicate: fn(&[u8]) -> bool| lines.iter().copied().any(predicate);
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
        // GitHub and GitLab pipelines define services as Compose does. Test for them first, because
        // their scripts may embed manifests.
        let is_pipeline = has_key(b"jobs:") || lowercase_file_name(path).starts_with(".gitlab-ci");
        if is_pipeline && any_line(has_inner_services) {
            Some(Self::Compose)
        } else if is_manifest(lines.iter().copied()) || has_kustomization_name(path) {
            Some(Self::Manifest)
        } else if has_compose_name(path)
            || ((has_key(b"services:") || any_line(begins_services))
                && !lowercase_file_name(path).starts_with("values"))
        {
            Some(Self::Compose)
        } else if has_yaml_name(path) || any_line(begins_map) {
            Some(Self::Unsupported(Unsupported::OtherYaml))
        } else {
            None
        }
    }
}

/// Returns whether a file that a search would otherwise skip is named like a node's template.
pub(super) fn may_be_template_name(name: &str) -> bool {
    const HINTS: [&str; 8] = [
        ".properties.",
        ".yaml.",
        ".yml.",
        "broker",
        "controller",
        "kafka",
        "kraft",
        "server",
    ];
    const NOT_TEMPLATES: [&str; 12] = [
        "adoc", "diff", "gz", "html", "jar", "log", "md", "out", "patch", "rst", "tgz", "txt",
    ];
    let name = name.to_ascii_lowercase();
    has_extension(&name, &TEMPLATE_EXTENSIONS)
        || HINTS.iter().any(|hint| name.contains(hint)) && !has_extension(&name, &NOT_TEMPLATES)
}

/// Returns whether a text sets a key that only a node has, and has a placeholder.
pub(super) fn is_template_of_node(text: &[u8]) -> bool {
    let lines = || {
        let all = text
            .split(|byte| matches!(byte, b'\r' | b'\n'))
            .map(<[u8]>::trim_ascii_start);
        all.filter(|line| !line.starts_with(b"#"))
    };
    let sets_node_key = |line: &[u8]| {
        KRAFT_KEYS
            .iter()
            .any(|key| line.starts_with(key.as_bytes()))
            || contains_text(line, "_PROCESS_ROLES")
    };
    let has_variable = |line: &[u8]| contains_text(line, "${") || contains_text(line, "=$");
    !text.starts_with(b"#!")
        && !text.contains(&0)
        && lines().any(sets_node_key)
        && lines().any(|line| has_placeholder(line) || has_marked_name(line) || has_variable(line))
}

fn is_template_without_containers(text: &[u8]) -> bool {
    text.split(|byte| *byte == b'\n').any(has_placeholder) && !describes_container(text)
}

/// Returns whether a file is a server log. A script or `ConfigMap` that only quotes log lines is
/// not. Logs must be detected first, because they contain configuration lines.
fn is_log(path: &str, bytes: &[u8], is_server_log: IsServerLog<'_>) -> bool {
    let head = bytes.get(..HEAD_BYTES).unwrap_or(bytes);
    let is_document =
        |line: &[u8]| line.starts_with(b"apiVersion:") || line.starts_with(b"services:");
    !has_extension(path, &["yaml", "yml", "properties", "nodes", "sh"])
        && !head.split(|byte| *byte == b'\n').any(is_document)
        && is_server_log(head)
}

/// Returns whether a line starts a compose file's `services` or `include`. In JSON and flow style,
/// the key can be anywhere in the line.
fn begins_services(line: &[u8]) -> bool {
    line.starts_with(b"services:")
        || line.starts_with(b"include:")
        || contains_text(line, "\"services\":")
        || contains_text(line, "{services:")
}

/// Returns whether a line is a top-level YAML `key:`. Kafka's keys have dots, except `listeners`.
fn begins_map(line: &[u8]) -> bool {
    let key = line.trim_ascii_end().strip_suffix(b":").unwrap_or_default();
    !key.is_empty() && key != b"listeners" && key.iter().all(u8::is_ascii_alphabetic)
}

/// Returns whether a line has `{{…}}`, `{%…%}` or `<%…%>`, or a value such as `{0}`.
fn has_placeholder(line: &[u8]) -> bool {
    let has_delimiter = |delimiter: &[u8; 2]| line.windows(2).any(|pair| pair == delimiter);
    if !line.contains(&b'{') && !line.contains(&b'<') {
        return false;
    }
    matches!(line.trim_ascii_end(), [.., b'=', b'{', b'0'..=b'9', b'}'])
        || [[b"{{", b"}}"], [b"{%", b"%}"], [b"<%", b"%>"]]
            .into_iter()
            .any(|delimiters| delimiters.into_iter().all(has_delimiter))
}

/// Returns whether a line has `@NAME@`, `%NAME%` or `__NAME__`, which `sed` or a build tool replaces.
/// A secret may look like that by chance.
fn has_marked_name(line: &[u8]) -> bool {
    let Some((key, value)) = str::from_utf8(line)
        .ok()
        .and_then(|line| line.split_once('='))
    else {
        return false;
    };
    let is_name = |text: &str| {
        let is_name_byte =
            |byte: u8| byte.is_ascii_uppercase() || byte.is_ascii_digit() || byte == b'_';
        text.len() > 1
            && text.starts_with(|first: char| first.is_ascii_uppercase())
            && text.bytes().all(is_name_byte)
    };
    // The parts of a percent-encoded text, as in `%C3%A4`, are no names.
    let is_encoded = |mark, text: &str| {
        mark == "%" && u8::from_str_radix(text.get(..2).unwrap_or(text), 16).is_ok()
    };
    let has_name = |mark| {
        let mut between = value.split(mark).skip(1).peekable();
        core::iter::from_fn(|| between.next().filter(|_| between.peek().is_some()))
            .any(|text| is_name(text) && !is_encoded(mark, text))
    };
    is_harmless(key.trim()) && ["@", "%", "__"].into_iter().any(has_name)
}

fn has_flags(line: &[u8]) -> bool {
    let after_dashes = line.strip_prefix(b"--").or(line.strip_prefix(b"-"));
    let is_flag =
        after_dashes.is_some_and(|name| name.first().is_some_and(u8::is_ascii_alphabetic));
    let mut words = line.split(|byte| *byte == b' ').map(str::from_utf8);
    let program = words.next().and_then(Result::ok).map(program_name);
    is_flag
        || match (program, words.next().and_then(Result::ok)) {
            (Some("krabka-format"), Some(_)) | (Some("kafka-storage"), Some("format")) => true,
            (Some("format"), Some(flag)) => flag.starts_with('-'),
            _ => false,
        }
}

/// Returns whether a script does nothing but run formats, without variables and operators. It can then be checked
/// as a flag file.
fn has_only_format_commands(lines: &[&[u8]]) -> bool {
    let mut commands = lines.split_inclusive(|line| !line.trim_ascii_end().ends_with(b"\\"));
    let has_variable = |line: &&[u8]| {
        line.windows(2)
            .any(|pair| matches!(pair, [b' ' | b'"' | b'=', b'$']))
    };
    let is_operator = |word: &[u8]| {
        matches!(
            word,
            [b'|' | b'&' | b'>' | b'<' | b'`', ..] | [b'0'..=b'9', b'>', ..] | [.., b';' | b'`']
        )
    };
    let has_operator = |line: &&[u8]| line.split(u8::is_ascii_whitespace).any(is_operator);
    !lines.iter().any(has_variable)
        && !lines.iter().any(has_operator)
        && commands.all(|command| {
            command
                .first()
                .is_some_and(|line| has_flags(line.trim_ascii()))
        })
}

/// Returns whether a line looks like a Kafka property: almost all keys are dotted and lower case.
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
                Some(FileKind::Unsupported(Unsupported::OtherYaml)),
            ),
            (
                "values.yaml",
                "services:",
                Some(FileKind::Unsupported(Unsupported::OtherYaml)),
            ),
            (
                "-",
                "node.id={{ id }}",
                Some(FileKind::Unsupported(Unsupported::Template)),
            ),
            (
                "-",
                "#!/bin/sh\nnode.id=1",
                Some(FileKind::Unsupported(Unsupported::Script)),
            ),
            ("-", "#!/bin/sh\nkrabka-format -g", Some(FileKind::Flags)),
            ("-", "! a\r\nnode.id : 1\r\n", Some(FileKind::Properties)),
            ("-", "\u{feff}listeners=A://:1", Some(FileKind::Properties)),
            (
                "-",
                "node.id={0}",
                Some(FileKind::Unsupported(Unsupported::Template)),
            ),
            ("-", "node-id 1 --log-dir d", None),
            ("-", "", None),
        ] {
            assert_eq!(
                FileKind::detect(path, text.as_bytes(), &|_| false),
                kind,
                "{text}"
            );
        }
    }
}
