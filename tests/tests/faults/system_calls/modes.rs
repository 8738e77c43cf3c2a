//! File systems that refuse a mode or an ACL, which only the staged entries show (INV-4, INV-16).

use std::fs;

use krabka_format_tests::command_line::{CLUSTER, codes, invocation};
use krabka_format_tests::forms::{Form, Run, Unavailable, require_root};
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::tree::Tree;
use krabka_format_tests::{cases_requiring, volumes};
use serde_json::Value;

use crate::OWN_FORMS;

/// SMB gives this answer to every user but the one of its mount option `uid=`.
const FIXED_MODES: &str = "inject=fchmod:error=EPERM";

const VOTER: &str = "--node-id 1 -s --controller-listener c1:9093";

pub(crate) fn add(suite: Suite, traced: &Result<(), Unavailable>) -> Suite {
    let reason = "WASI has no modes";
    let suite = cases_requiring!(
        suite,
        traced,
        &OWN_FORMS,
        reason,
        [
            fixed_modes_are_a_warning_only_for_kafka,
            a_refused_run_takes_back_what_it_has_created,
            a_refused_run_leaves_an_unfinished_node_unfinished
        ]
    );
    let suite = suite.case_requiring(
        traced,
        &[Form::Native],
        "the sandbox also makes the calls of its host",
        "a_refused_run_takes_back_only_its_own_entries_one_by_one",
        a_refused_run_takes_back_only_its_own_entries_one_by_one,
    );
    cases_requiring!(
        suite,
        &traced.clone().and(require_root("only root changes owners")),
        &OWN_FORMS,
        reason,
        [an_acl_that_cannot_be_written_is_a_warning]
    )
}

fn run_with_fixed_modes(context: &Context, line: &str) -> Run {
    let strace = ["strace", "-f", "-qq", "-o", "/dev/null", "-e", FIXED_MODES];
    invocation(context, line).under(strace).run()
}

fn fixed_modes_are_a_warning_only_for_kafka(context: &Context) {
    let line = format!("--kafka-version 4.3.1 {VOTER} --log-dir @/kafka");
    let run = run_with_fixed_modes(context, &line);
    run.assert_code(0).assert_stderr_contains("uid=");
    assert_eq!(codes(&run), ["modes-unchangeable"], "{run}");
    let restart = run_with_fixed_modes(context, &format!("{line} --strict -g"));
    restart.assert_code(0).assert_stderr("");

    let accepted = "--kafka-version 4.3.1 --ignore modes-unchangeable --log-dir @/accepted";
    for flags in [accepted, "--krabka-version 1.0 --log-dir @/krabka"] {
        run_with_fixed_modes(context, &format!("{flags} {VOTER} --strict")).assert_code(0);
    }
}

fn a_refused_run_takes_back_what_it_has_created(context: &Context) {
    context.create("empty");
    let before = Tree::capture(context.dir()).contents();
    for directories in ["@/empty", "@/a/b/metadata,@/a/data,@/empty"] {
        let line = format!("--kafka-version 4.3.1 {VOTER} --strict --json --log-dir {directories}");
        let run = run_with_fixed_modes(context, &line);
        run.assert_code(3);
        assert_eq!(Tree::capture(context.dir()).contents(), before, "{run}");
        let report: Value = serde_json::from_str(&run.stdout).unwrap();
        assert_eq!(report["changed"], false, "{run}");
        for directory in report["directories"].as_array().unwrap() {
            assert_eq!(directory["after"], directory["before"], "{run}");
        }
    }
}

fn a_refused_run_takes_back_only_its_own_entries_one_by_one(context: &Context) {
    let line = format!("--kafka-version 4.3.1 {VOTER} --strict --log-dir @/a/data");
    let log = context.path("trace");
    let run_with = |expression: &str| {
        shell("rm -rf a", context.dir());
        let strace = ["strace", "-o", &log, "-e", FIXED_MODES, "-e", expression];
        invocation(context, &line).under(strace).run()
    };
    run_with("trace=fchmod,statx,unlinkat,fsync").assert_code(3);
    let trace = fs::read_to_string(&log).unwrap();
    let calls = trace
        .lines()
        .filter_map(|line| Some(line.split_once('(')?.0));
    let calls: Vec<&str> = calls.collect();

    // The throwaway file goes first. Each directory's removal is durable before the next one, so a power
    // cut leaves no new kind of state.
    let removals: Vec<&[&str]> = calls.split(|call| *call == "unlinkat").skip(1).collect();
    assert_eq!(removals.len(), 3, "{trace}");
    assert!(
        removals[1..].iter().all(|after| after.contains(&"fsync")),
        "{trace}"
    );

    // The last entry is the ancestor, below which another node may be formatted meanwhile.
    let last = removals.len();
    run_with(&format!("inject=unlinkat:error=ENOTEMPTY:when={last}")).assert_code(3);
}

/// Without a staged file, the next run would take the formatted directory for a formatted node.
fn a_refused_run_leaves_an_unfinished_node_unfinished(context: &Context) {
    let line = format!("--kafka-version 4.3.1 {VOTER} -t {CLUSTER} --log-dir @/metadata,@/data");
    let interrupted = invocation(context, &line).failing_after("meta.properties");
    interrupted.run().assert_code(4);
    run_with_fixed_modes(context, &format!("{line} --strict")).assert_code(3);
    invocation(context, &line).run().assert_code(0);
    assert_eq!(context.meta_properties("metadata")["cluster.id"], CLUSTER);
}

/// Root cannot give the credentials away, so only an ACL lets the volume's owner read them.
fn an_acl_that_cannot_be_written_is_a_warning(context: &Context) {
    let line = "--kafka-version 4.3.1 --node-id 1 --strict --log-dir @/volume \
                -S SCRAM-SHA-256=[name=a,password=example]";
    for (expression, exit) in [("inject=fsetxattr:error=EOPNOTSUPP", 3), ("trace=none", 0)] {
        shell("rm -rf volume; install -d -o 1000 volume", context.dir());
        let without_chown = ["setpriv", "--bounding-set=-chown", "--inh-caps=-chown"];
        let strace = ["strace", "-f", "-qq", "-o", "/dev/null", "-e", expression];
        let wrapper = [&without_chown[..], &strace].concat();
        let run = invocation(context, line).under(wrapper).run();
        run.assert_code(exit);
        assert_eq!(codes(&run).contains(&"owner-mismatch"), exit != 0, "{run}");
        shell("chmod 755 .", context.dir());
        let reads = "cat volume/bootstrap.checkpoint";
        let is_usable = volumes::User::alone(1000).succeeds(reads, context.dir());
        assert_eq!(is_usable, exit == 0, "{run}");
    }
}
