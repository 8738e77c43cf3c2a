//! Finds secrets inside the value of a harmless key.
//!
//! After a stray backslash or a missing YAML list dash, a value includes the next line, as in
//! `log.dirs=/data ssl.key.password=x`. The end of a secret cannot be recognised, so each search
//! returns the whole suffix from where the secret begins. Each search takes linear time.

use alloc::borrow::Cow;
use core::iter;

use krabka_format_formatter::internal::mask::HIDDEN;

use super::known::{ValueSyntax, is_harmless, is_name_of_secret, is_setting_name_char};

/// The length of a full line of PEM.
const PEM_LINE_LENGTH: usize = 64;

const PROTOCOLS: [&str; 4] = ["PLAINTEXT", "SASL_PLAINTEXT", "SASL_SSL", "SSL"];

/// A possible key name in a text, and everything after it.
#[derive(Clone, Copy)]
struct NameMatch<'a> {
    name: &'a str,
    rest: &'a str,
}

/// Returns a value with its [`hidden_suffix`] replaced by [`HIDDEN`].
pub fn mask_value(text: &str, form: ValueSyntax) -> Cow<'_, str> {
    match hidden_suffix(text, form).and_then(|hidden| text.strip_suffix(hidden)) {
        Some(visible) => [visible, HIDDEN].concat().into(),
        None => text.into(),
    }
}

/// Returns the suffix that must not be printed. It begins at the first comment, credentials in an
/// address, or [`secret_suffix`].
pub fn hidden_suffix(text: &str, form: ValueSyntax) -> Option<&str> {
    let parts = [
        find_comment(text, form),
        find_userinfo(text),
        secret_suffix(text, form),
    ];
    parts.into_iter().flatten().max_by_key(|part| part.len())
}

/// Finds a trailing comment. A `.properties` file has no such syntax, so it is part of the value.
fn find_comment(text: &str, form: ValueSyntax) -> Option<&str> {
    let mut rest = text.as_bytes();
    loop {
        rest = match rest {
            [b' ' | b'\t', b'#', comment @ ..] => {
                break text.get(text.len().checked_sub(comment.len())?..);
            }
            // These characters are valid in a path or a principal.
            [b'#', comment @ ..]
            | [b' ', b'!' | b';', comment @ ..]
            | [b' ', b'/', b'/', comment @ ..]
                if form == ValueSyntax::Plain =>
            {
                break text.get(text.len().checked_sub(comment.len())?..);
            }
            [_, later @ ..] => later,
            [] => break None,
        };
    }
}

/// Returns the suffix that begins at the first possible secret: the value of a key that is not
/// harmless, PEM data, or the password in a URL.
pub fn secret_suffix(text: &str, form: ValueSyntax) -> Option<&str> {
    // Most values are one short word or number.
    let is_word_byte =
        |next: u8| next.is_ascii_alphanumeric() || matches!(next, b'.' | b'_' | b',' | b'/');
    if text.len() < PEM_LINE_LENGTH && text.bytes().all(is_word_byte) {
        return None;
    }
    let assigned = names(text).find_map(|found| {
        let value = assigned_value(found, form)?;
        (!value.is_empty() && !is_harmless(found.name)).then_some(value)
    });
    let in_pem = text
        .contains("-----")
        .then(|| text.split_once("-----BEGIN"));
    let in_pem = in_pem.flatten().map(|(_, key)| key);
    let parts = [
        assigned,
        in_pem,
        find_pem_line(text),
        find_url_password(text),
    ];
    parts.into_iter().flatten().max_by_key(|part| part.len())
}

/// Lists each run of characters that could be a key name.
fn names(mut text: &str) -> impl Iterator<Item = NameMatch<'_>> {
    iter::from_fn(move || {
        let from_name = text.get(text.find(is_setting_name_char)?..)?;
        text = from_name.trim_start_matches(is_setting_name_char);
        let name = from_name.get(..from_name.len().checked_sub(text.len())?)?;
        Some(NameMatch { name, rest: text })
    })
}

/// Returns the text after `NAME=`, `NAME:` or `NAME `, if that looks like an assignment. Returns
/// `None` if it can be part of a valid value, such as `HOST:PORT`.
fn assigned_value(NameMatch { name, rest }: NameMatch<'_>, form: ValueSyntax) -> Option<&str> {
    // JSON and YAML may quote a name.
    let unquoted = rest.strip_prefix(['"', '\'']).unwrap_or(rest);
    let from_separator = unquoted.trim_start();
    let is_plain = form == ValueSyntax::Plain;
    if let Some(value) = from_separator.strip_prefix('=') {
        // JAAS option names have no dots, so `looks_like_a_key` misses them.
        let is_jaas_option = value.starts_with(['"', '\'']) || name.ends_with("password");
        return (is_plain || is_jaas_option || looks_like_a_key(name)).then_some(value);
    }
    // A path may contain `a.b c` or `a.b:c`, so in a free-form value only a secret's name counts.
    let is_key = || looks_like_a_key(name) && (is_plain || is_name_of_secret(name));
    let Some(after_colon) = from_separator.strip_prefix(':') else {
        let has_space = from_separator.len() < unquoted.len();
        return (has_space && !from_separator.starts_with([',', '#']) && is_key())
            .then_some(from_separator);
    };
    let value = after_colon.trim_start();
    if follows_listener_name(value) || (is_dotted(name) && starts_with_port(value)) {
        return None;
    }
    // `NAME: value` as in YAML, or `"NAME":value` as in JSON.
    if value.len() < after_colon.len() || unquoted.len() < rest.len() {
        return (is_plain || looks_like_a_key(name)).then_some(value);
    }
    (is_dotted(name) && is_key()).then_some(value)
}

