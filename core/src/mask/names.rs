//! The names of keys, variables, flags and JAAS options whose values are secrets.

/// The ends of the names of passwords, with the usual slips of the keyboard.
const PASSWORDS: [&str; 10] = [
    "password",
    "passwords",
    "passwd",
    "passphrase",
    "pasword",
    "passord",
    "passwrd",
    "passwor",
    "passowrd",
    "passwrod",
];

/// The last two words of Kafka's other keys for secrets.
const OF_KAFKA: [[&str; 2]; 6] = [
    ["jaas", "config"],
    ["keystore", "key"],
    ["secret", "key"],
    ["master", "key"],
    ["client", "secret"],
    ["encoder", "secret"],
];

/// Last words that a host or a listener may have too.
const LAST_WORDS: [&str; 15] = [
    "apikey",
    "certificates",
    "chain",
    "credential",
    "credentials",
    "info",
    "jaas",
    "key",
    "license",
    "pass",
    "pw",
    "pwd",
    "salt",
    "secret",
    "token",
];

/// The last words of names that only say where a secret is, or how it is encoded.
const ABOUT_SECRETS: [&str; 6] = [
    "algorithm",
    "file",
    "iterations",
    "length",
    "location",
    "path",
];

/// How sure it is that the value of a name is a secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Secrecy {
    None,
    /// A word in the middle says so, as in `PASSWORD_OF_ADMIN`.
    Possible,
    /// The last word says so, as in `API_TOKEN`.
    Likely,
    /// No host and no listener has such a name.
    Certain,
}

impl Secrecy {
    pub(super) fn of(name: &str) -> Self {
        let name = name.to_ascii_lowercase();
        let mut words = name.rsplit(is_between_words);
        let [last, before] = [words.next(), words.next()].map(Option::unwrap_or_default);
        if is_password(last) || OF_KAFKA.contains(&[before, last]) {
            return Self::Certain;
        }
        if LAST_WORDS.contains(&last) {
            return Self::Likely;
        }
        // The option `user_NAME` of a PLAIN login has the password of that user.
        let is_of_user = name.starts_with("user_");
        let is_telling = |word: &str| is_password(word) || matches!(word, "secret" | "jaas");
        let has_telling = is_telling(before) || words.any(is_telling);
        if is_of_user || (has_telling && !ABOUT_SECRETS.contains(&last)) {
            return Self::Possible;
        }
        Self::None
    }
}

/// A word may have more before it, as `keyStorePassword` and `saltedpassword` have.
fn is_password(word: &str) -> bool {
    // Few words have a `p`, and the search for it is quicker.
    word.bytes().any(|byte| byte == b'p') && PASSWORDS.iter().any(|end| word.ends_with(end))
}

pub(super) const fn is_between_words(character: char) -> bool {
    matches!(character, '.' | '_' | '-')
}

pub(super) const fn is_of_name(character: char) -> bool {
    character.is_ascii_alphanumeric() || is_between_words(character)
}
