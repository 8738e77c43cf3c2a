//! The forms of the shell that are followed. The parser stops at the first other one, and never goes
//! back, so its time is linear.

use alloc::vec::Vec;

use super::filters::before_ordinal;
use super::outcome::{EXPANSION, SYNTAX, Stop};
use crate::container::text::before;

/// The maximum depth of blocks and expansions.
const MOST_NESTED: usize = 8;

const WORD_ENDS: &str = " \t\n;&|()<>";
const BLOCK_ENDS: &str = "then elif else fi }";
const RESERVED: &str = "! ]] } case coproc do done elif else esac fi for function if in select then \
    time until while";

/// The redirections that write no file.
const REDIRECTIONS: &str = ">&2,1>&2,2>&1,>/dev/null,> /dev/null,2>/dev/null,2> /dev/null";

/// What may follow the name in `${…}`. A sign comes before those with which it begins.
const SIGNS: [&str; 10] = [":-", ":?", "##", "%%", "//", "[1]", "-", "#", "%", ":"];

pub(super) enum WordPart<'a> {
    Literal(&'a str),
    /// The name, one of [`SIGNS`] or none, and what follows that.
    Variable(&'a str, &'a str, Word<'a>),
    /// `$(…)` around one pipeline.
    Output(Vec<Simple<'a>>),
    Sum(Word<'a>),
}

#[derive(Default)]
pub(super) struct Word<'a> {
    /// Each part, and whether it is quoted.
    pub(super) parts: Vec<(WordPart<'a>, bool)>,
    pub(super) written: &'a str,
}

impl Word<'_> {
    pub(super) fn is_assignment(&self) -> bool {
        let parts = self.written.split_once('=');
        parts.is_some_and(|(name, _)| is_name(name))
    }
}

#[derive(Default)]
pub(super) struct Simple<'a> {
    pub(super) words: Vec<Word<'a>>,
    /// The number of lines before it.
    pub(super) line: usize,
    pub(super) diverts_output: bool,
}

/// A part of an `if`. The condition of `else`, and of `{ … }`, is empty.
pub(super) struct Branch<'a> {
    pub(super) condition: Vec<Item<'a>>,
    pub(super) body: Vec<Item<'a>>,
}

pub(super) enum ShellCommand<'a> {
    Simple(Simple<'a>),
    Block(Vec<Branch<'a>>),
}

pub(super) struct Item<'a> {
    /// The status after which it runs: true behind `&&`, and false behind `||`.
    pub(super) runs_after: Option<bool>,
    pub(super) is_negated: bool,
    pub(super) command: ShellCommand<'a>,
}

