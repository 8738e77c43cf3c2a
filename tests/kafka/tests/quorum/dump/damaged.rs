//! Tests `dump` on damage in the last two batches of a real log. Some damage ends Kafka's tool with
//! an exception. krabka-format prints the same text up to that point, and then continues.

use std::fmt::Write as _;
use std::ops::Range;

use krabka_format_kafka_tests::history::{self, HistoryFile};
use krabka_format_kafka_tests::oracle::ToolRun;
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::memory::SEED_VARIABLE;
use krabka_format_tests::random::Random;

use super::kafka_dump::{self, DumpFiles, batches, number};

/// The length of a batch header.
const HEADER_SIZE: usize = 61;

/// The position of the leader epoch in a header. No checksum covers it.
const EPOCH: Range<usize> = 12..16;

/// The positions of the magic, and of the byte in the attributes that has the codec.
const MAGIC: usize = 16;
const ATTRIBUTES: usize = 22;

/// The fields of a header in which the tests flip every bit, one at a time: the
/// length, the magic, the attributes and the count of records.
const EVERY_BIT: [Range<usize>; 4] = [8..12, 16..17, 21..23, 57..61];

/// The maximum number of disagreements that are printed.
const MAX_PRINTED: usize = 8;

/// A real log, and its last two batches.
struct Log {
    file: HistoryFile,
    /// The positions at which the last two batches begin, and the end of the last batch.
    boundaries: [usize; 3],
    /// The lines that Kafka prints for each of these two batches.
    lines: [Vec<String>; 2],
}

/// A damaged copy of the log.
struct Damage {
    name: String,
    bytes: Vec<u8>,
    /// The damaged batch: 0 or 1.
    batch: usize,
    /// The position of the first fault, or `None` if nothing shows the damage. This is the case if
    /// only whole batches are missing, or if only the epoch of the last batch grew.
    position: Option<usize>,
    known: Option<KnownDifference>,
}

/// A difference that `docs/reference/dump.md` lists.
#[derive(Clone, Copy, PartialEq, Eq)]
enum KnownDifference {
    /// krabka-format reports and skips batches with a magic below 2. Kafka's tool fails in the
    /// middle of a line.
    Magic,
    /// If data cannot be decompressed and Kafka's message comes from Java, krabka-format has its
    /// own message.
    Compressed,
}

impl Log {
    fn new(file: &HistoryFile) -> Self {
        let files = DumpFiles::new([file]);
        let text = kafka_dump::text(&files.paths()[0], &[]);
        let (_, batches) = batches(&text);
        let [.., first, second] = batches.as_slice() else {
            panic!("the segment is short:\n{text}");
        };
        let begin = |line| usize::try_from(number(line, "position")).expect("it is short");
        let lines = [first, second].map(|batch| {
            let lines = [batch.line]
                .into_iter()
                .chain(batch.records.iter().copied());
            lines.map(str::to_owned).collect()
        });
        Self {
            boundaries: [begin(first.line), begin(second.line), file.bytes.len()],
            file: file.clone(),
            lines,
        }
    }

    /// Returns the number of the batch that contains the byte at `at`: 0 or 1.
    fn batch(&self, at: usize) -> usize {
        usize::from(at >= self.boundaries[1])
    }

    /// Returns the log, cut off after `length` bytes.
    fn cut(&self, length: usize) -> Damage {
        let batch = self.batch(length);
        let is_whole = self.boundaries.contains(&length);
        Damage {
            name: format!("cut to {length}"),
            bytes: self.file.bytes[..length].to_vec(),
            batch,
            position: (!is_whole).then(|| self.boundaries[batch]),
            known: None,
        }
    }

    /// Returns the log with one bit flipped.
    fn flip(&self, at: usize, bit: usize) -> Damage {
        let mut bytes = self.file.bytes.clone();
        bytes[at] ^= 1 << bit;
        let batch = self.batch(at);
        let in_batch = at - self.boundaries[batch];
        // The highest bit of an epoch is its sign.
        let grew = bytes[at] > self.file.bytes[at] && (in_batch, bit) != (EPOCH.start, 7);
        let position = if EPOCH.contains(&in_batch) && grew {
            (batch == 0).then(|| self.boundaries[1])
        } else {
            Some(self.boundaries[batch])
        };
        let known = match in_batch {
            MAGIC if bytes[at].cast_signed() < 2 => Some(KnownDifference::Magic),
            ATTRIBUTES if (1..=4).contains(&(bytes[at] & 7)) => Some(KnownDifference::Compressed),
            _ => None,
        };
        Damage {
            name: format!("byte {in_batch} of batch {batch}, bit {bit}"),
            bytes,
            batch,
            position,
            known,
        }
    }

