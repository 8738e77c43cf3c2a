//! A restore tool and a broker, written as users of the library would write
//! them. `krabka-format` is their only dependency from the workspace. This
//! proves that its public interface has everything that such programs need.
#![cfg_attr(
    test,
    allow(
        clippy::disallowed_methods,
        reason = "a caller's tests look at the real file system"
    )
)]

pub mod broker;
pub mod restore;
