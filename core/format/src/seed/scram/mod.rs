//! Parses the value of `--add-scram`, and derives its SCRAM credential.

mod components;
mod error;
mod keys;
mod overrun;
#[cfg(test)]
mod tests;

use alloc::string::String;
use alloc::vec::Vec;
use core::str::FromStr;

use zeroize::Zeroizing;

pub use error::ScramError;

use super::repeated::RepeatedKey;
use crate::ids::{Entropy, EntropyError};
use crate::java::base64 as java_base64;
use crate::java::base64::Alphabet;
use crate::java::number::parse_i32;
use crate::pasted::{self, Artifact};
use crate::records::{ScramCredential, ScramMechanism};
use components::{Components, split_components, split_mechanism};

/// The keys of a specification.
const KEYS: [&str; 5] = ["name", "password", "saltedpassword", "salt", "iterations"];

/// The number of iterations if none is given.
const DEFAULT_ITERATIONS: u32 = 4096;
/// `ScramMechanism.minIterations`, which is the same for both mechanisms.
const MIN_ITERATIONS: u32 = 4096;
/// `ScramMechanism.maxIterations`, which is the same for both mechanisms.
const MAX_ITERATIONS: u32 = 16_384;

/// A requested SCRAM credential: a user and a secret.
///
/// Its `Debug` form shows only the mechanism and the iterations. The buffers
/// of the secret are overwritten when they are dropped. The text that was parsed is not
/// overwritten: only the caller can do this.
#[derive(Clone, PartialEq, Eq, derive_more::Debug)]
pub struct ScramSpecification {
    #[debug(skip)]
    user: String,
    mechanism: ScramMechanism,
    #[debug(skip)]
    secret: Secret,
    iterations: u32,
    #[debug(skip)]
    repeated: RepeatedKey,
}

#[derive(Clone, PartialEq, Eq)]
enum Secret {
    /// A password that is not salted yet, and its salt. The salt is `None` if it is to be
    /// generated.
    Password(Zeroizing<String>, Option<Vec<u8>>),
    /// A password that was salted elsewhere, of any length, and its salt.
    SaltedPassword(Zeroizing<Vec<u8>>, Vec<u8>),
}

impl ScramSpecification {
    /// Creates the credential of a user, with a random salt and 4096 iterations. The password is
    /// taken as it is, whatever characters it has.
    ///
    /// ```
    /// use krabka_format_formatter::records::ScramMechanism;
    /// use krabka_format_formatter::seed::ScramSpecification;
    ///
    /// let alice = ScramSpecification::new(ScramMechanism::Sha512, "alice", r#"a,b="c"]"#)?
    ///     .with_iterations(8192)?;
    /// # Ok::<(), krabka_format_formatter::Error>(())
    /// ```
    ///
    /// # Errors
    /// [`ScramError::EmptyPassword`], [`ScramError::ControlCharacterInName`].
    pub fn new(mechanism: ScramMechanism, user: &str, password: &str) -> Result<Self, ScramError> {
        let secret = Secret::Password(Zeroizing::new(password.into()), None);
        Self::from_secret(mechanism, user, secret)
    }

    /// Creates the credential of a user whose password was salted elsewhere, with `salt` and
    /// `iterations`.
    ///
    /// # Errors
    /// [`ScramError::EmptySaltedPassword`], [`ScramError::ControlCharacterInName`], and those of
    /// [`with_iterations`](Self::with_iterations).
    pub fn from_salted_password(
        mechanism: ScramMechanism,
        user: &str,
        salted_password: &[u8],
        salt: &[u8],
        iterations: u32,
    ) -> Result<Self, ScramError> {
        let secret = Secret::SaltedPassword(Zeroizing::new(salted_password.into()), salt.into());
        Self::from_secret(mechanism, user, secret)?.with_iterations(iterations)
    }

    /// Sets the number of iterations, from 4096 to 16384.
    ///
    /// # Errors
    /// [`ScramError::TooFewIterations`], [`ScramError::TooManyIterations`].
    pub fn with_iterations(mut self, iterations: u32) -> Result<Self, ScramError> {
        let given = i32::try_from(iterations).unwrap_or(i32::MAX);
        self.iterations = check_iterations(Some(given), self.mechanism)?;
        Ok(self)
    }

    /// Sets the salt, so that the same password always gives the same credential.
    #[must_use]
    pub fn with_salt(mut self, salt: &[u8]) -> Self {
        match &mut self.secret {
            Secret::Password(_, own) => *own = Some(salt.into()),
            Secret::SaltedPassword(_, own) => *own = salt.into(),
        }
        self
    }

