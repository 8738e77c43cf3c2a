//! Recognises quotes and invisible characters, and names them for messages.

use core::fmt;

/// A character, displayed as its name and code point: `a carriage return (U+000D)`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NamedCharacter(pub char);

impl fmt::Display for NamedCharacter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = match self.0 {
            '\0' => "a NUL byte, as in UTF-16 text",
            '\t' => "a tab",
            '\n' => "a newline",
            '\r' => "a carriage return",
            '\u{1b}' => "a terminal escape character",
            '\u{a0}' | '\u{2007}' | '\u{202f}' => "a non-breaking space",
            '\u{ad}' => "a soft hyphen",
            '\u{200b}' => "a zero-width space",
            '\u{feff}' => "a byte order mark",
            char::REPLACEMENT_CHARACTER => "the replacement character of a failed decoding",
            '"' => "a double quote",
            '\'' => "a single quote",
            '`' => "a backtick",
            '\u{2013}' => "an en dash",
            '\u{2014}' => "an em dash",
            other if is_typographic_dash(other) => "a typographic dash",
            other if is_quote(other) => "a typographic quote",
            other if other.is_control() => "a control character",
            other if other.is_whitespace() => "a Unicode space",
            _ => "an invisible character",
        };
        write!(f, "{name} (U+{:04X})", u32::from(self.0))
    }
}

/// Returns whether a character is a dash that a word processor puts in place of hyphens.
pub const fn is_typographic_dash(character: char) -> bool {
    matches!(
        character,
        '\u{2010}'..='\u{2015}' | '\u{2212}' | '\u{fe58}' | '\u{fe63}' | '\u{ff0d}'
    )
}

/// Returns whether a character is a quotation mark, or is often used as one.
pub(super) const fn is_quote(character: char) -> bool {
    matches!(
        character,
        '"' | '\''
            | '`'
            | '\u{ab}'
            | '\u{b4}'
            | '\u{bb}'
            | '\u{2018}'..='\u{201f}'
            | '\u{2032}'..='\u{2033}'
            | '\u{2039}'..='\u{203a}'
            | '\u{300c}'..='\u{300f}'
            | '\u{301d}'..='\u{301f}'
            | '\u{ff02}'
            | '\u{ff07}'
    )
}

/// Returns the first invisible character that has no effect on the characters around it.
pub(super) fn first_invisible(text: &str) -> Option<char> {
    let mut base = ' ';
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        if !is_invisible(character) {
            base = character;
        } else if !modifies(character, base, characters.peek().copied()) {
            return Some(character);
        }
    }
    None
}

/// Returns whether an invisible character changes how the visible character `base` before it is
/// drawn. Emoji and scripts such as Persian and Devanagari cannot be written without these.
fn modifies(character: char, base: char, next: Option<char>) -> bool {
    const KEYCAP: char = '\u{20e3}';
    const BLACK_FLAG: char = '\u{1f3f4}';
    // Latin, Greek and Cyrillic letters come before Hebrew, and are never joined.
    let is_shaped = base >= '\u{590}' || matches!(base, '©' | '®');
    match character {
        // The zero-width non-joiner and joiner.
        '\u{200c}' | '\u{200d}' => is_shaped,
        // Variation selectors.
        '\u{fe00}'..='\u{fe0f}' | '\u{e0100}'..='\u{e01ef}' => is_shaped || next == Some(KEYCAP),
        // Tags, which spell the region of a flag.
        '\u{e0020}'..='\u{e007f}' => base == BLACK_FLAG,
        _ => false,
    }
}

fn is_invisible(character: char) -> bool {
    if character.is_ascii() {
        return character.is_ascii_control();
    }
    character.is_control()
        || character.is_whitespace()
        || character == char::REPLACEMENT_CHARACTER
        || is_default_ignorable(character)
}

/// Unicode's property `Default_Ignorable_Code_Point`: characters without a glyph.
const fn is_default_ignorable(character: char) -> bool {
    matches!(
        character,
        '\u{ad}'
            | '\u{34f}'
            | '\u{61c}'
            | '\u{115f}'..='\u{1160}'
            | '\u{17b4}'..='\u{17b5}'
            | '\u{180b}'..='\u{180f}'
            | '\u{200b}'..='\u{200f}'
            | '\u{202a}'..='\u{202e}'
            | '\u{2060}'..='\u{206f}'
            | '\u{3164}'
            | '\u{fe00}'..='\u{fe0f}'
            | '\u{feff}'
            | '\u{ffa0}'
            | '\u{fff0}'..='\u{fff8}'
            | '\u{1bca0}'..='\u{1bca3}'
            | '\u{1d173}'..='\u{1d17a}'
            | '\u{e0000}'..='\u{e0fff}'
    )
}
