"""Runs with a sound, an old and a cut backup, each of which is then restored."""

import os
import time
from collections.abc import Callable

from lab import Lab, Member, run


def backed_up(days_old: int, is_cut: bool) -> Callable[[Lab], None]:
    def record(lab: Lab) -> None:
        member, folder = Member(0), lab.home / "backups"
        folder.mkdir()
        lab.start_cluster(member)
        lab.etcdctl("put", "/orders/earlier", "x" * 100_000)
        # One backup a day for a week. Only the dates of the files are set back.
        for days in reversed(range(days_old, days_old + 7)):
            taken = time.time() - days * 86400 - 60
            newest = folder / time.strftime("etcd-%Y%m%d.db", time.gmtime(taken))
            lab.etcdctl("snapshot", "save", newest)
            if is_cut and days == days_old:
                os.truncate(newest, newest.stat().st_size // 2)
            os.utime(newest, (taken, taken))
        if days_old:
            lab.etcdctl("put", "/orders/later", "x")
        lab.collect("before", "--backup-dir", folder)
        keys = lab.etcdctl("get", "--prefix", "--keys-only", "/").split()
        member.stop()
        data = lab.home / "data" / member.name
        data.rename(data.with_name("lost"))
        try:
            run(lab.releases / member.version / "etcdutl", "snapshot", "restore", newest,
                f"--data-dir={data}", f"--name={member.name}",
                f"--initial-cluster={member.name}={member.peer_url}",
                f"--initial-advertise-peer-urls={member.peer_url}")
        except RuntimeError as error:
            lab.struck(str(error))
            return
        lab.start_cluster(member)
        if lost := set(keys) - set(lab.etcdctl("get", "--prefix", "--keys-only", "/").split()):
            lab.struck(f"restored without {', '.join(sorted(lost))}")

    return record


RUNS = {"backup-sound": backed_up(0, False), "backup-old": backed_up(20, False),
        "backup-cut": backed_up(0, True)}
