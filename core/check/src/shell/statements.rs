//! Hands a script to the parser a few lines at a time.
//!
//! A shell runs each statement before it parses the next, so a late syntax error does not undo the
//! earlier ones. And the memory of a check does not grow with the script.

use alloc::vec::{IntoIter, Vec};

use super::syntax::{ParseError, ShellParser, Statement};

/// The parser gets at most this much at a time. Its tree takes up to a thousand times as much.
const MAX_STATEMENT_BYTES: usize = 128 << 10;

/// After an error, the end of each statement is searched line by line, for this many lines.
const MAX_SEARCHED_LINES: usize = 512;

/// The rest of a script, from the first statement that was not parsed.
pub(crate) struct Unparsed<'a> {
    pub(crate) text: &'a str,
    /// The line in the script, from 0.
    pub(crate) line: usize,
    /// True if every shell refuses the statement.
    pub(crate) is_syntax_error: bool,
}

/// Yields the statements of a script. An error is the last item.
pub(crate) struct Statements<'a> {
    parser: &'a dyn ShellParser,
    rest: &'a str,
    line: usize,
    parsed: IntoIter<Statement>,
    has_seen_error: bool,
}

impl<'a> Statements<'a> {
    pub(crate) fn new(text: &'a str, first_line: usize, parser: &'a dyn ShellParser) -> Self {
        Self {
            parser,
            rest: text,
            line: first_line,
            parsed: Vec::new().into_iter(),
            has_seen_error: false,
        }
    }

    /// Parses the next lines, and takes more while they are incomplete.
    fn parse_next(&mut self) -> Result<(), ParseError> {
        const TOO_LONG: ParseError = ParseError {
            is_incomplete: false,
            is_certain: false,
        };
        let (mut length, mut line_count, mut next_attempt) = (0_usize, 0_usize, 1);
        let mut may_have_passed_end = false;
        for line in self.rest.split_inclusive('\n') {
            length = length.saturating_add(line.len());
            line_count = line_count.saturating_add(1);
            if length > MAX_STATEMENT_BYTES {
                break;
            }
            let (text, rest) = self.rest.split_at_checked(length).ok_or(TOO_LONG)?;
            if !rest.is_empty() && (line_count < next_attempt || line.ends_with("\\\n")) {
                may_have_passed_end |= line_count < next_attempt;
                continue;
            }
            match self.parser.parse(text, self.line) {
                Ok(statements) => {
                    self.parsed = statements.into_iter();
                    self.rest = rest;
                    self.line = self.line.saturating_add(line_count);
                    return Ok(());
                }
                Err(error) if !error.is_incomplete || rest.is_empty() => {
                    let is_certain = error.is_certain && !may_have_passed_end;
                    return Err(ParseError {
                        is_certain,
                        ..error
                    });
                }
                // Doubling keeps the time linear, but may take in a later, faulty statement.
                Err(_) if self.has_seen_error && line_count < MAX_SEARCHED_LINES => {}
                Err(_) => next_attempt = line_count.saturating_mul(2),
            }
        }
        Err(TOO_LONG)
    }
}

impl<'a> Iterator for Statements<'a> {
    type Item = Result<Statement, Unparsed<'a>>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some(statement) = self.parsed.next() {
                return Some(Ok(statement));
            }
            if self.rest.is_empty() {
                return None;
            }
            match self.parse_next() {
                Ok(()) => {}
                Err(_) if !self.has_seen_error => self.has_seen_error = true,
                Err(error) => {
                    return Some(Err(Unparsed {
                        text: core::mem::take(&mut self.rest),
                        line: self.line,
                        is_syntax_error: error.is_certain,
                    }));
                }
            }
        }
    }
}
