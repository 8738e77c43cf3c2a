//! Which kind of file a user has given.

use krabka_format_core::config::is_compose_file;
use krabka_format_core::text_file::TextFile;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FileKind {
    /// The arguments of `krabka-format`, for one node in each line.
    Flags,
    Properties,
    Compose,
}

impl FileKind {
    /// Returns `None` if nothing shows the kind.
    pub(crate) fn of(path: &str, bytes: &[u8]) -> Option<Self> {
        let file = TextFile::decode(bytes).ok();
        let lines = file.iter().flat_map(TextFile::lines);
        let lines = lines.map(|(_, line)| line.trim_ascii());
        let mut lines = lines
            .filter(|line| !line.is_empty() && !line.starts_with(b"#"))
            .peekable();
        // Only the first line counts, since a compose file may have flags in a command.
        if lines.peek().is_some_and(|first| has_flags(first)) {
            Some(Self::Flags)
        } else if is_compose_file(path, bytes) {
            Some(Self::Compose)
        } else if lines.any(sets_a_key) {
            Some(Self::Properties)
        } else {
            None
        }
    }
}

fn has_flags(line: &[u8]) -> bool {
    let after_dashes = line.strip_prefix(b"--").or(line.strip_prefix(b"-"));
    let is_flag =
        after_dashes.is_some_and(|name| name.first().is_some_and(u8::is_ascii_alphabetic));
    is_flag || line.starts_with(b"krabka-format ") || line.starts_with(b"format -")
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
            ("a.yml", "x-a.b: 1", Some(FileKind::Compose)),
            ("-", "! a\r\nnode.id : 1\r\n", Some(FileKind::Properties)),
            ("-", "\u{feff}listeners=A://:1", Some(FileKind::Properties)),
            ("-", "node-id 1 --log-dir d", None),
            ("-", "", None),
        ] {
            assert_eq!(FileKind::of(path, text.as_bytes()), kind, "{text}");
        }
    }
}
