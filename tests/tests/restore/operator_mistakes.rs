//! Tests that a `restore` step that is skipped, repeated, out of order or run on the wrong node is
//! refused or harmless.

use krabka_format_tests::forms::require_root;
use krabka_format_tests::golden;
use krabka_format_tests::tools::{require_mount_namespace, skip_unless};
use serde_json::json;

use crate::{Cluster, ONE_LOST, POWER_CUT};

fn planned_cluster() -> Cluster {
    let cluster = Cluster::unpack(ONE_LOST);
    cluster.shell("collect 0 2; restore plan kit");
    cluster
}

/// Returns a command that reads this file of the kit.
fn command_reading(file: &str) -> &'static str {
    match file {
        "kit/finish.sh" | "kit/finish.jar" | "kit/finish.facts" => "verify kit",
        _ if file.contains("/node-") => "plan kit",
        _ => "apply kit --node-id 2 n2",
    }
}

/// Simulates a start of node 0, which first writes `quorum-state`.
const START_NODE_0: &str = r#"echo '{"leaderId":-1,"leaderEpoch":7,"votedId":-1,"votedDirectoryId":"AAAAAAAAAAAAAAAAAAAAAA","data_version":1}' \
    >n0/__cluster_metadata-0/quorum-state"#;

#[test]
fn the_code_follows_the_whole_of_a_wrapped_message() {
    let cluster = Cluster::unpack(ONE_LOST);
    cluster.shell("collect 0 2");
    // The first command has a note, and the second an error.
    for command in ["plan kit --from-backups", "apply kit --node-id 7 n0"] {
        let output = cluster
            .0
            .bash(&format!("krabka-format restore {command} --codes"));
        let answer = cluster.restore_json(command);
        let notes = answer["notes"].as_array().into_iter().flatten();
        let with_codes = format!("{}{}", output.stdout, output.stderr);
        let words: Vec<&str> = with_codes.split_whitespace().collect();
        let unwrapped = words.join(" ");
        let mut wrapped_count = 0;
        for entry in notes.chain(answer.get("error")) {
            let Some(message) = entry["message"].as_str() else {
                continue;
            };
            let code = entry["code"].as_str().unwrap();
            if with_codes.contains(&format!("[{code}]")) {
                assert!(
                    unwrapped.contains(&format!("{message} [{code}]")),
                    "{with_codes}"
                );
                wrapped_count += usize::from(!with_codes.contains(message));
            }
        }
        assert!(wrapped_count > 0, "{with_codes}");
    }
}

#[test]
fn a_skipped_step_is_named() {
    let cluster = Cluster::unpack(ONE_LOST);
    for command in ["plan kit", "apply kit --node-id 1 n1", "verify kit"] {
        cluster.assert_refused(command, "kit-unusable", "restore collect");
    }
    cluster.shell("collect 0 2");
    for command in ["apply kit --node-id 1 n1", "verify kit"] {
        cluster.assert_refused(command, "step-missing", "restore plan");
    }
    cluster.shell("restore plan kit; apply 1");
    cluster.assert_refused("verify kit", "step-missing", "nodes 0, 2");
    cluster.shell("apply 2");
    cluster.assert_refused("verify kit", "step-missing", "node 0");
    cluster.shell("apply 0; restore verify kit");
}

#[test]
fn an_overlooked_survivor_keeps_its_disk_and_gets_a_new_plan() {
    let cluster = Cluster::unpack(ONE_LOST);
    cluster.shell("cp -a n2 old; collect 2; restore plan kit; apply 1 2");
    cluster.assert_refused("apply kit --node-id 0 n0", "node-unfit", "Keep the disk");
    cluster.shell("cp -r kit first; collect 0");
    cluster.assert_refused("verify kit", "step-missing", "plan again");
    cluster.assert_refused("collect kit n2", "restore-pending", "--undo");
    cluster.shell("restore plan kit; apply 0");
    cluster.assert_refused("apply kit --node-id 2 n2", "restore-pending", "--undo");
    cluster.assert_refused("verify kit", "step-missing", "nodes 1, 2");
    cluster.shell(
        "for n in 1 2; do restore apply kit --undo --node-id $n n$n; done
        diff -r -x '*-999' old n2; apply 1 2; restore verify kit",
    );
    cluster.shell("cp -r first/. kit");
    cluster.assert_refused("verify kit", "step-missing", "plan again");
    cluster.shell("restore plan kit; restore verify kit");
}

