//! Parses `sasl.jaas.config` as Kafka's `JaasConfig` does with Java's `StreamTokenizer`.
//!
//! The parser makes one pass, without recursion. Its errors never quote the input, because a
//! misplaced quotation mark can move a password into any token.

use alloc::string::String;
use alloc::vec::Vec;
use core::iter::Peekable;
use core::str::Chars;

use zeroize::Zeroizing;

/// The maximum length of a line that is checked.
pub(super) const MAX_BYTES: usize = 256 << 10;

const CONTROL_FLAGS: [&str; 4] = ["REQUIRED", "REQUISITE", "SUFFICIENT", "OPTIONAL"];

/// Text from a login entry. It may be a password, so it is zeroed on drop.
type LoginText = Zeroizing<String>;

/// `MODULE FLAG [NAME=VALUE]... ;`
pub(super) struct LoginEntry {
    pub(super) module: LoginText,
    options: Vec<LoginOption>,
}

struct LoginOption {
    name: LoginText,
    value: LoginText,
}

/// The reason why Kafka refuses a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
pub(super) enum SyntaxError {
    #[display("Login module not specified in JAAS config. Begin with the module's class name.")]
    NoModule,
    #[display(
        "Invalid login module control flag in JAAS config. Write 'required' after the class, and \
         no braces or quotation marks around the entry."
    )]
    NoFlag,
    #[display(
        "Value not specified for option {number} in JAAS config. Write NAME=\"VALUE\", with \
         quotation marks, and without commas between the options."
    )]
    NoValue { number: usize },
    #[display(
        "JAAS config entry not terminated by semi-colon. End the entry with a semicolon, and \
         each of its earlier lines with a backslash."
    )]
    NoSemicolon,
    #[display(
        "JAAS config continues after the semi-colon, but should be 1 module. Remove the \
               rest."
    )]
    TrailingText,
}

impl LoginEntry {
    pub(super) fn parse(line: &str) -> Result<Self, SyntaxError> {
        let mut tokens = Tokens(line.chars().peekable());
        let module = tokens.text().filter(|module| !module.is_empty());
        let module = module.ok_or(SyntaxError::NoModule)?;
        let is_flag = |flag: &LoginText| {
            CONTROL_FLAGS.contains(&Zeroizing::new(flag.to_uppercase()).as_str())
        };
        tokens.text().filter(is_flag).ok_or(SyntaxError::NoFlag)?;
        let mut options = Vec::new();
        loop {
            let name = match tokens.next().ok_or(SyntaxError::NoSemicolon)? {
                Token::Symbol(';') => break,
                Token::Text(name) => name,
                // Kafka treats any other token as an option without a name.
                Token::Symbol(_) | Token::Number => LoginText::default(),
            };
            let has_equals_sign = matches!(tokens.next(), Some(Token::Symbol('=')));
            let number = options.len().saturating_add(1);
            if !has_equals_sign {
                return Err(SyntaxError::NoValue { number });
            }
            let value = tokens.text().ok_or(SyntaxError::NoValue { number })?;
            options.push(LoginOption { name, value });
        }
        match tokens.next() {
            Some(_) => Err(SyntaxError::TrailingText),
            None => Ok(Self { module, options }),
        }
    }

    /// Lists the passwords that a PLAIN server accepts (`PlainServerCallbackHandler`).
    pub(super) fn accepted_passwords(&self) -> impl Iterator<Item = &str> {
        let users = self
            .options
            .iter()
            .filter(|it| it.name.starts_with("user_"));
        users.map(|option| option.value.as_str())
    }

    /// Returns the value of the last option with this name.
    pub(super) fn option(&self, name: &str) -> Option<&str> {
        let found = self.options.iter().rfind(|option| *option.name == name)?;
        Some(&found.value)
    }
}

/// Returns the names before the opening braces of a JAAS file. Java's `ConfigFile` has the same
/// comments and quotation marks.
pub(super) fn section_names(file: &str) -> Vec<LoginText> {
    let mut names = Vec::new();
    let mut last_text = None;
    for token in Tokens(file.chars().peekable()) {
        match token {
            Token::Text(text) => last_text = Some(text),
            Token::Symbol('{') => names.extend(last_text.take()),
            Token::Symbol(_) | Token::Number => last_text = None,
        }
    }
    names
}

