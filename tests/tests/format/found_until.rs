//! Tests `--found-until`, the deadline for bootstrapping a cluster.
//! `tests/kafka/tests/quorum/manifests.rs` starts real nodes on such directories.

use krabka_format_tests::command_line::{CLUSTER, codes, run_line};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, deadline};

/// The directory id of node 1 in `--initial-controllers`.
const VOTER_ID: &str = "4znU-ou9Taa06bmEJxsjnw";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            bootstraps_as_usual_before_the_deadline,
            formats_as_a_joining_node_after_the_deadline,
            refuses_an_empty_volume_unless_its_node_is_replaced,
            consent_expires_at_its_deadline,
            refuses_an_invalid_or_ineffective_deadline,
        ]
    )
}

fn past() -> String {
    format!("--found-until={}", deadline::past())
}

fn future() -> String {
    format!("--found-until={}", deadline::future())
}

fn voters_flag() -> String {
    format!("-I 1@a:1:{VOTER_ID},2@b:1:ApbGM78q7uK-2lSHPNyFDw")
}

/// Formats a directory at one fixed time, and returns the codes of the notes.
fn format(context: &Context, directory: &str, flags: &str) -> Vec<String> {
    let line = format!("-g --codes --node-id=1 -r4.3 -t {CLUSTER} {flags}");
    let mut words: Vec<String> = line.split_whitespace().map(Into::into).collect();
    words.push(format!("--log-dir={}", context.path(directory)));
    // `SOURCE_DATE_EPOCH` is before both deadlines, which must be compared with the real clock.
    let run = context.invocation(&words).at(1).run();
    codes(run.assert_code(0))
        .into_iter()
        .map(Into::into)
        .collect()
}

fn assert_same_records(context: &Context, directory: &str, other: &str) {
    let tree = context.tree();
    for file in [
        "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
        "bootstrap.checkpoint",
        "bootstrap.records.bin",
    ] {
        let bytes = |directory| tree.bytes(&format!("{directory}/{file}"));
        assert_eq!(bytes(directory), bytes(other), "{directory}/{file}");
    }
}

fn bootstraps_as_usual_before_the_deadline(context: &Context) {
    let flags = voters_flag();
    format(context, "plain", &flags);
    assert_eq!(
        format(context, "limited", &format!("{flags} {}", future())),
        [""; 0]
    );
    assert_same_records(context, "limited", "plain");
    assert_eq!(
        context.meta_properties(&context.path("limited"))["directory.id"],
        VOTER_ID
    );

    let before = context.tree();
    assert_eq!(
        format(context, "limited", &format!("{flags} {}", past())),
        [""; 0]
    );
    context.assert_unchanged(&before);
}

fn formats_as_a_joining_node_after_the_deadline(context: &Context) {
    for (number, layout) in ["", "--kafka-version=4.4.0"].iter().enumerate() {
        let joiner = format!("joiner{number}");
        format(context, &joiner, &format!("{layout} -N"));
        for (mode, flags) in [
            ("listed", voters_flag()),
            ("alone", "-s --controller-listener=a:1".into()),
        ] {
            let directory = format!("{mode}{number}");
            let flags = format!("{layout} {flags} {}", past());
            let replaced = format!("{flags} --replaced-nodes=1");
            assert_eq!(format(context, &directory, &replaced), ["founding-over"]);
            assert_same_records(context, &directory, &joiner);
            let written = context.meta_properties(&context.path(&directory));
            assert_ne!(written["directory.id"], VOTER_ID);
            assert_eq!(format(context, &directory, &flags), [""; 0]);
        }
    }
}

fn refuses_an_empty_volume_unless_its_node_is_replaced(context: &Context) {
    let late = format!("{} {}", voters_flag(), past());
    format(
        context,
        "early",
        &format!("{} {} --replaced-nodes=", voters_flag(), future()),
    );
    let before = context.tree();
    for flags in [
        format!("{late} --log-dir=@/d"),
        format!("{late} --log-dir=@/d --replaced-nodes="),
        format!("{late} --log-dir=@/d --replaced-nodes=$(REPLACED) --kafka-version=4.4.0"),
        format!("{late} --log-dir=@/d --replaced-nodes=2,11 --dry-run"),
        format!("-N {} --log-dir=@/d --replaced-nodes=2", past()),
        format!("{late} --log-dir=@/early,@/d --replaced-nodes="),
    ] {
        let line = format!("-g --node-id=1 -r4.3 -t {CLUSTER} {flags}");
        let run = run_line(context, &line);
        run.assert_code(3)
            .assert_stderr_contains("pass --replaced-nodes 1, or 1@TIME");
        assert_eq!(codes(&run), ["node-not-replaced"]);
    }
    assert_eq!(
        format(context, "early", &format!("{late} --replaced-nodes=")),
        [""; 0]
    );
    context.assert_unchanged(&before);

    format(context, "joiner", "-N");
    let notes = format(context, "named", &format!("{late} --replaced-nodes=2,1"));
    assert_eq!(notes, ["founding-over"]);
    assert_same_records(context, "named", "joiner");
}

fn consent_expires_at_its_deadline(context: &Context) {
    let late = format!("-g --node-id=1 -r4.3 -t {CLUSTER} -N {}", past());
    let run = |entries: &str| {
        run_line(
            context,
            &format!("{late} --log-dir=@/d --replaced-nodes={entries}"),
        )
    };
    let [expired, valid] = [deadline::past(), deadline::future()];
    for entries in [format!("1@{expired}"), format!("2@{valid},1@{expired}")] {
        assert_eq!(codes(run(&entries).assert_code(3)), ["node-not-replaced"]);
    }
    // A mistyped deadline must not count as consent without one.
    for entries in ["1@", "1@tomorrow", "1@2999-01-01T00:00"] {
        assert_ne!(run(entries).code, 0, "{entries}");
    }
    assert_eq!(context.tree().paths(), [""; 0]);
    run(&format!("1@{expired},2@{expired},1@{valid}")).assert_code(0);
}

fn refuses_an_invalid_or_ineffective_deadline(context: &Context) {
    let before = context.tree();
    for (flags, message) in [
        (past(), "needs a dynamic quorum"),
        ("-N --found-until=2020-01-01T00:00".into(), "with its zone"),
        (
            format!("-N {} --replaced-nodes=kafka-1", past()),
            "node ids",
        ),
        ("-N --found-until=1577836800".into(), "with its zone"),
        (
            format!("-N {} --directory-id={VOTER_ID}", past()),
            "cannot be used with",
        ),
    ] {
        let run = run_line(context, &format!("--node-id=1 --log-dir=@/d {flags}"));
        run.assert_code(2).assert_stderr_contains(message);
    }
    context.assert_unchanged(&before);
}