/// Returns whether a name ends like `a.b` or `A_B`. Only the end is reliable, because a line
/// continuation joins the previous value to the front.
fn looks_like_a_key(name: &str) -> bool {
    let is_variable = name.rsplit_once('_').is_some_and(|(front, last)| {
        front.contains(|letter: char| letter.is_ascii_uppercase())
            && !last.contains(|letter: char| letter.is_ascii_lowercase())
    });
    is_variable || is_dotted(name)
}

fn is_dotted(name: &str) -> bool {
    let last = name.rsplit_once('.').map(|(_, last)| last);
    last.is_some_and(|last| last.contains(|letter: char| letter.is_ascii_alphabetic()))
}

/// Returns whether the text after a colon fits `LISTENER://HOST` or `LISTENER:PROTOCOL`.
fn follows_listener_name(text: &str) -> bool {
    let word = text.split(|next| !is_setting_name_char(next)).next();
    let is_word = |protocol: &&str| word.is_some_and(|word| word.eq_ignore_ascii_case(protocol));
    text.starts_with("//") || PROTOCOLS.iter().any(is_word)
}

/// Returns whether a text begins with a port number or a variable reference.
fn starts_with_port(text: &str) -> bool {
    let rest = text.trim_start_matches(|next: char| next.is_ascii_digit() || next == '-');
    let has_number = rest.len() < text.len();
    let has_ended = rest.is_empty() || rest.starts_with([',', ':', '/', ' ', '"', '\'', ']']);
    (has_number && has_ended) || text.starts_with("${") || text.starts_with("$(")
}

/// Finds PEM data without a `-----BEGIN` header. A long path has the same alphabet, but fewer
/// capitals and digits, and more slashes.
fn find_pem_line(text: &str) -> Option<&str> {
    let is_base64_char = |next: char| next.is_ascii_alphanumeric() || matches!(next, '+' | '/');
    let mut from_run = text;
    loop {
        from_run = from_run.get(from_run.find(is_base64_char)?..)?;
        let rest = from_run.trim_start_matches(is_base64_char);
        let run = from_run.get(..from_run.len().checked_sub(rest.len())?)?;
        let count = |is_counted: fn(&u8) -> bool| run.bytes().filter(is_counted).count();
        if run.len() >= PEM_LINE_LENGTH
            && count(u8::is_ascii_uppercase) >= run.len() / 6
            && count(u8::is_ascii_digit) >= 2
            && count(|byte| *byte == b'/') <= run.len() / 12
        {
            return Some(from_run);
        }
        from_run = rest;
    }
}

/// Finds the password in `SCHEME://USER:PASSWORD@HOST`.
fn find_url_password(text: &str) -> Option<&str> {
    if !text.contains('@') {
        return None;
    }
    text.match_indices("://").find_map(|(position, separator)| {
        let address = text.get(position..)?.strip_prefix(separator)?;
        // Stop at a comma: in a voter list, the next `@` belongs to the next voter.
        let authority = address.split(['/', ',', ' ']).next()?;
        let (user, _) = authority.split_once('@')?.0.split_once(':')?;
        address.strip_prefix(user)?.strip_prefix(':')
    })
}

/// Finds the credentials in `https://TOKEN@HOST` and in `USER:PASSWORD@HOST:PORT`.
fn find_userinfo(text: &str) -> Option<&str> {
    if !text.contains('@') {
        return None;
    }
    let mut from_item = text;
    // Split at commas: in a voter list, the next `@` belongs to the next voter.
    for item in text.split_inclusive([',', ' ']) {
        if let Some(start) = credentials_start(item) {
            return from_item.get(start..);
        }
        from_item = from_item.get(item.len()..)?;
    }
    None
}

/// Returns the position of the secret in one address.
fn credentials_start(item: &str) -> Option<usize> {
    let (before_host, _) = item.split_once('@')?;
    let (name, secret) = before_host.split_once(':')?;
    let (_, host) = item.rsplit_once('@')?;
    let is_url = name.ends_with("http") || name.ends_with("https");
    // Only HTTP URLs use a token as the user name. `find_url_password` covers other schemes.
    if !is_url && secret.starts_with("//") {
        return None;
    }
    // Rule out other uses of `@`: image digests and Kerberos principals have no port, and a voter
    // has its node id before the `@`.
    let has_port = host
        .rsplit_once(':')
        .is_some_and(|(name, port)| name != "sha256" && starts_with_port(port));
    let secret = secret.trim_start_matches('/');
    let is_node_id = secret.parse::<u16>().is_ok() || name.contains("${");
    let is_secret = is_url || has_port && !is_node_id;
    is_secret.then_some(before_host.len().checked_sub(secret.len())?)
}