#[test]
fn a_repeated_step_changes_nothing() {
    let cluster = planned_cluster();
    cluster.shell("cp -a kit same; collect 0 2; restore plan kit; diff -r kit same; apply 0 1 2");
    let before = cluster.files();
    let kit = cluster.shell("ls kit");
    cluster.shell("restore plan kit; restore verify kit; apply 2 1 0; restore verify kit");
    assert_eq!(cluster.shell("ls kit"), kit);
    assert_eq!(cluster.files(), before);
}

#[test]
fn kits_merge_by_a_copy_in_any_order() {
    let cluster = Cluster::unpack(ONE_LOST);
    cluster.shell("restore collect k0 n0; restore collect k2 n2; cp -r k2 kit; cp -r k0 kit");
    cluster.assert_refused("plan kit", "kit-unusable", "inside the kit");
    cluster.shell(
        "rm -r kit/k0; cp -r k0/. kit; restore plan kit
        for n in 0 1 2; do cp -r kit/. k$n; restore apply k$n --node-id $n n$n; done
        for n in 2 0 1; do cp -r k$n/. kit; done; restore verify kit",
    );
    assert_eq!(cluster.shell("find k? kit n?/__cluster_metadata-0 -name __* -prune -perm /077 -print -o -perm /077 -print"), "");
}

#[test]
fn a_command_on_the_wrong_node_is_refused() {
    let cluster = planned_cluster();
    for (arguments, words) in [
        ("1 n0", "belongs to node 0"),
        ("2 n0", "belongs to node 0"),
        ("1 n1 n2", "belongs to node 2"),
        ("0 n1", "not the log directories"),
        ("0 n0 n1", "not the log directories"),
        ("7 n1", "does not cover"),
        ("1 n1 ./n1", "twice"),
        ("1 n1 n1/below", "twice"),
    ] {
        let command = format!("apply kit --node-id {arguments}");
        cluster.assert_refused(&command, "node-unfit", words);
    }
    cluster.assert_refused("apply kit n0", "usage", "--node-id");
    cluster.assert_refused("collect kit n1", "node-unfit", "no records");
    cluster.assert_refused("collect kit n0 n2", "node-unfit", "belongs to node 2");
    cluster.assert_refused("collect n0 kit", "kit-unusable", "not a restore kit");
    cluster.assert_refused(
        "collect n0/kit n0",
        "kit-unusable",
        "inside a log directory",
    );
    cluster.shell("apply 0 2; restore apply kit --node-id 1 n9");
    cluster.assert_refused("apply kit --node-id 1 n1", "node-changed", "--undo there");
    cluster.assert_refused("verify kit", "step-missing", "node 1");
    cluster.shell("restore apply kit --node-id 1 --undo n9; apply 1; restore verify kit");
}

#[test]
fn a_node_that_has_run_since_is_refused() {
    for change in [START_NODE_0, "truncate -s -1 n0/t-1/*.log", "rm -r n0/t-1"] {
        let cluster = planned_cluster();
        cluster.shell(change);
        cluster.assert_refused("apply kit --node-id 0 n0", "node-changed", "has run");
        cluster.shell("collect 0; restore plan kit; apply 0 1 2; restore verify kit");
        cluster.shell(START_NODE_0);
        cluster.assert_refused("apply kit --node-id 0 --undo n0", "node-changed", "has run");
        cluster.assert_refused("apply kit --node-id 0 n0", "node-changed", "has run");
        cluster.assert_refused("verify kit", "step-missing", "node 0");
    }
}

#[test]
fn a_lost_node_that_was_formatted_as_usual_is_restored() {
    let cluster = planned_cluster();
    cluster.shell("krabka-format --kafka-version 4.3.1 -t gTBb85_WRXu6oQgq-brTQw --node-id 1 --log-dir n1,more \
        --standalone --controller-listener localhost:9093; cp -r n1/__cluster_metadata-0 more; apply 0 2");
    cluster.assert_refused("verify kit", "step-missing", "node 1");
    cluster.shell("restore apply kit --node-id 1 n1,more; diff -r n[01]/__cluster_metadata-0");
    assert_eq!(
        cluster.run_json("quorum", "n0 n1 more n2")["findings"],
        json!([])
    );
    for node in ["n0", "n1 more", "n2"] {
        assert_eq!(
            cluster.run_json("doctor", node)["verdict"],
            "starts",
            "{node}"
        );
    }
}

