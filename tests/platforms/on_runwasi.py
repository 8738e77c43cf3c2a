"""The runwasi image in containerd's wasmtime shim, whose path is in RUNWASI_SHIM.

These scenarios have their own guest, so that the shim starts with no compiled code.
"""

import copy
import json
import os
import re
import statistics
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from typing import Any, NamedTuple

import control_plane
import guest
import on_kubernetes
import pages
from control_plane import get, run
from guest import REPOSITORY, WORK, expect, expect_in, say, wait
from on_kubernetes import CLUSTER_ID, on_volume

SHIM = os.environ.get("RUNWASI_SHIM", "")
MANIFEST = "wasm-pod.yaml"
CRUN_MANIFEST = REPOSITORY / "deploy" / MANIFEST
RUNWASI_MANIFEST = WORK / MANIFEST
RERUNS = 5
EXIT_REFUSED = 3
# The shim's exit code for any error of the runtime.
EXIT_SHIM_ERROR = 137
FORMATTED = "Formatted 1 log directory"
ALREADY_FORMATTED = "All of the log directories are already formatted"


class Finished(NamedTuple):
    container_id: str
    code: int
    log: str


@contextmanager
def platform() -> Iterator[None]:
    with on_kubernetes.platform():
        installed = "/usr/local/bin/containerd-shim-wasmtime-v1"
        guest.put(Path(SHIM), installed)
        say(guest.run(f"chmod +x {installed}; {installed} -v"))
        (convert_manifest,) = pages.blocks("../reference/runtimes.md", "runwasi")
        on_kubernetes.follow(convert_manifest)
        yield


def containerd_log() -> str:
    return guest.run("journalctl --sync; journalctl -u containerd -o cat")


def pod_spec() -> Any:
    return get("statefulset kafka")["spec"]["template"]["spec"]


def run_pod(template: Any) -> Finished:
    """Runs a pod with one container to completion, and deletes it."""
    pod = {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": template.get("metadata", {}) | {"name": "once"},
        "spec": template["spec"] | {"restartPolicy": "Never"},
    }
    run("kubectl create -f -", json.dumps(pod))
    wait(
        "the pod to finish",
        lambda: get("pod once")["status"]["phase"] in ("Succeeded", "Failed"),
    )
    state = get("pod once")["status"]["containerStatuses"][0]["state"]["terminated"]
    log = run("kubectl logs once")
    run("kubectl delete pod once")
    container_id = state["containerID"].removeprefix("containerd://")
    return Finished(container_id, state["exitCode"], log)


def enter(namespace: str) -> None:
    control_plane.enter(namespace)
    run(pages.first_comment(MANIFEST))


def init_only_template(manifest: Path, claim_name: str) -> Any:
    """Returns a pod template that runs only the manifest's init container, on a new PVC."""
    scaled_down = manifest.read_text().replace("replicas: 1", "replicas: 0")
    run("kubectl apply -f -", scaled_down)
    stateful_set = get("statefulset kafka")["spec"]
    (claim,) = stateful_set["volumeClaimTemplates"]
    run("kubectl create -f -", json.dumps(claim | {"metadata": {"name": claim_name}}))
    template = stateful_set["template"]
    template["metadata"]["labels"] = {"apps.kubernetes.io/pod-index": "0"}
    spec = template["spec"]
    spec["containers"] = spec.pop("initContainers")
    spec["volumes"].append(
        {"name": "data", "persistentVolumeClaim": {"claimName": claim_name}}
    )
    return template


def without_scram(template: Any) -> Any:
    template = copy.deepcopy(template)
    (container,) = template["spec"]["containers"]
    (flag,) = (arg for arg in container["args"] if arg.startswith("--add-scram-file="))
    container["args"].remove(flag)
    return template


def elapsed_ms(container_id: str, log: str) -> float:
    """Returns the time from StartContainer to the exit event, including compilation.

    The pod's status has only whole seconds, and its start time excludes compilation.
    """

    def logged_at(event: str) -> datetime:
        pattern = rf'time="([^"]+)".*msg="{event}.*{container_id}'
        times = re.findall(pattern, log)
        expect(times, f"containerd did not log {event!r} for {container_id}")
        return datetime.fromisoformat(times[0])

    elapsed = logged_at("received exit event") - logged_at("StartContainer")
    return elapsed.total_seconds() * 1000


def start_times() -> None:
    enter("start-times")
    templates = {
        "crun": init_only_template(CRUN_MANIFEST, "crun"),
        "runwasi": init_only_template(RUNWASI_MANIFEST, "runwasi"),
    }
    first = [("first start", FORMATTED, templates)]
    # Password hashing is slow in crun's interpreter, and would hide the start-up cost.
    plain = {runtime: without_scram(one) for runtime, one in templates.items()}
    later = [
        ("rerun", ALREADY_FORMATTED, templates),
        ("rerun without SCRAM", ALREADY_FORMATTED, plain),
    ]
    starts = first + later * RERUNS
    containers: dict[str, list[str]] = {}
    for kind, expected, by_runtime in starts:
        for runtime, template in by_runtime.items():
            finished = run_pod(template)
            title = f"{kind}, {runtime}"
            expect(finished.code == 0, f"{title} failed: {finished}")
            expect_in(expected, finished.log)
            containers.setdefault(title, []).append(finished.container_id)

    log = containerd_log()
    say("  from StartContainer to exit, on the guest's clock (1 ns per instruction):")
    for title, ids in containers.items():
        times = [elapsed_ms(container_id, log) for container_id in ids]
        say(
            f"  {title:30} {statistics.median(times):6.0f} ms"
            f" (median of {len(times)}, {min(times):.0f} to {max(times):.0f})"
        )
    compilations = log.count("precompiling layers for image")
    expect(compilations == 1, f"the shim compiled the image {compilations} times")
    loads = log.count("using precompiled module")
    expect(loads == len(starts), f"{loads} starts used the compiled code")


