//! Reads the commands of a script, and replaces what begins with `$` in their words.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::mem;

use zeroize::Zeroizing;

use super::pattern::MOST_STEPS;
use super::scope::Scope;
use super::{Stop, arithmetic, file_name, filters, is_of_name, parameters};
use crate::containers::limits::MOST_DEPTH;
use crate::containers::text::Text;

/// What ends a command.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Ending {
    /// `;`, `&` or a new line.
    Next,
    And,
    Or,
    Pipe,
    /// The `)` of a substitution.
    Close,
    Script,
}

pub(super) struct Word {
    pub(super) value: Text,
    /// The word as it is written, if that has quotes or expansions.
    pub(super) written: Option<Zeroizing<String>>,
}

impl Word {
    /// Returns whether it stands in the script as it is, so that a note may name it.
    pub(super) const fn is_literal(&self) -> bool {
        self.written.is_none()
    }

    pub(super) fn text(&self) -> &str {
        &self.value.text
    }
}

pub(super) struct Command {
    pub(super) words: Vec<Word>,
    /// True if its output goes into a file.
    pub(super) writes: bool,
    pub(super) ending: Ending,
}

/// The rest of a script.
pub(super) struct Reader<'a> {
    pub(super) rest: &'a str,
    /// The last line of a here-document, which begins in the next line.
    document_end: Option<String>,
    depth: usize,
}

/// The value of an expansion that is not followed.
fn unknown() -> Text {
    Text::unset("the output of a command")
}

impl<'a> Reader<'a> {
    pub(super) const fn new(rest: &'a str) -> Self {
        Self {
            rest,
            document_end: None,
            depth: 0,
        }
    }

