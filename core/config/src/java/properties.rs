//! Recognises the lines of a properties file that need no parsing.

/// Returns true only if the line `key=value` loads as exactly this pair. The test is conservative,
/// but nearly all real pairs pass it.
pub(crate) fn loads_unchanged(key: &str, value: &str) -> bool {
    let is_plain_key_byte =
        |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'_' | b'-');
    let is_plain_value_byte = |byte: u8| byte.is_ascii_graphic() && byte != b'\\';
    key.bytes().all(is_plain_key_byte) && value.bytes().all(is_plain_value_byte)
}

#[cfg(test)]
mod tests {
    use alloc::string::String;

    use krabka_format_formatter::internal::java::properties::load_with_lines;

    use super::*;

    #[test]
    fn loads_unchanged_agrees_with_the_parser() {
        let characters = (0..=u8::MAX).map(char::from);
        let texts = characters
            .flat_map(|character| [[character, 'a'], ['a', character]].map(String::from_iter));
        let mut unchanged = 0;
        for text in texts.chain([String::new()]) {
            for (key, value) in [(&*text, "v"), ("k", &*text)] {
                if loads_unchanged(key, value) {
                    let pairs = load_with_lines([key, "=", value, "\n"].concat().as_bytes());
                    assert_eq!(pairs.unwrap(), [(1, key.into(), value.into())]);
                    unchanged += 1;
                }
            }
        }
        // 65 key characters and 93 value characters, in two positions, and two empty strings.
        assert_eq!(unchanged, 2 * (65 + 93) + 2);
    }
}
