//! A small, stopped and damaged cluster on the in-memory file system, for tests of `restore`.

use std::sync::LazyLock;

use crate::environment::temporary_directory;
use crate::golden::{shell, unpack};
use crate::memory::{Content, Contents, SimulatedFilesystem};
use crate::platform::SimulatedPlatform;
use crate::tree::Tree;

/// Node 1 is lost. Node 0 has the only `t-0`, with a damaged batch. Node 2 has a damaged `t-1`, and
/// `t-2` with a tail that a later leader has replaced.
pub static CLUSTER: LazyLock<Contents> = LazyLock::new(|| {
    let root = temporary_directory();
    unpack("cold-clusters/volume-lost9-torn2-4.3.1.tar.gz", root.path());
    shell(
        r"rm -rf n2/t-? n?/[eu]-? n?/*/*timeindex n?/repl* ledger.json; mv n1/t-[12] n2; rm -r n1
          truncate -s 0 n?/*/*.index
          put() { printf $3 | dd of=$(ls $1/*.log) bs=1 seek=$2 conv=notrunc status=none; }
          put n0/t-0 65 x; put n2/t-1 65 x; put n0/t-2 15 '\001'
          truncate -s $((12 + $(od -An -j8 -N4 --endian=big -tu4 n0/t-2/*.log))) n0/t-2/*.log
          printf '0\n1\n1 0\n' >n0/t-2/leader-epoch-checkpoint",
        root.path(),
    );
    disk_with(&Tree::capture(root.path()).contents()).contents()
});

/// The `restore` subcommands that recover [`CLUSTER`], in order.
pub const STEPS: [&str; 7] = [
    "collect /kit /n0",
    "collect /kit /n2 /new/n2",
    "plan /kit",
    "apply /kit --node-id 0 /n0",
    "apply /kit --node-id 1 /n1/a /n1/b",
    "apply /kit --node-id 2 /n2 /new/n2",
    "verify /kit",
];

/// Returns a disk with these files and directories.
pub fn disk_with(contents: &Contents) -> SimulatedFilesystem {
    let add = |disk: SimulatedFilesystem, (path, content): (&String, &Content)| match content {
        Content::File(bytes) => disk.file(path, bytes.clone()),
        _ => disk.directory(path),
    };
    contents.iter().fold(SimulatedFilesystem::new(), add)
}

/// Runs `restore`, and returns its exit code and its combined output.
pub fn restore(disk: &SimulatedFilesystem, arguments: &str) -> (u8, String) {
    let words: Vec<&str> = ["restore"]
        .into_iter()
        .chain(arguments.split(' '))
        .collect();
    let mut platform = SimulatedPlatform::new(disk);
    (
        platform.run(&words),
        [platform.stdout, platform.stderr].concat().join("\n"),
    )
}

/// The disks before each step, and after the last.
pub static STAGES: LazyLock<Vec<Contents>> = LazyLock::new(|| {
    let disk = disk_with(&CLUSTER);
    let mut stages = vec![disk.contents()];
    for step in STEPS {
        let (code, output) = restore(&disk, step);
        assert_eq!(code, 0, "{step}: {output}");
        stages.push(disk.contents());
    }
    stages
});

/// Returns a file of [`CLUSTER`] whose content is no longer anywhere on its node.
pub fn lost_file(after: &Contents) -> Option<&'static String> {
    lost_since(&CLUSTER, after)
}

/// Like [`lost_file`], but compares with `before`.
pub fn lost_since<'a>(before: &'a Contents, after: &Contents) -> Option<&'a String> {
    let is_lost = |(path, content): &(&String, &Content)| {
        // The first three characters of a path, such as `/n0`, identify the node.
        let count = |contents: &Contents| {
            contents
                .iter()
                .filter(|(key, value)| key.get(..3) == path.get(..3) && value == content)
                .count()
        };
        after.get(*path) != Some(content) && count(after) < count(before)
    };
    before.iter().find(is_lost).map(|(path, _)| path)
}
