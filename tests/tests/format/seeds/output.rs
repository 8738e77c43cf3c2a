//! Tests the output that counts the bootstrap credentials and ACLs and names their users. It never
//! shows a secret.

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{ACL, CLUSTER_ID, credential_of, format, node_arguments, read_file};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            counts_and_names_the_seeds,
            uses_the_singular_for_one_seed,
            control_characters_of_a_principal_are_shown_escaped,
            lists_the_planned_seeds_in_a_dry_run,
            a_formatted_metadata_directory_is_not_seeded,
        ]
    )
}

fn counts_and_names_the_seeds(context: &Context) {
    let sha_512 = "SCRAM-SHA-512=[name=b,password=p]";
    let other = ACL.replace("=All,", "=Read,");
    let run = format(
        context,
        &[
            "-S",
            &credential_of("a"),
            "-S",
            sha_512,
            "--add-acl",
            ACL,
            "--add-acl",
            &other,
        ],
    );
    // The other six records are feature levels.
    run.assert_stdout_lines(&[
        format!(
            "Formatting metadata directory {} with metadata.version 4.3-IV0.",
            context.path("d")
        ),
        "Seeded 2 SCRAM credentials: a (SCRAM-SHA-256), b (SCRAM-SHA-512).".to_owned(),
        "Seeded 2 access control entries: User:admin, User:admin.".to_owned(),
        format!("Formatted 1 log directory with cluster id {CLUSTER_ID} (10 seed records)."),
    ]);
}

fn uses_the_singular_for_one_seed(context: &Context) {
    let run = format(context, &["-S", &credential_of("a"), "--add-acl", ACL]);
    run.assert_stdout_contains("\nSeeded 1 SCRAM credential: a (SCRAM-SHA-256).\n");
    run.assert_stdout_contains("\nSeeded 1 access control entry: User:admin.\n");
    run.assert_stdout_contains("(8 seed records)");
}

fn control_characters_of_a_principal_are_shown_escaped(context: &Context) {
    let acl = ACL.replace("admin", "a\u{1b}[2Jb\nc");
    let run = format(
        context,
        &["--add-acl", &acl, "--ignore=list-as-one-value,pasted-text"],
    );
    run.assert_stdout_contains("\nSeeded 1 access control entry: User:a");
    assert!(!run.stdout.contains('\u{1b}'), "{run}");
    assert_eq!(run.stdout.lines().count(), 3, "{run}");
}

fn lists_the_planned_seeds_in_a_dry_run(context: &Context) {
    let before = context.tree();
    let arguments = ["-S", &credential_of("a"), "--add-acl", ACL, "--dry-run"];
    let run = format(context, &arguments);
    run.assert_stdout_contains("\nTo be added: 1 SCRAM credential: a (SCRAM-SHA-256)\n");
    run.assert_stdout_contains("\nTo be added: 1 access control entry: User:admin\n");
    assert!(!run.stdout.contains("Seeded"), "{run}");
    context.assert_unchanged(&before);
}

/// Checks a formatted metadata log directory, alone and next to a new data directory.
fn a_formatted_metadata_directory_is_not_seeded(context: &Context) {
    format(context, &[]);
    let metadata = read_file(context, "bootstrap.records.bin");
    for (directories, summary) in [
        (
            "d",
            "All of the log directories are already formatted.\n".to_owned(),
        ),
        (
            "d,e",
            format!("Formatted 1 log directory with cluster id {CLUSTER_ID}.\n"),
        ),
    ] {
        let paths: Vec<String> = directories
            .split(',')
            .map(|name| context.path(name))
            .collect();
        let mut arguments = node_arguments(
            context,
            &["-g", "-S", &credential_of("a"), "--add-acl", ACL],
        );
        arguments[1] = paths.join(",");
        let run = context.run(&arguments);
        run.assert_code(0);
        for note in [
            "without the requested credentials of a (SCRAM-SHA-256). They are not added",
            "without the requested ACLs of User:admin. They are not added",
        ] {
            let note = format!("Note: {} was formatted {note}", context.path("d"));
            run.assert_stderr_contains(&note);
        }
        run.assert_stdout_contains(&summary);
        assert!(!run.stdout.contains("eeded"), "{run}");
        assert_eq!(
            read_file(context, "bootstrap.records.bin"),
            metadata,
            "{run}"
        );
    }
    // Without seeds there is no note.
    let run = format(context, &["-g"]);
    assert!(!run.stderr.contains("was formatted"), "{run}");
}
