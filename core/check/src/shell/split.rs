//! Lists the simple commands of a script, without regard to its control flow.

use alloc::string::String;
use alloc::vec::Vec;
use core::mem::take;

use super::syntax::is_name_char;
use crate::container::limits::MAX_DEPTH;
use crate::container::text::{UNKNOWN, before};

/// The simple commands of a script. A substitution comes before the command that it is part of.
pub(crate) struct SplitScript {
    pub(crate) commands: Vec<SplitCommand>,
    /// False if a construct may hide a command or an assignment.
    pub(crate) is_exact: bool,
}

pub(crate) struct SplitCommand {
    /// The words without their quotes, and with [`UNKNOWN`] for each expansion. `<` and `>` are words
    /// of their own.
    pub(crate) words: Vec<String>,
    /// The line at which the command begins, from 0.
    pub(crate) line: usize,
    /// False if the command may have more words.
    pub(crate) is_exact: bool,
}

impl SplitScript {
    pub(crate) fn new(text: &str) -> Self {
        let mut splitter = Splitter {
            rest: text,
            is_exact: true,
            ..Splitter::default()
        };
        while splitter.outer.len() <= MAX_DEPTH
            && let Some(character) = splitter.next()
        {
            splitter.add(character);
        }
        let is_closed = splitter.quote.is_none() && splitter.outer.is_empty();
        splitter.current.may_continue |= !is_closed;
        splitter.end_command();
        Self {
            commands: splitter.commands,
            is_exact: splitter.is_exact && is_closed,
        }
    }
}

#[derive(Default)]
struct UnfinishedCommand {
    words: Vec<String>,
    /// `None` between two words. A pair of quotes begins an empty word.
    word: Option<String>,
    line: Option<usize>,
    may_continue: bool,
    /// True inside `[[ … ]]`, where `&&` and `||` do not end the command.
    is_in_brackets: bool,
    /// The quote that continues after a nested command.
    suspended_quote: Option<char>,
}

#[derive(Default)]
struct Splitter<'a> {
    rest: &'a str,
    line: usize,
    is_exact: bool,
    commands: Vec<SplitCommand>,
    current: UnfinishedCommand,
    quote: Option<char>,
    /// The words that end the here-documents of the current line.
    delimiters: Vec<&'a str>,
    /// The commands around the current subshell.
    outer: Vec<UnfinishedCommand>,
}

impl<'a> Splitter<'a> {
    fn next(&mut self) -> Option<char> {
        let mut characters = self.rest.chars();
        let character = characters.next()?;
        self.rest = characters.as_str();
        self.line = self.line.saturating_add((character == '\n').into());
        Some(character)
    }

    fn eat(&mut self, expected: &[char]) -> bool {
        self.rest.starts_with(expected) && self.next().is_some()
    }

