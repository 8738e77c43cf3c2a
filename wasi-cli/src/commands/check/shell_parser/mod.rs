//! Parses shell scripts for `check`, with the parser of the shell `brush`.

mod errors;
mod nesting;
mod tree;

use krabka_format_check::shell::syntax::{ParseError, ShellParser, Statement};

pub(super) struct BashParser;

impl ShellParser for BashParser {
    fn parse(&self, text: &str, first_line: usize) -> Result<Vec<Statement>, ParseError> {
        tree::Converter::new(first_line).statements(text)
    }
}
