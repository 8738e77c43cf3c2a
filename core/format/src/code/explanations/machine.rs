//! Explains the errors of other processes, the operating system and the sandbox.

use crate::code::{Code, Explanation};

pub(crate) const EXPLANATIONS: &[Explanation] = &[
    Explanation {
        codes: &[Code::Locked],
        meaning: "Another process has locked the log directory. The message names the process if \
                  the system shows it.",
        advice: "Wait for that process to exit.",
    },
    Explanation {
        codes: &[Code::ConcurrentChange, Code::ConcurrentFormat],
        meaning: "Another process changed or formatted a log directory during the run.",
        advice: "Run the command again, with `--ignore-formatted` if it is formatted.",
    },
    Explanation {
        codes: &[Code::Vanished],
        meaning: "A file or directory cannot be created. Its parent was removed during the run, or \
                  does not allow new entries, like `/proc`.",
        advice: "Run the command again.",
    },
    Explanation {
        codes: &[Code::Interrupted],
        meaning: "A signal interrupted a system call.",
        advice: "Run the command again.",
    },
    Explanation {
        codes: &[Code::StaleHandle],
        meaning: "The file handle is stale, for example after a change on an NFS server.",
        advice: "Run the command again.",
    },
    Explanation {
        codes: &[Code::InputOutput],
        meaning: "The device reported an I/O error.",
        advice: "Read the system log (`dmesg`).",
    },
    Explanation {
        codes: &[Code::TimedOut, Code::NotConnected, Code::NoDevice],
        meaning: "The file system is not responding, or its device is gone.",
        advice: "Check the network, the mount and the device.",
    },
    Explanation {
        codes: &[Code::NoSpace],
        meaning: "There are no free blocks or no free inodes.",
        advice: "Check the free space with `df`, and the free inodes with `df -i`.",
    },
    Explanation {
        codes: &[Code::QuotaExceeded],
        meaning: "The disk quota is used up.",
        advice: "Free some space, or raise the quota.",
    },
    Explanation {
        codes: &[
            Code::TooManyOpenFiles,
            Code::FileTooLarge,
            Code::OutOfMemory,
        ],
        meaning: "The process reached its limit on open files, file size or memory.",
        advice: "Raise `ulimit -n`, `ulimit -f` or the memory limit.",
    },
    Explanation {
        codes: &[Code::Busy],
        meaning: "The file or directory is in use.",
        advice: "Find the process with `fuser`.",
    },
    Explanation {
        codes: &[Code::MountPoint],
        meaning: "A path that the formatter must write, or that a repair must move, is a mount \
                  point.",
        advice: "Unmount it.",
    },
    Explanation {
        codes: &[Code::PermissionDenied],
        meaning: "This user may not read or write the file or directory.",
        advice: "Run as the user of the broker, or correct the owner of the directory.",
    },
    Explanation {
        codes: &[Code::DirectoryNotWritable],
        meaning: "This user may not create or remove entries in the directory.",
        advice: "Correct its mode, its owner or its attributes (`lsattr -d`).",
    },
    Explanation {
        codes: &[Code::ReadOnly],
        meaning: "The file system is mounted read-only.",
        advice: "Mount it for writing. In a systemd unit, add its mount point to \
                 `ReadWritePaths=`.",
    },
    Explanation {
        codes: &[Code::FileSystemDamaged],
        meaning: "The file system reports corruption.",
        advice: "Run `fsck`.",
    },
    Explanation {
        codes: &[Code::TooManyDirectories],
        meaning: "The parent directory already has as many subdirectories as the file system \
                  allows.",
        advice: "Use another parent directory.",
    },
    Explanation {
        codes: &[Code::Unsupported],
        meaning: "The file system or the platform does not support the operation.",
        advice: "Use another file system or platform.",
    },
    Explanation {
        codes: &[Code::NotPreopened],
        meaning: "The WASI runtime did not preopen the directory.",
        advice: "Pass the directory to the runtime. For wasmtime, the flag is `--dir`.",
    },
    Explanation {
        codes: &[
            Code::NotFound,
            Code::AlreadyExists,
            Code::DirectoryNotEmpty,
            Code::NotADirectory,
            Code::IsADirectory,
            Code::NameTooLong,
            Code::InvalidName,
        ],
        meaning: "The operating system rejected the path, for the reason that the code names.",
        advice: "Correct the path.",
    },
    Explanation {
        codes: &[Code::NotARegularFile],
        meaning: "The path is a pipe, a device, a socket, or a symlink inside a log directory.",
        advice: "Correct the path.",
    },
    Explanation {
        codes: &[Code::TooManyLinks],
        meaning: "The path has too many symlinks, or a symlink loop.",
        advice: "Correct the symlinks.",
    },
    Explanation {
        codes: &[Code::DanglingLink],
        meaning: "The target of a symlink does not exist.",
        advice: "Mount or create its target.",
    },
    Explanation {
        codes: &[Code::OtherFault],
        meaning: "The system reported an error that has no code here.",
        advice: "See the operating system's error text in the message.",
    },
    Explanation {
        codes: &[Code::NoEntropy],
        meaning: "The system provides no random bytes, or the same ones in every run.",
        advice: "Provide `/dev/urandom`. In wazero, set `WithRandSource`.",
    },
    Explanation {
        codes: &[Code::ClockNotSet],
        meaning: "The clock shows a time before 2023, so it cannot tell whether the deadline of \
                  `--found-until` or `--replaced-nodes` has passed.",
        advice: "Set the clock. In wazero, set `WithSysWalltime`.",
    },
    Explanation {
        codes: &[Code::Injected],
        meaning: "`KRABKA_FORMAT_FAIL_AFTER` ended the run, for a test.",
        advice: "Unset the variable.",
    },
    Explanation {
        codes: &[Code::NoSandbox],
        meaning: "This build has no sandbox.",
        advice: "Leave out `--sandbox`, or use a build with the feature `sandbox`.",
    },
    Explanation {
        codes: &[Code::SandboxArguments],
        meaning: "An argument cannot be passed to the guest, the program in the sandbox.",
        advice: "Use arguments in UTF-8.",
    },
    Explanation {
        codes: &[Code::SandboxSetup],
        meaning: "wasmtime could not start the guest.",
        advice: "The message has the cause, such as too little memory or address space (`ulimit \
                 -v`).",
    },
    Explanation {
        codes: &[Code::SandboxTime],
        meaning: "The guest ran for too long.",
        advice: "Run the command again when the machine is less busy.",
    },
    Explanation {
        codes: &[Code::SandboxLimit],
        meaning: "The guest reached a [sandbox limit](../internals/sandbox.md#resource-limits).",
        advice: "Pass fewer paths or credentials, or omit `--sandbox`.",
    },
    Explanation {
        codes: &[Code::SandboxDefect],
        meaning: "The guest made an invalid call, or crashed.",
        advice: "Please report this bug. See the [security policy](../../SECURITY.md).",
    },
];
