//! The edits. None says what its verdict should be: the cluster decides that.

use krabka_format_kafka_tests::cluster::ports;
use krabka_format_kafka_tests::release::Release;

use crate::deployment::{Deployment, Node, Quorum, Software};

/// Changes a deployment. The number is the position of a node, chosen by the seed.
type Change = fn(&mut Deployment, usize);

#[derive(Clone, Copy)]
pub(crate) struct Edit {
    pub(crate) name: &'static str,
    pub(crate) change: Change,
    /// What the finding about this edit advises to do first.
    pub(crate) step: Option<Step>,
}

#[derive(Clone, Copy)]
pub(crate) enum Step {
    SetPassword,
    RaiseKraftVersion,
    /// Deploys the second listener beside the first, and then puts it first.
    AddListenerFirst,
}

impl Edit {
    const fn new(name: &'static str, change: Change) -> Self {
        Self {
            name,
            change,
            step: None,
        }
    }

    const fn with_step(mut self, step: Step) -> Self {
        self.step = Some(step);
        self
    }
}

pub(crate) const NEW_PASSWORD: &str = "second-example";

/// The settings of which a seed adds one to each edit of Kafka.
pub(crate) const TUNINGS: [(&str, &str); 3] = [
    ("log.retention.hours", "500"),
    ("num.partitions", "6"),
    ("num.io.threads", "4"),
];

fn move_ports(nodes: &mut [Node]) {
    for node in nodes {
        node.controller_ports.insert("CONTROLLER", ports::free());
    }
}

fn move_log(node: &mut Node) {
    node.directories[0].push_str("-moved");
}

fn add_directory(node: &mut Node) {
    node.directories.push(format!("c{}", node.id));
}

pub(crate) const TUNE: Edit = Edit::new("another setting", |_, _| ());

pub(crate) const CLUSTER_ID: Edit = Edit::new("another cluster id", |it, _| {
    it.cluster_id = "Zk3pV0aRT6uXn1cQe8LmBw";
});

pub(crate) const NODE_ID: Edit = Edit::new("another node id", |it, node| it.nodes[node].id = 7);

pub(crate) const MOVE_LOG: Edit = Edit::new("another path for the first node's log", |it, _| {
    move_log(&mut it.nodes[0]);
});

pub(crate) const MOVE_ALL_LOGS: Edit = Edit::new("another path on each node", |it, _| {
    it.nodes.iter_mut().for_each(move_log);
});

pub(crate) const ADD_DIRECTORY: Edit = Edit::new("an added directory", |it, node| {
    add_directory(&mut it.nodes[node]);
});

pub(crate) const ADD_DIRECTORY_WITH_CONSENT: Edit =
    Edit::new("an added directory, with consent", |it, node| {
        add_directory(&mut it.nodes[node]);
        it.nodes[node].is_replaced = true;
    });

pub(crate) const SWAP_DIRECTORIES: Edit = Edit::new("swapped directories", |it, _| {
    it.nodes[0].directories.reverse();
});

pub(crate) const DROP_DIRECTORY: Edit = Edit::new("a dropped directory", |it, _| {
    it.nodes[0].directories.truncate(1);
});

pub(crate) const DROP_METADATA_DIRECTORY: Edit = Edit::new("a dropped first directory", |it, _| {
    it.nodes[0].directories.remove(0);
});

pub(crate) const NAME_METADATA_DIRECTORY: Edit =
    Edit::new("swapped directories, with metadata.log.dir", |it, _| {
        let node = &mut it.nodes[0];
        node.metadata_directory = Some(node.directories[0].clone());
        node.directories.reverse();
    });

pub(crate) const NEW_METADATA_DIRECTORY: Edit = Edit::new("a new metadata.log.dir", |it, _| {
    it.nodes[0].metadata_directory = Some("metadata".into());
});

pub(crate) const ONE_PORT: Edit = Edit::new("another port for one controller", |it, node| {
    let node = if it.nodes[node].is_controller {
        node
    } else {
        0
    };
    move_ports(&mut it.nodes[node..=node]);
});

pub(crate) const TWO_PORTS: Edit = Edit::new("other ports for two controllers", |it, node| {
    move_ports(&mut it.nodes[node % 2..][..2]);
});

pub(crate) const ALL_PORTS: Edit = Edit::new("other ports for all controllers", |it, _| {
    move_ports(&mut it.nodes);
});

pub(crate) const RENAME_LISTENER: Edit = Edit::new("a renamed controller listener", |it, _| {
    it.listener_names = vec!["CTRL"];
    for node in &mut it.nodes {
        node.controller_ports = [("CTRL", node.controller_ports["CONTROLLER"])].into();
    }
})
.with_step(Step::AddListenerFirst);

pub(crate) const ADD_LISTENER: Edit = Edit::new("a second controller listener", |it, _| {
    it.listener_names.push("CTRL");
    for node in &mut it.nodes {
        node.controller_ports.insert("CTRL", ports::free());
    }
});

pub(crate) const ADD_BROKER: Edit = Edit::new("an added broker", |it, _| {
    it.nodes.push(Node::new(8, false));
});

pub(crate) const ADD_BROKER_ROLE: Edit =
    Edit::new("a controller that is also a broker", |it, _| {
        it.nodes[0].is_broker = true;
    });

pub(crate) const REMOVE_LAST_NODE: Edit = Edit::new("a removed broker", |it, _| {
    it.nodes.pop();
});

pub(crate) const ADD_TWO_VOTERS: Edit = Edit::new("three voters instead of one", |it, _| {
    it.nodes.extend([2, 3].map(|id| Node::new(id, true)));
    if it.quorum == Quorum::Standalone {
        it.quorum = Quorum::Initial;
    }
});

pub(crate) const MAKE_DYNAMIC: Edit = Edit::new("bootstrap servers instead of voters", |it, _| {
    it.quorum = Quorum::Standalone;
})
.with_step(Step::RaiseKraftVersion);

pub(crate) const MAKE_STATIC: Edit = Edit::new("voters instead of bootstrap servers", |it, _| {
    it.quorum = Quorum::Static;
});

pub(crate) const DIRECTORY_IDS: Edit = Edit::new("other ids in --initial-controllers", |it, _| {
    it.directory_id_prefix = 'B';
});

pub(crate) const ROTATE_PASSWORD: Edit =
    Edit::new("another password between the brokers", |it, _| {
        it.password = Some(NEW_PASSWORD);
    })
    .with_step(Step::SetPassword);

pub(crate) const UPGRADE: Edit = Edit::new("Kafka 4.4.0", |it, _| {
    it.software = Software::Kafka(Release::V4_4_0);
});

pub(crate) const DOWNGRADE: Edit = Edit::new("Kafka 4.3.1", |it, _| {
    it.software = Software::Kafka(Release::V4_3_1);
    it.level = it.level.min(Some("4.3"));
});
