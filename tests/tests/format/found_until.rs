//! Tests `--found-until`, the deadline for bootstrapping a cluster.
//! `tests/kafka/tests/quorum/manifests.rs` starts real nodes on such directories.

use krabka_format_tests::command_line::{CLUSTER, codes, run_typed};
use krabka_format_tests::suite::{Context, Suite};

const LISTED: &str = "4znU-ou9Taa06bmEJxsjnw";
const PAST: &str = "--found-until=2020-01-01T00:00:00Z";
const FUTURE: &str = "--found-until=9999-01-01T01:00+01:00";

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case(
            "a_founder_in_time_writes_what_it_does_without_a_limit",
            in_time,
        )
        .case("a_late_founder_writes_what_a_joiner_does", late)
        .case("an_empty_volume_waits_until_its_node_is_named", waiting)
        .case("a_limit_that_cannot_protect_is_refused", refused)
}

fn founder() -> String {
    format!("-I 1@a:1:{LISTED},2@b:1:ApbGM78q7uK-2lSHPNyFDw")
}

/// Formats a directory at one fixed time, and returns the codes of the notes.
fn format(context: &Context, directory: &str, flags: &str) -> Vec<String> {
    let line = format!("-g --codes --node-id=1 -r4.3 -t {CLUSTER} {flags}");
    let mut words: Vec<String> = line.split_whitespace().map(Into::into).collect();
    words.push(format!("--log-dir={}", context.path(directory)));
    // That time lies before both limits, and must not decide.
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

fn in_time(context: &Context) {
    let flags = founder();
    format(context, "plain", &flags);
    assert!(format(context, "limited", &format!("{flags} {FUTURE}")).is_empty());
    assert_same_records(context, "limited", "plain");
    assert_eq!(
        context.meta_properties(&context.path("limited"))["directory.id"],
        LISTED
    );

    let before = context.tree();
    assert!(format(context, "limited", &format!("{flags} {PAST}")).is_empty());
    context.assert_unchanged(&before);
}

fn late(context: &Context) {
    for (number, layout) in ["", "--kafka-layout"].iter().enumerate() {
        let joiner = format!("joiner{number}");
        format(context, &joiner, &format!("{layout} -N"));
        for (mode, flags) in [
            ("listed", founder()),
            ("alone", "-s --controller-listener=a:1".into()),
        ] {
            let (directory, flags) = (
                format!("{mode}{number}"),
                format!("{layout} {flags} {PAST}"),
            );
            assert_eq!(format(context, &directory, &flags), ["founding-over"]);
            assert_same_records(context, &directory, &joiner);
            let written = context.meta_properties(&context.path(&directory));
            assert_ne!(written["directory.id"], LISTED);
            assert!(format(context, &directory, &flags).is_empty());
        }
    }
}

fn waiting(context: &Context) {
    let late = format!("{} {PAST}", founder());
    format(
        context,
        "early",
        &format!("{} {FUTURE} --replaced-nodes=", founder()),
    );
    let before = context.tree();
    for flags in [
        format!("{late} --log-dir=@/d --replaced-nodes="),
        format!("{late} --log-dir=@/d --replaced-nodes=$(REPLACED) --kafka-layout"),
        format!("{late} --log-dir=@/d --replaced-nodes=2,11 --dry-run"),
        format!("-N {PAST} --log-dir=@/d --replaced-nodes=2"),
        format!("{late} --log-dir=@/early,@/d --replaced-nodes="),
    ] {
        let run = run_typed(
            context,
            &format!("-g --node-id=1 -r4.3 -t {CLUSTER} {flags}"),
        );
        run.assert_code(3)
            .assert_stderr_contains("add 1 to that list");
        assert_eq!(codes(&run), ["node-not-replaced"]);
    }
    assert!(format(context, "early", &format!("{late} --replaced-nodes=")).is_empty());
    context.assert_unchanged(&before);

    format(context, "joiner", "-N");
    let notes = format(context, "named", &format!("{late} --replaced-nodes=2,1"));
    assert_eq!(notes, ["founding-over"]);
    assert_same_records(context, "named", "joiner");
}

fn refused(context: &Context) {
    let before = context.tree();
    for (flags, why) in [
        (PAST.to_owned(), "needs a dynamic quorum"),
        ("-N --found-until=2020-01-01T00:00".into(), "with its zone"),
        ("-N --replaced-nodes=1".into(), "--found-until"),
        (format!("-N {PAST} --replaced-nodes=kafka-1"), "node ids"),
        ("-N --found-until=1577836800".into(), "with its zone"),
        (
            format!("-N {PAST} --directory-id={LISTED}"),
            "cannot be used with",
        ),
    ] {
        let run = run_typed(context, &format!("--node-id=1 --log-dir=@/d {flags}"));
        run.assert_code(2).assert_stderr_contains(why);
    }
    context.assert_unchanged(&before);
}
