//! Prints `docs/reference/codes.md`: see `make reference`.

use std::io::{self, Write as _};

fn main() -> io::Result<()> {
    io::stdout().write_all(krabka_format_cli::explanations::page().as_bytes())
}
