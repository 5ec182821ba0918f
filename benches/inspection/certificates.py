"""Runs in which one kind of certificate expires, while all others have a year left."""

import ssl
import subprocess
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path

from lab import Lab, Member, run, wait_for

DAY = 86400
CONFIGURATION = """
[ca]
default_ca = own
[own]
database = {folder}/index
new_certs_dir = {folder}
rand_serial = yes
default_md = sha256
policy = policy
[policy]
commonName = supplied
[authority]
basicConstraints = critical,CA:true
keyUsage = keyCertSign
[leaf]
extendedKeyUsage = serverAuth,clientAuth
subjectAltName = IP:127.0.0.1
"""


def issue(folder: Path, role: str, ends: int) -> None:
    def date(seconds: float) -> str:
        return time.strftime("%Y%m%d%H%M%SZ", time.gmtime(seconds))

    run("openssl", "req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
        "-subj", f"/CN=shop-{role}", "-keyout", folder / f"{role}.key", "-out", folder / "request")
    signer: list[object] = ["-cert", folder / "authority.crt", "-extensions", "leaf"]
    if role == "authority":
        signer = ["-selfsign", "-extensions", "authority"]
    run("openssl", "ca", "-batch", "-notext", "-config", folder / "configuration", *signer,
        "-keyfile", folder / "authority.key", "-in", folder / "request",
        "-startdate", date(time.time() - 300 * DAY), "-enddate", date(ends),
        "-out", folder / f"{role}.crt")


def start_api_server(lab: Lab, folder: Path) -> None:
    (folder / "tokens").write_text("trial,trial,1,system:masters\n")
    run("openssl", "genrsa", "-out", folder / "accounts.key", "2048")
    argv = [
        f"{lab.releases}/kubernetes/kube-apiserver", f"--etcd-servers={lab.members[0].client_url}",
        f"--etcd-cafile={folder}/authority.crt", f"--etcd-certfile={folder}/api-server-client.crt",
        f"--etcd-keyfile={folder}/api-server-client.key", "--bind-address=127.0.0.1",
        "--advertise-address=192.0.2.1", "--endpoint-reconciler-type=none",
        f"--tls-cert-file={folder}/server.crt", f"--tls-private-key-file={folder}/server.key",
        f"--service-account-key-file={folder}/accounts.key",
        f"--token-auth-file={folder}/tokens",
        f"--service-account-signing-key-file={folder}/accounts.key",
        "--service-account-issuer=https://127.0.0.1", "--service-cluster-ip-range=10.0.0.0/24",
    ]
    with open(lab.home / "api-server.log", "ab") as log:
        subprocess.Popen(argv, stdout=log, stderr=log)
    wait_for(lambda: not api_server_error(folder), 90)


def api_server_error(folder: Path) -> str:
    url, token = "https://127.0.0.1:6443/readyz/etcd", {"Authorization": "Bearer trial"}
    context = ssl.create_default_context(cafile=folder / "authority.crt")
    try:
        request = urllib.request.Request(url, headers=token)
        urllib.request.urlopen(request, timeout=20, context=context).close()
    except OSError as error:
        return f"/readyz/etcd: {error}"
    return ""


def expiring(role: str, seconds: int) -> Callable[[Lab], None]:
    def record(lab: Lab) -> None:
        folder, ends = lab.home / "pki", int(time.time()) + seconds
        folder.mkdir()
        (folder / "index").touch()
        (folder / "configuration").write_text(CONFIGURATION.format(folder=folder))
        for each in ("authority", "server", "peer", "client", "api-server-client"):
            issue(folder, each, ends if each == role else int(time.time()) + 365 * DAY)
        flags = []
        for prefix, own in (("--", "server"), ("--peer-", "peer")):
            flags += [f"{prefix}cert-file={folder}/{own}.crt",
                      f"{prefix}key-file={folder}/{own}.key", f"{prefix}client-cert-auth",
                      f"{prefix}trusted-ca-file={folder}/authority.crt"]
        lab.client_flags = [f"--cacert={folder}/authority.crt", f"--cert={folder}/client.crt",
                            f"--key={folder}/client.key"]
        lab.start_cluster(*(Member(number, flags=flags, client_scheme="https", peer_scheme="https")
                            for number in range(3 if role == "peer" else 1)))
        if role == "api-server-client":
            start_api_server(lab, folder)
        lab.collect("before")
        lab.truth |= {"role": role, "due_at": ends}
        if seconds < DAY:
            let_expire(lab, folder, role, ends)

    return record


def let_expire(lab: Lab, folder: Path, role: str, ends: int) -> None:
    last = lab.members[-1]

    def error() -> str:
        if role == "api-server-client":
            return api_server_error(folder)
        return lab.error_of("put", "/orders/1", "x", at=last)

    time.sleep(max(0, ends - 3 - time.time()))
    lab.truth["error_just_before"] = error()
    time.sleep(max(0, ends + 1 - time.time()))
    if not error():
        # A certificate is checked only when a connection is made.
        time.sleep(10)
        lab.truth["works_until_restart"] = not error()
        last.stop()
        lab.start(last)
        time.sleep(8)
    lab.wait_for_failure(error)
    lab.collect("after")


RUNS = {f"cert-{role}": expiring(role, 100)
        for role in ("server", "peer", "authority", "api-server-client")}
RUNS |= {"cert-48-hours": expiring("server", 2 * DAY), "cert-30-days": expiring("server", 30 * DAY),
         "cert-1-year": expiring("server", 365 * DAY)}
