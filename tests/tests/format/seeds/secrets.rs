//! Tests that no output shows a secret, whatever the user typed, and that secrets from a file never
//! appear in the process list.

use std::fs::{self, File, OpenOptions};
use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::process::Command;
use std::thread;
use std::time::Duration;

use krabka_format_tests::cases;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{TABLE_FORMS, TABLE_REASON, krabka_records, node_arguments, users};

/// The secret is valid base64, so that it can also be a salt or a salted password.
const SECRET: &str = "hunter2hunter2xx";

/// Specifications that are invalid. `@` stands for the secret.
const INVALID_CREDENTIALS: [&str; 21] = [
    "@",
    "@=[name=a,password=p]",
    "SCRAM-SHA-256=@",
    "SCRAM-SHA-256=[@",
    "SCRAM-SHA-256=[@]",
    "SCRAM-SHA-256=[name=a,password=@",
    "SCRAM-SHA-256=[name=a,password=@]@",
    "SCRAM-SHA-256=[name=a,password=\"@,@]",
    "SCRAM-SHA-256=[name=a,password=\"@\",@]",
    "SCRAM-SHA-256=[name=a,password=x,@=y]",
    "SCRAM-SHA-256=[name=a,password=@,x=y]",
    "SCRAM-SHA-256=[name=a,password=@,iterations=1]",
    "SCRAM-SHA-256=[name=a,password=@,iterations=@]",
    "SCRAM-SHA-256=[name=a,password=@,salt=*@]",
    "SCRAM-SHA-256=[name=a\u{1}b,password=@]",
    "SCRAM-SHA-256=[password=@]",
    "SCRAM-SHA-256=[name=a,saltedpassword=@]",
    "SCRAM-SHA-256=[name=a,saltedpassword=@*,salt=@]",
    "SCRAM-SHA-1=[name=a,password=@]",
    "scram-sha-256=[name=a,password=@]",
    "-@",
];

/// Command lines with a credential that the shell split, or that is in the wrong place by mistake.
const INVALID_LINES: [&[&str]; 27] = [
    &["-S", CREDENTIAL, "@"],
    &["-S", CREDENTIAL, "--@"],
    &["-S", CREDENTIAL, "-x@"],
    &["-S", CREDENTIAL, "--", "@"],
    &["-S", CREDENTIAL, "--no-such-flag", "@"],
    &["-S", CREDENTIAL, "--no-such-flag=@"],
    &["-S", CREDENTIAL, "--sandbox=@"],
    &["-S", CREDENTIAL, "-f@"],
    &["-S", CREDENTIAL, "-t@"],
    &["-S", CREDENTIAL, "--directory-id", "@"],
    &["-S", CREDENTIAL, "-s", "--controller-listener", "@"],
    &["-S", CREDENTIAL, "-s", "--controller-listener-name", "@ @"],
    &["-S", CREDENTIAL, "--node-id", "@"],
    &["-S", CREDENTIAL, "-s"],
    &["-S", CREDENTIAL, "-N", "-I", "@"],
    &["-S", "SCRAM-SHA-256=[name=a,password=a", "@]"],
    &["--add-scram=[name=a,password=a", "@]"],
    &["--add-scram", "x=[name=a,password=a", "-f@]"],
    &["-gS", "x=[name=a", "@]"],
    &["-gSx=[name=a", "@]"],
    &["--add-scam", CREDENTIAL],
    &[CREDENTIAL],
    &["--add-acl", CREDENTIAL],
    &["--add-scram-file", CREDENTIAL],
    &["--add-scram-file", CREDENTIAL, "@"],
    &["-S"],
    &["-S", "", "@"],
];

const CREDENTIAL: &str = "SCRAM-SHA-256=[name=a,password=@]";

/// Flags whose values are refused after the command line was parsed, with the exit codes.
const INVALID_VALUES: [(&str, &str, i32); 10] = [
    ("--release-version", CREDENTIAL, 5),
    ("--release-version", "[name=a,Password=@]", 5),
    ("--release-version", "[name=a,password = @]", 5),
    ("--initial-controllers", CREDENTIAL, 4),
    ("--initial-controllers", "password=@", 4),
    ("--initial-controllers", "[password = a,@]", 4),
    ("--initial-controllers", "x=[password=a,@]", 4),
    ("--initial-controllers", "[password=\"a,@\",name=a]", 4),
    ("--add-acl", "operation=password=@", 2),
    ("--add-acl", "password=@", 2),
];

/// Valid command lines.
const VALID_LINES: [&[&str]; 6] = [
    &["-S", CREDENTIAL, "--help"],
    &["-S", CREDENTIAL, "-h", "@"],
    &["-S", CREDENTIAL, "--dry-run"],
    &[
        "-S",
        "SCRAM-SHA-512=[name=a,saltedpassword=@,salt=@]",
        "-S",
        CREDENTIAL,
    ],
    // The next two command lines run on the directory that the previous command line formatted.
    &["-g", "-S", CREDENTIAL],
    &["-g", "-S", "SCRAM-SHA-256=[name=a,password=other@]"],
];

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            no_secret_of_a_bad_file_is_shown,
            no_secret_of_a_refused_value_is_shown,
            no_secret_of_a_good_command_line_is_shown,
            shows_values_that_are_not_secret,
        ]
    )
    .case_in(
        &TABLE_FORMS,
        TABLE_REASON,
        "no_secret_of_a_bad_specification_is_shown",
        no_secret_of_a_bad_specification_is_shown,
    )
    .case_in(
        &TABLE_FORMS,
        TABLE_REASON,
        "no_secret_of_a_bad_command_line_is_shown",
        no_secret_of_a_bad_command_line_is_shown,
    )
    .case_in(
        &[Form::Native, Form::Sandboxed],
        "in a foreign runtime, the list of processes shows the arguments of the runtime",
        "no_secret_of_a_file_is_in_the_list_of_processes",
        no_secret_of_a_file_is_in_the_list_of_processes,
    )
}

