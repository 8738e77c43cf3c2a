//! Emulates the text operations with which scripts derive a node id from a host name:
//! `${NAME##*-}`, `$((…))`, `sed`, `cut` and the like.
//!
//! The input is one short line. An unsupported form yields `None`.

use alloc::string::{String, ToString as _};

/// The length of the longest host name.
const MAX_LINE_LENGTH: usize = 253;

pub(super) fn is_short_line(text: &str) -> bool {
    text.len() <= MAX_LINE_LENGTH && text.bytes().all(|byte| byte.is_ascii_graphic())
}

/// Parses a decimal number. A leading zero is rejected, because only the shell reads it as octal.
pub(crate) fn number(text: &str) -> Option<i64> {
    let number: u32 = text.parse().ok()?;
    (number.to_string() == text).then_some(number.into())
}

/// Evaluates sums and differences of products. `operand` gives the value of a number or a name.
pub(crate) fn evaluate_arithmetic(
    expression: &str,
    operand: &dyn Fn(&str) -> Option<i64>,
) -> Option<i64> {
    let product = |term: &str| {
        let mut factors = term.split('*').map(|text| operand(text.trim_matches(' ')));
        factors.try_fold(1_i64, |product, factor| product.checked_mul(factor?))
    };
    expression.split('+').try_fold(0_i64, |sum, difference| {
        let mut terms = difference.split('-').map(product);
        let first = sum.checked_add(terms.next()??)?;
        terms.try_fold(first, |sum, term| sum.checked_sub(term?))
    })
}

fn digits(line: &str) -> String {
    line.chars().filter(char::is_ascii_digit).collect()
}

/// Evaluates `${NAME<operator><operand>}`. A glob may have one `*`, at its outer end.
pub(crate) fn expand_parameter(operator: &str, operand: &str, value: &str) -> Option<String> {
    let starred = operand
        .strip_prefix('*')
        .filter(|_| operator.starts_with('#'));
    let starred = starred.or(operand
        .strip_suffix('*')
        .filter(|_| operator.starts_with('%')));
    let text = starred.unwrap_or(operand);
    let is_plain = !text.is_empty() && !text.contains(['*', '?', '[', '\\']);
    let kept = match (operator, starred.is_some()) {
        ("//", _) if matches!(operand, "[!0-9]/" | "[^0-9]/") => return Some(digits(value)),
        (":", _) if operand == " -1" => Some(value.get(value.len().checked_sub(1)?..)?),
        (":", _) => Some(value.get(usize::try_from(number(operand)?).ok()?..)?),
        _ if !is_plain => return None,
        ("#" | "##", false) => value.strip_prefix(text),
        ("%" | "%%", false) => value.strip_suffix(text),
        ("#", true) => value.split_once(text).map(|(_, end)| end),
        ("##", true) => value.rsplit_once(text).map(|(_, end)| end),
        ("%", true) => value.rsplit_once(text).map(|(beginning, _)| beginning),
        ("%%", true) => value.split_once(text).map(|(beginning, _)| beginning),
        _ => return None,
    };
    Some(kept.unwrap_or(value).into())
}

fn is_word(text: &str) -> bool {
    let is_plain = |next: char| next.is_ascii_alphanumeric() || next == '-';
    !text.is_empty() && text.chars().all(is_plain)
}

/// Returns the digits at the end of a line, if it has any.
fn ordinal(line: &str) -> Option<&str> {
    let digits = line.rsplit(|next: char| !next.is_ascii_digit()).next();
    digits.filter(|digits| !digits.is_empty())
}

/// Returns the text before the group in `-([0-9]+)$`, `.*-([0-9]+)$` or `^NAME-([0-9]+)$`.
pub(super) fn ordinal_pattern_prefix(pattern: &str) -> Option<&str> {
    let before = pattern.strip_suffix("([0-9]+)$")?;
    if matches!(before, ".*-" | "^.*-") {
        return Some("-");
    }
    let is_known = before.ends_with('-') && is_word(before.trim_prefix('^'));
    (is_known || before.is_empty()).then_some(before)
}

/// Returns the trailing digits of `line` if they follow `before`, which is a result of
/// [`ordinal_pattern_prefix`].
pub(super) fn matched_ordinal<'a>(before: &str, line: &'a str) -> Option<&'a str> {
    let digits = ordinal(line)?;
    let name = line.strip_suffix(digits)?;
    let whole = before.strip_prefix('^');
    (whole == Some(name) || (whole.is_none() && name.ends_with(before))).then_some(digits)
}

/// Returns the output of the command `words` for the input `line`, if the command succeeds.
pub(super) fn run_filter(words: &[&str], line: &str) -> Option<String> {
    let field = |position: &str| {
        let index = usize::try_from(number(position)?).ok()?.checked_sub(1)?;
        line.split('-').nth(index).filter(|_| line.contains('-'))
    };
    let printed = match *words {
        ["rev"] => return Some(line.chars().rev().collect()),
        ["tr", "-dc" | "-cd", "0-9"] | ["sed", "s/[^0-9]//g"] => return Some(digits(line)),
        ["grep", "-o", "[0-9]*$" | "[0-9]\\+$"] | ["grep", "-oE" | "-Eo", "[0-9]+$"] => {
            ordinal(line)
        }
        ["sed", "s/.*-//" | "s/^.*-//"] => line.rsplit('-').next(),
        ["sed", script] => {
            let text = script.strip_circumfix("s/", "//")?;
            return is_word(text).then(|| line.replacen(text, "", 1));
        }
        ["cut", "-d-", "-f", position] | ["cut", "-d", "-", "-f", position] => field(position),
        ["cut", "-d-", option] | ["cut", "-d", "-", option] => field(option.strip_prefix("-f")?),
        ["awk", "-F-", script] | ["awk", "-F", "-", script] => {
            let inside = script.strip_circumfix('{', '}')?;
            match inside.trim_matches(' ').strip_prefix("print $")? {
                "NF" => line.rsplit('-').next(),
                position => field(position),
            }
        }
        _ => None,
    };
    printed.map(Into::into)
}
