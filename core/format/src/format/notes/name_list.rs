//! Formats a list of names for a message.

use alloc::string::String;
use core::fmt;

use crate::shown::{Shown, joined};

/// The maximum number of names in a sentence.
const MAX_NAMED: usize = 5;

/// A list that displays as `a, b and c`. Names beyond `MAX_NAMED` are only counted.
#[derive(Debug, Clone, Copy)]
pub(super) struct NameList<'a>(pub(super) &'a [String]);

impl fmt::Display for NameList<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.0.split_at_checked(MAX_NAMED), self.0) {
            (Some((named, more @ [_, ..])), _) => {
                write!(f, "{} and {} more", joined(named), more.len())
            }
            (_, [first @ .., last]) if !first.is_empty() => {
                write!(f, "{} and {}", joined(first), Shown(last))
            }
            (_, names) => f.write_str(&joined(names)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::borrow::ToOwned as _;
    use alloc::string::ToString as _;
    use alloc::vec::Vec;

    #[test]
    fn names_are_listed_as_in_a_sentence() {
        for (names, text) in [
            ("a", "a"),
            ("a b", "a and b"),
            ("a b c", "a, b and c"),
            ("a b c d e", "a, b, c, d and e"),
            ("a b c d e f g", "a, b, c, d, e and 2 more"),
        ] {
            let names: Vec<String> = names.split(' ').map(str::to_owned).collect();
            assert_eq!(NameList(&names).to_string(), text);
        }
    }
}
