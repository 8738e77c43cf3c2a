//! Lists the simple commands of a script, without regard to its control flow.

use alloc::string::String;
use alloc::vec::Vec;
use core::iter::Peekable;
use core::mem::take;
use core::str::Chars;

use crate::container::limits::MAX_DEPTH;

/// Splits a script into the unquoted words of its simple commands. `>` is a word of its own.
/// Returns `None` for a construct that may hide a command or an assignment.
pub(crate) fn split_commands(text: &str) -> Option<Vec<Vec<String>>> {
    let mut splitter = Splitter::default();
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        match (character, splitter.quote) {
            _ if splitter.outer.len() > MAX_DEPTH => return None,
            (_, Some(quote)) if character == quote => splitter.quote = None,
            (_, Some('\'')) => splitter.current.word.push(character),
            ('\\', _) => splitter
                .current
                .word
                .extend(characters.next().filter(|next| *next != '\n')),
            ('`', _) => return None,
            ('<', None) if characters.peek() == Some(&'<') => {
                let line: String = characters
                    .clone()
                    .skip(1)
                    .take_while(|next| !"\n;&|<>".contains(*next))
                    .collect();
                let word = line.trim_start_matches('-').split_whitespace().next()?;
                splitter
                    .delimiters
                    .push(word.trim_matches(['"', '\'']).into());
            }
            ('\n', None) => {
                splitter.end_command();
                for delimiter in take(&mut splitter.delimiters) {
                    skip_here_document(&mut characters, &delimiter)?;
                }
            }
            ('&' | '|', None)
                if splitter.current.is_in_brackets && splitter.current.word != "]]" =>
            {
                splitter.end_word();
            }
            ('$', _) if characters.next_if_eq(&'{').is_some() => {
                splitter.current.word.push('$');
                let mut inside = characters.by_ref().take_while(|next| *next != '}');
                if inside.any(|next| "=(`".contains(next)) {
                    return None;
                }
            }
            ('$', _) if characters.next_if_eq(&'(').is_some() => {
                splitter.current.word.push('$');
                splitter.open_subshell();
                if characters.next_if_eq(&'(').is_some() {
                    let mut arithmetic = characters.by_ref().take_while(|next| *next != ')');
                    if arithmetic.any(|next| "=(`".contains(next)) {
                        return None;
                    }
                }
            }
            ('"' | '\'', None) => splitter.quote = Some(character),
            ('#', None) if splitter.current.word.is_empty() => {
                while characters.next_if(|next| *next != '\n').is_some() {}
            }
            ('(', None) => splitter.open_subshell(),
            (')', None) => splitter.close_subshell()?,
            ('>', None) => {
                characters.next_if(|next| "&|".contains(*next));
                splitter.end_word();
                splitter.current.words.push(">".into());
            }
            (';' | '&' | '|', None) => splitter.end_command(),
            (' ' | '\t', None) => splitter.end_word(),
            _ => splitter.current.word.push(character),
        }
    }
    splitter.end_command();
    (splitter.quote.is_none() && splitter.outer.is_empty()).then_some(splitter.commands)
}

/// Returns `None` if the document has no end, or may run a command.
fn skip_here_document(characters: &mut Peekable<Chars<'_>>, delimiter: &str) -> Option<()> {
    loop {
        characters.peek()?;
        let line: String = characters
            .by_ref()
            .take_while(|next| *next != '\n')
            .collect();
        if line.contains('`') || line.contains("$(") {
            return None;
        }
        if line.trim_start_matches('\t') == delimiter {
            return Some(());
        }
    }
}

#[derive(Default)]
struct UnfinishedCommand {
    words: Vec<String>,
    word: String,
    /// True inside `[[ … ]]`, where `&&` and `||` do not end the command.
    is_in_brackets: bool,
    /// The quote that continues after a nested command.
    suspended_quote: Option<char>,
}

#[derive(Default)]
struct Splitter {
    commands: Vec<Vec<String>>,
    current: UnfinishedCommand,
    quote: Option<char>,
    /// The words that end the here-documents of the current line.
    delimiters: Vec<String>,
    /// The commands around the current subshell.
    outer: Vec<UnfinishedCommand>,
}

impl Splitter {
    fn end_word(&mut self) {
        if matches!(&*self.current.word, "[[" | "]]") {
            self.current.is_in_brackets = self.current.word == "[[";
        }
        if !self.current.word.is_empty() {
            self.current.words.push(take(&mut self.current.word));
        }
    }

    fn end_command(&mut self) {
        self.end_word();
        self.current.is_in_brackets = false;
        if !self.current.words.is_empty() {
            self.commands.push(take(&mut self.current.words));
        }
    }

    fn open_subshell(&mut self) {
        self.current.suspended_quote = self.quote.take();
        self.outer.push(take(&mut self.current));
    }

    fn close_subshell(&mut self) -> Option<()> {
        self.end_command();
        self.current = self.outer.pop()?;
        self.quote = self.current.suspended_quote;
        Some(())
    }
}