    fn from_secret(
        mechanism: ScramMechanism,
        user: &str,
        secret: Secret,
    ) -> Result<Self, ScramError> {
        secret.check_not_empty()?;
        if user.contains(char::is_control) {
            return Err(ScramError::ControlCharacterInName);
        }
        Ok(Self {
            user: user.into(),
            mechanism,
            secret,
            iterations: DEFAULT_ITERATIONS,
            repeated: RepeatedKey::default(),
        })
    }

    /// Returns the user, Kafka's numeric code for the mechanism, and the iteration count.
    pub fn described(&self) -> (&str, i8, u32) {
        (&self.user, self.mechanism.code(), self.iterations)
    }

    /// Parses `SCRAM-SHA-256=[KEY=VALUE,…]` or `SCRAM-SHA-512=[KEY=VALUE,…]`, in the syntax of
    /// krabka 1.x. Kafka's `ScramParser` has the same keys, but treats quotes, escapes and blanks
    /// differently. Do not build the text from a password, whose commas would end the value: use
    /// [`new`](Self::new).
    ///
    /// | Key | Value |
    /// |---|---|
    /// | `name` | the user, without control characters; may be empty |
    /// | `password` | the password, not empty |
    /// | `saltedpassword` | base64, not empty; requires `salt`; ignored if there is a `password` |
    /// | `salt` | base64; the default is 16 random bytes |
    /// | `iterations` | 4096 to 16384; the default is 4096 |
    ///
    /// `name` is required, and so is `password` or `saltedpassword`. If a key is repeated,
    /// the last value counts. A value in double quotes can contain commas, and blanks at
    /// its ends. In quotes, `\"` is a quote and `\\` a backslash; any other backslash
    /// stands for itself. Blanks are dropped around keys, around unquoted values and around
    /// the whole text. If the quotes do not enclose the whole value, the value counts as
    /// unquoted. An unquoted value is refused if it holds the start of a second specification, of
    /// a comment after the closing bracket, or of another component.
    ///
    /// A name with control characters is refused because no client can log in under it:
    /// `SASLprep` prohibits control characters (RFC 4013, section 2.3).
    ///
    /// # Errors
    ///
    /// [`ScramError`] for the first check that fails, in Kafka's order.
    pub fn parse(text: &str) -> Result<Self, ScramError> {
        let (mechanism, components) = split_mechanism(text)?;
        let (components, repeated) = split_components(components)?;
        Self::from_components(mechanism, components, repeated)
    }

    fn from_components(
        mechanism: ScramMechanism,
        components: Components,
        repeated: RepeatedKey,
    ) -> Result<Self, ScramError> {
        let user = components.name.ok_or(ScramError::NoName)?;
        let salt = components
            .salt
            .map(|salt| decode(&salt).ok_or(ScramError::MalformedSalt))
            .transpose()?;
        let iterations = components
            .iterations
            .map(|iterations| parse_i32(&iterations).ok_or(ScramError::MalformedIterations))
            .transpose()?;
        let secret = Secret::new(
            components.password,
            components.salted_password.as_deref(),
            salt,
        )?;
        if components.unknown.is_some() {
            return Err(ScramError::UnknownKeys);
        }
        let iterations = check_iterations(iterations, mechanism)?;
        Ok(Self {
            iterations,
            repeated,
            ..Self::from_secret(mechanism, &user, secret)?
        })
    }

    /// Derives the credential. Generates a salt if none was given.
    ///
    /// # Errors
    ///
    /// [`EntropyError`] if no salt could be generated.
    pub fn credential(&self, entropy: &mut dyn Entropy) -> Result<ScramCredential, EntropyError> {
        let mut credential = self.salted(entropy)?;
        self.add_keys(&mut credential);
        Ok(credential)
    }

    /// Derives the keys of a credential from [`Self::salted`], which takes milliseconds.
    pub(crate) fn add_keys(&self, credential: &mut ScramCredential) {
        let keys = self.keys(&credential.salt, self.iterations);
        credential.stored_key = keys.stored;
        credential.server_key = keys.server;
    }

    /// Returns the credential with its salt, but without keys.
    pub(crate) fn salted(
        &self,
        entropy: &mut dyn Entropy,
    ) -> Result<ScramCredential, EntropyError> {
        let salt = match &self.secret {
            Secret::Password(_, None) => entropy.draw()?.to_vec(),
            Secret::Password(_, Some(salt)) | Secret::SaltedPassword(_, salt) => salt.clone(),
        };
        Ok(ScramCredential {
            user: self.user.clone(),
            mechanism: self.mechanism,
            salt,
            stored_key: Vec::new(),
            server_key: Vec::new(),
            iterations: self.iterations,
        })
    }
}

impl FromStr for ScramSpecification {
    type Err = ScramError;

    /// Parses a text as [`parse`](Self::parse) does.
    fn from_str(text: &str) -> Result<Self, ScramError> {
        Self::parse(text)
    }
}

