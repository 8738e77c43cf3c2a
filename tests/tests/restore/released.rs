//! Restores that a release planned, began or finished must end with the files that it wrote.

use krabka_format_tests::golden::unpack;
use krabka_format_tests::storage::KafkaHome;

use crate::Cluster;

const RELEASES: [&str; 8] = [
    "e69b76dc", "bb833c8b", "37354a14", "ccbd76de", "7e4ab0f9", "be153bcb", "282a5efc", "fd37b789",
];

/// Unpacks the kit and the nodes in the given state, and the finished restore as `expected`.
fn released_cluster(release: &str, state: &str) -> Cluster {
    let cluster = Cluster(KafkaHome::with_version("4.3.1"));
    unpack(&format!("released/{release}.tar.gz"), cluster.0.path());
    cluster.shell(&format!(
        "cp -a {release}-kit/{state}/* .; mv {release}-kit/finished expected"
    ));
    cluster
}

fn apply_and_compare(cluster: &Cluster) {
    cluster.shell("apply 0 1 2; restore verify kit");
    // The record of a repair has since gained a version field.
    cluster.shell(
        r#"for f in n?/*-999/*/done.json; do
            cmp -s $f expected/$f || sed -i 's/^{/{"version":1,/' expected/$f
        done"#,
    );
    // An unfinished copy stays in the repair folder, as everything that a restore sets aside.
    cluster.shell("for node in n0 n1 n2; do diff -r -x 'partial-*' expected/$node $node; done");
}

#[test]
fn applies_a_kit_that_a_release_planned() {
    for release in RELEASES {
        apply_and_compare(&released_cluster(release, "planned"));
    }
}

#[test]
fn finishes_a_restore_that_a_release_began() {
    for release in RELEASES {
        let cluster = released_cluster(release, "interrupted");
        cluster.assert_refused("verify kit", "step-missing", "nodes 1, 2");
        apply_and_compare(&cluster);
    }
}

#[test]
fn leaves_a_restore_that_a_release_finished_unchanged() {
    for release in RELEASES {
        let cluster = released_cluster(release, "finished");
        let before = cluster.files();
        cluster.shell("restore verify kit");
        apply_and_compare(&cluster);
        assert_eq!(cluster.files(), before);
    }
}

#[test]
fn undoes_a_restore_that_a_release_finished() {
    for release in RELEASES {
        released_cluster(release, "finished").shell(&format!(
            "for id in 0 2; do
                restore apply kit --undo --node-id $id n$id
                diff -r -x __cluster_metadata-999 {release}-kit/planned/n$id n$id
            done"
        ));
    }
}

/// The cluster had no default for unclean elections, and the topic `u` had enabled them.
#[test]
fn a_second_restore_reads_the_original_settings_from_the_spellings_of_bb833c8b() {
    let cluster = released_cluster("bb833c8b", "finished");
    // With its repair folder, a node that has not started refuses another restore.
    cluster.shell("rm -r kit n?/*-999; collect 0 2; restore plan kit");
    assert_eq!(
        cluster.shell("grep ^unclean kit/finish.facts"),
        "unclean brokers default unset\nunclean topics u true\n"
    );
}

#[test]
fn absent_nodes_need_a_new_plan_in_a_kit_of_e69b76dc() {
    let cluster = released_cluster("e69b76dc", "planned");
    cluster.shell("apply 0 2");
    cluster.assert_refused("verify kit --absent-nodes 1", "step-missing", "--undo");
    cluster.shell(
        "for id in 0 2; do restore apply kit --undo --node-id $id n$id; done
        restore plan kit; apply 0 2; restore verify kit --absent-nodes 1",
    );
}
