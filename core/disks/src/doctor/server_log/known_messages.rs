//! Lists the log messages that are safe to print unmasked, as templates with typed fields.
//!
//! A message matches only if each field has the syntax of its type. A field that can hold part of a
//! password is never listed here.

use core::ops::Range;

use Token::{Address, Host, Name, Number, OneOf, Path, ScriptVariable, Text, Variable};

use super::fixed_words::fixed_words;
use krabka_format_config::mask::known::is_setting_name_char;

/// A part of a message.
#[derive(Debug, Clone, Copy)]
enum Token {
    /// Literal text.
    Text(&'static str),
    /// One of several literal texts.
    OneOf(&'static [&'static str]),
    /// A name for which [`is_variable_name`] holds.
    Variable,
    /// A lower-case variable in an image's script, or an element of an array: `arr2[1]`.
    ScriptVariable,
    /// A host name at the end of a clause, which rules out `user:password@host`.
    Host,
    /// A socket address as Java prints it: `host/127.0.0.1:9093`.
    Address,
    /// The name of a key, variable, listener, mechanism, class or JVM option, without a value.
    Name,
    Number,
    /// A path that Kafka has found on a disk.
    Path,
}

/// The words that a shell's grammar reserves. A word precedes its own prefixes.
const SHELL_KEYWORD: Token = OneOf(&[
    "done",
    "do",
    "elif",
    "else",
    "end of file",
    "esac",
    "fi",
    "in",
    "newline",
    "then",
]);

/// The words of bash, dash and ash for a variable that is not set.
const NOT_SET: Token = OneOf(&[
    ": unbound variable",
    ": parameter not set",
    ": parameter null or not set",
]);

/// Each template must start with `Text`.
#[rustfmt::skip]
const MESSAGES: &[&[Token]] = &[
    // Hosts
    &[Text("UnknownHostException: "), Host],
    &[Text("UnknownHostException: "), Host, Text(": "), Host],
    &[Text(": Name or service not known")],
    &[Text(": Temporary failure in name resolution")],
    &[Text("No name matching "), Name, Text(" found")],
    &[Text("No subject alternative DNS name matching "), Name, Text(" found")],
    &[Text("Socket server failed to bind to "), Name, Text(":"), Number, Text(": ")],
    &[Text("Error connecting to node "), Name, Text(":"), Number, Text(" (id: ")],
    &[Text("Connection to node "), Number, Text(" ("), Address, Text(") ")],
    &[Text("[RaftManager id="), Number, Text("]")],
    &[Text("[NodeToControllerChannelManager id="), Number, Text(" name="), Name, Text("]")],
    &[Text("[BrokerToControllerChannelManager id="), Number, Text(" name="), Name, Text("]")],
    // JVM options and classes
    &[Text("VM option '"), Name],
    &[Text("Cannot invoke \""), Name, Text("()\" because \""), Name, Text("\" is null")],
    &[Text("No LoginModule found for "), Name],
    &[Text("unable to find LoginModule class: "), Name],
    // Keys and variables
    &[Text("Missing required configuration \""), Name, Text("\" which has no default value")],
    &[Text("Missing required configuration `"), Name, Text("` which has no default value")],
    &[Text("environment variable \""), Name, Text("\" is not set")],
    &[Text("dub ensure "), Name, Text("] FAILED")],
    &[Text(" for configuration "), Name, Text(": ")],
    &[Text(": line "), Number, Text(": "), Variable, NOT_SET],
    &[Text("sh: "), Variable, NOT_SET],
    &[Text("sh: "), Number, Text(": "), Variable, NOT_SET],
    &[Text("/opt/bitnami/scripts/lib"), Name, Text(": line "), Number, Text(": "), ScriptVariable, NOT_SET],
    // Shell syntax
    &[Text("syntax error near unexpected token")],
    &[Text("unexpected token `"), SHELL_KEYWORD, Text("'")],
    &[Text("syntax error: "), OneOf(&["unexpected end of file", "unexpected", "unterminated quoted string"])],
    &[Text("Syntax error: "), OneOf(&["end of file unexpected", "Unterminated quoted string"])],
    &[Text("Syntax error: \""), SHELL_KEYWORD, Text("\" unexpected")],
    &[Text("unexpected \""), SHELL_KEYWORD, Text("\"")],
    &[Text("(expecting \""), SHELL_KEYWORD, Text("\")")],
    // Listeners, mechanisms and key stores
    &[Text("Could not find a 'KafkaServer' or '"), Name, Text("' entry in the JAAS configuration. System property")],
    &[Text("Could not find a '"), Name, Text("' entry in the JAAS configuration. System property")],
    &[Text("'java.security.auth.login.config' is not set")],
    &[Text("'java.security.auth.login.config' is ")],
    &[Text("No serviceName defined in either JAAS or Kafka config")],
    &[Text("failed authentication due to: Authentication failed")],
    &[Text("during authentication due to invalid credentials with SASL mechanism "), Name],
    &[Text("Client SASL mechanism '"), Name, Text("' not enabled in the server")],
    &[Text("Both SSL key store location and separate private key are specified")],
    &[Text("SSL trust store password cannot be specified for PEM format")],
    &[Text("SSL private key can be specified only for PEM, but key store type is "), Name],
    // krabka's configuration
    &[Text("failed to parse "), Path, Text(" TOML parse error at line "), Number, Text(", column "), Number],
    &[Text("failed to read "), Path, Text(" No such file or directory")],
    &[Text("(expected `controller`, `broker`, or `witness`)")],
    // Disks
    &[Text("Found directory "), Path, Text(", '"), Path, Text("' is not in the form")],
    &[Text("metadata location in data directory `"), Path, Text("`")],
    &[Text("Log in "), Path, Text(" marked stray and renamed to "), Path],
    &[Text("(stored crc = "), Number, Text(", computed crc = "), Number, Text(")")],
];

