//! Hides each directory of every recorded node in turn, and then adds one (INV-18).
//!
//! The nodes are found in the archives, so a new recording is tested without an edit here.
//! `missing-disk-exceptions.tsv` lists the archives without a node that has run (`no-node`), the
//! directories that are not in their node's `log.dirs` (`spare`), and the nodes whose disks cannot
//! prove that none is missing (`unproven`).

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use krabka_format_tests::command_line::run_line;
use krabka_format_tests::forms::Run;
use krabka_format_tests::golden;
use krabka_format_tests::rows::Rows;
use krabka_format_tests::suite::{Context, Suite};

/// The folders whose archives hold the disks of real nodes that have run.
const FOLDERS: [&str; 12] = [
    "accidents",
    "backups",
    "cold-clusters",
    "commands/doctor/files",
    "commands/format/files",
    "false-starts",
    "krabka/disks",
    "moved-disks",
    "node-states",
    "quorums",
    "restores",
    "used-disks",
];

const KAFKA: &str = "--kafka-version 4.4.0";
const METADATA_LOG: &str = "__cluster_metadata-0";
const PAST_DEADLINE: &str = "-N --found-until 2020-01-01T00:00:00Z";

pub(crate) fn cases(mut suite: Suite) -> Suite {
    let archives = FOLDERS.into_iter().flat_map(|folder| {
        let files = names_in(&golden::path(folder));
        files.filter_map(move |file| Some(format!("{folder}/{}", file.strip_suffix(".tar.gz")?)))
    });
    for (index, archive) in archives.enumerate() {
        let name = Rows::having(index).case_name(&archive.replace(['/', '-', '.'], "_"));
        suite = suite.case(&name, move |context| test_archive(context, &archive));
    }
    suite
}

fn test_archive(context: &Context, archive: &str) {
    golden::unpack(&format!("{archive}.tar.gz"), context.dir());
    let nodes = recorded_nodes(context, &exceptions(archive, "spare"));
    assert_ne!(nodes.is_empty(), exceptions(archive, "no-node").is_empty());
    let mut unproven = BTreeMap::new();
    for node in &nodes {
        for hidden in &node.directories {
            assert_refused_without(context, node, hidden);
        }
        // Kafka's tool is not for krabka's disks, whose broker adopts an added one.
        if !node.is_krabka {
            let added = format!("{}-added", node.directories[0]);
            let run = node.drop_in(context, node.roles()[0], Some(&added), "");
            if !context.dir().join(added).join("meta.properties").exists() {
                assert_refusal(&run, 1, &node.directories[0]);
                unproven.insert(node.directories[0].clone(), run.stderr);
            }
        }
    }
    let expected = exceptions(archive, "unproven");
    assert!(unproven.keys().eq(&expected), "{unproven:#?}");
}

/// Returns the directories that the table lists for an archive.
fn exceptions(archive: &str, kind: &str) -> BTreeSet<String> {
    let table = golden::text("commands/format/files/missing-disk-exceptions.tsv");
    let start = format!("{archive}\t{kind}\t");
    (table.lines())
        .filter_map(|row| Some(row.strip_prefix(&start)?.split_once('\t')?.0.to_owned()))
        .collect()
}

fn assert_refused_without(context: &Context, node: &Node, hidden: &str) {
    let [mount_point, aside] = [hidden, "unmounted"].map(|name| context.dir().join(name));
    fs::rename(&mount_point, &aside).expect(hidden);
    fs::create_dir(&mount_point).expect(hidden);
    // Without a used directory, the node looks like a new one. Then only the deadline can tell.
    let is_recognizable = node.directories.iter().any(|name| is_used(context, name));
    let deadline = if is_recognizable { "" } else { PAST_DEADLINE };
    assert_refusal(&node.format_with_flags(context, deadline), 3, hidden);
    for roles in node.roles() {
        assert_refusal(&node.drop_in(context, roles, None, deadline), 1, hidden);
    }
    fs::remove_dir(&mount_point).expect("the refusals wrote nothing");
    fs::rename(&aside, &mount_point).expect(hidden);
}

fn assert_refusal(run: &Run, exit: i32, directory: &str) {
    let Run { code, stderr, .. } = run;
    let is_refusal = ["refused as unsafe", "--found-until has passed"]
        .iter()
        .any(|text| stderr.contains(text));
    // `Run` would print every file of the archive.
    assert!(
        *code == exit && is_refusal && stderr.to_lowercase().contains("mount"),
        "{directory}: exit code {code}: {stderr}"
    );
}

/// One node of an archive.
#[derive(Debug)]
struct Node {
    id: i32,
    cluster_id: String,
    /// Relative paths. The one with the metadata log comes first.
    directories: Vec<String>,
    is_broker: bool,
    is_krabka: bool,
}

