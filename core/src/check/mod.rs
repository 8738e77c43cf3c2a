//! `krabka-format check`: do the flags, configurations or containers of several nodes form one
//! cluster? The check reads no log directory.

pub(crate) mod cluster;
pub(crate) mod flags;
pub(crate) mod result;
pub(crate) mod unread;

pub use flags::CheckedNode;
pub use result::{Checked, Finding, OtherLine};

#[doc(hidden)]
pub use crate::voters::reach::is_own_machine;
