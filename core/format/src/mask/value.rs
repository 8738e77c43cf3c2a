//! Where the value of a harmless key ends. After a stray backslash or a forgotten dash, it goes on with
//! another key and its value. Each search reads the text once.

use alloc::borrow::Cow;
use core::iter;

use super::HIDDEN;
use super::known::{Form, is_harmless, is_name_of_secret, is_of_name};

/// The length of a full line of PEM.
const PEM_LINE: usize = 64;

const PROTOCOLS: [&str; 4] = ["PLAINTEXT", "SASL_PLAINTEXT", "SASL_SSL", "SSL"];

/// A name in a text, and all that follows it.
#[derive(Clone, Copy)]
struct Named<'a> {
    name: &'a str,
    rest: &'a str,
}

/// Returns a value up to its [`hidden_part`].
pub fn shown(text: &str, form: Form) -> Cow<'_, str> {
    match hidden_part(text, form).and_then(|foreign| text.strip_suffix(foreign)) {
        Some(own) => [own, HIDDEN].concat().into(),
        None => text.into(),
    }
}

/// Returns the end of a text that is never printed: a comment, credentials, or the [`foreign_part`].
pub fn hidden_part(text: &str, form: Form) -> Option<&str> {
    let parts = [
        comment(text, form),
        user_information(text),
        foreign_part(text, form),
    ];
    parts.into_iter().flatten().max_by_key(|part| part.len())
}

/// Finds what was meant as a comment. In a `.properties` file, it is a part of the value.
fn comment(text: &str, form: Form) -> Option<&str> {
    let mut rest = text.as_bytes();
    loop {
        rest = match rest {
            [b' ' | b'\t', b'#', comment @ ..] => {
                break text.get(text.len().checked_sub(comment.len())?..);
            }
            // A path or a principal may have these signs.
            [b'#', comment @ ..]
            | [b' ', b'!' | b';', comment @ ..]
            | [b' ', b'/', b'/', comment @ ..]
                if form == Form::Plain =>
            {
                break text.get(text.len().checked_sub(comment.len())?..);
            }
            [_, later @ ..] => later,
            [] => break None,
        };
    }
}

/// Returns the end of a text that no sound value of this form has.
pub fn foreign_part(text: &str, form: Form) -> Option<&str> {
    // Most values are one short word or number.
    let is_of_word =
        |next: u8| next.is_ascii_alphanumeric() || matches!(next, b'.' | b'_' | b',' | b'/');
    if text.len() < PEM_LINE && text.bytes().all(is_of_word) {
        return None;
    }
    let assigned = names(text).find_map(|named| {
        let value = value_of(named, form)?;
        (!value.is_empty() && !is_harmless(named.name)).then_some(value)
    });
    let in_pem = text
        .contains("-----")
        .then(|| text.split_once("-----BEGIN"));
    let in_pem = in_pem.flatten().map(|(_, key)| key);
    let parts = [assigned, in_pem, line_of_pem(text), password_of_url(text)];
    parts.into_iter().flatten().max_by_key(|part| part.len())
}

fn names(mut text: &str) -> impl Iterator<Item = Named<'_>> {
    iter::from_fn(move || {
        let from_name = text.get(text.find(is_of_name)?..)?;
        text = from_name.trim_start_matches(is_of_name);
        let name = from_name.get(..from_name.len().checked_sub(text.len())?)?;
        Some(Named { name, rest: text })
    })
}

