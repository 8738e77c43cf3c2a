"""The volumes, what is expected on each, and their servers on the guest's loopback interface."""

import uuid
from dataclasses import dataclass, field
from enum import Enum, auto

import guest

ROOT = 0
USER = 1000
USERS = (ROOT, USER)
# The servers keep their files here, on the guest's ext4 disk.
EXPORTS = "/srv/volumes"
# The folder that qemu serves with 9p has this tag, and this mount point in the guest.
SHARED_TAG = "shared"
SHARED = "/mnt/shared"

SAMBA_CONFIGURATION = f"""\
[global]
interfaces = lo
bind interfaces only = yes
load printers = no
[volumes]
path = {EXPORTS}
writable = yes
"""
# The grace period of NFS delays the first open file.
NFS_CONFIGURATION = """\
[nfsd]
grace-time = 10
lease-time = 10
"""


@dataclass(frozen=True)
class Nfs:
    version: str
    export_options: str

    def mount(self, name: str) -> None:
        exported = f"{EXPORTS}/{name}"
        fsid = uuid.uuid5(uuid.NAMESPACE_URL, exported)
        options = f"rw,no_subtree_check,fsid={fsid},{self.export_options}"
        # An export with options of its own is a mount point, as a real volume is.
        guest.run(f"""
            mkdir {exported} /mnt/{name}
            mount --bind {exported} {exported}
            exportfs -o {options} 127.0.0.1:{exported}
            mount -t nfs -o vers={self.version} 127.0.0.1:{exported} /mnt/{name}""")

    def served_folder(self, name: str) -> str:
        return f"{EXPORTS}/{name}"


@dataclass(frozen=True)
class Smb:
    """The client shows one owner and one mode for all files."""

    owner: int

    def mount(self, name: str) -> None:
        login = "user=root,pass=test,vers=3.1.1,nosharesock"
        # These are the usual options for Azure Files, but without `nobrl`.
        shown = f"uid={self.owner},gid={self.owner},file_mode=0777,dir_mode=0777"
        options = f"{login},{shown},mfsymlinks,actimeo=30"
        guest.run(f"""
            mkdir {EXPORTS}/{name} /mnt/{name}
            mount -t cifs -o {options} //127.0.0.1/volumes/{name} /mnt/{name}""")

    def served_folder(self, name: str) -> str:
        return f"{EXPORTS}/{name}"


@dataclass(frozen=True)
class NineP:
    def mount(self, name: str) -> None:
        guest.run(f"""
            mkdir {SHARED}/{name} /mnt/{name}
            mount --bind {SHARED}/{name} /mnt/{name}""")

    def served_folder(self, name: str) -> str:
        return f"{SHARED}/{name}"


class KafkasNode(Enum):
    """What Kafka's tool leaves where `--strict` refuses. This justifies the refusal."""

    NONE = "fails"
    ROOTS = "leaves a node that only root can use"
    EVERYBODYS = "leaves a node that everybody can use"


class Stage(Enum):
    """How far a run gets before it refuses. Only so far can it be interrupted."""

    NOTHING_WRITTEN = auto()
    FIRST_DIRECTORY = auto()
    TRIAL_FILE = auto()


@dataclass(frozen=True)
class Refusal:
    code: str
    stage: Stage
    kafkas_node: KafkasNode
    # The message must contain this.
    advice: str = ""


@dataclass(frozen=True)
class Volume:
    name: str
    server: Nfs | Smb | NineP
    # The owner and the mode of a node's empty directory, on the server.
    owner: str
    mode: str
    # By the user who formats. `--strict` accepts the other users.
    refusals: dict[int, Refusal] = field(default_factory=dict)
    # The log directories exist already, with the same owner and mode.
    has_log_directories: bool = False

    @property
    def is_set_up_for_user(self) -> bool:
        return str(USER) in self.owner.split(":")


NFS_WITHOUT_SQUASH = Volume(
    "nfs-no-squash", Nfs("4.2", "no_root_squash"), "1000:1000", "755"
)
VOLUMES = [
    NFS_WITHOUT_SQUASH,
    # Kubernetes prepares a volume like this for `fsGroup`. Root's umask keeps the group
    # out of a new directory.
    Volume(
        "nfs-fs-group",
        Nfs("4.2", "no_root_squash"),
        "0:1000",
        "2775",
        {ROOT: Refusal("owner-mismatch", Stage.NOTHING_WRITTEN, KafkasNode.ROOTS)},
    ),
    Volume("nfs3-root-squash", Nfs("3", "root_squash"), "0:0", "777"),
    Volume(
        "nfs-root-squash",
        Nfs("4.1", "root_squash"),
        "1000:1000",
        "777",
        {ROOT: Refusal("owner-mismatch", Stage.FIRST_DIRECTORY, KafkasNode.ROOTS)},
    ),
    Volume(
        "nfs-root-squash-prepared",
        Nfs("4.1", "root_squash"),
        "1000:1000",
        "777",
        # With a credential, the metadata log is open to all writers of its directory.
        {},
        has_log_directories=True,
    ),
    # This is the one refusal of a node that would work: a client cannot tell this
    # volume from one with `root_squash`.
    Volume(
        "nfs-all-squash",
        Nfs("4.1", "all_squash"),
        "1000:1000",
        "777",
        {ROOT: Refusal("owner-mismatch", Stage.FIRST_DIRECTORY, KafkasNode.EVERYBODYS)},
    ),
    # An access point of EFS maps all users to the owner of its directory.
    Volume(
        "nfs-access-point",
        Nfs("4.1", "all_squash,anonuid=5000,anongid=5000"),
        "5000:5000",
        "700",
    ),
    Volume(
        "smb-of-root",
        Smb(ROOT),
        "0:0",
        "777",
        {
            USER: Refusal(
                "modes-unchangeable", Stage.TRIAL_FILE, KafkasNode.NONE, "uid="
            )
        },
    ),
    Volume("smb-of-user", Smb(USER), "0:0", "777"),
    Volume("9p", NineP(), "1000:1000", "755"),
]


def start_servers() -> None:
    guest.run("cat >/etc/samba/smb.conf", SAMBA_CONFIGURATION.encode())
    guest.run("cat >/etc/nfs.conf", NFS_CONFIGURATION.encode())
    guest.run(f"""
        mkdir -p {EXPORTS} {SHARED}
        mount -t 9p -o trans=virtio,version=9p2000.L,msize=262144 {SHARED_TAG} {SHARED}
        printf 'test\\ntest\\n' | smbpasswd -s -a root
        systemctl start nfs-server smbd""")
