//! The checks before the first step of a repair, copies of directories, and the undo script.

use krabka_format_tests::cases_in;
use krabka_format_tests::command_line::{run_line, run_script};
use krabka_format_tests::doctor::{ASIDE, json};
use krabka_format_tests::environment::require_mounts;
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{node_state, shell};
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

use crate::NATIVE_ONLY;
use crate::command_line::live_contents;

pub(crate) fn cases(suite: Suite) -> Suite {
    let native = &[Form::Native];
    let root = &require_mounts();
    let suite = cases_in!(
        suite,
        native,
        NATIVE_ONLY,
        [repair_summarizes_many_steps, repair_can_be_undone_halfway]
    );
    suite
        .case_requiring(
            root,
            native,
            NATIVE_ONLY,
            "repair_checks_every_step_first",
            repair_checks_every_step_first,
        )
        .case_requiring(
            root,
            native,
            NATIVE_ONLY,
            "no_repair_is_offered_for_a_mount_point",
            no_repair_is_offered_for_a_mount_point,
        )
        .case_requiring(
            root,
            native,
            NATIVE_ONLY,
            "repair_copies_from_read_only_sources",
            repair_copies_from_read_only_sources,
        )
}

const READ_ONLY: &str = "mount --bind -o ro d2/a d2/a";
const REPAIR: &str = "repair --finding 0000000a d1 d2";

fn step_in_d2(entry: &str, edit: &Value) -> Value {
    json!({"spot": {"disk": 1, "entry": entry}, "edit": edit})
}

fn return_step(from: &str, to: &str, by: &str, size: u64) -> Value {
    step_in_d2(
        to,
        &json!({"return": {"from": {"disk": 1, "entry": from}, "size": size, "by": by}}),
    )
}

/// Leaves a repair with one finished step, so that the steps under test depend on no rule of `doctor`.
fn write_journal(context: &Context, remaining: &[Value]) {
    node_state("clean", context.dir());
    let repair = format!("d2/{ASIDE}/0000000a");
    let script = format!("mkdir -p {repair}/moved/first d2/second d2/a/b; echo text > d2/a/b/f");
    shell(&script, context.dir());
    let moves = ["first", "second"].map(|name| step_in_d2(name, &json!("moveAside")));
    let steps = [&moves, remaining].concat();
    let record =
        json!({"version": 1, "work": {"copies": [], "parts": [steps], "needsMount": false}});
    context.write(&format!("{repair}/begun.json"), record.to_string());
}

