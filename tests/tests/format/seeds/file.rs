//! Tests which paths, encodings and contents `--add-scram-file` accepts.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, symlink};

use base64::prelude::{BASE64_STANDARD_NO_PAD, Engine as _};
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden, text_encodings};

use super::support::{
    DYNAMIC, assert_refused, credential_of, credentials, format, kafka_records, krabka_records,
    node_arguments, users,
};

/// The maximum number of bytes in a file with credentials (docs/reference/format.md).
const MAX_BYTES: usize = 1 << 20;

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            hashes_every_password_of_a_file_like_python,
            adds_the_credentials_of_a_file_after_those_of_the_flags,
            reads_a_file_in_every_supported_encoding,
            names_an_encoding_that_cannot_be_read,
            reads_a_file_through_links,
            reads_credentials_from_standard_input,
            a_file_without_a_credential_is_refused,
            a_file_that_cannot_be_read_exits_2,
            reads_a_file_of_up_to_1_mib,
            names_the_number_of_a_bad_line,
        ]
    )
    .case_in(
        &[Form::Native, Form::Sandboxed],
        "a foreign runtime runs as the user of the tests, who may read everything",
        "exits_2_for_a_file_that_the_user_may_not_read",
        exits_2_for_a_file_that_the_user_may_not_read,
    )
    .case_in(
        &[Form::Node, Form::Wasmtime],
        "the native binary reads files anywhere",
        "reads_only_preopened_files_in_a_foreign_runtime",
        reads_only_preopened_files_in_a_foreign_runtime,
    )
}

/// Checks each row of `scram/python-hashlib.tsv` as a credential. Together, the
/// passwords contain every character with a special meaning. Only the password
/// with a line end is left out, because a credential must be on one line.
fn hashes_every_password_of_a_file_like_python(context: &Context) {
    let table = golden::text("scram/python-hashlib.tsv");
    let rows: Vec<Vec<&str>> = table
        .lines()
        .filter(|row| !row.starts_with('#') && !row.contains("\\n"))
        .map(|row| row.split('\t').collect())
        .collect();
    assert_eq!(rows.len(), 31);
    let lines: Vec<String> = rows.iter().enumerate().map(specification).collect();
    context.write("users", lines.join("\n"));
    format(
        context,
        &[
            "--add-scram-file",
            &context.path("users"),
            DYNAMIC[0],
            "--ignore=pasted-text",
        ],
    );
    for records in [krabka_records(context), kafka_records(context)] {
        let written = credentials(records);
        assert_eq!(written.len(), rows.len());
        for (credential, row) in written.iter().zip(&rows) {
            let mechanism = match credential.mechanism.name() {
                "SCRAM-SHA-256" => "sha256",
                "SCRAM-SHA-512" => "sha512",
                other => panic!("{other}"),
            };
            let salt = hex(&credential.salt);
            let keys = [&credential.stored_key, &credential.server_key];
            let columns = [
                mechanism,
                row[1],
                &salt,
                &credential.iterations.to_string(),
                &hex(keys[0]),
                &hex(keys[1]),
            ];
            assert_eq!(columns, row[..]);
        }
    }
}

/// Returns the line for one row. The password is in quotes, and its backslashes
/// and quotes are escaped.
fn specification((index, row): (usize, &Vec<&str>)) -> String {
    let mechanism = row[0].replace("sha", "SCRAM-SHA-");
    let password: String = serde_json::from_str(row[1]).expect("a JSON string");
    let password = password.replace('\\', "\\\\").replace('"', "\\\"");
    let salt = hex_to_base64(row[2]);
    let iterations = row[3];
    format!(
        "{mechanism}=[name=u{index},password=\"{password}\",salt={salt},iterations={iterations}]"
    )
}

fn hex(bytes: &[u8]) -> String {
    let digit = |digit: u8| char::from_digit(u32::from(digit), 16);
    let digits = bytes.iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits.filter_map(digit).collect()
}

