//! Fuzzes whole formats. The input chooses the command, the initial disk and an injected fault.
//!
//! docs/internals/invariants.md defines the invariants (INV-n).

use krabka_format_formatter::filesystem::ErrorKind;

use super::assert_printable;
use super::script::FuzzInput;
use super::tree::{KAFKA_MARK, Tree, check_foreign_unchanged, check_ids};
use crate::memory::SimulatedFilesystem;
use crate::platform::SimulatedPlatform;

/// The maximum number of crash states that are tried.
const MAX_CRASH_STATES: usize = 8;

/// Checks INV-2 to INV-4 and INV-6 for any tree, command and fault.
pub(super) fn check(bytes: &[u8]) {
    let mut input = FuzzInput::new(bytes);
    let arguments = arguments(&mut input);
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    let fault = InjectedFault::generate(&mut input);
    let tree = Tree::generate(&mut input);

    let disk = tree.build();
    let initial = disk.contents();
    let baseline_code = run(&disk, &arguments);
    check_foreign_unchanged(&initial, &disk.contents());

    let disk = tree.build();
    fault.inject(&disk);
    let code = run(&disk, &arguments);
    check_foreign_unchanged(&initial, &disk.contents());
    if code == 0 {
        return check_ids(&arguments, &initial, &disk.contents());
    }
    for state in disk.crash_states_up_to(MAX_CRASH_STATES) {
        let after_crash = state.disk.contents();
        check_foreign_unchanged(&initial, &after_crash);
        let rerun_code = run(&state.disk, &arguments);
        // INV-2: the rerun ends like a fault-free run, or finds that the set of
        // directories is formatted.
        let was_finished = baseline_code == 0 && rerun_code == 3 && after_crash != initial;
        assert!(
            rerun_code == baseline_code || was_finished,
            "{rerun_code}: {after_crash:#?}"
        );
        if rerun_code == 0 {
            check_ids(&arguments, &initial, &state.disk.contents());
        }
    }
}

/// Runs the command, and checks that a refusal changes nothing (INV-4).
fn run(disk: &SimulatedFilesystem, arguments: &[&str]) -> u8 {
    let before = disk.snapshot();
    let mut platform = SimulatedPlatform::new(disk);
    let code = platform.run(arguments);
    if [2, 3, 5].contains(&code) {
        assert_eq!(disk.snapshot(), before, "INV-4: {:?}", platform.stderr);
    }
    assert!(code == 0 || !platform.stderr.is_empty(), "{code}");
    if code != 2 {
        for line in platform.stdout.iter().chain(&platform.stderr) {
            // A refusal of a missing disk has a line for each cure.
            assert_printable(&line.replace("\nIf ", ""));
        }
    }
    code
}

/// Chooses a command over directories of a [`Tree`].
pub(super) fn arguments(input: &mut FuzzInput) -> Vec<String> {
    let mut arguments: Vec<String> = vec!["--node-id=1".to_owned()];
    if input.take_if(KAFKA_MARK) {
        arguments.extend(["--kafka-version=4.4.0", "--release-version=4.1"].map(str::to_owned));
    }
    let sets = [
        "/d1",
        "/d1,/d2",
        "/d2,/d1,/x/d3",
        "/x/d3,/x/y/d4",
        "/d1,/d2,/x/d3,/x/y/d4",
        "/d1,/d1/,/l",
    ];
    arguments.push(format!("--log-dir={}", input.choice(&sets)));
    let cluster = ["", "--cluster-id=AQIDBAUGBwgJCgsMDQ4PEA", "--cluster-id=x"];
    let metadata = ["", "--metadata-log-dir=/d2", "--metadata-log-dir=/x/d3"];
    let quorum = [
        "",
        "-N",
        "-s --controller-listener=c:9093",
        "-I 1@c:9093:AQIDBAUGBwgJCgsMDQ4PEA",
        "-I 2@c:9093:AQIDBAUGBwgJCgsMDQ4PEA",
    ];
    let extra_flags = [
        "",
        "--ignore-formatted",
        "--dry-run",
        "--add-scram=SCRAM-SHA-256=[name=a,saltedpassword=YQ==,salt=YQ==] --ignore=credential-unusable",
        "--add-acl=principal=User:a,host=*,operation=All,permission=Allow,resource=Topic:t",
        "--release-version=3.3",
        "--directory-id=ERITFBUWFxgZGhscHR4fIA",
    ];
    for choices in [&cluster[..], &metadata, &quorum, &extra_flags, &extra_flags] {
        let chosen = input.choice(choices).split(' ').map(str::to_owned);
        arguments.extend(chosen.filter(|argument| !argument.is_empty()));
    }
    arguments
}

/// A fault, with the step at which it happens.
pub(super) enum InjectedFault {
    Nothing,
    Fail(usize, ErrorKind),
    Halfway(usize, ErrorKind),
    Crash(usize),
}

impl InjectedFault {
    pub(super) fn generate(input: &mut FuzzInput) -> Self {
        let variant = input.byte() % 4;
        let step = usize::from(input.byte());
        let kinds = [
            ErrorKind::NoSpace,
            ErrorKind::InputOutput,
            ErrorKind::PermissionDenied,
            ErrorKind::ReadOnly,
        ];
        let kind = input.choice(&kinds).clone();
        match variant {
            0 => Self::Nothing,
            1 => Self::Fail(step, kind),
            2 => Self::Halfway(step, kind),
            _ => Self::Crash(step),
        }
    }

    pub(super) fn inject(&self, disk: &SimulatedFilesystem) {
        match self {
            Self::Nothing => {}
            Self::Fail(step, kind) => disk.fail_at(*step, kind.clone()),
            Self::Halfway(step, kind) => disk.fail_halfway_at(*step, kind.clone()),
            Self::Crash(step) => disk.crash_at(*step),
        }
    }
}