fn with_secret(text: &str) -> String {
    text.replace('@', SECRET)
}

/// Runs a command line whose secret must not be shown.
#[track_caller]
fn assert_secret_hidden(context: &Context, arguments: &[&str], code: i32) {
    let arguments: Vec<String> = arguments.iter().map(|text| with_secret(text)).collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    let run = context.run(&node_arguments(context, &arguments));
    run.assert_code(code);
    // `Run` prints its own command, so only its output is searched.
    for output in [&run.stdout, &run.stderr] {
        assert!(!output.contains("hunter2"), "{arguments:?}: {output}");
    }
}

fn no_secret_of_a_bad_specification_is_shown(context: &Context) {
    let before = context.tree();
    for specification in INVALID_CREDENTIALS {
        assert_secret_hidden(context, &["--add-scram", specification], 2);
    }
    context.assert_unchanged(&before);
}

fn no_secret_of_a_bad_file_is_shown(context: &Context) {
    let path = context.path("users");
    for specification in [
        INVALID_CREDENTIALS[0],
        INVALID_CREDENTIALS[6],
        INVALID_CREDENTIALS[9],
    ] {
        context.write("users", with_secret(specification));
        assert_secret_hidden(context, &["--add-scram-file", &path], 2);
    }
}

fn no_secret_of_a_bad_command_line_is_shown(context: &Context) {
    let before = context.tree();
    for arguments in INVALID_LINES {
        assert_secret_hidden(context, arguments, 2);
    }
    context.assert_unchanged(&before);
}

fn no_secret_of_a_refused_value_is_shown(context: &Context) {
    let before = context.tree();
    for (flag, value, code) in INVALID_VALUES {
        assert_secret_hidden(context, &[flag, value], code);
    }
    // A password can be a number, so it can look like a feature level.
    let run = context.run(&node_arguments(context, &["--feature", "password=12345"]));
    run.assert_code(5).assert_stderr_contains("--feature");
    assert!(!run.stderr.contains("12345"), "{run}");
    context.assert_unchanged(&before);
}

fn no_secret_of_a_good_command_line_is_shown(context: &Context) {
    for arguments in VALID_LINES {
        let consent = ["--ignore=credential-unusable,credentials-ignored"];
        assert_secret_hidden(context, &[&consent, arguments].concat(), 0);
    }
}

/// Checks that mistakes without a credential are still shown with their values.
fn shows_values_that_are_not_secret(context: &Context) {
    let run = context.run(&node_arguments(context, &["-s", "--no-such-flag"]));
    run.assert_code(2)
        .assert_stderr_contains("'--no-such-flag'");
    let run = context.run(&node_arguments(context, &["-f", "x"]));
    run.assert_code(2).assert_stderr_contains("'x'");
}

/// Checks the arguments and the environment of the running program. The program
/// waits for the content of the file, which is a pipe.
fn no_secret_of_a_file_is_in_the_list_of_processes(context: &Context) {
    let path = context.path("pipe");
    let status = Command::new("mkfifo").arg(&path).status();
    assert!(status.expect("mkfifo starts").success());
    let invocation = context.invocation(&node_arguments(context, &["--add-scram-file", &path]));
    thread::scope(|scope| {
        let run = scope.spawn(|| invocation.run());
        let mut pipe = open_pipe_writer(&path);
        let seen = processes_that_name(&path);
        let specification = with_secret(CREDENTIAL);
        pipe.write_all(specification.as_bytes()).unwrap();
        drop(pipe);
        run.join().unwrap().assert_code(0);
        assert_eq!(seen.len(), 1, "{seen:?}");
        assert!(!seen[0].contains(SECRET), "{seen:?}");
    });
    assert_eq!(users(krabka_records(context)), ["a"]);
}

/// Opens the pipe for writing as soon as another process has opened it for reading.
fn open_pipe_writer(path: &str) -> File {
    const O_NONBLOCK: i32 = 0o4000;
    for _ in 0..3000 {
        let opened = OpenOptions::new()
            .write(true)
            .custom_flags(O_NONBLOCK)
            .open(path);
        if let Ok(pipe) = opened {
            return pipe;
        }
        thread::sleep(Duration::from_millis(10));
    }
    panic!("nobody reads {path}");
}

/// Returns the arguments and the environment of each process that names `path`.
fn processes_that_name(path: &str) -> Vec<String> {
    let processes = fs::read_dir("/proc").unwrap().flatten();
    processes
        .filter_map(|process| {
            let read = |name| fs::read(process.path().join(name)).ok();
            let text = [read("cmdline")?, read("environ").unwrap_or_default()].concat();
            let text = String::from_utf8_lossy(&text).into_owned();
            text.contains(path).then_some(text)
        })
        .collect()
}
