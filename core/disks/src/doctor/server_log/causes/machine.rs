//! Log patterns for operating system errors.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::{Advice, KEEP_FILES, RUN_CHECK, RUN_DOCTOR};

const AVOID_WINDOWS: Advice = Advice::Text(
    "To keep this from recurring, run Kafka on a Linux file system, as in WSL 2 or a Docker volume.",
);

causes! {
    // Ports and addresses
    Fatal PortTaken, "Address already in use" | "Address in use",
        "The port is already in use by another process or listener.",
        "Stop that process (ss -ltnp shows it), or choose another port.";
    Fatal HostUnknown,
        "Cannot assign requested address" | "Can't assign requested address" | "Address not available",
        "A listener's host is not an address of this machine or container.",
        "Leave the host empty in listeners. The address for clients belongs in advertised.listeners.";
    Fatal HostUnknown, "Unresolved address" | "UnresolvedAddressException",
        "A listener's host does not resolve.",
        "Leave the host empty in listeners. The name for clients belongs in advertised.listeners.";

    // File systems
    Fatal NoSpace, "No space left on device" | "Disk quota exceeded" | "not enough space on the disk",
        "A file system is full.",
        "Enlarge the volume, or free up space outside the log directories. Do not delete \
         segments.",
        RUN_DOCTOR;
    Fatal NoSpace | InputOutput, "InternalError…unsafe memory access",
        "Java cannot access a memory-mapped file, such as an index. The disk is full or failing, or the \
         file was truncated while in use.",
        "Check the free space with df, and enlarge a full volume. Do not delete segments.", RUN_DOCTOR;
    Fatal TooManyOpenFiles, "Too many open files",
        "The process has reached its open file limit.", "Raise ulimit -n, or LimitNOFILE, to 100000 or more.";
    Fatal InputOutput, "Input/output error" | "Stale file handle" | "Structure needs cleaning",
        "The disk or its file system is failing.",
        "See the system log for details. Copy the disk before any repair.", RUN_DOCTOR;
    Fatal NodeRunning | DirectoryShared, "Failed to acquire lock on file" | "Could not acquire lock on",
        "Another node is using this log directory.",
        "Stop it, or give each node its own directory. Do not delete .lock: two nodes would then write \
         to the same files.";
    Fatal ReadOnly | NotWritable, "Read-only file system",
        "The node or its start script writes to a file system that is read-only.",
        "Mount a writable volume at that path.", RUN_CHECK;
    Fatal NoAccess, "WindowsException….checkpoint.deleted…AccessDeniedException",
        "Windows refuses to delete an old metadata snapshot, which is read-only or still open.",
        "Clear the file's read-only attribute with attrib -R.", AVOID_WINDOWS, KEEP_FILES;
    // Windows translates its messages, so these patterns need only the exception, and a Windows
    // frame or path. A file that is mapped cannot be resized, which is a plain IOException.
    Fatal NoAccess,
        "WindowsException…AccessDeniedException" | ":\\…AccessDeniedException"
            | "AccessDeniedException: \\" | "\\00000…AccessDeniedException"
            | "WindowsException…FileSystemException" | ":\\…FileSystemException"
            | "FileSystemException: \\" | "\\00000…FileSystemException"
            | ":\\…RandomAccessFile.setLength…java.io.IOException"
            | "being used by another process" | "user-mapped section open"
            | "another process has locked a portion",
        "Windows refuses access to a file. It does not delete or rename one that is open or read-only.",
        "Check the file's attributes and permissions, and close programs that use it.", AVOID_WINDOWS,
        KEEP_FILES;
    Fatal NoAccess | NotWritable | OwnedByRoot | VolumeOfRoot,
        "AccessDeniedException" | "Permission denied" | "Operation not permitted"
            | "is not a readable log directory" | "Failed to create data directory",
        "The node's user may not read or write this path.",
        "Change the owner to that user with chown, or set fsGroup in Kubernetes. Root owns new \
         volumes, and the files of a format that ran as root.", KEEP_FILES;
}