#[test]
fn each_damaged_file_of_a_kit_is_named() {
    let cluster = planned_cluster();
    let files =
        cluster.shell("apply 0 >output; cp -a kit whole; find kit -type f ! -name forecast.txt");
    for file in files.lines() {
        let command = command_reading(file);
        for change in [
            "truncate -s -3 $f",
            "printf '~' | dd of=$f bs=1 seek=40 conv=notrunc",
        ] {
            cluster.shell(&format!("cp -a whole/. kit; f={file}; {change}"));
            cluster.assert_refused(command, "kit-unusable", file);
        }
    }
    cluster.shell("cp -a whole/. kit; truncate -s -3 kit/node-0*/*/*.log");
    cluster.assert_refused("apply kit --node-id 2 n2", "kit-unusable", "0.log");
    cluster.shell("sed -i s/:1,/:3,/ kit/kit.json");
    cluster.assert_refused("verify kit", "kit-unusable", "version 3");
}

#[test]
fn a_damaged_or_foreign_disk_stops_the_step() {
    for (change, words) in [
        ("mv n0/t-1 n0/old", "doctor"),
        ("gzip n0/__*/*.log", "doctor"),
        ("rm n0/meta.properties", "doctor"),
        ("rm n0/t-1/partition.metadata", "no topic id"),
        (
            "mv n0/t-1 n0/t-1.0123456789abcdef0123456789abcdef-future",
            "-future",
        ),
        (
            "cd n0/t-1; echo x >00000000000000000005.log.swap; : >x.log",
            "t-1",
        ),
    ] {
        let cluster = Cluster::unpack(POWER_CUT);
        cluster.shell(change);
        cluster.assert_refused("collect kit n0", "node-unfit", words);
    }
    let cluster = Cluster::unpack(POWER_CUT);
    cluster.shell("sed -i s/=gTB/=hTB/ n1/meta.properties; collect 0 1 2");
    cluster.assert_refused("plan kit", "no-plan", "cluster id");
    cluster.shell("rm -r n1/__cluster_metadata-0; restore collect kit --metadata-log-dir n1 n1");
    cluster.assert_refused("plan kit", "no-plan", "cluster id");
}

#[test]
fn a_broker_or_a_directory_that_is_left_out_is_asked_for() {
    let cluster = Cluster::unpack("clients-4.3.1");
    cluster.shell("collect 3");
    cluster.assert_refused("plan kit", "no-plan", "--lost-brokers");
    cluster.assert_refused("plan kit --lost-brokers 3,4", "no-plan", "both");
    cluster.assert_refused("plan kit --lost-brokers 4,9", "no-plan", "9");
    cluster.assert_refused("plan kit --retired-brokers 1,4", "no-plan", "voter");
    for (flag, nodes) in [("lost", json!([1, 2, 3, 4])), ("retired", json!([1, 2, 3]))] {
        let answer = cluster.restore_json(&format!("plan kit --{flag}-brokers 4"));
        assert_eq!(answer["awaitedNodes"], nodes);
    }
    cluster.shell("rm -r n? kit");
    krabka_format_tests::used_disks::killed_cluster(cluster.0.path());
    cluster.assert_refused(
        "collect kit n1/d1",
        "node-unfit",
        "missing from this command",
    );
    cluster.shell("restore collect kit n1/d2 n1/d1; plan_with_old_records; restore apply kit --node-id 1 n1/d1 n1/d2");
}

#[test]
fn the_sandbox_refuses_each_step() {
    let cluster = planned_cluster();
    let before = cluster.shell("find . -printf '%p %s %T@\\n' | sort");
    for step in [
        "collect kit n0",
        "plan kit",
        "apply kit --node-id 0 n0",
        "verify kit",
    ] {
        let output = (cluster.0).bash(&format!("krabka-format restore {step} --sandbox"));
        output.assert_output(2, "restore works only in the native program");
    }
    assert_eq!(
        cluster.shell("find . -printf '%p %s %T@\\n' | sort"),
        before
    );
}

#[test]
fn a_metadata_log_directory_that_is_left_out_is_asked_for() {
    let cluster = Cluster::unpack("prod-4.3.1");
    for command in ["collect kit n4/a n4/b", "collect kit n4/a n4/b empty"] {
        cluster.assert_refused(command, "node-unfit", "metadata.log.dir");
    }
    cluster.shell("restore collect kit n4/{a,b,m}; restore collect kit empty n4/{a,b}");
    cluster.shell("rm -r n4/m/__cluster_metadata-0; restore collect kit n4/{m,a,b}");
    let cluster = Cluster::unpack(POWER_CUT);
    cluster.shell("rm -r n0/__cluster_metadata-0");
    cluster.assert_refused("collect kit n0", "node-unfit", "--metadata-log-dir");
    cluster.shell(
        "restore collect kit --metadata-log-dir n0 n0; collect 1 2; restore plan kit; apply 0",
    );
}

