//! Tests a command from `doctor` that is pasted later, on another node, or twice. `repair` must
//! diagnose the same finding again, or change nothing.

use std::fs;
use std::os::unix::fs::MetadataExt as _;

use krabka_format_tests::command_line::run_script;
use krabka_format_tests::doctor::{ASIDE, HOST_FORMS, doctor, findings, json, while_running};
use krabka_format_tests::golden::{node_state, shell};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, cases_in};

const LOG_DIRS: [&str; 2] = ["d1", "d2"];
const NO_PERMISSIONS: &str = "WASI shows neither permissions nor locks";

/// Appends to the metadata log, as a start of the node does.
const SIMULATE_RUN: &str =
    "for log in d1/__cluster_metadata-0/*.log; do :; done; echo more >> $log";

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases!(
        suite,
        [
            is_refused_on_another_node,
            changes_nothing_when_repeated_or_outdated,
            is_refused_after_the_other_copy_is_removed,
            writes_nothing_above_the_log_directories,
            sets_owner_and_mode_despite_a_strict_umask,
            succeeds_after_a_failed_copy,
            requires_confirmation_that_a_new_disk_is_mounted
        ]
    );
    cases_in!(
        suite,
        &HOST_FORMS,
        NO_PERMISSIONS,
        [
            is_refused_on_a_running_node,
            doctor_advises_no_chown_when_run_by_another_user
        ]
    )
}

fn assert_refused(context: &Context, script: &str) {
    let before = context.tree();
    assert!(!run_script(context, script), "{script}");
    context.assert_unchanged(&before);
}

/// A repeated command must succeed, because the first run may have been killed after its last step
/// (INV-10 in `docs/internals/invariants.md`).
fn assert_no_op(context: &Context, script: &str) {
    let before = context.tree();
    assert!(run_script(context, script), "{script}");
    context.assert_unchanged(&before);
}

/// Unpacks a state, and returns the command of its first finding.
pub(crate) fn command_for(context: &Context, state: &str) -> String {
    node_state(state, context.dir());
    let answer = json(context, &LOG_DIRS);
    findings(&answer)[0]["command"]
        .as_str()
        .unwrap_or_else(|| panic!("{answer:#}"))
        .into()
}

/// One state for each kind of action that begins a command.
const STATES: [&str; 5] = [
    "lost-found",
    "duplicate-partition",
    "partition-metadata-missing",
    "meta-empty-d2",
    "quorum-state-empty",
];

fn is_refused_on_another_node(context: &Context) {
    for state in STATES {
        for other in ["s/^node.id=1/node.id=11/", "s/^cluster.id=./cluster.id=0/"] {
            let context = &Context::new(context.form());
            let command = command_for(context, state);
            let script = format!("sed -i '{other}' d?/meta.properties");
            shell(&script, context.dir());
            assert_refused(context, &command);
        }
        // A machine without the log directories: each new context is an empty directory.
        let command = command_for(&Context::new(context.form()), state);
        assert_refused(&Context::new(context.form()), &command);
    }
}

fn changes_nothing_when_repeated_or_outdated(context: &Context) {
    for state in STATES {
        let context = &Context::new(context.form());
        let command = command_for(context, state);
        assert!(run_script(context, &command), "{command}");
        assert_no_op(context, &command);
        // The node has recreated the entries that the command moved aside.
        let script = "mkdir -p d1/lost+found; echo {} > d1/__cluster_metadata-0/quorum-state";
        shell(script, context.dir());
        shell(SIMULATE_RUN, context.dir());
        assert_no_op(context, &command);

        let restarted = &Context::new(context.form());
        let command = command_for(restarted, state);
        shell(SIMULATE_RUN, restarted.dir());
        assert_refused(restarted, &command);
    }
}

fn is_refused_after_the_other_copy_is_removed(context: &Context) {
    let command = command_for(context, "duplicate-partition");
    shell("rm -r d1/orders-0", context.dir());
    assert_refused(context, &command);
}

