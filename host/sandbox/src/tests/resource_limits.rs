//! Guests that exceed a limit. The host stops most of them with an error of one line. If a path is
//! too long, or one call prints too much, the guest continues. The log directory of a running node
//! does not change.

use std::any::Any;
use std::io::IoSlice;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use wasi_common::Error;
use wasi_common::file::FileType;

use super::fixture::Fixture;
use super::*;

/// Runs a guest on the log directory of a running node. Returns the error that
/// stopped the guest, and the length of the guest's output.
#[track_caller]
fn run_until_stopped(arguments: &[&str], time: TimeLimit) -> (String, usize) {
    let fixture = Fixture::new();
    let before = fixture.snapshot();
    let (ended, printed) = run_hostile(arguments, &[fixture.path("node")], time);
    let line = ended.expect_err("it is stopped").to_string();
    assert!(!line.contains('\n'), "{line}");
    assert_eq!(fixture.snapshot(), before, "{arguments:?}");
    (line, printed.len())
}

#[track_caller]
fn assert_stopped(name: &str, cause: &str) {
    let (line, _) = run_until_stopped(&[name], TimeLimit::default());
    assert_eq!(line, format!("stopped in the sandbox: {cause}"), "{name}");
}

#[test]
fn memory_is_bounded() {
    assert_stopped("greedy", "it needs more than 256 MiB of memory");
    assert_stopped("collector", "it needs a table of more than 10000 entries");
    assert_stopped("recursive", "wasm trap: call stack exhausted");
}

#[test]
fn handles_are_bounded() {
    assert_stopped("hoarder", "it opens too many files");
}

/// Each guest passes as many buffers as its memory can describe. The host's list of
/// these buffers would be several times as large as the guest's list.
#[test]
fn buffers_of_one_call_are_bounded() {
    for call in ["w", "r", "p", "P"] {
        let (line, printed) = run_until_stopped(&["scatterer", call], TimeLimit::default());
        assert_eq!(
            line, "stopped in the sandbox: it passes more than 1024 buffers at once",
            "{call}"
        );
        assert_eq!(printed, 0, "{call}");
    }
}

#[test]
fn the_length_of_a_path_is_bounded() {
    let name_too_long = 37;
    let fixture = Fixture::new();
    for call in ["n", "i"] {
        let arguments = ["scatterer", call];
        let node = [fixture.path("node")];
        let (ended, _) = run_hostile(&arguments, &node, TimeLimit::default());
        assert_eq!(ended.expect("it ends by itself"), name_too_long, "{call}");
    }
}

/// The host copies the bytes before it prints them.
#[test]
fn the_bytes_of_one_print_are_bounded() {
    let time = TimeLimit::default();
    let (ended, printed) = run_hostile(&["scatterer", "W"], &[], time);
    assert_eq!(ended.expect("the guest learns how much was printed"), 0);
    assert_eq!(printed.len(), 64 << 10);
}

#[test]
fn instructions_are_bounded() {
    let time = TimeLimit {
        fuel: 100_000,
        ..TimeLimit::default()
    };
    for name in ["endless", "dawdler"] {
        let (line, _) = run_until_stopped(&[name], time);
        assert_eq!(
            line, "stopped in the sandbox: it ran for too long",
            "{name}"
        );
    }
}

/// The limit for one credential must be enough for the most expensive credential, and for
/// the rest of the run.
#[test]
fn instructions_for_a_credential_are_enough() {
    let time = TimeLimit {
        fuel: limits::FUEL_PER_CREDENTIAL,
        ..TimeLimit::default()
    };
    let fixture = Fixture::new();
    let absent = fixture.path("absent/d");
    let credential = "SCRAM-SHA-512=[name=alice,password=secret,iterations=16384]";
    let arguments = [
        "krabka-format",
        "--dry-run",
        "--node-id",
        "1",
        "--log-dir",
        &absent,
        "--add-scram",
        credential,
    ];
    let opened = handles::open(std::slice::from_ref(&absent), true);
    let (ended, printed) = run_embedded(&arguments, opened, time);
    assert_eq!(ended.expect(&printed), 0, "{printed}");
}

