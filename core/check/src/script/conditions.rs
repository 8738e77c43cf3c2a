//! Evaluates the tests whose result the script itself shows. `None` stands for any other result.

use alloc::vec::Vec;

use super::state::Values;
use crate::container::text::{PartialText, UNKNOWN};
use crate::shell::filters::number;
use crate::shell::syntax::Word;

/// Evaluates the operands of `test`, `[` or `[[`.
pub(super) fn evaluate_test(operands: &Values) -> Option<bool> {
    let texts: Vec<&str> = operands.texts().collect();
    let (is_negated, texts) = match &*texts {
        ["!", rest @ ..] => (true, rest),
        all => (false, all),
    };
    // In `[[`, these characters make a pattern.
    let is_plain = |text: &str| !text.contains([UNKNOWN, '*', '?', '[', '(']);
    let result = match *texts {
        _ if operands.is_count_unknown => return None,
        [flag @ ("-z" | "-n"), text]
            if text.is_empty() || !text.replace(UNKNOWN, "").is_empty() =>
        {
            text.is_empty() == (flag == "-z")
        }
        [left, operator @ ("=" | "==" | "!="), right] if is_plain(left) && is_plain(right) => {
            (left == right) == (operator != "!=")
        }
        [left, operator, right] => {
            let order = number(left)?.cmp(&number(right)?);
            match operator {
                "-eq" => order.is_eq(),
                "-ne" => order.is_ne(),
                "-lt" => order.is_lt(),
                "-le" => order.is_le(),
                "-gt" => order.is_gt(),
                "-ge" => order.is_ge(),
                _ => return None,
            }
        }
        _ => return None,
    };
    Some(result != is_negated)
}

/// Matches the subject of a `case`. `word` is the pattern before its expansion.
pub(super) fn matches_pattern(
    subject: &PartialText,
    pattern: &PartialText,
    word: &Word,
) -> Option<bool> {
    if word.raw == "*" {
        return Some(true);
    }
    let pattern = pattern
        .known()
        .filter(|it| !it.contains(['*', '?', '[', '(']))?;
    Some(subject.known()? == pattern)
}
