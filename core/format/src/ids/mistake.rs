//! Recognises common mistakes in an invalid id, so that the error can suggest a fix.

use derive_more::Display;

use super::uuid::Uuid;
use crate::pasted::is_typographic_dash;
use crate::shown::noun;

/// The number of characters of an id.
const ID_LENGTH: usize = 22;

/// The maximum number of missing characters. A shorter text does not look like an id.
const MAX_MISSING: usize = 3;

/// This many consecutive lower-case letters count as a word. About 1 in 35 truncated ids has such a
/// run by chance, and is mistaken for a cluster name.
const MIN_WORD_LENGTH: usize = 6;

/// A common mistake in a text that is not an id.
#[derive(Debug, Clone, PartialEq, Eq, Display)]
pub(super) enum Mistake {
    /// The text is empty.
    #[display(
        "the value is empty. Is the variable set? Generate a new id with krabka-format \
               random-uuid"
    )]
    Empty,
    /// The text is a variable or a command that no shell has expanded.
    #[display(
        "it was not expanded. Remove single quotes or, if no shell runs the command, pass the id \
         itself"
    )]
    NotExpanded,
    /// The text is an id in another form, or contains an id and other characters around it.
    #[display("use {_0}")]
    OtherForm(Uuid),
    /// The text looks like an id, but this many characters are missing.
    #[display(
        "{_0} {} missing: copy the whole id, and put it in single quotes",
        noun(*_0, "character is", "characters are")
    )]
    Truncated(usize),
}

impl Mistake {
    /// Finds the mistake in a text that is not an id.
    pub(super) fn detect(text: &str) -> Option<Self> {
        if text.is_empty() {
            return Some(Self::Empty);
        }
        if text.starts_with(['$', '`']) {
            return Some(Self::NotExpanded);
        }
        if let Some(id) = parse_leniently(text) {
            return Some(Self::OtherForm(id));
        }
        let missing = ID_LENGTH.checked_sub(text.len())?;
        let is_base64url = text
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
        let is_truncated =
            (1..=MAX_MISSING).contains(&missing) && is_base64url && !looks_like_a_name(text);
        is_truncated.then_some(Self::Truncated(missing))
    }
}

/// Finds the valid id in a text that pasting has spoiled: after a label such as `CLUSTER_ID=`, or
/// with a typographic dash. A word processor makes one dash of either one or two hyphens.
pub(crate) fn id_in_pasted_text(text: &str) -> Option<Uuid> {
    let value = text.rsplit(['=', ':', ' ']).find(|part| !part.is_empty())?;
    // Without a label and a dash, the text is only another spelling, which Kafka keeps.
    if text.trim_end_matches('=') == value && !value.contains(is_typographic_dash) {
        return None;
    }
    let mut spellings = ["-", "--"].into_iter();
    spellings.find_map(|hyphens| parse_leniently(&value.replace(is_typographic_dash, hyphens)))
}

/// Returns whether a text looks like the name of a cluster, such as `production-cluster-1`. Nearly
/// every id has an upper-case letter.
fn looks_like_a_name(text: &str) -> bool {
    let mut words = text.split(|character: char| !character.is_ascii_lowercase());
    !text.contains(|character: char| character.is_ascii_uppercase())
        || words.any(|word| word.len() >= MIN_WORD_LENGTH)
}

/// Parses an id that is wrapped or spelled differently:
///
/// - in quotes or whitespace, or in Scala's `Some(…)` or Java's `Optional[…]`
/// - in the standard base64 alphabet, or with any padding
/// - as a UUID without hyphens, in braces or after `urn:uuid:`
fn parse_leniently(text: &str) -> Option<Uuid> {
    let inner = match text.strip_suffix([')', ']']) {
        Some(rest) => rest.split_once(['(', '['])?.1,
        None => text,
    };
    let id = inner.trim_matches([' ', '\t', '\r', '\n', '"', '\'']);
    if let Ok(id) = uuid::Uuid::try_parse(id) {
        return Some(Uuid::from_bytes(id.into_bytes()));
    }
    let base64url = id.trim_end_matches('=').replace('+', "-").replace('/', "_");
    Uuid::parse(&base64url).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::format;
    use alloc::string::ToString as _;

    const ID: &str = "4L6g3nShT-eMCtK--X86sw";

    #[test]
    fn gives_advice_for_each_mistake() {
        let hyphenated = "01020304-0506-0708-090a-0b0c0d0e0f10";
        for (text, advice) in [
            ("", "the value is empty"),
            ("$CLUSTER_ID", "it was not expanded"),
            ("${CLUSTER_ID}", "it was not expanded"),
            ("$(kafka-storage random-uuid)", "it was not expanded"),
            ("`uuidgen`", "it was not expanded"),
            (&format!("Some({ID})"), &format!("use {ID}")),
            (&format!("Optional[{ID}]"), &format!("use {ID}")),
            (&format!("\"{ID}\""), &format!("use {ID}")),
            (&format!("{ID}\r"), &format!("use {ID}")),
            // This is how `openssl rand -base64 16` prints an id.
            ("4L6g3nShT+eMCtK++X86sw==", &format!("use {ID}")),
            (&hyphenated.replace('-', ""), "use AQIDBAUGBwgJCgsMDQ4PEA"),
            (&format!("{{{hyphenated}}}"), "use AQIDBAUGBwgJCgsMDQ4PEA"),
            ("L6g3nShT-eMCtK--X86sw", "1 character is missing"),
            ("4L6g3nShT-eMCtK--X86", "2 characters are missing"),
        ] {
            let mistake = Mistake::detect(text).map(|mistake| mistake.to_string());
            let has_advice = mistake
                .as_ref()
                .is_some_and(|mistake| mistake.starts_with(advice));
            assert!(has_advice, "{text:?}: {mistake:?}");
        }
    }

    #[test]
    fn gives_no_advice_for_other_texts() {
        for text in [
            "foo",
            "a:b",
            "my-cluster",
            "Some()",
            "Some(x)",
            "()",
            "ab.defghijklmnopqrst",
            "production-cluster-1",
            "kafka_prod_eu_west_1",
            "Production-Cluster-1",
            "MyKafkaClusterProd01",
            "010203040506-0708-090a-0b0c-0d0e0f10",
        ] {
            assert_eq!(Mistake::detect(text), None, "{text:?}");
        }
    }
}
