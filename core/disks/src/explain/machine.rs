//! Explanations of the codes for errors from other processes, the operating system and the sandbox.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const OTHER_PROCESSES: Section = Section {
    title: "Other processes",
    introduction: "These errors have exit code 4. A retry can help once the other process has \
                   exited.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::Locked],
            meaning: "Another process has locked the log directory. The message names the process \
                      if the system shows it.",
            help: "Wait for that process to exit.",
        },
        ExplainedCodes {
            codes: &[Code::ConcurrentChange, Code::ConcurrentFormat],
            meaning: "Another process changed or formatted a log directory during the run.",
            help: "Run the command again, with `--ignore-formatted` if it is formatted.",
        },
        ExplainedCodes {
            codes: &[Code::Vanished],
            meaning: "A file or directory cannot be created. Its parent was removed during the \
                      run, or does not allow new entries, like `/proc`.",
            help: "Run the command again.",
        },
    ],
};

pub(super) const OPERATING_SYSTEM: Section = Section {
    title: "The operating system",
    introduction: "These errors have exit code 4. When formatting, the last line says whether a \
                   retry can help.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::Interrupted],
            meaning: "A signal interrupted a system call.",
            help: "Run the command again.",
        },
        ExplainedCodes {
            codes: &[Code::StaleHandle],
            meaning: "The file handle is stale, for example after a change on an NFS server.",
            help: "Run the command again.",
        },
        ExplainedCodes {
            codes: &[Code::InputOutput],
            meaning: "The device reported an I/O error.",
            help: "Read the system log (`dmesg`).",
        },
        ExplainedCodes {
            codes: &[Code::TimedOut, Code::NotConnected, Code::NoDevice],
            meaning: "The file system is not responding, or its device is gone.",
            help: "Check the network, the mount and the device.",
        },
        ExplainedCodes {
            codes: &[Code::NoSpace],
            meaning: "There are no free blocks or no free inodes.",
            help: "Check the free space with `df`, and the free inodes with `df -i`.",
        },
        ExplainedCodes {
            codes: &[Code::QuotaExceeded],
            meaning: "The disk quota is used up.",
            help: "Free some space, or raise the quota.",
        },
        ExplainedCodes {
            codes: &[
                Code::TooManyOpenFiles,
                Code::FileTooLarge,
                Code::OutOfMemory,
            ],
            meaning: "The process reached its limit on open files, file size or memory.",
            help: "Raise `ulimit -n`, `ulimit -f` or the memory limit.",
        },
        ExplainedCodes {
            codes: &[Code::Busy],
            meaning: "The file or directory is in use.",
            help: "Find the process with `fuser`.",
        },
        ExplainedCodes {
            codes: &[Code::MountPoint],
            meaning: "A path that the formatter must write, or that a repair must move, is a \
                      mount point.",
            help: "Unmount it.",
        },
        ExplainedCodes {
            codes: &[Code::PermissionDenied],
            meaning: "This user may not read or write the file or directory.",
            help: "Run as the user of the broker, or correct the owner of the directory.",
        },
        ExplainedCodes {
            codes: &[Code::DirectoryNotWritable],
            meaning: "This user may not create or remove entries in the directory.",
            help: "Correct its mode, its owner or its attributes (`lsattr -d`).",
        },
        ExplainedCodes {
            codes: &[Code::ReadOnly],
            meaning: "The file system is mounted read-only.",
            help: "Mount it for writing. In a systemd unit, add its mount point to `ReadWritePaths=`.",
        },
        ExplainedCodes {
            codes: &[Code::FileSystemDamaged],
            meaning: "The file system reports corruption.",
            help: "Run `fsck`.",
        },
        ExplainedCodes {
            codes: &[Code::TooManyDirectories],
            meaning: "The parent directory already has as many subdirectories as the file system \
                      allows.",
            help: "Use another parent directory.",
        },
        ExplainedCodes {
            codes: &[Code::Unsupported],
            meaning: "The file system or the platform does not support the operation.",
            help: "Use another file system or platform.",
        },
        ExplainedCodes {
            codes: &[Code::NotPreopened],
            meaning: "The WASI runtime did not preopen the directory.",
            help: "Pass the directory to the runtime. For wasmtime, the flag is `--dir`.",
        },
        ExplainedCodes {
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
            help: "Correct the path.",
        },
        ExplainedCodes {
            codes: &[Code::NotARegularFile],
            meaning: "The path is a pipe, a device, a socket, or a symlink inside a log \
                      directory.",
            help: "Correct the path.",
        },
        ExplainedCodes {
            codes: &[Code::TooManyLinks],
            meaning: "The path has too many symlinks, or a symlink loop.",
            help: "Correct the symlinks.",
        },
        ExplainedCodes {
            codes: &[Code::DanglingLink],
            meaning: "The target of a symlink does not exist.",
            help: "Mount or create its target.",
        },
        ExplainedCodes {
            codes: &[Code::OtherFault],
            meaning: "The system reported an error that has no code here.",
            help: "See the operating system's error text in the message.",
        },
        ExplainedCodes {
            codes: &[Code::NoEntropy],
            meaning: "The system provides no random bytes, or the same ones in every run.",
            help: "Provide `/dev/urandom`. In wazero, set `WithRandSource`.",
        },
        ExplainedCodes {
            codes: &[Code::ClockNotSet],
            meaning: "The clock shows a time before 2023, so it cannot tell whether \
                      the deadline of `--found-until` or `--replaced-nodes` has passed.",
            help: "Set the clock. In wazero, set `WithSysWalltime`.",
        },
        ExplainedCodes {
            codes: &[Code::Injected],
            meaning: "`KRABKA_FORMAT_FAIL_AFTER` ended the run, for a test.",
            help: "Unset the variable.",
        },
    ],
};

pub(super) const SANDBOX: Section = Section {
    title: "The sandbox",
    introduction: "These errors have exit code 4.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::NoSandbox],
            meaning: "This build has no sandbox.",
            help: "Leave out `--sandbox`, or use a build with the feature `sandbox`.",
        },
        ExplainedCodes {
            codes: &[Code::SandboxArguments],
            meaning: "An argument cannot be passed to the guest, the program in the sandbox.",
            help: "Use arguments in UTF-8.",
        },
        ExplainedCodes {
            codes: &[Code::SandboxSetup],
            meaning: "wasmtime could not start the guest.",
            help: "The message has the cause, such as too little memory or address space (`ulimit \
                   -v`).",
        },
        ExplainedCodes {
            codes: &[Code::SandboxTime],
            meaning: "The guest ran for too long.",
            help: "Run the command again when the machine is less busy.",
        },
        ExplainedCodes {
            codes: &[Code::SandboxLimit],
            meaning: "The guest reached a [sandbox limit](../internals/sandbox.md#resource-limits).",
            help: "Pass fewer paths or credentials, or omit `--sandbox`.",
        },
        ExplainedCodes {
            codes: &[Code::SandboxDefect],
            meaning: "The guest made an invalid call, or crashed.",
            help: "Please report this bug. See the [security policy](../../SECURITY.md).",
        },
    ],
};
