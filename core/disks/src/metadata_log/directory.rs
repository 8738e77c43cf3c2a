//! Reads the files of a log directory, in the order in which a node reads them.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::filesystem::{Directory, EntryKind};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{METADATA_PARTITION, OBSERVER};
use krabka_format_formatter::internal::records::kafka::log::Log;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, Note};

use super::Purpose;
use super::file_name::{FileKind, is_segment};
use super::order::{files, files_to_read, list, open_metadata_partition};
use super::recognition::log_kind_from_listing;
use super::scan::Scan;

impl Scan<'_> {
    /// Reads the files of a directory, and then those in its `__cluster_metadata-0`.
    pub(crate) fn directory(&mut self, path: &str, directory: &dyn Directory) {
        let mut file_count = 0_usize;
        let mut is_followed = false;
        match list(directory) {
            Ok(entries) => {
                let log = log_kind_from_listing(&entries);
                let names = files_to_read(entries);
                file_count = file_count.saturating_add(names.len());
                is_followed |= self.read_files(log, path, directory, &names);
                file_count = file_count
                    .saturating_add(self.read_observer_snapshots(path, directory, &names));
            }
            Err(fault) => return self.unreadable(&fault.at(path)),
        }
        let partition_path = join(path, METADATA_PARTITION);
        match open_metadata_partition(directory) {
            Ok(None) => {}
            Ok(Some(partition)) => {
                let handle = partition.directory.as_ref();
                let names = &partition.names;
                file_count = file_count.saturating_add(names.len());
                is_followed |= self.read_files(None, &partition_path, handle, names);
                file_count = file_count.saturating_add(self.read_observer_snapshots(
                    &partition_path,
                    handle,
                    names,
                ));
            }
            Err(fault) => return self.unreadable(&fault.at(partition_path)),
        }
        if file_count == 0 {
            self.totals.found_damage = true;
            let note = format!(
                "{} contains no log directory files: no meta.properties, bootstrap records, \
                 snapshot or metadata log segment",
                Shown(path)
            );
            self.output.diagnosis(&Note::new(Code::NothingInIt, note));
        } else if let Some(wait) = self.wait.filter(|_| !is_followed) {
            self.await_segment(path, directory, wait);
        }
    }

    /// For `--state`, reads the snapshots that a broker-only krabka node keeps in its observer
    /// directory, and returns their number.
    ///
    /// `siblings` lists the files next to that directory. If they include a log, the node is a
    /// controller, which never loads these snapshots (krabka's `ObserverStore`).
    fn read_observer_snapshots(
        &mut self,
        path: &str,
        directory: &dyn Directory,
        siblings: &[String],
    ) -> usize {
        let has_observer = || matches!(directory.lookup(OBSERVER), Ok(Some(EntryKind::Directory)));
        if self.purpose != Purpose::Replay || !has_observer() {
            return 0;
        }
        let path = join(path, OBSERVER);
        let is_log_file = |name: &String| {
            is_segment(name)
                || matches!(
                    FileKind::from_name(name),
                    FileKind::Checkpoint(Some((1.., _)))
                )
        };
        if siblings.iter().any(is_log_file) {
            let text = format!(
                "{} is left out: the state comes from the metadata log next to it. To see its \
                 own state, pass only that directory",
                Shown(&path)
            );
            self.output
                .diagnosis(&Note::new(Code::ObserverLeftOut, text));
            return 0;
        }
        let opened = directory.open_directory(OBSERVER);
        match opened.and_then(|observer| Ok((files(observer.as_ref())?, observer))) {
            Ok((names, observer)) => {
                self.read_files(None, &path, observer.as_ref(), &names);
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
    /// A node may delete old files after the directory was listed, which is not an error. A missing
    /// last segment is one, because the dump would lack the latest records.
    fn read_files(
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
                    self.report_listed_entry_error(&path, fault);
                }
            }
        }
        self.wait.is_some() && last.is_some()
    }
}
