//! The command lines that are compared between the forms, each with its initial files and its exit
//! code.

use krabka_format_tests::forms::{Form, Invocation};

use super::fixture::Fixture;

pub(crate) const CLUSTER_ID: &str = "AQIDBAUGBwgJCgsMDQ4PEA";
pub(crate) const DIRECTORY_ID: &str = "MDAwMDAwMDAwMDAwMDAwMA";
const OTHER_ID: &str = "MTExMTExMTExMTExMTExMQ";
const THIRD_ID: &str = "MjIyMjIyMjIyMjIyMjIyMg";

/// A command line, its tree and its exit code.
pub(crate) struct Row {
    pub(crate) name: &'static str,
    pub(crate) code: i32,
    pub(crate) build: fn(&Fixture),
    /// The arguments, in which `~` stands for the path of the tree. `{255}` and `{300}` stand for
    /// names of 255 and 300 bytes: the longest possible name, and a name that is too long. Unless a
    /// row is [`bare`], it formats node 7 with fixed ids.
    arguments: &'static [&'static str],
    bare: bool,
    variable: Option<(&'static str, &'static str)>,
    /// True if the user may not sync a directory, in any form.
    pub(crate) may_not_sync: bool,
    /// A form that is left out, because its platform leads to another result.
    pub(crate) excluded_form: Option<Form>,
    /// The relative path that a foreign runtime preopens, instead of the parents of the log
    /// directories.
    preopened: Option<&'static str>,
}

/// Creates a row whose arguments are complete.
const fn bare(name: &'static str, code: i32, arguments: &'static [&'static str]) -> Row {
    Row {
        bare: true,
        ..row(name, code, empty, arguments)
    }
}

const fn row(
    name: &'static str,
    code: i32,
    build: fn(&Fixture),
    arguments: &'static [&'static str],
) -> Row {
    Row {
        name,
        code,
        build,
        arguments,
        bare: false,
        variable: None,
        may_not_sync: false,
        excluded_form: None,
        preopened: None,
    }
}

impl Row {
    const fn with_variable(self, name: &'static str, value: &'static str) -> Self {
        Self {
            variable: Some((name, value)),
            ..self
        }
    }

    const fn without_sync(self) -> Self {
        Self {
            may_not_sync: true,
            ..self
        }
    }

    const fn except_in(self, excluded_form: Form) -> Self {
        Self {
            excluded_form: Some(excluded_form),
            ..self
        }
    }

    const fn preopening(self, directory: &'static str) -> Self {
        Self {
            preopened: Some(directory),
            ..self
        }
    }

    pub(crate) fn invocation(&self, form: Form, fixture: &Fixture) -> Invocation {
        let root = fixture.root().to_str().expect("temporary paths are UTF-8");
        let arguments = self.arguments.iter().map(|argument| {
            argument
                .replace('~', root)
                .replace("{255}", &"n".repeat(255))
                .replace("{300}", &"n".repeat(300))
        });
        let mut invocation = Invocation::new(form, root).at(0).arguments(arguments);
        if !self.bare {
            let fixed = ["--node-id", "7", "--directory-id", DIRECTORY_ID];
            invocation = invocation.arguments(fixed);
            if !self.arguments.contains(&"--cluster-id") {
                invocation = invocation.arguments(["--cluster-id", CLUSTER_ID]);
            }
        }
        if let Some((name, value)) = self.variable {
            invocation = invocation.variable(name, value);
        }
        if let Some(directory) = self.preopened {
            invocation = invocation.preopened(fixture.root().join(directory), directory);
        }
        invocation
    }

    /// Returns whether the run succeeds and syncs something.
    pub(crate) fn syncs(&self) -> bool {
        self.code == 0 && !self.bare && !self.arguments.contains(&"--dry-run")
    }

    /// Returns whether the run only makes a plan.
    pub(crate) fn is_successful_dry_run(&self) -> bool {
        self.code == 0 && self.arguments.contains(&"--dry-run")
    }
}

fn empty(_: &Fixture) {}

