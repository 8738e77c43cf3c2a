//! Tests `--found-until`, the deadline for bootstrapping a cluster.
//! `tests/kafka/tests/quorum/manifests.rs` starts real nodes on such directories.

use krabka_format_tests::command_line::{CLUSTER, codes, invocation, run_line};
use krabka_format_tests::forms::Run;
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
            refuses_an_invalid_deadline,
            only_refuses_a_voter_that_keeps_its_vote,
            a_joining_node_keeps_its_given_directory_id,
            variables_act_as_the_flags,
            a_flag_wins_over_its_variable,
            an_invalid_variable_refuses_only_a_format,
            a_restart_reports_an_ignored_disk_refusal,
            warns_of_standalone_among_other_controllers,
            a_single_node_takes_a_later_deadline,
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
            .assert_stderr_contains("pass --replaced-nodes 1@2");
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

fn refuses_an_invalid_deadline(context: &Context) {
    let before = context.tree();
    for (flags, message) in [
        ("-N --found-until=2020-01-01T00:00".into(), "with its zone"),
        (
            format!("-N {} --replaced-nodes=kafka-1", past()),
            "node ids",
        ),
        ("-N --found-until=1577836800".into(), "with its zone"),
        (
            format!("--replaced-nodes=1,2,3@{}", deadline::future()),
            "only to the id before it",
        ),
        (
            format!("--replaced-nodes=3@{},1", deadline::future()),
            "only to the id before it",
        ),
    ] {
        let run = run_line(context, &format!("--node-id=1 --log-dir=@/d {flags}"));
        run.assert_code(2).assert_stderr_contains(message);
    }
    context.assert_unchanged(&before);
}

const FOUND_UNTIL: &str = "KRABKA_FORMAT_FOUND_UNTIL";
const REPLACED_NODES: &str = "KRABKA_FORMAT_REPLACED_NODES";
const STATIC_QUORUM: &str = "voters=1@a:1,2@b:1,3@c:1";

fn only_refuses_a_voter_that_keeps_its_vote(context: &Context) {
    let user = "-S SCRAM-SHA-256=[name=alice,password=x7Qa9kd81m,salt=c2FsdA==]";
    let with_id = format!("{} --directory-id={VOTER_ID}", voters_flag());
    for (name, quorum) in [("static", ""), ("listed", &with_id)] {
        let flags = format!("--kafka-version=4.3.1 {quorum} {user}");
        let late = format!("{flags} {}", past());
        let line = format!("-g --node-id=1 -t {CLUSTER} {late} --log-dir=@/{name}");
        assert_eq!(
            codes(run_line(context, &line).assert_code(3)),
            ["node-not-replaced"]
        );
        // It may bootstrap the cluster, so it must not be formatted without its users.
        let unreadable = format!("{line} --replaced-nodes=1 --add-scram-file=@/absent");
        run_line(context, &unreadable).assert_code(2);

        format(context, name, &format!("{late} --replaced-nodes=1"));
        format(context, &format!("{name}-early"), &flags);
        assert_same_records(context, name, &format!("{name}-early"));
        assert_eq!(format(context, name, &late), [""; 0]);
    }
    assert_eq!(context.meta_properties("listed")["directory.id"], VOTER_ID);
}

/// A quorum may have grown from `--standalone`, so that node must not found another one.
fn a_joining_node_keeps_its_given_directory_id(context: &Context) {
    format(context, "joiner", "-N");
    for (name, quorum) in [("a", "-N"), ("b", "-s --controller-listener=a:1")] {
        let late = format!("{quorum} --directory-id={VOTER_ID} {}", past());
        let line = format!("-g --node-id=1 -t {CLUSTER} {late} --log-dir=@/{name}");
        assert_eq!(
            codes(run_line(context, &line).assert_code(3)),
            ["node-not-replaced"]
        );
        format(context, name, &format!("{late} --replaced-nodes=1"));
        assert_same_records(context, name, "joiner");
        assert_eq!(context.meta_properties(name)["directory.id"], VOTER_ID);
        assert_eq!(format(context, name, &late), [""; 0]);
    }
}

/// Returns the drop-in's command line for a controller with the log directory `d`.
fn drop_in(context: &Context, quorum: &str) -> String {
    let properties = format!(
        "node.id=1\nprocess.roles=controller\nlisteners=CONTROLLER://a:1\n\
         controller.listener.names=CONTROLLER\ncontroller.quorum.{quorum}\nlog.dirs={}\n",
        context.path("d")
    );
    context.write("p", properties);
    format!("kafka-storage format --kafka-version 4.3.1 -g -c @/p -t {CLUSTER}")
}

/// Returns both commands for one static voter, each with the exit code of its refusals.
fn both_commands(context: &Context) -> [(String, i32); 2] {
    let with_flags = format!("--kafka-version 4.3.1 -g --node-id=1 -t {CLUSTER} --log-dir=@/d");
    [(with_flags, 3), (drop_in(context, STATIC_QUORUM), 1)]
}

fn run_with(context: &Context, line: &str, variables: &[(&str, &str)]) -> Run {
    let directory = context.dir().to_str().expect("UTF-8");
    let mut invocation = invocation(context, line).preopened(directory, directory);
    for (name, value) in variables {
        invocation = invocation.variable(name, value);
    }
    invocation.run()
}

