//! The platform of a run in memory.

use alloc::string::ToString as _;
use core::fmt::Display;

use super::filesystem::MemoryFilesystem;
use crate::filesystem::Filesystem;
use crate::format::Platform;
use crate::ids::{Entropy, EntropyError};

/// A [`Platform`] with a [`MemoryFilesystem`], and the caller's time and random bytes.
#[derive(derive_more::Debug)]
pub struct MemoryPlatform<F> {
    filesystem: MemoryFilesystem,
    now_ms: i64,
    #[debug(skip)]
    fill_random: F,
}

impl<F, E> MemoryPlatform<F>
where
    F: FnMut(&mut [u8]) -> Result<(), E>,
    E: Display,
{
    /// Creates a platform whose runs read and write `filesystem`.
    ///
    /// `now_ms` is the date of the files, in milliseconds since the epoch. `fill_random` fills a
    /// buffer, as `getrandom::fill` does. Its bytes become ids and SCRAM salts, so outside of tests
    /// they must be unpredictable.
    pub fn new(filesystem: &MemoryFilesystem, now_ms: i64, fill_random: F) -> Self {
        Self {
            filesystem: filesystem.clone(),
            now_ms,
            fill_random,
        }
    }
}

impl<F, E> Platform for MemoryPlatform<F>
where
    F: FnMut(&mut [u8]) -> Result<(), E>,
    E: Display,
{
    fn filesystem(&self) -> &dyn Filesystem {
        &self.filesystem
    }

    fn now_ms(&self) -> i64 {
        self.now_ms
    }
}

impl<F, E> Entropy for MemoryPlatform<F>
where
    F: FnMut(&mut [u8]) -> Result<(), E>,
    E: Display,
{
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        let mut bytes = [0; 16];
        let filled = (self.fill_random)(&mut bytes);
        filled.map_err(|error| EntropyError::Unavailable(error.to_string()))?;
        Ok(bytes)
    }
}
