"""The control interface, by which a test injects faults and waits for the recovery."""
from __future__ import annotations

import http.client
import json
import os
import urllib.parse
from typing import Any, NamedTuple, Sequence


class ControlError(Exception):
    """Orrery has refused a request, or the test does not run under it."""


class Fault(NamedTuple):
    """What became of a fault: its `outcome` is struck, armed, missed or skipped."""
    outcome: str
    nodes: list[str]
    reason: str | None


class Command(NamedTuple):
    """How a command on a node has ended; `output` has its stdout and stderr."""

    exit_code: int
    output: str


def _duration(span: str | float | None) -> str | None:
    return span if span is None or isinstance(span, str) else f"{round(span * 1e6)}us"


class Cluster:
    """The cluster in which this test runs.

    A node is a name such as "n2", a role, or "leader". `lasts` is a duration such as "2s", or seconds; without it
    a fault lasts until `heal`.
    """

    def __init__(self) -> None:
        if "ORRERY_CONTROL" not in os.environ:
            raise ControlError('this test does not run in a cluster; mark it with @pytest.mark.orrery("SCENARIO")')
        self._address = urllib.parse.urlsplit(os.environ["ORRERY_CONTROL"]).netloc
        self.seed = int(os.environ["ORRERY_SEED"], 0)

    def nodes(self, role: str) -> list[str]:
        """The host names of a role's nodes."""
        names = os.environ.get("ORRERY_NODES_" + role.upper().replace("-", "_"))
        if names is None:
            raise ControlError(f"the scenario has no role {role!r}")
        return names.split(",") if names else []

    def inject(self, kind: str, node: str | None = None, lasts: str | float | None = None, **keys: Any) -> Fault:
        """Injects any fault that `orrery list faults` has, with the keys of an entry of `faults.script`."""
        entry = {"do": kind, "node": node, "for": _duration(lasts), **keys}
        answer = json.loads(self._call("/faults", {key: value for key, value in entry.items() if value is not None}))
        return Fault(answer["outcome"], answer.get("nodes", []), answer.get("reason"))

    def crash(self, node: str, lasts: str | float | None = None) -> Fault:
        """Kills the node's processes; the page cache survives."""
        return self.inject("crash", node, lasts)

    def power_loss(self, node: str, lasts: str | float | None = None) -> Fault:
        """Cuts the power; writes that were not fsynced may be lost."""
        return self.inject("power-loss", node, lasts)

    def pause(self, node: str, lasts: str | float | None = None) -> Fault:
        """Suspends the node like a virtual machine."""
        return self.inject("pause", node, lasts)

    def pause_processes(self, node: str, lasts: str | float | None = None) -> Fault:
        """Stops the node's processes while its kernel goes on, as in a GC pause."""
        return self.inject("process-pause", node, lasts)

    def deploy(self, node: str, **keys: Any) -> Fault:
        """Starts a new instance of the server, and stops the old one once that is ready."""
        return self.inject("deployment", node, None, **keys)

    def stop(self, node: str, lasts: str | float | None = None) -> Fault:
        """Sends the role's stop signal, and SIGKILL after the grace period."""
        return self.inject("graceful-stop", node, lasts)

    def partition(self, group: str | Sequence[str], lasts: str | float | None = None, **keys: Any) -> Fault:
        """Cuts some nodes off from all others."""
        return self.inject("partition", None, lasts, group=[group] if isinstance(group, str) else list(group), **keys)

    def http_error(self, node: str, status: int | None = None, **keys: Any) -> Fault:
        """Fails the next request that the node serves; with `share=1, lasts="20s"`, all for that long.

        With `when="after"` the request takes effect first.
        """
        return self.inject("http-error", node, status=status, retry_after=_duration(keys.pop("retry_after", None)),
                           **keys)

    def http_delay(self, node: str, delay: str | float | None = None, **keys: Any) -> Fault:
        """Holds the node's next response back, after its request has taken effect."""
        return self.inject("http-delay", node, delay=_duration(delay), **keys)

    def http_truncation(self, node: str, **keys: Any) -> Fault:
        """Closes the connection in the middle of the node's next response body."""
        return self.inject("http-truncation", node, **keys)

    def heal(self) -> None:
        """Ends all faults, and the scenario's own for good."""
        self._call("/heal", {})

    def wait_until_healed(self) -> None:
        """Returns when the faults have ended and all servers are ready."""
        self._call("/healed")

    def logs(self, node: str, since: int = 0) -> list[str]:
        """The lines of a node's log, without the first `since`."""
        return self._call(f"/logs/{urllib.parse.quote(node)}?since={since}").split("\n")[:-1]

    def read(self, node: str, path: str) -> bytes:
        """The contents of a node's file, by its absolute path. The node may be down."""
        return self._request(f"/files/{urllib.parse.quote(node)}/{urllib.parse.quote(path.lstrip('/'))}")

    def listdir(self, node: str, path: str) -> list[str]:
        """The sorted entries of a node's folder; those of folders end with a slash."""
        return list(json.loads(self.read(node, path)))

    def run(self, node: str, *command: str) -> Command:
        """Runs a command beside a server, as `docker exec` does, once the server is ready."""
        return Command(**json.loads(self._call(f"/commands/{urllib.parse.quote(node)}", {"command": command})))

    def record(self, type: str, f: str, value: Any = None, **fields: Any) -> None:
        """Adds a Jepsen event (invoke, ok, fail or info) to the history that `clients.checker` judges."""
        self._call("/operations", {"type": type, "f": f, "value": value, **fields})

    def _call(self, path: str, body: dict[str, Any] | None = None) -> str:
        return self._request(path, body).decode(errors="replace")

    def _request(self, path: str, body: dict[str, Any] | None = None) -> bytes:
        # No proxy and no default timeout of the test's may apply.
        connection = http.client.HTTPConnection(self._address, timeout=None)
        try:
            connection.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body))
            response = connection.getresponse()
            content = response.read()
        finally:
            connection.close()
        if response.status != 200:
            raise ControlError(content.decode(errors="replace").strip())
        return content
