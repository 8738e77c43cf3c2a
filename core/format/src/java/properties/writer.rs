//! Writes a properties file as `java.util.Properties.store(Writer, "")` does.

use alloc::format;
use alloc::string::String;

/// Writes a properties file as Java does with an empty comment. The file has a line with
/// only `#`, a line with the date, then a line `key=value` for each pair, in the given
/// order. Lines end in `\n`.
///
/// Java has two variants of `store`. This is the variant for a `Writer`, which Kafka uses.
/// It does not escape characters beyond ASCII, although the reader treats each byte as a
/// character.
pub fn store(pairs: &[(&str, &str)], date: &str) -> String {
    let mut file = String::from("#\n#");
    file.push_str(date);
    file.push('\n');
    for (key, value) in pairs {
        push_escaped(&mut file, key, KeyOrValue::Key);
        file.push('=');
        push_escaped(&mut file, value, KeyOrValue::Value);
        file.push('\n');
    }
    file
}

/// Writes `key=value` lines that `Properties.load(InputStream)` reads back unchanged.
///
/// Characters other than printable ASCII are escaped. For readability, `=`, `:`, `#` and `!` are
/// not escaped in values, where they have no special meaning.
pub fn store_ascii<'a>(pairs: impl Iterator<Item = (&'a str, &'a str)>) -> String {
    let mut file = String::new();
    for (key, value) in pairs {
        push_ascii(&mut file, key, KeyOrValue::Key);
        file.push('=');
        push_ascii(&mut file, value, KeyOrValue::Value);
        file.push('\n');
    }
    file
}

fn push_ascii(file: &mut String, text: &str, part: KeyOrValue) {
    for (position, character) in text.chars().enumerate() {
        match character {
            '=' | ':' | '#' | '!' if part == KeyOrValue::Value => file.push(character),
            ' ' if part == KeyOrValue::Value && position > 0 => file.push(character),
            '\t' | '\n' | '\r' | ' '..='~' => {
                push_escaped(file, character.encode_utf8(&mut [0; 4]), part);
            }
            _ => {
                for unit in character.encode_utf16(&mut [0; 2]) {
                    file.extend(["\\u", &format!("{unit:04X}")]);
                }
            }
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum KeyOrValue {
    Key,
    Value,
}

/// Escapes tabs, line ends, form feeds, `\`, `=`, `:`, `#` and `!`, as Java does. A space is
/// escaped in a key, and at the start of a value.
fn push_escaped(file: &mut String, text: &str, part: KeyOrValue) {
    for (position, character) in text.chars().enumerate() {
        let written = match character {
            '\t' => 't',
            '\n' => 'n',
            '\r' => 'r',
            '\u{c}' => 'f',
            '\\' | '=' | ':' | '#' | '!' => character,
            ' ' if position == 0 || part == KeyOrValue::Key => ' ',
            plain => {
                file.push(plain);
                continue;
            }
        };
        file.push('\\');
        file.push(written);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Java 17 writes the same line for each pair.
    #[test]
    fn escapes_are_those_of_java() {
        for (key, value, line) in [
            (
                "cluster.id",
                "AQIDBAUGBwgJCgsMDQ4PEA",
                "cluster.id=AQIDBAUGBwgJCgsMDQ4PEA",
            ),
            ("cluster.id", "", "cluster.id="),
            ("", "", "="),
            (
                "cluster.id",
                "a=b:c #!\\ x\ty",
                "cluster.id=a\\=b\\:c \\#\\!\\\\ x\\ty",
            ),
            ("cluster.id", " lead", "cluster.id=\\ lead"),
            ("cluster.id", "  two ", "cluster.id=\\  two "),
            (" a b ", "\r\n\u{c}", "\\ a\\ b\\ =\\r\\n\\f"),
            (
                "a=b:c#!\\",
                "\0\u{1b}\u{7f}",
                "a\\=b\\:c\\#\\!\\\\=\0\u{1b}\u{7f}",
            ),
            (
                "caf\u{e9}",
                "\u{65e5}\u{1f600}",
                "caf\u{e9}=\u{65e5}\u{1f600}",
            ),
        ] {
            let date = "Mon Nov 30 06:10:30 UTC 2026";
            let expected = format!("#\n#{date}\n{line}\n");
            assert_eq!(store(&[(key, value)], date), expected, "{key:?} {value:?}");
        }
    }

    #[test]
    fn pairs_keep_their_order() {
        assert_eq!(
            store(&[("b", "2"), ("a", "1")], "never"),
            "#\n#never\nb=2\na=1\n"
        );
    }
}
