//! The system's random bytes.

use std::io;

use krabka_format_formatter::filesystem::Operation;
use krabka_format_formatter::ids::{Entropy, EntropyError};

use crate::errno::fault;

/// The first bytes that wazero gives to every module, unless its host names a random source. They are
/// those of Go's `math/rand` with the seed 42. The standard library may have taken some of them.
#[cfg(target_os = "wasi")]
const WAZERO_DEFAULT_STREAM: [u128; 4] = [
    0x538c_7f96_b164_bf1b_97bb_9f4b_b472_e89f,
    0x5b14_84f2_5209_c9d9_343e_92ba_09dd_9d52,
    0xdfd7_9b4d_7642_9b61_7a0c_9f9f_0d3b_a55b,
    0x0cc0_d614_4c88_8535_841a_cbe0_709b_0758,
];

/// The operating system's source of random bytes, for a caller of the core.
#[derive(Debug, Clone, Copy, Default)]
pub struct SystemEntropy;

impl Entropy for SystemEntropy {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        let mut bytes = [0; 16];
        let unavailable = |error: getrandom::Error| match error.raw_os_error() {
            Some(number) => {
                let error = io::Error::from_raw_os_error(number);
                fault(Operation::Read, &error).kind.to_string()
            }
            None => error.to_string(),
        };
        let drawn = getrandom::fill(&mut bytes);
        drawn.map_err(|error| EntropyError::Unavailable(unavailable(error)))?;
        #[cfg(target_os = "wasi")]
        if WAZERO_DEFAULT_STREAM.contains(&u128::from_be_bytes(bytes)) {
            let reason = "the host gives every run the same ones. In wazero, add \
                          WithRandSource(crypto/rand.Reader) and WithSysWalltime() to the module's \
                          configuration";
            return Err(EntropyError::Unavailable(reason.into()));
        }
        Ok(bytes)
    }
}
