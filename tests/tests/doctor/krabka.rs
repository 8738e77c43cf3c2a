//! Replays what a real krabka 1.2.0 has done, from the tables that `make test-nodes SUITE=krabka` records.

use krabka_format_tests::cases;
use krabka_format_tests::command_line::invocation;
use krabka_format_tests::forms::Run;
use krabka_format_tests::golden::{self, shell, unpack};
use krabka_format_tests::suite::{Context, Suite};

/// Words of advice that is only for Apache Kafka.
const FOR_KAFKA: [&str; 5] = [
    "restore collect",
    "restore lets",
    "-stray",
    "server.properties",
    "repair --",
];

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            slow_doctor_agrees_with_the_broker_on_its_accidents,
            files_that_only_krabka_reads_stop_it,
            doctor_names_the_cause_in_each_log,
            a_restart_without_a_banner_is_a_new_start,
            kafkas_rules_never_offer_to_move_krabkas_files,
            quorum_gives_no_advice_of_kafka,
            the_format_has_the_exit_code_of_krabkas_formatter,
        ]
    )
}

fn run_line(context: &Context, line: &str) -> Run {
    let directory = context.dir().to_str().expect("UTF-8");
    invocation(context, line)
        .preopened(directory, directory)
        .run()
}

fn assert_no_advice_of_kafka(output: &str) {
    let found = FOR_KAFKA.iter().find(|words| output.contains(**words));
    assert_eq!(found, None, "{output}");
}

fn rows(table: &str) -> Vec<Vec<String>> {
    let text = golden::text(&format!("krabka/{table}.tsv"));
    let columns = |row: &str| row.split('\t').map(String::from).collect();
    text.lines().skip(1).map(columns).collect()
}

fn slow_doctor_agrees_with_the_broker_on_its_accidents(context: &Context) {
    let mut agreed = 0;
    let mut all = 0;
    for disk in ["used-clean", "used-killed"] {
        for row in rows(disk) {
            let [command, fate] = &row[..] else {
                panic!("{row:?}");
            };
            shell("rm -rf d1 d2", context.dir());
            unpack(&format!("krabka/disks/{disk}.tar.gz"), context.dir());
            shell(command, context.dir());
            let output = run_line(context, "doctor --deep @/d1 @/d2").stdout;
            let verdict = output.lines().next().expect("a verdict");
            assert!(verdict != "starts" || fate == "starts", "{disk}: {command}");
            assert_no_advice_of_kafka(&output);
            agreed += usize::from(verdict == fate);
            all += 1;
        }
    }
    assert!(all >= 100 && agreed * 10 >= all * 9, "{agreed} of {all}");
}

/// The broker exited after each of these accidents.
fn files_that_only_krabka_reads_stop_it(context: &Context) {
    for command in [
        "echo junk >d1/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
        r"printf '\100' | dd of=d1/__cluster_metadata-0/quorum-state bs=1 seek=68 conv=notrunc status=none",
        r"printf '\200' | dd of=d2/txn-0/00000000000000000000.txnindex bs=1 seek=13 conv=notrunc status=none",
    ] {
        shell("rm -rf d1 d2", context.dir());
        unpack("krabka/disks/used-killed.tar.gz", context.dir());
        shell(command, context.dir());
        let output = run_line(context, "doctor @/d1 @/d2").stdout;
        assert_eq!(output.lines().next(), Some("fails"), "{command}");
    }
}

