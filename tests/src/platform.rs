//! Runs the whole program in process and deterministically, from the command line to the exit code.

use std::collections::{BTreeMap, VecDeque};
use std::ffi::OsString;

use krabka_format_cli::{Invocation, Typed, execute, run};
use krabka_format_command::console::{Console, Stdout};
use krabka_format_command::format::ParsedFormat;
use krabka_format_command::render::{Line, Screen, Stream};
use krabka_format_command::system::Inputs;
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Filesystem, Operation, ReadFile};
use krabka_format_formatter::format::Platform;
use krabka_format_formatter::ids::{Entropy, EntropyError};
use krabka_format_formatter::internal::filesystem::InputFiles;
use krabka_format_os::Environment;

use crate::memory::SimulatedFilesystem;
use crate::random::Random;

/// The default time of a run: 2024-01-02T03:04:05.678Z.
pub const FIXED_MS: i64 = 1_704_164_645_678;

/// An in-memory file system, a fixed clock, predictable entropy and captured output.
#[derive(Debug)]
pub struct SimulatedPlatform {
    disk: SimulatedFilesystem,
    now_ms: i64,
    is_clock_set: bool,
    source: EntropySource,
    drawn: Vec<[u8; 16]>,
    inputs: BTreeMap<String, Vec<u8>>,
    /// The lines on standard output.
    pub stdout: Vec<String>,
    /// The lines on standard error.
    pub stderr: Vec<String>,
}

/// A console that acts as a wide terminal, and captures its lines.
struct Terminal(Vec<Line>);

impl Console for Terminal {
    fn print(&mut self, line: &Line) {
        self.0.print(line);
    }

    fn screen(&self) -> Option<Screen> {
        Some(Screen::plain(1000))
    }

    fn stdout(&self) -> Stdout {
        Stdout::Open
    }

    fn show_progress(&mut self, _text: &str) -> bool {
        false
    }
}

/// Source of random bytes.
#[derive(Debug)]
enum EntropySource {
    Seeded(Random),
    Scripted(VecDeque<[u8; 16]>),
    Repeating([u8; 16]),
    Failing(String),
}

impl SimulatedPlatform {
    /// Creates a platform over `disk`, with the seed 1.
    pub fn new(disk: &SimulatedFilesystem) -> Self {
        Self {
            disk: disk.clone(),
            now_ms: FIXED_MS,
            is_clock_set: true,
            source: EntropySource::Seeded(Random::new(1)),
            drawn: Vec::new(),
            inputs: BTreeMap::new(),
            stdout: Vec::new(),
            stderr: Vec::new(),
        }
    }

    /// Sets the clock, in milliseconds since the epoch.
    #[must_use]
    pub fn at(mut self, now_ms: i64) -> Self {
        self.now_ms = now_ms;
        self
    }

    /// Makes the platform know that its clock is behind.
    #[must_use]
    pub const fn with_unset_clock(mut self) -> Self {
        self.is_clock_set = false;
        self
    }

    /// Adds a file that the command line may name, or standard input for `-`.
    #[must_use]
    pub fn input(mut self, path: &str, bytes: impl Into<Vec<u8>>) -> Self {
        self.inputs.insert(path.to_owned(), bytes.into());
        self
    }

    /// Sets the seed of the entropy source.
    #[must_use]
    pub fn seeded(mut self, seed: u64) -> Self {
        self.source = EntropySource::Seeded(Random::new(seed));
        self
    }

    /// Makes the entropy source return these values in order, and panic when they run out.
    #[must_use]
    pub fn drawing(mut self, draws: impl IntoIterator<Item = [u8; 16]>) -> Self {
        self.source = EntropySource::Scripted(draws.into_iter().collect());
        self
    }

    /// Makes the entropy source return the same bytes each time.
    #[must_use]
    pub fn repeating(mut self, bytes: [u8; 16]) -> Self {
        self.source = EntropySource::Repeating(bytes);
        self
    }

    /// Makes the entropy source fail with this reason.
    #[must_use]
    pub fn without_entropy(mut self, reason: &str) -> Self {
        self.source = EntropySource::Failing(reason.to_owned());
        self
    }

    /// Runs the program with these arguments, and returns its exit code.
    pub fn run(&mut self, arguments: &[&str]) -> u8 {
        self.run_inputs(&inputs(arguments))
    }

