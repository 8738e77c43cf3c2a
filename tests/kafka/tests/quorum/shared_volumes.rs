//! Starts nodes with a SCRAM user on volumes that the node's user does not own (INV-16), and looks
//! who can read the keys afterwards (INV-17).

use krabka_format_kafka_tests::cluster::Settings;
use krabka_format_tests::forms::{Form, require_root};
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::Context;
use krabka_format_tests::tools::report_missing;
use krabka_format_tests::volumes::{AclEntry, User, install_program};

use crate::login;

/// Creates `volume` with a script, formats `log_directory`, and logs in. Another user can
/// then read the metadata log only if it can write the log directory.
fn assert_node_works(volume: &str, log_directory: &str, formatter: User, node: User) {
    if require_root("the test acts as other users").is_err() {
        return report_missing("root");
    }
    let context = Context::new(Form::Native);
    install_program(context.dir());
    let mut settings = Settings::combined(1, context.dir());
    settings.log_directories(&[&context.path(log_directory)]);
    let voter = format!("1@{}", settings.controller_address());
    settings.set("controller.quorum.voters", &voter);
    settings.unset("controller.quorum.bootstrap.servers");
    login::require(&mut settings);
    settings.write();
    let home = format!("install -d -o {} -m 750 home", node.id);
    let script = format!("chmod 644 node-1.properties; {home}; {volume}");
    shell(&script, context.dir());

    let format = "krabka-format kafka-storage format --kafka-version 4.3.1 --strict \
                  -t AQIDBAUGBwgJCgsMDQ4PEA -c node-1.properties \
                  -S 'SCRAM-SHA-512=[name=admin,password=admin-secret]'";
    let output = formatter.run(&format!("umask 022; {format}"), context.dir());
    assert!(output.status.success(), "{output:?}");
    login::assert_admin_logs_in(&settings, node, context.dir());

    let read_keys = format!(
        "grep -q admin {log_directory}/__cluster_metadata-0/{:020}.log",
        0
    );
    assert!(node.succeeds(&read_keys, context.dir()));
    let stranger = User::alone(3000);
    assert_eq!(
        stranger.succeeds(&read_keys, context.dir()),
        stranger.succeeds(&format!("test -w {log_directory}"), context.dir())
    );
}

#[test]
fn the_keys_stay_private_on_a_volume_that_everybody_can_read() {
    let volume = "install -d -o 1000 -g 1000 -m 755 volume";
    assert_node_works(volume, "volume/data", User::ROOT, User::alone(1000));
}

#[test]
fn an_arbitrary_user_of_group_zero_formats_and_runs_the_node() {
    let volume = "install -d -o 1000 -g 0 -m 775 volume";
    assert_node_works(volume, "volume/data", User::ARBITRARY, User::ARBITRARY);
}

#[test]
fn a_default_acl_lets_the_node_use_what_root_formats() {
    let acl = AclEntry::WritingUser(1000).command("volume");
    let volume = format!("install -d -m 750 volume; {acl}");
    assert_node_works(&volume, "volume/data", User::ROOT, User::alone(1000));
}

#[test]
fn the_node_reads_the_credentials_that_root_leaves_in_an_open_directory() {
    let volume = "install -d -m 777 volume";
    assert_node_works(volume, "volume", User::ROOT, User::alone(1000));
}
