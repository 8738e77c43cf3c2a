//! Parses the file of `--add-scram-file`, which keeps passwords out of the process list and the
//! shell's history.

use alloc::vec::Vec;

use super::scram::{ScramError, ScramSpecification};
use crate::Code;
use crate::java::text as java_text;
use crate::pasted::{self, NamedCharacter};
use crate::text_file::{EncodingError, EncodingFault, decode_secrets, lines};

/// The reason why a file of SCRAM specifications is refused. The error names the line, but
/// repeats no text of the file, because any part of the file may be a secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ScramFileError {
    /// There is no specification, so nobody could log in.
    #[error("the file holds no credential. If it is a container secret, check that it is mounted.")]
    Empty,
    /// A line is malformed.
    #[error("line {line}: {fault}")]
    Line {
        /// The number of the line, from 1.
        line: usize,
        /// The error in the line.
        fault: ScramFileFault,
    },
}

/// An error in one line of a file of SCRAM specifications.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ScramFileFault {
    /// The line is not UTF-8.
    #[error("the text is not valid UTF-8")]
    NotUtf8,
    /// The specification is refused.
    #[error(transparent)]
    Specification(#[from] ScramError),
    /// The line cannot be decoded.
    #[error(transparent)]
    Encoding(EncodingFault),
    /// The specification is refused, and its line has a character that an editor does not show.
    #[error("{cause}. The line includes {}.", NamedCharacter(*character))]
    InvisibleCharacter {
        /// The reason for the refusal.
        cause: ScramError,
        /// The character.
        character: char,
    },
    /// A specification continues in the next line.
    #[error(
        "{}. A line break splits the credential: does a secret in it end with a newline or a \
         carriage return?",
        ScramError::NoClosingBracket
    )]
    LineBreak,
}

impl ScramFileError {
    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        match self {
            Self::Empty => Code::ScramFileEmpty,
            Self::Line { .. } => Code::ScramFileInvalid,
        }
    }
}

/// Parses a file with one [specification](ScramSpecification::parse) per line, in order.
///
/// Blank lines and lines whose first non-blank character is `#` are ignored.
///
/// # Errors
///
/// `ScramFileError::Line` for the first faulty line; `ScramFileError::Empty`.
pub fn parse_scram_file(text: &[u8]) -> Result<Vec<ScramSpecification>, ScramFileError> {
    let file = decode_secrets(text).map_err(|EncodingError { line, fault }| {
        let fault = ScramFileFault::Encoding(fault);
        ScramFileError::Line { line, fault }
    })?;
    let mut specifications = Vec::new();
    let mut lines = lines(&file);
    while let Some((line, text)) = lines.next() {
        match parse_line(text) {
            Ok(parsed) => specifications.extend(parsed),
            Err(fault) => {
                let next_line = lines.next().map(|(_, text)| text);
                let fault = likely_cause(fault, text, next_line.unwrap_or_default());
                return Err(ScramFileError::Line { line, fault });
            }
        }
    }
    if specifications.is_empty() {
        return Err(ScramFileError::Empty);
    }
    Ok(specifications)
}

/// Replaces a parse error with its likely cause, if that is a wrong encoding or a stray line break.
fn likely_cause(fault: ScramFileFault, line: &[u8], next_line: &[u8]) -> ScramFileFault {
    // A valid password may contain NUL, so the encoding is only suspected after parsing fails.
    if let Some(encoding) = EncodingFault::of_line(line) {
        return ScramFileFault::Encoding(encoding);
    }
    let is_unclosed = fault == ScramError::NoClosingBracket.into();
    if is_unclosed && matches!(next_line.first(), Some(b']' | b',' | b'"')) {
        return ScramFileFault::LineBreak;
    }
    fault
}

/// Parses a line. Returns `None` for a blank line or a comment.
fn parse_line(text: &[u8]) -> Result<Option<ScramSpecification>, ScramFileFault> {
    // A comment may have any encoding. Like Java's `trim`, this skips control characters too.
    if matches!(text.iter().find(|byte| **byte > b' '), None | Some(b'#')) {
        return Ok(None);
    }
    let text = str::from_utf8(text).map_err(|_| ScramFileFault::NotUtf8)?;
    let text = java_text::trim(text);
    let parsed = ScramSpecification::parse(text);
    parsed
        .map(Some)
        .map_err(|cause| match pasted::invisible_character(text) {
            Some(NamedCharacter(character)) => {
                ScramFileFault::InvisibleCharacter { cause, character }
            }
            None => cause.into(),
        })
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::{String, ToString as _};

    fn parse(text: &str) -> Result<Vec<ScramSpecification>, ScramFileError> {
        parse_scram_file(text.as_bytes())
    }

    /// Returns a specification for this user.
    fn line(user: &str) -> String {
        String::from("SCRAM-SHA-256=[name=") + user + ",password=p]"
    }

    #[test]
    fn specifications_are_read_in_order() {
        let [a, b] = [line("a"), line("b")];
        let expected: Vec<_> = [&a, &b]
            .map(|line| ScramSpecification::parse(line).unwrap())
            .into();
        for text in [
            [&a, "\n", &b].concat(),
            [&a, "\n", &b, "\n"].concat(),
            [&a, "\r\n", &b, "\r\n"].concat(),
            ["# users\n\n", &a, "\n \t\r\n  #", &b, "\n", &b, "\n\n#é"].concat(),
            [" ", &a, "\t\n\t", &b, " "].concat(),
            ["\u{feff}", &a, "\r\n", &b, "\r\n"].concat(),
        ] {
            assert_eq!(parse(&text).as_ref(), Ok(&expected), "{text:?}");
        }
    }

    #[test]
    fn a_file_without_a_specification_is_refused() {
        for text in ["", "\n", "\r\n\r\n", "#", "# a\n\n"] {
            assert_eq!(parse(text), Err(ScramFileError::Empty), "{text:?}");
        }
    }

    #[test]
    fn the_first_error_is_reported_with_its_line() {
        let good = line("a");
        for (text, message) in [
            (
                "x".into(),
                "line 1: Failed to find equals sign in SCRAM argument",
            ),
            (
                ["#\r\n\r\n", &good, "\r\nSCRAM-SHA-256=[]\r\nx"].concat(),
                "line 4: No equals sign found in SCRAM component",
            ),
            // A specification ends with its line, even after a backslash or in open quotes.
            (
                "SCRAM-SHA-256=[name=\"a\\\n\",password=p]".into(),
                "line 1: Expected configuration string to end with ]. A line break splits the \
                 credential: does a secret in it end with a newline or a carriage return?",
            ),
        ] {
            assert_eq!(parse(&text).unwrap_err().to_string(), message, "{text:?}");
        }
    }

    #[test]
    fn refuses_a_line_that_is_not_utf_8() {
        for (text, line) in [
            (&b"\xff"[..], 1),
            (b"#\xe9\n\xe9\n", 2),
            (b"\n\nSCRAM-SHA-256=[name=a,password=p\xe9]", 3),
        ] {
            let error = parse_scram_file(text).unwrap_err();
            let fault = ScramFileFault::NotUtf8;
            assert_eq!(error, ScramFileError::Line { line, fault });
        }
        let error = parse_scram_file(b"\xff").unwrap_err();
        assert_eq!(error.to_string(), "line 1: the text is not valid UTF-8");
    }
}
