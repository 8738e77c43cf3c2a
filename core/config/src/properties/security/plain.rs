//! The PLAIN credentials with which a node logs in to its peers, and those that it accepts.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;

use zeroize::Zeroizing;

use super::jaas::LoginEntry;

/// The SASL/PLAIN login entry of a listener that nodes use to reach each other.
#[derive(Clone, derive_more::Debug)]
pub struct PlainLogin {
    pub listener: String,
    /// The key that has the entry.
    pub key: String,
    /// True if the node also accepts logins on this listener.
    pub is_server: bool,
    #[debug(skip)]
    pub(super) entry: Arc<LoginEntry>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, derive_more::Debug)]
#[debug("Credential")]
pub struct Credential<'a> {
    user: &'a str,
    password: &'a str,
}

impl PlainLogin {
    pub fn credential(&self) -> Option<Credential<'_>> {
        Some(Credential {
            user: self.entry.option("username")?,
            password: self.entry.option("password")?,
        })
    }

    /// Returns whether `PlainServerCallbackHandler` would accept the credential.
    pub fn accepts(&self, credential: Credential<'_>) -> bool {
        let option = Zeroizing::new(format!("user_{}", credential.user));
        self.entry.option(&option) == Some(credential.password)
    }
}
