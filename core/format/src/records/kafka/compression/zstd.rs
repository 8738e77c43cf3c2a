//! Zstandard frames (RFC 8878), and skippable frames between them.

use alloc::vec::Vec;

use ruzstd::decoding::errors::{FrameDecoderError, ReadFrameHeaderError};
use ruzstd::decoding::{BlockDecodingStrategy, FrameDecoder};
use ruzstd::io::Read as _;

use super::error::DecompressError;
use super::{Decode, MAX_HELD_BYTES};

/// The output size of one decompression step, which is the size of the largest block.
const PART_BYTES: usize = 128 << 10;

/// The largest window that a frame may declare, which is the window of zstd's highest compression
/// level. Few frames fill so large a window. If the decoder has to hold more than
/// [`MAX_HELD_BYTES`], `fill` refuses the frame.
const MAX_WINDOW_BYTES: u64 = 128 << 20;

/// The frames of a batch.
pub(super) struct Frames<'a> {
    rest: &'a [u8],
    /// The frame that is being read.
    frame: Option<FrameDecoder>,
}

impl<'a> Frames<'a> {
    pub(super) fn new(bytes: &'a [u8]) -> Self {
        Self {
            rest: bytes,
            frame: None,
        }
    }
}

impl Decode for Frames<'_> {
    fn next_part(&mut self, out: &mut Vec<u8>) -> Result<bool, DecompressError> {
        let frame = match &mut self.frame {
            Some(frame) => frame,
            None if self.rest.is_empty() => return Ok(false),
            none => match read_frame_header(&mut self.rest)? {
                Some(frame) => none.insert(frame),
                None => return Ok(true),
            },
        };
        fill(frame, &mut self.rest)?;
        let begin = out.len();
        out.resize(begin.saturating_add(PART_BYTES), 0);
        let part = out.get_mut(begin..).unwrap_or_default();
        let length = frame.read(part).map_err(|_| DecompressError::Zstd)?;
        out.truncate(begin.saturating_add(length));
        if frame.is_finished() && frame.can_collect() == 0 {
            let stored = frame.get_checksum_from_data();
            if stored.is_some() && stored != frame.get_calculated_checksum() {
                return Err(DecompressError::ZstdChecksum);
            }
            self.frame = None;
        }
        Ok(true)
    }
}

/// Reads the header of the next frame. Steps over a skippable frame, and returns `None`.
fn read_frame_header(rest: &mut &[u8]) -> Result<Option<FrameDecoder>, DecompressError> {
    let mut frame = FrameDecoder::new();
    frame.set_max_window_size(MAX_WINDOW_BYTES);
    let skipped = match frame.init(&mut *rest) {
        Ok(()) => return Ok(Some(frame)),
        Err(FrameDecoderError::ReadFrameHeaderError(error)) => match error {
            ReadFrameHeaderError::SkipFrame { length, .. } => length,
            ReadFrameHeaderError::BadMagicNumber(_) => return Err(DecompressError::ZstdMagic),
            _ => return Err(DecompressError::ZstdTruncated),
        },
        Err(FrameDecoderError::WindowSizeTooBig { .. }) => {
            return Err(DecompressError::TooMuchMemory);
        }
        Err(_) => return Err(DecompressError::Zstd),
    };
    let skipped = usize::try_from(skipped).unwrap_or(usize::MAX);
    *rest = rest.get(skipped..).ok_or(DecompressError::ZstdTruncated)?;
    Ok(None)
}

/// Decodes blocks until output is available. The decoder retains a full window before it releases
/// any.
fn fill(frame: &mut FrameDecoder, rest: &mut &[u8]) -> Result<(), DecompressError> {
    let mut buffered = 0_usize;
    while frame.can_collect() == 0 && !frame.is_finished() {
        if buffered >= MAX_HELD_BYTES {
            return Err(DecompressError::TooMuchMemory);
        }
        let strategy = BlockDecodingStrategy::UptoBytes(PART_BYTES);
        if frame.decode_blocks(&mut *rest, strategy).is_err() {
            return Err(if rest.is_empty() {
                DecompressError::ZstdTruncated
            } else {
                DecompressError::Zstd
            });
        }
        buffered = buffered.saturating_add(PART_BYTES);
    }
    Ok(())
}