    fn damages(&self) -> Vec<Damage> {
        let mut random = random();
        let [begin, _, end] = self.boundaries;
        let step = (end - begin).div_ceil(150);
        let mut damages: Vec<Damage> = (begin..=end)
            .step_by(step)
            .map(|length| self.cut(length))
            .collect();
        damages.push(self.cut(self.boundaries[1]));
        for batch in &self.boundaries[..2] {
            for field in EVERY_BIT {
                let bits = field.flat_map(|at| (0..8).map(move |bit| (at, bit)));
                damages.extend(bits.map(|(at, bit)| self.flip(batch + at, bit)));
            }
            damages.extend((0..HEADER_SIZE).map(|at| self.flip(batch + at, random.below(8))));
        }
        // Flips bits in the records, beginning with the length of the first record.
        for batch in self.boundaries.windows(2) {
            let records = batch[0] + HEADER_SIZE..batch[1];
            let step = records.len().div_ceil(120);
            damages.extend(
                records
                    .step_by(step)
                    .map(|at| self.flip(at, random.below(8))),
            );
        }
        damages
    }
}

fn random() -> Random {
    let seed = std::env::var(SEED_VARIABLE).unwrap_or_default();
    Random::new(if seed.is_empty() {
        1
    } else {
        seed.parse().expect("a seed is a number")
    })
}

/// Damages the first and the last segment. The two segments end with different
/// records, and the last segment ends with small batches.
#[test]
fn dumps_a_damaged_log_as_kafka_does_and_continues_after_kafkas_exception() {
    let logs = &history::shared().logs;
    let mut disagreements = Vec::new();
    let mut all = 0;
    let mut exceptions = 0;
    let mut continued = 0;
    for file in [&logs[0], &logs[logs.len() - 1]] {
        let log = Log::new(file);
        let files = DumpFiles::new([file]);
        let path = &files.paths()[0];
        for damage in log.damages() {
            files.overwrite(&file.name, &damage.bytes);
            let kafka = kafka_dump::run(path, &[]);
            let ours = files.dump(Form::Native, &[path]);
            all += 1;
            exceptions += usize::from(kafka.uncaught.is_some());
            continued += usize::from(ours.stdout.len() > kafka.stdout.len());
            let mut problems = String::new();
            log.check(&damage, path, &kafka, &ours, &mut problems);
            if !problems.is_empty() {
                let name = &damage.name;
                let thrown = &kafka.uncaught;
                let stderr = &ours.stderr;
                disagreements.push(format!("{name}: {problems}{thrown:?}\n{stderr}"));
            }
        }
    }
    let count = disagreements.len();
    disagreements.truncate(MAX_PRINTED);
    let printed = disagreements.join("\n");
    assert!(count == 0, "{count} of {all} damaged logs:\n\n{printed}");
    // The cases must include enough exceptions and continued dumps.
    let is_enough = all > 800 && exceptions > 100 && continued > 100;
    assert!(
        is_enough,
        "{all} cases, {exceptions} exceptions, {continued} continued"
    );
}

impl Log {
    fn check(
        &self,
        damage: &Damage,
        path: &str,
        kafka: &ToolRun,
        ours: &Run,
        problems: &mut String,
    ) {
        let mut report = |text: &str| writeln!(problems, "{text}").expect("it is text");
        let known = damage.known;
        let expected = match known {
            Some(KnownDifference::Magic) => kafka.stdout.split("\noffset: ").next(),
            _ => Some(kafka.stdout.as_str()),
        };
        let expected = expected.unwrap_or_default();
        let may_continue =
            kafka.uncaught.is_some() || known.is_some() || expected.contains("\nFound ");
        if !ours.stdout.starts_with(expected) {
            let mut lines = expected.lines().zip(ours.stdout.lines());
            let differ = lines.find(|(expected, ours)| expected != ours);
            report(&format!("the text differs: {differ:#?}"));
        }
        if !may_continue && ours.stdout != expected {
            report("the dump continues after the end of Kafka's text");
        }
        let code = if damage.position.is_some() { 3 } else { 0 };
        if ours.code != code {
            report(&format!("the exit code is {}", ours.code));
        }
        if let Some(position) = damage.position {
            let position = format!(", position {position}: ");
            let first = ours.stderr.lines().next().unwrap_or_default();
            let first = first.strip_prefix(&format!("{path}: offset "));
            if !first.is_some_and(|first| first.contains(&position)) {
                report(&format!("the first fault lacks {position:?}"));
            }
        }
        if let Some(thrown) = &kafka.uncaught
            && thrown.class.starts_with("org.apache.kafka")
            && known.is_none()
        {
            let text = thrown.message.split(" in file ").next().unwrap_or_default();
            if !ours
                .stderr
                .contains(text.trim_end_matches("still remaining"))
            {
                report("Kafka's message is missing");
            }
        }
        // The undamaged batch is dumped, even after the damaged one.
        if damage.bytes.len() == self.file.bytes.len() {
            let lines = &self.lines[1 - damage.batch];
            if !lines
                .iter()
                .all(|line| ours.stdout.lines().any(|ours| ours == line))
            {
                report("the undamaged batch is not dumped");
            }
        }
    }
}
