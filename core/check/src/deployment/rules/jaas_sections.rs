//! Reads the section names of a JAAS file.

use memchr::memmem;

/// Returns whether a file has the section `KafkaServer` or `LISTENER.KafkaServer`. The word does
/// not count in a comment, or inside another section.
pub(super) fn has_server_section(mut rest: &[u8]) -> bool {
    let mut is_in_section = false;
    loop {
        rest = match rest {
            [] => return false,
            [b'/', b'*', tail @ ..] => after(tail, b"*/"),
            [b'/', b'/', tail @ ..] => after(tail, b"\n"),
            [b'"', tail @ ..] if is_in_section => after_string(tail),
            [brace @ (b'{' | b'}'), tail @ ..] => {
                is_in_section = *brace == b'{';
                tail
            }
            _ => {
                let mut words =
                    rest.split(|byte| !byte.is_ascii_alphanumeric() && !b"_-".contains(byte));
                let word = words.next().unwrap_or_default();
                if word == b"KafkaServer" && !is_in_section {
                    return true;
                }
                rest.get(word.len().max(1)..).unwrap_or_default()
            }
        };
    }
}

fn after<'a>(text: &'a [u8], end: &[u8]) -> &'a [u8] {
    let rest = memmem::find(text, end).and_then(|start| text.get(start..)?.strip_prefix(end));
    rest.unwrap_or_default()
}

/// Skips the rest of a quoted value, which a line break also ends (`StreamTokenizer`).
const fn after_string(mut text: &[u8]) -> &[u8] {
    loop {
        text = match text {
            [] => return text,
            [b'"' | b'\n', tail @ ..] => return tail,
            [b'\\', _, tail @ ..] | [_, tail @ ..] => tail,
        };
    }
}

#[cfg(test)]
mod tests {
    use super::has_server_section;

    #[test]
    fn finds_the_name_only_outside_comments_and_sections() {
        for (text, expected) in [
            ("KafkaServer{ A required; };", true),
            (
                r#"Client { A required b="/*\"}"; }; internal.KafkaServer {};"#,
                true,
            ),
            ("// KafkaServer\n/* KafkaServer {}; */ Client {};", false),
            ("Client { A required user=KafkaServer; };", false),
            ("KafkaServers {};", false),
        ] {
            assert_eq!(has_server_section(text.as_bytes()), expected, "{text}");
        }
    }
}
