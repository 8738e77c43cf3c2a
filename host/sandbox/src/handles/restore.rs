//! Opens the paths of `--restore-from`: the log directories, the source and the survivors' reports.

use krabka_format_disks::dump::Form;
use krabka_format_disks::restore::legacy::is_answer;
use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::log_directories::restoring::{Unfinished, files_to_replace};
use krabka_format_native::ambient::{self, Found};
use krabka_format_native::directory::NativeDirectory;

use super::bytes_to_dump::{bytes_to_dump, names};
use super::{Preopen, Preopens, add, guest_name, merge_aliased_grants, open_with_extra_grant};
use crate::files::refused::RefusedDirectory;
use crate::grant::{self, Grant};

/// Opens the log directories as for a format, and the source and the reports read-only.
pub(crate) fn open(
    log_directories: &[String],
    source: &str,
    reports: Option<&str>,
    read_only: bool,
) -> Preopens {
    let mut opened = open_with_extra_grant(log_directories, read_only, for_restore);
    add_input(&mut opened, source, |found| Input {
        bytes: bytes_to_dump(&found.directory, Form::State),
        grant: grant::restore_source(),
    });
    if let Some(reports) = reports {
        add_input(&mut opened, reports, survivor_reports);
    }
    opened.bytes_to_read = opened.bytes_to_restore;
    merge_aliased_grants(&mut opened.named);
    opened
}

/// A read-only grant, and the total size of the files that it covers.
struct Input {
    grant: Grant,
    bytes: u64,
}

/// Adds a read-only directory. If it cannot be opened, its handle reports the error, because the
/// run may not need the directory (INV-5).
fn add_input(opened: &mut Preopens, path: &str, input: fn(&Found) -> Input) {
    let preopened = match ambient::open(path) {
        Ok(found) if found.missing.is_empty() => {
            let Input { grant, bytes } = input(&found);
            opened.bytes_to_restore = opened.bytes_to_restore.saturating_add(bytes);
            Preopen::Granted(found, grant)
        }
        Ok(_) => Preopen::Refused(RefusedDirectory(ErrorKind::NotFound)),
        Err(fault) => Preopen::Refused(RefusedDirectory(fault.kind)),
    };
    add(&mut opened.named, &guest_name(path), preopened);
}

/// Grants each report by name, because the directory may also be the source, which has a rule.
fn survivor_reports(found: &Found) -> Input {
    let names: Vec<String> = names(&found.directory)
        .filter(|name| is_answer(name))
        .collect();
    let files = names
        .iter()
        .filter_map(|name| found.directory.symlink_metadata(name).ok());
    Input {
        bytes: files.fold(0, |bytes, file| bytes.saturating_add(file.len())),
        grant: grant::survivor_reports(&names),
    }
}

/// Returns the additional grant for the metadata log directory. It is empty if the directory has a
/// log that no unfinished restore left, so the guest can neither read nor extend that log.
fn for_restore(found: &Found) -> Grant {
    let unfinished = if found.missing.is_empty() {
        let directory = found.directory.try_clone().ok();
        directory.and_then(|directory| files_to_replace(&NativeDirectory::new(directory)))
    } else {
        Some(Unfinished::default())
    };
    let grant = unfinished.map(|unfinished| grant::for_restore(&found.missing, &unfinished));
    grant.unwrap_or_default()
}
