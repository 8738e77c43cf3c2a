"""The traps of Kubernetes that `check` reports. Each is started beside its sound twin."""

from collections.abc import Callable
from functools import cache, partial

import control_plane
import guest
from control_plane import get, is_ready, run
from guest import BUILT, REPOSITORY, expect, expect_in, say, wait

platform = control_plane.started

# One node. Its Service gives it a name only once its broker listens.
DEADLOCK = (
    (REPOSITORY / "tests/data/check/manifest-ready-deadlock/kafka.yaml")
    .read_text()
    .replace("apache/kafka:4.1.1", "apache/kafka:4.3.1")
)


def changed(manifest: str, old: str, new: str) -> str:
    expect_in(old, manifest)
    return manifest.replace(old, new)


SOUND = changed(
    DEADLOCK, "clusterIP: None", "clusterIP: None\n  publishNotReadyAddresses: true"
)
# Two voters, with the ordinal as their id.
IN_ORDER = changed(
    changed(
        changed(SOUND, "replicas: 1", "replicas: 2"),
        "1@kafka-0.kafka:9093",
        "0@kafka-0.kafka:9093,1@kafka-1.kafka:9093",
    ),
    'KAFKA_NODE_ID, value: "1"',
    "KAFKA_NODE_ID, valueFrom: {fieldRef: {fieldPath: "
    "\"metadata.labels['apps.kubernetes.io/pod-index']\"}}",
)

# A second Service, which has an address, leads to the controller.
FORWARDED = (
    changed(SOUND, "1@kafka-0.kafka:9093", "1@front:9093")
    + """---
apiVersion: v1
kind: Service
metadata: {name: front}
spec:
  selector: {app: kafka}
  publishNotReadyAddresses: true
  ports: [{port: 9093}]
"""
)
UNREGISTERED = "unable to register with the controller quorum"


def starts(namespace: str, manifest: str) -> bool:
    """Returns whether the first pod becomes ready before its node gives up."""
    control_plane.enter(namespace, "baseline")
    run("kubectl apply -f -", manifest)

    def has_ended() -> bool:
        containers = get("pod kafka-0").get("status", {}).get("containerStatuses", [])
        return any(
            "terminated" in one["state"] | one["lastState"] for one in containers
        )

    wait("a ready pod, or its end", lambda: has_ended() or is_ready("pod kafka-0"))
    return not has_ended()


def remove() -> None:
    run("kubectl delete statefulset kafka; kubectl delete pod --all --grace-period=1")


def expect_start(namespace: str, manifest: str) -> None:
    expect(starts(namespace, manifest), "the node has ended")
    remove()


def expect_no_start(namespace: str, manifest: str, *reasons: str) -> None:
    expect(not starts(namespace, manifest), "the node has started")
    log = run("kubectl logs kafka-0; kubectl logs kafka-0 --previous || true")
    for reason in reasons:
        expect_in(reason, log)
    remove()


@cache
def forward_services() -> None:
    """Only a Service with an address needs kube-proxy."""
    guest.put(BUILT / "kubernetes/bin/kube-proxy", "/usr/local/bin/kube-proxy")
    guest.run("""chmod +x /usr/local/bin/kube-proxy
        systemd-run kube-proxy --kubeconfig /etc/kubernetes/kubeconfig \\
            --masquerade-all --conntrack-max-per-core 0""")
    rules = "iptables -t nat -S KUBE-SERVICES"
    wait("kube-proxy", lambda: "10.96.0.1/" in guest.attempt(rules).output)


def forwarded() -> None:
    forward_services()
    expect_start("forwarded", FORWARDED)


def not_forwarded(namespace: str, port: str) -> None:
    forward_services()
    manifest = changed(FORWARDED, "[{port: 9093}]", f"[{port}]")
    expect_no_start(namespace, manifest, UNREGISTERED)


def listener_on_service() -> None:
    manifest = changed(FORWARDED, "CONTROLLER://:9093", "CONTROLLER://front:9093")
    expect_no_start("listener", manifest, "Socket server failed to bind to front:9093")


