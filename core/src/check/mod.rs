//! `krabka-format check`: do the flags, configurations or containers of several nodes form one
//! cluster? The check reads no log directory.

pub(crate) mod cluster;
mod command;
mod file_kind;
pub(crate) mod flags;
pub(crate) mod outside;
mod request;
pub(crate) mod result;
pub(crate) mod unread;
mod walk;

pub use flags::CheckedNode;
#[doc(hidden)]
pub use outside::{NotAHost, OutsideName, OutsideNames};
pub use result::{Checked, Finding, OtherLine};

#[doc(hidden)]
pub use command::{Answer, run};
#[doc(hidden)]
pub use file_kind::FileKind;
#[doc(hidden)]
pub use request::{Inputs, MOST_FILE_BYTES, Program, Request};

#[doc(hidden)]
pub use crate::voters::reach::is_own_machine;
