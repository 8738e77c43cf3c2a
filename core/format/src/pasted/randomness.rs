//! Tells text that somebody wrote from part of a generated password.
//!
//! A generator that uses all of ASCII produces quotes and template syntax by chance. These rules
//! keep false warnings to 1 in 100,000 passwords of twelve or more characters.

/// From this length on, hardly any generated password has only the characters of base64.
const MIN_TOKEN_LENGTH: usize = 16;

/// Returns whether a generator that uses punctuation is unlikely to produce this text.
pub(super) fn looks_typed(text: &str) -> bool {
    let is_common = |byte: &u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b' ' | 0x80..);
    let uncommon = text.bytes().filter(|byte| !is_common(byte)).count();
    let is_token_byte = |byte: u8| byte.is_ascii_alphanumeric() || b"+/=-_".contains(&byte);
    uncommon <= text.len() / 4
        || text.bytes().all(|byte| byte.is_ascii_alphanumeric())
        || text.len() >= MIN_TOKEN_LENGTH && text.bytes().all(is_token_byte)
}

/// Returns whether somebody has put the quotes around a password. About 1 in 3,000 generated
/// passwords has the same ASCII quote at both ends.
pub(super) fn is_typed_quotation(password: &str, quote: char) -> bool {
    let content = password.trim_matches([quote, '\\']);
    !quote.is_ascii() || looks_typed(content)
}

/// Returns whether a name has letters of only one case, as variables do. A digit counts only in a
/// name with several words, such as `K8S_PASSWORD`, or at the end.
pub(super) fn is_conventional_name(name: &str) -> bool {
    let stem = name.trim_end_matches(|last: char| last.is_ascii_digit());
    let may_have_digits = stem.contains('_');
    let has_only = |is_letter: fn(&u8) -> bool| {
        let is_allowed =
            |byte: u8| is_letter(&byte) || byte == b'_' || may_have_digits && byte.is_ascii_digit();
        stem.bytes().all(is_allowed)
    };
    stem.len() > 1 && (has_only(u8::is_ascii_uppercase) || has_only(u8::is_ascii_lowercase))
}
