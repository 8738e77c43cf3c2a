//! Reproducible random numbers.

/// `SplitMix64`, a reproducible generator with one word of state.
#[derive(Debug)]
pub struct Random(u64);

impl Random {
    /// Creates a generator, which produces the same numbers for the same seed.
    pub const fn new(seed: u64) -> Self {
        Self(seed)
    }

    /// Returns a number below `bound`, which is small and not 0.
    pub fn below(&mut self, bound: u64) -> usize {
        usize::try_from(self.next_u64() % bound).expect("below a small bound")
    }

    /// Returns one element of `from`, which must not be empty.
    pub fn pick<'a, T: ?Sized>(&mut self, from: &[&'a T]) -> &'a T {
        let bound = u64::try_from(from.len()).expect("a length");
        from[self.below(bound)]
    }

    /// Returns 16 bytes, the size of an id.
    pub fn bytes(&mut self) -> [u8; 16] {
        let mut bytes = [0; 16];
        for half in bytes.as_chunks_mut().0 {
            *half = self.next_u64().to_be_bytes();
        }
        bytes
    }

    fn next_u64(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut word = self.0;
        word = (word ^ (word >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        word = (word ^ (word >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        word ^ (word >> 31)
    }
}