impl ScramSpecification {
    /// Returns the user and the mechanism. A cluster has one credential for each pair.
    pub fn whose(&self) -> (&str, ScramMechanism) {
        (&self.user, self.mechanism)
    }

    /// Returns an artifact of pasting or templating in the password, such as an unexpanded
    /// variable.
    pub(crate) fn artifact_in_password(&self) -> Option<Artifact> {
        match &self.secret {
            Secret::Password(password, _) => pasted::in_password(password),
            Secret::SaltedPassword(..) => None,
        }
    }

    /// Returns the length of the salted password, if one was given instead of a password.
    pub(crate) fn salted_password_length(&self) -> Option<usize> {
        match &self.secret {
            Secret::Password(..) => None,
            Secret::SaltedPassword(salted, _) => Some(salted.len()),
        }
    }

    /// Returns whether a client can log in with this password.
    pub fn accepts_password(&self, password: &str) -> bool {
        match &self.secret {
            Secret::Password(expected, _) => **expected == password,
            Secret::SaltedPassword(salted, salt) => {
                *salted == keys::salt_password(self.mechanism, password, salt, self.iterations)
            }
        }
    }

    /// Returns the first key that was given with different values.
    pub(crate) const fn repeated_key(&self) -> Option<&'static str> {
        self.repeated.0
    }

    /// Returns whether a credential was derived from this secret, with any salt. Returns
    /// false if the credential's iterations are outside the range that formatters write.
    pub(crate) fn matches_credential(&self, credential: &ScramCredential) -> bool {
        let salt = &credential.salt;
        let iterations = credential.iterations;
        if self.whose() != (&credential.user, credential.mechanism)
            || !(MIN_ITERATIONS..=MAX_ITERATIONS).contains(&iterations)
        {
            return false;
        }
        self.keys(salt, iterations).stored == credential.stored_key
    }

    /// Derives the keys from the secret. A password is salted first.
    fn keys(&self, salt: &[u8], iterations: u32) -> keys::Keys {
        match &self.secret {
            Secret::Password(password, _) => {
                let salted_password =
                    keys::salt_password(self.mechanism, password, salt, iterations);
                keys::derive_keys(self.mechanism, &salted_password)
            }
            Secret::SaltedPassword(salted_password, _) => {
                keys::derive_keys(self.mechanism, salted_password)
            }
        }
    }
}

impl ScramCredential {
    /// Returns whether a client can log in with this password. Returns `None` if the iteration
    /// count is outside Kafka's range, because hashing with a corrupt count could take hours.
    pub fn accepts_password(&self, password: &str) -> Option<bool> {
        let is_in_range = (MIN_ITERATIONS..=MAX_ITERATIONS).contains(&self.iterations);
        is_in_range.then(|| {
            let salted = keys::salt_password(self.mechanism, password, &self.salt, self.iterations);
            keys::derive_keys(self.mechanism, &salted).stored == self.stored_key
        })
    }
}

impl Secret {
    fn new(
        password: Option<Zeroizing<String>>,
        salted_password: Option<&String>,
        salt: Option<Vec<u8>>,
    ) -> Result<Self, ScramError> {
        if let Some(password) = password {
            return Ok(Self::Password(password, salt));
        }
        let salted_password = salted_password.ok_or(ScramError::NoPassword)?;
        let salt = salt.ok_or(ScramError::NoSalt)?;
        let salted_password = decode(salted_password).ok_or(ScramError::MalformedSaltedPassword)?;
        Ok(Self::SaltedPassword(Zeroizing::new(salted_password), salt))
    }

    fn check_not_empty(&self) -> Result<(), ScramError> {
        match self {
            Self::Password(password, _) if password.is_empty() => Err(ScramError::EmptyPassword),
            Self::SaltedPassword(salted_password, _) if salted_password.is_empty() => {
                Err(ScramError::EmptySaltedPassword)
            }
            Self::Password(..) | Self::SaltedPassword(..) => Ok(()),
        }
    }
}

fn check_iterations(given: Option<i32>, mechanism: ScramMechanism) -> Result<u32, ScramError> {
    match given.map_or(Ok(DEFAULT_ITERATIONS), u32::try_from) {
        Ok(iterations @ MIN_ITERATIONS..=MAX_ITERATIONS) => Ok(iterations),
        Ok(iterations) if iterations > MAX_ITERATIONS => {
            Err(ScramError::TooManyIterations { mechanism })
        }
        Ok(_) | Err(_) => Err(ScramError::TooFewIterations { mechanism }),
    }
}

/// Decodes base64. The reason for a failure is dropped, because Java's message shows the illegal
/// character. This character may be part of a secret.
fn decode(text: &str) -> Option<Vec<u8>> {
    java_base64::decode(text, Alphabet::Standard).ok()
}
