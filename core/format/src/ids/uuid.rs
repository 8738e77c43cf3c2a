//! Kafka's `org.apache.kafka.common.Uuid`: 16 bytes, written as unpadded
//! base64url.

use alloc::string::{String, ToString as _};
use core::str::FromStr;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use derive_more::Display;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use thiserror::Error;

use super::entropy::{Entropy, EntropyError};
use crate::java::base64 as java_base64;
use crate::java::base64::{Alphabet, Base64Error};
use crate::shown::Shown;

/// The longest text that Kafka decodes, in UTF-16 units: 22 characters and
/// their padding.
const MAX_UTF16_UNITS: usize = 24;

/// The length of the text of an id.
const TEXT_BYTES: usize = 22;

/// The attempts to generate an id before giving up. One id in 64 begins with `-` and is discarded,
/// so a working random source practically never reaches this limit.
const MAX_ATTEMPTS: u32 = 64;

/// An id of 16 bytes, in network order. Its text is Kafka's: 22 characters of unpadded base64url
/// (`Uuid.toString`). Ids are ordered by their bytes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Display, derive_more::Debug)]
#[display("{}", URL_SAFE_NO_PAD.encode(_0))]
#[debug("{self}")]
pub struct Uuid([u8; 16]);

impl FromStr for Uuid {
    type Err = UuidError;

    fn from_str(text: &str) -> Result<Self, UuidError> {
        Self::parse(text)
    }
}

impl Serialize for Uuid {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Uuid {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        Self::parse(&text).map_err(D::Error::custom)
    }
}

/// The reason why `Uuid.fromString` refuses a text; the messages are Kafka's and Java's.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum UuidError {
    /// The text has more than 24 UTF-16 units.
    #[error(
        "Input string with prefix `{}` is too long to be decoded as a base64 UUID",
        Shown(prefix)
    )]
    TooLong {
        /// The first 24 units.
        prefix: String,
    },
    /// The text is not base64url.
    #[error(transparent)]
    Malformed(#[from] Base64Error),
    /// The text does not decode to 16 bytes.
    #[error(
        "Input string `{}` decoded as {bytes} bytes, which is not equal to the expected 16 bytes \
         of a base64-encoded UUID",
        Shown(text)
    )]
    WrongLength {
        /// The text.
        text: String,
        /// The number of bytes.
        bytes: usize,
    },
}

impl Uuid {
    /// Kafka's `Uuid.ZERO_UUID`.
    pub const ZERO: Self = Self([0; 16]);

    /// Creates an id from its bytes.
    pub const fn from_bytes(bytes: [u8; 16]) -> Self {
        Self(bytes)
    }

    /// Appends the same text that `Display` writes.
    pub(crate) fn append_to(&self, out: &mut String) {
        // A dump prints millions of ids. The `base64` crate needs twice as many instructions for
        // such a short input. The buffer has 32 bytes because `from_utf8` is fastest on multiples
        // of 16.
        let digits = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
        let mut bits = u128::from_be_bytes(self.0);
        let mut block = [0; 32];
        for digit in block.iter_mut().take(TEXT_BYTES) {
            let [first, ..] = bits.to_be_bytes();
            *digit = digits.get(usize::from(first >> 2)).copied().unwrap_or(0);
            bits <<= 6;
        }
        if let Some(text) = str::from_utf8(&block).unwrap_or_default().get(..TEXT_BYTES) {
            out.push_str(text);
        }
    }

    /// Returns the bytes, most significant first.
    pub const fn as_bytes(&self) -> &[u8; 16] {
        &self.0
    }

    /// Parses an id as Kafka's `Uuid.fromString` does. Padding is optional, and unused low
    /// bits of the last character are ignored. So several texts can mean the same id.
    ///
    /// # Errors
    ///
    /// `UuidError`, with Kafka's text.
    pub fn parse(text: &str) -> Result<Self, UuidError> {
        // Fast path for the canonical form. The rest handles Java's other spellings and its errors.
        let mut bytes = [0; 16];
        if URL_SAFE_NO_PAD.decode_slice(text, &mut bytes) == Ok(bytes.len()) {
            return Ok(Self(bytes));
        }
        if text.encode_utf16().nth(MAX_UTF16_UNITS).is_some() {
            let prefix = utf16_prefix(text, MAX_UTF16_UNITS);
            return Err(UuidError::TooLong { prefix });
        }
        let bytes = java_base64::decode(text, Alphabet::Url)?;
        match <[u8; 16]>::try_from(bytes.as_slice()) {
            Ok(bytes) => Ok(Self(bytes)),
            Err(_) => Err(UuidError::WrongLength {
                text: text.into(),
                bytes: bytes.len(),
            }),
        }
    }

