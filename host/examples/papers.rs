//! Writes the man pages and the shell completions of the program into a folder.
#![expect(
    clippy::disallowed_methods,
    reason = "it writes the files of a release"
)]

use std::error::Error;
use std::fs;
use std::path::PathBuf;

use clap_complete::{Generator as _, Shell, generate};

const NAME: &str = "krabka-format";

fn main() -> Result<(), Box<dyn Error>> {
    let folder = std::env::args_os().nth(1).ok_or("no directory is given")?;
    let folder = PathBuf::from(folder);
    fs::create_dir_all(&folder)?;
    let mut command = krabka_format_cli::command();
    for shell in [Shell::Bash, Shell::Fish, Shell::Zsh] {
        let mut script = Vec::new();
        generate(shell, &mut command, NAME, &mut script);
        let script = String::from_utf8(script)?
            // In bash, clap_complete treats the hyphen of the name in two ways, so no subcommand
            // is found: https://github.com/clap-rs/clap/issues/6421
            .replace("krabka__subcmd__format", "krabka__format")
            // zsh would run what follows an unescaped colon as a command.
            .replace(":HOST:PORT:", r":HOST\:PORT:");
        fs::write(folder.join(shell.file_name(NAME)), script)?;
    }
    clap_mangen::generate_to(command, &folder)?;
    Ok(())
}
