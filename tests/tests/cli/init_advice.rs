//! Tests that the program for init containers advises only what it can do.

use krabka_format_command::init::run_init;
use krabka_format_command::system::Inputs;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::SimulatedPlatform;
use krabka_format_tests::suite::Suite;

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .plain("help_and_tips_name_no_other_command", help_and_tips)
        .plain("a_note_says_where_its_command_is", notes)
}

fn output(line: &str) -> String {
    let words = ["init"].into_iter().chain(line.split(' '));
    let inputs = Inputs {
        arguments: words.map(Into::into).collect(),
        ..Inputs::default()
    };
    let mut lines = Vec::new();
    run_init(
        &inputs,
        &mut SimulatedPlatform::new(&SimulatedFilesystem::new()),
        &mut lines,
    );
    lines.iter().map(|line| line.with_newline()).collect()
}

fn help_and_tips() {
    for line in [
        "--help",
        "-h",
        "format --help",
        "-c FILE",
        "validate",
        "doctr",
        "--files x",
    ] {
        let text = output(line);
        assert!(text.contains("--log-dir"), "{text}");
        for lacking in [
            "--sandbox",
            "krabka-format kafka-storage",
            "command initial-controllers",
            "explain",
            "doctor",
            "dump",
            "check FILE",
        ] {
            assert!(!text.contains(lacking), "{line}: {text}");
        }
    }
}

fn notes() {
    let text = output("--kafka-version 4.3.1 --node-id 1 --log-dir /d -t MkU3OEVBNTcwNTJENDM2Qk");
    assert!(
        text.contains("For random-uuid, use the native binary"),
        "{text}"
    );
}