    /// Parses the hyphenated form of RFC 9562, 36 characters in upper or lower case.
    /// Returns `None` for anything else, including other common forms: braces, `urn:uuid:`,
    /// no hyphens.
    pub fn parse_hyphenated(text: &str) -> Option<Self> {
        let uuid = uuid::Uuid::try_parse(text).ok()?;
        let mut buffer = uuid::Uuid::encode_buffer();
        let hyphenated = uuid.hyphenated().encode_lower(&mut buffer);
        hyphenated
            .eq_ignore_ascii_case(text)
            .then(|| Self(uuid.into_bytes()))
    }

    /// Returns whether Kafka reserves this id (KIP-858, `DirectoryId.reserved`). No log
    /// directory may have a reserved id. Kafka reserves the first 100 ids. It compares the
    /// low half as a signed number. So an id is also reserved if its high half is zero and
    /// its low half is negative.
    pub fn is_reserved(&self) -> bool {
        // The conversion succeeds if the high half is zero.
        u64::try_from(u128::from_be_bytes(self.0)).is_ok_and(|low| low.cast_signed() < 100)
    }

    /// Generates a version 4 id (RFC 9562) for which `is_rejected` is false.
    ///
    /// As in Kafka's `Uuid.randomUuid`, its text does not begin with `-`. The id is never reserved,
    /// because the version bits make its high half non-zero.
    ///
    /// # Errors
    ///
    /// [`EntropyError`], when the source fails or gives only unusable ids.
    pub fn generate(
        entropy: &mut dyn Entropy,
        is_rejected: &dyn Fn(&Self) -> bool,
    ) -> Result<Self, EntropyError> {
        for _ in 0..MAX_ATTEMPTS {
            let drawn = uuid::Builder::from_random_bytes(entropy.draw()?).into_uuid();
            let id = Self(drawn.into_bytes());
            if !id.to_string().starts_with('-') && !is_rejected(&id) {
                return Ok(id);
            }
        }
        Err(EntropyError::Unfit)
    }
}

