//! Interrupts a format as root at each step. After a rerun, everything must belong to the owner of
//! the volume (INV-16).

use std::process::Command;

use krabka_format_tests::command_line::{CLUSTER, invocation};
use krabka_format_tests::forms::{Unavailable, require_root};
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::volumes::AclEntry;

use super::strace;
use crate::OWN_FORMS;

/// Each state of the disk lasts until one of these calls.
const CALLS: [&str; 5] = ["mkdirat", "fchown", "fsetxattr", "fsync", "renameat2"];

pub(crate) fn add(mut suite: Suite, traced: &Result<(), Unavailable>) -> Suite {
    let needed = traced.clone().and(require_root("only root changes owners"));
    for (layout, flag) in [
        ("kafka", "--kafka-version 4.3.1"),
        ("krabka", "--krabka-version 1.0"),
    ] {
        let name = format!("slow_root_leaves_no_entry_of_its_own_in_the_layout_of_{layout}");
        suite = suite.case_requiring(
            &needed,
            &OWN_FORMS,
            "WASI has no owners",
            &name,
            move |context| {
                interrupt_each_call(context, flag);
            },
        );
    }
    suite.case_requiring(
        &needed,
        &OWN_FORMS,
        "WASI has no owners",
        "a_chown_that_fails_after_its_trial_is_a_warning",
        a_chown_that_fails_after_its_trial_is_a_warning,
    )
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

fn interrupt_each_call(context: &Context, layout: &str) {
    let line = format!(
        "{layout} --node-id 1 -t {CLUSTER} -s --controller-listener c1:9093 --strict -g \
         -S SCRAM-SHA-256=[name=a,password=example] --log-dir @/volume/a/metadata,@/volume/a/data"
    );
    let format = invocation(context, &line);
    let reset = || {
        // With the ACL, the credentials get permissions of their own.
        let acl = AclEntry::WritingUser(3000).command("volume");
        let script = format!("rm -rf volume; install -d -o 1000 -g 2000 -m 1770 volume; {acl}");
        shell(&script, context.dir());
    };
    reset();
    format.clone().run().assert_code(0);
    let complete = list_volume(context);
    let has_volume_owner = |entry: &String| entry.starts_with("1000:2000 ");
    assert!(complete.iter().all(has_volume_owner), "{complete:#?}");

    for call in CALLS {
        reset();
        let calls = strace::calls(context, &format, call).len();
        assert!(calls >= 1, "no call of {call}");
        for number in 1..=calls {
            reset();
            strace::inject(&format, call, "signal=KILL", number).assert_code(128 + 9);
            format.clone().run().assert_code(0);
            assert_eq!(list_volume(context), complete, "killed at {call} {number}");
        }
    }
}

/// An NFS server that squashes root refuses each `chown`, and has no unnamed file for the trial.
fn a_chown_that_fails_after_its_trial_is_a_warning(context: &Context) {
    let fail_after_trial = "inject=fchown:error=EPERM:when=2+";
    let strace = [
        "strace",
        "-f",
        "-qq",
        "-o",
        "/dev/null",
        "-e",
        fail_after_trial,
    ];
    for (flags, exit) in [("", 0), ("--strict", 3)] {
        let script = "rm -rf volume; install -d -o 1000 -g 2000 -m 755 volume";
        shell(script, context.dir());
        let line = format!("--kafka-version 4.3.1 --node-id 1 --log-dir @/volume/data {flags}");
        let run = invocation(context, &line).under(strace).run();
        run.assert_code(exit)
            .assert_stderr_contains("[owner-mismatch]");
        assert!(!run.stderr.contains("[new-owner]"), "{run}");
        let is_formatted = context.dir().join("volume/data/meta.properties").exists();
        assert_eq!(is_formatted, exit == 0, "{run}");
    }
}
