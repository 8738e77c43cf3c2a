//! `$((…))` and `expr`, for sums and products of small numbers.

use alloc::string::String;

const MOST_LENGTH: usize = 128;

/// Returns the value, if it is known. `variable` gives the text of a name.
pub(super) fn evaluate(expression: &str, variable: &dyn Fn(&str) -> Option<String>) -> Option<i64> {
    if expression.len() > MOST_LENGTH {
        return None;
    }
    let mut reader = Reader {
        rest: expression,
        variable,
    };
    let value = reader.sum()?;
    reader.rest.trim().is_empty().then_some(value)
}

struct Reader<'a> {
    rest: &'a str,
    variable: &'a dyn Fn(&str) -> Option<String>,
}

impl Reader<'_> {
    fn takes(&mut self, sign: &str) -> bool {
        let after = self.rest.trim_start().strip_prefix(sign);
        self.rest = after.unwrap_or(self.rest);
        after.is_some()
    }

    fn sum(&mut self) -> Option<i64> {
        let mut value = self.product()?;
        loop {
            if self.takes("+") {
                value = value.checked_add(self.product()?)?;
            } else if self.takes("-") {
                value = value.checked_sub(self.product()?)?;
            } else {
                return Some(value);
            }
        }
    }

    fn product(&mut self) -> Option<i64> {
        let mut value = self.operand()?;
        loop {
            if self.takes("*") {
                value = value.checked_mul(self.operand()?)?;
            } else if self.takes("%") {
                value = value.checked_rem(self.operand()?)?;
            } else {
                return Some(value);
            }
        }
    }

    fn operand(&mut self) -> Option<i64> {
        if self.takes("(") {
            let value = self.sum()?;
            return self.takes(")").then_some(value);
        }
        let text = self.rest.trim_start();
        self.rest = text.trim_start_matches(super::is_of_name);
        let word = text.strip_suffix(self.rest)?;
        if word.starts_with(|first: char| first.is_ascii_digit()) {
            return decimal(word);
        }
        decimal(&(self.variable)(word)?)
    }
}

/// The shell takes a number with a leading zero for an octal one, and `expr` does not.
fn decimal(text: &str) -> Option<i64> {
    if text.len() > 1 && text.starts_with('0') {
        return None;
    }
    text.parse().ok()
}
