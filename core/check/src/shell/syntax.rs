//! Parses the supported subset of shell syntax.
//!
//! The parser stops at the first unsupported construct and never backtracks, so it takes linear
//! time.

use alloc::vec::Vec;

use super::filters::ordinal_pattern_prefix;
use super::outcome::{Stop, UNSUPPORTED_EXPANSION, UNSUPPORTED_SYNTAX};
use crate::container::text::before;

/// The maximum depth of blocks and expansions.
const MAX_NESTING: usize = 8;

const WORD_ENDS: &str = " \t\n;&|()<>";
const BLOCK_ENDS: &str = "then elif else fi } do done";
const RESERVED: &str = "! ]] } case coproc do done elif else esac fi for function if in select then \
    time until while";

/// The redirections that write no file.
const REDIRECTIONS: &str = ">&2,1>&2,2>&1,>/dev/null,> /dev/null,2>/dev/null,2> /dev/null";

/// The operators that may follow the name in `${…}`. Each is listed before its own prefixes.
const PARAMETER_OPERATORS: [&str; 10] = [":-", ":?", "##", "%%", "//", "[1]", "-", "#", "%", ":"];

pub(super) enum WordPart<'a> {
    Literal(&'a str),
    /// `$NAME` or `${NAME<operator><operand>}`.
    Variable {
        name: &'a str,
        /// One of [`PARAMETER_OPERATORS`], or empty.
        operator: &'a str,
        operand: Word<'a>,
    },
    /// `$(…)` around one pipeline.
    CommandSubstitution(Vec<SimpleCommand<'a>>),
    /// `$((…))`
    Arithmetic(Word<'a>),
}

#[derive(Default)]
pub(super) struct Word<'a> {
    /// Each part, and whether it is quoted.
    pub(super) parts: Vec<(WordPart<'a>, bool)>,
    /// The source text of the word.
    pub(super) raw: &'a str,
}

impl Word<'_> {
    pub(super) fn is_assignment(&self) -> bool {
        let parts = self.raw.split_once('=');
        parts.is_some_and(|(name, _)| is_name(name))
    }
}

#[derive(Default)]
pub(super) struct SimpleCommand<'a> {
    pub(super) words: Vec<Word<'a>>,
    /// The zero-based line in the script.
    pub(super) line: usize,
    pub(super) redirects_stdout: bool,
}

/// A part of an `if`. The condition of `else`, and of `{ … }`, is empty.
pub(super) struct Branch<'a> {
    pub(super) condition: Vec<ListItem<'a>>,
    pub(super) body: Vec<ListItem<'a>>,
}

