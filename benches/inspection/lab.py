"""Real etcd members, a steady writer and `collect`, for one run in namespaces of its own."""

import base64
import http.client
import json
import subprocess
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

MIB = 1 << 20


def run(*argv: object) -> str:
    """Returns the output of a command that must succeed."""
    done = subprocess.run([str(word) for word in argv], capture_output=True, text=True)
    if done.returncode != 0:
        raise RuntimeError(f"{argv[0]}: {done.stderr.strip()}")
    return done.stdout


def wait_for(condition: Callable[[], object], seconds: float = 60) -> None:
    until = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > until:
            raise TimeoutError(f"nothing happened within {seconds} s")
        time.sleep(1)


def mount_tmpfs(folder: Path, options: str) -> None:
    folder.mkdir(exist_ok=True)
    run("mount", "-t", "tmpfs", "-o", options, "tmpfs", folder)


@dataclass
class Member:
    number: int
    version: str = "3.5.30"
    flags: list[str] = field(default_factory=list)
    launcher: list[str] = field(default_factory=list)
    client_scheme: str = "http"
    peer_scheme: str = "http"
    process: subprocess.Popen[bytes] | None = None

    @property
    def name(self) -> str:
        return f"m{self.number}"

    @property
    def client_url(self) -> str:
        return f"{self.client_scheme}://127.0.0.1:{2379 + self.number * 10}"

    @property
    def peer_url(self) -> str:
        return f"{self.peer_scheme}://127.0.0.1:{2380 + self.number * 10}"

    def stop(self) -> None:
        if self.process:
            self.process.terminate()
            self.process.wait()


class Writer(threading.Thread):
    """Overwrites 100 keys of the first member ten times a second, until a put fails."""

    def __init__(self, value_bytes: int, most_puts: int | None = None) -> None:
        super().__init__(daemon=True)
        self.most_puts = most_puts
        self.value = base64.b64encode(b"x" * value_bytes).decode()
        self.failed_at = 0.0
        self.error = ""
        self.start()

    def run(self) -> None:
        connection = http.client.HTTPConnection("127.0.0.1", 2379, timeout=20)
        began, count = time.monotonic(), 0
        while not self.error and count != self.most_puts:
            key = base64.b64encode(f"/orders/{count % 100}".encode()).decode()
            try:
                body = json.dumps({"key": key, "value": self.value})
                connection.request("POST", "/v3/kv/put", body)
                answer = connection.getresponse()
                text = answer.read().decode()
                self.error = "" if answer.status == 200 else text
            except (OSError, http.client.HTTPException) as error:
                self.error = repr(error)
            count += 1
            if not self.error:
                time.sleep(max(0, began + count / 10 - time.monotonic()))
        self.failed_at = time.time()


@dataclass
class Lab:
    releases: Path
    program: Path
    home: Path
    output: Path
    members: list[Member] = field(default_factory=list)
    client_flags: list[str] = field(default_factory=list)
    truth: dict[str, object] = field(default_factory=dict)

    def start(self, member: Member, state: str = "new") -> None:
        cluster = ",".join(f"{it.name}={it.peer_url}" for it in self.members)
        argv = [
            *member.launcher, f"{self.releases}/{member.version}/etcd", f"--name={member.name}",
            f"--data-dir={self.home}/data/{member.name}",
            f"--listen-client-urls={member.client_url}",
            f"--advertise-client-urls={member.client_url}",
            f"--listen-peer-urls={member.peer_url}",
            f"--initial-advertise-peer-urls={member.peer_url}",
            f"--initial-cluster={cluster}", f"--initial-cluster-state={state}",
            f"--initial-cluster-token={self.output.name}", *member.flags,
        ]
        with open(self.home / f"{member.name}.log", "ab") as log:
            member.process = subprocess.Popen(argv, stdout=log, stderr=log)

    def start_cluster(self, *members: Member) -> None:
        self.members = list(members)
        for member in members:
            self.start(member)
        self.wait_until_healthy()

    def restart(self, member: Member) -> None:
        member.stop()
        self.start(member)
        self.wait_until_healthy()

    def wait_until_healthy(self) -> None:
        wait_for(lambda: not any(self.error_of("endpoint", "health", at=it) for it in self.members))

    def etcdctl(self, *words: object, at: Member | None = None) -> str:
        endpoint = f"--endpoints={(at or self.members[0]).client_url}"
        return run(self.releases / "3.5.30/etcdctl", endpoint, *self.client_flags, *words)

    def error_of(self, *words: object, at: Member | None = None) -> str:
        """Returns what etcdctl prints if it fails, and else nothing."""
        try:
            self.etcdctl(*words, at=at)
        except RuntimeError as error:
            return str(error).splitlines()[-1].removeprefix(f"{self.releases}/3.5.30/")
        return ""

    def status(self) -> dict[str, int]:
        return dict(json.loads(self.etcdctl("endpoint", "status", "-wjson"))[0]["Status"])

    def log_line(self, words: str) -> str:
        """Returns the first line of any member's log that has these words, or nothing."""
        logs = sorted(self.home.glob("m*.log"))
        lines = (line for log in logs for line in log.read_text().splitlines())
        return next((line for line in lines if words in line), "")

    def collect(self, name: str, *flags: object) -> None:
        bundle = self.output / f"{name}.tar.gz"
        argv = [str(word) for word in (self.program, "collect", "-o", bundle, *flags)]
        done = subprocess.run(argv, capture_output=True, text=True, cwd=self.home)
        if not bundle.exists():
            raise RuntimeError(f"collect wrote no bundle: {done.stderr}")

    def watch(self, name: str) -> threading.Thread:
        """Starts a recording of 90 s, beside which other bundles can be collected."""
        flags = (name, "--watch", "90s", "--watch-dir", self.home / "watch")
        thread = threading.Thread(target=self.collect, args=flags)
        thread.start()
        return thread

    def wait_for_failure(self, attempt: Callable[[], str]) -> None:
        """Notes the first attempt that returns an error, with the time at which it began."""

        def has_failed() -> bool:
            began, error = time.time(), attempt()
            if error:
                self.struck(error, began)
            return bool(error)

        wait_for(has_failed)

    def struck(self, effect: str, at: float | None = None) -> None:
        effect = effect.partition('"stacktrace"')[0]
        self.truth |= {"struck_at": round(at or time.time(), 1), "effect": effect}
