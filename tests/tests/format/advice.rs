//! Tests the advice that a format prints on the used disks of a real node. `node-states/states.tsv`
//! records how the node behaved in each state.

use krabka_format_tests::cases;
use krabka_format_tests::command_line::{codes, run_line};
use krabka_format_tests::golden::{node_state, shell};
use krabka_format_tests::suite::{Context, Suite};

const RERUN: &str = "-g --kafka-version=4.4.0 -r4.3 --log-dir=@/d1,@/d2";
const STANDALONE: &str = "--node-id=1 -s --controller-listener=127.0.0.1:21093";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            advice_keeps_a_directory_with_partitions,
            advises_emptying_only_an_unused_directory,
            advice_warns_of_a_new_cluster_beside_partitions,
            advice_on_a_torn_tail_depends_on_the_shutdown,
        ]
    )
}

fn context_in_state(context: &Context, state: &str) -> Context {
    let context = Context::new(context.form());
    node_state(state, context.dir());
    context
}

fn advice_keeps_a_directory_with_partitions(context: &Context) {
    for (state, exit, expected) in [
        (
            "log-dirs-swapped",
            3,
            &["sole-voter-log-elsewhere", "unsafe-format"][..],
        ),
        ("metadata-log-removed", 0, &["metadata-log-missing"]),
        ("meta-other-node-d2", 3, &["holds-data", "node-id-mismatch"]),
        ("snapshot-removed", 0, &[]),
    ] {
        let context = context_in_state(context, state);
        let before = context.tree();
        let run = run_line(&context, &format!("{RERUN} {STANDALONE}"));
        assert_eq!(codes(run.assert_code(exit)), expected, "{state}");
        assert!(!run.stderr.contains("empty"), "{run}");
        context.assert_unchanged(&before);
    }
}

fn advises_emptying_only_an_unused_directory(context: &Context) {
    run_line(context, &format!("{RERUN} {STANDALONE}")).assert_code(0);
    let other = format!("{RERUN} --node-id=1 -s --controller-listener=h:1");
    run_line(context, &other)
        .assert_stderr_contains("empty the directory to reformat it. [voters-differ]");
    for file in ["d1/keystore.p12", "d2/.lock"] {
        context.write(file, "");
        let run = run_line(context, &other);
        assert_eq!(codes(&run), ["voters-differ"]);
        assert!(!run.stderr.contains("empty"), "{run}");
        shell(&format!("rm {file}"), context.dir());
    }
}

fn advice_warns_of_a_new_cluster_beside_partitions(context: &Context) {
    const NEW_CLUSTER: [&str; 1] = ["new-cluster-beside-partitions"];
    for (flags, expected) in [
        (STANDALONE, &NEW_CLUSTER[..]),
        (
            "--node-id=1 -I 1@c1:9093:4znU-ou9Taa06bmEJxsjnw",
            &NEW_CLUSTER,
        ),
        ("--node-id=1", &["metadata-log-missing"]),
        ("--node-id=1 -N", &[]),
    ] {
        let context = context_in_state(context, "metadata-disk-replaced");
        // `--replaced-nodes` is no cure for a sole voter, so its refusal must not offer that flag.
        let expected = match expected {
            _ if expected == NEW_CLUSTER => expected.to_vec(),
            _ => [&["new-directory"], expected].concat(),
        };
        run_line(&context, &format!("{RERUN} {flags}")).assert_code(3);
        let line = format!("{RERUN} {flags} --ignore {}", expected.join(","));
        assert_eq!(codes(run_line(&context, &line).assert_code(0)), expected);
        if flags == STANDALONE {
            // The danger lasts until the node starts.
            let rerun = run_line(&context, &line);
            assert_eq!(codes(&rerun), ["disk-guard-off", NEW_CLUSTER[0]]);
            let info = run_line(&context, "info @/d1 @/d2");
            info.assert_stderr_contains("2 partitions of orders, users");
            assert_eq!(codes(&info), NEW_CLUSTER);
        }
    }
}

fn advice_on_a_torn_tail_depends_on_the_shutdown(context: &Context) {
    for (state, expected) in [
        (
            "topic-torn-tail-clean",
            &["torn-after-clean-shutdown", "start-not-checked"][..],
        ),
        ("topic-torn-tail-unclean", &["start-not-checked"]),
    ] {
        let run = run_line(&context_in_state(context, state), "dump --verify @/d1 @/d2");
        assert_eq!(codes(run.assert_code(3)), expected, "{state}");
    }
}