#[rustfmt::skip] // A table, with as few lines per row as possible.
pub(crate) const ROWS: &[Row] = &[
    // The command line: help and version with exit 0, and usage errors with
    // exit 2.
    bare("help", 0, &["--help"]),
    bare("short_help", 0, &["-h"]),
    bare("version", 0, &["-V"]),
    bare("no_arguments", 2, &[]),
    bare("unknown_flag", 2, &["--voters", "1@localhost:9093"]),
    bare("stray_argument", 2, &["d"]),
    bare("control_characters_in_a_flag", 2, &["--\u{1b}[31m\u{7f}"]),
    bare("no_node_id", 2, &["--log-dir", "d"]),
    bare("negative_node_id", 2, &["--log-dir", "d", "--node-id", "-1"]),
    bare("no_directory_named", 2, &["--log-dir", " , ", "--node-id", "7"]),
    row("repeated_flag", 2, empty, &["--log-dir", "~/d", "--node-id", "8"]),
    row("invalid_cluster_id", 2, empty, &["--log-dir", "~/d", "--cluster-id", "foo"]),
    row("two_quorum_modes", 2, empty, &["--log-dir", "~/d", "-s", "-N"]),
    row("standalone_without_listener", 2, empty, &["--log-dir", "~/d", "-s"]),
    row("listener_without_port", 2, empty, &["--log-dir", "~/d", "--controller-listener", "h"]),
    row("feature_without_level", 2, empty, &["--log-dir", "~/d", "-f", "share.version"]),
    row("invalid_date", 2, empty, &["--log-dir", "~/d"]).with_variable("SOURCE_DATE_EPOCH", "now"),
    row("date_too_late", 2, empty, &["--log-dir", "~/d"])
        .with_variable("SOURCE_DATE_EPOCH", "253402300800"),
    // Features, exit 5.
    row("unknown_release", 5, empty, &["--log-dir", "~/d", "-r", "9.9\u{1b}"]),
    row("release_not_stable", 5, empty, &["--log-dir", "~/d", "-r", "4.4"]),
    row("level_not_stable", 5, empty, &["--log-dir", "~/d", "-f", "metadata.version=31"]),
    row("unknown_feature", 5, empty, &["--log-dir", "~/d", "-f", "no.version=1"]),
    row("unmet_dependency", 5, empty, &[
        "--log-dir", "~/d", "-r", "3.9", "-f", "eligible.leader.replicas.version=1",
    ]),
    row("kraft_version_without_voters", 5, empty, &["--log-dir", "~/d", "-f", "kraft.version=1"]),
    // Voters, exit 4.
    row("invalid_voter", 4, empty, &["--log-dir", "~/d", "-I", "7@host"]),
    row("voter_twice", 4, empty, &[
        "--log-dir", "~/d",
        "-I", "7@a:1:MDAwMDAwMDAwMDAwMDAwMA,7@b:1:MTExMTExMTExMTExMTExMQ",
    ]),
    row("voter_of_another_directory", 4, empty, &[
        "--log-dir", "~/d", "-I", "7@a:1:MTExMTExMTExMTExMTExMQ",
    ]),
    // Directories, exit 3.
    row("foreign", 3, |fs| { fs.file("d/x", "x"); }, &["--log-dir", "~/d"]),
    row("foreign_volume", 3, |fs| {
        for name in ["1", "2", "3", "4", "5\u{1b}", "lost+found"] {
            fs.directory(&format!("d/{name}"));
        }
    }, &["--log-dir", "~/d"]),
    row("foreign_checkpoint", 3, |fs| {
        fs.file("d/__cluster_metadata-0/00000000000000000000.log", "x");
    }, &["--log-dir", "~/d"]),
    row("foreign_link", 3, |fs| {
        fs.directory("d").link("d/bootstrap.json", "../x").file("x", "x");
    }, &["--log-dir", "~/d"]),
    row("marker_is_a_link", 3, |fs| {
        fs.formatted("e", DIRECTORY_ID).directory("d").link("d/meta.properties", "../e/meta.properties");
    }, &["--log-dir", "~/d"]),
    row("nested", 3, empty, &["--log-dir", "~/d,~/d/e"]),
    row("nested_and_there", 3, |fs| { fs.directory("d/e"); }, &["--log-dir", "~/d/e,~/d"]),
    row("nested_through_a_link", 3, |fs| {
        fs.directory("d/e").link("l", "d/e");
    }, &["--log-dir", "~/d,~/l"])
        // Node.js resolves `l/..` without reading the link `l`. So the guest can't find out which
        // directories are above the link's target.
        .except_in(Form::Node),
    row("formatted", 3, |fs| { fs.formatted("d", DIRECTORY_ID); }, &["--log-dir", "~/d"]),
    row("other_cluster", 3, |fs| {
        fs.formatted_for("d", OTHER_ID, "7", DIRECTORY_ID);
    }, &["--log-dir", "~/d", "-g"]),
    row("other_node", 3, |fs| {
        fs.formatted_for("e", CLUSTER_ID, "8", OTHER_ID);
    }, &["--log-dir", "~/d,~/e", "-g"]),
    row("other_directory_id", 3, |fs| { fs.formatted("d", OTHER_ID); }, &["--log-dir", "~/d", "-g"]),
    row("directory_id_twice", 3, |fs| {
        fs.formatted("e", OTHER_ID).formatted("f", OTHER_ID);
    }, &["--log-dir", "~/d,~/e,~/f", "-g"]),
    row("reserved_directory_id", 3, |fs| {
        fs.formatted("e", "AAAAAAAAAAAAAAAAAAAAAQ");
    }, &["--log-dir", "~/d,~/e", "-g"]),
    row("unreadable_metadata", 3, |fs| { fs.file("d/meta.properties", ""); }, &["--log-dir", "~/d"]),
    row("metadata_in_a_file", 3, |fs| { fs.file("d", "x"); }, &["--log-dir", "~/d/e"]),
    row("metadata_is_a_pipe", 3, |fs| { fs.pipe("d"); }, &["--log-dir", "~/d"]),
    row("metadata_dangling", 3, |fs| { fs.link("d", "nowhere"); }, &["--log-dir", "~/d"]),
    row("metadata_of_300_bytes", 3, empty, &["--log-dir", "~/{300}"]),
    row("metadata_of_300_bytes_below_a_missing_parent", 3, empty, &["--log-dir", "~/a/b/{300}"]),
    row("metadata_loop", 3, |fs| { fs.link("d", "d"); }, &["--log-dir", "~/d"]),
    // Successful formats, exit 0.
    row("static_quorum", 0, empty, &["--log-dir", "~/d"]),
    row("standalone", 0, empty, &["--log-dir", "~/d", "-s", "--controller-listener", "[::1]:9093"]),
    row("initial_controllers", 0, empty, &[
        "--log-dir", "~/d", "--controller-listener-name", "quorum",
        "-I", "8@b:1:MTExMTExMTExMTExMTExMQ,7@a:1:MDAwMDAwMDAwMDAwMDAwMA",
    ]),
    row("no_voter", 0, empty, &["--log-dir", "~/d", "-N"]),
    row("several", 0, |fs| { fs.directory("e"); }, &[
        "--log-dir", "~/d, ~/e,,~/f/g/h", "--metadata-log-dir", "~/m",
    ]),
    row("one_in_many_spellings", 0, |fs| { fs.directory("d").directory("x").link("l", "d"); }, &[
        "--log-dir", "~/d/,~/d,~//d/.,~/x/../d,~/l,d",
    ]),
    row("absent_in_many_spellings", 0, empty, &["--log-dir", "~/d/,~/d,~//d/.,~/x/../d"]),
    row("parent_of_an_existing_directory", 0, |fs| { fs.directory("x"); }, &["--log-dir", "~/x/../d"]),
    row("parent_of_a_missing_directory", 0, empty, &["--log-dir", "~/x/../d"]),
    row("parent_of_a_link", 0, |fs| { fs.directory("a/b").link("l", "a/b"); }, &["--log-dir", "~/l/../d"])
        // Node.js resolves `l/..` without reading the link `l`.
        .except_in(Form::Node),
    row("trailing_slashes", 0, |fs| { fs.directory("d"); }, &["--log-dir", "~/d//"]),
    row("through_a_link", 0, |fs| { fs.directory("d").link("l", "d"); }, &["--log-dir", "~/l"]),
    row("relative", 0, empty, &["--log-dir", "d,./e/,x/../f"]),
    // Without `.`, the first path begins with the same components as the second one. Even so, the
    // two paths lead to different places.
    row("relative_path_spelled_like_an_absolute_one", 0, empty, &["--log-dir", ".~/d,~/e"]),
    row("working_directory", 0, empty, &["--log-dir", "."]).preopening("."),
    row("working_directory_slash", 0, empty, &["--log-dir", "./"]).preopening("."),
    row("name_of_255_bytes", 0, empty, &["--log-dir", "~/{255}"]),
    row("names_to_be_shown_escaped", 0, empty, &[
        "--log-dir", "~/a\u{1b}[31mb\n,~/é 漢", "--ignore", "pasted-text",
    ]),
    row("unsafe_path", 3, empty, &["--log-dir", "~/${DATA}"]),
    row("kept_old_marker", 0, |fs| { fs.file("d/meta.properties.json", "{}"); }, &["--log-dir", "~/d"]),
    row("respelled_cluster_id", 0, empty, &[
        "--log-dir", "~/d", "--cluster-id", "01020304-0506-0708-090a-0b0c0d0e0f10",
    ]),
    row("interrupted", 0, |fs| {
        fs.file("d/bootstrap.json", "{").file("d/meta.properties.tmp", "#");
        fs.file("d/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint", "");
    }, &["--log-dir", "~/d"]),
    row("interrupted_while_publishing", 0, |fs| {
        fs.formatted("e", OTHER_ID).file("d/meta.properties.tmp", "#");
    }, &["--log-dir", "~/d,~/e"]),
    row("mixed", 0, |fs| { fs.formatted("e", OTHER_ID).formatted("f", THIRD_ID); }, &[
        "--log-dir", "~/d,~/e,~/f", "-g", "--replaced-nodes", "7",
    ]),
    row("all_formatted", 0, |fs| { fs.formatted("d", DIRECTORY_ID).formatted("e", OTHER_ID); }, &[
        "--log-dir", "~/d,~/e", "-g",
    ]),
    row("unreadable_data", 0, |fs| {
        fs.file("e/meta.properties", "version=1\n").file("f", "x").file("g", "x").pipe("p");
        fs.link("l", "nowhere").link("k", "nowhere");
        fs.directory("q").pipe("q/meta.properties").directory("r/meta.properties");
    }, &["--log-dir", "~/d,~/e,~/f,~/g/x,~/p,~/l,~/k/x,~/q,~/r,~/{300}"]),
    // Runs that `KRABKA_FORMAT_FAIL_AFTER` ends, exit 4.
    row("ended_after_the_checkpoint", 4, empty, &["--log-dir", "~/d,~/e", "-N"])
        .with_variable("KRABKA_FORMAT_FAIL_AFTER", "00000000000000000000-0000000000.checkpoint"),
    row("ended_after_the_marker", 4, empty, &["--log-dir", "~/d,~/e"])
        .with_variable("KRABKA_FORMAT_FAIL_AFTER", "meta.properties"),
    // Dry runs.
    row("dry_run", 0, |fs| { fs.formatted("e", OTHER_ID).file("f/bootstrap.json", "{").file("u", "x"); }, &[
        "--dry-run", "-g", "--log-dir", "~/d,~/e,~/f,~/u", "-s", "--controller-listener", ":9093",
        "--ignore", "new-directory,metadata-log-missing",
    ]),
    row("dry_run_generates_nothing", 0, empty, &["--dry-run", "--log-dir", "d,e"]),
    row("dry_run_foreign", 3, |fs| { fs.file("d/x", "x"); }, &["--dry-run", "--log-dir", "~/d"]),
    row("dry_run_formatted", 3, |fs| { fs.formatted("d", DIRECTORY_ID); }, &["--dry-run", "--log-dir", "~/d"]),
    row("dry_run_unreadable_metadata", 3, |fs| { fs.pipe("d"); }, &["--dry-run", "--log-dir", "~/d"]),
];

