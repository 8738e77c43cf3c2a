//! Disturbs a strict format as root on a user's volume at each step. The rerun must have the verdict,
//! the files and the owners of an undisturbed run (INV-2, INV-16).

use std::process::Command;

use krabka_format_formatter::internal::layout::TRIAL_FILE;
use krabka_format_tests::command_line::{CLUSTER, invocation};
use krabka_format_tests::forms::{Form, Invocation, Unavailable, require_root};
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::volumes::AclEntry;

use super::strace;
use crate::OWN_FORMS;

/// Each state of the disk lasts until one of these calls.
const CALLS: [&str; 5] = ["mkdirat", "fchown", "fsetxattr", "fsync", "renameat2"];

/// A kill, and an error that is no refusal of an owner or an ACL.
const FAULTS: [&str; 2] = ["signal=KILL", "error=ENOSPC"];

const CREDENTIAL: &str = "-S SCRAM-SHA-256=[name=a,password=example]";

/// An NFS server that squashes root refuses each `chown`, and has no unnamed file for the first trial.
const SQUASH_ROOT: &str = "inject=fchown:error=EPERM:when=2+";

/// Returns the command that a case disturbs.
type Format = fn(&Context) -> Invocation;

pub(crate) fn add(mut suite: Suite, traced: &Result<(), Unavailable>) -> Suite {
    let needed = traced.clone().and(require_root("only root changes owners"));
    let formats: [(&str, &[Form], Format); 3] = [
        ("the_layout_of_kafka", &OWN_FORMS, |context| {
            with_flags(context, "--kafka-version 4.3.1")
        }),
        ("the_layout_of_krabka", &OWN_FORMS, |context| {
            with_flags(context, "--krabka-version 1.0")
        }),
        ("kafka_storage", &[Form::Native], kafka_storage),
    ];
    for (name, forms, format) in formats {
        // Like Kafka's tool, the drop-in exits with 1 on any error.
        let error_code = if name == "kafka_storage" { 1 } else { 4 };
        suite = suite.case_requiring(
            &needed,
            forms,
            "WASI has no owners, and kafka-storage no sandbox",
            &format!("slow_root_leaves_no_entry_of_its_own_with_{name}"),
            move |context| disturb_each_call(context, &format(context), error_code),
        );
    }
    suite
        .case_requiring(
            &needed,
            &OWN_FORMS,
            "WASI has no owners",
            "a_chown_that_fails_after_its_trial_is_a_warning",
            a_chown_that_fails_after_its_trial_is_a_warning,
        )
        .case_requiring(
            &needed,
            &OWN_FORMS,
            "WASI has no owners",
            "no_interruption_lifts_the_refusal_of_a_squashed_root",
            no_interruption_lifts_the_refusal_of_a_squashed_root,
        )
}

fn with_flags(context: &Context, layout: &str) -> Invocation {
    let line = format!(
        "{layout} --node-id 1 -t {CLUSTER} -s --controller-listener c1:9093 --strict -g \
         {CREDENTIAL} --log-dir @/volume/a/metadata,@/volume/a/data"
    );
    invocation(context, &line)
}

fn kafka_storage(context: &Context) -> Invocation {
    let properties = "process.roles=controller\nnode.id=1\nlisteners=CONTROLLER://c1:9093\n\
                      controller.listener.names=CONTROLLER\n\
                      controller.quorum.bootstrap.servers=c1:9093\n\
                      log.dirs=volume/a/metadata,volume/a/data\n";
    context.write("server.properties", properties);
    let line = format!(
        "kafka-storage format --kafka-version 4.3.1 -c server.properties -t {CLUSTER} -s --strict \
         -g {CREDENTIAL}"
    );
    invocation(context, &line)
}

/// Lists the entries of the volume, each with its owner and mode.
fn list_volume(context: &Context) -> Vec<String> {
    let found = Command::new("find")
        .args(["volume", "-printf", "%U:%G %m %p\n"])
        .current_dir(context.dir())
        .output()
        .unwrap();
    let text = String::from_utf8(found.stdout).unwrap();
    let mut lines: Vec<String> = text.lines().map(String::from).collect();
    lines.sort();
    lines
}

