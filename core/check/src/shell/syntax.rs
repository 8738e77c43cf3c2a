//! The syntax tree of a shell script. The parser needs `std`, so the caller supplies it.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

/// Parses the syntax of bash, which includes that of `sh`.
pub trait ShellParser {
    /// Parses whole commands. The text begins at the line `first_line`.
    fn parse(&self, text: &str, first_line: usize) -> Result<Vec<Statement>, ParseError>;
}

/// Why a text was not parsed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ParseError {
    /// True if further lines may complete the text.
    pub is_incomplete: bool,
    /// True if every shell refuses the text. Otherwise, only the parser may.
    pub is_certain: bool,
}

/// The commands that a shell parses before it runs the first: one line, with its continuations.
#[derive(derive_more::Debug)]
#[debug("Statement {{ line: {line}, .. }}")]
pub struct Statement {
    /// The line in the script, from 0.
    pub line: usize,
    pub items: List,
}

pub type List = Vec<ListItem>;

/// One pipeline of a command list.
#[derive(Debug)]
pub struct ListItem {
    /// The previous status that it requires: true after `&&`, and false after `||`.
    pub runs_after: Option<bool>,
    pub is_negated: bool,
    pub is_in_background: bool,
    pub pipeline: Vec<ShellCommand>,
}

#[derive(Debug)]
pub struct ShellCommand {
    pub kind: CommandKind,
    pub redirections: Vec<Redirection>,
    /// The line in the script, from 0.
    pub line: usize,
}

#[derive(Debug)]
pub enum CommandKind {
    /// Assignments, a program and its arguments. `[[ … ]]` is such a command too.
    Simple(Vec<Word>),
    /// An `if`, or `{ … }`.
    Block(Vec<Branch>),
    /// `( … )`, or a command after `time` or `coproc`.
    Subshell(List),
    /// A `while` or `until` loop.
    Loop {
        condition: List,
        body: List,
    },
    /// Without `in`, the values are the script's arguments.
    For {
        name: String,
        values: Option<Vec<Word>>,
        body: List,
    },
    Case {
        subject: Word,
        arms: Vec<CaseArm>,
    },
    /// `(( … ))`, or `for (( … ))` with its body.
    Arithmetic {
        expression: Word,
        body: List,
    },
    Function {
        name: String,
        body: Rc<ShellCommand>,
    },
}

/// A part of an `if`. The condition of `else`, and of `{ … }`, is empty.
#[derive(Debug)]
pub struct Branch {
    pub condition: List,
    pub body: List,
}

#[derive(Debug)]
pub struct CaseArm {
    pub patterns: Vec<Word>,
    pub body: List,
    /// True after `;&` and `;;&`.
    pub falls_through: bool,
}

#[derive(Debug)]
pub struct Redirection {
    /// The number before the operator.
    pub descriptor: Option<i32>,
    pub kind: RedirectionKind,
    pub target: Word,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RedirectionKind {
    /// `<` and `<&`.
    Read,
    /// `>`, `>>` and `>|`.
    Write,
    /// `&>` and `<>`.
    WriteBoth,
    /// `>&`.
    Duplicate,
    /// A here-document or a here-string. The target is its text.
    Text,
}

#[derive(Default, derive_more::Debug)]
#[debug("Word {{ .. }}")]
pub struct Word {
    /// Each part, and whether it is quoted.
    pub parts: Vec<(WordPart, bool)>,
    /// The source text of the word.
    pub raw: String,
}

#[derive(derive_more::Debug)]
pub enum WordPart {
    Literal(#[debug(skip)] String),
    /// `$NAME` or `${NAME<operator><operand>}`. The name may be that of a parameter such as `@`, and
    /// may end in a subscript.
    Variable {
        name: String,
        /// Such as `:-` or `##`, or empty.
        operator: &'static str,
        operand: Word,
    },
    /// `$(…)`
    CommandSubstitution(List),
    /// `$((…))`
    Arithmetic(Word),
    /// The elements after `NAME=`.
    Array(Vec<Word>),
    /// Any other expansion, with the text inside it.
    Other(Word),
    /// A text that the parser does not understand. It may run any command.
    Unparsed,
}

impl Word {
    /// Returns whether the word has the form `NAME=VALUE`.
    pub(crate) fn is_assignment(&self) -> bool {
        let parts = self.raw.split_once('=');
        parts.is_some_and(|(name, _)| is_name(name))
    }
}

impl ShellCommand {
    /// Returns whether standard output does not reach a pipe or a substitution.
    pub(crate) fn redirects_stdout(&self) -> bool {
        self.redirections.iter().any(|it| match it.kind {
            RedirectionKind::Write | RedirectionKind::Duplicate => {
                matches!(it.descriptor, None | Some(1))
            }
            RedirectionKind::WriteBoth => true,
            RedirectionKind::Read | RedirectionKind::Text => false,
        })
    }
}

impl Redirection {
    /// Returns whether the target is a file that is written. Devices do not count.
    pub(crate) fn writes_file(&self) -> bool {
        let target = self.target.raw.as_str();
        match self.kind {
            RedirectionKind::Write | RedirectionKind::WriteBoth => !target.starts_with("/dev/"),
            RedirectionKind::Duplicate => target != "-" && target.parse::<u32>().is_err(),
            RedirectionKind::Read | RedirectionKind::Text => false,
        }
    }
}

pub(crate) const fn is_name_char(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

pub(crate) fn is_name(text: &str) -> bool {
    text.starts_with(|first: char| !first.is_ascii_digit()) && text.chars().all(is_name_char)
}

pub(crate) fn is_file_test(flag: &str) -> bool {
    matches!(flag, "-d" | "-e" | "-f" | "-r" | "-s" | "-w" | "-x")
}

/// Returns whether `word` is in a space-separated list.
pub(crate) fn is_in_list(word: &str, list: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}
