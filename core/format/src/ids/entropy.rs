//! The source of random bytes for generated ids and salts.

use alloc::string::String;

use thiserror::Error;

use crate::shown::Shown;

/// A source of random bytes. The core itself has no such source.
pub trait Entropy {
    /// Draws 16 bytes, for one id or one salt.
    ///
    /// # Errors
    ///
    /// [`EntropyError::Unavailable`] when the source can't be read.
    fn draw(&mut self) -> Result<[u8; 16], EntropyError>;
}

/// The reason why no id or salt could be generated.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum EntropyError {
    /// The source can't be read. The text comes from the platform.
    #[error("no random bytes: {}", Shown(.0))]
    Unavailable(String),
    /// Every attempt gave an unusable id, so the source is not random.
    #[error("the random source gave only unusable ids: it seems to repeat the same bytes")]
    Unfit,
}
