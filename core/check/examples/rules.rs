//! Prints `tests/data/rule-names.md`: see `make reference`.

use std::io::{self, Write as _};

fn main() -> io::Result<()> {
    io::stdout().write_all(krabka_format_check::registry::rule_list().as_bytes())
}
