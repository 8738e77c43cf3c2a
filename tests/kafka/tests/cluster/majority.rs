//! Two of three voters lose their disks.

use krabka_format_kafka_tests::cluster::until;
use serde_json::{Value, json};

use crate::cluster::{Cluster, Roles, VOTERS};
use crate::ledger::Ledger;
use crate::table::ask_quorum;

/// Follows the steps that `quorum` prints. Returns its reason if it prints none.
pub(crate) fn recover(
    cluster: &mut Cluster,
    ledger: &mut Ledger,
    survivor: u32,
) -> Result<(), String> {
    for id in VOTERS.iter().filter(|id| **id != survivor) {
        cluster.home.bash(&format!("rm -r n{id}")).says(0, "");
    }
    let answer = ask_quorum(cluster);
    let steps = answer["recovery"]["steps"].as_array().unwrap();
    if let Some(why) = answer["recovery"]["refused"].as_str() {
        assert!(steps.is_empty(), "{answer}");
        return Err(why.into());
    }
    assert_eq!(cluster.roles, Roles::Dedicated, "{answer}");
    assert!(!steps.is_empty(), "{answer}");
    for step in steps {
        let ids: Vec<u32> = serde_json::from_value(step["nodes"].clone()).unwrap();
        if let Some(command) = step["command"].as_str() {
            let script = format!("DIR=n{}/d1; {command}", ids[0]);
            cluster.home.bash(&script).says(0, "");
        } else if ids.is_empty() {
            cluster.start(&cluster.brokers());
        } else {
            // A controller needs no second directory, and the steps format none.
            for id in ids.iter().filter(|id| **id != survivor) {
                let only = format!("{}/d1", cluster.directory(*id));
                cluster.set(*id, "log.dirs", &only);
            }
            cluster.start(&ids);
            wait_for_no_lag(cluster, ledger, &ids);
        }
    }
    Ok(())
}

fn wait_for_no_lag(cluster: &Cluster, ledger: &mut Ledger, ids: &[u32]) {
    until("no lag", || {
        let voters = ledger.call_with(&cluster.controller_client(), "quorum", &json!({}));
        let end = |voter: &Value| voter["end"].as_i64();
        let latest = voters.as_object().unwrap().values().map(end).max()?;
        let mut ends = ids.iter().map(|id| end(&voters[id.to_string()]));
        ends.all(|end| end == latest).then_some(())
    });
}
