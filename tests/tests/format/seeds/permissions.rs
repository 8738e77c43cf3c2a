//! Permissions of files that contain credentials.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;

use krabka_format_formatter::internal::records::krabka::record;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden};
use serde_json::Value;

use super::support::{ACL, CHECKPOINT, DYNAMIC, credential_of, format, node_arguments};

/// The files of the metadata log directory that contain the seeds.
const SEEDED_FILES: [&str; 3] = ["bootstrap.json", "bootstrap.records.bin", CHECKPOINT];

pub(crate) fn cases(suite: Suite) -> Suite {
    let forms = [Form::Native, Form::Sandboxed];
    let reason = "WASI has no permissions: the runtime decides";
    cases!(suite, [a_note_says_if_the_mode_cannot_be_set,])
        .case_in(
            &forms,
            reason,
            "files_with_credentials_have_mode_0600",
            files_with_credentials_have_mode_0600,
        )
        .case_in(
            &[Form::Native],
            "the sandbox accepts no records",
            "files_with_credentials_of_a_caller_have_mode_0600",
            files_with_credentials_of_a_caller_have_mode_0600,
        )
        .case_in(
            &forms,
            reason,
            "files_without_credentials_have_the_usual_mode",
            files_without_credentials_have_the_usual_mode,
        )
        .case_in(
            &forms,
            reason,
            "a_file_of_credentials_that_everybody_can_read_gets_a_note",
            a_file_of_credentials_that_everybody_can_read_gets_a_note,
        )
}

fn set_mode(context: &Context, name: &str, mode: u32) {
    fs::set_permissions(context.dir().join(name), Permissions::from_mode(mode)).unwrap();
}

#[track_caller]
fn assert_modes(context: &Context, files: &[&str], mode: u32) {
    let tree = context.tree();
    for file in files {
        assert_eq!(
            tree.mode(&format!("d/{file}")),
            Some(mode),
            "{file}\n{tree}"
        );
    }
}

/// Checks the mode with a umask of 0. Before each run, the directory has files
/// of an unfinished run, which everybody may read and write.
fn files_with_credentials_have_mode_0600(context: &Context) {
    let scram = credential_of("a");
    context.write("users", &scram);
    let users = context.path("users");
    for flag in [["--add-scram", &scram], ["--add-scram-file", &users]] {
        fs::remove_dir_all(context.dir().join("d")).ok();
        context.write("d/bootstrap.json", "");
        set_mode(context, "d", 0o755);
        context.write("d/bootstrap.records.bin", "");
        context.write(&format!("d/{CHECKPOINT}"), "");
        for file in SEEDED_FILES {
            set_mode(context, &format!("d/{file}"), 0o666);
        }
        let arguments = node_arguments(context, &[&flag[..], &DYNAMIC].concat());
        let zero_umask = ["sh", "-c", "umask 0; exec \"$@\"", "sh"];
        let run = context.invocation(&arguments).under(zero_umask).run();
        run.assert_code(0);
        assert_modes(context, &SEEDED_FILES, 0o600);
        assert_modes(context, &["meta.properties"], 0o666);
    }
}

/// Checks an exception to INV-7: WASI has no modes, so only the foreign runtimes print the note.
/// The sandbox's host sets the mode for its guest. Only a run that writes credentials has the note.
fn a_note_says_if_the_mode_cannot_be_set(context: &Context) {
    let is_noted = |arguments: &[&str]| {
        let run = format(context, &[arguments, &["--json"]].concat());
        let report: Value = serde_json::from_str(&run.stdout).expect("it is JSON");
        let mut notes = report["notes"].as_array().expect("notes").iter();
        let is_reported = notes.any(|note| note["code"] == "modes-not-set");
        let is_printed = run.stderr.contains("Note: file modes cannot be set here");
        assert_eq!(is_reported, is_printed, "{run}");
        is_printed
    };
    let scram = credential_of("a");
    let is_expected = context.form().is_third_party();
    assert!(!is_noted(&["--add-acl", ACL, "--dry-run"]));
    assert_eq!(is_noted(&["--add-scram", &scram, "--dry-run"]), is_expected);
    assert_eq!(is_noted(&["--add-scram", &scram]), is_expected);
    assert!(!is_noted(&["--add-scram", &scram, "--ignore-formatted"]));
}

/// Checks credentials that a restore tool passes as records.
fn files_with_credentials_of_a_caller_have_mode_0600(context: &Context) {
    let credential = golden::bytes("krabka-1.x/records/scram-sha256.bin");
    let records = vec![record::decode(&credential).expect("a record")];
    let program = std::iter::once("krabka-restore".to_owned());
    let arguments = program.chain(node_arguments(context, &DYNAMIC));
    let outcome = krabka_format::run_from_args_with_records(arguments, records);
    assert_eq!(outcome.exit_code.number(), 0, "{outcome:?}");
    assert_modes(context, &SEEDED_FILES, 0o600);
}

fn files_without_credentials_have_the_usual_mode(context: &Context) {
    format(context, &["--add-acl", ACL, DYNAMIC[0]]);
    context.write("by-hand", "");
    let default_mode = context.tree().mode("by-hand").unwrap();
    assert_modes(context, &SEEDED_FILES, default_mode);
    assert_modes(context, &["meta.properties"], default_mode);
}

/// Checks the note about a file that every user can read, on standard error and in the report.
/// There is no note if the permissions of the file or of a directory above it prevent this.
fn a_file_of_credentials_that_everybody_can_read_gets_a_note(context: &Context) {
    context.write("folder/users", credential_of("a"));
    let users = context.path("folder/users");
    let note = format!(
        "Note: every user of this machine can read the credentials in {users}. Run chmod 600 on \
         it."
    );
    let arguments = node_arguments(context, &["--dry-run", "--add-scram-file", &users]);
    let with_json = node_arguments(
        context,
        &["--dry-run", "--add-scram-file", &users, "--json"],
    );
    for (directory_mode, file, lines) in [
        (0o755, 0o644, &[note][..]),
        (0o755, 0o640, &[]),
        (0o750, 0o644, &[]),
    ] {
        set_mode(context, "", directory_mode);
        set_mode(context, "folder", directory_mode);
        set_mode(context, "folder/users", file);
        let run = context.run(&arguments);
        run.assert_code(0).assert_stderr_lines(lines);
        let run = context.run(&with_json);
        run.assert_code(0).assert_stderr_lines(lines);
        let report: Value = serde_json::from_str(&run.stdout).expect("it is JSON");
        let notes = report["notes"].as_array().expect("notes").iter();
        let mut codes: Vec<&Value> = notes.map(|note| &note["code"]).collect();
        // Only root gets this note.
        codes.retain(|code| *code != "credentials-root-only");
        let expected = lines.iter().map(|_| "scram-file-exposed");
        assert_eq!(codes, expected.collect::<Vec<_>>(), "{run}");
    }
}
