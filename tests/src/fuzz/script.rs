//! Turns the bytes of a fuzz input into a sequence of choices.

/// The unread bytes of an input. Once they run out, every choice yields its first option, so every
/// input is valid.
#[derive(Debug)]
pub struct FuzzInput<'a>(&'a [u8]);

impl<'a> FuzzInput<'a> {
    /// Creates a reader of these bytes.
    pub const fn new(bytes: &'a [u8]) -> Self {
        Self(bytes)
    }

    /// Returns the next byte, or 0 if all bytes are used.
    pub fn byte(&mut self) -> u8 {
        let (first, rest) = self.0.split_first().unwrap_or((&0, &[]));
        self.0 = rest;
        *first
    }

    /// Returns one of `choices`.
    ///
    /// # Panics
    /// If there are no choices.
    pub fn choice<'c, T>(&mut self, choices: &'c [T]) -> &'c T {
        let chosen = usize::from(self.byte()) % choices.len();
        choices.get(chosen).expect("the index is in range")
    }

    /// Returns true or false. Returns false if all bytes are used.
    pub fn flag(&mut self) -> bool {
        self.byte() % 2 == 1
    }

    /// Takes the next byte only if it is `mark`, and returns whether it was.
    ///
    /// A longer list for [`choice`](Self::choice) changes the meaning of the whole corpus. A mark
    /// adds a possibility, and inputs without the mark keep their meaning.
    pub fn take_if(&mut self, mark: u8) -> bool {
        let rest = self.0.strip_prefix(&[mark]);
        self.0 = rest.unwrap_or(self.0);
        rest.is_some()
    }

    /// Reads a byte as a length, and returns this number of bytes, or all that are left.
    pub fn bytes(&mut self) -> &'a [u8] {
        let length = usize::from(self.byte()).min(self.0.len());
        let (bytes, rest) = self.0.split_at(length);
        self.0 = rest;
        bytes
    }

    /// Reads [`bytes`](Self::bytes) as text, with invalid UTF-8 replaced.
    pub fn text(&mut self) -> String {
        String::from_utf8_lossy(self.bytes()).into_owned()
    }

    /// Returns whether every byte was used.
    pub const fn is_exhausted(&self) -> bool {
        self.0.is_empty()
    }
}
