//! Reads the files of a log directory, in the order in which a node reads them.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{Directory, EntryKind, join};
use krabka_format_formatter::layout::{METADATA_PARTITION, OBSERVER};
use krabka_format_formatter::records::kafka::log::Log;
use krabka_format_formatter::shown::Shown;

use super::Purpose;
use super::file_name::{FileKind, is_segment};
use super::order::{files, list, metadata_log, to_read};
use super::output::Diagnosis;
use super::recognition::by_listing;
use super::scan::Scan;

impl Scan<'_> {
    /// Reads the files of a directory, and then those in its `__cluster_metadata-0`.
    pub(crate) fn directory(&mut self, path: &str, directory: &dyn Directory) {
        let (mut count, mut is_followed) = (0_usize, false);
        match list(directory) {
            Ok(entries) => {
                let log = by_listing(&entries);
                let names = to_read(entries);
                count = count.saturating_add(names.len());
                is_followed |= self.entries(log, path, directory, &names);
                count = count.saturating_add(self.observed(path, directory, &names));
            }
            Err(fault) => return self.unreadable(&fault.at(path)),
        }
        let below = join(path, METADATA_PARTITION);
        match metadata_log(directory) {
            Ok(None) => {}
            Ok(Some((partition, names))) => {
                count = count.saturating_add(names.len());
                is_followed |= self.entries(None, &below, partition.as_ref(), &names);
                count = count.saturating_add(self.observed(&below, partition.as_ref(), &names));
            }
            Err(fault) => return self.unreadable(&fault.at(below)),
        }
        if count == 0 {
            self.totals.found_damage = true;
            let note = format!(
                "{} contains no log directory files: no meta.properties, bootstrap records, \
                 snapshot or metadata log segment",
                Shown(path)
            );
            self.output
                .diagnosis(&Diagnosis::new(Code::NothingInIt, note));
        } else if let Some(wait) = self.wait.filter(|_| !is_followed) {
            self.await_segment(path, directory, wait);
        }
    }

    /// For the state, reads the snapshots of a krabka node that is only a broker, and returns their
    /// number. `read` has the files beside their directory. A log among those is a controller's, which
    /// never loads these snapshots (krabka's `ObserverStore`).
    fn observed(&mut self, path: &str, directory: &dyn Directory, read: &[String]) -> usize {
        let is_there = || matches!(directory.lookup(OBSERVER), Ok(Some(EntryKind::Directory)));
        if self.purpose != Purpose::Replay || !is_there() {
            return 0;
        }
        let path = join(path, OBSERVER);
        let is_of_log = |name: &String| {
            is_segment(name) || matches!(FileKind::of(name), FileKind::Checkpoint(Some((1.., _))))
        };
        if read.iter().any(is_of_log) {
            let text = format!(
                "{} is left out: the state comes from the metadata log next to it. To see its \
                 own state, pass only that directory",
                Shown(&path)
            );
            self.output
                .diagnosis(&Diagnosis::new(Code::ObserverLeftOut, text));
            return 0;
        }
        let opened = directory.open_directory(OBSERVER);
        match opened.and_then(|observer| Ok((files(observer.as_ref())?, observer))) {
            Ok((names, observer)) => {
                self.entries(None, &path, observer.as_ref(), &names);
                names.len()
            }
            Err(fault) => {
                self.unreadable(&fault.at(path));
                0
            }
        }
    }

    /// Reads the named files of a directory, in the order of `names`. Returns whether the last
    /// segment was followed.
    ///
    /// A node may remove old files after the directory was listed, which is not a fault. But if the
    /// last segment is gone, the dump lacks the latest records.
    fn entries(
        &mut self,
        log: Option<Log>,
        path: &str,
        directory: &dyn Directory,
        names: &[String],
    ) -> bool {
        let last = names.last().filter(|name| is_segment(name));
        for name in names {
            let is_last = Some(name) == last;
            if let Some(wait) = self.wait.filter(|_| is_last) {
                self.follow(path, directory, name, wait);
                continue;
            }
            let path = join(path, name);
            match directory.open_file(name) {
                Ok(mut file) => self.file(log, &path, file.as_mut()),
                Err(fault) if is_last => self.unreadable(&fault.at(path)),
                Err(fault) => {
                    self.missed(&path, fault);
                }
            }
        }
        self.wait.is_some() && last.is_some()
    }
}
