//! The guest's output streams, which limit its output and filter out terminal control characters.

use std::any::Any;
use std::borrow::Cow;
use std::io::{IoSlice, IsTerminal, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};
use std::time::Instant;

use async_trait::async_trait;
use wasi_common::file::{FileType, WasiFile};
use wasi_common::{Error, ErrorExt};

use crate::files::errno::error;
use crate::limits::{Allowances, MAX_PRINT_BYTES};

/// The first UTF-8 byte of the C1 control characters, U+0080 to U+009F.
const C1_LEAD_BYTE: u8 = 0xc2;

/// An output stream of this process.
///
/// This replaces the streams of wasi-common. They stop the guest if they do not know an error
/// number, such as EROFS.
pub(crate) struct ProcessStream<S>(pub(crate) S);

#[async_trait]
impl<S> WasiFile for ProcessStream<S>
where
    S: IsTerminal + Send + Sync + 'static,
    for<'s> &'s S: Write,
{
    fn as_any(&self) -> &dyn Any {
        self
    }

    fn isatty(&self) -> bool {
        self.0.is_terminal()
    }

    async fn get_filetype(&self) -> Result<FileType, Error> {
        if self.isatty() {
            return Ok(FileType::CharacterDevice);
        }
        Ok(FileType::Unknown)
    }

    async fn write_vectored<'a>(&self, buffers: &[IoSlice<'a>]) -> Result<u64, Error> {
        let mut stream = &self.0;
        let written = stream.write_vectored(buffers).map_err(error)?;
        stream.flush().map_err(error)?;
        u64::try_from(written).map_err(|_| Error::range())
    }
}

/// An output stream with a limit on its length. It replaces all control characters except the end
/// of a line, so that a guest cannot control a terminal. The formatter's own guest prints no other
/// control characters.
pub(crate) struct GuestStream {
    stream: Box<dyn WasiFile>,
    allowances: Arc<Allowances>,
    /// The last byte that was written to this stream.
    last: AtomicU8,
    /// The last byte that was written to any stream of the guest.
    last_on_any_stream: Arc<AtomicU8>,
}

impl GuestStream {
    /// Wraps each of these streams. One terminal may show all of them.
    pub(crate) fn wrap_all<const N: usize>(
        streams: [Box<dyn WasiFile>; N],
        allowances: &Arc<Allowances>,
    ) -> [Self; N] {
        let last_on_any_stream = Arc::default();
        streams.map(|stream| Self {
            stream,
            allowances: Arc::clone(allowances),
            last: AtomicU8::new(0),
            last_on_any_stream: Arc::clone(&last_on_any_stream),
        })
    }

    /// Returns whether the next byte could complete a C1 control character, on this stream or on a
    /// terminal that shows all streams.
    fn follows_lead_byte(&self) -> bool {
        [&self.last, &*self.last_on_any_stream]
            .iter()
            .any(|last| last.load(Ordering::Relaxed) == C1_LEAD_BYTE)
    }
}

/// Replaces the last byte of each control character with `?`. `follows_lead_byte` is true if the
/// byte before `bytes` may be [`C1_LEAD_BYTE`].
fn replace_controls(bytes: &[u8], mut follows_lead_byte: bool) -> Cow<'_, [u8]> {
    // Fast path for text without control characters. It is vectorised only without any branch,
    // which rules out an early exit, `&&` and `||`.
    let may_begin = |byte: u8| {
        u8::from(byte < b' ') & u8::from(byte != b'\n')
            | u8::from(byte == 0x7f)
            | u8::from(byte == C1_LEAD_BYTE)
    };
    if !follows_lead_byte && bytes.iter().fold(0, |found, byte| found | may_begin(*byte)) == 0 {
        return Cow::Borrowed(bytes);
    }
    let replace = |byte: &u8| {
        let is_second_byte = std::mem::replace(&mut follows_lead_byte, *byte == C1_LEAD_BYTE);
        let is_control = byte.is_ascii_control() && *byte != b'\n'
            || is_second_byte && (0x80..=0x9f).contains(byte);
        if is_control { b'?' } else { *byte }
    };
    bytes.iter().map(replace).collect()
}

#[async_trait]
impl WasiFile for GuestStream {
    fn as_any(&self) -> &dyn Any {
        self
    }

    fn isatty(&self) -> bool {
        self.stream.isatty()
    }

    async fn get_filetype(&self) -> Result<FileType, Error> {
        self.stream.get_filetype().await
    }

    /// Writes the first buffer that is not empty, up to [`MAX_PRINT_BYTES`] bytes.
    async fn write_vectored<'a>(&self, buffers: &[IoSlice<'a>]) -> Result<u64, Error> {
        let Some(buffer) = buffers.iter().find(|buffer| !buffer.is_empty()) else {
            return Ok(0);
        };
        let buffer = buffer.get(..MAX_PRINT_BYTES).unwrap_or(buffer);
        let length = u64::try_from(buffer.len()).map_err(|_| Error::range())?;
        self.allowances.printed.take(length)?;
        let plain = replace_controls(buffer, self.follows_lead_byte());
        let start = Instant::now();
        let written = self.stream.write_vectored(&[IoSlice::new(&plain)]).await;
        self.allowances.add_printing(start.elapsed());
        let written = written?;
        let written_last = usize::try_from(written)
            .ok()
            .and_then(|written| buffer.get(written.checked_sub(1)?));
        if let Some(byte) = written_last {
            self.last.store(*byte, Ordering::Relaxed);
            self.last_on_any_stream.store(*byte, Ordering::Relaxed);
        }
        Ok(written)
    }
}
