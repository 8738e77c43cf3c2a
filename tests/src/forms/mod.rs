//! Runs the same [`Invocation`] in each *form* of the program: the native binary, that binary with
//! `--sandbox`, and the `.wasm` (the *guest*) in Node.js or wasmtime.

mod invocation;
mod programs;
mod run;

use std::fmt;

pub(crate) use invocation::is_root;
pub use invocation::{Invocation, Stdout};
pub use programs::{BINARY_VARIABLE, GUEST_VARIABLE, binary, guest, wasi_conformance};
pub use run::Run;

/// One form of the program.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Form {
    /// The native binary, without `--sandbox`.
    Native,
    /// The native binary with `--sandbox`: the embedded guest.
    Sandboxed,
    /// The guest in Node.js.
    Node,
    /// The guest in the program `wasmtime`. [`GUEST_VARIABLE`] may name a component for it.
    Wasmtime,
}

impl Form {
    /// Every form.
    pub const ALL: [Self; 4] = [Self::Native, Self::Sandboxed, Self::Node, Self::Wasmtime];

    /// The forms that run the guest.
    pub const GUESTS: [Self; 3] = [Self::Sandboxed, Self::Node, Self::Wasmtime];

    /// The forms in which a third-party WASI runtime runs the guest.
    pub const THIRD_PARTY: [Self; 2] = [Self::Node, Self::Wasmtime];

    /// Returns the form's name, as in the names of trials and in `KRABKA_FORMAT_FORMS`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Native => "native",
            Self::Sandboxed => "sandboxed",
            Self::Node => "node",
            Self::Wasmtime => "wasmtime",
        }
    }

    /// Returns the form of that name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|form| form.name() == name)
    }

    /// Returns whether a third-party WASI runtime runs the guest.
    pub const fn is_third_party(self) -> bool {
        matches!(self, Self::Node | Self::Wasmtime)
    }

    /// Returns whether this form runs a component of WASI 0.2, instead of a module of preview 1.
    pub fn is_component(self) -> bool {
        self == Self::Wasmtime && programs::is_component()
    }

    /// Returns whether this form can sync a directory. wasmtime refuses that in preview 1.
    pub fn syncs_directories(self) -> bool {
        self != Self::Wasmtime || self.is_component()
    }

    /// Checks that this form can run here.
    ///
    /// # Errors
    /// If something is missing. The error names the missing part, and says how to get it.
    pub fn available(self) -> Result<(), Unavailable> {
        programs::check(self)
    }
}

impl fmt::Display for Form {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The reason why a form can't be run here.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Unavailable {
    /// The missing part, in a few words.
    pub missing: &'static str,
    /// The place where the missing part was expected, and how to get it.
    pub remedy: String,
}

impl fmt::Display for Unavailable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.missing, self.remedy)
    }
}

impl std::error::Error for Unavailable {}

/// Checks that the tests run as root. `reason` says why a case needs that.
///
/// # Errors
/// If they run as another user.
pub fn require_root(reason: &str) -> Result<(), Unavailable> {
    if is_root() {
        return Ok(());
    }
    Err(Unavailable {
        missing: "not root",
        remedy: format!("{reason}; run the test as root"),
    })
}

/// Returns whether this runs in continuous integration, where nothing may be skipped.
pub fn in_ci() -> bool {
    std::env::var_os("CI").is_some_and(|value| !value.is_empty())
}
