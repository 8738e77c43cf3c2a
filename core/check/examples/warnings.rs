//! Prints `docs/reference/warnings.md`: see `make reference`.

use std::io::{self, Write as _};

fn main() -> io::Result<()> {
    io::stdout().write_all(krabka_format_check::registry::warning_list().as_bytes())
}
