"""Pairs of bundles, `old` and `new`, with one thing done to three members between them."""

import json
import time
from collections.abc import Callable

from lab import Lab, Member, wait_for

SHORT = ("--interval", "5s")


def pair(change: Callable[[Lab], None]) -> Callable[[Lab], None]:
    def record(lab: Lab) -> None:
        lab.start_cluster(Member(0), Member(1), Member(2))
        for _ in range(40):
            lab.etcdctl("put", "/orders/1", "x" * 100_000)
        revision = json.loads(lab.etcdctl("get", "none", "-wjson"))["header"]["revision"]
        lab.etcdctl("compact", "--physical", revision)
        lab.etcdctl("put", "/orders/2", "x")
        lab.collect("old", *SHORT)
        old = lab.status()
        change(lab)
        time.sleep(6)
        lab.collect("new", *SHORT)
        lab.truth |= {"done": change.__doc__, "old": old, "new": lab.status()}

    return record


def nothing(lab: Lab) -> None:
    """Nothing."""


def upgrade(lab: Lab) -> None:
    """All members were upgraded from 3.5.30 to 3.6.17, one at a time."""
    for member in lab.members:
        member.version = "3.6.17"
        lab.restart(member)


def replaced(lab: Lab) -> None:
    """m2 was removed, and m3 was added."""
    old, new = lab.members.pop(), Member(3)
    listed = json.loads(lab.etcdctl("member", "list", "-wjson"))["members"]
    old_id = next(f"{it['ID']:x}" for it in listed if it["name"] == old.name)
    wait_for(lambda: not lab.error_of("member", "remove", old_id))
    old.stop()
    wait_for(lambda: not lab.error_of("member", "add", new.name, f"--peer-urls={new.peer_url}"))
    lab.members.append(new)
    lab.start(new, "existing")
    lab.wait_until_healthy()
    # For 15 s after a removal, the logs cannot show that the removed member has ended for good.
    time.sleep(15)


def flag(lab: Lab) -> None:
    """All members were restarted with --quota-backend-bytes=4294967296, one at a time."""
    for member in lab.members:
        member.flags = ["--quota-backend-bytes=4294967296"]
        lab.restart(member)


def defragmented(lab: Lab) -> None:
    """All members were defragmented."""
    lab.etcdctl("defrag", "--cluster")


RUNS = {f"pair-{it.__name__}": pair(it) for it in (nothing, upgrade, replaced, flag, defragmented)}