    fn take_while(&mut self, keeps: impl Fn(char) -> bool) -> &'a str {
        let start = self.rest;
        while self.rest.starts_with(&keeps) {
            self.next();
        }
        before(start, self.rest)
    }

    /// Consumes the text up to and with `end`, and returns it without `end`.
    fn take_through(&mut self, end: char) -> &'a str {
        let text = self.take_while(|next| next != end);
        self.next();
        text
    }

    fn word(&mut self) -> &mut String {
        self.current.line.get_or_insert(self.line);
        self.current.word.get_or_insert_default()
    }

    fn add(&mut self, character: char) {
        let is_word_start = self.current.word.is_none();
        match (character, self.quote) {
            (_, Some(quote)) if character == quote => self.quote = None,
            (_, Some('\'')) => self.word().push(character),
            ('\\', Some(_)) if !self.rest.starts_with(['$', '`', '"', '\\', '\n']) => {
                self.word().push(character);
            }
            ('\\', _) => {
                if let Some(escaped) = self.next().filter(|next| *next != '\n') {
                    self.word().push(escaped);
                }
            }
            ('`', _) => {
                self.word().push(UNKNOWN);
                self.take_through('`');
                self.is_exact = false;
            }
            ('$', _) => self.add_expansion(),
            ('"' | '\'', None) => {
                self.word();
                self.quote = Some(character);
            }
            ('~', None) if is_word_start => self.word().push(UNKNOWN),
            ('#', None) if is_word_start => drop(self.take_while(|next| next != '\n')),
            ('<' | '>', None) => self.add_redirection(character),
            ('\n', None) => {
                self.end_command();
                for delimiter in take(&mut self.delimiters) {
                    self.skip_here_document(delimiter);
                }
            }
            ('&' | '|', None)
                if self.current.is_in_brackets && self.current.word.as_deref() != Some("]]") =>
            {
                self.end_word();
            }
            ('(', None) => self.open_subshell(),
            (')', None) => self.close_subshell(),
            (';' | '&' | '|', None) => self.end_command(),
            (' ' | '\t', None) => self.end_word(),
            _ => self.word().push(character),
        }
    }

    fn add_expansion(&mut self) {
        let inside = if self.eat(&['{']) {
            self.take_through('}')
        } else if self.eat(&['(']) {
            self.word().push(UNKNOWN);
            self.open_subshell();
            let arithmetic = self.eat(&['(']).then(|| self.take_through(')'));
            self.is_exact &= !arithmetic.is_some_and(|it| it.contains(['=', '(', '`']));
            // Each further parenthesis would close the subshell.
            for _ in arithmetic.unwrap_or_default().matches('(') {
                self.take_through(')');
            }
            return;
        } else {
            let name = self.take_while(is_name_char);
            let is_quoted_text = self.quote.is_none() && self.rest.starts_with(['\'', '"']);
            if name.is_empty() && !self.eat(&['!', '#', '$', '*', '-', '?', '@']) && !is_quoted_text
            {
                return self.word().push('$');
            }
            name
        };
        self.is_exact &= !inside.contains(['=', '(', '`']);
        self.word().push(UNKNOWN);
    }

    fn add_redirection(&mut self, operator: char) {
        if self.eat(&['(']) {
            self.word().push(UNKNOWN);
            return self.open_subshell();
        }
        let is_descriptor = |word: &mut String| word.parse::<u8>().is_ok();
        self.current.word.take_if(is_descriptor);
        self.end_word();
        if self.eat(&[operator]) && operator == '<' && !self.eat(&['<']) {
            self.eat(&['-']);
            let word = self.rest.trim_start_matches([' ', '\t']);
            let word = word
                .split(|next: char| next.is_whitespace() || ";&|<>)".contains(next))
                .next();
            self.delimiters
                .extend(word.map(|it| it.trim_matches(['"', '\'', '\\'])));
        }
        self.eat(&['&', '|']);
        self.word().push(operator);
        self.end_word();
    }

    fn skip_here_document(&mut self, delimiter: &str) {
        while !self.rest.is_empty() {
            let line = self.take_through('\n');
            self.is_exact &= !line.contains('`') && !line.contains("$(");
            if line.trim_start_matches('\t') == delimiter {
                return;
            }
        }
        self.is_exact = false;
    }

    fn end_word(&mut self) {
        let Some(word) = self.current.word.take() else {
            return;
        };
        if matches!(&*word, "[[" | "]]") {
            self.current.is_in_brackets = word == "[[";
        }
        self.current.words.push(word);
    }

    fn end_command(&mut self) {
        self.end_word();
        let command = take(&mut self.current);
        self.commands.extend(command.line.map(|line| SplitCommand {
            words: command.words,
            line,
            is_exact: !command.may_continue,
        }));
    }

    fn open_subshell(&mut self) {
        self.current.suspended_quote = self.quote.take();
        self.outer.push(take(&mut self.current));
    }

    /// A parenthesis that closes nothing ends a pattern of `case`.
    fn close_subshell(&mut self) {
        let Some(outer) = self.outer.pop() else {
            self.is_exact = false;
            self.current = UnfinishedCommand::default();
            return;
        };
        self.end_command();
        self.quote = outer.suspended_quote;
        self.current = outer;
    }
}
