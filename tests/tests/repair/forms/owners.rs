//! Tests what a repair as root says and does about owners (INV-16).

use krabka_format_tests::command_line::{invocation, run_line};
use krabka_format_tests::doctor::json;
use krabka_format_tests::forms::{Form, require_root};
use krabka_format_tests::golden::{node_state, shell};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};

pub(crate) fn cases(suite: Suite) -> Suite {
    let root = require_root("only root can change owners");
    let reason = "only this form repairs";
    let cases: [(&str, Case); 3] = [
        ("the_undo_script_runs_as_its_owner", undo_script),
        ("every_copy_belongs_to_the_node", copies),
        ("a_refused_chown_is_a_warning", refused_chown),
    ];
    cases.into_iter().fold(suite, |suite, (name, case)| {
        suite.case_requiring(&root, &[Form::Native], reason, name, case)
    })
}

type Case = fn(&Context);

/// Damages a node of user 1000 so that its repair has many steps, and returns the arguments.
fn damage(context: &Context) -> String {
    node_state("clean", context.dir());
    let script = "chmod 755 .; (cd d2; mkdir $(seq 50)); chown -R 1000:2000 d1 d2";
    shell(script, context.dir());
    let answer = json(context, &["d1", "d2"]);
    let command = answer["command"].as_str().unwrap();
    command.trim_start_matches("krabka-format ").to_owned()
}

fn undo_script(context: &Context) {
    let run = run_line(context, &damage(context));
    run.assert_code(0)
        .assert_stderr_contains("to user 1000 and group 2000");
    let mut lines = run.stdout.lines();
    let undo = lines.find(|line| line.contains("undo.sh")).unwrap();
    assert!(undo.contains("--reuid=1000 --regid=2000"), "{run}");
    assert!(!context.dir().join("d2/50").exists());
    shell(undo, context.dir());
    assert!(context.dir().join("d2/50").exists());
}

/// A repair copies a file before it changes the file. The node's user runs the undo script, and so
/// must own that copy.
fn copies(context: &Context) {
    node_state("topic-torn-tail-clean", context.dir());
    shell("chmod 755 .; chown -R 1000:2000 d1 d2", context.dir());
    let answer = json(context, &["d1", "d2"]);
    let command = answer["command"].as_str().unwrap();
    run_line(context, command.trim_start_matches("krabka-format ")).assert_code(0);
    let script = "find d1 d2 -path '*/copied/*' -type f | grep -q .
        ! find d1 d2 ! -user 1000 -o ! -group 2000 | grep .";
    shell(script, context.dir());
}

fn refused_chown(context: &Context) {
    let run = invocation(context, &format!("{} --json", damage(context)))
        .under(["setpriv", "--bounding-set=-chown", "--inh-caps=-chown"])
        .run();
    run.assert_code(0)
        .assert_stderr_contains("[owner-mismatch]");
    assert_valid("repair", &serde_json::from_str(&run.stdout).unwrap());
    assert!(!context.dir().join("d2/50").exists());
}