def tool_in_own_pod(command: str) -> str:
    """Runs a Kafka tool in runc, because the shim does not support `kubectl exec`."""
    name, *flags = command.split()
    spec = pod_spec()
    container = {
        key: spec["containers"][0][key] for key in ("name", "image", "securityContext")
    }
    container["command"] = [f"/opt/kafka/bin/{name}"]
    container["args"] = ["--bootstrap-server", "kafka-0.kafka:9094", *flags]
    tool_spec = {"securityContext": spec["securityContext"], "containers": [container]}
    finished = run_pod({"spec": tool_spec})
    expect(finished.code == 0, f"{command} failed: {finished}")
    return finished.log


def expect_documented_limits() -> None:
    """Fails if a limit that docs/reference/runtimes.md lists does not apply to this shim."""
    expect_in("directories cannot be synced", run("kubectl logs kafka-0 -c format"))
    mode = on_volume(0, "stat -c '%a %u' node/bootstrap.checkpoint").strip()
    expect(mode == "644 1000", f"the credentials' mode and owner are {mode}")
    executed = control_plane.attempt("kubectl exec kafka-0 -c kafka -- /bin/true")
    expect_in("Exec is not supported", executed.output)
    variables = guest.run("xargs -0 -n 1 </proc/$(pidof java)/environ").splitlines()
    expect("POD=kafka-0" not in variables, "the shim now passes `env` to Kafka")
    expect("LOG_DIR=/tmp/logs" in variables, "Kafka's command did not set LOG_DIR")


def expect_refusal_exit_code() -> None:
    (status,) = get("pod kafka-0")["status"]["initContainerStatuses"]
    state = status["state"].get("terminated") or status["lastState"]["terminated"]
    expect(state["exitCode"] == EXIT_REFUSED, f"the refusal ended as {state}")


def kafka_pod() -> None:
    say("  first format, and a login as the Secret's user")
    cluster = on_kubernetes.deploy(MANIFEST, "runwasi", {0}, tool_in_own_pod)
    expect_in("krabka-format-runwasi:", pod_spec()["initContainers"][0]["image"])
    expect_in(FORMATTED, run("kubectl logs kafka-0 -c format"))
    expect_documented_limits()
    stat = "stat -c '%i %y %a' node/meta.properties node/bootstrap.checkpoint"
    before = on_volume(0, stat)

    say("  another cluster id")
    restart = "kubectl apply -f -; kubectl delete pod kafka-0"
    manifest = RUNWASI_MANIFEST.read_text()
    run(restart, manifest.replace(CLUSTER_ID, "5L6g3nShT-eMCtK--X86sw"))
    on_kubernetes.expect_refusal(0, CLUSTER_ID)
    expect_refusal_exit_code()

    say("  rerun")
    run(restart, manifest)
    on_kubernetes.wait_ready({0})
    expect_in(ALREADY_FORMATTED, run("kubectl logs kafka-0 -c format"))
    expect(on_volume(0, stat) == before, "the init container changed the volume")
    cluster.wait_in_sync({0})
    cluster.check()

    say("  lost volume")
    on_kubernetes.lose_volumes(0)
    on_kubernetes.expect_waiting(0)
    expect_refusal_exit_code()
    run("kubectl delete statefulset kafka")


def component_unsupported() -> None:
    """Fails once the shim runs the init component, which could then sync directories."""
    image = "init-component:test"
    component = guest.released("*-init-component.wasm")
    run(f"""mkdir no-licences
        {REPOSITORY}/packaging/oci-image component no-licences {image} \
            /krabka-format.wasm wasip1/wasm={component} --wasm-layer
        tar -C component -cf component.tar .""")
    guest.run("ctr -n k8s.io images import -", (WORK / "component.tar").read_bytes())
    enter("component")
    template = init_only_template(RUNWASI_MANIFEST, "component")
    template["spec"]["containers"][0]["image"] = image
    finished = run_pod(template)
    expect(
        finished.code == EXIT_SHIM_ERROR and not finished.log,
        f"docs/reference/runtimes.md says that the shim cannot start the component: {finished}",
    )
    errors = "\n".join(re.findall("error running start function.*", containerd_log()))
    expect_in("component imports instance `wasi:cli/exit@", errors)
    say(f"  {errors}")


SCENARIOS: dict[str, Callable[[], None]] = {
    # Must be first: it measures the start that compiles the image.
    "start-times": start_times,
    "kafka-pod": kafka_pod,
    "component-unsupported": component_unsupported,
}
