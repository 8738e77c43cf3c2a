//! `kafka-storage properties`: writes the `server.properties` that the other commands read from the
//! same flags.

use krabka_format_check::properties::Refusal;
use krabka_format_command::exit::finish;
use krabka_format_formatter::filesystem::{Directory, EntryKind, Fault, Readers};
use krabka_format_formatter::format::Remark;
use krabka_format_formatter::shown::Shown;
use krabka_format_formatter::{Code, ExitCode};

use crate::commands::configuration::{CommandContext, kafka_version, load};
use crate::kafka_arguments::{Arguments, Flag};
use crate::render;

pub(super) fn run(
    arguments: &Arguments,
    context: &mut CommandContext<'_>,
) -> Result<ExitCode, Refusal> {
    let dialect = kafka_version::detect(context)?.dialect;
    let loaded = load::properties(context, dialect)?;
    let text = loaded.file.store();
    let notes = loaded.into_note_lines();
    context.console.print_all(&notes);
    match arguments.get(Flag::Output).map(String::from) {
        Some(path) if path != "-" => write_atomically(context, &path, text.as_bytes())?,
        _ => text.lines().for_each(|line| context.print_data(line)),
    }
    Ok(finish(ExitCode::Success, context.console))
}

/// Replaces the file in one step, so that a node never reads half of it.
fn write_atomically(
    context: &mut CommandContext<'_>,
    path: &str,
    bytes: &[u8],
) -> Result<(), Refusal> {
    let failed = |fault: Fault| Refusal::new(fault.code(), fault.at(path));
    let (folder, name) = match path.rsplit_once('/') {
        Some(("", name)) => ("/", name),
        Some(parts) => parts,
        None => (".", path),
    };
    let opened = context.form.filesystem().open(folder).map_err(failed)?;
    if !opened.missing.is_empty() {
        let text = format!("--output: create the directory {} first", Shown(folder));
        return Err(Refusal::new(Code::Usage, text));
    }
    // A rename would replace a link or a device itself, such as /dev/stdout.
    if ["", ".", ".."].contains(&name)
        || !matches!(
            opened.directory.lookup(name).map_err(failed)?,
            None | Some(EntryKind::File)
        )
    {
        let text = format!("--output: '{}' is not a regular file", Shown(path));
        return Err(Refusal::new(Code::Usage, text));
    }
    let unavailable = |error| Refusal::new(Code::NoEntropy, error);
    let random = u128::from_be_bytes(context.form.draw().map_err(unavailable)?);
    let temporary = format!(".{random:032x}.tmp");
    // Only its owner may read the file, and the node must be able to (INV-16).
    opened.directory.inherit_owner();
    replace(&*opened.directory, &temporary, name, bytes).map_err(failed)?;
    if !context.form.filesystem().sets_modes() {
        let text = format!(
            "{path} may hold secrets, but this runtime sets no file mode. Run it with umask 077."
        );
        let note = Remark::new(Code::ModesNotSet, text);
        context.console.print(&render::remark(&note));
    }
    Ok(())
}

fn replace(
    directory: &dyn Directory,
    temporary: &str,
    name: &str,
    bytes: &[u8],
) -> Result<(), Fault> {
    let created = directory.create_file(temporary, bytes, Readers::Owner);
    if let Err(fault) = created.and_then(|()| directory.rename_replacing(temporary, name)) {
        // Ignore a failed cleanup, and report the original error.
        directory.remove_file(temporary).ok();
        return Err(fault);
    }
    directory.sync().map(drop)
}
