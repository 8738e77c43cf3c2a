//! Formats volumes that several users may write, and lets the kernel judge the result (INV-16).

use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::process::Output;

use krabka_format_tests::environment::{require_capability, require_user_namespaces};
use krabka_format_tests::forms::{Form, require_root};
use krabka_format_tests::golden::{self, shell};
use krabka_format_tests::random::Random;
use krabka_format_tests::rows::Rows;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::volumes::{AclEntry, User, install_program};
use serde_json::Value;

const CREDENTIAL: &str = "-S 'SCRAM-SHA-256=[name=a,password=example]'";

/// The users who format, or who run the node.
const USERS: [User; 5] = [
    User::alone(1000),
    User {
        id: 1001,
        group: 1001,
        other_group: 1000,
    },
    User::in_group(1002, 1001),
    User::alone(2000),
    User::ARBITRARY,
];

type Case = fn(&Context);

pub(crate) fn cases(suite: Suite) -> Suite {
    let root = require_root("only root can act as other users");
    let reason = "WASI has no owners";
    let cases: [(&str, Case); 6] = [
        ("works_wherever_the_modes_of_kafka_work", |context| {
            generated_volumes(context, Rows::Sample);
        }),
        ("slow_works_wherever_the_modes_of_kafka_work", |context| {
            generated_volumes(context, Rows::All);
        }),
        ("credentials_have_the_specified_modes", specified_modes),
        ("no_note_is_about_impossible_files", impossible_files),
        ("a_umask_that_locks_out_the_owner_is_refused", locked_out),
        (
            "an_unusable_leftover_directory_is_replaced",
            unusable_leftover,
        ),
    ];
    let forms = [Form::Native, Form::Sandboxed];
    let suite = cases.into_iter().fold(suite, |suite, (name, case)| {
        suite.case_requiring(&root, &forms, reason, name, case)
    });
    let native = &[Form::Native];
    let name = "a_restore_shares_its_log_only_with_writers";
    let namespaces = root.clone().and(require_user_namespaces());
    // Root needs this capability to map the ids of another user's namespace.
    let id_maps = namespaces.clone().and(require_capability("SYS_ADMIN"));
    suite
        .case_requiring(
            &id_maps,
            &forms,
            reason,
            "the_overflow_id_is_no_owner",
            the_overflow_id_is_no_owner,
        )
        .case_requiring(
            &id_maps,
            &forms,
            reason,
            "an_unmapped_acl_entry_is_left_out",
            an_unmapped_acl_entry_is_left_out,
        )
        .case_requiring(
            &namespaces,
            native,
            "the rows name the binary",
            "each_row_passes",
            rows,
        )
        .case_requiring(&root, native, "only this form restores", name, restore)
}

fn rows(context: &Context) {
    install_program(context.dir());
    let table = golden::text("shared-volumes/cases.tsv");
    for row in table.lines().skip(1) {
        let [name, command, "pass", why, _basis] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let script = format!("umask 022; mkdir {name}; cd {name}; {command}");
        let output = User::ROOT.run(&script, context.dir());
        assert!(output.status.success(), "{name}: {why}: {output:?}");
    }
}

fn program(context: &Context) -> &'static str {
    match context.form() {
        Form::Sandboxed => "krabka-format --codes --sandbox",
        _ => "krabka-format --codes",
    }
}

fn has_code(output: &Output, code: &str) -> bool {
    String::from_utf8_lossy(&output.stderr).contains(&format!("[{code}]"))
}

/// A volume, and a format of it.
#[derive(Debug)]
struct Setup {
    owner: &'static str,
    mode: String,
    acl: Option<AclEntry>,
    formatter: User,
    umask: &'static str,
    /// The path of the log directory below the volume.
    below: &'static str,
    layout: &'static str,
    is_voter: bool,
    has_credentials: bool,
}

impl Setup {
    fn generate(random: &mut Random) -> Self {
        let acls = [
            AclEntry::WritingUser(1000),
            AclEntry::WritingGroup(1001),
            AclEntry::ReadingUser(2000),
        ];
        let special_bits = random.pick(&["0", "0", "1", "2", "2", "3"]);
        let mode = random.pick(&["700", "750", "755", "770", "775", "775", "777"]);
        Self {
            owner: random.pick(&[
                "0:0",
                "0:1000",
                "1000:0",
                "1000:1000",
                "1001:1000",
                "2000:1001",
            ]),
            mode: format!("{special_bits}{mode}"),
            acl: acls.get(random.below(7)).copied(),
            formatter: USERS.get(random.below(7)).copied().unwrap_or(User::ROOT),
            umask: random.pick(&["000", "002", "002", "007", "022", "022", "027", "077"]),
            below: random.pick(&["", "", "/data", "/a/data"]),
            layout: random.pick(&["--kafka-version 4.3.1", "--krabka-version 1.0"]),
            is_voter: random.below(2) == 0,
            has_credentials: random.below(3) != 0,
        }
    }

