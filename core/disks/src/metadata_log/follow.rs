//! Reads a log that a node is writing to: the last segment as it grows, and then the later
//! segments.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{
    Directory, ErrorKind, Fault, Filesystem, Operation, ReadFile,
};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::METADATA_PARTITION;
use krabka_format_formatter::internal::records::kafka::log::{Window, to_u64};
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, Note};

use super::file_name::{file_name, is_segment};
use super::order::{files, open_metadata_partition};
use super::scan::{Scan, Wait};

/// A function that opens the followed segment again.
type Reopen<'a> = &'a dyn Fn() -> Result<Box<dyn ReadFile>, Fault>;

/// The number of bytes to read again in order to detect that the node has replaced its last
/// records. The last batch of a metadata log is nearly always shorter.
const COMPARED_BYTES: usize = 64 * 1024;

/// A growing segment. Its end is reached when the next segment exists, when the node removes
/// records from this segment, or when `wait` returns false.
#[derive(derive_more::Debug)]
#[debug("Growing")]
struct GrowingSegment<'a> {
    file: Box<dyn ReadFile>,
    reopen: Reopen<'a>,
    /// Returns whether a later segment exists.
    has_next: &'a dyn Fn() -> Result<bool, Fault>,
    wait: Wait<'a>,
    position: u64,
    /// The last bytes before `position`.
    last_bytes: Vec<u8>,
    /// True once a read has reached the end of the file. The file may have grown since.
    has_caught_up: bool,
    /// True once the next end of file is final.
    is_complete: bool,
    is_truncated: bool,
}

impl GrowingSegment<'_> {
    /// Returns whether the node has removed the last bytes that were read. It may have written
    /// others in their place.
    fn was_truncated(&self) -> Result<bool, Fault> {
        let mut file = match (self.reopen)() {
            // The segment is gone. If there is a later segment, the node did not truncate the log,
            // but loaded a snapshot.
            Err(fault) if fault.kind == ErrorKind::NotFound => return Ok(!(self.has_next)()?),
            opened => opened?,
        };
        let length = self.last_bytes.len();
        file.skip(self.position.saturating_sub(to_u64(length)))?;
        Ok(Window::new(file.as_mut(), None).peek(length)? != self.last_bytes)
    }
}

impl ReadFile for GrowingSegment<'_> {
    fn size(&self) -> u64 {
        u64::MAX
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        while !self.is_truncated {
            let length = self.file.read(buffer)?;
            // Check after the read, or a truncation in between could splice unrelated bytes
            // together.
            self.is_truncated = self.has_caught_up && self.was_truncated()?;
            if self.is_truncated {
                break;
            }
            self.has_caught_up |= length < buffer.len();
            self.position = self.position.saturating_add(to_u64(length));
            self.last_bytes
                .extend_from_slice(buffer.get(..length).unwrap_or_default());
            let surplus = self.last_bytes.len().saturating_sub(COMPARED_BYTES);
            self.last_bytes.drain(..surplus);
            if length > 0 || self.is_complete {
                return Ok(length);
            }
            // A node completes a segment before it begins the next one. So further reads get the
            // rest of this segment.
            self.is_complete = (self.has_next)()? || !(self.wait)();
        }
        Ok(0)
    }
}

impl Scan<'_> {
    /// Reads the file at `path`, and follows it if it is a segment and the scan can wait.
    pub(crate) fn follow_file(
        &mut self,
        path: &str,
        filesystem: &dyn Filesystem,
        open: Reopen<'_>,
    ) -> Result<(), Fault> {
        let name = file_name(path);
        let Some(wait) = self.wait.filter(|_| is_segment(name)) else {
            self.file(None, path, open()?.as_mut());
            return Ok(());
        };
        let parent = match path.strip_suffix(name) {
            None | Some("") => ".",
            Some(parent) => parent,
        };
        let directory = filesystem.open(parent)?.directory;
        if let Some(next) = self.follow_segment(path, directory.as_ref(), open, wait)? {
            self.follow(parent, directory.as_ref(), &next, wait);
        }
        Ok(())
    }

    /// Reads the segment `first` of a directory as it grows, and then the later segments.
    pub(super) fn follow(
        &mut self,
        path: &str,
        directory: &dyn Directory,
        first: &str,
        wait: Wait<'_>,
    ) {
        let mut next = Some(first.to_string());
        while let Some(name) = next.take().filter(|_| self.should_continue()) {
            let path = join(path, &name);
            let open = || directory.open_file(&name);
            match self.follow_segment(&path, directory, &open, wait) {
                Ok(found) => next = found,
                Err(fault) => self.unreadable(&fault.at(path)),
            }
        }
    }

    /// Reads the segment at `path`, which lies in `directory`, as it grows. Returns the name of the
    /// segment to read next.
    fn follow_segment(
        &mut self,
        path: &str,
        directory: &dyn Directory,
        open: Reopen<'_>,
        wait: Wait<'_>,
    ) -> Result<Option<String>, Fault> {
        let name = file_name(path);
        let has_next = || Ok(next_segment(directory, name)?.is_some());
        let mut growing = GrowingSegment {
            file: open()?,
            reopen: open,
            has_next: &has_next,
            wait,
            position: 0,
            last_bytes: Vec::new(),
            has_caught_up: false,
            is_complete: false,
            is_truncated: false,
        };
        self.file(None, path, &mut growing);
        if growing.is_truncated {
            let text = format!(
                "{}: the node removed the last records of this segment, as it does when the \
                 leader changes. The segment is printed again.",
                Shown(path)
            );
            self.output.diagnosis(&Note::new(Code::Changed, text));
            return segment_after_truncation(directory, name).map(Some);
        }
        next_segment(directory, name)
    }

    /// Waits for the first segment of a log directory whose node has not run yet, and reads it
    /// as it grows. The segment appears in the directory of the metadata log, which may be this
    /// directory itself.
    pub(super) fn await_segment(&mut self, path: &str, directory: &dyn Directory, wait: Wait<'_>) {
        let partition_path = join(path, METADATA_PARTITION);
        while self.should_continue() {
            match next_segment(directory, "") {
                Ok(Some(first)) => return self.follow(path, directory, &first, wait),
                Ok(None) => {}
                Err(fault) => return self.unreadable(&fault.at(path)),
            }
            match open_metadata_partition(directory) {
                Ok(Some(partition)) if partition.names.iter().any(|name| is_segment(name)) => {
                    let first = partition.names.iter().find(|name| is_segment(name));
                    let first = first.map_or_default(String::as_str);
                    return self.follow(&partition_path, partition.directory.as_ref(), first, wait);
                }
                Ok(_) if wait() => {}
                Ok(_) => return,
                Err(fault) => return self.unreadable(&fault.at(partition_path)),
            }
        }
    }
}

/// Returns the segment from which to resume: `name` or, if the node has deleted it, the one before
/// it. If there is none, the log has restarted at a later offset, and its first segment is
/// returned.
fn segment_after_truncation(directory: &dyn Directory, name: &str) -> Result<String, Fault> {
    let mut names = files(directory)?;
    names.retain(|other| is_segment(other));
    let before = names.iter().rfind(|other| other.as_str() <= name);
    let found = before.or(names.first()).cloned();
    found.ok_or_else(|| Fault::new(Operation::Open, ErrorKind::NotFound))
}

/// Returns the name of the next segment, if it exists.
fn next_segment(directory: &dyn Directory, name: &str) -> Result<Option<String>, Fault> {
    let names = files(directory)?.into_iter();
    Ok(names
        .filter(|other| is_segment(other))
        .find(|other| other.as_str() > name))
}