#[test]
fn root_refuses_a_replacement_disk_that_the_user_of_kafka_cannot_write() {
    if skip_unless(require_root("only root can change owners")) {
        return;
    }
    let cluster = Cluster::unpack(ONE_LOST);
    cluster.shell("mkdir -m 555 n1 n8; chown 0 .; chown -R 1234 n0 n2");
    cluster.shell("collect 0; restore collect kit n2 n8; restore plan kit");
    for arguments in ["1 n1", "1 n1/below", "2 n2 n8"] {
        let command = format!("apply kit --node-id {arguments}");
        cluster.assert_refused(&command, "node-unfit", "chown");
    }
    cluster.shell("chown 1234 n1 n8");
    assert_finishes_on_writable_disks(&cluster);
}

#[test]
fn a_replacement_disk_that_this_user_cannot_write_is_refused() {
    // Root may write every directory, and the test above has its refusal.
    if require_root("").is_ok() {
        return root_refuses_a_replacement_disk_that_the_user_of_kafka_cannot_write();
    }
    let cluster = Cluster::unpack(ONE_LOST);
    cluster.shell("mkdir -m 555 n1 n8");
    cluster.shell("collect 0; restore collect kit n2 n8; restore plan kit");
    let answer = cluster.restore_json("apply kit --node-id 1 n1");
    assert_eq!(answer["exitCode"], 4, "{answer:#}");
    assert_finishes_on_writable_disks(&cluster);
}

fn assert_finishes_on_writable_disks(cluster: &Cluster) {
    cluster.assert_refused("verify kit", "step-missing", "nodes 0, 1, 2");
    cluster.shell(
        "chmod 755 n1 n8; apply 0 1; restore apply kit --node-id 2 n2 n8; restore verify kit",
    );
    assert_eq!(cluster.shell("find n? -user 0"), "");
}

#[test]
fn a_reused_kit_does_not_count_a_lost_node_as_a_survivor() {
    for collect in ["collect 0", "restore collect other n0; cp -r other/. kit"] {
        let cluster = planned_cluster();
        cluster.shell(&format!(
            "apply 0 1 2; {START_NODE_0}; rm -r n1 n2; {collect}"
        ));
        cluster.assert_refused("plan kit", "kit-unusable", "report of node 2");
    }
    // After an undo, a new report is no sign that the restored cluster has run.
    planned_cluster().shell(&format!(
        "apply 0; restore apply kit --undo --node-id 0 n0; {START_NODE_0}; collect 0; restore plan kit"
    ));
}

#[test]
fn a_krabka_node_is_not_collected() {
    let cluster = Cluster::unpack(ONE_LOST);
    cluster.shell(
        "krabka-format --krabka-version 1.0 --node-id 1 --log-dir n1 --standalone \
            --controller-listener localhost:9093; cp -r n0/t-1 n1",
    );
    cluster.assert_refused("collect kit n1", "no-plan", "krabka");
}

#[test]
fn a_broker_cannot_become_a_voter() {
    let cluster = Cluster::unpack("dedicated-4.4.0");
    cluster.shell("collect 4 6");
    let command = "plan kit --lost-brokers 5 --new-addresses 1@a:9093,2@b:9093,4@c:9093";
    cluster.assert_refused(command, "no-plan", "broker");
}

/// Before `metadata.version` 3.7, controllers do not register, so a snapshot names no voter.
#[test]
fn a_plan_needs_a_voter() {
    let cluster = Cluster::unpack("dedicated-4.4.0");
    let snapshot = golden::path("metadata-logs/3.5.2/00000000000000000021-0000000001.checkpoint");
    cluster.shell(&format!(
        "mkdir -p n1/__cluster_metadata-0; cp '{}' n1/__cluster_metadata-0
        sed 's/^node.id=.*/node.id=1/' n4/meta.properties >n1/meta.properties; collect 1",
        snapshot.display()
    ));
    cluster.assert_refused("plan kit", "no-plan", "--new-addresses");
}