/// Each log is named after the fault with which the broker was started.
fn doctor_names_the_cause_in_each_log(context: &Context) {
    unpack("krabka/logs.tar.gz", context.dir());
    for (log, verdict, code) in [
        ("bin-truncated", "fails", "bootstrap-records"),
        ("cluster-id", "fails", "cluster-id-mismatch"),
        ("epoch-garbage", "fails", "epoch-checkpoint"),
        ("healthy", "unknown", "no-cause-in-log"),
        ("hw-version", "fails", "offset-checkpoint"),
        ("meta-d1-missing", "fails", "not-formatted"),
        ("meta-d2-node", "fails", "node-id-mismatch"),
        ("qs-garbage", "fails", "quorum-state"),
        ("second-mlog", "fails", "metadata-log-elsewhere"),
        ("snap-flip", "fails", "snapshot-damaged"),
        ("start-garbage", "fails", "offset-checkpoint"),
        ("txnindex-garbage", "fails", "wrong-index"),
        ("unstable-level", "fails", "level-not-supported"),
        ("wrong-port", "unknown", "controller-unreachable"),
    ] {
        let run = run_line(context, &format!("doctor @/{log}.log"));
        assert_eq!(run.stdout.lines().next(), Some(verdict), "{log}");
        run.assert_stdout_contains(&format!("[{code}]"));
        assert_no_advice_of_kafka(&run.stdout);
    }
}

fn a_restart_without_a_banner_is_a_new_start(context: &Context) {
    unpack("krabka/logs.tar.gz", context.dir());
    for (logs, text) in [
        ("healthy.log cluster-id.log", "[cluster-id-mismatch]"),
        ("qs-garbage.log cluster-id.log", "[cluster-id-mismatch]"),
        ("cluster-id.log healthy.log", "The last start succeeded"),
    ] {
        shell(&format!("cat {logs} >both.log"), context.dir());
        run_line(context, "doctor @/both.log")
            .assert_stdout_contains(text)
            .assert_stdout_contains("1 earlier start");
    }
}

fn kafkas_rules_never_offer_to_move_krabkas_files(context: &Context) {
    unpack("krabka/disks/used-clean.tar.gz", context.dir());
    shell("rm d1/bootstrap.*", context.dir());
    run_line(context, "doctor --verbose @/d1 @/d2")
        .assert_code(0)
        .assert_stdout_contains("Assumed: krabka");
    for flag in ["--broker kafka", "--kafka-version 4.3.1"] {
        let run = run_line(context, &format!("doctor {flag} @/d1 @/d2"));
        run.assert_code(4)
            .assert_stdout_contains("[layout-differs]");
        assert_no_advice_of_kafka(&run.stdout);
    }
}

/// Node 2 is the only replica in sync. Started without its second disk, it erased half of the records.
fn quorum_gives_no_advice_of_kafka(context: &Context) {
    unpack("krabka/disks/three-stopped.tar.gz", context.dir());
    let others = "@/p0/d1 @/p0/d2 @/p1/d1 @/p1/d2";
    run_line(context, &format!("quorum {others} @/p2/d1 @/p2/d2")).assert_code(0);
    shell("rm -r p2/d2/t-*", context.dir());
    for disks in [&format!("{others} @/p2/d1 @/p2/d2"), "@/p2/d1"] {
        let run = run_line(context, &format!("quorum {disks}"));
        run.assert_code(3).assert_stdout_contains("krabka-restore");
        assert_no_advice_of_kafka(&run.stdout);
    }
}

fn the_format_has_the_exit_code_of_krabkas_formatter(context: &Context) {
    let differences = rows("differences");
    for row in &rows("formatter") {
        let [line, theirs] = &row[..] else {
            panic!("{row:?}");
        };
        shell("rm -rf a b m", context.dir());
        let located = (line.replace("-dir=", "-dir=@/"))
            .replace(",a", ",@/a")
            .replace(",b", ",@/b")
            .replace(",./a", ",@/./a");
        let ours = run_line(context, &format!("--krabka-version 1.2.0 {located}"));
        let ours = ours.code.to_string();
        let is_listed =
            |it: &Vec<String>| line.contains(&it[0]) && it[1] == *theirs && it[2] == ours;
        assert!(
            ours == *theirs || differences.iter().any(is_listed),
            "{ours}: {line}"
        );
    }
}
