//! Sources of entropy for the tests.

use crate::ids::{Entropy, EntropyError};

/// A source that returns the bytes 00 to 0f once, and then fails.
pub(super) struct OneShotEntropy {
    drawn: bool,
}

/// Creates a source that returns the bytes 00 to 0f at the first call.
pub(super) const fn once() -> OneShotEntropy {
    OneShotEntropy { drawn: false }
}

/// Creates a source that can't be read.
pub(super) const fn never() -> OneShotEntropy {
    OneShotEntropy { drawn: true }
}

/// Returns the error of a source that can't be read.
pub(super) fn unavailable() -> EntropyError {
    EntropyError::Unavailable("drawn too often".into())
}

impl Entropy for OneShotEntropy {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        if core::mem::replace(&mut self.drawn, true) {
            return Err(unavailable());
        }
        Ok([0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15])
    }
}
