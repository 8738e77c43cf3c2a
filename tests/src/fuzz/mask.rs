//! Fuzzes the masking of secrets in output, with arbitrary text around a secret.

use krabka_format_check::source_mask::{masked_arguments, masked_lines, without_value};
use krabka_format_config::mask::Masked;
use krabka_format_config::text::TextFile;

use super::assert_printable;
use super::script::FuzzInput;

/// Two secrets of different lengths. Output that is equal for both leaks neither.
const SECRETS: [&str; 2] = ["hunter2", "S3CRET-of-admin"];

/// Kafka's password keys and some unknown keys, spelled as properties and as variables.
const KEYS: [&str; 6] = [
    "vendor.login",
    "DATABASE_LOGIN",
    "ssl.key.password",
    "ssl.keystore.key",
    "listener.name.a.plain.sasl.jaas.config",
    "KAFKA_SSL_KEYSTORE_PASSWORD",
];

/// Checks that masking never panics, that it preserves the number of lines, and that nothing that
/// is shown depends on a secret.
///
/// The first byte chooses the key of the secret, and the second its place in the other bytes.
pub(super) fn check(bytes: &[u8]) {
    let (choices, text) = bytes.split_at(bytes.len().min(2));
    let mut input = FuzzInput::new(choices);
    let key = input.choice(&KEYS);
    let (before, after) = text.split_at(usize::from(input.byte()) * text.len() / 255);

    let lines = TextFile::decode(text).map_or(0, |file| file.lines().count());
    let masked = masked_lines(text);
    assert_eq!(masked.len(), lines);
    for line in &masked {
        assert!(without_value(line).len() <= line.len() + "***".len());
    }
    assert_printable(&Masked(&String::from_utf8_lossy(text)).to_string());

    // The comment keeps the file from being taken for UTF-16, in which the key would be other text.
    let embed = |inserted: String| [b"#\n", before, inserted.as_bytes(), after].concat();
    assert_hidden(|secret| {
        let value = embed(format!(" {key}={secret} "));
        Masked(&String::from_utf8_lossy(&value)).to_string()
    });
    assert_hidden(|secret| masked_lines(&embed(format!(" {key}={secret} "))));
    assert_hidden(|secret| masked_lines(&embed(format!("\n{key}=a\\\n{secret}\n"))));

    let [before, after] = [before, after].map(String::from_utf8_lossy);
    assert_hidden(|secret| {
        // The first flag may be a value of `--add-scram`, which stays.
        let inserted = [
            "--override",
            "--override",
            &format!("{key}={secret}"),
            secret,
        ]
        .map(String::from);
        let mut words: Vec<String> = before.split(' ').map(String::from).collect();
        words.extend(inserted);
        words.extend(after.split(' ').map(String::from));
        let count = words.len();
        let masked = masked_arguments(&words);
        assert_eq!(masked.len(), count);
        masked
    });
}

#[track_caller]
fn assert_hidden<T: PartialEq + std::fmt::Debug>(render: impl Fn(&str) -> T) {
    let [first, second] = SECRETS.map(render);
    assert_eq!(first, second);
}
