//! `kafka-storage properties`: writes the `server.properties` that the other commands read from the
//! same flags.

use krabka_format_check::properties::Refusal;
use krabka_format_formatter::filesystem::{Directory, EntryKind, Fault, Readers};
use krabka_format_formatter::format::Remark;
use krabka_format_formatter::shown::Shown;
use krabka_format_formatter::{Code, ExitCode};

use super::arguments::{Arguments, Flag};
use crate::commands::configuration::{Call, keys, release};
use crate::ending::close;
use crate::render;

pub(super) fn run(arguments: &Arguments, call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let dialect = release::find(call)?.dialect;
    let given = keys::given(call, dialect)?;
    let text = given.file.store();
    let notes = given.into_notes();
    call.console.print_all(&notes);
    match arguments.get(Flag::Output).map(String::from) {
        Some(path) if path != "-" => write(call, &path, text.as_bytes())?,
        _ => text.lines().for_each(|line| call.say(line)),
    }
    Ok(close(ExitCode::Success, call.console))
}

/// Replaces the file in one step, so that a node never reads half of it.
fn write(call: &mut Call<'_>, path: &str, bytes: &[u8]) -> Result<(), Refusal> {
    let failed = |fault: Fault| Refusal::new(fault.code(), fault.at(path));
    let (folder, name) = match path.rsplit_once('/') {
        Some(("", name)) => ("/", name),
        Some(parts) => parts,
        None => (".", path),
    };
    let opened = call.form.filesystem().open(folder).map_err(failed)?;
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
    let random = u128::from_be_bytes(call.form.draw().map_err(unavailable)?);
    let draft = format!(".{random:032x}.tmp");
    replace(&*opened.directory, &draft, name, bytes).map_err(failed)?;
    if !call.form.filesystem().sets_modes() {
        let text = format!(
            "{path} may hold secrets, but this runtime sets no file mode. Run it with umask 077."
        );
        let note = Remark::new(Code::ModesNotSet, text);
        call.console.print(&render::remark(&note));
    }
    Ok(())
}

fn replace(directory: &dyn Directory, draft: &str, name: &str, bytes: &[u8]) -> Result<(), Fault> {
    let created = directory.create_file(draft, bytes, Readers::Owner);
    if let Err(fault) = created.and_then(|()| directory.rename_replacing(draft, name)) {
        // The first fault is the one to report.
        directory.remove_file(draft).ok();
        return Err(fault);
    }
    directory.sync().map(drop)
}
