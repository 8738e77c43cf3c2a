//! Decides whether a shell would also refuse what the parser refuses.
//!
//! The parser lacks a few constructs of bash. So its error is certain only in the most basic syntax.

use brush_parser::{Token, TokenizerError, TokenizerOptions, uncached_tokenize_str};
use krabka_format_check::shell::syntax::ParseError;

/// The error for a text that is beyond a limit, or that shells read differently.
pub(super) const UNSUPPORTED: ParseError = ParseError {
    is_incomplete: false,
    is_certain: false,
};

const BASIC_OPERATORS: [&str; 8] = ["\n", ";", "&&", "||", "|", ">", ">>", ">&"];
const OTHER_KEYWORDS: [&str; 9] = [
    "[[", "]]", "case", "coproc", "for", "function", "in", "select", "time",
];

pub(super) fn of_tokenizer(error: &TokenizerError, text: &str) -> ParseError {
    let is_certain = match error {
        // Shells read a quote inside an expansion differently.
        TokenizerError::UnterminatedSingleQuote(start)
        | TokenizerError::UnterminatedDoubleQuote(start) => text
            .split_at_checked(start.byte_offset)
            .is_some_and(|(before, after)| {
                let tokens = uncached_tokenize_str(before, &TokenizerOptions::default());
                tokens.is_ok_and(|tokens| tokens.iter().all(is_basic))
                    && !(after.starts_with('"') && after.contains('\'') && after.contains("${"))
            }),
        _ => false,
    };
    ParseError {
        is_incomplete: error.is_incomplete(),
        is_certain,
    }
}

pub(super) fn of_parser(error: &brush_parser::ParseError, tokens: &[Token]) -> ParseError {
    // After an assignment or a redirection, a shell takes a keyword for the name of a program.
    let may_hide_keyword = |[before, last, next]: &[Token; 3]| {
        let is_prefix = last.to_str().contains('=') || before.to_str().starts_with('>');
        is_prefix && matches!(last, Token::Word(..)) && is_keyword(next)
    };
    let starts_with_prefix =
        matches!(tokens, [first, next, ..] if first.to_str().contains('=') && is_keyword(next));
    ParseError {
        is_incomplete: matches!(error, brush_parser::ParseError::ParsingAtEndOfInput),
        is_certain: tokens.iter().all(is_basic)
            && !starts_with_prefix
            && !tokens.array_windows().any(may_hide_keyword),
    }
}

fn is_basic(token: &Token) -> bool {
    match token {
        Token::Operator(operator, _) => BASIC_OPERATORS.contains(&operator.as_str()),
        Token::Word(word, _) => !OTHER_KEYWORDS.contains(&word.as_str()),
    }
}

/// Returns whether a token is a keyword of the basic syntax.
pub(super) fn is_keyword(token: &Token) -> bool {
    matches!(
        token.to_str(),
        "!" | "{"
            | "}"
            | "do"
            | "done"
            | "elif"
            | "else"
            | "esac"
            | "fi"
            | "if"
            | "then"
            | "until"
            | "while"
    )
}