fn empty_the_volume(context: &Context) {
    std::fs::remove_dir_all(context.dir().join("d")).expect("it is formatted");
}

fn variables_act_as_the_flags(context: &Context) {
    let [past, future] = [deadline::past(), deadline::future()];
    for (line, refused) in both_commands(context) {
        let run = |consent: &str| {
            run_with(
                context,
                &line,
                &[(FOUND_UNTIL, &past), (REPLACED_NODES, consent)],
            )
        };
        run_with(context, &format!("{line} --dry-run"), &[(FOUND_UNTIL, "")]).assert_code(0);
        run_with(context, &line, &[(FOUND_UNTIL, &future)]).assert_code(0);
        assert_eq!(codes(run("").assert_code(0)), [""; 0]);
        empty_the_volume(context);
        for other in [format!("2@{future}"), format!("1@{past}")] {
            assert_eq!(
                codes(run(&other).assert_code(refused)),
                ["node-not-replaced"]
            );
        }
        let refusal = run("");
        let (_, offer) =
            (refusal.stderr.split_once("KRABKA_FORMAT_REPLACED_NODES=")).expect("consent");
        let offer = offer.split(' ').next().expect("a word");
        assert!(
            offer.starts_with("1@") && offer.ends_with(":00:00Z"),
            "{refusal}"
        );
        run(offer).assert_code(0);
        empty_the_volume(context);
    }
}

fn a_flag_wins_over_its_variable(context: &Context) {
    for (line, refused) in both_commands(context) {
        let late = format!("{line} {}", past());
        run_with(context, &late, &[(FOUND_UNTIL, &deadline::future())]).assert_code(refused);
        let without_consent = format!("{late} --replaced-nodes=2");
        run_with(context, &without_consent, &[(REPLACED_NODES, "1")]).assert_code(refused);
        let early = format!("{line} {} --replaced-nodes=2", future());
        run_with(
            context,
            &early,
            &[(FOUND_UNTIL, "soon"), (REPLACED_NODES, "x")],
        )
        .assert_code(0);
        empty_the_volume(context);
    }
}

fn an_invalid_variable_refuses_only_a_format(context: &Context) {
    let mixed = format!("1,2@{}", deadline::future());
    for (line, _) in both_commands(context) {
        for variable in [(FOUND_UNTIL, "soon"), (REPLACED_NODES, &mixed)] {
            let first = run_with(context, &line, &[variable]);
            assert_ne!(first.assert_stderr_contains(variable.0).code, 0, "{first}");
            assert!(!context.dir().join("d").exists());
            run_with(context, &line, &[]).assert_code(0);
            let rerun = run_with(context, &line, &[variable]);
            assert_eq!(codes(rerun.assert_code(0)), ["refusal-waived"]);
            empty_the_volume(context);
        }
    }
}

fn a_restart_reports_an_ignored_disk_refusal(context: &Context) {
    for (line, _) in both_commands(context) {
        let run = |list| run_with(context, &line, &[("KRABKA_FORMAT_IGNORE", list)]);
        run("").assert_code(0);
        assert_eq!(
            codes(run("pasted-text,disk-missing").assert_code(0)),
            ["disk-guard-off"]
        );
        assert_eq!(codes(run("pasted-text").assert_code(0)), [""; 0]);
    }
}

fn warns_of_standalone_among_other_controllers(context: &Context) {
    let warns = |servers: &str, flags: &str| {
        let line = drop_in(context, &format!("bootstrap.servers={servers}"));
        let run = run_with(context, &format!("{line} -s {flags}"), &[]);
        codes(run.assert_code(0)).contains(&"founding-unguarded")
    };
    assert!(!warns(
        "a:1,b:1",
        &format!("{} --strict --dry-run", future())
    ));
    assert!(!warns("a:1", "--strict --dry-run"));
    assert!(!warns("a:1,A.:1", "--dry-run"));
    let line = drop_in(context, "bootstrap.servers=a:1,b:1");
    run_with(context, &format!("{line} -s --strict"), &[]).assert_code(1);
    assert!(warns("a:1,b:1", ""));
    assert!(warns("a:1,b:1", "--strict"), "a restart");
}

fn a_single_node_takes_a_later_deadline(context: &Context) {
    let line = format!("{} -s", drop_in(context, "bootstrap.servers=a:1"));
    let past = deadline::past();
    run_with(context, &line, &[(FOUND_UNTIL, &past)])
        .assert_code(1)
        .assert_stderr_contains("its only node");
    let consent = [(FOUND_UNTIL, &*past), (REPLACED_NODES, "1")];
    let run = run_with(context, &line, &consent);
    assert!(
        codes(run.assert_code(1)).contains(&"sole-voter-replaced"),
        "{run}"
    );
    run_with(context, &line, &[(FOUND_UNTIL, &deadline::future())]).assert_code(0);

    // One name may lead to any controller.
    empty_the_volume(context);
    drop_in(context, "bootstrap.servers=controllers:1");
    run_with(context, &line, &consent).assert_code(0);
}