    /// Runs the program as if a wide terminal showed its lines.
    pub fn run_on_screen(&mut self, arguments: &[&str]) -> u8 {
        let mut terminal = Terminal(Vec::new());
        let code = run(&inputs(arguments), self, &mut terminal);
        self.capture(&terminal.0);
        code.number()
    }

    /// Runs the program with these inputs, and returns its exit code.
    pub fn run_inputs(&mut self, inputs: &Inputs) -> u8 {
        let mut lines = Vec::new();
        let code = run(inputs, self, &mut lines);
        self.capture(&lines);
        code.number()
    }

    /// Runs a `format` command that was parsed already, and returns the exit code.
    pub fn execute(&mut self, invocation: &ParsedFormat) -> u8 {
        let mut lines = Vec::new();
        let invocation = Invocation::Format(Box::new(invocation.clone()));
        let outcome = execute(&invocation, Vec::new(), self, &mut lines);
        self.capture(&lines);
        outcome.exit_code.number()
    }

    /// Runs the program `kafka-storage`, with `KAFKA_VERSION=4.3`.
    pub fn run_storage(&mut self, arguments: &[&str]) -> u8 {
        let mut lines = Vec::new();
        let variables = [("KAFKA_VERSION".into(), "4.3".into())];
        let code =
            krabka_format_cli::kafka_storage::run(&inputs(arguments), &variables, self, &mut lines);
        self.capture(&lines);
        code
    }

    fn capture(&mut self, lines: &[Line]) {
        for line in lines {
            let stream = match line.stream() {
                Stream::Stdout => &mut self.stdout,
                Stream::Stderr => &mut self.stderr,
            };
            stream.push(line.text().to_owned());
        }
    }

    /// Returns the values that the entropy source has produced.
    pub fn drawn(&self) -> &[[u8; 16]] {
        &self.drawn
    }
}

/// Parses the arguments of a `format` command, without the program's name.
///
/// # Panics
/// If they are invalid.
pub fn invocation(arguments: &[&str]) -> ParsedFormat {
    match Typed::parse(&inputs(arguments)).map(|typed| typed.invocation) {
        Ok(Invocation::Format(invocation)) => *invocation,
        Ok(other) => panic!("not a `format` command: {other:?}"),
        Err(usage) => panic!("{}", usage.text),
    }
}

pub(crate) fn inputs(arguments: &[&str]) -> Inputs {
    let program = std::iter::once("krabka-format");
    Inputs {
        arguments: program
            .chain(arguments.iter().copied())
            .map(OsString::from)
            .collect(),
        ..Inputs::default()
    }
}

impl Platform for SimulatedPlatform {
    fn filesystem(&self) -> &dyn Filesystem {
        &self.disk
    }

    fn now_ms(&self) -> i64 {
        self.now_ms
    }

    fn is_clock_set(&self) -> bool {
        self.is_clock_set
    }
}

impl Entropy for SimulatedPlatform {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        let bytes = match &mut self.source {
            EntropySource::Seeded(random) => random.bytes(),
            EntropySource::Scripted(draws) => draws.pop_front().expect("an unused value"),
            EntropySource::Repeating(bytes) => *bytes,
            EntropySource::Failing(reason) => {
                return Err(EntropyError::Unavailable(reason.clone()));
            }
        };
        self.drawn.push(bytes);
        Ok(bytes)
    }
}

/// A counter as an entropy source. Starting from 0, it returns 16 ones, then 16 twos, and so on.
#[derive(Debug)]
pub struct CountingEntropy(pub u8);

impl Entropy for CountingEntropy {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        self.0 += 1;
        Ok([self.0; 16])
    }
}

impl Environment for SimulatedPlatform {}

impl InputFiles for SimulatedPlatform {
    fn read_input_file(&self, path: &str, _max_bytes: usize) -> Result<Vec<u8>, Fault> {
        let input = self.inputs.get(path).cloned();
        input.ok_or_else(|| {
            let prefix = format!("{path}/");
            let kind = if self.inputs.keys().any(|file| file.starts_with(&prefix)) {
                ErrorKind::IsADirectory
            } else {
                ErrorKind::NotFound
            };
            Fault::new(Operation::Read, kind)
        })
    }

    fn is_input_file_exposed(&self, _path: &str) -> bool {
        false
    }

    fn open_input_file(&self, _path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        Err(Fault::new(Operation::Open, ErrorKind::Unsupported))
    }
}