pub(super) enum ShellCommand<'a> {
    Simple(SimpleCommand<'a>),
    Block(Vec<Branch<'a>>),
    /// The condition of a `while` or `until` loop whose body only sleeps and prints.
    Wait(Vec<ListItem<'a>>),
}

/// One command of a command list.
pub(super) struct ListItem<'a> {
    /// The previous status that this command requires: true after `&&`, and false after `||`.
    pub(super) runs_after: Option<bool>,
    pub(super) is_negated: bool,
    pub(super) command: ShellCommand<'a>,
}

pub(super) const fn is_name_char(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

pub(super) fn is_name(text: &str) -> bool {
    text.starts_with(|first: char| !first.is_ascii_digit()) && text.chars().all(is_name_char)
}

pub(super) fn is_file_test(flag: &str) -> bool {
    matches!(flag, "-d" | "-e" | "-f" | "-r" | "-s" | "-w" | "-x")
}

/// Returns whether `word` is in a space-separated list.
pub(super) fn is_in_list(word: &str, list: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}

pub(super) struct Parser<'a> {
    pub(super) rest: &'a str,
    pub(super) line: usize,
    is_bash: bool,
    depth: usize,
}

impl<'a> Parser<'a> {
    pub(super) const fn new(rest: &'a str, is_bash: bool) -> Self {
        Self {
            rest,
            line: 0,
            is_bash,
            depth: 0,
        }
    }

    fn take(&mut self, length: usize) -> &'a str {
        let parts = self.rest.split_at_checked(length);
        let (taken, rest) = parts.unwrap_or((self.rest, ""));
        self.line = self.line.saturating_add(taken.matches('\n').count());
        self.rest = rest;
        taken
    }

    /// Consumes `token` if the input begins with it.
    fn eat(&mut self, token: &str) -> bool {
        self.rest.starts_with(token) && !self.take(token.len()).is_empty()
    }

    fn take_until(&mut self, is_end: impl Fn(char) -> bool) -> &'a str {
        self.take(self.rest.find(is_end).unwrap_or(self.rest.len()))
    }

    /// Skips whitespace and a comment, and returns the next word without consuming it.
    fn peek(&mut self) -> &'a str {
        while self.eat(" ") || self.eat("\t") || self.eat("\\\n") {}
        if self.rest.starts_with('#') {
            self.take_until(|next| next == '\n');
        }
        let mut words = self.rest.split(|next| WORD_ENDS.contains(next));
        words.next().unwrap_or_default()
    }

    fn eat_keyword(&mut self, keyword: &str) -> bool {
        self.peek() == keyword && self.eat(keyword)
    }

    fn nested<T>(&mut self, parse: impl FnOnce(&mut Self) -> Result<T, Stop>) -> Result<T, Stop> {
        let outer = self.depth;
        self.depth = outer.saturating_add(1);
        let parsed = (outer < MAX_NESTING).then(|| parse(self));
        self.depth = outer;
        parsed.ok_or(UNSUPPORTED_SYNTAX)?
    }

    /// Parses the commands of a block or, at the top level, of one line. A shell runs each line
    /// before it parses the next.
    pub(super) fn list(&mut self) -> Result<Vec<ListItem<'a>>, Stop> {
        let mut items = Vec::new();
        let mut runs_after = None;
        let is_top_level = self.depth == 0;
        loop {
            if is_in_list(self.peek(), BLOCK_ENDS) || self.rest.is_empty() {
                let has_end =
                    (is_top_level && self.rest.is_empty()) || (!is_top_level && !items.is_empty());
                let is_complete = has_end && runs_after.is_none();
                return is_complete.then_some(items).ok_or(Stop::SyntaxError);
            } else if self.eat("\n") {
                if is_top_level && runs_after.is_none() {
                    return Ok(items);
                }
                continue;
            } else if self.rest.starts_with([';', '|']) || self.rest.starts_with("&&") {
                return Err(Stop::SyntaxError);
            }
            let is_negated = self.eat_keyword("!");
            let command = match self.peek() {
                "if" | "{" => ShellCommand::Block(self.nested(Self::block)?),
                "while" | "until" => {
                    let condition = self.nested(Self::wait_loop);
                    ShellCommand::Wait(condition.map_err(|_| UNSUPPORTED_SYNTAX)?)
                }
                _ => ShellCommand::Simple(self.simple()?),
            };
            items.push(ListItem {
                runs_after,
                is_negated,
                command,
            });
            self.peek();
            runs_after = match self.rest.as_bytes() {
                [b'&', b'&', ..] | [b'|', b'|', ..] => Some(self.take(2) == "&&"),
                [b'&', ..] => return Err(Stop::Unsupported("a background job")),
                [b'|', ..] => return Err(Stop::Unsupported("a pipeline")),
                [] | [b'\n', ..] => None,
                _ if self.eat(";") => None,
                _ => return Err(UNSUPPORTED_SYNTAX),
            };
        }
    }

    fn block(&mut self) -> Result<Vec<Branch<'a>>, Stop> {
        let mut branches = Vec::new();
        let mut keyword = "if";
        while self.eat_keyword(keyword) {
            let condition = self.list()?;
            self.eat_keyword("then")
                .then_some(())
                .ok_or(Stop::SyntaxError)?;
            let body = self.list()?;
            branches.push(Branch { condition, body });
            keyword = "elif";
        }
        let is_group = branches.is_empty();
        let [last, end] = if is_group { ["{", "}"] } else { ["else", "fi"] };
        if self.eat_keyword(last) {
            let condition = Vec::new();
            let body = self.list()?;
            branches.push(Branch { condition, body });
        }
        self.eat_keyword(end)
            .then_some(branches)
            .ok_or(Stop::SyntaxError)
    }

    /// Parses a loop that only waits, and returns its condition.
    fn wait_loop(&mut self) -> Result<Vec<ListItem<'a>>, Stop> {
        let keyword = self.peek();
        self.eat(keyword);
        let condition = self.list()?;
        let has_body = self.eat_keyword("do");
        let is_idle = |item: &ListItem<'_>| match &item.command {
            ShellCommand::Simple(simple) => {
                let program = simple.words.first();
                program.is_some_and(|word| is_in_list(word.raw, ": echo sleep true"))
            }
            ShellCommand::Block(_) | ShellCommand::Wait(_) => false,
        };
        let only_waits = has_body && self.list()?.iter().all(is_idle) && self.eat_keyword("done");
        only_waits.then_some(condition).ok_or(UNSUPPORTED_SYNTAX)
    }

    fn simple(&mut self) -> Result<SimpleCommand<'a>, Stop> {
        let first = self.peek();
        let mut simple = SimpleCommand {
            line: self.line,
            ..SimpleCommand::default()
        };
        // A line continuation may split a keyword.
        let is_continued = first.ends_with('\\') && !first.contains('=');
        if first.is_empty() || is_continued || is_in_list(first, RESERVED) {
            return Err(UNSUPPORTED_SYNTAX);
        }
        let mut raw = Vec::new();
        while !self.peek().is_empty() || self.rest.starts_with(['<', '>']) {
            let is_next = |token: &&str| first != "[[" && self.rest.starts_with(token);
            if let Some(token) = REDIRECTIONS.split(',').find(is_next) {
                simple.redirects_stdout |= !self.take(token.len()).starts_with('2');
            } else {
                let is_pattern = matches!(*raw, ["[[", _, "=~"]);
                let word = is_pattern.then(|| self.pattern());
                let word = word.unwrap_or_else(|| self.word(WORD_ENDS))?;
                raw.push(word.raw);
                simple.words.push(word);
            }
            if !self.rest.is_empty() && !self.rest.starts_with(|next| " \t\n;&|)".contains(next)) {
                return Err(Stop::Unsupported("a redirection or a function"));
            }
        }
        // Bash refuses a malformed `[[` even in a branch that it does not take.
        let operand = match *raw {
            ["[[", "!", flag, word, "]]"] | ["[[", flag, word, "]]"] if is_file_test(flag) => word,
            ["[[", "-z" | "-n", word, "]]"] => word,
            ["[[", word, "=" | "==" | "!=" | "=~", right, "]]"] if right != "]]" => word,
            [] | ["[[", ..] => return Err(UNSUPPORTED_SYNTAX),
            _ => return Ok(simple),
        };
        let is_supported = self.is_bash && !operand.starts_with(['-', '!', ']', '=']);
        is_supported.then_some(simple).ok_or(UNSUPPORTED_SYNTAX)
    }

    /// Parses the pattern after `=~`. Only bash accepts the parentheses in it.
    fn pattern(&mut self) -> Result<Word<'a>, Stop> {
        let raw = self.take_until(char::is_whitespace);
        ordinal_pattern_prefix(raw).ok_or(UNSUPPORTED_SYNTAX)?;
        let parts = Vec::from([(WordPart::Literal(raw), true)]);
        let word = Word { parts, raw };
        self.is_bash.then_some(word).ok_or(Stop::SyntaxError)
    }

    /// Parses a word up to one of the characters in `ends`. Quotes inside an expansion are
    /// unsupported, because shells handle them differently.
    fn word(&mut self, ends: &str) -> Result<Word<'a>, Stop> {
        let from_start = self.rest;
        let mut parts = Vec::new();
        let mut is_quoted = false;
        loop {
            let is_end = |next| "\"'\\$`".contains(next) || (!is_quoted && ends.contains(next));
            let plain = self.take_until(is_end);
            let is_exact = is_quoted || (plain == "=~" && parts.is_empty());
            if plain.contains('\r') || (!is_exact && plain.contains(['~', '{', '}'])) {
                return Err(UNSUPPORTED_SYNTAX);
            }
            parts.push((WordPart::Literal(plain), is_quoted));
            let (literal, length) = match self.rest.as_bytes() {
                [] if is_quoted => return Err(Stop::SyntaxError),
                [b'"' | b'\'' | b'\\', ..] if ends != WORD_ENDS => {
                    return Err(UNSUPPORTED_EXPANSION);
                }
                [b'\\'] => return Err(UNSUPPORTED_SYNTAX),
                [b'$' | b'`', ..] => {
                    let part = self.nested(|parser| parser.parse_expansion(is_quoted));
                    // Shells parse the inside at different times, so an error there is not certain.
                    parts.push((part.map_err(|_| UNSUPPORTED_EXPANSION)?, is_quoted));
                    continue;
                }
                [b'"', ..] => {
                    is_quoted = !is_quoted;
                    (Some(""), 1)
                }
                [b'\\', b'\n', ..] => {
                    self.take(2);
                    continue;
                }
                [b'\\', b'$' | b'`' | b'"' | b'\\', ..] => (self.rest.get(1..2), 2),
                [b'\\' | b'\'', ..] if is_quoted => (self.rest.get(..1), 1),
                [b'\\', ..] => (self.rest.get(1..2), 2),
                [b'\'', after @ ..] => {
                    let length = after.iter().position(|next| *next == b'\'');
                    let length = length.ok_or(Stop::SyntaxError)?;
                    (self.rest.get(1..=length), length.saturating_add(2))
                }
                _ => break,
            };
            parts.push((WordPart::Literal(literal.ok_or(UNSUPPORTED_SYNTAX)?), true));
            self.take(length);
        }
        let raw = before(from_start, self.rest);
        Ok(Word { parts, raw })
    }

    fn parse_expansion(&mut self, is_quoted: bool) -> Result<WordPart<'a>, Stop> {
        let (part, end) = if self.eat("`") {
            let rest = self.take_until(|next| "`\\".contains(next));
            let mut inner = Self { rest, ..*self };
            let pipeline = inner.pipeline().ok().filter(|_| inner.rest.is_empty());
            (
                WordPart::CommandSubstitution(pipeline.ok_or(UNSUPPORTED_SYNTAX)?),
                "`",
            )
        } else if self.eat("$((") {
            (WordPart::Arithmetic(self.word("()")?), "))")
        } else if self.eat("$(") {
            (WordPart::CommandSubstitution(self.pipeline()?), ")")
        } else {
            let has_braces = self.eat("$") && self.eat("{");
            let name = self.take_until(|next| !is_name_char(next));
            if name.is_empty() && !has_braces && is_quoted && self.rest.starts_with('"') {
                return Ok(WordPart::Literal("$"));
            } else if !is_name(name) || self.rest.starts_with("\\\n") {
                return Err(UNSUPPORTED_SYNTAX);
            } else if !has_braces || self.eat("}") {
                return Ok(WordPart::Variable {
                    name,
                    operator: "",
                    operand: Word::default(),
                });
            }
            let operator = PARAMETER_OPERATORS
                .into_iter()
                .find(|operator| self.eat(operator));
            let operator = operator.ok_or(UNSUPPORTED_SYNTAX)?;
            let operand = self.word("}()")?;
            (
                WordPart::Variable {
                    name,
                    operator,
                    operand,
                },
                "}",
            )
        };
        self.eat(end).then_some(part).ok_or(UNSUPPORTED_SYNTAX)
    }

    fn pipeline(&mut self) -> Result<Vec<SimpleCommand<'a>>, Stop> {
        let mut commands = Vec::from([self.simple()?]);
        while self.eat("|") {
            commands.push(self.simple()?);
        }
        Ok(commands)
    }
}