fn disturb_each_call(context: &Context, format: &Invocation, error_code: i32) {
    // With the ACL, the credentials get permissions of their own.
    let acl = AclEntry::WritingUser(3000).command("volume");
    let create = format!("install -d -o 1000 -g 2000 -m 1770 volume; {acl}; cp -a volume empty");
    shell(&create, context.dir());
    let reset = || shell("rm -r volume; cp -a empty volume", context.dir());
    format.run().assert_code(0);
    let complete = list_volume(context);
    let has_volume_owner = |entry: &String| entry.starts_with("1000:2000 ");
    assert!(complete.iter().all(has_volume_owner), "{complete:#?}");

    for call in CALLS {
        reset();
        let calls = strace::calls_with_paths(context, format, call);
        assert!(!calls.is_empty(), "no call of {call}");
        for (number, line) in (1..).zip(&calls) {
            for fault in FAULTS {
                reset();
                let label = format!("{fault} at {call} {number}");
                let disturbed = strace::inject(format, call, fault, number);
                // The first two are trials, one for each log directory, whose error ends no run.
                // Nor does a lack of space for the throwaway file, since the real files decide that.
                let is_trial = call == "fchown" && number <= 2
                    || fault == "error=ENOSPC" && line.contains(TRIAL_FILE);
                let code = if fault == "signal=KILL" {
                    128 + 9
                } else {
                    error_code
                };
                assert!(disturbed.code == code || is_trial, "{label}\n{disturbed}");
                let rerun = format.run();
                assert_eq!(rerun.code, 0, "{label}\n{rerun}");
                assert_eq!(list_volume(context), complete, "{label}");
            }
        }
    }
}

fn under_strace(format: Invocation, expressions: &[&str]) -> Invocation {
    let mut strace = vec!["strace", "-f", "-qq", "-o", "/dev/null"];
    for expression in expressions {
        strace.extend(["-e", expression]);
    }
    format.under(strace)
}

fn create_volume_of_user(context: &Context) {
    let script = "rm -rf volume; install -d -o 1000 -g 2000 -m 755 volume";
    shell(script, context.dir());
}

fn a_chown_that_fails_after_its_trial_is_a_warning(context: &Context) {
    let voter = "--kafka-version 4.3.1 --node-id 1 -s --controller-listener c1:9093";
    for directory in ["volume", "volume/a/data"] {
        for (flags, exit) in [("", 0), ("--strict", 3)] {
            create_volume_of_user(context);
            let empty = list_volume(context);
            let line = format!("{voter} --json --log-dir @/{directory} {flags}");
            let run = under_strace(invocation(context, &line), &[SQUASH_ROOT]).run();
            run.assert_code(exit);
            assert_eq!(run.stderr.matches("[owner-mismatch]").count(), 1, "{run}");
            assert!(!run.stderr.contains("[new-owner]"), "{run}");
            assert!(!run.stdout.contains(r#""user":1000"#), "{run}");
            assert_eq!(list_volume(context) == empty, exit != 0, "{run}");
        }
    }
}

/// A directory of root's that an interrupted run left would make the volume look like root's.
fn no_interruption_lifts_the_refusal_of_a_squashed_root(context: &Context) {
    let line = "--kafka-version 4.3.1 --node-id 1 --strict --log-dir @/volume/a/data";
    let format = invocation(context, line);
    let mut kills = 0;
    for call in ["mkdirat", "fsync", "renameat2", "unlinkat"] {
        for number in 1.. {
            create_volume_of_user(context);
            let empty = list_volume(context);
            let kill = format!("inject={call}:signal=KILL:when={number}");
            let first = under_strace(format.clone(), &[SQUASH_ROOT, &kill]).run();
            let retry = under_strace(format.clone(), &[SQUASH_ROOT]).run();
            retry.assert_code(3);
            assert_eq!(list_volume(context), empty, "{kill}");
            if first.code == 3 {
                break;
            }
            first.assert_code(128 + 9);
            kills += 1;
        }
    }
    assert!(kills >= 2, "only {kills} kills");
}