/// Encodes bytes, given in hex, as unpadded base64.
fn hex_to_base64(hex: &str) -> String {
    let byte = |index: usize| u8::from_str_radix(&hex[index..index + 2], 16).expect("hex");
    let bytes: Vec<u8> = (0..hex.len()).step_by(2).map(byte).collect();
    BASE64_STANDARD_NO_PAD.encode(bytes)
}

/// Checks passwords of two, three and four bytes per character against Python's keys.
fn reads_a_file_in_every_supported_encoding(context: &Context) {
    let table = golden::text("scram/python-hashlib.tsv");
    let rows = ["\"\u{e9}\"", "\"日本\"", "\"😀\""].map(|password| {
        let row = table.lines().find(|row| row.contains(password));
        row.expect("a row").split('\t').collect::<Vec<_>>()
    });
    let lines: Vec<String> = rows.iter().enumerate().map(specification).collect();
    for bytes in text_encodings::in_all_encodings(&format!("# users\n{}\n", lines.join("\n"))) {
        context.write("users", bytes);
        format(context, &["--add-scram-file", &context.path("users")]);
        assert_eq!(users(krabka_records(context)), ["u0", "u1", "u2"]);
        for (credential, row) in credentials(krabka_records(context)).iter().zip(&rows) {
            assert_eq!(hex(&credential.stored_key), row[4]);
        }
        fs::remove_dir_all(context.dir().join("d")).unwrap();
    }
}

fn names_an_encoding_that_cannot_be_read(context: &Context) {
    let path = context.path("users");
    for (bytes, message) in text_encodings::undecodable(&credential_of("a")) {
        context.write("users", bytes);
        let message = format!("--add-scram-file {path}: {message}");
        assert_refused(context, &["--add-scram-file", &path], 2, &message);
    }
}

fn adds_the_credentials_of_a_file_after_those_of_the_flags(context: &Context) {
    let text = format!(
        "# users\r\n\r\n  {}\r\n\t#\n{}",
        credential_of("c"),
        credential_of("d")
    );
    context.write("users", text);
    let file = format!("--add-scram-file={}", context.path("users"));
    format(
        context,
        &[
            &file,
            "-S",
            &credential_of("a"),
            "-S",
            &credential_of("b"),
            DYNAMIC[0],
        ],
    );
    assert_eq!(users(krabka_records(context)), ["a", "b", "c", "d"]);
    assert_eq!(users(kafka_records(context)), ["a", "b", "c", "d"]);
}

/// Checks a file behind links, like a secret that is mounted into a container.
fn reads_a_file_through_links(context: &Context) {
    context.write("secret/..2026_11_30/users", credential_of("a"));
    let link = |target, name: &str| symlink(target, context.dir().join(name)).expect("a link");
    link("..2026_11_30", "secret/..data");
    link("..data/users", "secret/users");
    format(
        context,
        &["--add-scram-file", &context.path("secret/users")],
    );
    assert_eq!(users(krabka_records(context)), ["a"]);
}

fn reads_credentials_from_standard_input(context: &Context) {
    let before = context.tree();
    let from_stdin = context.invocation(&node_arguments(context, &["--add-scram-file=-"]));
    let run = from_stdin.clone().stdin("\nx").run();
    run.assert_code(2).assert_stderr_lines(&[
        "Note: SCRAM credentials look like SCRAM-SHA-512=[name=USER,password=\"PASSWORD\"]. The double \
         quotes are required if the password contains a comma.",
        "--add-scram-file -: line 2: Failed to find equals sign in SCRAM argument",
    ]);
    let run = from_stdin.clone().stdin(vec![b'#'; MAX_BYTES + 1]).run();
    run.assert_code(2).assert_stderr_lines(&[
        "Note: a credentials file may have at most 1 MiB.",
        "--add-scram-file: cannot read standard input: the file is too large",
    ]);
    context.assert_unchanged(&before);
    let separate = context.invocation(&node_arguments(context, &["--add-scram-file", "-"]));
    separate
        .stdin(credential_of("a") + "\n")
        .run()
        .assert_code(0);
    assert_eq!(users(krabka_records(context)), ["a"]);
    // Without the flag, standard input is not read.
    let other = context
        .invocation(&node_arguments(context, &["-g"]))
        .stdin("x");
    other.run().assert_code(0);
}

