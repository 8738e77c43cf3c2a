//! Masks the arguments of the rules about the user's files, and marks them as input.
//!
//! No argument may hold any part of a JAAS login entry.

use alloc::string::ToString as _;
use core::fmt::Display;

use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, Quoted};
use krabka_format_formatter::internal::shown::Shown;

use crate::definitions::InvalidValue;
use crate::mask::Masked;

/// Renders a parameter for `declare_rules!`.
pub fn message_argument(argument: impl MessageArgument) -> impl Display {
    argument.render()
}

/// Constant text for a message. It cannot come from the user's files, so it needs no masking.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StaticText(pub &'static str);

/// A parameter of a rule's message. Anything that may come from the user's files is wrapped in
/// [`Quoted`], so that it can be redacted later.
pub trait MessageArgument {
    fn render(self) -> impl Display;
}

/// Any string may come from a file, so it is masked.
impl MessageArgument for &str {
    fn render(self) -> impl Display {
        Quoted(Masked(self))
    }
}

impl MessageArgument for StaticText {
    fn render(self) -> impl Display {
        self.0
    }
}

impl MessageArgument for &Diagnostic {
    fn render(self) -> impl Display {
        self.quoting()
    }
}

/// A location, an id or an error. The caller must already have masked any secret in it.
impl MessageArgument for Detail<'_> {
    fn render(self) -> impl Display {
        Quoted(Shown(&self.to_string()).to_string())
    }
}

impl MessageArgument for &InvalidValue {
    fn render(self) -> impl Display {
        self.message(&|value| Quoted(Shown(value)).to_string())
    }
}

macro_rules! impl_for_numbers {
    ($($number:ty),+) => {
        $(impl MessageArgument for $number {
            fn render(self) -> impl Display {
                Quoted(self)
            }
        })+
    };
}

impl_for_numbers!(i16, u16, i32, i64, usize);