fn is_refused_on_a_running_node(context: &Context) {
    let command = command_for(context, "lost-found");
    while_running(context, || {
        assert_refused(context, &command);
        let answer = json(context, &LOG_DIRS);
        assert!(findings(&answer).len() > 1, "{answer:#}");
        for finding in findings(&answer) {
            assert!(finding["command"].is_null());
        }
        let printed = doctor(context, &LOG_DIRS).stdout;
        let line = printed.lines().nth(2).unwrap();
        assert!(line.ends_with("the node is running"), "{printed}");
    });
    assert!(run_script(context, &command));
}

/// Above a volume is the container's own layer, which is read-only, or gone after a restart.
fn writes_nothing_above_the_log_directories(context: &Context) {
    let count_entries = |context: &Context| fs::read_dir(context.dir()).unwrap().count();
    let command = command_for(context, "duplicate-partition");
    let before = count_entries(context);
    assert!(run_script(context, &command));
    assert_eq!(count_entries(context), before);
    assert!(
        LOG_DIRS
            .iter()
            .any(|disk| context.dir().join(disk).join(ASIDE).is_dir())
    );
    for subcommand in ["doctor", "info", "dump --verify"] {
        assert!(
            run_script(context, &format!("krabka-format {subcommand} d1 d2")),
            "{subcommand}"
        );
    }
}

fn sets_owner_and_mode_despite_a_strict_umask(context: &Context) {
    for (state, file, directory_mode) in [
        (
            "partition-metadata-missing",
            "d2/users-0/partition.metadata",
            "755",
        ),
        ("meta-missing-d2", "d2/meta.properties", "755"),
        ("meta-missing-d2", "d2/meta.properties", "700"),
        ("data-disk-replaced", "d2/meta.properties", "755"),
    ] {
        let context = &Context::new(context.form());
        let command = command_for(context, state);
        shell(&format!("chmod {directory_mode} d2"), context.dir());
        // Any other user than root can create only files of its own.
        let script = "[ $(id -u) != 0 ] || chown -R 1234:5678 d1 d2";
        shell(script, context.dir());
        assert!(
            run_script(context, &format!("umask 077; MOUNTED=yes; {command}")),
            "{command}"
        );
        let [new, old] =
            [file, "d1/meta.properties"].map(|name| fs::metadata(context.path(name)).unwrap());
        assert_eq!((new.uid(), new.gid()), (old.uid(), old.gid()), "{state}");
        assert_eq!(new.mode() & 0o777, 0o644, "{state}");
    }
}

fn doctor_advises_no_chown_when_run_by_another_user(context: &Context) {
    node_state("clean", context.dir());
    shell("chmod a+rx . && chmod -R a+rX,a-w d1 d2", context.dir());
    let run = context
        .invocation(&["doctor", "--codes", "d1", "d2"])
        .as_nobody()
        .run();
    shell("chmod -R u+w d1 d2", context.dir());
    run.assert_stdout_contains("[no-access]")
        .assert_stdout_contains("run doctor as that user");
    assert!(!run.stdout.contains("chown"), "{run}");
}

fn succeeds_after_a_failed_copy(context: &Context) {
    node_state("topic-torn-tail-clean", context.dir());
    shell("rm d2/.kafka_cleanshutdown", context.dir());
    let answer = json(context, &LOG_DIRS);
    let command = findings(&answer)[0]["command"].as_str().unwrap();
    // A limit on the size of files stands in for a full disk.
    assert!(!run_script(context, &format!("ulimit -f 0; {command}")));
    assert!(run_script(context, command), "{command}");
    let script = format!("diff -r d2/users-0 d2/{ASIDE}/*/copied/users-0");
    shell(&script, context.dir());
    assert_no_op(context, command);
}

fn requires_confirmation_that_a_new_disk_is_mounted(context: &Context) {
    let command = command_for(context, "data-disk-replaced");
    assert_refused(context, &command);
    assert!(run_script(context, &format!("MOUNTED=yes; {command}")));
    assert!(context.dir().join("d2/meta.properties").exists());
}
