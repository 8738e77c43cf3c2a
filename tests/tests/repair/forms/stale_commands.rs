//! Tests a command from `doctor` that is pasted later, on another node, or twice. `repair` must
//! diagnose the same finding again, or change nothing.

use std::fs;
use std::os::unix::fs::MetadataExt as _;

use krabka_format_tests::command_line::paste;
use krabka_format_tests::doctor::{ASIDE, OURS, doctor, findings, json, while_running};
use krabka_format_tests::golden::{node_state, shell, unpack};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

const NODE: [&str; 2] = ["d1", "d2"];
const NO_PERMISSIONS: &str = "WASI shows neither permissions nor locks";

/// What a start of the node does to its metadata log.
const HAS_RUN: &str = "for log in d1/__cluster_metadata-0/*.log; do :; done; echo more >> $log";

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case("pasted_on_another_node", on_another_node)
        .case("pasted_again", again)
        .case("pasted_after_the_other_copy_has_gone", without_the_other)
        .case_in(
            &OURS,
            NO_PERMISSIONS,
            "pasted_on_a_running_node",
            on_a_running_node,
        )
        .case("pasted_at_the_root_of_a_volume", at_the_root_of_a_volume)
        .case("pasted_with_a_strict_umask", with_a_strict_umask)
        .case_in(
            &OURS,
            NO_PERMISSIONS,
            "pasted_by_another_user",
            by_another_user,
        )
        .case("pasted_after_a_failed_copy", after_a_failed_copy)
        .case("pasted_without_the_disk", without_the_disk)
        .case("pasted_beside_copies", beside_copies)
}

fn assert_refused(context: &Context, script: &str) {
    let before = context.tree();
    assert!(!paste(context, script), "{script}");
    context.assert_unchanged(&before);
}

/// A run may have been killed after its last step, so the same command succeeds (INV-10).
fn assert_done_before(context: &Context, script: &str) {
    let before = context.tree();
    assert!(paste(context, script), "{script}");
    context.assert_unchanged(&before);
}

