"""Run a real nginx with the shipped configuration on free loopback ports."""

from __future__ import annotations

import os
import re
import shutil
import signal
import socket
import ssl
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from datetime import UTC, datetime, timedelta
from ipaddress import ip_address
from pathlib import Path

import httpx
import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from support.code import ROOT
from support.programs import report_missing

SITE = ROOT / "deploy" / "etc" / "nginx" / "conf.d" / "micro-projects.conf"
SEVERAL = ROOT / "docs" / "admin" / "several-hosts.md"
MAIN = """{user}
worker_processes 1;
pid {folder}/pid;
error_log {folder}/error.log;
events {{}}
http {{
    {temporary}
    include {folder}/site.conf;
}}
"""


class Proxy:
    """An nginx configuration in front of the `upstream` ports or addresses; `http` and `https` are its base URLs."""

    def __init__(self, folder: Path, *upstream: int | str) -> None:
        self.folder = folder
        with ExitStack() as held:
            free = [held.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(2)]
            self.ports = [listener.getsockname()[1] for listener in free]
        self.http, self.https = f"http://127.0.0.1:{self.ports[0]}", f"https://127.0.0.1:{self.ports[1]}"
        (folder / "site.conf").write_text(self._here(SITE.read_text(), upstream))
        kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
        temporary = " ".join(f"{kind}_temp_path {folder}/{kind};" for kind in kinds)
        user = "user root;" if os.geteuid() == 0 else ""
        (folder / "nginx.conf").write_text(MAIN.format(user=user, folder=folder, temporary=temporary))

    def _here(self, site: str, upstream: tuple[int | str, ...]) -> str:
        """Return the shipped site configuration with test ports, folders and upstreams substituted."""
        http, https = self.ports
        for there, here in (
            ("    listen [::]:80 default_server;\n", ""),
            ("    listen [::]:443 ssl http2 default_server;\n", ""),
            ("listen 80 ", f"listen 127.0.0.1:{http} "),
            ("listen 443 ", f"listen 127.0.0.1:{https} "),
            ("/etc/micro-projects/", f"{self.folder}/"),
            ("/var/log/nginx/", f"{self.folder}/site-"),
            (
                "server 127.0.0.1:8000 fail_timeout=2s;",
                _servers([_host_and_port(server) for server in upstream]),
            ),
        ):
            assert there in site, there
            site = site.replace(there, here)
        return site

    def client(self, source: str = "127.0.0.1") -> httpx.Client:
        """Return an HTTPS client for the proxy that connects from the local IP address `source`."""
        return httpx.Client(
            base_url=self.https,
            transport=httpx.HTTPTransport(verify=False, local_address=source),
            timeout=60,
        )

    def connect(self) -> ssl.SSLSocket:
        """Return a raw TLS socket connected to the proxy."""
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        return context.wrap_socket(socket.create_connection(("127.0.0.1", self.ports[1])))


def _servers(addresses: list[str]) -> str:
    """Return nginx upstream lines: as shipped for one server, or as the manual gives them for several."""
    if len(addresses) == 1:
        return f"server {addresses[0]} fail_timeout=2s;"
    lines = re.findall(r"server 10\.0\.0\.5:8000 (.*;)", SEVERAL.read_text())
    return " ".join(f"server {address} {line}" for line in lines for address in addresses)


def _host_and_port(upstream: int | str) -> str:
    """Expand a port number to a loopback ``host:port``; return a string unchanged."""
    return f"127.0.0.1:{upstream}" if isinstance(upstream, int) else upstream


def create_certificate(folder: Path) -> tuple[Path, Path]:
    """Create a self-signed certificate for the loopback address; return (key path, certificate path)."""
    key, certificate = folder / "certificate.key", folder / "certificate.pem"
    private, now = ec.generate_private_key(ec.SECP256R1()), datetime.now(UTC)
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "127.0.0.1")])
    signed = (
        x509.CertificateBuilder(name, name, private.public_key(), x509.random_serial_number())
        .not_valid_before(now - timedelta(days=1))
        .not_valid_after(now + timedelta(days=9))
        .add_extension(x509.SubjectAlternativeName([x509.IPAddress(ip_address("127.0.0.1"))]), critical=False)
        .add_extension(x509.BasicConstraints(ca=True, path_length=None), critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(private.public_key()), critical=False)
        .sign(private, hashes.SHA256())
    )
    key.write_bytes(private.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
    certificate.write_bytes(signed.public_bytes(Encoding.PEM))
    return key, certificate


@contextmanager
def proxy(folder: Path, *upstream: int | str) -> Iterator[Proxy]:
    """Run nginx in front of `upstream` during the block."""
    program = shutil.which("nginx") or shutil.which("nginx", path="/usr/sbin")
    if program is None:
        report_missing("nginx is not installed (Debian: nginx-light)")
    nginx = Proxy(folder, *upstream)
    create_certificate(folder)
    subprocess.run(
        [program, "-e", f"{folder}/error.log", "-c", f"{folder}/nginx.conf"], check=True, timeout=30
    )
    number = int((folder / "pid").read_text())
    try:
        yield nginx
    finally:
        os.kill(number, signal.SIGTERM)
        until = time.monotonic() + 20
        while (folder / "pid").exists() and time.monotonic() < until:
            time.sleep(0.01)


@pytest.fixture
def environment(environment: dict[str, str]) -> dict[str, str]:
    """The test settings, extended with those for running behind a proxy."""
    address = "https://127.0.0.1"
    return environment | {"MICRO_PROJECTS_TRUSTED_PROXIES": "1", "MICRO_PROJECTS_BASE_URL": address}


@pytest.fixture
def proxied(live_server: str, tmp_path: Path) -> Iterator[Proxy]:
    """The application behind nginx."""
    with proxy(tmp_path, int(live_server.rpartition(":")[2])) as nginx:
        yield nginx
