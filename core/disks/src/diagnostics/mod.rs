//! The findings that several commands share and that no format reports. They build on
//! [`krabka_format_formatter::internal::diagnostics`].

mod effects;
pub(crate) mod identity;
mod parser_exception;
pub(crate) mod preview;

pub(crate) use effects::{Effects, OfflineRole};
pub(crate) use parser_exception::ParserException;
