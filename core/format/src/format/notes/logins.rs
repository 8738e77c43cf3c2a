//! Warns about users and principals that no login can produce.

use alloc::vec::Vec;

use crate::diagnostics::{Diagnostic, declare_rules};
use crate::format::request::CheckedRequest;
use crate::ids::Uuid;
use crate::layout::Layout;
use crate::pasted::{self, Field};
use crate::records::ScramMechanism;
use crate::shown::Refused;

/// The attribute types that Java spells by name in the form of RFC 2253 (`X500Principal.getName`).
const NAMED_ATTRIBUTES: [&str; 9] = ["CN", "C", "L", "ST", "O", "OU", "STREET", "DC", "UID"];

/// Other names that tools print for the attributes of a certificate. Java spells them otherwise,
/// most as a number.
const OTHER_ATTRIBUTES: [&str; 9] = [
    "S",
    "E",
    "EMAIL",
    "EMAILADDRESS",
    "SERIALNUMBER",
    "T",
    "SURNAME",
    "GIVENNAME",
    "DNQUALIFIER",
];

declare_rules! {
    /// The name of a SCRAM user for Apache Kafka is not ASCII.
    fn name_not_ascii(user: Refused<'_>) {
        code: CredentialUnusable,
        format: Refuse,
        message: "user '{user}' cannot log in: Kafka's SASL server accepts only ASCII names. \
                  Choose another name.",
        meaning: "No client can log in with a credential: Kafka rejects the user's name, or the \
                  salted password is not for this mechanism.",
        advice: "Use an ASCII name. Give the password, or a salted password of the hash's length.",
    }

    /// A salted password does not have the length of its mechanism's hash.
    fn salted_password_length(user: Refused<'_>, mechanism: &str, length: usize, expected: usize) {
        code: CredentialUnusable,
        format: Refuse,
        message: "user '{user}' cannot log in: a salted password for {mechanism} has {expected} \
                  bytes, but this one has {length}. Check the mechanism, or give the password \
                  itself.",
    }

    /// The principal of an ACL is an X.500 name in another spelling than Kafka's.
    fn principal_spelling(principal: Refused<'_>, number: usize) {
        code: PrincipalSpelling,
        format: Note,
        message: "the principal '{principal}' of --add-acl number {number} matches no certificate, \
                  unless ssl.principal.mapping.rules produces that spelling. Kafka spells a \
                  subject as in RFC 2253, such as CN=orders.",
        meaning: "The principal of an ACL is an X.500 name that Kafka spells differently.",
        advice: "Write the attribute types in capitals, with no space around `,` and `=`, unless \
                 `ssl.principal.mapping.rules` produces this spelling.",
    }
}

/// Warns about each credential with which no client can log in.
pub(super) fn check_credentials(request: &CheckedRequest) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    for credential in &request.seed.credentials {
        let (user, mechanism) = credential.whose();
        // See `SASLNAME` in `ScramMessages`. krabka has no such limit. Pasted text has its own warning.
        let is_rejected = request.layout == Layout::Kafka && !user.is_ascii();
        if is_rejected && pasted::find(user, Field::Name).is_none() {
            warnings.push(name_not_ascii(Refused(user)));
        }
        let expected = match mechanism {
            ScramMechanism::Sha256 => 32,
            ScramMechanism::Sha512 => 64,
        };
        let length = credential.salted_password_length();
        if let Some(length) = length.filter(|length| *length != expected) {
            let user = Refused(user);
            warnings.push(salted_password_length(
                user,
                mechanism.name(),
                length,
                expected,
            ));
        }
    }
    warnings
}

/// Notes each principal that looks like the subject of a certificate, but not as Kafka spells it.
pub(super) fn check_principals(request: &CheckedRequest) -> Vec<Diagnostic> {
    let mut notes = Vec::new();
    for (number, specification) in (1..).zip(&request.seed.acls) {
        let principal = specification.with_id(Uuid::ZERO).principal;
        if principal.strip_prefix("User:").is_some_and(is_respelled) {
            notes.push(principal_spelling(Refused(&principal), number));
        }
    }
    notes
}

/// Returns whether `name` is an X.500 name that Java spells differently.
fn is_respelled(name: &str) -> bool {
    let mut is_escaped = false;
    let mut is_quoted = false;
    let mut has_semicolon = false;
    let is_separator = |character: char| {
        let is_literal = is_escaped || is_quoted;
        is_quoted ^= character == '"' && !is_escaped;
        is_escaped = character == '\\' && !is_escaped;
        has_semicolon |= character == ';' && !is_literal;
        !is_literal && matches!(character, ',' | '+' | ';')
    };
    let attributes: Option<Vec<bool>> = name
        .split(is_separator)
        .map(is_attribute_respelled)
        .collect();
    attributes.is_some_and(|respelled| has_semicolon || respelled.contains(&true))
}

/// Returns `None` if the text is not `TYPE=VALUE` with a known type.
fn is_attribute_respelled(attribute: &str) -> Option<bool> {
    let (kind, value) = attribute.split_once('=')?;
    let mut known = NAMED_ATTRIBUTES.iter().chain(&OTHER_ATTRIBUTES);
    let is_number = kind.contains('.') && kind.split('.').all(|arc| arc.parse::<u32>().is_ok());
    if !is_number && !known.any(|known| known.eq_ignore_ascii_case(kind.trim())) {
        return None;
    }
    let has_outer_space = value.starts_with(' ') || value.ends_with(' ') && !value.ends_with("\\ ");
    let has_plain_type = is_number || NAMED_ATTRIBUTES.contains(&kind);
    Some(!has_plain_type || has_outer_space || value.starts_with('"'))
}
