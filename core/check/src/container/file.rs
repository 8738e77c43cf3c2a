//! One file of a deployment.

use alloc::string::String;
use alloc::sync::Arc;

use krabka_format_disks::config_finding::Place;
use zeroize::Zeroizing;

/// The text of a file, whose lines end with LF.
pub(crate) struct File {
    pub(crate) path: Arc<str>,
    pub(crate) text: Zeroizing<String>,
    /// The number of files that were read before it.
    pub(super) position: usize,
    /// The first thing that decoding has mended, although only a reader of YAML does the same.
    pub(crate) oddity: Option<Oddity>,
}

/// A way to save a file that not each of its readers understands.
#[derive(Clone, Copy)]
pub(crate) enum Oddity {
    Utf16,
    /// The line with this number ends with CR alone.
    CarriageReturn(usize),
}

impl Oddity {
    pub(super) fn of(bytes: &[u8]) -> Option<Self> {
        if matches!(
            bytes,
            [0xfe | 0xff, 0xfe | 0xff, ..] | [0, _, ..] | [_, 0, ..]
        ) {
            return Some(Self::Utf16);
        }
        memchr::memchr(b'\r', bytes)?;
        let mut lines = (1..).zip(bytes.split(|byte| *byte == b'\n'));
        let (number, _) = lines.find(|(_, line)| line.trim_ascii().contains(&b'\r'))?;
        Some(Self::CarriageReturn(number))
    }
}

impl File {
    pub(crate) fn line(&self, number: usize) -> Place {
        Place::line(Arc::clone(&self.path), number)
    }

    pub(crate) fn whole(&self) -> Place {
        Place::file(Arc::clone(&self.path))
    }
}
