//! Collects the partitions from which the recovery of one node has erased records. A later start
//! does not bring the records back, so the losses of all starts in a log count.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::entry::CauseMatch;

/// The maximum number of partitions to remember, which keeps the memory constant.
const MAX_PARTITIONS: usize = 1000;

/// A topic has at most 249 characters, and its partition number at most 10.
const MAX_PARTITION_BYTES: usize = 260;

/// The partitions that have lost records in the same way.
pub(super) struct Loss {
    /// The first line that reports it.
    pub(super) hit: CauseMatch,
    pub(super) partitions: Vec<String>,
    /// False if all of its lines belong to earlier starts.
    pub(super) is_in_last_start: bool,
}

#[derive(Default)]
pub(super) struct Losses {
    pub(super) all: Vec<Loss>,
    /// The partitions that have lost records in the current start.
    seen: BTreeSet<String>,
}

impl Losses {
    pub(super) fn add(&mut self, hit: CauseMatch) {
        let line = String::from_utf8_lossy(&hit.quote.bytes);
        let mut partition = partition_in(&line).map(String::from);
        // Kafka logs several lines about one loss. The first has the reason.
        if (partition.as_ref()).is_some_and(|name| self.seen.contains(name)) {
            return;
        }
        if self.seen.len() < MAX_PARTITIONS {
            self.seen.extend(partition.clone());
        }
        let is_same = |loss: &&mut Loss| loss.hit.cause_index == hit.cause_index;
        if let Some(loss) = self.all.iter_mut().find(is_same) {
            loss.is_in_last_start = true;
            let known = &mut loss.partitions;
            partition.take_if(|name| known.len() >= MAX_PARTITIONS || known.contains(name));
            known.extend(partition);
        } else {
            self.all.push(Loss {
                hit,
                partitions: Vec::from_iter(partition),
                is_in_last_start: true,
            });
        }
    }

    pub(super) fn begin_start(&mut self) {
        self.seen.clear();
        for loss in &mut self.all {
            loss.is_in_last_start = false;
        }
    }
}

/// Returns the partition in `[LogLoader partition=NAME, …]`, or in the path of a segment.
fn partition_in(line: &str) -> Option<&str> {
    let name = if let Some((_, rest)) = line.split_once("[LogLoader partition=") {
        rest.split(',').next()?
    } else {
        let (path, _) = line.split_once(".log at byte offset")?;
        path.rsplit(['/', '\\']).nth(1)?
    };
    let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    let (_, number) = name.rsplit_once('-')?;
    (name.len() <= MAX_PARTITION_BYTES
        && name.bytes().all(is_legal)
        && number.parse::<u32>().is_ok())
    .then_some(name)
}
