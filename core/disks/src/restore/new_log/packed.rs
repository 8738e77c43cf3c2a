//! The bytes of the new segment, held until the run writes them. The segment has a record for each
//! partition, and so is as large as the whole image. Its records are much alike, so it is compressed.

use alloc::boxed::Box;
use alloc::rc::Rc;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation, ReadFile};

#[derive(Debug, Default)]
pub(super) struct Packer {
    parts: Vec<Box<[u8]>>,
    size: u64,
}

#[derive(Debug, Clone)]
pub(crate) struct Packed {
    parts: Rc<[Box<[u8]>]>,
    pub(crate) size: u64,
}

#[derive(Debug)]
struct Unpacker {
    packed: Packed,
    next_part: usize,
    part: Vec<u8>,
    position: usize,
}

impl Packer {
    pub(super) fn add(&mut self, bytes: &[u8]) {
        let length = u64::try_from(bytes.len()).unwrap_or(u64::MAX);
        self.size = self.size.saturating_add(length);
        let part = lz4_flex::block::compress_prepend_size(bytes);
        self.parts.push(part.as_slice().into());
    }

    pub(super) fn finish(self) -> Packed {
        Packed {
            parts: self.parts.into(),
            size: self.size,
        }
    }
}

impl Packed {
    pub(super) fn open(&self) -> Box<dyn ReadFile> {
        Box::new(Unpacker {
            packed: self.clone(),
            next_part: 0,
            part: Vec::new(),
            position: 0,
        })
    }
}

impl ReadFile for Unpacker {
    fn size(&self) -> u64 {
        self.packed.size
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        while self.position == self.part.len() {
            let Some(part) = self.packed.parts.get(self.next_part) else {
                return Ok(0);
            };
            self.part = lz4_flex::block::decompress_size_prepended(part)
                .or(Err(Fault::new(Operation::Read, ErrorKind::InputOutput)))?;
            self.next_part = self.next_part.saturating_add(1);
            self.position = 0;
        }
        let mut unread = self.part.get(self.position..).unwrap_or_default();
        let length = ReadFile::read(&mut unread, buffer)?;
        self.position = self.position.saturating_add(length);
        Ok(length)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use krabka_format_formatter::internal::filesystem::fill;

    #[test]
    fn gives_back_its_parts_in_reads_of_any_size() {
        let parts: [&[u8]; 4] = [b"", &[7; 5000], b"", b"the end"];
        let mut packer = Packer::default();
        for part in parts {
            packer.add(part);
        }
        let whole = packer.finish();
        for step in [1, 4999, 6000] {
            let (mut file, mut read) = (whole.open(), alloc::vec![0; 6000]);
            let lengths = read.chunks_mut(step).map(|room| fill(file.as_mut(), room));
            let length = lengths.map(Result::unwrap).sum();
            assert_eq!(read[..length], parts.concat());
        }
    }
}