def crossed_service() -> None:
    """The advertised port of a Service leads to a listener that advertises localhost."""
    forward_services()
    manifest = FORWARDED
    for old, new in {
        "[{port: 9093}]": "[{name: a, port: 9093}, {name: b, port: 9095}, "
        "{name: c, port: 9096, targetPort: 9094}]",
        "CONTROLLER://:9093": "CONTROLLER://:9093,LOCAL://:9094,SOUND://:9095,CROSSED://:9096",
        "://kafka:9092": "://kafka:9092,LOCAL://localhost:9094,SOUND://front:9095,CROSSED://front:9096",
        "CONTROLLER:PLAINTEXT": "CONTROLLER:PLAINTEXT,LOCAL:PLAINTEXT,SOUND:PLAINTEXT,CROSSED:PLAINTEXT",
    }.items():
        manifest = changed(manifest, old, new)
    expect(starts("crossed", manifest), "the node has ended")
    limits = "request.timeout.ms=20000\\ndefault.api.timeout.ms=30000\\n"
    for port, expected in [(9095, "served"), (9096, "Timed out")]:
        tool = f"/opt/kafka/bin/kafka-topics.sh --list --bootstrap-server front:{port}"
        script = f'printf "{limits}" >/tmp/limits; {tool} --command-config /tmp/limits'
        run(f"""kubectl run client-{port} --image apache/kafka:4.3.1 --restart Never \\
                --command -- sh -c '{script} && echo served; true'
            kubectl wait --for=jsonpath={{.status.phase}}=Succeeded pod/client-{port} --timeout 30m""")
        expect_in(expected, run(f"kubectl logs client-{port}"))
    remove()


def service_variable() -> None:
    with_address = "apiVersion: v1\nkind: Service\nmetadata: {name: kafka}\nspec: {ports: [{port: 9092}]}"
    pod = (
        "kubectl run {} --image apache/kafka:4.3.1 --restart Never {} --command -- env"
    )
    control_plane.enter("variable", "baseline")
    run("kubectl apply -f -", with_address)
    run(pod.format("linked", ""))
    run(
        pod.format(
            "unlinked", """--overrides '{"spec": {"enableServiceLinks": false}}'"""
        )
    )
    run("kubectl wait --for=jsonpath={.status.phase}=Succeeded pod --all --timeout 30m")
    expect_in("\nKAFKA_PORT=tcp:", run("kubectl logs linked"))
    expect(
        "KAFKA_PORT" not in run("kubectl logs unlinked"), "the remedy has not helped"
    )


def no_volume() -> None:
    expect(starts("no-volume", SOUND), "the node has ended")
    marker = (
        "kubectl exec kafka-0 -- grep directory.id /var/lib/kafka/data/meta.properties"
    )
    before = run(marker)
    run("kubectl delete pod kafka-0")
    wait("the new pod", lambda: is_ready("pod kafka-0"))
    expect(run(marker) != before, "the log directory has outlived its pod")
    say("  the node has begun again, empty")
    remove()


STARTING = {
    "sound": SOUND,
    # The pod's /etc/hosts has its own full name.
    "own-full-name": changed(
        DEADLOCK, "kafka-0.kafka:", "kafka-0.kafka.own-full-name.svc.cluster.local:"
    ),
    "parallel": changed(
        IN_ORDER, "replicas: 2", "replicas: 2\n  podManagementPolicy: Parallel"
    ),
    # A headless Service only gives names.
    "port-not-listed": changed(SOUND, ", {name: controller, port: 9093}", ""),
}
FAILING = {
    "not-published": DEADLOCK,
    "in-order": IN_ORDER,
    "no-service": changed(
        SOUND, "Service\nmetadata: {name: kafka}", "Service\nmetadata: {name: other}"
    ),
    "other-selector": changed(
        SOUND, "selector: {app: kafka}", "selector: {app: other}"
    ),
    "bare-pod-name": changed(
        changed(IN_ORDER, ".kafka:9093", ":9093"),
        "replicas: 2",
        "replicas: 2\n  podManagementPolicy: Parallel",
    ),
}
SCENARIOS: dict[str, Callable[[], None]] = {
    **{name: partial(expect_start, name, text) for name, text in STARTING.items()},
    **{
        name: partial(expect_no_start, name, text, "UnknownHostException", UNREGISTERED)
        for name, text in FAILING.items()
    },
    "listener-on-service": listener_on_service,
    "forwarded": forwarded,
    "port-not-forwarded": partial(not_forwarded, "no-port", "{port: 9092}"),
    "other-target-port": partial(
        not_forwarded, "other-port", "{port: 9093, targetPort: 9092}"
    ),
    "crossed-service": crossed_service,
    "service-variable": service_variable,
    "no-volume": no_volume,
}
