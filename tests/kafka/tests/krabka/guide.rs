//! Real nodes run with the files and commands of `docs/guide/krabka.md`.

use std::fs;

use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::shell;
use krabka_format_tests::guide::{self, WORKSTATION};
use krabka_format_tests::suite::Context;
use serde_json::json;

use crate::broker::{Broker, search_path};
use crate::ledger::{Ledger, TOPIC};
use crate::network::{Host, Network};

trials!(
    the_single_node_serves_a_group,
    the_secured_node_enforces_its_logins_and_acls,
    the_cluster_survives_an_added_an_unmounted_and_a_lost_disk,
);

const HOSTS: [&str; 3] = ["c1", "c2", "c3"];

/// The hosts of the guide, with the files of one of its sections.
struct Site {
    context: Context,
    network: Network,
    page: String,
}

impl Site {
    fn prepare(heading: &str) -> Self {
        let context = Context::new(Form::Native);
        let page = guide::read("krabka");
        guide::run_guide(&context, guide::section(&page, heading), "");
        let hosts = HOSTS.map(|name| Host {
            own_name: name.into(),
            public_names: name.into(),
        });
        Self {
            network: Network::new(context.dir(), &hosts),
            context,
            page,
        }
    }

    /// Returns the shell block of a section.
    fn block(&self, heading: &str) -> &str {
        let (_, rest) = guide::section(&self.page, heading)
            .split_once("```sh\n")
            .unwrap();
        rest.split_once("```").unwrap().0.trim()
    }

    fn run(&self, host: usize, folder: &str, line: &str) -> Broker {
        let mut command = self.network.on(host);
        command.args(["sh", "-c", &format!("exec env {line}")]);
        command.env("PATH", search_path(self.context.dir()));
        let folder = self.context.dir().join(folder);
        Broker::spawn(command.current_dir(&folder), &folder.join("broker.log"))
    }

    fn start(&self, host: usize) -> Broker {
        self.run(host, HOSTS[host], &format!("sh start.sh {}", host + 1))
    }

    fn start_all(&self) -> [Broker; 3] {
        [0, 1, 2].map(|host| self.start(host)).map(Broker::ready)
    }

    fn edit(&self, host: usize, script: &str) {
        shell(script, &self.context.dir().join(HOSTS[host]));
    }
}

/// The node listens on the loopback interface, so it runs beside the client.
fn the_single_node_serves_a_group() {
    let site = Site::prepare("A single node");
    let flags = site.block("A single node").replace('\\', "");
    let flags = flags.strip_prefix("krabka-broker").unwrap();
    let _node = Broker::with_flags(&site.context.dir().join(WORKSTATION), "1", flags).ready();
    let mut ledger = Ledger::new(site.context.dir(), "localhost:9092");
    ledger.create_topic(&[&[1]]);
    ledger.extend_and_check();
    ledger.check_in_group();
}

fn the_secured_node_enforces_its_logins_and_acls() {
    let site = Site::prepare("A secured node");
    let _node = site
        .run(0, WORKSTATION, site.block("A secured node"))
        .ready();
    let users = fs::read_to_string(site.context.path("workstation/users.scram")).unwrap();
    let login = |user: &str, suffix: &str| {
        let (_, rest) = users.split_once(&format!("name={user},password=")).unwrap();
        let (password, _) = rest.split_once(']').unwrap();
        json!({
            "bootstrap.servers": "c1:9092",
            "security.protocol": "SASL_PLAINTEXT",
            "sasl.mechanism": "SCRAM-SHA-512",
            "sasl.jaas.config": format!(
                "org.apache.kafka.common.security.scram.ScramLoginModule required \
                 username=\"{user}\" password=\"{password}{suffix}\";"
            ),
        })
    };
    let mut ledger = Ledger::new(site.context.dir(), "c1:9092");
    ledger.config = login("admin", "");
    ledger.create_topic(&[&[1]]);
    ledger.extend_and_check();
    ledger.check_in_group();
    ledger.call("createTopic", json!({"topic": "other", "partitions": 1}));
    let mut write = |config, topic| {
        let record = json!({"topic": topic, "values": ["one"]});
        let result = ledger.client.call(&config, "produce", record);
        result.err().map(|error| error.error)
    };
    assert_eq!(write(login("app", ""), TOPIC), None);
    let denied = write(login("app", ""), "other");
    assert_eq!(denied.as_deref(), Some("TopicAuthorizationException"));
    let wrong = write(login("app", "-wrong"), TOPIC);
    assert_eq!(wrong.as_deref(), Some("SaslAuthenticationException"));
    for port in [9093, 9094] {
        assert!(std::net::TcpStream::connect(("c1", port)).is_err());
    }
}

fn the_cluster_survives_an_added_an_unmounted_and_a_lost_disk() {
    let site = Site::prepare("A cluster");
    let [first, second, third] = site.start_all();
    let mut ledger = Ledger::new(site.context.dir(), "c1:9092,c2:9092");
    for host in 0..3 {
        site.edit(host, "echo FOUND_UNTIL=2026-01-31T12:00:00Z >>cluster.env");
    }

    third.stop();
    site.edit(
        2,
        "sed -i 's|--controller-auto-join|& --extra-log-dirs disk2/data|' start.sh",
    );
    let third = site.start(2).ready();
    site.edit(
        2,
        "sed -i '/^krabka-format/s|krabka/data|&,disk2/data|' start.sh",
    );
    ledger.create_topic(&[&[3, 1, 2], &[3, 2, 1], &[1, 2, 3], &[2, 3, 1]]);
    ledger.wait_in_sync(3);
    ledger.extend_and_check();
    site.edit(2, "ls -d disk2/data/orders-*");

    drop((first, second, third));
    site.edit(2, "mv disk2 unmounted && mkdir disk2");
    let refusal = site.start(2).failed();
    assert!(refusal.contains("mount it"), "{refusal}");
    site.edit(2, "rmdir disk2 && mv unmounted disk2");
    let [_first, _second, third] = site.start_all();
    ledger.wait_in_sync(3);
    ledger.extend_and_check();

    drop(third);
    site.edit(2, "rm -r var disk2");
    let refusal = site.start(2).failed();
    assert!(refusal.contains("lacks node 3"), "{refusal}");
    ledger.wait_in_sync(2);
    ledger.extend_and_check();
    let _third = site.run(2, "c3", site.block("Replace a lost disk")).ready();
    let written = site.context.meta_properties("c3/var/lib/krabka/data");
    ledger.wait_for_voter(3, &written["directory.id"]);
    ledger.wait_in_sync(3);
    ledger.extend_and_check();
}
