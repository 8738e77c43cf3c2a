//! Gives each test a network of its own, and each of its nodes a host name and a network namespace.
//! So a listener on all interfaces is reachable only by the test, and fixed ports never collide.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use krabka_format_tests::golden::shell;

const INSIDE_VARIABLE: &str = "KRABKA_FORMAT_ISOLATED";
/// No real machine has these addresses (RFC 5737).
const SUBNET: &str = "192.0.2";

/// Runs the test with this path again, in new namespaces. They end with it, and so do its processes.
pub(crate) fn isolate(path: &str, test: fn()) {
    if env::var_os(INSIDE_VARIABLE).is_some() {
        shell("ip link set lo up", Path::new("/"));
        return test();
    }
    let (_program, name) = path.split_once("::").unwrap();
    let status = Command::new("unshare")
        .args(["--net", "--pid", "--mount-proc", "--kill-child"])
        .arg(env::current_exe().unwrap())
        .args(["--ignored", "--nocapture", "--exact", name])
        .env(INSIDE_VARIABLE, "1")
        .status();
    assert!(status.expect("unshare starts").success(), "{name}");
}

/// Hosts on one bridge, which the test's own namespace is on too.
pub(crate) struct Network {
    directory: PathBuf,
}

/// The names of one host.
pub(crate) struct Host {
    /// What `hostname` prints. Only the host itself can resolve it, as in a pod.
    pub(crate) own_name: String,
    /// The names that everybody can resolve, separated by blanks.
    pub(crate) public_names: String,
}

impl Network {
    pub(crate) fn new(directory: &Path, hosts: &[Host]) -> Self {
        assert!(env::var_os(INSIDE_VARIABLE).is_some(), "use trials!");
        let address = |index: usize| format!("{SUBNET}.{}", index + 10);
        let mut public = "127.0.0.1 localhost\n".to_owned();
        for (index, host) in hosts.iter().enumerate() {
            writeln!(public, "{} {}", address(index), host.public_names).unwrap();
        }
        fs::write(directory.join("hosts"), &public).unwrap();
        let bridge = format!(
            "mount -t tmpfs none /run && mount --bind hosts /etc/hosts &&
             ip link add name br0 up type bridge && ip address add {SUBNET}.1/24 dev br0"
        );
        shell(&bridge, directory);
        for (index, Host { own_name, .. }) in hosts.iter().enumerate() {
            let address = address(index);
            let names = format!("{public}{address} {own_name}\n");
            fs::write(directory.join(format!("hosts-{index}")), names).unwrap();
            fs::write(directory.join(format!("hostname-{index}")), own_name).unwrap();
            let link = format!(
                "ip netns add h{index} &&
                 ip link add name host{index} up master br0 type veth peer name eth0 netns h{index} &&
                 ip -n h{index} address add {address}/24 dev eth0 &&
                 ip -n h{index} link set eth0 up && ip -n h{index} link set lo up"
            );
            shell(&link, directory);
        }
        Self {
            directory: directory.to_owned(),
        }
    }

    /// Returns a command that runs its further arguments on a host.
    pub(crate) fn on(&self, index: usize) -> Command {
        let enter = format!(
            r#"hostname -F "$0/hostname-{index}"; mount --bind "$0/hosts-{index}" /etc/hosts; exec "$@""#
        );
        let mut command = Command::new("ip");
        command.args(["netns", "exec", &format!("h{index}")]);
        command.args(["unshare", "--uts", "sh", "-ec", &enter]);
        command.arg(&self.directory);
        command
    }
}