/// The work of a run grows with the number of log directories, not with the square of
/// this number. A run that compared each pair of directories would exceed this limit.
#[test]
fn instructions_for_thousands_of_log_directories_are_few() {
    let time = TimeLimit {
        fuel: 1_000_000_000,
        ..TimeLimit::default()
    };
    let fixture = Fixture::new();
    let absent: Vec<String> = (0..2000)
        .map(|number| fixture.path(&format!("absent/d{number}")))
        .collect();
    let mut arguments = vec!["krabka-format", "--dry-run", "--node-id", "1"];
    for path in &absent {
        arguments.extend(["--log-dir", path]);
    }
    let (ended, printed) = run_embedded(&arguments, handles::open(&absent, true), time);
    assert_eq!(ended.expect("it ends"), 0, "{printed}");
}

/// Without this limit, a guest could make the host work until the guest's instructions
/// are used up. That can take hours.
#[test]
fn time_is_bounded() {
    let time = TimeLimit {
        max_duration: Duration::from_millis(50),
        ..TimeLimit::default()
    };
    let start = Instant::now();
    let (line, _) = run_until_stopped(&["dawdler"], time);
    assert_eq!(line, "stopped in the sandbox: it ran for too long");
    assert!(start.elapsed() >= time.max_duration);
}

/// A stream whose reader takes this long for each piece.
struct SlowStream(Duration);

#[async_trait]
impl WasiFile for SlowStream {
    fn as_any(&self) -> &dyn Any {
        self
    }

    async fn get_filetype(&self) -> Result<FileType, Error> {
        Ok(FileType::Pipe)
    }

    async fn write_vectored<'a>(&self, buffers: &[IoSlice<'a>]) -> Result<u64, Error> {
        std::thread::sleep(self.0);
        let lengths = buffers.iter().map(|buffer| buffer.len());
        Ok(u64::try_from(lengths.sum::<usize>()).expect("64 bits"))
    }
}

/// Somebody may read the output of a dump page by page.
#[test]
fn time_does_not_count_while_the_output_is_read() {
    let time = TimeLimit {
        max_duration: Duration::from_secs(1),
        ..TimeLimit::default()
    };
    let streams = Streams {
        stdout: Box::new(SlowStream(time.max_duration)),
        stderr: Box::new(SlowStream(time.max_duration)),
    };
    let opened = handles::Preopens::default();
    let services =
        services(&["steerer"], &Inputs::default(), opened, streams).expect("they are given");
    let guest = guest::load_hostile("steerer").expect("it was compiled for this engine");
    let ended = execute(services, &guest, time);
    assert_eq!(ended.expect("it prints twice, and ends"), 0);
}

#[test]
fn a_guest_cannot_sleep() {
    let (ended, _) = run_hostile(&["sleeper"], &[], TimeLimit::default());
    let error = ended.expect_err("it does not start");
    assert_eq!(error.code(), Code::SandboxSetup);
    assert!(error.to_string().contains("poll_oneoff"), "{error}");
}

#[test]
fn output_is_bounded() {
    for arguments in [&["talker"][..], &["talker", "to standard error"]] {
        let (line, printed) = run_until_stopped(arguments, TimeLimit::default());
        assert_eq!(line, "stopped in the sandbox: it prints more than 16 MiB");
        assert_eq!(printed, 16 << 20);
    }
}

#[test]
fn the_number_of_bytes_in_files_is_bounded() {
    let fixture = Fixture::new();
    fixture.remove("unfinished/meta.properties.tmp");
    let unfinished = [fixture.path("unfinished")];
    let (ended, _) = run_hostile(&["filler"], &unfinished, TimeLimit::default());
    let line = ended.expect_err("it is stopped").to_string();
    assert_eq!(line, "stopped in the sandbox: it writes more than 256 MiB");
    let written = std::fs::metadata(fixture.path("unfinished/meta.properties.tmp"));
    assert_eq!(written.expect("it was created").len(), 256 << 20);
}

#[test]
fn a_guest_that_may_create_nothing_cannot_fill_the_disk() {
    assert_stopped(
        "filler",
        "wasm trap: wasm `unreachable` instruction executed",
    );
}

#[test]
fn a_guest_that_aborts_is_reported() {
    assert_stopped(
        "unreachable",
        "wasm trap: wasm `unreachable` instruction executed",
    );
}