/// Unpacks a state, and returns the command of its first finding.
pub(crate) fn command_for(context: &Context, state: &str) -> String {
    node_state(state, context.dir());
    let answer = json(context, &NODE);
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

fn on_another_node(context: &Context) {
    for state in STATES {
        for other in ["s/^node.id=1/node.id=11/", "s/^cluster.id=./cluster.id=0/"] {
            let context = &Context::new(context.form());
            let command = command_for(context, state);
            shell(
                &format!("sed -i '{other}' d?/meta.properties"),
                context.dir(),
            );
            assert_refused(context, &command);
        }
        let command = command_for(&Context::new(context.form()), state);
        assert_refused(&Context::new(context.form()), &command);
    }
}

fn again(context: &Context) {
    for state in STATES {
        let context = &Context::new(context.form());
        let command = command_for(context, state);
        assert!(paste(context, &command), "{command}");
        assert_done_before(context, &command);
        // The node has created anew what the command had moved away.
        shell(
            "mkdir -p d1/lost+found; echo {} > d1/__cluster_metadata-0/quorum-state",
            context.dir(),
        );
        shell(HAS_RUN, context.dir());
        assert_done_before(context, &command);

        let mended_otherwise = &Context::new(context.form());
        let command = command_for(mended_otherwise, state);
        shell(HAS_RUN, mended_otherwise.dir());
        assert_refused(mended_otherwise, &command);
    }
}

fn without_the_other(context: &Context) {
    let command = command_for(context, "duplicate-partition");
    shell("rm -r d1/orders-0", context.dir());
    assert_refused(context, &command);
}

fn on_a_running_node(context: &Context) {
    let command = command_for(context, "lost-found");
    while_running(context, || {
        assert_refused(context, &command);
        let answer = json(context, &NODE);
        assert!(findings(&answer).len() > 1, "{answer:#}");
        assert!(
            findings(&answer)
                .iter()
                .all(|finding| finding["command"].is_null())
        );
        let printed = doctor(context, &NODE).stdout;
        assert!(
            printed
                .lines()
                .nth(2)
                .unwrap()
                .ends_with("the node is running"),
            "{printed}"
        );
    });
    assert!(paste(context, &command));
}

/// Above a volume is the container's own layer, which is read-only, or gone after a restart.
fn at_the_root_of_a_volume(context: &Context) {
    let above = |context: &Context| fs::read_dir(context.dir()).unwrap().count();
    let command = command_for(context, "duplicate-partition");
    let before = above(context);
    assert!(paste(context, &command));
    assert_eq!(above(context), before);
    assert!(
        NODE.iter()
            .any(|disk| context.dir().join(disk).join(ASIDE).is_dir())
    );
    for question in ["doctor", "info", "dump --verify"] {
        assert!(
            paste(context, &format!("krabka-format {question} d1 d2")),
            "{question}"
        );
    }
}

fn with_a_strict_umask(context: &Context) {
    for (state, file) in [
        (
            "partition-metadata-missing",
            "d2/users-0/partition.metadata",
        ),
        ("meta-missing-d2", "d2/meta.properties"),
        ("data-disk-replaced", "d2/meta.properties"),
    ] {
        let context = &Context::new(context.form());
        let command = command_for(context, state);
        // Any other user than root can create only files of its own.
        shell(
            "[ $(id -u) != 0 ] || chown -R 1234:5678 d1 d2",
            context.dir(),
        );
        assert!(
            paste(context, &format!("umask 077; MOUNTED=yes; {command}")),
            "{command}"
        );
        let [new, old] =
            [file, "d1/meta.properties"].map(|name| fs::metadata(context.path(name)).unwrap());
        assert_eq!((new.uid(), new.gid()), (old.uid(), old.gid()), "{state}");
        assert_eq!(new.mode() & 0o777, 0o644, "{state}");
    }
}

fn by_another_user(context: &Context) {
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

fn after_a_failed_copy(context: &Context) {
    node_state("topic-torn-tail-clean", context.dir());
    shell("rm d2/.kafka_cleanshutdown", context.dir());
    let answer = json(context, &NODE);
    let command = findings(&answer)[0]["command"].as_str().unwrap();
    // A limit on the size of files stands in for a full disk.
    assert!(!paste(context, &format!("ulimit -f 0; {command}")));
    assert!(paste(context, command), "{command}");
    shell(
        &format!("diff -r d2/users-0 d2/{ASIDE}/*/copied/users-0"),
        context.dir(),
    );
    assert_done_before(context, command);
}

fn without_the_disk(context: &Context) {
    let command = command_for(context, "data-disk-replaced");
    assert_refused(context, &command);
    assert!(paste(context, &format!("MOUNTED=yes; {command}")));
    assert!(context.dir().join("d2/meta.properties").exists());
}

fn beside_copies(context: &Context) {
    unpack("used-disks/cl-kill.tar.gz", context.dir());
    shell(
        "rm -r n?/d2/*-* n?/d1/*/*index; cp -a n1/d1 copy1; cp -a n1/d1 later",
        context.dir(),
    );
    let moved = "--new-addresses=1@a:1,2@b:1,3@c:1";
    let invocation = context.invocation(&["quorum", "--json", moved, "copy1"]);
    let run = invocation.preopened(context.dir(), ".").run();
    let answer: Value = serde_json::from_str(&run.stdout).unwrap();
    let mut steps = answer["recovery"]["steps"].as_array().unwrap().iter();
    let command = steps.find_map(|step| step["command"].as_str()).unwrap();
    assert_refused(context, command);
    assert_refused(context, &format!("KEPT=n2/d1,n2/d2; {command}"));
    shell(&HAS_RUN.replace("d1", "later"), context.dir());
    assert_refused(context, &format!("KEPT=later; {command}"));
    let on_the_node = &format!("KEPT=n1/d1,n1/d2; {command}");
    assert!(paste(context, on_the_node), "{command}");
    assert_done_before(context, on_the_node);
    let has_log = |node: &str| {
        context
            .dir()
            .join(node)
            .join("__cluster_metadata-0")
            .exists()
    };
    assert!(has_log("copy1") && !has_log("n1/d1"));
}
