//! Prints `docs/reference/flags.md`: see `make reference`.

mod flag_reference;

use std::io::{self, Write as _};

fn main() -> io::Result<()> {
    io::stdout().write_all(flag_reference::page().as_bytes())
}