    /// Creates the volume twice, as `kafka` and `ours`.
    fn create(&self, context: &Context) {
        let Self { owner, mode, .. } = self;
        let both = "kafka ours";
        let acl = self.acl.map_or_default(|entry| entry.command(both));
        let script = format!(
            "rm -rf {both}; mkdir {both}; chown {owner} {both}; chmod {mode} {both}; {acl}"
        );
        shell(&script, context.dir());
    }

    /// Creates entries as Kafka's tool does: it asks for 0777 and 0666, and changes no owner. Its
    /// zero checkpoint, which is 0400 by accident, is left out.
    fn format_like_kafka(&self, context: &Context) -> bool {
        let Self { umask, below, .. } = self;
        let mut script = format!("umask {umask}; mkdir -p kafka{below}; cd kafka{below}");
        script.push_str("; : >meta.properties; : >bootstrap.checkpoint");
        if self.is_voter {
            script.push_str("; mkdir __cluster_metadata-0");
        }
        self.formatter.succeeds(&script, context.dir())
    }

    fn format(&self, context: &Context, flags: &str) -> Output {
        let mut words = vec![program(context), self.layout, "--node-id 1", flags];
        words.extend(self.is_voter.then_some("-s --controller-listener c1:9093"));
        words.extend(self.has_credentials.then_some(CREDENTIAL));
        let Self { umask, below, .. } = self;
        let command = words.join(" ");
        let script =
            format!("umask {umask}; {command} -t AQIDBAUGBwgJCgsMDQ4PEA --log-dir ours{below}");
        self.formatter.run(&script, context.dir())
    }

    /// A node writes each directory of its log directory, and reads each file.
    fn works(&self, context: &Context, volume: &str, node: User) -> bool {
        let script = format!(
            "cd {volume}{}; test -r meta.properties
             test -z \"$(find . -type d ! -writable -o ! -readable 2>&1)\"",
            self.below
        );
        node.succeeds(&script, context.dir())
    }

    /// Kafka's tool leaves root's group on what root creates. That lets in a member of this group who
    /// may not write the volume, and so is not the node's user.
    fn is_mistaken_for_node(&self, context: &Context, user: User) -> bool {
        self.formatter == User::ROOT
            && user.group == 0
            && !user.succeeds("test -w ours", context.dir())
    }

    /// The group bits of a mode are also the mask of an ACL, so they show every further reader.
    fn assert_reported_modes(&self, context: &Context, output: &Output) {
        let report: Value = serde_json::from_slice(&output.stdout).unwrap();
        for file in report["directories"][0]["files"].as_array().unwrap() {
            let path = format!("ours{}/{}", self.below, file["name"].as_str().unwrap());
            let is_shared = fs::metadata(context.path(&path)).unwrap().mode() & 0o044 != 0;
            assert!(!is_shared || file["mode"] == "0644", "{path}: {self:?}");
        }
    }

    fn assert_only_writers_read_credentials(&self, context: &Context) {
        let directory = format!("ours{}", self.below);
        let files = if self.layout.contains("kafka") {
            "bootstrap.checkpoint"
        } else {
            "bootstrap.json bootstrap.records.bin __cluster_metadata-0/00000000000000000000-0000000000.checkpoint"
        };
        let script = format!(
            "cd {directory} || exit 0; test -w . && exit 0
             for file in {files}; do test -r $file && exit 1; done; exit 0"
        );
        for user in USERS {
            assert!(
                user.succeeds(&script, context.dir()),
                "{user:?} reads: {self:?}"
            );
        }
    }
}

fn generated_volumes(context: &Context, rows: Rows) {
    install_program(context.dir());
    let (seed, count) = match context.form() {
        Form::Sandboxed => (2, 40),
        _ => (1, 300),
    };
    let count = rows.count(count);
    let mut random = Random::new(seed);
    let mut shared_results = 0;
    for _ in 0..count {
        let setup = loop {
            let setup = Setup::generate(&mut random);
            setup.create(context);
            if setup.format_like_kafka(context) {
                break setup;
            }
        };
        let mut output = setup.format(context, "--strict --json");
        let is_refused = !output.status.success();
        if is_refused {
            assert_eq!(output.status.code(), Some(3), "{setup:?}: {output:?}");
            assert!(has_code(&output, "owner-mismatch"), "{setup:?}: {output:?}");
            output = setup.format(context, "--json");
            assert!(output.status.success(), "{setup:?}");
        }
        setup.assert_reported_modes(context, &output);
        for node in USERS {
            if setup.works(context, "ours", node) {
                assert!(!is_refused, "needlessly refused for {node:?}: {setup:?}");
                shared_results += usize::from(node != setup.formatter);
            } else if !setup.is_mistaken_for_node(context, node) {
                assert!(!setup.works(context, "kafka", node), "{node:?}: {setup:?}");
            }
        }
        if setup.has_credentials {
            setup.assert_only_writers_read_credentials(context);
        }
    }
    assert!(shared_results > count / 2, "only {shared_results}");
}

