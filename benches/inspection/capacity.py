"""Runs in which the quota, the disk or the file descriptors run out."""

import http.client
import itertools
import os
import resource
import threading
import time
from collections.abc import Callable

from lab import MIB, Lab, Member, Writer, run, wait_for

QUOTA = f"--quota-backend-bytes={64 * MIB}"


def collect_over_time(lab: Lab) -> None:
    """Collects `first`, 90 s later `second`, and `watch` for the time between them."""
    watch = lab.watch("watch")
    began = time.monotonic()
    lab.collect("first")
    time.sleep(max(0, began + 90 - time.monotonic()))
    lab.collect("second")
    watch.join()


def quota(lab: Lab) -> None:
    lab.start_cluster(Member(0, flags=[QUOTA]))
    writer = Writer(24_000)
    time.sleep(10)
    collect_over_time(lab)
    while lab.status()["dbSize"] < 0.78 * 64 * MIB:
        time.sleep(2)
    lab.collect("late")
    writer.join()
    lab.struck(writer.error, writer.failed_at)
    lab.collect("after")


def quota_level(lab: Lab) -> None:
    lab.start_cluster(Member(0, flags=[QUOTA, "--auto-compaction-retention=20s"]))
    writer = Writer(24_000)
    time.sleep(50)
    old = lab.status()["dbSize"]
    collect_over_time(lab)
    lab.truth |= {"sizes": [old, lab.status()["dbSize"]], "error": writer.error}


def no_compaction(lab: Lab) -> None:
    """The writes pause during the collection, so that only the old revisions show the risk."""
    lab.start_cluster(Member(0, flags=[f"--quota-backend-bytes={16 * MIB}"]))
    Writer(7000, most_puts=1200).join()
    time.sleep(2)
    lab.collect("before")
    writer = Writer(20_000)
    writer.join()
    lab.struck(writer.error, writer.failed_at)


def fill_disk(lab: Lab, options: str, file_bytes: int, free_share: Callable[[], float]) -> None:
    """Adds ten files a second beside the data directory, as another program would."""

    def fill() -> None:
        began = time.monotonic()
        for count in itertools.count():
            try:
                (lab.home / f"data/export-{count}").write_bytes(b"x" * file_bytes)
            except OSError:
                lab.truth.setdefault("due_at", round(time.time(), 1))
            time.sleep(max(0, began + count / 10 - time.monotonic()))

    run("mount", "-o", f"remount,{options}", lab.home / "data")
    # etcd needs a new inode only for a snapshot or a WAL file, so snapshots are made frequent.
    lab.start_cluster(Member(0, flags=["--snapshot-count=100", "--auto-compaction-retention=1h"]))
    writer = Writer(1000)
    threading.Thread(target=fill, daemon=True).start()
    collect_over_time(lab)
    wait_for(lambda: free_share() < 0.12, 300)
    lab.collect("late", "--interval", "5s")
    writer.join(300)
    lab.struck(lab.log_line("no space left") or writer.error, writer.failed_at)
    lab.collect("after")


def disk_space(lab: Lab) -> None:
    def free_share() -> float:
        disk = os.statvfs(lab.home / "data")
        return disk.f_bavail / disk.f_blocks

    fill_disk(lab, "size=500m", 200_000, free_share)


def inodes(lab: Lab) -> None:
    def free_share() -> float:
        disk = os.statvfs(lab.home / "data")
        return disk.f_favail / disk.f_files

    fill_disk(lab, "nr_inodes=1900", 0, free_share)


def descriptors(lab: Lab) -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (4096, 4096))
    lab.start_cluster(Member(0, launcher=["prlimit", "--nofile=1024"]))
    held = []

    def connect() -> None:
        connection = http.client.HTTPConnection("127.0.0.1", 2379, timeout=10)
        connection.request("GET", "/version")
        connection.getresponse().read()
        held.append(connection)

    for _ in range(830):
        connect()
    lab.collect("before")
    try:
        while True:
            connect()
    except OSError:
        process = lab.members[0].process
        assert process
        lab.truth |= {"connections": len(held), "open": len(os.listdir(f"/proc/{process.pid}/fd"))}
        lab.struck(lab.error_of("put", "/orders/1", "x"))
    lab.collect("after")


RUNS = {"quota": quota, "quota-level": quota_level, "disk-space": disk_space, "inodes": inodes,
        "no-compaction": no_compaction, "descriptors": descriptors}