    /// Returns a reader for a text inside this one.
    fn inner<'b>(&self, rest: &'b str) -> Result<Reader<'b>, Stop> {
        if self.depth >= MOST_DEPTH {
            return Err(Stop::Syntax);
        }
        Ok(Reader {
            depth: self.depth.saturating_add(1),
            ..Reader::new(rest)
        })
    }

    fn takes(&mut self, sign: &str) -> bool {
        let after = self.rest.strip_prefix(sign);
        self.rest = after.unwrap_or(self.rest);
        after.is_some()
    }

    fn take_while(&mut self, is_taken: impl Fn(char) -> bool) -> &'a str {
        let text = self.rest;
        self.rest = text.trim_start_matches(is_taken);
        text.strip_suffix(self.rest).unwrap_or_default()
    }

    fn take_until(&mut self, sign: char) -> Result<&'a str, Stop> {
        let (before, after) = self.rest.split_once(sign).ok_or(Stop::Syntax)?;
        self.rest = after;
        Ok(before)
    }

    /// Takes the text up to the bracket that closes an open one.
    fn take_enclosed(&mut self, open: char, close: char) -> Result<&'a str, Stop> {
        let mut unclosed = 1_usize;
        for (position, sign) in self.rest.char_indices() {
            if sign == open {
                unclosed = unclosed.saturating_add(1);
            } else if sign == close && unclosed > 1 {
                unclosed = unclosed.saturating_sub(1);
            } else if sign == close {
                let (inside, after) = self.rest.split_at_checked(position).ok_or(Stop::Syntax)?;
                self.rest = after.strip_prefix(close).unwrap_or_default();
                return Ok(inside);
            }
        }
        Err(Stop::Syntax)
    }

    fn take_character(&mut self) -> Option<char> {
        let mut characters = self.rest.chars();
        let first = characters.next()?;
        self.rest = characters.as_str();
        Some(first)
    }

    fn skip_blanks(&mut self) {
        while self.takes(" ") || self.takes("\t") || self.takes("\\\n") {}
        if self.rest.starts_with('#') {
            self.take_while(|next| next != '\n');
        }
    }

    pub(super) fn command(&mut self, scope: &Scope<'_>) -> Result<Command, Stop> {
        let (mut words, mut writes, mut is_in_test) = (Vec::<Word>::new(), false, false);
        loop {
            self.skip_blanks();
            if is_in_test && self.takes("\n") {
                continue;
            }
            if is_in_test && !self.rest.is_empty() {
                // Between `[[` and `]]`, the signs of the shell are text.
                let ends: &[char] = if self.rest.starts_with("]]") {
                    &ENDS
                } else {
                    &BLANKS
                };
                words.push(self.word(ends, scope)?);
            } else if let Some(ending) = self.ending() {
                return Ok(Command {
                    words,
                    writes,
                    ending,
                });
            } else if let Some(is_to_file) = self.redirection(scope)? {
                writes |= is_to_file;
            } else if self.rest.starts_with('(') {
                return Err(Stop::Syntax);
            } else {
                words.push(self.word(&ENDS, scope)?);
            }
            match words.last().map(Word::text) {
                Some("[[") => is_in_test = true,
                Some("]]") => is_in_test = false,
                _ => {}
            }
        }
    }

    fn ending(&mut self) -> Option<Ending> {
        if self.takes("\n") {
            if let Some(last) = mem::take(&mut self.document_end) {
                while !self.rest.is_empty() && self.take_while(|next| next != '\n').trim() != last {
                    self.takes("\n");
                }
            }
            return Some(Ending::Next);
        }
        if self.rest.is_empty() {
            return Some(Ending::Script);
        }
        if self.rest.starts_with("&>") {
            return None;
        }
        let signs = [
            ("&&", Ending::And),
            ("||", Ending::Or),
            ("|", Ending::Pipe),
            (";", Ending::Next),
            ("&", Ending::Next),
            (")", Ending::Close),
        ];
        let mut signs = signs.into_iter();
        signs.find_map(|(sign, ending)| self.takes(sign).then_some(ending))
    }

    /// Reads a redirection if one comes next, and returns whether it writes a file.
    fn redirection(&mut self, scope: &Scope<'_>) -> Result<Option<bool>, Stop> {
        let after = self.rest.strip_prefix(['&', '1', '2']).unwrap_or(self.rest);
        if !after.starts_with(['<', '>']) {
            return Ok(None);
        }
        self.rest = after;
        let sign = self.take_while(|next| "<>&-".contains(next));
        self.skip_blanks();
        let target = self.word(&ENDS, scope)?;
        if matches!(sign, "<<" | "<<-") {
            self.document_end = Some(target.text().into());
        }
        let is_file = !sign.contains('&') && !target.text().starts_with("/dev/");
        Ok(Some(sign.starts_with('>') && is_file))
    }

    /// Reads a word, up to one of the `ends` that is not quoted.
    fn word(&mut self, ends: &[char], scope: &Scope<'_>) -> Result<Word, Stop> {
        let (mut value, mut is_literal, mut is_quoted) = (Text::default(), true, false);
        let from_start = self.rest;
        while is_quoted || !self.rest.starts_with(ends) {
            let Some(next) = self.take_character() else {
                break;
            };
            is_literal &= !"\"'\\$`".contains(next);
            match next {
                '"' => is_quoted = !is_quoted,
                '\'' if !is_quoted => value.text.push_str(self.take_until('\'')?),
                '\\' if self.takes("\n") => {}
                '\\' if !is_quoted || self.rest.starts_with(['$', '`', '"', '\\']) => {
                    value.text.extend(self.take_character());
                }
                '`' => {
                    let commands = self.take_until('`')?;
                    value.append(self.inner(commands)?.output(scope)?);
                }
                '$' => {
                    let expanded = self.expansion(is_quoted, scope)?;
                    scope.charge(expanded.text.len())?;
                    value.append(expanded);
                }
                other => value.text.push(other),
            }
        }
        if is_quoted {
            return Err(Stop::Syntax);
        }
        if is_literal {
            return Ok(Word {
                value,
                written: None,
            });
        }
        let written = from_start.strip_suffix(self.rest).unwrap_or_default();
        scope.charge(written.len())?;
        let written = Some(Zeroizing::new(written.into()));
        Ok(Word { value, written })
    }

    /// Reads what follows a `$`.
    fn expansion(&mut self, is_quoted: bool, scope: &Scope<'_>) -> Result<Text, Stop> {
        if self.takes("((") {
            let inside = self.take_enclosed('(', ')')?;
            if !self.takes(")") {
                return Err(Stop::Syntax);
            }
            let expression = self.inner(inside)?.word(&[], scope)?;
            let variable = |name: &str| Some(scope.get(name)?.known()?.into());
            let value = arithmetic::evaluate(expression.text(), &variable);
            return Ok(value.map_or_else(unknown, |value| Text::of(value.to_string())));
        }
        if self.takes("(") {
            let mut inner = self.inner(self.rest)?;
            let output = inner.output(scope)?;
            self.rest = inner.rest;
            return Ok(output);
        }
        if self.takes("{") {
            let inside = self.take_enclosed('{', '}')?;
            return self.inner(inside)?.parameter(scope);
        }
        let name = self.take_while(is_of_name);
        if !name.is_empty() {
            return Ok(scope.value_of(name));
        }
        let is_special = self.rest.starts_with(['@', '*', '#', '?', '$', '!', '-'])
            || (!is_quoted && self.rest.starts_with(['\'', '"']));
        Ok(if is_special { unknown() } else { Text::of("$") })
    }

    /// Reads what stands between `${` and `}`.
    fn parameter(&mut self, scope: &Scope<'_>) -> Result<Text, Stop> {
        let name = self.take_while(is_of_name);
        if name == "BASH_REMATCH" && self.rest == "[1]" {
            return Ok(scope.matched_group.clone().unwrap_or_else(unknown));
        }
        let value = scope.value_of(name);
        if self.rest.is_empty() || self.takes(":?") || self.takes("?") {
            return Ok(value);
        }
        let takes_default = if self.takes(":-") {
            Some(value.text.is_empty())
        } else if self.takes("-") {
            Some(scope.get(name).is_none())
        } else {
            None
        };
        let operand = self.word(&[], scope)?.value;
        scope.charge(MOST_STEPS / 16)?;
        Ok(match (takes_default, value.known().zip(operand.known())) {
            (Some(true), _) => operand,
            (Some(false), _) => value,
            (None, Some((value, operation))) => {
                parameters::apply(operation, value).map_or_else(unknown, Text::of)
            }
            (None, None) => unknown(),
        })
    }

    /// Reads the commands of a substitution, and returns what they print.
    pub(super) fn output(&mut self, scope: &Scope<'_>) -> Result<Text, Stop> {
        let (mut printed, mut is_one_pipeline) = (None, true);
        loop {
            let command = self.command(scope)?;
            scope.charge(MOST_STEPS / 16)?;
            printed = Some(printed_by(&command.words, printed.as_ref(), scope));
            match command.ending {
                Ending::Close | Ending::Script if is_one_pipeline => {
                    return Ok(printed.unwrap_or_default());
                }
                Ending::Close | Ending::Script => return Ok(unknown()),
                Ending::Pipe => {}
                Ending::Next | Ending::And | Ending::Or => is_one_pipeline = false,
            }
        }
    }
}

const BLANKS: [char; 3] = [' ', '\t', '\n'];
const ENDS: [char; 10] = [' ', '\t', '\n', ';', '&', '|', '(', ')', '<', '>'];

fn printed_by(words: &[Word], input: Option<&Text>, scope: &Scope<'_>) -> Text {
    let texts: Vec<&str> = words.iter().map(Word::text).collect();
    let Some((program, arguments)) = texts.split_first() else {
        return unknown();
    };
    match (file_name(program), arguments, words) {
        ("hostname", [] | ["-s"], _) | ("cat", ["/etc/hostname"], _) | ("uname", ["-n"], _) => {
            scope.host.name.clone()
        }
        ("hostname", ["-f" | "--fqdn"], _) => scope.host.full_name.clone(),
        ("hostname", ["-i" | "-I"], _) => Text::of_platform("the container's address"),
        ("echo", [text], [_, word]) if !text.starts_with('-') => word.value.clone(),
        (program, ..) => {
            let mut all = words.iter().map(|word| &word.value).chain(input);
            if all.any(|text| text.known().is_none()) {
                return unknown();
            }
            let input = input.map(|input| input.text.as_str());
            filters::output(program, arguments, input).map_or_else(unknown, Text::of)
        }
    }
}
