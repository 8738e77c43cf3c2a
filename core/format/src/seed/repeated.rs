//! Keys that a specification has more than once.

/// The first key that a specification has with different values, of which only the last counts.
///
/// All values of this type are equal: two specifications of the same record are equal, however
/// they were spelled.
#[derive(Debug, Clone, Copy, Default, Eq)]
pub(super) struct RepeatedKey(pub(super) Option<&'static str>);

impl RepeatedKey {
    /// Remembers that a value of `key` was replaced. The name is taken from `known`, since typed
    /// text may be a secret.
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