enum Token {
    /// A word, or what is between quotation marks.
    Text(LoginText),
    Number,
    Symbol(char),
}

struct Tokens<'a>(Peekable<Chars<'a>>);

impl Iterator for Tokens<'_> {
    type Item = Token;

    fn next(&mut self) -> Option<Token> {
        loop {
            match self.0.next()? {
                '\0'..=' ' => {}
                '/' => self.skip_comment(),
                quote @ ('"' | '\'') => return Some(Token::Text(self.quoted(quote))),
                first @ ('0'..='9' | '.' | '-') => return Some(self.number(first)),
                first if is_letter(first) => return Some(Token::Text(self.word(first))),
                symbol => return Some(Token::Symbol(symbol)),
            }
        }
    }
}

impl Tokens<'_> {
    /// Takes the next token, and returns its text if it has one.
    fn text(&mut self) -> Option<LoginText> {
        match self.next()? {
            Token::Text(text) => Some(text),
            Token::Number | Token::Symbol(_) => None,
        }
    }

    /// Skips a comment. Even a single slash comments out the rest of its line.
    fn skip_comment(&mut self) {
        if self.0.next_if_eq(&'*').is_none() {
            while self.0.next_if(|next| !is_line_end(*next)).is_some() {}
            return;
        }
        while let Some(character) = self.0.next() {
            if character == '*' && self.0.next_if_eq(&'/').is_some() {
                return;
            }
        }
    }

    /// A number ends at its second point, or at the first letter.
    fn number(&mut self, first: char) -> Token {
        let mut has_point = first == '.';
        while let Some(character) = self
            .0
            .next_if(|next| next.is_ascii_digit() || *next == '.' && !has_point)
        {
            has_point |= character == '.';
        }
        Token::Number
    }

    fn word(&mut self, first: char) -> LoginText {
        let mut word = Zeroizing::new(String::from(first));
        let continues_token =
            |next: &char| is_letter(*next) || matches!(next, '0'..='9' | '.' | '-');
        while let Some(character) = self.0.next_if(continues_token) {
            word.push(character);
        }
        word
    }

    /// Reads a quoted string. A line end also terminates it.
    fn quoted(&mut self, quote: char) -> LoginText {
        let mut text = LoginText::default();
        let continues_token = |character: &char| *character != quote && !is_line_end(*character);
        while let Some(character) = self.0.next().filter(continues_token) {
            match character {
                '\\' => text.extend(self.escaped()),
                _ => text.push(character),
            }
        }
        text
    }

    fn escaped(&mut self) -> Option<char> {
        Some(match self.0.next()? {
            first @ '0'..='7' => {
                let mut code = first.to_digit(8)?;
                for _ in 0..if first <= '3' { 2 } else { 1 } {
                    if let Some(digit) = self.0.next_if(|next| next.is_digit(8)) {
                        code = (code << 3) | digit.to_digit(8)?;
                    }
                }
                char::from_u32(code)?
            }
            'a' => '\x07',
            'b' => '\x08',
            'f' => '\x0c',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'v' => '\x0b',
            other => other,
        })
    }
}

const fn is_letter(character: char) -> bool {
    matches!(character, 'a'..='z' | 'A'..='Z' | '_' | '$' | '\u{a0}'..)
}

const fn is_line_end(character: char) -> bool {
    matches!(character, '\n' | '\r')
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The escapes are those of the documentation of `StreamTokenizer.quoteChar`.
    #[test]
    fn reads_the_last_value_of_an_option() {
        let entry = LoginEntry::parse(r#"M optional a=x a='\101\t\"' /* b=1 */ b=x-1.$;"#).unwrap();
        assert_eq!(entry.option("a"), Some("A\t\""));
        assert_eq!(entry.option("b"), Some("x-1.$"));
        assert_eq!(entry.option("c"), None);
    }

    #[test]
    fn says_which_part_is_wrong() {
        for (line, expected) in [
            ("", SyntaxError::NoModule),
            ("KafkaServer { M required; };", SyntaxError::NoFlag),
            ("M required a=b, c=d;", SyntaxError::NoValue { number: 2 }),
            ("M required a=b/c;", SyntaxError::NoSemicolon),
            ("M required; N required;", SyntaxError::TrailingText),
        ] {
            assert_eq!(LoginEntry::parse(line).err(), Some(expected), "{line}");
        }
    }
}