/// Returns the first `units` UTF-16 units of a text. Half a surrogate pair at the end
/// becomes `?`, as Java prints it.
fn utf16_prefix(text: &str, units: usize) -> String {
    char::decode_utf16(text.encode_utf16().take(units))
        .map(|c| c.unwrap_or('?'))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::format;
    use alloc::vec::Vec;

    /// Inputs, and the results of Kafka on Java 17.
    const JAVA: &str = include_str!(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../tests/data/uuid/java17.tsv"
    ));

    const BYTES: [u8; 16] = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16];

    #[test]
    fn text_is_read_as_kafka_reads_it() {
        let mut rows = 0;
        for row in JAVA.lines().filter(|row| !row.starts_with('#')) {
            let (input, expected) = row.split_once('\t').unwrap();
            let text: String = serde_json::from_str(input).unwrap();
            let actual = match Uuid::parse(&text) {
                Ok(id) => format!("OK {:032x}", u128::from_be_bytes(id.0)),
                Err(error) => format!("ERR {error}"),
            };
            assert_eq!(actual, expected, "{input}");
            rows += 1;
        }
        assert_eq!(rows, 88);
    }

    #[test]
    fn quotes_the_first_24_units_of_a_long_text_without_control_characters() {
        for (text, quoted) in [
            // The 24 units end inside a surrogate pair, so Java prints `?` for half of the
            // pair.
            (
                format!("{}\u{1f600}", "A".repeat(23)),
                format!("{}?", "A".repeat(23)),
            ),
            (
                format!("{}\u{1f600}A", "A".repeat(22)),
                format!("{}\u{1f600}", "A".repeat(22)),
            ),
            (
                format!("\n\u{1b}{}", "A".repeat(30)),
                format!("\\n\\u{{1b}}{}", "A".repeat(22)),
            ),
        ] {
            assert_eq!(
                Uuid::parse(&text).unwrap_err().to_string(),
                format!(
                    "Input string with prefix `{quoted}` is too long to be decoded as a base64 UUID"
                )
            );
        }
    }

    #[test]
    fn an_id_is_written_in_22_characters() {
        assert_eq!(Uuid(BYTES).to_string(), "AQIDBAUGBwgJCgsMDQ4PEA");
        assert_eq!(Uuid::ZERO.to_string(), "AAAAAAAAAAAAAAAAAAAAAA");
        assert_eq!(Uuid([0xff; 16]).to_string(), "_____________________w");
    }

    #[test]
    fn parse_hyphenated_accepts_only_hyphenated_uuids() {
        for text in [
            "01020304-0506-0708-090a-0b0c0d0e0f10",
            "01020304-0506-0708-090A-0b0C0d0E0f10",
        ] {
            assert_eq!(Uuid::parse_hyphenated(text), Some(Uuid(BYTES)), "{text}");
        }
        for text in [
            "",
            "0102030405060708090a0b0c0d0e0f10",
            "{01020304-0506-0708-090a-0b0c0d0e0f10}",
            "urn:uuid:01020304-0506-0708-090a-0b0c0d0e0f10",
            "01020304-0506-0708-090a-0b0c0d0e0f1",
            "01020304-0506-0708-090a-0b0c0d0e0f100",
            "0102030405-06-0708-090a-0b0c0d0e0f10",
            "01020304-0506-0708-090g-0b0c0d0e0f10",
            "01020304-0506-0708-090a-0b0c0d0e0f\u{e9}",
            " 01020304-0506-0708-090a-0b0c0d0e0f10",
            "AQIDBAUGBwgJCgsMDQ4PEA",
        ] {
            assert_eq!(Uuid::parse_hyphenated(text), None, "{text}");
        }
    }

    /// The low half is compared as a signed number, as in Kafka.
    #[test]
    fn the_reserved_ids_are_those_of_kafka() {
        for (high, low, is_reserved) in [
            (0_u64, 0_u64, true),
            (0, 1, true),
            (0, 99, true),
            (0, 100, false),
            (0, 1 << 63, true),
            (0, (1 << 63) - 1, false),
            (0, u64::MAX, true),
            (1, 0, false),
            (1, 99, false),
            (1 << 63, u64::MAX, false),
        ] {
            let id = Uuid(((u128::from(high) << 64) | u128::from(low)).to_be_bytes());
            assert_eq!(id.is_reserved(), is_reserved, "{high:x} {low:x}");
        }
    }

    /// A source that returns its values in turn, and then fails.
    struct ScriptedEntropy(Vec<[u8; 16]>);

    impl Entropy for ScriptedEntropy {
        fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
            if self.0.is_empty() {
                return Err(EntropyError::Unavailable("the end\n".into()));
            }
            Ok(self.0.remove(0))
        }
    }

    fn generate(
        draws: &[[u8; 16]],
        is_rejected: &dyn Fn(&Uuid) -> bool,
    ) -> Result<Uuid, EntropyError> {
        Uuid::generate(&mut ScriptedEntropy(draws.into()), is_rejected)
    }

    #[test]
    fn a_generated_id_is_of_version_4_and_never_reserved() {
        for (drawn, expected) in [
            ([0; 16], "00000000-0000-4000-8000-000000000000"),
            ([0xf7; 16], "f7f7f7f7-f7f7-47f7-b7f7-f7f7f7f7f7f7"),
        ] {
            let id = generate(&[drawn], &|_| false).unwrap();
            assert_eq!(Some(id), Uuid::parse_hyphenated(expected));
            assert!(!id.is_reserved());
        }
    }

    #[test]
    fn ids_that_begin_with_a_hyphen_or_are_refused_are_drawn_again() {
        // The text of an id begins with `-` if its first byte is 0xf8 to 0xfb.
        let draws = [[0xf8; 16], [0xfb; 16], [1; 16], [2; 16]];
        let first = generate(&draws, &|_| false).unwrap();
        assert_eq!(first.as_bytes()[0], 1);
        let second = generate(&draws, &|id| *id == first).unwrap();
        assert_eq!(second.as_bytes()[0], 2);
    }

    #[test]
    fn a_source_that_fails_or_repeats_itself_is_an_error() {
        let error = generate(&[], &|_| false).unwrap_err();
        assert_eq!(error.to_string(), "no random bytes: the end\\n");
        let same = [[0xf8; 16]; 1000];
        assert_eq!(generate(&same, &|_| false), Err(EntropyError::Unfit));
        assert_eq!(
            generate(&[[0; 16]; 1000], &|_| true),
            Err(EntropyError::Unfit)
        );
    }
}
