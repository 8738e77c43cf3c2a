//! Interrupts a format as root at each step. After a rerun, everything must belong to the owner of
//! the volume (INV-16).

use std::process::Command;

use krabka_format_tests::command_line::{CLUSTER, invocation};
use krabka_format_tests::forms::{Unavailable, require_root};
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::{Context, Suite};

use super::strace;
use crate::OWN_FORMS;

/// Each state of the disk lasts until one of these calls.
const CALLS: [&str; 4] = ["mkdirat", "fchown", "fsync", "renameat2"];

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
    suite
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
        let script = "rm -rf volume; install -d -o 1000 -g 2000 -m 1770 volume";
        shell(script, context.dir());
    };
    reset();
    format.clone().run().assert_code(0);
    let complete = list_volume(context);
    let has_volume_owner = |entry: &String| entry.starts_with("1000:2000 ");
    assert!(complete.iter().all(has_volume_owner), "{complete:#?}");

    for call in CALLS {
        reset();
        let calls = strace::calls(context, &format, call).len();
        assert!(calls >= 2, "{calls} calls of {call}");
        for number in 1..=calls {
            reset();
            strace::inject(&format, call, "signal=KILL", number).assert_code(128 + 9);
            format.clone().run().assert_code(0);
            assert_eq!(list_volume(context), complete, "killed at {call} {number}");
        }
    }
}