#[test]
fn a_report_under_the_name_of_another_node_is_refused() {
    let cluster = planned_cluster();
    cluster.shell(
        "cd kit; rm -r node-2-*; for name in node-0-*; do cp -a $name ${name/-0-/-2-}; done",
    );
    cluster.assert_refused("plan kit", "kit-unusable", "node-2-");
}

#[test]
fn a_kit_that_a_copy_has_opened_to_others_is_closed_again() {
    let cluster = Cluster::unpack(ONE_LOST);
    for step in ["collect 0", "collect 2; restore plan kit"] {
        let mode = cluster.shell(&format!(
            "mkdir -p kit; chmod 755 kit; {step}; stat -c %a kit"
        ));
        assert!(mode.ends_with("\n700\n"), "{step}: {mode}");
    }
}

#[test]
fn a_lost_node_gets_the_owner_of_its_volume() {
    if skip_unless(require_root("only root can change owners")) {
        return;
    }
    let cluster = planned_cluster();
    let output = cluster.shell("restore apply kit --node-id 1 n1 2>&1");
    assert!(output.contains("belong to root"), "{output}");
    cluster.shell(
        "restore apply kit --undo --node-id 1 n1; install -d -o 1234 volume
        restore apply kit --node-id 1 volume/n1; ! find volume ! -user 1234 | grep .",
    );
}

#[test]
fn only_root_is_told_that_a_lost_node_belongs_to_root() {
    let cluster = planned_cluster();
    let is_root = cluster.shell("id -u") == "0\n";
    let output = cluster.shell("restore apply kit --node-id 1 n1 2>&1");
    assert_eq!(output.contains("belong to root"), is_root, "{output}");
}

#[test]
fn unlisted_files_do_not_change_a_plan() {
    let cluster = planned_cluster();
    cluster.shell("apply 0");
    let expected = cluster.restore_json("plan kit");
    cluster.shell(
        r#"for f in $(find kit -mindepth 1); do echo junk | tee "${f%/*}/._${f##*/}" "$f~"; done
        for d in kit/node-*/__*0; do echo junk >$d/00000000000000009999.log; done"#,
    );
    assert_eq!(cluster.restore_json("plan kit"), expected);
    cluster.shell("apply 1 2; restore verify kit; diff -r n[01]/__cluster_metadata-0");
}

#[test]
fn a_huge_file_is_refused_within_256_mib() {
    let cluster = planned_cluster();
    let files =
        cluster.shell("apply 0 >output; cp -a kit whole; find kit -type f ! -name forecast.txt");
    for file in files.lines() {
        let command = command_reading(file);
        let output = cluster.0.bash(&format!(
            "cp -a whole/. kit; truncate -s 900M {file}; ulimit -v 262144
            krabka-format restore {command}"
        ));
        output.assert_output(3, file);
    }
}

#[test]
fn a_large_plan_is_read_only_if_its_checksum_matches() {
    let cluster = planned_cluster();
    cluster.shell(
        r#"{ printf %5000000s; tail -c +100 kit/plan.json | head -c -2; } >content
        { printf '{"version":1,"sha256":"%.64s","content":' "$(sha256sum content)"
          cat content; printf '}\r\n'; } >kit/plan.json
        ulimit -v 262144; apply 0; sed -i 's/  / /' kit/plan.json"#,
    );
    cluster.assert_refused("verify kit", "kit-unusable", "plan.json");
}

#[test]
fn a_replacement_disk_has_to_be_mounted() {
    if skip_unless(require_mount_namespace()) {
        return;
    }
    let cluster = Cluster::unpack(ONE_LOST);
    // The kit records the owner of the disks, so each step has to see the same user ids.
    cluster.shell("for n in 0 2; do unshare -r krabka-format restore collect kit n$n; done");
    cluster.shell("restore plan kit");
    cluster.shell(
        r#"mkdir etc volume disk; echo "LABEL=kafka $PWD/volume xfs nofail 0 2" >etc/fstab"#,
    );
    let apply_after = |mount: &str| {
        cluster.0.bash(&format!(
            "unshare -rm sh -ec 'mount --bind etc /etc; {mount}; \
             krabka-format restore apply kit --node-id 1 volume/data --json'"
        ))
    };
    let refusal = apply_after(":").json();
    assert_eq!(refusal["error"]["code"], "volume-not-mounted", "{refusal}");
    assert_eq!(cluster.shell("ls -A volume"), "");
    apply_after("mount --bind disk volume").assert_output(0, "");
    cluster.shell("test -f disk/data/meta.properties");
}
