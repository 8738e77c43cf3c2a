//! The handles of a restore: on its log directories, and on its source.

use krabka_format_core::dump::Form;
use krabka_format_core::filesystem::ErrorKind;
use krabka_format_core::layout::Layout;
use krabka_format_core::restore::{Unfinished, files_to_replace};
use krabka_format_native::ambient::{self, Found};
use krabka_format_native::directory::NativeDirectory;

use super::bytes_to_dump::bytes_to_dump;
use super::{Opened, Preopened, add, guest_name, open_each, share};
use crate::files::refused::RefusedDirectory;
use crate::grant::{self, Grant};

/// Opens the log directories as for a format, and the source, which the guest may only read. A source
/// that cannot be opened gets a handle that reports the reason: the run may not need it (INV-5).
pub(crate) fn open(log_directories: &[String], source: &str, changes_nothing: bool) -> Opened {
    let mut opened = open_each(log_directories, changes_nothing, Layout::Kafka, to_restore);
    let preopened = match ambient::open(source) {
        Ok(found) if found.missing.is_empty() => {
            opened.bytes_to_restore = bytes_to_dump(&found.directory, Form::State);
            opened.bytes_to_read = opened.bytes_to_restore;
            Preopened::Granted(found, grant::source())
        }
        Ok(_) => Preopened::Refused(RefusedDirectory(ErrorKind::NotFound)),
        Err(fault) => Preopened::Refused(RefusedDirectory(fault.kind)),
    };
    add(&mut opened.named, &guest_name(source), preopened);
    share(&mut opened.named);
    opened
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