/// Returns the text behind `NAME=`, `NAME:` or `NAME `, unless a sound value may have that.
fn value_of(Named { name, rest }: Named<'_>, form: Form) -> Option<&str> {
    // JSON and YAML may quote a name.
    let unquoted = rest.strip_prefix(['"', '\'']).unwrap_or(rest);
    let sign = unquoted.trim_start();
    let is_plain = form == Form::Plain;
    if let Some(value) = sign.strip_prefix('=') {
        // An option of JAAS has no dot.
        let is_of_jaas = value.starts_with(['"', '\'']) || name.ends_with("password");
        return (is_plain || is_of_jaas || is_like_a_key(name)).then_some(value);
    }
    // Without one of the usual signs, a path may have the same text.
    let is_key = || is_like_a_key(name) && (is_plain || is_name_of_secret(name));
    let Some(behind) = sign.strip_prefix(':') else {
        let has_blank = sign.len() < unquoted.len();
        return (has_blank && !sign.starts_with([',', '#']) && is_key()).then_some(sign);
    };
    let value = behind.trim_start();
    if is_of_listener(value) || (is_dotted(name) && is_port(value)) {
        return None;
    }
    if value.len() < behind.len() || unquoted.len() < rest.len() {
        return (is_plain || is_like_a_key(name)).then_some(value);
    }
    (is_dotted(name) && is_key()).then_some(value)
}

/// Returns whether a name ends like `a.b` or `A_B`. The value before it may be joined to its front.
fn is_like_a_key(name: &str) -> bool {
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

/// Returns whether a text is what follows the name of a listener and a colon.
fn is_of_listener(text: &str) -> bool {
    let word = text.split(|next| !is_of_name(next)).next();
    let is_word = |protocol: &&str| word.is_some_and(|word| word.eq_ignore_ascii_case(protocol));
    text.starts_with("//") || PROTOCOLS.iter().any(is_word)
}

/// Returns whether a text begins with a port, or with the variable for one.
fn is_port(text: &str) -> bool {
    let rest = text.trim_start_matches(|next: char| next.is_ascii_digit() || next == '-');
    let has_number = rest.len() < text.len();
    let has_ended = rest.is_empty() || rest.starts_with([',', ':', '/', ' ', '"', '\'', ']']);
    (has_number && has_ended) || text.starts_with("${") || text.starts_with("$(")
}

/// Finds a line of PEM that has lost its `-----BEGIN`. A long path has the same characters, but fewer
/// capitals and digits, and more slashes.
fn line_of_pem(text: &str) -> Option<&str> {
    let is_of_base64 = |next: char| next.is_ascii_alphanumeric() || matches!(next, '+' | '/');
    let mut from_run = text;
    loop {
        from_run = from_run.get(from_run.find(is_of_base64)?..)?;
        let rest = from_run.trim_start_matches(is_of_base64);
        let run = from_run.get(..from_run.len().checked_sub(rest.len())?)?;
        let count = |is_counted: fn(&u8) -> bool| run.bytes().filter(is_counted).count();
        if run.len() >= PEM_LINE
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
fn password_of_url(text: &str) -> Option<&str> {
    if !text.contains('@') {
        return None;
    }
    text.match_indices("://").find_map(|(position, sign)| {
        let address = text.get(position..)?.strip_prefix(sign)?;
        // A comma ends a voter, and the next one has an `@` too.
        let authority = address.split(['/', ',', ' ']).next()?;
        let (user, _) = authority.split_once('@')?.0.split_once(':')?;
        address.strip_prefix(user)?.strip_prefix(':')
    })
}

/// Finds the credentials in `https://TOKEN@HOST` and in `USER:PASSWORD@HOST:PORT`.
fn user_information(text: &str) -> Option<&str> {
    if !text.contains('@') {
        return None;
    }
    let mut from_item = text;
    // A comma ends a voter, and the next one has an `@` too.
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
    // Only a web address has a token in the place of its user. `password_of_url` has the others.
    if !is_url && secret.starts_with("//") {
        return None;
    }
    // An image's digest and a Kerberos principal have no port, and a voter has only its id there.
    let has_port = host
        .rsplit_once(':')
        .is_some_and(|(name, port)| name != "sha256" && is_port(port));
    let secret = secret.trim_start_matches('/');
    let is_node_id = secret.parse::<u16>().is_ok() || name.contains("${");
    let is_secret = is_url || has_port && !is_node_id;
    is_secret.then_some(before_host.len().checked_sub(secret.len())?)
}
