//! Real nodes run with the arguments of `deploy/statefulset.yaml`, each with a pod's names.

use std::fs;

use krabka_format_kafka_tests::cluster::manifest::StatefulSet;
use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::suite::Context;

use crate::broker::{Broker, broker_program};
use crate::ledger::Ledger;
use crate::network::{Host, Network};

trials!(the_pods_survive_a_lost_volume_and_wait_after_two);

struct Pods {
    context: Context,
    set: StatefulSet,
    network: Network,
}

impl Pods {
    fn format(&self, pod: usize) -> Run {
        (self.context).run(&self.set.arguments_in_network(pod, self.set.init()))
    }

    fn start(&self, pod: usize) -> Broker {
        self.format(pod).assert_code(0);
        let mut command = self.network.on(pod);
        command.arg(broker_program());
        command.args(self.set.arguments_in_network(pod, self.set.main()));
        Broker::spawn(&mut command, &self.context.dir().join(format!("{pod}.log")))
    }

    fn lose_volume(&self, pod: usize) {
        fs::remove_dir_all(self.set.volume(pod, "data").join("node")).unwrap();
        let refusal = self.format(pod);
        refusal.assert_code(3).assert_stderr_contains("lacks node");
    }
}

fn the_pods_survive_a_lost_volume_and_wait_after_two() {
    let context = Context::new(Form::Native);
    let hosts = [0, 1, 2].map(|pod| Host {
        own_name: format!("controller-{pod}"),
        public_names: format!(
            "controller-{pod}.controller controller-{pod}.controller.default.svc"
        ),
    });
    let mut pods = Pods {
        set: StatefulSet::deploy("statefulset.yaml", context.dir()),
        network: Network::new(context.dir(), &hosts),
        context,
    };
    let [first, second, third] = [0, 1, 2].map(|pod| pods.start(pod)).map(Broker::ready);
    let servers = "controller-0.controller:9092,controller-2.controller:9092";
    let mut ledger = Ledger::new(pods.context.dir(), servers);
    ledger.create_topic(&[&[1, 2, 0], &[2, 0, 1], &[0, 1, 2]]);
    ledger.wait_in_sync(3);
    ledger.extend_and_check();
    pods.set.expire_bootstrap_deadline();

    drop(second);
    pods.lose_volume(1);
    ledger.wait_in_sync(2);
    ledger.extend_and_check();
    pods.set.set_replaced_pod(Some(1));
    let second = pods.start(1).ready();
    pods.set.set_replaced_pod(None);
    let node = pods.set.volume(1, "data").join("node");
    let written = pods.context.meta_properties(node.to_str().unwrap());
    ledger.wait_for_voter(1, &written["directory.id"]);
    ledger.wait_in_sync(3);
    ledger.extend_and_check();

    drop((first, second, third));
    let restarted = [0, 1, 2].map(|pod| pods.start(pod)).map(Broker::ready);
    ledger.wait_in_sync(3);
    ledger.extend_and_check();

    // Two empty volumes would be a majority, so both pods must wait.
    drop(restarted);
    pods.lose_volume(0);
    pods.lose_volume(1);
}