fn specified_modes(context: &Context) {
    install_program(context.dir());
    let member = USERS[1];
    for (volume, directory, formatter, umask, mode, group) in [
        ("-o 1001 -g 1000 -m 755", "v", member, "000", 0o600, 1001),
        ("-o 0 -g 1000 -m 775", "v", member, "022", 0o640, 1000),
        ("-o 0 -g 1000 -m 2770", "v", User::ROOT, "022", 0o640, 1000),
        ("-o 0 -g 1000 -m 2770", "v", member, "077", 0o600, 1000),
        ("-o 0 -g 0 -m 777", "v", User::ROOT, "022", 0o644, 0),
        ("-o 0 -g 0 -m 777", "v", User::ROOT, "077", 0o600, 0),
        ("-o 0 -g 0 -m 755", "v", User::ROOT, "022", 0o600, 0),
        (
            "-o 1000 -g 1000 -m 755",
            "v",
            User::ROOT,
            "022",
            0o600,
            1000,
        ),
        ("-o 0 -g 0 -m 777", "v/d", User::ROOT, "022", 0o600, 0),
    ] {
        shell(&format!("rm -rf v; install -d {volume} v"), context.dir());
        let command = program(context);
        let script = format!(
            "umask {umask}; {command} --kafka-version 4.3.1 --node-id 1 {CREDENTIAL} \
             --log-dir {directory}"
        );
        let dry_run = formatter.run(&format!("{script} --dry-run --json"), context.dir());
        let report: Value = serde_json::from_slice(&dry_run.stdout).unwrap();
        let predicted = &report["directories"][0]["files"][0]["mode"];
        assert_eq!(
            predicted == "0600",
            mode == 0o600,
            "{volume} {umask}: {report}"
        );
        let output = formatter.run(&script, context.dir());
        let file =
            fs::metadata(context.path(&format!("{directory}/bootstrap.checkpoint"))).unwrap();
        assert_eq!((file.mode() & 0o777, file.gid()), (mode, group), "{volume}");
        let is_noted = has_code(&output, "credentials-exposed");
        let log = context.path(&format!("{directory}/__cluster_metadata-0"));
        let is_log_open = fs::metadata(log).unwrap().mode() & 0o7 != 0;
        assert_eq!(
            is_log_open,
            volume.ends_with("777") && directory == "v",
            "{volume}"
        );
        assert_eq!(
            is_noted,
            mode == 0o644 || is_log_open,
            "{volume}: {output:?}"
        );
        let is_for_root = mode == 0o600 && file.uid() == 0;
        let is_noted = has_code(&output, "credentials-root-only");
        assert_eq!(is_noted, is_for_root, "{volume}: {output:?}");
    }
}

/// Only the system's error is true of a directory that the user may not write.
fn impossible_files(context: &Context) {
    install_program(context.dir());
    let command = program(context);
    for volume in ["-o 1000 -m 555", "-o 2000 -m 755", "-g 2000 -m 775"] {
        shell(&format!("rm -rf v; install -d {volume} v"), context.dir());
        for flags in ["--log-dir v", "--log-dir v/d", "--log-dir v/d --strict"] {
            let script = format!("{command} --krabka-version 1.0 --node-id 1 {flags} {CREDENTIAL}");
            let output = User::alone(1000).run(&script, context.dir());
            let stderr = String::from_utf8_lossy(&output.stderr);
            assert_eq!(output.status.code(), Some(4), "{volume} {flags}: {stderr}");
            let has_note = stderr.contains("Note:") || stderr.contains("Warning:");
            assert!(!has_note, "{volume} {flags}: {stderr}");
        }
    }
}

/// The first umask shows in the prediction, and the second only in the staged files.
fn locked_out(context: &Context) {
    install_program(context.dir());
    shell("install -d -o 1000 -g 1000 v", context.dir());
    let command = program(context);
    for umask in ["177", "477"] {
        let flags = "--kafka-version 4.3.1 --node-id 1 --strict --log-dir v/d";
        let output = User::ROOT.run(&format!("umask {umask}; {command} {flags}"), context.dir());
        assert_eq!(output.status.code(), Some(3), "{umask}: {output:?}");
        assert!(has_code(&output, "owner-mismatch"), "{umask}: {output:?}");
        assert!(String::from_utf8_lossy(&output.stderr).contains("umask"));
        assert_eq!(fs::read_dir(context.path("v")).unwrap().count(), 0);
    }
}

