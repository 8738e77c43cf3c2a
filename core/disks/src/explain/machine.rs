//! The codes with which the machine stops a run.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const OTHER_PROCESSES: Section = Section {
    title: "Other processes",
    introduction: "These errors end the run with exit code 4. A retry can help when the other \
                   process has ended.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::Locked],
            meaning: "Another process has locked the log directory. The message names the process \
                      if the system shows it.",
            help: "Wait until that process has ended.",
        },
        ExplainedCodes {
            codes: &[Code::ConcurrentChange, Code::ConcurrentFormat],
            meaning: "Another process changed or formatted a log directory during the run.",
            help: "Run the command again, with `--ignore-formatted` if it is formatted.",
        },
        ExplainedCodes {
            codes: &[Code::Vanished],
            meaning: "An entry cannot be created. Either its directory was removed during the \
                      run, or the directory takes no new entries, as in `/proc`.",
            help: "Run the command again.",
        },
    ],
};

pub(super) const THE_OPERATING_SYSTEM: Section = Section {
    title: "The operating system",
    introduction: "These errors end the run with exit code 4. After a run that formats, the last \
                   line says whether a\n\
                   retry can help.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::Interrupted],
            meaning: "A signal interrupted a system call.",
            help: "Run the command again.",
        },
        ExplainedCodes {
            codes: &[Code::StaleHandle],
            meaning: "The file system no longer knows the directory, as after a change on an NFS \
                      server.",
            help: "Run the command again.",
        },
        ExplainedCodes {
            codes: &[Code::InputOutput],
            meaning: "The device failed.",
            help: "Read the system log (`dmesg`).",
        },
        ExplainedCodes {
            codes: &[Code::TimedOut, Code::NotConnected, Code::NoDevice],
            meaning: "The file system does not answer, or its device is gone.",
            help: "Check the network, the mount and the device.",
        },
        ExplainedCodes {
            codes: &[Code::NoSpace],
            meaning: "There are no free blocks or no free inodes.",
            help: "`df` shows the blocks, and `df -i` the inodes.",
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
            meaning: "The process reached a limit.",
            help: "Raise `ulimit -n`, `ulimit -f` or the memory limit.",
        },
        ExplainedCodes {
            codes: &[Code::Busy],
            meaning: "Something else uses the file or directory.",
            help: "Find the process with `fuser`.",
        },
        ExplainedCodes {
            codes: &[Code::MountPoint],
            meaning: "Something is mounted on a file of the formatter, or on a path that a repair \
                      has to move.",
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
            meaning: "The file system reports that it is damaged.",
            help: "Run its check (`fsck`).",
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
            meaning: "The system refused the path for this reason.",
            help: "Correct the path.",
        },
        ExplainedCodes {
            codes: &[Code::NotARegularFile],
            meaning: "The path is a pipe, a device or a socket, or a symbolic link inside a log \
                      directory.",
            help: "Correct the path.",
        },
        ExplainedCodes {
            codes: &[Code::TooManyLinks],
            meaning: "The path has too many symbolic links, or a loop of them.",
            help: "Correct the links.",
        },
        ExplainedCodes {
            codes: &[Code::DanglingLink],
            meaning: "A symbolic link leads to nothing.",
            help: "Mount or create its target.",
        },
        ExplainedCodes {
            codes: &[Code::OtherFault],
            meaning: "The system reported an error that has no code here.",
            help: "The message has the text of the system.",
        },
        ExplainedCodes {
            codes: &[Code::NoEntropy],
            meaning: "The system provides no random bytes.",
            help: "Provide `/dev/urandom`.",
        },
        ExplainedCodes {
            codes: &[Code::Injected],
            meaning: "`KRABKA_FORMAT_FAIL_AFTER` ended the run, for a test.",
            help: "Unset the variable.",
        },
    ],
};

pub(super) const THE_SANDBOX: Section = Section {
    title: "The sandbox",
    introduction: "These errors end the run with exit code 4.",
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
            help: "Run the command again when the machine has less to do.",
        },
        ExplainedCodes {
            codes: &[Code::SandboxLimit],
            meaning: "The guest reached a [bound](SANDBOX.md#bounds).",
            help: "Give fewer paths or credentials, or leave out `--sandbox`.",
        },
        ExplainedCodes {
            codes: &[Code::SandboxDefect],
            meaning: "The guest made an invalid call, or crashed.",
            help: "Please report it. See [SECURITY.md](../SECURITY.md).",
        },
    ],
};
