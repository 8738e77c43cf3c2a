//! Tests the commands on disks and arguments from a Kafka that is newer than the known versions.

use krabka_format_tests::cases;
use krabka_format_tests::command_line::{codes, run_line};
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::golden::{self, shell, unpack};
use krabka_format_tests::suite::{Context, Suite};

/// Archives in `tests/data/newer-kafka`, each named after its unknown file version or record type.
const DISKS: [&str; 3] = ["meta-properties-2", "quorum-state-2", "record-type-30"];
const RERUN: &str = "--strict -g --log-dir @/d";
const IDS: &str = "--node-id 1 -t 4L6g3nShT-eMCtK--X86sw";
const NEWER: [&str; 2] = ["--kafka-version 4.99.0", "--kafka-version v5.0.0"];

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            newer_kafka_features_stop_only_a_first_format,
            newer_kafka_meta_properties_need_matching_ids,
            newer_kafka_passes_the_doctor_init_container,
            doctor_init_container_still_finds_damage,
            newer_kafka_files_stop_a_known_kafka,
            newer_kafka_files_are_not_reported_as_damaged,
        ]
    )
    .case_in(
        &[Form::Native],
        "only the native binary restores",
        "newer_kafka_is_not_restored",
        newer_kafka_is_not_restored,
    )
    .case_in(
        &[Form::Native, Form::Sandboxed],
        "no directory is preopened for the relative paths of the configuration",
        "newer_kafka_restarts_with_kafka_storage",
        newer_kafka_restarts_with_kafka_storage,
    )
}

fn unpack_disk(context: &Context, name: &str) {
    shell("rm -rf d", context.dir());
    unpack(&format!("newer-kafka/{name}.tar.gz"), context.dir());
}

fn newer_kafka_features_stop_only_a_first_format(context: &Context) {
    unpack_disk(context, "record-type-30");
    let before = context.tree();
    for feature in ["mirror.version=1", "group.version=9", "metadata.version=35"] {
        for kafka in [
            "--kafka-version 4.99.0",
            "--kafka-version 4.3.1",
            "--kafka-version=4.4.0 -f metadata.version=36",
        ] {
            let flags = format!("{IDS} {kafka} -f {feature}");
            let rerun = run_line(context, &format!("{RERUN} {flags}"));
            assert!(
                codes(rerun.assert_code(0)).contains(&"refusal-waived"),
                "{rerun}"
            );
            run_line(context, &format!("-g --log-dir @/new {flags}")).assert_code(5);
        }
    }
    context.assert_unchanged(&before);
}

fn newer_kafka_meta_properties_need_matching_ids(context: &Context) {
    unpack_disk(context, "meta-properties-2");
    let before = context.tree();
    for kafka in NEWER {
        let run = |ids: &str| run_line(context, &format!("{RERUN} {kafka} {ids}"));
        assert_eq!(codes(run(IDS).assert_code(0)), ["newer-format"]);
        run("--node-id 2")
            .assert_code(3)
            .assert_stderr_contains("[node-id-mismatch]");
        run("--node-id 1 -t other")
            .assert_code(3)
            .assert_stderr_contains("[cluster-id-mismatch]");
    }
    for broker in ["--kafka-version 4.3.1", "--krabka-version 1.0"] {
        run_line(context, &format!("{RERUN} {IDS} {broker}"))
            .assert_code(3)
            .assert_stderr_contains("Unknown meta.properties version number 2")
            .assert_stderr_contains("Keep the file");
    }
    context.assert_unchanged(&before);
    shell("sed -i /cluster.id/d d/meta.properties", context.dir());
    run_line(context, &format!("{RERUN} {IDS} --kafka-version 4.99.0")).assert_code(3);
}

/// Runs the optional `doctor` init container of `deploy/kafka-statefulset.yaml`.
fn run_init_container(context: &Context) -> Run {
    let manifest = include_str!("../../../deploy/kafka-statefulset.yaml");
    let (_, rest) = manifest
        .split_once("args: [doctor, ")
        .expect("the init container");
    let (flags, _) = rest.split_once("/data/node]").expect("its directory");
    let flags = flags.replace(", ", " ").replace('"', "");
    run_line(context, &format!("doctor {flags} --log-dir @/d"))
}