/// A rerun keeps an emptied `__cluster_metadata-0` only if the node can use it.
fn unusable_leftover(context: &Context) {
    install_program(context.dir());
    let node = User::alone(1000);
    let command = program(context);
    let flags = "--kafka-version 4.3.1 --node-id 1 -s --controller-listener c1:9093 --strict";
    for (formatter, leftover) in [
        (node, "-o 0 -m 755"),
        (User::ROOT, "-o 2000 -m 755"),
        (User::ROOT, "-o 1000 -m 600"),
        (User::ROOT, "-o 0 -m 755"),
    ] {
        let create = format!(
            "rm -rf v; install -d -o 1000 -g 1000 v; install -d {leftover} v/__cluster_metadata-0"
        );
        shell(&create, context.dir());
        let output = formatter.run(&format!("{command} {flags} --log-dir v"), context.dir());
        assert!(output.status.success(), "{leftover}: {output:?}");
        let uses = "cd v/__cluster_metadata-0; cat *.checkpoint; touch quorum-state";
        assert!(node.succeeds(uses, context.dir()), "{leftover}");
    }
}

/// The metadata log and the kit have credentials, so a umask for groups must not open them.
fn restore(context: &Context) {
    install_program(context.dir());
    golden::unpack("restores/stale-restart-4.1.1.tar.gz", context.dir());
    let script = "umask 002; krabka-format restore collect kit n3; krabka-format restore plan kit
        install -d -o 1001 -g 1000 -m 755 private; install -d -o 1001 -g 1000 -m 2775 shared
        krabka-format --codes restore apply kit --node-id 1 private
        krabka-format --codes restore apply kit --node-id 2 shared";
    let output = User::ROOT.run(script, context.dir());
    assert!(
        output.status.success() && has_code(&output, "new-owner"),
        "{output:?}"
    );
    let member = User::alone(1000);
    for (log_directory, may_use) in [("private", false), ("shared", true)] {
        let segment = format!("{log_directory}/__cluster_metadata-0/00000000000000000000.log");
        for access in ["-r", "-w"] {
            let is_allowed = member.succeeds(&format!("test {access} {segment}"), context.dir());
            assert_eq!(is_allowed, may_use, "{access} {segment}");
        }
    }
    assert!(!User::ARBITRARY.succeeds("test -x kit", context.dir()));
}

/// Formats as the root of a rootless container. That is user 1000, and the container's user 1 is user
/// 100000.
fn format_in_rootless_container(context: &Context, flags: &str) -> Output {
    let command = program(context);
    let script = format!(
        "mkfifo -m 666 ready mapped
         setpriv --reuid=1000 --regid=1000 --clear-groups unshare -U sh -c 'echo >ready; read _ <mapped
             exec {command} --kafka-version 4.3.1 --strict --node-id 1 {flags}' &
         trap 'kill $! 2>/dev/null || true' EXIT
         read _ <ready
         for map in uid_map gid_map; do
             printf '0 1000 1\\n1 100000 65536\\n' | dd iflag=fullblock status=none of=/proc/$!/$map
         done
         echo >mapped; wait $!"
    );
    let output = User::ROOT.run(&script, context.dir());
    assert!(output.status.success(), "{output:?}");
    output
}

/// A rootless container maps the overflow id, so a `chown` to that id succeeds. Its user could not
/// delete such files.
fn the_overflow_id_is_no_owner(context: &Context) {
    install_program(context.dir());
    shell("install -d -m 1777 v", context.dir());
    let output = format_in_rootless_container(context, "--log-dir v/data");
    for path in ["v/data", "v/data/meta.properties"] {
        let entry = fs::metadata(context.path(path)).unwrap();
        assert_eq!((entry.uid(), entry.gid()), (1000, 1000), "{path}");
    }
    assert!(has_code(&output, "other-owner"), "{output:?}");
    assert!(String::from_utf8_lossy(&output.stderr).contains("user 65534"));
}

/// The system refuses a whole ACL if one entry has no id, and the mapped writer needs its entry.
fn an_unmapped_acl_entry_is_left_out(context: &Context) {
    install_program(context.dir());
    let node = User::alone(100_999);
    let acl = AclEntry::WritingUsers(5000, node.id).command("v");
    let create = format!("install -d -o 1000 -g 1000 -m 700 v; {acl}");
    shell(&create, context.dir());
    let flags = "--log-dir v -S SCRAM-SHA-256=[name=a,password=example]";
    let output = format_in_rootless_container(context, flags);
    assert!(!String::from_utf8_lossy(&output.stderr).contains("4294967295"));
    assert!(node.succeeds("cat v/bootstrap.checkpoint", context.dir()));
}
