"""A throw-away Debian server for check_server.py, on a private network with no way out.

The network has its own DNS, certificate authority (pebble), S3 storage (SeaweedFS) and SFTP server. Packages are
downloaded beforehand, with this machine's apt and pip configuration. Every file is in the check's folder; mounts,
addresses and the control group end with the check.
"""

from __future__ import annotations

import json
import os
import platform
import re
import shutil
import socket
import ssl
import subprocess
import sys
import sysconfig
import tarfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from hashlib import sha256
from pathlib import Path

import httpx
from minio import Minio
from packaging.markers import Marker
from urllib3 import PoolManager

ROOT = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT))

from micro_projects.ops.hosting.install import PACKAGES  # noqa: E402

PYTHONS = {"bookworm": "3.11", "trixie": "3.13"}
"""Debian's own, on which releases up to 2.0.0 run."""
PROGRAMS = "debootstrap systemd-nspawn pebble pebble-challtestsrv weed dpkg-scanpackages ip openssl".split()
DOMAIN = "council.test"
OTHER_DOMAIN = "moved.test"
OUTSIDE = "192.0.2.1"
SERVER = "192.0.2.2"
S3 = ("https://storage.test/backups", "volunteer", "storage-secret-1")
SFTP = ("sftp://storage.test/backups", "volunteer", "sftp secret $1")
SOURCE = "micro-projects.tar.gz"
PREVIOUS_SOURCE = "previous.tar.gz"
CLEAN_ENVIRONMENT = ("env", "-i", "PATH=/usr/local/bin:/usr/sbin:/usr/bin", "LANG=C.UTF-8", "TERM=xterm")


def run(*command: str | Path, folder: Path | None = None, typed: str = "") -> str:
    """Return a program's output, or exit with it if the program fails."""
    result = subprocess.run(command, cwd=folder, input=typed, capture_output=True, text=True, check=False)
    if result.returncode:
        sys.exit(f"{' '.join(map(str, command))} failed:\n{result.stdout[-3000:]}{result.stderr[-3000:]}")
    return result.stdout


def wait_for(what: str, is_ready: Callable[[], object], seconds: int = 240) -> None:
    """Poll until `is_ready` is true; it may raise `OSError` meanwhile."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        with suppress(OSError, httpx.TransportError):
            if is_ready():
                return
        time.sleep(0.5)
    sys.exit(f"Gave up waiting for {what}.")


def _wait_for_port(port: int) -> None:
    wait_for(f"port {port}", lambda: socket.create_connection((OUTSIDE, port), 5).close() is None)


def download_system(cache: Path, suite: str, previous: str) -> None:
    """Put a base system, the Debian packages and both releases' wheels into `cache`, unless they are there."""
    base = cache / "base"
    if not base.exists():
        print(f"Downloading Debian {suite}…", flush=True)
        mirrors = run("apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian").split()
        shutil.rmtree(cache / "partial", ignore_errors=True)
        included = "--include=systemd,systemd-sysv,dbus,ca-certificates,python3"
        debootstrap = ("debootstrap", "--variant=minbase", included, suite, cache / "partial", mirrors[0])
        run("unshare", "--mount", *debootstrap)
        (cache / "partial").rename(base)
    packages = cache / "packages"
    wanted = [*PACKAGES.split(), "python3-venv", "systemd-timesyncd", "openssh-server"]
    stamp = packages / "wanted"
    if not stamp.exists() or stamp.read_text(encoding="utf-8").split() != wanted:
        (packages / "partial").mkdir(parents=True, exist_ok=True)
        apt = ["apt-get", "-qy", f"-oDir={base}", f"-oDir::State::status={base}/var/lib/dpkg/status"]
        apt += [f"-oDir::Cache::archives={packages}", "-oAPT::Sandbox::User=root"]
        run(*apt, "update")
        run(*apt, "install", "--download-only", "--no-install-recommends", *wanted)
        (packages / "Packages").write_text(run("dpkg-scanpackages", ".", folder=packages), encoding="utf-8")
        stamp.write_text(" ".join(wanted), encoding="utf-8")
    names = ("requirements/run.txt", "requirements/build.txt", "requirements/installer.txt")
    locks = "".join((ROOT / name).read_text(encoding="utf-8") for name in names)
    _download_wheels(cache, sysconfig.get_python_version(), locks)
    locks = run("git", "show", *(f"{previous}:{name}" for name in names), folder=ROOT)
    chosen = run("git", "ls-tree", previous, ".python-version", folder=ROOT)
    python = run("git", "show", f"{previous}:.python-version", folder=ROOT) if chosen else PYTHONS[suite]
    _download_wheels(cache, python.strip(), locks)
    _pack_python(packages)


