//! Tests how `doctor` reports misplaced records, and that no remedy sets records aside without
//! consent (INV-11). `repair/accidents` counts the recovered records.

use krabka_format_tests::cases;
use krabka_format_tests::command_line::run_script;
use krabka_format_tests::doctor::{ASIDE, HOST_FORMS, doctor, findings, json, while_running};
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{node_state, shell, unpack};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::Value;

const LOG_DIRS: [&str; 2] = ["d1", "d2"];
/// The name of the repair folder in version 0.3.0.
const OLD_ASIDE: &str = "__cluster_metadata-0.aside-stray";
const FIRST_SEGMENT: &str = "00000000000000000000.log";

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases!(
        suite,
        [
            search_brings_segments_back_byte_for_byte,
            search_moves_nothing_over_new_records,
            search_offers_no_command_for_a_replicated_partition,
            search_revives_no_expired_or_aborted_record,
            search_assumes_that_unread_files_hold_records,
            repair_sets_records_aside_only_if_that_loss_is_accepted,
            doctor_says_when_the_repair_folder_can_be_deleted,
            doctor_looks_into_the_folder_of_an_earlier_repair,
            doctor_prints_one_line_for_all_remedies,
            doctor_generates_no_directory_id_without_the_metadata_log
        ]
    );
    suite
        .case_in(
            &HOST_FORMS,
            "WASI shows no lock",
            "search_works_on_a_running_node",
            search_works_on_a_running_node,
        )
        .case_in(
            &[Form::Native],
            "only this form repairs",
            "repair_takes_a_configuration",
            repair_takes_a_configuration,
        )
        .case_in(
            &[Form::Native],
            "the sandbox reads no configuration",
            "doctor_detects_a_cloned_node",
            doctor_detects_a_cloned_node,
        )
}

/// Copies a clean node to `was`, runs the script `damage`, and returns the output of `doctor`.
fn diagnose_after(context: &Context, damage: &str) -> Value {
    node_state("clean", context.dir());
    let script = format!("mkdir was; cp -a d1 d2 was; {damage}");
    shell(&script, context.dir());
    let answer = json(context, &LOG_DIRS);
    assert_valid("doctor", &answer);
    answer
}

#[track_caller]
pub(crate) fn finding_with<'a>(answer: &'a Value, code: &str) -> &'a Value {
    let finding = findings(answer)
        .iter()
        .find(|finding| finding["code"] == code);
    finding.unwrap_or_else(|| panic!("no {code}: {answer:#}"))
}

#[track_caller]
fn assert_remedy(answer: &Value, code: &str, words: &str) {
    let remedy = finding_with(answer, code)["remedy"].as_str().unwrap();
    assert!(remedy.contains(words), "{answer:#}");
}

#[track_caller]
fn assert_no_command(answer: &Value) {
    let mut all = findings(answer).iter().chain([answer]);
    assert!(all.all(|it| it["command"].is_null()), "{answer:#}");
}

/// Runs the repair command in a JSON member, which must succeed.
#[track_caller]
pub(crate) fn run_command(context: &Context, command: &Value) {
    let command = command.as_str().expect("a command");
    assert!(run_script(context, command), "{command}");
}

/// Runs the combined repair command, and compares every segment with the undamaged copy.
#[track_caller]
fn assert_repairs(context: &Context, answer: &Value) {
    let command = answer["command"]
        .as_str()
        .unwrap_or_else(|| panic!("{answer:#}"));
    assert!(run_script(context, command), "{answer:#}");
    let script = "for f in was/d?/*/*.log; do cmp $f ${f#was/} || exit; done";
    shell(script, context.dir());
    doctor(context, &LOG_DIRS).assert_code(0);
}

fn search_brings_segments_back_byte_for_byte(context: &Context) {
    for damage in [
        "gzip d?/[eou]*/*.log",
        "gzip d1/__*/*.log",
        "mkdir d2/lost+found; mv d2/orders-1 'd2/lost+found/#12'",
        "mkdir d2/lost+found; mv d2/orders-1/*13.log 'd2/lost+found/#13'",
        "mkdir -p d1/spare/orders-1; mv d2/orders-1/*13.log d1/spare/orders-1",
        // An interrupted gzip leaves the segment, and a part of its copy.
        "cd d2/users-0; for f in *.log; do gzip <$f | head -c 300 >$f.gz; mv $f $f.1; done",
    ] {
        let context = &Context::new(context.form());
        assert_repairs(context, &diagnose_after(context, damage));
    }
}

