//! The terminal for which lines are laid out.

/// The width and the colour support of a terminal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Screen {
    /// The number of columns that a line may fill.
    pub width: usize,
    /// True if the text may have colours.
    pub has_colours: bool,
    /// The full width of the terminal, which a table may fill.
    pub columns: usize,
}

impl Screen {
    /// Creates a terminal without colours.
    pub const fn plain(width: usize) -> Self {
        let has_colours = false;
        Self {
            width,
            has_colours,
            columns: width,
        }
    }
}
