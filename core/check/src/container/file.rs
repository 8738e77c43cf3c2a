//! A decoded input file, such as a compose file, an env file or a manifest.

use alloc::string::String;
use alloc::sync::Arc;

use krabka_format_config::text::first_wide_line;
use krabka_format_formatter::internal::diagnostics::Place;
use zeroize::Zeroizing;

/// The text of a file, with line endings normalised to LF.
pub(crate) struct File {
    pub(crate) path: Arc<str>,
    pub(crate) text: Zeroizing<String>,
    /// The number of files that were read before this one.
    pub(super) position: usize,
    /// The first encoding quirk that decoding removed.
    pub(crate) encoding_quirk: Option<EncodingQuirk>,
}

/// An encoding that YAML parsers accept, but that Compose does not support in an env file.
#[derive(Clone, Copy)]
pub(crate) enum EncodingQuirk {
    /// The file is in UTF-16 from the line with this number on.
    Utf16(usize),
    /// The line with this number ends with CR alone.
    CarriageReturn(usize),
}

impl EncodingQuirk {
    pub(super) fn detect(bytes: &[u8]) -> Option<Self> {
        if let Some(number) = first_wide_line(bytes) {
            return Some(Self::Utf16(number));
        }
        memchr::memchr(b'\r', bytes)?;
        let mut lines = (1..).zip(bytes.split(|byte| *byte == b'\n'));
        let (number, _) = lines.find(|(_, line)| line.trim_ascii().contains(&b'\r'))?;
        Some(Self::CarriageReturn(number))
    }
}

impl File {
    /// Returns the location of a line, for a finding.
    pub(crate) fn line(&self, number: usize) -> Place {
        Place::line(Arc::clone(&self.path), number)
    }

    /// Returns the location of the whole file, for a finding.
    pub(crate) fn whole(&self) -> Place {
        Place::file(Arc::clone(&self.path))
    }
}