fn search_moves_nothing_over_new_records(context: &Context) {
    // The records of another topic stand in for those that the new partition has taken.
    let damage = "cp -a d2/users-0 d2/users-0.x-stray; mv d1/events-0/0* d2/users-0";
    let answer = diagnose_after(context, damage);
    let finding = finding_with(&answer, "records-elsewhere");
    assert_eq!(finding["path"], "d2/users-0.x-stray");
    assert_remedy(&answer, "records-elsewhere", "now has other records");
    assert_no_command(&answer);
}

fn search_offers_no_command_for_a_replicated_partition(context: &Context) {
    unpack("node-states/replicated.tar.gz", context.dir());
    let restarted = format!(
        "for p in d?/users-0; do cp -a $p $p.x-stray; rm $p/0*; : > $p/{FIRST_SEGMENT}; done
         sed -i 's/^users 0 .*/users 0 0/' d?/*-checkpoint"
    );
    shell(&restarted, context.dir());
    let answer = json(context, &LOG_DIRS);
    assert_eq!(answer["verdict"], "unknown");
    assert_remedy(&answer, "records-elsewhere", "the other replicas determine");
    assert_no_command(&answer);
}

fn search_revives_no_expired_or_aborted_record(context: &Context) {
    unpack("used-disks/rich.tar.gz", context.dir());
    // These are the directories before Kafka's retention and compaction.
    let earlier = "for p in d1/ret-0 d2/compact-0; do cp -a $p $p.x-stray
        for f in $p.x-stray/*.deleted; do mv $f ${f%.deleted}; done; done";
    shell(earlier, context.dir());
    let answer = json(context, &LOG_DIRS);
    assert_eq!(answer["verdict"], "starts", "{answer:#}");
    assert_eq!(finding_with(&answer, "outdated-copy")["count"], 2);
    assert_no_command(&answer);
    // The first segment ends inside a transaction, whose marker is in the second.
    let script = format!("cd d2/tx-0; gzip {FIRST_SEGMENT}; rm *23.*");
    shell(&script, context.dir());
    let answer = json(context, &LOG_DIRS);
    assert_remedy(
        &answer,
        "records-elsewhere",
        "aborted records could be served",
    );
    assert_no_command(&answer);
}

fn search_assumes_that_unread_files_hold_records(context: &Context) {
    const KEEP: &str = "Do not remove d2/x: d2/x/";
    const MOVE_OUT: &str = "Move d2/x out of the log directory, and keep it";
    for (damage, advice) in [
        ("mkdir d2/x; printf 'PK\\3\\4' > d2/x/data", MOVE_OUT),
        ("mkdir -p d2/x/1/2/3/4/5/6/7/8/9/a/b/c/d/e/f/g/h", KEEP),
        // These only seem to be copies.
        (
            "mkdir d2/x; mv d2/users-0 d2/x; ln -s x/users-0 d2/users-0",
            KEEP,
        ),
        (
            "mkdir d2/x; mv d2/users-0/*.log d2/x; cd d2/users-0; ln -s ../x/*.log .",
            KEEP,
        ),
        ("mkdir d2/x; ln -s ../../was d2/x/link", MOVE_OUT),
        (
            "mkdir d2/x; head -c 2000000 /dev/zero | cat - d2/users-0/*.log > d2/x/image; rm d2/users-0/0*",
            MOVE_OUT,
        ),
    ] {
        let context = &Context::new(context.form());
        let answer = diagnose_after(context, damage);
        assert_remedy(&answer, "foreign-name", advice);
        assert_no_command(&answer);
    }
}

fn repair_sets_records_aside_only_if_that_loss_is_accepted(context: &Context) {
    let halves = "cp -a d1/orders-0 d2; rm d1/orders-0/*13.* d2/orders-0/*25.*";
    let answer = diagnose_after(context, halves);
    assert_remedy(&answer, "duplicate-partition", "at offsets 13 to 24");
    assert_no_command(&answer);
    let loss_command = finding_with(&answer, "duplicate-partition")["lossCommand"]
        .as_str()
        .unwrap();
    let before = context.tree();
    assert!(!run_script(
        context,
        &loss_command.replace("--accept-loss", "--finding")
    ));
    context.assert_unchanged(&before);
    // The consent expires if the same move would lose more records.
    shell(&format!("mv d1/orders-0/{FIRST_SEGMENT} ."), context.dir());
    assert!(!run_script(context, loss_command));
    shell(&format!("mv {FIRST_SEGMENT} d1/orders-0"), context.dir());
    assert!(run_script(context, loss_command), "{loss_command}");
    // The search covers what is set aside.
    assert_repairs(context, &json(context, &LOG_DIRS));
}

fn doctor_says_when_the_repair_folder_can_be_deleted(context: &Context) {
    assert_repairs(context, &diagnose_after(context, "cp -a d1/orders-0 d2"));
    let answer = json(context, &LOG_DIRS);
    assert_remedy(&answer, "set-aside", "you can delete the repair folder");
    context.write(&format!("d2/{ASIDE}/notes.zip"), "PK\x03\x04");
    let answer = json(context, &LOG_DIRS);
    assert_remedy(&answer, "set-aside", "Keep the repair folder");
    let script = format!("rm d2/{ASIDE}/notes.zip d1/orders-0/*13.*");
    shell(&script, context.dir());
    let run = doctor(context, &LOG_DIRS);
    assert!(!run.assert_code(3).stdout.contains("can delete"));
}

fn doctor_looks_into_the_folder_of_an_earlier_repair(context: &Context) {
    // The result of a repair by version 0.3.0 after the mount path changed.
    let whole_node = format!(
        "for d in d1 d2; do mv $d x; mkdir -p $d/{OLD_ASIDE}/5f46d6dc/moved; cp x/meta.* x/boot* $d
         mv x $d/{OLD_ASIDE}/5f46d6dc/moved/data; done"
    );
    let answer = diagnose_after(&Context::new(context.form()), &whole_node);
    let below = findings(&answer)
        .iter()
        .filter(|it| it["code"] == "log-directory-below");
    assert_eq!(below.count(), 2, "{answer:#}");

    let moved = format!("d2/{OLD_ASIDE}/99a00af3/moved");
    let damage = format!("mkdir -p {moved}; mv d2/orders-1 {moved}/orders-1.old");
    assert_repairs(context, &diagnose_after(context, &damage));
    let for_release = |version| json(context, &["--kafka-version", version, "d1", "d2"]);
    assert!(!for_release("3.9.1").to_string().contains("aside-name"));
    assert_eq!(
        finding_with(&for_release("3.6.0"), "aside-name")["consequence"],
        "fails"
    );
    let answer = for_release("3.5.2");
    run_command(context, &finding_with(&answer, "aside-name")["command"]);
    let script = format!("test ! -e d2/{OLD_ASIDE} && test -d d2/*-1000/99a00af3");
    shell(&script, context.dir());
}

const POWER_CUT: &str = "for f in d?/re*-checkpoint d1/__*/quorum-state d?/orders-?/leader-epoch-checkpoint \
                         d2/users-0/partition.metadata; do head -c 9 /dev/zero > $f; done";

fn doctor_prints_one_line_for_all_remedies(context: &Context) {
    let answer = diagnose_after(context, POWER_CUT);
    assert!(findings(&answer).len() > 5);
    let line = answer["command"].as_str().unwrap();
    doctor(context, &LOG_DIRS).assert_stdout_contains(&format!("in one command:\n    {line}\n"));
    assert_repairs(context, &answer);
}

fn doctor_generates_no_directory_id_without_the_metadata_log(context: &Context) {
    diagnose_after(context, "rm d2/meta.properties");
    let cluster = &context.meta_properties("d1")["cluster.id"];
    let answer = json(context, &["--node-id=1", "--cluster-id", cluster, "d2"]);
    assert_remedy(&answer, "broker-directory", "all log directories");
    assert_no_command(&answer);
}

fn search_works_on_a_running_node(context: &Context) {
    unpack("accidents/stray-after-start.tar.gz", context.dir());
    let answer = while_running(context, || json(context, &LOG_DIRS));
    assert_eq!(answer["verdict"], "degraded");
    assert_remedy(
        &answer,
        "records-elsewhere",
        "deleted records may come back",
    );
    assert_no_command(&answer);
}

fn repair_takes_a_configuration(context: &Context) {
    for program in ["krabka-format", "kafka-storage"] {
        let context = &Context::new(context.form());
        let mut answer = diagnose_after(context, POWER_CUT);
        let line = answer["command"]
            .as_str()
            .unwrap()
            .replace("krabka-format", program);
        answer["command"] = line.replace("d1 d2", "-c server.properties").into();
        assert_repairs(context, &answer);
    }
}

/// The accident `cloned-vm-node-id-edited`, on which a real node fails.
fn doctor_detects_a_cloned_node(context: &Context) {
    unpack("used-disks/rich.tar.gz", context.dir());
    let edit = "sed -i 's/^node.id=1/node.id=2/; s/voters=1@/voters=2@/' d?/meta.properties server.properties";
    shell(edit, context.dir());
    let answer = json(context, &["-c", "server.properties"]);
    let finding = finding_with(&answer, "cloned-directory");
    assert_eq!(finding["consequence"], "fails");
}
