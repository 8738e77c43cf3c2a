//! Tracks a key that is repeated in an `--add-scram` or `--add-acl` value, so that it can be
//! reported.

/// The first key that was given with different values. Only its last value takes effect.
///
/// All instances compare equal, so that a repeated key does not affect the equality of two
/// specifications.
#[derive(Debug, Clone, Copy, Default, Eq)]
pub(super) struct RepeatedKey(pub(super) Option<&'static str>);

impl RepeatedKey {
    /// Records that a value of `key` was overwritten. Only a name from `known` is stored, because
    /// any other input may be a secret.
    pub(super) fn add(&mut self, key: &str, known: &[&'static str]) {
        let known = known.iter().copied().find(|known| *known == key);
        self.0 = self.0.or(known);
    }
}

impl PartialEq for RepeatedKey {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}
