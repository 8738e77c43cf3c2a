//! The part of the shell's syntax that the interpreter supports.
//!
//! A statement is checked before any of it runs. The parser knows bash, but `sh` refuses the syntax of
//! bash even in a branch that it does not take.

use alloc::vec::Vec;

use super::filters::ordinal_pattern_prefix;
use super::outcome::{Stop, UNSUPPORTED_EXPANSION, UNSUPPORTED_SYNTAX};
use super::syntax::{
    CommandKind, ListItem, Redirection, RedirectionKind, ShellCommand, Word, WordPart,
    is_file_test, is_in_list, is_name,
};

/// The operators that may follow the name in `${…}`.
const PARAMETER_OPERATORS: [&str; 10] = ["", ":-", ":?", "##", "%%", "//", "-", "#", "%", ":"];

const UNSUPPORTED_REDIRECTION: Stop = Stop::Unsupported("a redirection or a function");

/// Fails on the first construct that is not supported.
pub(super) fn check_list(items: &[ListItem], is_bash: bool) -> Result<(), Stop> {
    items.iter().try_for_each(|item| {
        let first = item.pipeline.first().ok_or(UNSUPPORTED_SYNTAX)?;
        check_command(first, is_bash)?;
        if item.pipeline.len() > 1 {
            return Err(Stop::Unsupported("a pipeline"));
        }
        require(
            !item.is_in_background,
            Stop::Unsupported("a background job"),
        )
    })
}

fn require(condition: bool, otherwise: Stop) -> Result<(), Stop> {
    condition.then_some(()).ok_or(otherwise)
}

fn check_command(command: &ShellCommand, is_bash: bool) -> Result<(), Stop> {
    match &command.kind {
        CommandKind::Simple(words) => {
            check_simple(words, is_bash)?;
            let mut redirections = command.redirections.iter();
            return require(redirections.all(is_harmless), UNSUPPORTED_REDIRECTION);
        }
        CommandKind::Block(branches) => branches.iter().try_for_each(|branch| {
            check_list(&branch.condition, is_bash)?;
            check_list(&branch.body, is_bash)
        })?,
        CommandKind::Loop { condition, body } => {
            let checked = check_list(condition, is_bash).and(check_list(body, is_bash));
            require(
                checked.is_ok() && body.iter().all(is_idle),
                UNSUPPORTED_SYNTAX,
            )?;
        }
        CommandKind::Function { .. } => return Err(UNSUPPORTED_REDIRECTION),
        CommandKind::Subshell(_)
        | CommandKind::For { .. }
        | CommandKind::Case { .. }
        | CommandKind::Arithmetic { .. } => return Err(UNSUPPORTED_SYNTAX),
    }
    require(command.redirections.is_empty(), UNSUPPORTED_SYNTAX)
}

/// Returns whether a command of a loop only sleeps or prints.
fn is_idle(item: &ListItem) -> bool {
    item.pipeline.iter().all(|command| {
        matches!(&command.kind, CommandKind::Simple(words)
            if words.first().is_some_and(|word| is_in_list(&word.raw, ": echo sleep true")))
    })
}

/// Returns whether a redirection writes no file.
fn is_harmless(redirection: &Redirection) -> bool {
    matches!(
        (
            redirection.descriptor,
            redirection.kind,
            &*redirection.target.raw
        ),
        (None | Some(1), RedirectionKind::Duplicate, "2")
            | (Some(2), RedirectionKind::Duplicate, "1")
            | (None | Some(2), RedirectionKind::Write, "/dev/null")
    )
}

fn check_simple(words: &[Word], is_bash: bool) -> Result<(), Stop> {
    let raw: Vec<&str> = words.iter().map(|word| word.raw.as_str()).collect();
    words
        .iter()
        .try_for_each(|word| check_word(word, is_bash))?;
    let operand = match *raw {
        ["[[", word, "=~", pattern, "]]"] => {
            ordinal_pattern_prefix(pattern).ok_or(UNSUPPORTED_SYNTAX)?;
            // Only bash accepts the parentheses in the pattern.
            require(is_bash, Stop::SyntaxError)?;
            word
        }
        ["[[", "!", flag, word, "]]"] | ["[[", flag, word, "]]"] if is_file_test(flag) => word,
        ["[[", "-z" | "-n", word, "]]"] | ["[[", word, "==" | "!=", _, "]]"] => word,
        [] | ["[[", ..] => return Err(UNSUPPORTED_SYNTAX),
        _ => return Ok(()),
    };
    require(
        is_bash && !operand.starts_with(['-', '!', ']', '=']),
        UNSUPPORTED_SYNTAX,
    )
}

fn check_word(word: &Word, is_bash: bool) -> Result<(), Stop> {
    word.parts
        .iter()
        .try_for_each(|(part, is_quoted)| match part {
            WordPart::Literal(text) => {
                let is_exact = *is_quoted || word.raw == "=~" || !text.contains(['~', '{', '}']);
                require(is_exact && !text.contains('\r'), UNSUPPORTED_SYNTAX)
            }
            WordPart::Variable {
                name,
                operator,
                operand,
            } => {
                let is_named = is_name(name.trim_suffix("[1]"));
                require(
                    is_named && PARAMETER_OPERATORS.contains(operator),
                    UNSUPPORTED_EXPANSION,
                )?;
                check_operand(operand, is_bash)
            }
            WordPart::Arithmetic(expression) => check_operand(expression, is_bash),
            // Shells parse the inside at different times, so an error there is not certain.
            WordPart::CommandSubstitution(list) => {
                let pipeline = simple_pipeline(list).ok_or(UNSUPPORTED_EXPANSION)?;
                let is_supported = |command| check_command(command, is_bash).is_ok();
                require(pipeline.iter().all(is_supported), UNSUPPORTED_EXPANSION)
            }
            WordPart::Array(_) => Err(UNSUPPORTED_REDIRECTION),
            WordPart::Other(_) | WordPart::Unparsed => Err(UNSUPPORTED_EXPANSION),
        })
}

/// Shells handle the quotes and the parentheses inside an expansion differently.
fn check_operand(operand: &Word, is_bash: bool) -> Result<(), Stop> {
    let is_plain = operand.parts.iter().all(|(part, is_quoted)| {
        !is_quoted && !matches!(part, WordPart::Literal(text) if text.contains(['(', ')']))
    });
    require(
        is_plain && check_word(operand, is_bash).is_ok(),
        UNSUPPORTED_EXPANSION,
    )
}

/// Returns the commands of a list that is a single pipeline.
pub(super) fn simple_pipeline(list: &[ListItem]) -> Option<&[ShellCommand]> {
    match list {
        [item] if !item.is_negated && !item.is_in_background => Some(&item.pipeline),
        _ => None,
    }
}