def _skip_absolute_link(member: tarfile.TarInfo) -> tarfile.TarInfo | None:
    """uv refuses an archive that has one."""
    return None if member.linkname.startswith("/") else member


def _pack_python(packages: Path) -> None:
    """Offer the Python that runs this check as uv's download. It must have a folder of its own."""
    archive = packages / f"python-{platform.python_version()}.tar.gz"
    if not archive.exists():
        with tarfile.open(packages / "partial/python.tar.gz", "w:gz", compresslevel=1) as tar:
            tar.add(Path(sys.base_prefix).resolve(), "python", filter=_skip_absolute_link)
        (packages / "partial/python.tar.gz").rename(archive)
    download = dict(zip(("major", "minor", "patch"), sys.version_info[:3], strict=True)) | {
        "name": "cpython",
        "os": "linux",
        "libc": "gnu",
        "arch": {"family": platform.machine()},
        "url": f"file:///mnt/{archive.name}",
        "sha256": sha256(archive.read_bytes()).hexdigest(),
    }
    (packages / "pythons.json").write_text(json.dumps({archive.name: download}), encoding="utf-8")


def _download_wheels(cache: Path, python: str, locks: str) -> None:
    """Download the locks for another Python, whose markers pip would read as this one's."""
    versions = {"python_version": python, "python_full_version": f"{python}.2"}
    pins = re.findall(r"^(\S+)(?: ; (.*?))? +(--hash.*)", locks.replace("\\\n", ""), re.M)
    lock = "".join(
        f"{pin} {hashes}\n" for pin, marker, hashes in pins if not marker or Marker(marker).evaluate(versions)
    )
    stamp = cache / f"wheels-{sha256(lock.encode()).hexdigest()[:8]}.txt"
    if not stamp.exists():
        (cache / "wanted.txt").write_text(lock, encoding="utf-8")
        pip = (sys.executable, "-m", "pip", "download", "--no-cache-dir", "--no-deps", "--only-binary=:all:")
        run(*pip, f"--python-version={python}", "-r", cache / "wanted.txt", "-d", cache / "packages/wheels")
        (cache / "wanted.txt").rename(stamp)


def run_isolated(command: list[str]) -> int:
    """Run a command in its own control group, mounts and network, and end whatever it leaves running."""
    mounts = [line.split() for line in Path("/proc/mounts").read_text(encoding="utf-8").splitlines()]
    hierarchy = next(mount[1] for mount in mounts if mount[2] == "cgroup2")
    group = Path(hierarchy, f"micro-projects-check-{os.getpid()}")
    group.mkdir()
    enter = f'echo $$ >{group}/cgroup.procs && exec unshare --mount --net "$@"'
    try:
        return subprocess.call(["sh", "-c", enter, "sh", *command])
    finally:
        (group / "cgroup.kill").write_text("1", encoding="utf-8")
        wait_for(
            "the processes to end",
            lambda: "populated 0" in (group / "cgroup.events").read_text(encoding="utf-8"),
        )
        for folder, _, _ in os.walk(group, topdown=False):
            os.rmdir(folder)


