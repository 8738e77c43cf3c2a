//! Lists the simple commands of a script, without regard to its control flow.

use alloc::string::String;
use alloc::vec::Vec;

use super::statements::Statements;
use super::syntax::{CommandKind, ListItem, ShellCommand, ShellParser, Word, WordPart};
use crate::container::text::UNKNOWN;

/// The simple commands of a script. A word has no quotes, and [`UNKNOWN`] for each expansion.
#[derive(Default)]
pub(crate) struct FlatScript<'a> {
    /// The words of each command. A `for` loop is the command `for NAME`.
    pub(crate) commands: Vec<Vec<String>>,
    /// The files to which an output is redirected.
    pub(crate) written: Vec<String>,
    /// The rest of the script, if a statement was not parsed.
    pub(crate) unparsed: &'a str,
    /// True if a construct may hide a command or an assignment.
    pub(crate) may_hide_effects: bool,
}

impl<'a> FlatScript<'a> {
    pub(crate) fn new(text: &'a str, parser: &'a dyn ShellParser) -> Self {
        let mut script = Self::default();
        for statement in Statements::new(text, 0, parser) {
            match statement {
                Ok(statement) => script.add_list(&statement.items),
                Err(rest) => {
                    script.unparsed = rest.text;
                    script.may_hide_effects = true;
                }
            }
        }
        script
    }

    fn add_list(&mut self, items: &[ListItem]) {
        for command in items.iter().flat_map(|item| &item.pipeline) {
            self.add_command(command);
        }
    }

    fn add_command(&mut self, command: &ShellCommand) {
        for redirection in &command.redirections {
            let target = self.text_of(&redirection.target);
            self.written
                .extend(redirection.writes_file().then_some(target));
        }
        match &command.kind {
            CommandKind::Simple(words) => {
                let words = words.iter().map(|word| self.text_of(word)).collect();
                self.commands.push(words);
            }
            CommandKind::Block(branches) => {
                for branch in branches {
                    self.add_list(&branch.condition);
                    self.add_list(&branch.body);
                }
            }
            CommandKind::Subshell(body) => self.add_list(body),
            CommandKind::Loop { condition, body } => {
                self.add_list(condition);
                self.add_list(body);
            }
            CommandKind::For { name, values, body } => {
                self.add_words(values.as_deref().unwrap_or_default());
                self.commands.push(Vec::from(["for".into(), name.clone()]));
                self.add_list(body);
            }
            CommandKind::Case { subject, arms } => {
                self.text_of(subject);
                for arm in arms {
                    self.add_words(&arm.patterns);
                    self.add_list(&arm.body);
                }
            }
            CommandKind::Arithmetic { expression, body } => {
                self.may_hide_effects = true;
                self.text_of(expression);
                self.add_list(body);
            }
            // The function may take the name of a harmless program.
            CommandKind::Function { body, .. } => {
                self.may_hide_effects = true;
                self.add_command(body);
            }
        }
    }

    fn add_words(&mut self, words: &[Word]) {
        for word in words {
            self.text_of(word);
        }
    }

    /// Returns the text of a word, and adds the commands inside it.
    fn text_of(&mut self, word: &Word) -> String {
        let mut text = String::new();
        for (part, _) in &word.parts {
            match part {
                WordPart::Literal(literal) => {
                    text.push_str(literal);
                    continue;
                }
                WordPart::Variable {
                    operator, operand, ..
                } => {
                    self.may_hide_effects |= operator.contains('=');
                    self.text_of(operand);
                }
                WordPart::CommandSubstitution(list) => self.add_list(list),
                WordPart::Arithmetic(inner) | WordPart::Other(inner) => {
                    self.may_hide_effects |= inner.raw.contains('=');
                    self.text_of(inner);
                }
                WordPart::Array(elements) => self.add_words(elements),
                WordPart::Unparsed => self.may_hide_effects = true,
            }
            text.push(UNKNOWN);
        }
        text
    }
}
