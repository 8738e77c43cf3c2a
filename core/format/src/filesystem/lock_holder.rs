//! The holder of a lock.

use alloc::boxed::Box;
use alloc::string::String;

use derive_more::Display;

use crate::shown::Shown;

/// The holder of a lock. Its text fits after "is locked by".
#[derive(Debug, Clone, PartialEq, Eq, Display)]
pub enum Holder {
    /// A process that the platform can identify.
    #[display(
        "process {id}{}",
        name.as_ref().map_or(String::new(), |name| alloc::format!(" ({})", Shown(name)))
    )]
    Process {
        /// The process id.
        id: u32,
        /// The name of its program, if it is known.
        name: Option<Box<str>>,
    },
    /// A process that the platform cannot identify, such as one in another container or on
    /// another machine.
    #[display("another process")]
    Unknown,
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString as _;

    use super::*;

    #[test]
    fn displays_the_known_details_of_the_holder() {
        let process = |name: Option<&str>| Holder::Process {
            id: 123,
            name: name.map(Box::from),
        };
        for (holder, text) in [
            (process(Some("rsync")), "process 123 (rsync)"),
            (process(Some("a\u{1b}[2J")), "process 123 (a\\u{1b}[2J)"),
            (process(None), "process 123"),
            (Holder::Unknown, "another process"),
        ] {
            assert_eq!(holder.to_string(), text);
        }
    }
}
