//! Fills, locks and rolls back whole disks of stopped clusters. No start that `doctor` and `quorum` pass
//! may fail or lose a record. `KRABKA_FORMAT_SEED` selects other accidents.

use std::env;

use krabka_format_tests::random::Random;

use crate::broker::Broker;
use crate::cluster::{Cluster, Shape, fill, lock, release};

trials!(of_a_single_node, of_three_voters, of_separate_roles);

fn of_a_single_node() {
    compare(Shape::Single);
}

fn of_three_voters() {
    compare(Shape::ThreeVoters);
}

fn of_separate_roles() {
    compare(Shape::SeparateRoles);
}

fn compare(shape: Shape) {
    let mut cluster = Cluster::formatted(shape);
    cluster.found().into_iter().rev().for_each(Broker::stop);
    cluster.shell("mkdir old && cp -a n?/ old");
    let nodes = cluster.start_all();
    cluster.write();
    let expected = cluster.read();
    assert_eq!(expected.len(), 12);
    drop(nodes);
    assert_eq!(cluster.alarms(), [""; 0], "a healthy, killed cluster");
    cluster.shell("mkdir killed && cp -a n?/ killed");

    let seed = env::var("KRABKA_FORMAT_SEED").map_or(1, |seed| seed.parse().unwrap());
    let mut random = Random::new(seed);
    let brokers: Vec<usize> = (cluster.nodes().into_iter())
        .filter(|node| cluster.roles(*node) != "controller")
        .collect();
    let mut missed = Vec::new();
    for name in ["a", "b"] {
        for kind in ["fill", "lock", "roll back"] {
            let disk = &format!(
                "n{}/{name}",
                brokers[random.below(u64::try_from(brokers.len()).unwrap())]
            );
            let (accident, clean_up) = match kind {
                "fill" => (fill(disk), release(disk)),
                "lock" => (lock(disk), release(disk)),
                _ => (
                    format!("rm -r {disk} && cp -a old/{disk} {disk}"),
                    ":".into(),
                ),
            };
            cluster.shell(&accident);
            let alarms = cluster.alarms();
            let works = cluster.serves(&expected);
            println!("{shape:?} | {kind} {disk} | works: {works} | {alarms:?}");
            missed.extend((alarms.is_empty() && !works).then_some(accident));
            cluster.shell(&format!("{clean_up} && rm -r n?/ && cp -a killed/. ."));
        }
    }
    assert_eq!(missed, [""; 0]);
}