impl Node {
    /// The disks do not show whether a broker was also a controller, so both are tried.
    fn roles(&self) -> &'static [&'static str] {
        if self.is_broker {
            &["broker", "broker,controller"]
        } else {
            &["controller"]
        }
    }

    fn format_with_flags(&self, context: &Context, flags: &str) -> Run {
        let Self { id, cluster_id, .. } = self;
        let layout = if self.is_krabka { "" } else { KAFKA };
        let paths = self.directories.join(",@/");
        let identity = format!("--node-id {id} --cluster-id={cluster_id}");
        run_line(
            context,
            &format!("-g {identity} {layout} --log-dir @/{paths} {flags}"),
        )
    }

    fn drop_in(&self, context: &Context, roles: &str, added: Option<&str>, flags: &str) -> Run {
        let Self { id, cluster_id, .. } = self;
        let directories = self.directories.iter().map(String::as_str).chain(added);
        let paths: Vec<String> = directories.map(|name| context.path(name)).collect();
        let (listeners, voters) = match roles {
            "broker" => ("PLAINTEXT://a:1", String::new()),
            "controller" => ("CONTROLLER://a:2", format!("{id}@a:2,")),
            _ => ("PLAINTEXT://a:1,CONTROLLER://a:2", format!("{id}@a:2,")),
        };
        let quorum = match flags {
            PAST_DEADLINE => "bootstrap.servers=b:2".to_owned(),
            _ => format!("voters={voters}998@b:2,999@c:2"),
        };
        let properties = format!(
            "node.id={id}\nprocess.roles={roles}\nlisteners={listeners}\n\
             controller.listener.names=CONTROLLER\n\
             controller.quorum.{quorum}\nlog.dirs={}\n",
            paths.join(",")
        );
        context.write("tried.properties", properties);
        let config = context.path("tried.properties");
        let words = format!("kafka-storage format -g {KAFKA} --cluster-id={cluster_id} {flags}");
        let words = words.split_whitespace().chain(["-c", &config]);
        let directory = context.dir().to_str().expect("UTF-8");
        let invocation = context.invocation(&words.collect::<Vec<_>>());
        invocation.preopened(directory, directory).run()
    }
}

/// Groups the formatted directories by their folder and ids, and leaves out nodes that never ran.
fn recorded_nodes(context: &Context, spare: &BTreeSet<String>) -> Vec<Node> {
    let mut groups: BTreeMap<(String, i32, String), Vec<String>> = BTreeMap::new();
    for directory in formatted_directories(context, "") {
        let marker = context.meta_properties(&directory);
        let volume = directory.trim_suffix("/data").trim_suffix("/kafka-log1");
        let folder = volume.rsplit_once('/').map_or("", |(folder, _)| folder);
        let node_id = marker["node.id"].parse().expect(&directory);
        let key = (folder.to_owned(), node_id, marker["cluster.id"].clone());
        groups.entry(key).or_default().push(directory);
    }
    let mut nodes = Vec::new();
    for ((_, id, cluster_id), directories) in groups {
        let holds = |directory: &String, name| context.dir().join(directory).join(name).exists();
        let (logs, data): (Vec<String>, Vec<String>) = (directories.into_iter())
            .filter(|name| !spare.contains(name))
            .partition(|name| holds(name, METADATA_LOG));
        // Several metadata logs are copies of one node, such as its backups.
        let lists = match logs.as_slice() {
            [] => vec![data],
            _ => (logs.into_iter())
                .map(|log| [vec![log], data.clone()].concat())
                .collect(),
        };
        for directories in lists {
            if directories.iter().any(|name| is_used(context, name)) {
                let is_broker = |name| names_in(&context.dir().join(name)).any(is_brokers_file);
                nodes.push(Node {
                    id,
                    cluster_id: cluster_id.clone(),
                    is_broker: directories.iter().any(is_broker),
                    is_krabka: holds(&directories[0], "bootstrap.json"),
                    directories,
                });
            }
        }
    }
    nodes
}

fn formatted_directories(context: &Context, prefix: &str) -> Vec<String> {
    let mut found = Vec::new();
    for name in names_in(&context.dir().join(prefix)) {
        let path = format!("{prefix}{name}");
        if context.dir().join(&path).join("meta.properties").exists() {
            found.push(path);
        } else if context.dir().join(&path).is_dir() {
            found.extend(formatted_directories(context, &format!("{path}/")));
        }
    }
    found
}

fn is_used(context: &Context, directory: &str) -> bool {
    let path = context.dir().join(directory);
    let log = path.join(METADATA_LOG);
    names_in(&path).any(is_brokers_file)
        || log.exists() && names_in(&log).any(|name| name.ends_with("0.log"))
}

#[expect(clippy::needless_pass_by_value, reason = "it is passed to `any`")]
fn is_brokers_file(name: String) -> bool {
    let index = name.rsplit_once('-').map(|(_, index)| index.parse::<u32>());
    let is_partition = matches!(index, Some(Ok(_))) && !name.starts_with("__cluster_metadata");
    is_partition || name.ends_with("-offset-checkpoint")
}

fn names_in(directory: &Path) -> impl Iterator<Item = String> + use<> {
    let entries = fs::read_dir(directory).expect("a directory");
    let names = entries.map(|entry| entry.expect("an entry").file_name());
    let names = names.map(|name| name.to_string_lossy().into_owned());
    names.collect::<BTreeSet<_>>().into_iter()
}