fn newer_kafka_passes_the_doctor_init_container(context: &Context) {
    for name in DISKS {
        unpack_disk(context, name);
        run_init_container(context).assert_code(0);
        run_line(context, "doctor --log-dir @/d").assert_code(4);
        run_line(
            context,
            "doctor --ignore newer-format --kafka-version 4.3.1 --log-dir @/d",
        )
        .assert_code(3);
    }
}

fn doctor_init_container_still_finds_damage(context: &Context) {
    for name in DISKS {
        for damage in [
            "rm d/users-0/partition.metadata",
            "touch d/__cluster_metadata-0/00000000000000099999.log",
        ] {
            unpack_disk(context, name);
            shell(damage, context.dir());
            run_init_container(context).assert_code(3);
        }
    }
}

fn newer_kafka_files_are_not_reported_as_damaged(context: &Context) {
    for name in DISKS {
        unpack_disk(context, name);
        shell(
            "sed -i 1s/0/1/ d/recovery-point-offset-checkpoint d/*-0/leader-epoch-checkpoint",
            context.dir(),
        );
        for command in [
            "doctor",
            "doctor --kafka-version 4.3.1",
            "info",
            "quorum",
            "dump --verify",
        ] {
            let words: Vec<&str> = command.split(' ').chain(["d"]).collect();
            let run = context
                .invocation(&words)
                .preopened(context.dir(), ".")
                .run();
            let printed = format!("{}{}", run.stdout, run.stderr);
            assert!(
                matches!(run.code, 0 | 3 | 4) && !printed.contains("cannot open"),
                "{run}"
            );
            for words in ["damaged", "krabka-format repair", "krabka-format restore"] {
                assert!(!printed.contains(words), "{name}: {words}\n{run}");
            }
        }
    }
}

/// The expected verdicts were recorded from real nodes of Kafka 4.3.1.
fn newer_kafka_files_stop_a_known_kafka(context: &Context) {
    let table = golden::text("node-states/more.tsv");
    for state in ["checkpoint-other-version", "quorum-state-later-version"] {
        let row = table.lines().find(|row| row.starts_with(state)).unwrap();
        let [_, change, verdict, ..] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        unpack("node-states/base.tar.gz", context.dir());
        shell(change, context.dir());
        let run = run_line(context, "doctor --kafka-version 4.3.1 --log-dir @/d1,@/d2");
        assert_eq!(run.stdout.lines().next(), Some(verdict), "{run}");
    }
}

fn newer_kafka_restarts_with_kafka_storage(context: &Context) {
    context.write(
        "server.properties",
        "process.roles=broker,controller\nnode.id=1\nlog.dirs=d\ncontroller.listener.names=C\n\
         listeners=PLAINTEXT://:9092,C://:9093\ncontroller.quorum.voters=1@localhost:9093\n",
    );
    let format = "kafka-storage format -c server.properties -g --strict -t";
    for name in DISKS {
        unpack_disk(context, name);
        let before = context.tree();
        for flags in [
            "",
            "--kafka-version 4.99.0",
            "--kafka-version v4.5.0 -f mirror.version=1",
        ] {
            run_line(context, &format!("{format} 4L6g3nShT-eMCtK--X86sw {flags}")).assert_code(0);
            run_line(context, &format!("{format} other {flags}")).assert_code(1);
        }
        // Of the commands of `kafka-storage`, the sandbox runs only `format`.
        if context.form() == Form::Native {
            run_line(context, "kafka-storage info -c server.properties").assert_code(0);
        }
        context.assert_unchanged(&before);
    }
}

fn newer_kafka_is_not_restored(context: &Context) {
    for name in DISKS {
        unpack_disk(context, name);
        run_line(context, "restore collect @/kit @/d")
            .assert_code(3)
            .assert_stderr_contains("[node-unfit]");
    }
}
