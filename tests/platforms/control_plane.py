"""Kubernetes with one node. Only kubelet and containerd run in the guest, where the others
would be too slow."""

import json
import os
import secrets
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import Any

import guest
from guest import BUILT, WORK, Ended, wait

KUBECONFIG = WORK / "kubeconfig"
VOLUMES = 24


def attempt(script: str, given: str = "") -> Ended:
    """Runs a script on the operator's machine, which has kubectl."""
    path = f"{BUILT}/kubernetes/bin:{os.environ['PATH']}"
    done = subprocess.run(
        ["bash", "-euo", "pipefail", "-c", script],
        cwd=WORK,
        env={"PATH": path, "KUBECONFIG": str(KUBECONFIG), "HOME": str(WORK)},
        input=given,
        check=False,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=guest.PATIENCE_SECONDS,
    )
    return Ended(done.returncode, done.stdout)


def run(script: str, given: str = "") -> str:
    return attempt(script, given).checked(script)


def get(what: str) -> Any:
    """Returns an object, or an empty one if there is none."""
    return json.loads(run(f"kubectl get --ignore-not-found -o json {what}") or "{}")


def is_ready(what: str) -> bool:
    conditions = get(what).get("status", {}).get("conditions", [])
    return any(one["type"] == "Ready" and one["status"] == "True" for one in conditions)


def enter(namespace: str, security: str = "restricted") -> None:
    """Creates a namespace with a level of Pod Security, and makes it kubectl's default."""
    run(f"""kubectl create namespace {namespace}
        kubectl label namespace {namespace} pod-security.kubernetes.io/enforce={security}
        kubectl config set-context --current --namespace {namespace}""")
    wait("the namespace", lambda: get("serviceaccount default"))


def kubeconfig(host: str, token: str) -> str:
    cluster = {"server": f"https://{host}:6443", "insecure-skip-tls-verify": True}
    return json.dumps(
        {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "test", "cluster": cluster}],
            "users": [{"name": "test", "user": {"token": token}}],
            "contexts": [
                {"name": "test", "context": {"cluster": "test", "user": "test"}}
            ],
            "current-context": "test",
        }
    )


def add_volumes() -> None:
    """Offers directories as new disks. None is given out twice."""
    guest.run(f"mkdir -p /volumes/{{1..{VOLUMES}}}/lost+found")
    objects = """
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: local
  annotations: {storageclass.kubernetes.io/is-default-class: "true"}
provisioner: kubernetes.io/no-provisioner
"""
    for number in range(1, VOLUMES + 1):
        objects += f"""---
apiVersion: v1
kind: PersistentVolume
metadata: {{name: disk-{number}}}
spec:
  storageClassName: local
  accessModes: [ReadWriteOnce]
  capacity: {{storage: 10Gi}}
  local: {{path: /volumes/{number}}}
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{{key: kubernetes.io/hostname, operator: Exists}}]
"""
    run("kubectl create -f -", objects)


@contextmanager
def started() -> Iterator[None]:
    token = secrets.token_hex()
    run(f"""rm -rf etcd certificates
        openssl genrsa -out accounts.key 2048
        echo {token},admin,admin,system:masters >tokens.csv
        echo '. {{
            kubernetes cluster.local in-addr.arpa {{
                kubeconfig {KUBECONFIG}
            }}
        }}' >Corefile""")
    KUBECONFIG.write_text(kubeconfig("localhost", token))
    client = f"--kubeconfig={KUBECONFIG} --leader-elect=false --secure-port=0"
    with ExitStack() as stack:

        def start(name: str, flags: str) -> None:
            program = str(BUILT / "kubernetes/bin" / name)
            stack.enter_context(guest.process(name, [program, *flags.split()]))

        start("etcd", "--data-dir=etcd --unsafe-no-fsync")
        start(
            "kube-apiserver",
            f"""--etcd-servers=http://localhost:2379 --cert-dir=certificates
            --token-auth-file=tokens.csv --advertise-address={guest.ADDRESS}
            --service-cluster-ip-range=10.96.0.0/16 --service-account-issuer=test
            --service-account-key-file=accounts.key
            --service-account-signing-key-file=accounts.key
            --kubelet-preferred-address-types=InternalIP""",
        )
        wait("the API server", lambda: attempt("kubectl get --raw /readyz").code == 0)
        start(
            "kube-controller-manager",
            # The guest's clock lags, and its reports with it.
            f"""{client} --node-monitor-grace-period=24h
            --root-ca-file=certificates/apiserver.crt""",
        )
        start("kube-scheduler", client)
        start("coredns", "-conf Corefile")
        guest.run(
            "cat >/etc/kubernetes/kubeconfig; systemctl start kubelet",
            kubeconfig("10.0.2.2", token).encode(),
        )
        for image in ("pause", "kafka"):
            guest.run(f"ctr -n k8s.io images import /images/{image}.tar")
        add_volumes()
        wait("the node", lambda: is_ready("node guest"))
        yield