/// The endings of real file names in a `secrets` directory.
const SECRET_FILE_ENDINGS: [&str; 16] = [
    ".jks",
    ".p12",
    ".pfx",
    ".pkcs12",
    ".pem",
    ".crt",
    ".key",
    ".conf",
    ".config",
    ".keytab",
    ".properties",
    ".txt",
    "keystore",
    "truststore",
    "creds",
    "credentials",
];

/// The byte range of a known message in a line.
pub(super) struct KnownMessage {
    pub(super) range: Range<usize>,
    pub(super) has_fields: bool,
}

impl Token {
    /// Returns the text after this token, if the text begins with the token.
    fn strip(self, text: &str) -> Option<&str> {
        let rest = match self {
            Text(words) => text.strip_prefix(words)?,
            OneOf(texts) => texts.iter().find_map(|words| text.strip_prefix(words))?,
            Variable => {
                let rest = text.trim_start_matches(is_setting_name_char);
                is_variable_name(text.strip_suffix(rest)?).then_some(rest)?
            }
            ScriptVariable => text.trim_start_matches(
                |next| matches!(next, 'a'..='z' | '0'..='9' | '_' | '[' | ']' | '$' | '@'),
            ),
            Host | Name => text.trim_start_matches(is_setting_name_char),
            Number => text.trim_start_matches(|next: char| next.is_ascii_digit() || next == '-'),
            Address => text
                .trim_start_matches(|next| is_setting_name_char(next) || "/:[]<>".contains(next)),
            Path => {
                text.trim_start_matches(|next| is_setting_name_char(next) || "/\\:+".contains(next))
            }
        };
        let ends_clause = rest.is_empty()
            || [": ", " at ", " (", "\t"]
                .iter()
                .any(|end| rest.starts_with(end));
        (rest.len() < text.len() && (ends_clause || !matches!(self, Host))).then_some(rest)
    }
}

/// Returns whether a name consists of upper-case words with underscores, as in `LOG4J_OPTS`. The
/// part of a password after a `$` rarely has that form.
pub(super) fn is_variable_name(name: &str) -> bool {
    let is_word = |word: &str| {
        word.bytes()
            .all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit())
            && word.bytes().filter(u8::is_ascii_digit).count() <= 1
    };
    name.contains('_') && name.split('_').all(is_word)
}

/// Finds the known messages in a line.
pub(super) fn known_messages(line: &str) -> impl Iterator<Item = KnownMessage> {
    let fixed = fixed_words()
        .flat_map(|words| line.match_indices(words))
        .map(|(start, words)| KnownMessage {
            range: start..start.saturating_add(words.len()),
            has_fields: false,
        });
    let messages = MESSAGES.iter().filter_map(|tokens| {
        let Text(first) = tokens.first()? else {
            return None;
        };
        let start = line.find(first)?;
        let rest = tokens
            .iter()
            .try_fold(line.get(start..)?, |rest, token| token.strip(rest))?;
        Some(KnownMessage {
            range: start..line.len().saturating_sub(rest.len()),
            has_fields: !tokens
                .iter()
                .all(|token| matches!(token, Text(_) | OneOf(_))),
        })
    });
    fixed.chain(messages)
}

/// Returns the directory of a path whose file name may be a password. The images read
/// `KAFKA_SSL_KEY_CREDENTIALS` as the name of a file in `secrets`, and users set it to the
/// password.
pub(super) fn directory_of_secret(path: &str) -> Option<&str> {
    let (_, name) = path.split_once("/secrets/")?;
    let is_file = SECRET_FILE_ENDINGS
        .iter()
        .any(|ending| name.trim_end_matches('.').ends_with(ending));
    path.strip_suffix(name).filter(|_| !is_file)
}
