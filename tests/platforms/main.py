"""Runs the chosen scenarios, with one guest for each platform. `run` starts this in namespaces of
its own. The scenarios of a platform share a cluster, so the first failure ends that platform."""

import os
import sys
import time
import traceback

import compose_traps
import guest
import on_compose
import on_kubernetes
import on_runwasi
import on_systemd
import traps
from guest import WORK, say

PLATFORMS = {
    "systemd": on_systemd,
    "kubernetes": on_kubernetes,
    "runwasi": on_runwasi,
    "compose": on_compose,
    "traps": traps,
    "compose-traps": compose_traps,
}
LOGS = """journalctl --no-pager
tail -n 300 /var/log/pods/*/*/*.log /var/lib/docker/containers/*/*.log"""


def run_platform(name: str, scenarios: list[str], results: dict[str, str]) -> None:
    module = PLATFORMS[name]
    with guest.booted(), module.platform():
        for scenario in scenarios:
            title = f"{name} {scenario}"
            say(title)
            start = time.monotonic()
            results[title] = "FAILED"
            try:
                module.SCENARIOS[scenario]()
            except Exception:
                (WORK / f"{name}-failure.log").write_text(guest.attempt(LOGS).output)
                raise
            results[title] = f"passed in {time.monotonic() - start:.0f} s"
            say(f"{title}: {results[title]}")


def choose() -> dict[str, list[str]]:
    """Returns the scenarios of each platform that the environment asks for."""
    platforms = os.environ.get("PLATFORM", "").split() or list(PLATFORMS)
    wanted = os.environ.get("SCENARIO", "").split()
    if not set(platforms) <= set(PLATFORMS):
        sys.exit(f"PLATFORM takes: {' '.join(PLATFORMS)}")
    known = [one for name in platforms for one in PLATFORMS[name].SCENARIOS]
    if not set(wanted) <= set(known):
        sys.exit(f"SCENARIO takes: {' '.join(known)}")
    return {
        name: [one for one in PLATFORMS[name].SCENARIOS if one in (wanted or known)]
        for name in platforms
    }


def main() -> int:
    if os.getpid() != 1:
        sys.exit(
            "start tests/platforms/run, which keeps this off the machine's network"
        )
    chosen = choose()
    guest.prepare()
    results = {f"{name} {one}": "NOT run" for name in chosen for one in chosen[name]}
    failed = False
    if not on_runwasi.SHIM:
        for scenario in chosen.pop("runwasi", []):
            results[f"runwasi {scenario}"] = "NOT run: RUNWASI_SHIM is not set"
            # Only the default selection may succeed without the shim.
            failed = bool(os.environ.get("PLATFORM") or os.environ.get("SCENARIO"))
    for name, scenarios in chosen.items():
        try:
            if scenarios:
                run_platform(name, scenarios, results)
        except Exception:  # noqa: BLE001 The other platforms still run.
            traceback.print_exc()
            failed = True
    for title, result in results.items():
        print(f"{title:40} {result}")
    print(f"The logs are in {WORK}.")
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
