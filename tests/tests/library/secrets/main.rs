//! Tests that no password stays in the memory of the process after a format. The test uses the
//! library, because a program that uses the library keeps running.
#![cfg(target_os = "linux")]
#![expect(
    clippy::disallowed_methods,
    reason = "the test reads the memory of its own process"
)]

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt as _;
use std::process::Command;

use krabka_format::run_from_args;
use krabka_format_formatter::ExitCode;
use krabka_format_tests::environment::temporary_directory;
use krabka_format_tests::tools::{require_sandbox, skip_unless};

/// The masked password. Because of the mask, a search does not find the needle itself.
struct Needle(Vec<u8>);

/// The mask of each byte of the needle.
const MASK: u8 = 0x5a;
/// The number of bytes that are searched at a time.
const CHUNK: usize = 1 << 20;

impl Needle {
    fn new(mut password: Vec<u8>) -> Self {
        for byte in &mut password {
            *byte ^= MASK;
        }
        Self(password)
    }

    fn is_at(&self, bytes: &[u8]) -> bool {
        let mut pairs = self.0.iter().zip(bytes);
        bytes.len() >= self.0.len() && pairs.all(|(masked, byte)| *masked ^ MASK == *byte)
    }

    /// Returns where the password is in the writable memory of this process.
    /// The search buffer is left out.
    fn in_memory(&self) -> Vec<String> {
        let mut chunk = vec![0; CHUNK + self.0.len()];
        let own = chunk.as_ptr_range();
        let own = own.start.addr()..own.end.addr();
        let memory = File::open("/proc/self/mem").unwrap();
        let maps = fs::read_to_string("/proc/self/maps").unwrap();
        let mut found = Vec::new();
        for line in maps.lines().filter(|line| line.contains(" rw")) {
            let (from, to) = line
                .split_once(' ')
                .and_then(|(range, _)| range.split_once('-'))
                .expect(line);
            let [from, to] = [from, to].map(|end| usize::from_str_radix(end, 16).expect(line));
            for start in (from..to).step_by(CHUNK) {
                let length = chunk.len().min(to - start);
                let Ok(read) = read_at(&memory, &mut chunk[..length], start) else {
                    continue;
                };
                for at in 0..read.min(CHUNK) {
                    if self.is_at(&chunk[at..read]) && !own.contains(&(start + at)) {
                        found.push(format!("{:x} in {line}", start + at));
                    }
                }
            }
        }
        chunk.fill(0);
        found
    }
}

fn read_at(memory: &File, buffer: &mut [u8], at: usize) -> io::Result<usize> {
    memory.read_at(buffer, u64::try_from(at).expect("an address"))
}

#[test]
fn leaves_no_password_in_memory() {
    if skip_unless(require_sandbox()) {
        return;
    }
    let directory = temporary_directory();
    let path = |name: &str| format!("{}/{name}", directory.path().display());
    let users = path("users");
    // Another process writes the password, so that this process makes no copy of it.
    let script = "p=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n'); printf %s $p >$0.plain; \
                  echo \"SCRAM-SHA-512=[name=a,password=$p]\" >$0";
    let written = Command::new("sh").args(["-c", script, &users]).status();
    assert!(written.expect("a shell starts").success());
    let needle = Needle::new(fs::read(format!("{users}.plain")).expect("it is written"));
    assert_eq!(needle.0.len(), 32);
    assert_eq!(needle.in_memory(), [""; 0], "before the first run");

    for form in ["--ignore-formatted", "--sandbox"] {
        let outcome = run_from_args([
            "krabka-format",
            "--node-id=1",
            form,
            "--log-dir",
            &path(form),
            "--add-scram-file",
            &users,
        ]);
        assert_eq!(outcome.exit_code, ExitCode::Success, "{outcome:?}");
        assert_eq!(needle.in_memory(), [""; 0], "{form}");
    }

    // The search works: it finds this copy.
    let copy = fs::read(&users).unwrap();
    assert_eq!(needle.in_memory().len(), 1);
    drop(copy);
}
