//! Failed reads of a log, after which `--verify` must not print a verdict.

use std::fs;

use krabka_format_tests::environment::require_capability;
use krabka_format_tests::forms::Unavailable;
use krabka_format_tests::golden;
use krabka_format_tests::suite::{Context, Suite};

use crate::OWN_FORMS;

const SEGMENT: &str = "00000000000000000000.log";

pub(crate) fn add(suite: Suite, traced: &Result<(), Unavailable>) -> Suite {
    // `-P` also filters out the call that `strace::STAY_DUMPABLE` replaces.
    // Reading the descriptors of a process that is not dumpable takes this capability.
    let capability = require_capability("SYS_PTRACE");
    suite.case_requiring(
        &traced.clone().and(capability),
        &OWN_FORMS,
        "a foreign runtime makes other calls too",
        "prints_one_line_for_a_log_that_fails_before_its_end",
        prints_one_line_for_a_log_that_fails_before_its_end,
    )
}

/// Fails each read of the log in turn. The last read finds the end of the log.
fn prints_one_line_for_a_log_that_fails_before_its_end(context: &Context) {
    let batch = golden::bytes("kafka-4.4.0/dump/starts-at-7/00000000000000000007.log");
    let batches = (0..5000_u64).flat_map(|offset| [&offset.to_be_bytes(), &batch[8..72]].concat());
    context.write(SEGMENT, batches.collect::<Vec<u8>>());
    let log = context.path("trace");
    let path = context.path(SEGMENT);
    let invocation = context.invocation(&["dump", "--verify", SEGMENT]);
    for number in 1.. {
        let inject = format!("inject=read,readv:error=EIO:when={number}");
        let options = ["strace", "-f", "-qq", "-o", &log, "-P", &path];
        let calls = ["-e", "trace=read,readv", "-e", &inject];
        let run = invocation
            .clone()
            .under([&options[..], &calls].concat())
            .run();
        let traced = fs::read_to_string(&log).expect("strace wrote its log");
        if !traced.contains("(INJECTED)") {
            run.assert_code(0)
                .assert_stdout_contains(": sound, 5000 records in 5000 batches, ");
            assert!(number > 5, "only {number} reads");
            break;
        }
        run.assert_code(4)
            .assert_stdout(&format!("{SEGMENT}: cannot be read\n"))
            .assert_stderr(&format!("cannot read {SEGMENT}: input/output error\n"));
    }
}
