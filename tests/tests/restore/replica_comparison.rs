//! Tests how `quorum` and `doctor` report torn, lost and lagging replicas in a stopped cluster.

use serde_json::{Value, json};

use crate::{ONE_LOST, POWER_CUT, Site};

fn at_risk(answer: &Value, node: i32) -> usize {
    let risks = answer["risks"].as_array().unwrap().iter();
    risks
        .filter(|it| it["nodeId"] == node)
        .map(|it| it["partitions"].as_array().unwrap().len())
        .sum()
}

#[test]
fn a_torn_replica_is_a_loss_only_if_a_checkpoint_shows_it() {
    let site = Site::of(POWER_CUT);
    site.shell("for n in n?; do krabka-format quorum --json --log-dir $n >$n.json; done");
    for arguments in ["n?", "n?.json"] {
        let answer = site.ask("quorum", arguments);
        assert_eq!(answer["exitCode"], 3);
        assert_eq!([0, 1, 2].map(|node| at_risk(&answer, node)), [0, 0, 6]);
    }
    let text = site.shell("rm n?/replication-offset-checkpoint; krabka-format quorum n?");
    for words in [
        "t-0, t-1, t-2, u-0, u-1, u-2",
        "may never have been acknowledged",
        "restore collect",
    ] {
        assert!(text.contains(words), "{text}");
    }
    site.shell("cp -r n1/[tu]-? n2");
    assert_eq!(site.ask("quorum", "n?")["findings"], json!([]));
    site.shell("rm -r n1/t-0");
    assert_eq!(site.ask("quorum", "n?")["exitCode"], 3);
}

#[test]
fn a_lost_or_lagging_replica_is_named() {
    let answer = Site::of(ONE_LOST).ask("quorum", "n?");
    assert_eq!(at_risk(&answer, 1), 9);
    assert!(!answer.to_string().contains("election-type"));
    let answer = Site::of("behind-4.3.1").ask("quorum", "n?");
    assert_eq!((at_risk(&answer, 2), &answer["exitCode"]), (9, &json!(0)));
}

#[test]
fn doctor_points_to_quorum_after_an_unclean_stop() {
    let text = Site::of(POWER_CUT).shell("krabka-format doctor n2");
    assert!(text.contains("krabka-format quorum"), "{text}");
}

#[test]
fn a_script_without_reports_works_on_the_whole_only_survivor() {
    for (archive, question) in [
        ("settings-3.9.1", "n3"),
        ("settings-3.9.1", "--log-dir n3"),
        ("twice-4.3.1", "n3"),
    ] {
        let site = Site::of(archive);
        let answer = site.ask("quorum", question);
        site.0.write("answers/3.json", answer.to_string());
        let mut steps = answer["recovery"]["steps"].as_array().unwrap().iter();
        let command = steps.find_map(|step| step["command"].as_str()).unwrap();
        site.shell(&format!(
            "FROM=n3 DIR=old; {command}; REPORTS=answers DIR=new; {command}
             diff -r {{old,new}}/__cluster_metadata-0; mkdir part; cp -r n3/meta* n3/__cl* part"
        ));
        site.0
            .bash(&format!("FROM=part DIR=other; {command}"))
            .assert_output(3, "Set REPORTS");
    }
}
