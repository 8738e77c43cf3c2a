//! Tests that this version applies and verifies the restore kits of earlier releases, and that each
//! kit's own script finishes the restore.

use krabka_format_kafka_tests::cluster::ports;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden::unpack;

use super::recorded::NO_EXPIRY;
use super::{audit, steps};
use crate::base::Baseline;
use crate::cluster::{Cluster, Quorum, Roles};
use crate::tools;

const NODES: [u32; 3] = [0, 1, 2];

fn recorded_cluster(release: &str) -> Cluster {
    let mut cluster =
        Cluster::unformatted(Release::V4_3_1, Roles::Combined, Quorum::Dynamic, &NODES);
    unpack(&format!("released/{release}.tar.gz"), cluster.home.path());
    tools::install_command_line_tools(&cluster.home);
    let voters: Vec<_> = ports::RECORDED
        .map(|port| format!("127.0.0.1:{port}"))
        .collect();
    for (id, voter) in NODES.into_iter().zip(&voters) {
        cluster.run(&format!(
            "mkdir n{id}; mv {release}-kit/planned/n{id} n{id}/d1"
        ));
        let directory = format!("{}/d1", cluster.directory(id));
        let settings = cluster.settings(id);
        let listeners = format!(
            "CONTROLLER://{voter},PLAINTEXT://{}",
            settings.client_address()
        );
        settings
            .set("listeners", &listeners)
            .bootstrap(&voters)
            .log_directories(&[&directory]);
    }
    for (key, value) in NO_EXPIRY {
        cluster.set_all(key, value);
    }
    cluster
}

/// The kits use the same ports, so they run in sequence.
#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn released_kits_are_applied_verified_and_finished() {
    finish_kit_of("e69b76dc", "");
    finish_kit_of("bb833c8b", "");
    // From this release on, the script turns unclean elections back on only if it is asked to.
    finish_kit_of("37354a14", "--release-all");
    finish_kit_of("ccbd76de", "--release-all");
    finish_kit_of("7e4ab0f9", "--release-all");
    finish_kit_of("be153bcb", "--release-all");
    finish_kit_of("282a5efc", "--release-all");
    finish_kit_of("fd37b789", "--release-all");
}

fn finish_kit_of(release: &str, script_flags: &str) {
    let mut base = Baseline::from_disks(recorded_cluster(release));
    base.trial("ReleasedKit", |base| {
        let surviving = audit::on_disks(&base.cluster, "");
        assert!(surviving.len() >= 120, "{}", surviving.len());
        base.cluster
            .run(&format!("mv {release}-kit/planned/kit aside"));
        steps::apply(&base.cluster, &NODES);
        steps::succeed(&base.cluster, "verify aside/kit");
        // The script of 0.4.0 does not wait for the replicas.
        base.start_and_sync();
        let topics = base.rebalance();
        steps::run_script(&base.cluster, "sh", script_flags).assert_output(0, steps::FINISHED);
        let served = audit::consume(&base.cluster, &topics, "-o beginning");
        audit::assert_contains(&served, &surviving, "the cluster");
        format!(
            "served {}, new {}",
            surviving.len(),
            base.assert_new_records_arrive(&topics)
        )
    });
    base.assert_passed();
}
