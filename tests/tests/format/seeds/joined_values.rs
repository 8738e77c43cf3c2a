//! Tests values in which a folded YAML scalar or a missing comma has joined several items. No item
//! may be dropped silently.

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{
    ACL, CLUSTER_ID, TABLE_FORMS, TABLE_REASON, assert_refused, format, krabka_records,
    node_arguments, users,
};

const JOINED_ERROR: &str = "A second SCRAM credential begins inside a value. Give each \
    credential its own --add-scram, or its own line in the file (in YAML, use | instead of >). \
    If this is one value, put it in double quotes.";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            joined_credentials_are_refused,
            a_quoted_value_may_look_like_joined_credentials,
            joined_entries_are_refused,
            joined_voters_and_features_are_refused,
            a_repeated_key_gets_a_note,
            joined_names_get_a_note,
        ]
    )
    .case_in(
        &TABLE_FORMS,
        TABLE_REASON,
        "joined_log_directories_get_a_note",
        joined_log_directories_get_a_note,
    )
}

fn joined_credentials_are_refused(context: &Context) {
    let alice = "SCRAM-SHA-256=[name=alice,password=secret]";
    let bob = "SCRAM-SHA-512=[name=bob,password=other]";
    for separator in [" ", "\n", ","] {
        assert_refused(
            context,
            &["-S", &[alice, bob].join(separator)],
            2,
            JOINED_ERROR,
        );
    }
    context.write("users", format!("# users\r{alice} {bob}\n"));
    let path = context.path("users");
    let message = format!("--add-scram-file {path}: line 2: {JOINED_ERROR}");
    assert_refused(context, &["--add-scram-file", &path], 2, &message);
}

fn a_quoted_value_may_look_like_joined_credentials(context: &Context) {
    let name = "a] SCRAM-SHA-512=[name=b] # salt=c";
    let credential = format!("SCRAM-SHA-256=[name=\"{name}\",password=p]");
    format(context, &["-S", &credential]);
    assert_eq!(users(krabka_records(context)), [name]);
}

fn joined_entries_are_refused(context: &Context) {
    let deny = "host=*,resource=Topic:t,operation=All,permission=Deny,principal=User:eve";
    let message =
        "--add-acl: the value holds more than one entry. Give each entry its own --add-acl.";
    for separator in [" ", "\n", ",", ""] {
        let both = [deny, ACL].join(separator);
        assert_refused(context, &["--add-acl", &both], 2, message);
    }
}

fn joined_voters_and_features_are_refused(context: &Context) {
    let before = context.tree();
    for separator in [" ", "\r"] {
        let voters = format!("7@a:1:{CLUSTER_ID}{separator}8@b:1:{CLUSTER_ID}");
        context
            .run(&node_arguments(context, &["-I", &voters]))
            .assert_code(4);
    }
    for features in [
        "group.version=1 share.version=1",
        "group.version=1,share.version=1",
    ] {
        context
            .run(&node_arguments(context, &["-f", features]))
            .assert_code(2);
    }
    context.assert_unchanged(&before);
}

/// Returns the notes of a dry run that have this code.
fn notes(context: &Context, arguments: &[&str], code: &str) -> Vec<String> {
    let flags = [
        "--dry-run",
        "--codes",
        "--ignore",
        "key-repeated,list-as-one-value,pasted-text",
    ];
    let run = format(context, &[arguments, &flags].concat());
    assert!(!run.stderr.contains("hunter"), "{run}");
    let lines = run.stderr.lines().filter(|line| line.contains(code));
    lines.map(str::to_owned).collect()
}

fn a_repeated_key_gets_a_note(context: &Context) {
    let arguments = [
        "-SSCRAM-SHA-256=[name=a,password=hunter2,name=b,password=hunter3]",
        "-SSCRAM-SHA-256=[name=c,name=c,password=hunter2]",
        &format!("--add-acl={ACL},host=*"),
        &format!("--add-acl={ACL},operation=Read"),
    ];
    let notes = notes(context, &arguments, "[key-repeated]");
    assert_eq!(notes.len(), 2, "{notes:?}");
    assert!(notes[0].contains("of b repeats 'name'"), "{notes:?}");
    assert!(
        notes[1].contains("number 2 repeats 'operation'"),
        "{notes:?}"
    );
}

fn joined_names_get_a_note(context: &Context) {
    let entries = [
        ("User:a User:b", "Topic:t"),
        ("User:a;principal=User:b", "Topic:t"),
        ("User:a", "Topic:t u"),
        ("User:a", "Group:g\n"),
        ("User:CN=Ann Lee O=Shop", "Group:night shift"),
    ]
    .map(|(user, target)| {
        format!("--add-acl=principal={user},host=*,operation=All,permission=Deny,resource={target}")
    });
    let arguments = entries.each_ref().map(String::as_str);
    let notes = notes(context, &arguments, "[list-as-one-value]");
    assert_eq!(notes.len(), 4, "{notes:?}");
    for (number, note) in (1..).zip(notes) {
        assert!(note.contains(&format!("number {number} ")), "{note}");
    }
}

fn joined_log_directories_get_a_note(context: &Context) {
    for (flag, name, count) in [
        ("--log-dir", "a /b", 1),
        ("--log-dir", "a;/b", 1),
        ("--log-dir", "a:./b", 1),
        ("--log-dir", "a\nb", 1),
        ("--metadata-log-dir", "a,/b", 1),
        ("--log-dir", "my disk/pci-0:1", 0),
    ] {
        let notes = notes(context, &[flag, &context.path(name)], "[list-as-one-value]");
        assert_eq!(notes.len(), count, "{name}: {notes:?}");
    }
}
