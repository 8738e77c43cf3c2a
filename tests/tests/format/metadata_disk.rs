//! Tests a controller whose metadata log is gone, or is in another directory than the configured one.

use krabka_format_tests::command_line::{codes, invocation, run_line};
use krabka_format_tests::forms::Run;
use krabka_format_tests::golden::{self, shell};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, deadline};

const LOG_ELSEWHERE: &str = "sole-voter-log-elsewhere";
const THREE_VOTERS: &str = "voters=1@k1:9093,2@k2:9093,3@k3:9093";

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            a_lost_metadata_disk_needs_consent,
            a_new_metadata_directory_beside_bootstrap_files_is_no_lost_one,
            the_only_voter_keeps_its_log,
            the_log_says_who_is_the_only_voter,
            one_of_several_voters_moves_its_log_with_consent,
        ]
    )
}

/// Writes the configuration of node 1, whose metadata log directory is the first of `directories`.
fn configure(context: &Context, roles: &str, quorum: &str, directories: [&str; 2]) {
    let broker = if roles.contains("broker") {
        "PLAINTEXT://k1:9092,"
    } else {
        ""
    };
    let [metadata, data] = directories.map(|name| context.path(name));
    let properties = format!(
        "node.id=1\nprocess.roles={roles}\nlisteners={broker}CONTROLLER://k1:9093\n\
         controller.listener.names=CONTROLLER\ncontroller.quorum.{quorum}\n\
         offsets.topic.replication.factor=1\nlog.dirs={metadata},{data}\n"
    );
    context.write("p", properties);
}

/// Runs the drop-in with the cluster id of the directory `formatted`.
fn drop_in(context: &Context, formatted: &str, flags: &str) -> Run {
    let id = &context.meta_properties(formatted)["cluster.id"];
    let line = format!("kafka-storage format --kafka-version 4.3.1 -g -c @/p -t={id} {flags}");
    let directory = context.dir().to_str().expect("UTF-8");
    invocation(context, &line)
        .preopened(directory, directory)
        .run()
}

fn consent() -> String {
    format!("--replaced-nodes 1@{}", deadline::future())
}

fn a_lost_metadata_disk_needs_consent(context: &Context) {
    golden::unpack(
        "commands/format/files/controller-with-data-directory.tar.gz",
        context.dir(),
    );
    shell("rm -r meta/k", context.dir());
    let directories = ["meta/k", "data/k"];
    for (quorum, flags, code) in [
        ("bootstrap.servers=k1:9093", "-s", "metadata-log-missing"),
        ("voters=1@k1:9093", "", "metadata-log-missing"),
        ("bootstrap.servers=k1:9093,k2:9093", "-N", "new-directory"),
        (THREE_VOTERS, "", "new-directory"),
    ] {
        configure(context, "controller", quorum, directories);
        let run = drop_in(context, "data/k", flags);
        assert_eq!(codes(run.assert_code(1)), [code, "unsafe-format"], "{run}");
        assert!(!run.stderr.contains("KRABKA_FORMAT_IGNORE"), "{run}");
    }
    for layout in ["--kafka-version 4.3.1", "--krabka-version 1.2"] {
        let line = format!("{layout} -g --node-id 1 --log-dir @/meta/k,@/data/k");
        let run = run_line(context, &line);
        assert_eq!(
            codes(run.assert_code(3)),
            ["new-directory", "unsafe-format"]
        );
    }
    assert!(!context.dir().join("meta/k").exists());
    drop_in(context, "data/k", &consent()).assert_code(0);
}

/// `metadata.log.dir` is added before the first start.
fn a_new_metadata_directory_beside_bootstrap_files_is_no_lost_one(context: &Context) {
    let format = "--kafka-version 4.3.1 -g --node-id 1 --log-dir @/a,@/b";
    run_line(context, format).assert_code(0);
    run_line(context, &format!("{format} --metadata-log-dir @/m")).assert_code(0);
}

const OLD: &str = "data-0/kafka-log1";
const USED: &str = "data-1/kafka-log1";

fn the_only_voter_keeps_its_log(context: &Context) {
    golden::unpack(
        "commands/format/files/sole-voter-two-volumes.tar.gz",
        context.dir(),
    );
    let late = format!("--found-until {}", deadline::past());
    for metadata in [USED, "new"] {
        configure(
            context,
            "broker,controller",
            "voters=1@k1:9093",
            [metadata, OLD],
        );
        let before = context.tree();
        for flags in ["", &late, &consent(), "--ignore metadata-log-elsewhere"] {
            let run = drop_in(context, OLD, flags);
            assert!(codes(run.assert_code(1)).contains(&LOG_ELSEWHERE), "{run}");
            assert!(
                !run.stderr.contains("KRABKA_FORMAT_REPLACED_NODES"),
                "{run}"
            );
        }
        context.assert_unchanged(&before);
    }
    let flags = "--kafka-version 4.3.1 -g --node-id 1 -s --controller-listener k1:9093";
    for deadline in ["", &late] {
        let run = run_line(
            context,
            &format!("{flags} {deadline} --log-dir @/{USED},@/{OLD}"),
        );
        assert!(codes(run.assert_code(3)).contains(&LOG_ELSEWHERE), "{run}");
    }
    configure(
        context,
        "broker,controller",
        "voters=1@k1:9093",
        [OLD, USED],
    );
    assert_eq!(codes(drop_in(context, OLD, "").assert_code(0)), [""; 0]);
}

/// The script and the configuration are those of a quorum of several voters.
fn the_log_says_who_is_the_only_voter(context: &Context) {
    golden::unpack(
        "commands/format/files/controller-with-data-directory.tar.gz",
        context.dir(),
    );
    let quorum = "bootstrap.servers=k1:9093,k2:9093";
    configure(context, "controller", quorum, ["data/k", "meta/k"]);
    let run = drop_in(context, "meta/k", "-N");
    assert!(codes(run.assert_code(1)).contains(&LOG_ELSEWHERE), "{run}");
}

fn one_of_several_voters_moves_its_log_with_consent(context: &Context) {
    golden::unpack(
        "commands/format/files/sole-voter-two-volumes.tar.gz",
        context.dir(),
    );
    configure(context, "broker,controller", THREE_VOTERS, [USED, OLD]);
    let rerun = drop_in(context, OLD, "");
    assert!(
        codes(rerun.assert_code(0)).contains(&"metadata-log-elsewhere"),
        "{rerun}"
    );

    configure(context, "broker,controller", THREE_VOTERS, ["new", OLD]);
    drop_in(context, OLD, "")
        .assert_code(1)
        .assert_stderr_contains("KRABKA_FORMAT_REPLACED_NODES=1@");
    drop_in(context, OLD, &consent()).assert_code(0);
}