/// Runs a script in a private mount namespace. In it, `run` calls the program as the node's user.
fn run_with_mounts(context: &Context, script: &str) {
    let prelude = "exec 3< \"$(command -v krabka-format)\"; chown -R 65534 .
        run() { setpriv --reuid 65534 --regid 65534 --clear-groups /proc/self/fd/3 \"$@\"; }";
    context.write("script", format!("{prelude}\n{script}"));
    let has_passed = run_script(context, "unshare -m sh -ex script > trace 2>&1");
    assert!(
        has_passed,
        "{}",
        std::fs::read_to_string(context.path("trace")).unwrap()
    );
}

/// The conditions are those of `rename(2)` and `open(2)`.
fn repair_checks_every_step_first(context: &Context) {
    let rename = &return_step("a/b", "t-0", "rename", 0);
    let copy = &return_step("a/b", "t-0", "copy", 0);
    let copy_file = &return_step("a/b/f", "users-0/f", "copy", 5);
    let small_disk =
        |limit: &str| format!("mv d2 x; mkdir d2; mount -t tmpfs -o {limit} x d2; cp -a x/. d2");
    // The flag goes with the mount, so the directory of the case can be removed.
    let immutable = |path: &str| format!("{}; chattr +i {path}", small_disk("size=9m"));
    for (step, setup, message) in [
        (rename, READ_ONLY, "d2/a is on a read-only"),
        (
            rename,
            "mount --bind d2/a d2/a",
            "d2/a would need a move across mounts",
        ),
        (
            rename,
            "mount --bind d2/a/b d2/a/b",
            "d2/a/b is a mount point",
        ),
        (rename, "chmod 555 d2/a", "d2/a is not writable"),
        (rename, "chmod 555 d2/a/b", "d2/a/b is not writable"),
        (
            rename,
            "chown -R 0 d2/a; chmod -R 1777 d2/a",
            "d2/a/b belongs to another user",
        ),
        (rename, &immutable("d2/a"), "d2/a is immutable"),
        (rename, &immutable("d2/a/b"), "d2/a/b is immutable"),
        (rename, "chmod 333 d2/a", "d2/a is not readable"),
        (rename, "chmod 555 d1", "d1 is not writable"),
        (
            rename,
            "install -m 444 /dev/null d1/.lock",
            "d1/.lock is not writable",
        ),
        (
            rename,
            "install -m 444 /dev/null d2/.lock",
            "d2/.lock is not writable",
        ),
        (
            copy_file,
            "chmod 555 d2/users-0",
            "d2/users-0 is not writable",
        ),
        (copy, "chmod 0 d2/a/b/f", "d2/a/b/f is not readable"),
        (copy, "mkdir d2/t-0", "d2/t-0 already exists"),
        (copy, "rm -r d2/a", "d2/a/b is missing"),
        (copy, &small_disk("size=1m"), "d2 needs 2 MiB"),
        (
            copy_file,
            "mount --bind d2/users-0 d2/users-0",
            "d2/users-0 would need a move across mounts",
        ),
    ] {
        let context = &Context::new(context.form());
        write_journal(context, std::slice::from_ref(step));
        let script = format!(
            "{setup}; ls -lAR --full-time d1 d2 > before
             for flag in --dry-run ''; do
                 if run {REPAIR} $flag 2> error; then exit 1; fi
                 cat error; grep -qF '{message}' error
             done
             ls -lAR --full-time d1 d2 | cmp - before"
        );
        run_with_mounts(context, &script);
    }
}

fn no_repair_is_offered_for_a_mount_point(context: &Context) {
    node_state("clean", context.dir());
    let script = "mkdir d2/x; mount -t tmpfs x d2/x; run doctor d1 d2 > output || true
        grep 'Unmount it' output; ! grep 'krabka-format repair' output";
    run_with_mounts(context, script);
}

fn repair_copies_from_read_only_sources(context: &Context) {
    let steps = [
        return_step("a/b", "t-0", "copy", 0),
        return_step("a/b/f", "t-0/g", "copy", 5),
        return_step("a/f.gz", "users-0/f", "unpack", 5),
    ];
    write_journal(context, &steps);
    let script = format!(
        "gzip < d2/a/b/f > d2/a/f.gz; chmod -R a-w d2/a; {READ_ONLY}
         run {REPAIR}
         mv d2/{ASIDE}/0000000a/done.json d2/{ASIDE}/0000000a/begun.json
         run {REPAIR}
         for copy in t-0/f t-0/g users-0/f; do cmp d2/a/b/f d2/$copy; done
         test -z \"$(find d2/t-0 ! -perm -u+w)\""
    );
    run_with_mounts(context, &script);
}

fn repair_summarizes_many_steps(context: &Context) {
    node_state("clean", context.dir());
    let names = "\"it's\" ./-rf '$(touch x) y' 'line\nend\n' '\u{1b}[2J' $(seq 200)";
    shell(
        &format!("cd d2; mkdir {names}; : > meta.properties"),
        context.dir(),
    );
    let before = live_contents(context);
    let answer = json(context, &["d1", "d2"]);
    let command = answer["command"]
        .as_str()
        .unwrap()
        .trim_start_matches("krabka-format ");
    let script = format!("d2/{ASIDE}/{}/undo.sh", command.split(' ').nth(2).unwrap());
    let dry_run = run_line(context, &format!("{command} --dry-run"));
    assert!(
        dry_run.assert_code(0).stdout.lines().count() < 20,
        "{dry_run}"
    );
    for _ in 0..2 {
        let run = run_line(context, command);
        run.assert_code(0).assert_stdout_contains(&script);
        assert!(run.stdout.lines().count() < 20, "{run}");
    }
    let report: Value =
        serde_json::from_str(&run_line(context, &format!("{command} --json")).stdout).unwrap();
    assert_eq!(report["undoFile"], script);
    assert_eq!(report["undo"].as_array().unwrap().len(), 207);
    let with_script = json(context, &["d1", "d2"]);
    shell(&format!("mv {script} saved"), context.dir());
    assert_eq!(json(context, &["d1", "d2"]), with_script);
    shell(&format!("mv saved {script}"), context.dir());

    assert!(!run_script(context, &format!("cd d1; sh ../{script}")));
    for _ in 0..2 {
        shell(&format!("sh {script}"), context.dir());
        assert_eq!(live_contents(context), before);
    }
}

/// The original file must not be mistaken for its replacement, which was never written.
fn repair_can_be_undone_halfway(context: &Context) {
    write_journal(
        context,
        &[
            step_in_d2("a/b/f", &json!("moveAside")),
            step_in_d2("a/b/f", &json!({"write": "new"})),
        ],
    );
    shell("cp -a d2 halfway", context.dir());
    run_line(context, REPAIR).assert_code(0);
    let repair = format!("{ASIDE}/0000000a");
    let script = format!(
        "cp d2/{repair}/undo.sh halfway/{repair}; rm -r d2; mv halfway d2; sh d2/{repair}/undo.sh
         test -d d2/first; test -d d2/second; grep -q text d2/a/b/f; test ! -e d2/{repair}/begun.json"
    );
    shell(&script, context.dir());
}