pub(super) const fn is_of_name(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

pub(super) fn is_name(text: &str) -> bool {
    text.starts_with(|first: char| !first.is_ascii_digit()) && text.chars().all(is_of_name)
}

/// Returns whether a word is in a list with blanks between its words.
pub(super) fn is_among(word: &str, list: &str) -> bool {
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

    fn takes(&mut self, sign: &str) -> bool {
        self.rest.starts_with(sign) && !self.take(sign.len()).is_empty()
    }

    fn take_until(&mut self, is_end: impl Fn(char) -> bool) -> &'a str {
        self.take(self.rest.find(is_end).unwrap_or(self.rest.len()))
    }

    /// Skips blanks and a comment, and returns the text up to the next end of a word.
    fn peek(&mut self) -> &'a str {
        while self.takes(" ") || self.takes("\t") || self.takes("\\\n") {}
        if self.rest.starts_with('#') {
            self.take_until(|next| next == '\n');
        }
        let mut words = self.rest.split(|next| WORD_ENDS.contains(next));
        words.next().unwrap_or_default()
    }

    fn keyword(&mut self, keyword: &str) -> bool {
        self.peek() == keyword && self.takes(keyword)
    }

    fn nested<T>(&mut self, parse: impl FnOnce(&mut Self) -> Result<T, Stop>) -> Result<T, Stop> {
        let outer = self.depth;
        self.depth = outer.saturating_add(1);
        let parsed = (outer < MOST_NESTED).then(|| parse(self));
        self.depth = outer;
        parsed.ok_or(SYNTAX)?
    }

    /// Reads the commands of a block, or else of one line. A shell runs each line before it reads on.
    pub(super) fn list(&mut self) -> Result<Vec<Item<'a>>, Stop> {
        let (mut items, mut runs_after, is_line) = (Vec::new(), None, self.depth == 0);
        loop {
            if is_among(self.peek(), BLOCK_ENDS) || self.rest.is_empty() {
                let has_end = (is_line && self.rest.is_empty()) || (!is_line && !items.is_empty());
                let is_whole = has_end && runs_after.is_none();
                return is_whole.then_some(items).ok_or(Stop::Malformed);
            } else if self.takes("\n") {
                if is_line && runs_after.is_none() {
                    return Ok(items);
                }
                continue;
            } else if self.rest.starts_with([';', '|']) || self.rest.starts_with("&&") {
                return Err(Stop::Malformed);
            }
            let is_negated = self.keyword("!");
            let command = match self.peek() {
                "if" | "{" => ShellCommand::Block(self.nested(Self::block)?),
                _ => ShellCommand::Simple(self.simple()?),
            };
            items.push(Item {
                runs_after,
                is_negated,
                command,
            });
            self.peek();
            runs_after = match self.rest.as_bytes() {
                [b'&', b'&', ..] | [b'|', b'|', ..] => Some(self.take(2) == "&&"),
                [b'&', ..] => return Err(Stop::NotFollowed("a background job")),
                [b'|', ..] => return Err(Stop::NotFollowed("a pipeline")),
                [] | [b'\n', ..] => None,
                _ if self.takes(";") => None,
                _ => return Err(SYNTAX),
            };
        }
    }

    fn block(&mut self) -> Result<Vec<Branch<'a>>, Stop> {
        let (mut branches, mut keyword) = (Vec::new(), "if");
        while self.keyword(keyword) {
            let condition = self.list()?;
            self.keyword("then").then_some(()).ok_or(Stop::Malformed)?;
            let body = self.list()?;
            branches.push(Branch { condition, body });
            keyword = "elif";
        }
        let is_group = branches.is_empty();
        let [last, end] = if is_group { ["{", "}"] } else { ["else", "fi"] };
        if self.keyword(last) {
            let (condition, body) = (Vec::new(), self.list()?);
            branches.push(Branch { condition, body });
        }
        self.keyword(end).then_some(branches).ok_or(Stop::Malformed)
    }

    fn simple(&mut self) -> Result<Simple<'a>, Stop> {
        let (first, mut simple) = (self.peek(), Simple::default());
        simple.line = self.line;
        // A keyword may go on in the next line.
        let is_broken = first.ends_with('\\') && !first.contains('=');
        if first.is_empty() || is_broken || is_among(first, RESERVED) {
            return Err(SYNTAX);
        }
        let mut written = Vec::new();
        while !self.peek().is_empty() || self.rest.starts_with(['<', '>']) {
            let is_next = |sign: &&str| first != "[[" && self.rest.starts_with(sign);
            if let Some(sign) = REDIRECTIONS.split(',').find(is_next) {
                simple.diverts_output |= !self.take(sign.len()).starts_with('2');
            } else {
                let is_pattern = matches!(*written, ["[[", _, "=~"]);
                let word = is_pattern.then(|| self.pattern());
                let word = word.unwrap_or_else(|| self.word(WORD_ENDS))?;
                written.push(word.written);
                simple.words.push(word);
            }
            if !self.rest.is_empty() && !self.rest.starts_with(|next| " \t\n;&|)".contains(next)) {
                return Err(Stop::NotFollowed("a redirection or a function"));
            }
        }
        // Bash refuses a malformed `[[` even in a branch that it does not take.
        let operand = match *written {
            ["[[", "!", "-f", word, "]]"] | ["[[", "-z" | "-n" | "-f", word, "]]"] => word,
            ["[[", word, "=" | "==" | "!=" | "=~", right, "]]"] if right != "]]" => word,
            [] | ["[[", ..] => return Err(SYNTAX),
            _ => return Ok(simple),
        };
        let is_known = self.is_bash && !operand.starts_with(['-', '!', ']', '=']);
        is_known.then_some(simple).ok_or(SYNTAX)
    }

    /// Reads what follows `=~`. Only bash takes the parentheses in it for letters.
    fn pattern(&mut self) -> Result<Word<'a>, Stop> {
        let written = self.take_until(char::is_whitespace);
        before_ordinal(written).ok_or(SYNTAX)?;
        let parts = Vec::from([(WordPart::Literal(written), true)]);
        let word = Word { parts, written };
        self.is_bash.then_some(word).ok_or(Stop::Malformed)
    }

    /// Reads a word up to one of the `ends`. The shells differ about quotes inside an expansion.
    fn word(&mut self, ends: &str) -> Result<Word<'a>, Stop> {
        let (from_start, mut parts, mut is_quoted) = (self.rest, Vec::new(), false);
        loop {
            let is_end = |next| "\"'\\$`".contains(next) || (!is_quoted && ends.contains(next));
            let plain = self.take_until(is_end);
            let is_exact = is_quoted || (plain == "=~" && parts.is_empty());
            if plain.contains('\r') || (!is_exact && plain.contains(['~', '{', '}'])) {
                return Err(SYNTAX);
            }
            parts.push((WordPart::Literal(plain), is_quoted));
            let (literal, length) = match self.rest.as_bytes() {
                [] if is_quoted => return Err(Stop::Malformed),
                [b'"' | b'\'' | b'\\', ..] if ends != WORD_ENDS => return Err(EXPANSION),
                [b'\\'] => return Err(SYNTAX),
                [b'$' | b'`', ..] => {
                    let part = self.nested(|parser| parser.expansion(is_quoted));
                    // The shells differ in when they read the inside.
                    parts.push((part.map_err(|_| EXPANSION)?, is_quoted));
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
                    let length = length.ok_or(Stop::Malformed)?;
                    (self.rest.get(1..=length), length.saturating_add(2))
                }
                _ => break,
            };
            parts.push((WordPart::Literal(literal.ok_or(SYNTAX)?), true));
            self.take(length);
        }
        let written = before(from_start, self.rest);
        Ok(Word { parts, written })
    }

    fn expansion(&mut self, is_quoted: bool) -> Result<WordPart<'a>, Stop> {
        let (part, end) = if self.takes("`") {
            let rest = self.take_until(|next| "`\\".contains(next));
            let mut inner = Self { rest, ..*self };
            let pipeline = inner.pipeline().ok().filter(|_| inner.rest.is_empty());
            (WordPart::Output(pipeline.ok_or(SYNTAX)?), "`")
        } else if self.takes("$((") {
            (WordPart::Sum(self.word("()")?), "))")
        } else if self.takes("$(") {
            (WordPart::Output(self.pipeline()?), ")")
        } else {
            let has_braces = self.takes("$") && self.takes("{");
            let name = self.take_until(|next| !is_of_name(next));
            if name.is_empty() && !has_braces && is_quoted && self.rest.starts_with('"') {
                return Ok(WordPart::Literal("$"));
            } else if !is_name(name) || self.rest.starts_with("\\\n") {
                return Err(SYNTAX);
            } else if !has_braces || self.takes("}") {
                return Ok(WordPart::Variable(name, "", Word::default()));
            }
            let sign = SIGNS.into_iter().find(|sign| self.takes(sign));
            let sign = sign.ok_or(SYNTAX)?;
            (WordPart::Variable(name, sign, self.word("}()")?), "}")
        };
        self.takes(end).then_some(part).ok_or(SYNTAX)
    }

    fn pipeline(&mut self) -> Result<Vec<Simple<'a>>, Stop> {
        let mut commands = Vec::from([self.simple()?]);
        while self.takes("|") {
            commands.push(self.simple()?);
        }
        Ok(commands)
    }
}
