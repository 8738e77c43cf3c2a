//! The regular expressions and the globs with which a script cuts a number out of a host name. A
//! pattern with more than sets, `*`, `+`, anchors and one group is not followed.

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::Cell;
use core::ops::{Range, RangeInclusive};

/// The maximum number of steps of one search, and the maximum length of a pattern.
pub(super) const MOST_STEPS: usize = 4_096;
const MOST_LENGTH: usize = 64;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Syntax {
    Glob,
    /// As in `sed` and `grep`.
    Basic,
    /// As in `grep -E` and `[[ =~ ]]`.
    Extended,
}

#[derive(Clone)]
enum Token {
    One(Set),
    Any(Set),
    Begin,
    End,
    Open,
    Close,
}

#[derive(Clone)]
struct Set {
    ranges: Vec<RangeInclusive<u8>>,
    is_negated: bool,
}

impl Set {
    const ALL: Self = Self {
        ranges: Vec::new(),
        is_negated: true,
    };

    fn of(byte: u8) -> Self {
        Self {
            ranges: Vec::from([byte..=byte]),
            is_negated: false,
        }
    }

    /// Reads what follows `[`, and returns the rest of the pattern.
    fn parse(pattern: &[u8], syntax: Syntax) -> Option<(Self, &[u8])> {
        let (is_negated, mut rest) = match pattern {
            [b'^', rest @ ..] => (true, rest),
            [b'!', rest @ ..] if syntax == Syntax::Glob => (true, rest),
            _ => (false, pattern),
        };
        let mut ranges = Vec::new();
        loop {
            if let Some(after) = rest.strip_prefix(b"[:digit:]") {
                ranges.push(b'0'..=b'9');
                rest = after;
            }
            rest = match rest {
                [b']', after @ ..] if !ranges.is_empty() => {
                    return Some((Self { ranges, is_negated }, after));
                }
                [] | [b'[' | b']' | b'\\', ..] => return None,
                [first, b'-', last, after @ ..] if *last != b']' => {
                    ranges.push(*first..=*last);
                    after
                }
                [byte, after @ ..] => {
                    ranges.push(*byte..=*byte);
                    after
                }
            };
        }
    }

    fn has(&self, byte: u8) -> bool {
        self.ranges.iter().any(|range| range.contains(&byte)) != self.is_negated
    }
}

/// The places of a match and of its group.
#[derive(Clone, Default)]
pub(super) struct Match {
    pub(super) whole: Range<usize>,
    pub(super) group: Range<usize>,
}

pub(super) struct Pattern {
    tokens: Vec<Token>,
    steps: Cell<usize>,
}

impl Pattern {
    pub(super) fn parse(pattern: &str, syntax: Syntax) -> Option<Self> {
        if pattern.len() > MOST_LENGTH || !pattern.is_ascii() {
            return None;
        }
        let (mut tokens, mut rest) = (Vec::new(), pattern.as_bytes());
        while let [first, after @ ..] = rest {
            rest = after;
            let token = match (*first, syntax) {
                (b'[', _) => {
                    let (set, after) = Set::parse(rest, syntax)?;
                    rest = after;
                    Token::One(set)
                }
                (b'*', Syntax::Glob) => Token::Any(Set::ALL),
                (b'?', Syntax::Glob) | (b'.', Syntax::Basic | Syntax::Extended) => {
                    Token::One(Set::ALL)
                }
                (b'\\', _) => {
                    let (escaped, after) = rest.split_first()?;
                    rest = after;
                    match (*escaped, syntax) {
                        (b'(' | b')' | b'+', Syntax::Basic) => operator(*escaped, &mut tokens)?,
                        (b'.' | b'-' | b'/', _) => Token::One(Set::of(*escaped)),
                        _ => return None,
                    }
                }
                (b'*' | b'^' | b'$', Syntax::Basic | Syntax::Extended)
                | (b'(' | b')' | b'+', Syntax::Extended) => operator(*first, &mut tokens)?,
                (b'|' | b'?' | b'{', Syntax::Extended) | (b'(', Syntax::Glob) => return None,
                (byte, _) => Token::One(Set::of(byte)),
            };
            tokens.push(token);
        }
        let groups = tokens.iter().filter(|token| matches!(token, Token::Open));
        (groups.count() <= 1).then_some(Self {
            tokens,
            steps: Cell::new(0),
        })
    }

    /// Returns whether a search was given up, so that its answer is not known.
    pub(super) fn is_exhausted(&self) -> bool {
        self.steps.get() > MOST_STEPS
    }

    /// Returns the first match from a position on.
    pub(super) fn find(&self, text: &str, from: usize) -> Option<Match> {
        (from..=text.len()).find_map(|start| {
            let mut found = self.at(&self.tokens, text.as_bytes(), start, None)?;
            found.whole.start = start;
            Some(found)
        })
    }

    pub(super) fn matches_all_of(&self, text: &str) -> bool {
        let found = self.at(&self.tokens, text.as_bytes(), 0, Some(text.len()));
        found.is_some()
    }

    /// Replaces the first match, or each one, by what `with` makes of its group.
    pub(super) fn replace(
        &self,
        text: &str,
        is_global: bool,
        with: &dyn Fn(&str) -> String,
    ) -> Option<String> {
        let (mut result, mut position) = (String::new(), 0);
        while let Some(found) = self.find(text, position) {
            // The programs differ in what they do after an empty match.
            if found.whole.is_empty() && is_global {
                return None;
            }
            result.push_str(text.get(position..found.whole.start)?);
            result.push_str(&with(text.get(found.group)?));
            position = found.whole.end;
            if !is_global {
                break;
            }
        }
        result.push_str(text.get(position..)?);
        (!self.is_exhausted()).then_some(result)
    }

    /// Matches greedily at a position. `end` is the position at which the match has to end.
    fn at(&self, tokens: &[Token], text: &[u8], at: usize, end: Option<usize>) -> Option<Match> {
        self.steps.set(self.steps.get().saturating_add(1));
        if self.is_exhausted() {
            return None;
        }
        let Some((token, rest)) = tokens.split_first() else {
            let found = Match {
                whole: at..at,
                group: 0..0,
            };
            return end.is_none_or(|end| end == at).then_some(found);
        };
        let goes_on = |at: usize| self.at(rest, text, at, end);
        match token {
            Token::One(set) if set.has(*text.get(at)?) => goes_on(at.saturating_add(1)),
            Token::Any(set) => {
                let run = text.get(at..)?.iter().take_while(|byte| set.has(**byte));
                (at..=at.saturating_add(run.count()))
                    .rev()
                    .find_map(goes_on)
            }
            Token::Begin if at == 0 => goes_on(at),
            Token::End if at == text.len() => goes_on(at),
            Token::One(_) | Token::Begin | Token::End => None,
            Token::Open | Token::Close => {
                let mut found = goes_on(at)?;
                match token {
                    Token::Open => found.group.start = at,
                    _ => found.group.end = at,
                }
                Some(found)
            }
        }
    }
}

/// Returns the token of a sign. A repetition takes the set before it.
fn operator(sign: u8, tokens: &mut Vec<Token>) -> Option<Token> {
    match sign {
        b'^' => Some(Token::Begin),
        b'$' => Some(Token::End),
        b'(' => Some(Token::Open),
        b')' => Some(Token::Close),
        _ => {
            let Token::One(set) = tokens.pop()? else {
                return None;
            };
            if sign == b'+' {
                tokens.push(Token::One(set.clone()));
            }
            Some(Token::Any(set))
        }
    }
}