/// Rows that need an ordinary user. Everybody may change the tree, except for what a row forbids.
#[rustfmt::skip] // As above.
pub(crate) const ROWS_AS_NOBODY: &[Row] = &[
    row("no_permission_metadata", 3, |fs| { fs.directory("d").mode("d", 0); }, &["--log-dir", "~/d"]),
    row("no_permission_data", 0, |fs| { fs.directory("e").mode("e", 0); }, &["--log-dir", "~/d,~/e"]),
    row("may_not_be_entered", 3, |fs| { fs.directory("d").mode("d", 0o666); }, &["--log-dir", "~/d"]),
    row("may_not_be_listed", 3, |fs| { fs.directory("d").mode("d", 0o333); }, &["--log-dir", "~/d"]),
    row("may_not_be_changed", 4, |fs| { fs.directory("d").mode("d", 0o555); }, &["--log-dir", "~/d"]),
    row("parent_may_not_be_changed", 4, |fs| { fs.directory("p").mode("p", 0o555); }, &["--log-dir", "~/p/d"]),
    row("parent_may_not_be_entered", 3, |fs| { fs.directory("p/d").mode("p", 0); }, &["--log-dir", "~/p/d"]),
    row("absent_below_a_parent_that_may_not_be_entered", 3, |fs| {
        fs.directory("p").mode("p", 0o666);
    }, &["--log-dir", "~/p/d"]),
    row("marker_may_not_be_read", 3, |fs| {
        fs.formatted("d", DIRECTORY_ID).mode("d/meta.properties", 0);
    }, &["--log-dir", "~/d", "-g"]),
    row("formatted_and_may_not_be_changed", 0, |fs| {
        fs.formatted("d", DIRECTORY_ID).mode("d", 0o555).mode("d/meta.properties", 0o444);
    }, &["--log-dir", "~/d", "-g"]),
    row("formatted_and_may_not_be_synced", 0, |fs| {
        fs.formatted("d", DIRECTORY_ID).mode("d", 0o311);
    }, &["--log-dir", "~/d", "-g"]).without_sync(),
    row("leftovers_may_not_be_removed", 4, |fs| {
        fs.file("d/bootstrap.json", "{").mode("d", 0o555);
    }, &["--log-dir", "~/d"]),
];
