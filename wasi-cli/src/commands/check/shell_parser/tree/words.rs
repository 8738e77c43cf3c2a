//! Converts words. The parser returns the inside of an expansion as text, which is parsed in turn.

use brush_parser::word::{
    self, ParameterExpr, ParameterTestType, SubstringMatchKind, WordPiece, WordPieceWithSource,
};
use brush_parser::{ParserOptions, WordParseError, ast};
use krabka_format_check::shell::syntax::{Word, WordPart};

use super::Converter;
use crate::commands::check::shell_parser::nesting::is_shallow_word;

/// The maximum nesting of expansions.
const MAX_DEPTH: usize = 8;

type ParsePieces = fn(&str, &ParserOptions) -> Result<Vec<WordPieceWithSource>, WordParseError>;

pub(super) fn of_part(part: WordPart, raw: &str) -> Word {
    Word {
        parts: vec![(part, true)],
        raw: raw.into(),
    }
}

pub(super) fn literal(text: &str) -> Word {
    of_part(WordPart::Literal(text.into()), text)
}

impl Converter {
    pub(super) fn word(self, word: &ast::Word) -> Word {
        self.parse_word(&word.value, self.line_of(word))
    }

    pub(super) fn words(self, words: &[ast::Word]) -> Vec<Word> {
        words.iter().map(|word| self.word(word)).collect()
    }

    pub(super) fn assignment(self, assignment: &ast::Assignment, word: &ast::Word) -> Word {
        let ast::AssignmentValue::Array(elements) = &assignment.value else {
            return self.word(word);
        };
        let line = self.line_of(word);
        let element = |(key, value): &(Option<ast::Word>, ast::Word)| {
            let value = self.parse_word(&value.value, line);
            // A key changes the order of the elements.
            if key.is_some() {
                of_part(WordPart::Other(value), "")
            } else {
                value
            }
        };
        let name = word.value.split('(').next().unwrap_or_default();
        let mut array = of_part(WordPart::Literal(name.into()), &word.value);
        let elements = WordPart::Array(elements.iter().map(element).collect());
        array.parts.push((elements, true));
        array
    }

    pub(super) fn here_document(self, document: &ast::IoHereDocument) -> Word {
        let text = &document.doc.value;
        // Only its commands and its mentions of a format matter, so variables may stay as they are.
        if document.requires_expansion && (text.contains("$(") || text.contains('`')) {
            self.parse_with(word::parse_heredoc, text, self.line_of(&document.doc))
        } else {
            literal(text)
        }
    }

    pub(super) fn parse_word(self, raw: &str, line: usize) -> Word {
        if raw.is_empty() {
            return Word::default();
        }
        self.parse_with(word::parse, raw, line)
    }

    fn parse_with(self, parse: ParsePieces, raw: &str, line: usize) -> Word {
        let is_shallow = self.depth <= MAX_DEPTH && is_shallow_word(raw);
        let Some(Ok(pieces)) = is_shallow.then(|| parse(raw, &ParserOptions::default())) else {
            return of_part(WordPart::Unparsed, raw);
        };
        let mut word = Word {
            parts: Vec::new(),
            raw: raw.into(),
        };
        let inner = Self {
            first_line: line,
            depth: self.depth + 1,
        };
        inner.add_pieces(&pieces, false, &mut word);
        word
    }

