//! Hides secrets in the source lines and command lines that a finding quotes.

mod arguments;
mod hidden_words;
mod lines;
#[cfg(test)]
mod tests;

pub use arguments::masked_arguments;
pub use hidden_words::HiddenWords;
pub use lines::{masked_lines, without_value};
