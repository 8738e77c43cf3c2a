//! Compares both tools on the configurations that Kafka ships, and on the scenarios of Kafka's own
//! tests.

use crate::compare::{Case, EARLIER, assert_conform, assert_conform_to};
use crate::stock_config;

const STATIC: &str = "controller.quorum.voters=2@localhost:9093\n";
const DYNAMIC: &str = "controller.quorum.bootstrap.servers=localhost:9093\n";
const BROKER: &str = "process.roles=broker\nnode.id=3\nlisteners=PLAINTEXT://:9092\n";
const VOTERS: &str = "2@localhost:9093:K90IZ-0DRNazJ49kCZ1EMQ,3@[::1]:9094:aUARLskQTCW4qCZDtS_cwA";

/// Returns a case on controller 2. `F` stands for the command that formats it.
fn case(properties: &[&str], lines: &[&str]) -> Case {
    let controller = "process.roles=controller\nnode.id=2\nlisteners=CONTROLLER://:9093\n\
                      controller.listener.names=CONTROLLER\nlog.dirs=~/a,~/b\n";
    let line = |line: &&str| match line.strip_prefix('F') {
        Some(flags) => format!("format -c -t XcZZOzUqS4yHOjhMQB6JLQ{flags}"),
        None => (*line).to_owned(),
    };
    Case {
        properties: [controller, &properties.concat()].concat(),
        lines: lines.iter().map(line).collect(),
    }
}

fn shipped_configurations() -> Vec<Case> {
    let mut cases = Vec::new();
    for name in ["server", "server of 3.9", "broker", "controller"] {
        for flags in [
            "",
            "--standalone",
            "-N",
            "-I 1@localhost:9093:K90IZ-0DRNazJ49kCZ1EMQ",
        ] {
            let format = format!("format -t x -c {flags}");
            cases.push(Case {
                properties: stock_config(name, [9092, 9093], "~/kraft-logs"),
                lines: vec![
                    format.clone(),
                    "info -c".into(),
                    format.clone(),
                    format + " -g",
                ],
            });
        }
    }
    cases
}

#[test]
fn formats_the_shipped_configurations() {
    assert_eq!(assert_conform(&shipped_configurations()), 11);
}

fn disks() -> [Case; 12] {
    let situations: [&[&str]; 12] = [
        &[
            "F",
            "!cd ~/a; mv meta.properties ..; ln -s ../meta.properties .",
            "info -c",
            "F -g",
        ],
        &["info -c", "!mkdir ~/a", "info -c", "!mkdir ~/b", "info -c"],
        &["!touch ~/a", "info -c"],
        &["!touch ~/b", "F", "info -c", "F -g"],
        &[
            "F",
            "F",
            "F -g",
            "!rm -r ~/b",
            "info -c",
            "F",
            "F -g",
            "info -c",
        ],
        &["F", "!rm -r ~/a", "F -g", "info -c"],
        &["F", "format -c -t other -g"],
        &[
            "F",
            "!sed -i s/node.id=2/node.id=5/ ~/b/meta.properties",
            "info -c",
            "F -g",
        ],
        &[
            "F",
            "!sed -i s/=Xc/=Yc/ ~/b/meta.properties",
            "info -c",
            "F -g",
        ],
        &[
            r"!mkdir ~/a; printf 'version=0\nbroker.id=2\ncluster.id=XcZZOzUqS4yHOjhMQB6JLQ\n' >~/a/meta.properties",
            "info -c",
            "F -g",
        ],
        &[
            "!mkdir -p ~/a/lost+found ~/b; touch ~/b/notes",
            "F",
            "info -c",
        ],
        &["F", "!rm ~/*/meta.properties", "info -c", "F", "info -c"],
    ];
    situations.map(|lines| case(&[STATIC], lines))
}

#[test]
fn treats_existing_disks_as_kafka_does() {
    assert_conform(&disks());
}

fn command_lines() -> Vec<Case> {
    let voters = format!("-I {VOTERS}");
    let both = format!("-s -I {VOTERS}");
    let unstable = "unstable.feature.versions.enable=true\n";
    let mut cases = Vec::new();
    for properties in [
        &[STATIC][..],
        &[DYNAMIC],
        &[STATIC, BROKER],
        &[DYNAMIC, BROKER],
        &[STATIC, unstable],
    ] {
        for flags in [
            "",
            "-s",
            "-N",
            &voters,
            &both,
            "-s -N",
            "-I 2@localhost",
            "-r 3.8-IV0",
            "-r 3.3",
            "-r 3.2",
            "-r 4.4",
            "-r 4.5-IV0",
            "-r latest",
            "-s -r 3.8",
            "-f metadata.version=20",
            "-f metadata.version=6",
            "-r 3.7 -f metadata.version=20",
            "-f kraft.version=1",
            "-f kraft.version=0",
            "-s -f kraft.version=0",
            "-N -f kraft.version=0",
            "-f group.version=0 -f transaction.version=1",
            "-f group.version=0 -f group.version=1",
            "-f group.version=9",
            "-f no.such=1",
            "-f group.version",
            "-f group.version=x",
            "-r 3.9 -f eligible.leader.replicas.version=1",
            "-S SCRAM-SHA-512=[name=a,password=p] -S SCRAM-SHA-256=[name=b,password=q,iterations=8192]",
            "-r 3.4 -S SCRAM-SHA-512=[name=a,password=p]",
            "-t last -r3.9 --rel=4.0 --ig",
            "--i",
            "--nothing",
            "extra",
            "-r",
            "-gs",
            "-g=1",
        ] {
            cases.push(case(properties, &[&format!("F {flags}")]));
        }
    }
    cases
}

#[test]
fn accepts_and_refuses_the_same_flags() {
    assert!(assert_conform(&command_lines()) > 40);
}

#[test]
#[ignore = "make test-nodes SUITE=releases"]
fn answers_as_earlier_releases() {
    let mut cases = shipped_configurations();
    cases.extend(disks().into_iter().chain(command_lines()));
    assert!(assert_conform_to(&EARLIER, &cases) > 40);
}

#[test]
fn answers_the_same_about_features() {
    let lines = [
        "version-mapping",
        "version-mapping -r 3.3-IV3",
        "version-mapping --release-version 4.2",
        "version-mapping -r 4.4",
        "version-mapping -r 2.9-IV2",
        "version-mapping -r invalid",
        "feature-dependencies",
        "feature-dependencies -f transaction.version=2 -f group.version=1 -f metadata.version=17",
        "feature-dependencies -f eligible.leader.replicas.version=1 -f kraft.version=1",
        "feature-dependencies -f unknown.feature=1",
        "feature-dependencies -f transaction.version=1000",
        "feature-dependencies -f metadata.version=1000",
        "feature-dependencies -f metadata.version=invalid",
        "feature-dependencies -f metadata.version",
        "info",
        "",
    ];
    assert!(assert_conform(&lines.map(|line| case(&[], &[line]))) > 4);
}