/// Checks a file without credentials, as when a secret is not mounted. The file
/// is refused even if another flag has a credential.
fn a_file_without_a_credential_is_refused(context: &Context) {
    let path = context.path("users");
    let message = format!(
        "--add-scram-file {path}: the file holds no credential. If it is a container secret, \
         check that it is mounted."
    );
    for text in ["", "\n\n", "# nobody\n"] {
        context.write("users", text);
        assert_refused(context, &["--add-scram-file", &path], 2, &message);
        let more = ["-S", &credential_of("a"), "--add-scram-file", &path];
        assert_refused(context, &more, 2, &message);
    }
    let from_stdin = context.invocation(&node_arguments(context, &["--add-scram-file=-"]));
    let run = from_stdin.stdin("").run();
    run.assert_code(2)
        .assert_stderr_contains("--add-scram-file -: the file holds no credential.");
}

fn a_file_that_cannot_be_read_exits_2(context: &Context) {
    context.create("folder");
    context.write("file", "");
    symlink("nowhere", context.dir().join("link")).expect("a link");
    for (name, cause) in [
        ("absent", "no such file or directory"),
        ("absent/file", "no such file or directory"),
        ("link", "no such file or directory"),
        ("folder", "is a directory"),
        ("file/below", "not a directory"),
    ] {
        let path = context.path(name);
        let message = format!("--add-scram-file: cannot read {path}: {cause}");
        assert_refused(context, &["--add-scram-file", &path], 2, &message);
    }
}

fn reads_a_file_of_up_to_1_mib(context: &Context) {
    let line = credential_of("a") + "\n";
    let fill = "#".repeat(MAX_BYTES - line.len());
    let path = context.path("users");
    context.write("users", format!("{line}{fill}#"));
    let message = format!("--add-scram-file: cannot read {path}: the file is too large");
    assert_refused(context, &["--add-scram-file", &path], 2, &message);
    context.write("users", line + &fill);
    format(context, &["--add-scram-file", &path]);
    assert_eq!(users(krabka_records(context)), ["a"]);
}

fn names_the_number_of_a_bad_line(context: &Context) {
    let path = context.path("users");
    for (line, message) in [
        (
            &b"hunter2"[..],
            "Failed to find equals sign in SCRAM argument",
        ),
        (
            b"SCRAM-SHA-256=[name=a,password=hunter2]hunter2",
            "Expected configuration string to end with ]",
        ),
        (
            b"SCRAM-SHA-256=[name=a,password=\"hunter2",
            "Expected configuration string to end with ]",
        ),
        (
            b"SCRAM-SHA-256=[name=a,password=hunter2\xff]",
            "the text is not valid UTF-8",
        ),
    ] {
        let good = credential_of("a");
        context.write(
            "users",
            [good.as_bytes(), b"\n\r\n#\n", line, b"\nx"].concat(),
        );
        assert_refused(
            context,
            &["--add-scram-file", &path],
            2,
            &format!("--add-scram-file {path}: line 4: {message}"),
        );
    }
}

fn exits_2_for_a_file_that_the_user_may_not_read(context: &Context) {
    let open = Permissions::from_mode(0o777);
    fs::set_permissions(context.dir(), open).unwrap();
    context.write("users", credential_of("a"));
    let path = context.path("users");
    fs::set_permissions(&path, Permissions::from_mode(0o000)).unwrap();
    let invocation = context.invocation(&node_arguments(context, &["--add-scram-file", &path]));
    let message = format!("--add-scram-file: cannot read {path}: permission denied");
    let run = invocation.as_nobody().run();
    run.assert_code(2).assert_stderr_lines(&[message]);
}

fn reads_only_preopened_files_in_a_foreign_runtime(context: &Context) {
    let other = Context::new(context.form());
    other.write("users", credential_of("a"));
    let path = other.path("users");
    let run = context.run(&node_arguments(context, &["--add-scram-file", &path]));
    let preopened = context.dir().display();
    run.assert_code(2).assert_stderr_contains(&format!(
        "--add-scram-file: cannot read {path}: it is not in a preopened directory (preopened: \
         {preopened})"
    ));
}
