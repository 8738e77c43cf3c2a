//! Java's base64 decoder, `java.util.Base64.Decoder`, as Kafka uses it.
//!
//! The input is validated by Java's rules before the `base64` crate decodes it. Kafka's messages
//! quote Java's errors, and the crate would accept one `=` where Java requires two. The tests
//! compare the results with Java 17.

use alloc::vec::Vec;

use base64::engine::general_purpose::{GeneralPurpose, GeneralPurposeConfig, NO_PAD};
use base64::{Engine as _, alphabet};
use thiserror::Error;
use zeroize::Zeroizing;

const LENIENT: GeneralPurposeConfig = NO_PAD.with_decode_allow_trailing_bits(true);
static STANDARD: GeneralPurpose = GeneralPurpose::new(&alphabet::STANDARD, LENIENT);
static URL: GeneralPurpose = GeneralPurpose::new(&alphabet::URL_SAFE, LENIENT);

/// The 64 characters of an encoded text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Alphabet {
    /// `+` and `/` (`Base64.getDecoder`): SCRAM salts and keys.
    Standard,
    /// `-` and `_` (`Base64.getUrlDecoder`): ids.
    Url,
}

/// The reason why Java's decoder refuses a text; the messages are Java's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum Base64Error {
    /// The text is a single character.
    #[error("Input byte[] should at least have 2 bytes for base64 bytes")]
    TooShort,
    /// A character that is not in the alphabet. Java prints it as a signed byte: `3a`, `-17`.
    #[error(
        "Illegal base64 character {}{:x}",
        if .0.is_ascii() { "" } else { "-" },
        .0.cast_signed().unsigned_abs()
    )]
    IllegalCharacter(u8),
    /// The last unit has only one character, whose six bits are not enough for a byte.
    #[error("Last unit does not have enough valid bits")]
    NotEnoughBits,
    /// Padding after a whole unit, or one `=` where two are needed.
    #[error("Input byte array has wrong 4-byte ending unit")]
    WrongEndingUnit,
    /// Something follows the padding. The number is its position, in characters.
    #[error("Input byte array has incorrect ending byte at {0}")]
    IncorrectEndingByte(usize),
}

/// Decodes `text` as Java's decoder does: padding may be left out, and unused
/// low bits of the last character are ignored.
///
/// # Errors
///
/// [`Base64Error`], whose text is the message of Java's
/// `IllegalArgumentException`.
pub fn decode(text: &str, alphabet: Alphabet) -> Result<Vec<u8>, Base64Error> {
    // `String.getBytes(ISO_8859_1)` replaces characters that it can't encode with `?`.
    // The text may be a salted password. A buffer that grows would leave a copy of it behind.
    let mut bytes = Zeroizing::new(Vec::with_capacity(text.len()));
    bytes.extend(text.chars().map(|c| u8::try_from(c).unwrap_or(b'?')));
    if bytes.len() == 1 {
        return Err(Base64Error::TooShort);
    }
    let (engine, symbols) = match alphabet {
        Alphabet::Standard => (&STANDARD, b"+/"),
        Alphabet::Url => (&URL, b"-_"),
    };
    let digits = bytes.split(|byte| *byte == b'=').next().unwrap_or_default();
    let is_illegal = |byte: &&u8| !byte.is_ascii_alphanumeric() && !symbols.contains(byte);
    if let Some(byte) = digits.iter().find(is_illegal) {
        return Err(Base64Error::IllegalCharacter(*byte));
    }
    check_ending(&bytes, digits.len())?;
    engine.decode(digits).or(Err(Base64Error::NotEnoughBits))
}

/// Checks that the text ends after the `digit_count` characters, or after the padding that
/// completes the last unit.
fn check_ending(bytes: &[u8], digit_count: usize) -> Result<(), Base64Error> {
    let ending = bytes.get(digit_count..).unwrap_or_default();
    let rest = match (digit_count % 4, ending) {
        (1, _) => return Err(Base64Error::NotEnoughBits),
        (_, []) => return Ok(()),
        (2, [b'=', b'=', rest @ ..]) | (3, [b'=', rest @ ..]) => rest,
        _ => return Err(Base64Error::WrongEndingUnit),
    };
    if rest.is_empty() {
        return Ok(());
    }
    let position = bytes.len().saturating_sub(rest.len());
    Err(Base64Error::IncorrectEndingByte(position))
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::format;
    use alloc::string::String;

    /// Inputs, and the results of Java 17.
    const JAVA: &str = include_str!(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../tests/data/java-base64/java17.tsv"
    ));

    #[test]
    fn both_alphabets_decode_as_in_java() {
        let mut rows = 0;
        for row in JAVA.lines().filter(|row| !row.starts_with('#')) {
            let [alphabet, input, expected] = row.split('\t').collect::<Vec<_>>()[..] else {
                panic!("a row has three columns: {row}");
            };
            let alphabet = match alphabet {
                "standard" => Alphabet::Standard,
                "url" => Alphabet::Url,
                other => panic!("no such alphabet: {other}"),
            };
            let text: String = serde_json::from_str(input).unwrap();
            let actual = match decode(&text, alphabet) {
                Ok(bytes) => bytes
                    .iter()
                    .fold("OK ".into(), |hex, byte| format!("{hex}{byte:02x}")),
                Err(error) => format!("ERR {error}"),
            };
            assert_eq!(actual, expected, "{alphabet:?} {input}");
            rows += 1;
        }
        assert_eq!(rows, 88);
    }
}
