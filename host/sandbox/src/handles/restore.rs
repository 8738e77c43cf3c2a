//! The handles of a restore: on its log directories, and on its source.

use krabka_format_disks::dump::Form;
use krabka_format_disks::restore::legacy::is_answer;
use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::layout::Layout;
use krabka_format_formatter::log_directories::restoring::{Unfinished, files_to_replace};
use krabka_format_native::ambient::{self, Found};
use krabka_format_native::directory::NativeDirectory;

use super::bytes_to_dump::{bytes_to_dump, names};
use super::{Opened, Preopened, add, guest_name, open_each, share};
use crate::files::refused::RefusedDirectory;
use crate::grant::{self, Grant};

/// Opens the log directories as for a format, and the source and the answers, which the guest may only
/// read.
pub(crate) fn open(
    log_directories: &[String],
    source: &str,
    reports: Option<&str>,
    changes_nothing: bool,
) -> Opened {
    let mut opened = open_each(log_directories, changes_nothing, Layout::Kafka, to_restore);
    add_input(&mut opened, source, |found| Input {
        bytes: bytes_to_dump(&found.directory, Form::State),
        grant: grant::source(),
    });
    if let Some(reports) = reports {
        add_input(&mut opened, reports, answers);
    }
    opened.bytes_to_read = opened.bytes_to_restore;
    share(&mut opened.named);
    opened
}

/// What the guest may read in a directory, and the size of that.
struct Input {
    grant: Grant,
    bytes: u64,
}

/// A directory that cannot be opened gets a handle that reports the reason: the run may not need it
/// (INV-5).
fn add_input(opened: &mut Opened, path: &str, input: fn(&Found) -> Input) {
    let preopened = match ambient::open(path) {
        Ok(found) if found.missing.is_empty() => {
            let Input { grant, bytes } = input(&found);
            opened.bytes_to_restore = opened.bytes_to_restore.saturating_add(bytes);
            Preopened::Granted(found, grant)
        }
        Ok(_) => Preopened::Refused(RefusedDirectory(ErrorKind::NotFound)),
        Err(fault) => Preopened::Refused(RefusedDirectory(fault.kind)),
    };
    add(&mut opened.named, &guest_name(path), preopened);
}

/// The answers are named one by one, since their directory may be the source too.
fn answers(found: &Found) -> Input {
    let names: Vec<String> = names(&found.directory)
        .filter(|name| is_answer(name))
        .collect();
    let files = names
        .iter()
        .filter_map(|name| found.directory.symlink_metadata(name).ok());
    Input {
        bytes: files.fold(0, |bytes, file| bytes.saturating_add(file.len())),
        grant: grant::answers(&names),
    }
}

/// Returns what a restore needs in the metadata log directory. Beside another log, the guest gets
/// nothing: it can neither read that log nor add to it.
fn to_restore(found: &Found) -> Grant {
    let unfinished = if found.missing.is_empty() {
        let directory = found.directory.try_clone().ok();
        directory.and_then(|directory| files_to_replace(&NativeDirectory::new(directory)))
    } else {
        Some(Unfinished::default())
    };
    let grant = unfinished.map(|unfinished| grant::to_restore(&found.missing, &unfinished));
    grant.unwrap_or_default()
}
