//! Whether a command of a script runs: yes, no, or `None` if that is not known.

use alloc::vec::Vec;

use super::pattern::{Pattern, Syntax};
use super::scope::Scope;
use super::words::{Ending, Word};
use crate::containers::text::Text;

pub(super) type Truth = Option<bool>;

const fn and(left: Truth, right: Truth) -> Truth {
    match (left, right) {
        (Some(false), _) | (_, Some(false)) => Some(false),
        (Some(true), Some(true)) => Some(true),
        _ => None,
    }
}

fn not(truth: Truth) -> Truth {
    truth.map(|truth| !truth)
}

/// An open `if` or loop.
struct Block {
    /// Whether the commands around it run.
    outer: Truth,
    /// Whether no branch has been taken yet.
    is_untaken: Truth,
}

pub(super) struct Branches {
    blocks: Vec<Block>,
    /// Whether the innermost branch runs.
    in_block: Truth,
    /// Whether the next command of a list with `&&` and `||` runs.
    in_list: Truth,
    /// Whether the latest command has succeeded.
    status: Truth,
}

impl Branches {
    pub(super) const fn new() -> Self {
        Self {
            blocks: Vec::new(),
            in_block: Some(true),
            in_list: Some(true),
            status: Some(true),
        }
    }

    pub(super) const fn runs(&self) -> Truth {
        and(self.in_block, self.in_list)
    }

    /// Follows a keyword at the beginning of a command. Returns false for any other word.
    pub(super) fn follow(&mut self, word: &str) -> bool {
        match (word, self.blocks.last_mut()) {
            ("if" | "while" | "until" | "for" | "{", _) => {
                let outer = and(self.in_block, self.in_list);
                let is_untaken = Some(true);
                self.blocks.push(Block { outer, is_untaken });
                // A loop may run any number of times.
                let is_loop = !matches!(word, "if" | "{");
                self.in_block = if is_loop { and(outer, None) } else { outer };
            }
            ("then", Some(block)) => {
                self.in_block = and(block.outer, and(block.is_untaken, self.status));
                block.is_untaken = and(block.is_untaken, not(self.status));
            }
            ("elif" | "else", Some(block)) => self.in_block = and(block.outer, block.is_untaken),
            ("do", Some(_)) => {}
            ("fi" | "done" | "}", Some(_)) => {
                let block = self.blocks.pop();
                self.in_block = match self.blocks.last() {
                    Some(_) => block.and_then(|block| block.outer),
                    None => Some(true),
                };
                self.status = Some(true);
            }
            _ => return false,
        }
        self.in_list = Some(true);
        true
    }

    /// Records what a command would answer, and the sign behind it.
    pub(super) fn end(&mut self, status: Truth, ending: Ending) {
        self.status = match self.in_list {
            Some(true) => status,
            Some(false) => self.status,
            None => None,
        };
        self.in_list = match ending {
            Ending::And => self.status,
            Ending::Or => not(self.status),
            Ending::Pipe => and(self.in_list, None),
            Ending::Next | Ending::Close | Ending::Script => Some(true),
        };
    }
}

/// Returns the answer of `[`, `[[` or `test` to these words.
pub(super) fn test(words: &[Word], scope: &mut Scope<'_>) -> Truth {
    let known: Option<Vec<&str>> = words.iter().map(|word| word.value.known()).collect();
    if words.iter().any(|word| word.text() == "=~") {
        scope.matched_group = None;
    }
    let known = known?;
    let operands = match &*known {
        [operands @ .., "]" | "]]"] | operands => operands,
    };
    let is_plain = |text: &str| !text.contains(['*', '?', '[']);
    match *operands {
        ["-z", text] => Some(text.is_empty()),
        ["-n", text] => Some(!text.is_empty()),
        [left, "=" | "==", right] if is_plain(right) => Some(left == right),
        [left, "!=", right] if is_plain(right) => Some(left != right),
        [left, "-eq", right] => Some(left.parse::<u32>().ok()? == right.parse::<u32>().ok()?),
        [text, "=~", pattern] => {
            let pattern = Pattern::parse(pattern, Syntax::Extended)?;
            let found = pattern.find(text, 0);
            let group = found
                .as_ref()
                .and_then(|found| text.get(found.group.clone()));
            scope.matched_group = group.map(Text::of);
            (!pattern.is_exhausted()).then_some(found.is_some())
        }
        _ => None,
    }
}