class Network:
    """The services around the server, and the server itself. Use it only under `run_isolated`."""

    def __init__(self, cache: Path, folder: Path, stack: ExitStack) -> None:
        self.cache = cache
        self.folder = folder
        self.disk = folder / "server"
        self.certificate = folder / "outside.pem"
        self.authority = folder / "authority.pem"
        self._stack = stack
        self._nspawn: subprocess.Popen[bytes] | None = None

    def _start(self, name: str, *command: str | Path) -> subprocess.Popen[bytes]:
        with (self.folder / f"{name}.log").open("ab") as log:
            process = subprocess.Popen(
                command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
        self._stack.callback(process.kill)
        return process

    def start_services(self) -> None:
        """Set up the network, DNS, the certificate authority and both kinds of storage."""
        (self.folder / "resolv.conf").write_text(f"nameserver {OUTSIDE}\n", encoding="utf-8")
        run("mount", "--no-mtab", "--bind", self.folder / "resolv.conf", "/etc/resolv.conf")
        run("mount", "--no-mtab", "-t", "tmpfs", "tmpfs", "/run")
        if not Path("/sys/fs/cgroup/cgroup.procs").exists():  # a host with both versions of control groups
            run("mount", "-t", "cgroup2", "cgroup2", "/sys/fs/cgroup")
        run("ip", "link", "set", "lo", "up")
        run("ip", "link", "add", "outside", "up", "type", "bridge")
        run("ip", "address", "add", f"{OUTSIDE}/24", "dev", "outside")
        run(
            *"openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=outside".split(),
            *("-addext", "subjectAltName=DNS:authority.test,DNS:storage.test"),
            *("-keyout", self.folder / "outside.key", "-out", self.certificate),
        )
        self._start_dns()
        self._start_authority()
        self._start_s3()
        self._start_sftp()

    def _start_dns(self) -> None:
        unused = ("-http01=", "-https01=", "-tlsalpn01=", "-defaultIPv4=", "-defaultIPv6=")
        self._start(
            "dns", "pebble-challtestsrv", f"-dns01={OUTSIDE}:53", f"-management={OUTSIDE}:8055", *unused
        )
        _wait_for_port(8055)
        hosts = {DOMAIN: SERVER, OTHER_DOMAIN: SERVER, "authority.test": OUTSIDE, "storage.test": OUTSIDE}
        for host, address in hosts.items():
            record = {"host": host, "addresses": [address]}
            httpx.post(f"http://{OUTSIDE}:8055/add-a", json=record, trust_env=False).raise_for_status()

    def _start_authority(self) -> None:
        settings = {
            "listenAddress": f"{OUTSIDE}:14000",
            "managementListenAddress": f"{OUTSIDE}:15000",
            "certificate": "outside.pem",
            "privateKey": "outside.key",
            "httpPort": 80,
            "tlsPort": 443,
        }
        (self.folder / "pebble.json").write_text(json.dumps({"pebble": settings}), encoding="utf-8")
        steady = ("env", "PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0")
        self._start("pebble", *steady, "pebble", "-config=pebble.json", f"-dnsserver={OUTSIDE}:53")
        _wait_for_port(15000)
        trust = ssl.create_default_context(cafile=self.certificate)
        root = httpx.get("https://authority.test:15000/roots/0", verify=trust, trust_env=False)
        self.authority.write_text(root.text, encoding="utf-8")

    def _start_s3(self) -> None:
        identity = {
            "name": S3[1],
            "credentials": [{"accessKey": S3[1], "secretKey": S3[2]}],
            "actions": ["Admin"],
        }
        (self.folder / "s3.json").write_text(json.dumps({"identities": [identity]}), encoding="utf-8")
        (self.folder / "s3").mkdir()
        weed = (
            f"weed server -s3 -s3.config=s3.json -dir=s3 -ip={OUTSIDE} -ip.bind={OUTSIDE} -master.telemetry=false "
            "-s3.port.iceberg=0 -s3.port.https=443 -s3.cert.file=outside.pem -s3.key.file=outside.key "
            "-master.volumeSizeLimitMB=64 -volume.max=20"
        )
        # It keeps sockets and logs in /tmp, so it gets its own.
        own_tmp = "mkdir /run/s3 && mount --bind . /run/s3 && cd /run/s3 && mount -t tmpfs tmpfs /tmp"
        self._start("s3", "unshare", "--mount", "sh", "-c", f"{own_tmp} && exec {weed}")
        _wait_for_port(443)
        pool = PoolManager(ca_certs=str(self.certificate))
        client = Minio(
            "storage.test", access_key=S3[1], secret_key=S3[2], region="us-east-1", http_client=pool
        )
        client.make_bucket("backups")

    def _start_sftp(self) -> None:
        disk = self.folder / "sftp"
        self._copy_base(disk)
        script = (
            "apt-get -q update && apt-get -qy install --no-install-recommends openssh-server && "
            f"useradd -m {SFTP[1]} && echo '{SFTP[1]}:{SFTP[2]}' | chpasswd && mkdir -p /run/sshd && "
            "exec /usr/sbin/sshd -D -e"
        )
        devices = f"mount --rbind /dev {disk}/dev && mount --bind {self.cache}/packages {disk}/mnt"
        chroot = ("sh", "-c", f'{devices} && exec "$@"', "sh", *CLEAN_ENVIRONMENT, "chroot", disk)
        self._start("sftp", "unshare", "--mount", *chroot, "sh", "-c", script)
        _wait_for_port(22)

    def _copy_base(self, disk: Path) -> None:
        """Copy the base system, and point it at this network's DNS, certificate authority and packages."""
        run("cp", "--archive", self.cache / "base", disk)
        files = {
            "etc/resolv.conf": f"nameserver {OUTSIDE}\n",
            "etc/hostname": "rented\n",
            "etc/hosts": "127.0.0.1 localhost rented\n",
            "etc/apt/sources.list": "deb [trusted=yes] file:/mnt ./\n",
            "etc/pip.conf": "[global]\nno-index = true\nfind-links = /mnt/wheels\n",
            "etc/uv/uv.toml": 'python-downloads-json-url = "/mnt/pythons.json"\n',
            "usr/local/share/ca-certificates/outside.crt": self.certificate.read_text(encoding="utf-8"),
            "usr/local/share/ca-certificates/authority.crt": self.authority.read_text(encoding="utf-8"),
            "root/.config/letsencrypt/cli.ini": "server = https://authority.test:14000/dir\n",
        }
        for name, text in files.items():
            (disk / name).parent.mkdir(parents=True, exist_ok=True)
            (disk / name).unlink(missing_ok=True)
            (disk / name).write_text(text, encoding="utf-8")

    def replace_server(self) -> None:
        """Wipe the server, and boot a fresh one with both releases' archives in root's home folder."""
        self.shut_down()
        shutil.rmtree(self.disk, ignore_errors=True)
        self._copy_base(self.disk)
        run("cp", SOURCE, PREVIOUS_SOURCE, self.disk / "root", folder=self.folder)
        self.boot()
        self.run_on_server("update-ca-certificates")

    def boot(self) -> None:
        """Boot the server from its disk, and write the script `enter`, which stands in for ssh."""
        nspawn = self._nspawn = self._start(
            "boot",
            *("systemd-nspawn", "--boot", f"--directory={self.disk}", "--machine=rented", "--register=no"),
            *("--keep-unit", "--network-bridge=outside", "--resolv-conf=off", "--link-journal=no"),
            *("--console=read-only", f"--bind-ro={self.cache / 'packages'}:/mnt"),
        )
        children = Path(f"/proc/{nspawn.pid}/task/{nspawn.pid}/children")

        def find_init() -> str:
            pids = children.read_text(encoding="utf-8").split()
            return next((pid for pid in pids if Path(f"/proc/{pid}/root/run/systemd/private").exists()), "")

        wait_for(f"the boot (see {self.folder}/boot.log)", find_init)
        run("nsenter", "--net", "-t", find_init(), "ip", "address", "add", f"{SERVER}/24", "dev", "host0")
        run("nsenter", "--net", "-t", find_init(), "ip", "link", "set", "host0", "up")
        shell = """sh -c 'export HOME=~root; cd; exec bash -l "$@"' sh"""
        self.write_script(
            "enter", f'exec nsenter --all -t {find_init()} {" ".join(CLEAN_ENVIRONMENT)} {shell} "$@"'
        )
        self.run_on_server("systemctl is-system-running --wait || true")

    def shut_down(self) -> None:
        """Shut the server down, if it runs."""
        if self._nspawn:
            self._nspawn.terminate()
            self._nspawn.wait()
            self._nspawn = None

    def write_script(self, name: str, line: str) -> None:
        """Write a one-line shell script into the folder."""
        (self.folder / name).write_text(f"#!/bin/sh\n{line}\n", encoding="utf-8")
        (self.folder / name).chmod(0o755)

    def run_on_server(self, command: str, *answers: str, exit_code: int = 0) -> str:
        """Run a shell command as the server's root, typing `answers`; exit unless it ends with `exit_code`."""
        result = subprocess.run(
            [self.folder / "enter", "-c", command],
            input="".join(f"{answer}\n" for answer in answers),
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        with (self.folder / "commands.log").open("a", encoding="utf-8") as log:
            log.write(f"# {command}\n{result.stdout}\n")
        if result.returncode != exit_code:
            sys.exit(f"{command} exited with {result.returncode}:\n{result.stdout}")
        return result.stdout


def _pack_source(target: Path) -> None:
    """Write the checkout, with its uncommitted changes, as the archive that a volunteer is given."""
    names = run("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", folder=ROOT)
    with tarfile.open(target, "w:gz", compresslevel=1) as archive:
        for name in filter(lambda name: (ROOT / name).is_file(), names.split("\0")):
            archive.add(ROOT / name, f"micro-projects/{name}")


@contextmanager
def start_network(cache: Path, folder: Path, previous: str) -> Iterator[Network]:
    """Run the services and a fresh server during the block."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(mode=0o700)
    _pack_source(folder / SOURCE)
    run("git", "archive", "--prefix=micro-projects/", "-o", folder / PREVIOUS_SOURCE, previous, folder=ROOT)
    with ExitStack() as stack:
        network = Network(cache, folder, stack)
        network.start_services()
        stack.callback(network.shut_down)
        network.replace_server()
        yield network
