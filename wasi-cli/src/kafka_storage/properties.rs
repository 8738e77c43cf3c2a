//! `kafka-storage properties`: writes the `server.properties` that the other commands read from the
//! same flags.

use krabka_format_command::exit::finish;
use krabka_format_config::mask;
use krabka_format_config::mask::known::is_harmless;
use krabka_format_formatter::filesystem::{Directory, EntryKind, Fault, Owner, Readers};
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::flags::Flag;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, ExitCode, Note};

use crate::commands::configuration::{CommandContext, kafka_version, load};
use crate::kafka_arguments::Arguments;
use crate::render;

const MAY_HOLD_SECRET: &str = "The configuration has a secret, or a key that may hold one. Pass \
    --output FILE to write it to a private file, or --output - to print it.";

pub(super) fn run(
    arguments: &Arguments,
    context: &mut CommandContext<'_>,
) -> Result<ExitCode, Diagnostic> {
    context.node.is_written = true;
    let dialect = kafka_version::detect(context)?.dialect;
    let loaded = load::properties(context, dialect)?;
    let text = loaded.file.store();
    let has_secret = !loaded.file.keys().all(is_harmless) || mask::has_secret(&text);
    let notes = loaded.into_note_lines();
    context.console.print_all(&notes);
    match arguments.get(Flag::Output).map(String::from) {
        Some(path) if path != "-" => write_atomically(context, &path, text.as_bytes(), has_secret)?,
        // Standard output often ends up in a container's log, or in a file that everybody can read.
        None if has_secret => return Err(Diagnostic::new(Code::Usage, MAY_HOLD_SECRET)),
        Some(_) | None => text.lines().for_each(|line| context.print_data(line)),
    }
    Ok(finish(ExitCode::Success, context.console))
}

/// Replaces the file in one step, so that a node never reads half of it.
fn write_atomically(
    context: &mut CommandContext<'_>,
    path: &str,
    bytes: &[u8],
    has_secret: bool,
) -> Result<(), Diagnostic> {
    let failed = |fault: Fault| Diagnostic::new(fault.code(), fault.at(path));
    let (folder, name) = match path.rsplit_once('/') {
        Some(("", name)) => ("/", name),
        Some(parts) => parts,
        None => (".", path),
    };
    let opened = context.system.filesystem().open(folder).map_err(failed)?;
    if !opened.missing.is_empty() {
        let text = format!("--output: create the directory {} first", Shown(folder));
        return Err(Diagnostic::new(Code::Usage, text));
    }
    // A rename would replace a link or a device itself, such as /dev/stdout.
    if ["", ".", ".."].contains(&name)
        || !matches!(
            opened.directory.lookup(name).map_err(failed)?,
            None | Some(EntryKind::File)
        )
    {
        let text = format!("--output: '{}' is not a regular file", Shown(path));
        return Err(Diagnostic::new(Code::Usage, text));
    }
    let unavailable = |error| Diagnostic::new(Code::NoEntropy, error);
    let random = u128::from_be_bytes(context.system.draw().map_err(unavailable)?);
    let temporary = format!(".{random:032x}.tmp");
    // Only its owner may read the file, and the node must be able to (INV-16). But a user who has
    // merely created the directory first must not get a password.
    let owner = opened.directory.inherit_owner();
    let filesystem = context.system.filesystem();
    let is_withheld = has_secret && owner.is_some() && filesystem.could_be_planted(folder);
    let directory = if is_withheld {
        filesystem.open(folder).map_err(failed)?.directory
    } else {
        opened.directory
    };
    replace(&*directory, &temporary, name, bytes).map_err(failed)?;
    if let Some(owner) = owner {
        let note = note_on_owner(
            Shown(path),
            owner,
            is_withheld,
            directory.was_owner_refused(),
        );
        context.console.print(&render::note(&note));
    }
    if !context.system.filesystem().sets_modes() {
        let text = format!(
            "{path} may hold secrets, but this runtime sets no file mode. Run it with umask 077."
        );
        let note = Note::new(Code::ModesNotSet, text);
        context.console.print(&render::note(&note));
    }
    Ok(())
}

fn note_on_owner(path: Shown<'_>, owner: Owner, is_withheld: bool, is_refused: bool) -> Note {
    let Owner { user, group, .. } = owner;
    let reason = if is_withheld {
        "it may hold a password, and any user could have created its directory"
    } else if is_refused {
        "the file system refuses to change its owner"
    } else {
        let text = format!("root gives {path} to user {user} and group {group}.");
        return Note::new(Code::NewOwner, text);
    };
    let text = format!(
        "user {user} cannot read {path}: {reason}. If that is the node's user, chown the file, or \
         run this command as that user."
    );
    Note::new(Code::OwnerMismatch, text).into_warning()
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
