//! Where the first secret in a text begins. Each search reads the text once.

use core::iter;

use super::names::{Secrecy, is_between_words, is_of_name};

pub(super) const PEM_BEGIN: &str = "-----BEGIN";

/// The length of a full line of PEM.
const PEM_LINE: usize = 64;

/// The beginnings of the security protocols, which follow a listener's name and a colon.
const PROTOCOLS: [&str; 3] = ["PLAINTEXT", "SASL_", "SSL"];

/// A name in a text, and all that follows it.
#[derive(Clone, Copy)]
struct Named<'a> {
    name: &'a str,
    rest: &'a str,
}

/// Searches a value that rules will judge. A sound value must stay whole, so a name counts only with
/// the sign of an assignment.
pub(super) fn in_value(value: &str) -> Option<usize> {
    // Most values are one short word or number.
    if value.len() < PEM_LINE && value.chars().all(is_of_plain_word) {
        return None;
    }
    let assigned = names(value).find_map(assigned_secret);
    earliest(
        value,
        &[assigned, in_pem(value), in_base64(value), in_url(value)],
    )
}

const fn is_of_plain_word(character: char) -> bool {
    character.is_ascii_alphanumeric() || matches!(character, '.' | '_' | ',' | '/')
}

/// Searches a line that is only shown. Here, it does no harm to hide too much.
pub(super) fn in_line(line: &str) -> Option<usize> {
    let mut all = names(line).filter(|named| named.name != "-" && named.name != "export");
    let of_key = all.next().and_then(value_of_key);
    let mentioned = names(line).find_map(behind_mention);
    let loose = earliest(
        line,
        &[
            of_key,
            mentioned,
            glued_to_key(line),
            behind_anchor(line),
            in_manifest(line),
        ],
    );
    loose.into_iter().chain(in_value(line)).min()
}

/// Returns the position of the longest of some ends of a text.
fn earliest(text: &str, ends: &[Option<&str>]) -> Option<usize> {
    let longest = ends.iter().flatten().map(|end| end.len()).max()?;
    text.len().checked_sub(longest)
}

fn names(mut text: &str) -> impl Iterator<Item = Named<'_>> {
    iter::from_fn(move || {
        let from_name = text.get(text.find(is_of_name)?..)?;
        text = from_name.trim_start_matches(is_of_name);
        let name = from_name.strip_suffix(text)?;
        Some(Named { name, rest: text })
    })
}

/// Returns the text behind `NAME=`, `NAME: ` or `NAME `, if the name is that of a secret.
fn assigned_secret(Named { name, rest }: Named<'_>) -> Option<&str> {
    // JSON and YAML may quote a name.
    let rest = rest.strip_prefix(['"', '\'']).unwrap_or(rest);
    let sign = rest.trim_start();
    let has_blank = sign.len() < rest.len();
    if !has_blank && !sign.starts_with(['=', ':']) {
        return None;
    }
    let secrecy = Secrecy::of(name);
    // A word such as `key` alone is too common.
    let is_common = !name.contains(is_between_words) && !matches!(name, "salt" | "secret");
    if secrecy == Secrecy::None || (is_common && secrecy != Secrecy::Certain) {
        return None;
    }
    if let Some(value) = sign.strip_prefix('=') {
        return Some(value);
    }
    let Some(value) = sign.strip_prefix(':') else {
        // In a file of properties and on a command line, a blank is enough.
        return (secrecy == Secrecy::Certain && !sign.is_empty()).then_some(sign);
    };
    let is_protocol = |start: &&str| value.trim_start().starts_with(start);
    if value.starts_with("//") || PROTOCOLS.iter().any(is_protocol) {
        return None;
    }
    // Without a blank, a port may follow a host. Only a key of Kafka is taken for a key then.
    let is_key = secrecy == Secrecy::Certain && name.contains('.');
    (is_key || value.starts_with(char::is_whitespace)).then(|| value.trim_start())
}

fn in_pem(text: &str) -> Option<&str> {
    Some(text.split_once(PEM_BEGIN)?.1)
}

/// Finds a line of PEM that has lost its `-----BEGIN`. A long path has the same characters, but fewer
/// capitals and digits, and more slashes.
fn in_base64(text: &str) -> Option<&str> {
    let mut from_run = text;
    loop {
        from_run = from_run.get(from_run.find(is_of_base64)?..)?;
        let rest = from_run.trim_start_matches(is_of_base64);
        let run = from_run.strip_suffix(rest)?;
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

pub(super) const fn is_of_base64(character: char) -> bool {
    character.is_ascii_alphanumeric() || matches!(character, '+' | '/')
}

/// Finds the password in `SCHEME://USER:PASSWORD@HOST`.
fn in_url(text: &str) -> Option<&str> {
    text.match_indices("://").find_map(|(position, sign)| {
        let address = text.get(position..)?.strip_prefix(sign)?;
        // A comma ends a voter, and the next one has an `@` too.
        let authority = address.split(['/', ',', ' ']).next()?;
        let (user, _) = authority.split_once('@')?.0.split_once(':')?;
        address.strip_prefix(user)?.strip_prefix(':')
    })
}

/// The first name of a line is a key, whatever follows it. Only a listener has `://` behind it.
fn value_of_key(Named { name, rest }: Named<'_>) -> Option<&str> {
    if Secrecy::of(name) == Secrecy::None || rest.starts_with("://") {
        return None;
    }
    Some(behind_sign(rest))
}

/// Finds what follows the word "password" in a comment, or in the `name:` of a variable whose
/// `value:` comes in the next line.
fn behind_mention(Named { name, rest }: Named<'_>) -> Option<&str> {
    if Secrecy::of(name) == Secrecy::Certain || name == "--add-scram" {
        return Some(behind_sign(rest));
    }
    None
}

/// A manifest may have a variable with its name in one line, in either order, or even a Secret.
fn in_manifest(line: &str) -> Option<&str> {
    let is_telling = |named: Named<'_>| Secrecy::of(named.name) > Secrecy::None;
    let is_of_values = |named: &Named<'_>| matches!(named.name, "value" | "data" | "stringData");
    let first = names(line)
        .find(|named| is_of_values(named) && named.rest.trim_start_matches('"').starts_with(':'))?;
    let rest = behind_sign(first.rest.trim_start_matches('"'));
    // A value that has been joined to the line before it may have its name in the next one.
    let mut others = names(line).map(|named| named.name);
    let is_apart = first.name == "value"
        && !line.trim_start().starts_with("value")
        && others.all(|name| name != "name");
    ((is_apart || names(line).any(is_telling)) && !rest.is_empty()).then_some(rest)
}

/// Finds the value in a key whose `=` is missing, such as `ssl.key.passwordVALUE`.
fn glued_to_key(line: &str) -> Option<&str> {
    let lower = line.to_ascii_lowercase();
    lower
        .match_indices("password")
        .find_map(|(position, word)| {
            let rest = line.get(position.saturating_add(word.len())..)?;
            let more = rest.strip_prefix(['s', 'S']).unwrap_or(rest);
            let is_glued = more.starts_with(|next: char| next.is_ascii_alphanumeric());
            is_glued.then_some(rest)
        })
}

/// A password may be an alias of any text with an anchor.
fn behind_anchor(line: &str) -> Option<&str> {
    let (_, value) = line.split_once(": &")?.1.split_once(' ')?;
    let value = value.trim_start();
    (!value.is_empty() && !value.starts_with('#')).then_some(value)
}

fn behind_sign(rest: &str) -> &str {
    let rest = rest.trim_start();
    rest.strip_prefix(['=', ':']).unwrap_or(rest).trim_start()
}