    fn add_pieces(self, pieces: &[WordPieceWithSource], is_quoted: bool, word: &mut Word) {
        let inside = |text: &str| self.parse_word(text, self.first_line);
        let quoted = |text: &str| (WordPart::Literal(text.into()), true);
        for piece in pieces {
            let from_piece = word.raw.get(piece.start_index..).unwrap_or_default();
            let source = from_piece.get(..piece.end_index - piece.start_index);
            let source = source.unwrap_or_default();
            let part = match &piece.piece {
                // The parser takes an invalid expansion for text.
                WordPiece::Text(_) if from_piece.starts_with("${") => WordPart::Unparsed,
                WordPiece::Text(text) => WordPart::Literal(text.clone()),
                WordPiece::SingleQuotedText(text) => {
                    word.parts.push(quoted(text));
                    continue;
                }
                WordPiece::EscapeSequence(text) => {
                    word.parts.push(quoted(text.get(1..).unwrap_or_default()));
                    continue;
                }
                WordPiece::DoubleQuotedSequence(inner) => {
                    word.parts.push(quoted(""));
                    self.add_pieces(inner, true, word);
                    continue;
                }
                WordPiece::GettextDoubleQuotedSequence(_) => {
                    WordPart::Other(inside(source.get(1..).unwrap_or_default()))
                }
                WordPiece::AnsiCQuotedText(_) | WordPiece::TildeExpansion(_) => {
                    WordPart::Other(Word::default())
                }
                WordPiece::ParameterExpansion(expression) => {
                    match split_variable(expression, source) {
                        Some((name, operator, operand)) => WordPart::Variable {
                            name: name.into(),
                            operator,
                            operand: inside(operand),
                        },
                        None => WordPart::Other(inside(source.trim_prefix("${").trim_suffix('}'))),
                    }
                }
                // Shells read a backslash between backticks differently.
                WordPiece::BackquotedCommandSubstitution(text) if source.contains('\\') => {
                    WordPart::Other(of_part(self.substitution(text), text))
                }
                WordPiece::CommandSubstitution(text)
                | WordPiece::BackquotedCommandSubstitution(text) => self.substitution(text),
                WordPiece::ArithmeticExpression(expression) if source.starts_with("$((") => {
                    WordPart::Arithmetic(inside(&expression.value))
                }
                WordPiece::ArithmeticExpression(expression) => {
                    WordPart::Other(inside(&expression.value))
                }
            };
            word.parts.push((part, is_quoted));
        }
    }

    fn substitution(self, text: &str) -> WordPart {
        self.statements(text)
            .map_or(WordPart::Unparsed, |statements| {
                WordPart::CommandSubstitution(
                    statements.into_iter().flat_map(|it| it.items).collect(),
                )
            })
    }
}

/// Returns the name, the operator and the operand of an expansion that the core knows.
fn split_variable<'a>(
    expression: &ParameterExpr,
    source: &'a str,
) -> Option<(&'a str, &'static str, &'a str)> {
    let with_colon = |test: &ParameterTestType, operator: &'static str| match test {
        ParameterTestType::UnsetOrNull => operator,
        ParameterTestType::Unset => operator.trim_prefix(':'),
    };
    let operator = match expression {
        ParameterExpr::Parameter { .. } => "",
        ParameterExpr::UseDefaultValues { test_type, .. } => with_colon(test_type, ":-"),
        ParameterExpr::AssignDefaultValues { test_type, .. } => with_colon(test_type, ":="),
        ParameterExpr::IndicateErrorIfNullOrUnset { test_type, .. } => with_colon(test_type, ":?"),
        ParameterExpr::UseAlternativeValue { test_type, .. } => with_colon(test_type, ":+"),
        ParameterExpr::RemoveSmallestSuffixPattern { .. } => "%",
        ParameterExpr::RemoveLargestSuffixPattern { .. } => "%%",
        ParameterExpr::RemoveSmallestPrefixPattern { .. } => "#",
        ParameterExpr::RemoveLargestPrefixPattern { .. } => "##",
        ParameterExpr::Substring { .. } => ":",
        ParameterExpr::ReplaceSubstring {
            match_kind: SubstringMatchKind::Anywhere,
            ..
        } => "//",
        _ => return None,
    };
    let inside = source
        .strip_circumfix("${", '}')
        .or(source.strip_prefix('$'))?;
    let (name, operand) = match operator {
        "" => (inside, ""),
        _ => inside.split_once(operator)?,
    };
    // An indirect name, or a subscript that is computed, names no variable by itself.
    let is_plain = |next: char| next.is_ascii_alphanumeric() || "_[]@*#?".contains(next);
    (!name.is_empty() && name.chars().all(is_plain)).then_some((name, operator, operand))
}
