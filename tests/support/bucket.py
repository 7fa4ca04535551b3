"""A local SeaweedFS server for testing S3-compatible storage."""

from __future__ import annotations

import json
import shutil
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import urlsplit

from minio import Minio
from minio.error import MinioException
from urllib3 import PoolManager
from urllib3.exceptions import HTTPError

NAME, KEY, SECRET = "photos", "tests", "a secret that only tests know"
SERVERS = ("master", "volume", "filer", "s3")
TIMEOUT = 120
COS, OSS, OSS_INTERNAL = (
    "cos.ap-guangzhou.invalid",
    "oss-cn-shenzhen.invalid",
    "oss-cn-shenzhen-internal.invalid",
)
"""Host names shaped like the providers', which only `Providers` answers."""


def program() -> str | None:
    """Return the path of the SeaweedFS executable, or None."""
    return shutil.which("weed")


class Storage:
    """A running S3 test server."""

    def __init__(self, port: int) -> None:
        self.server = f"127.0.0.1:{port}"

    def environment(self, prefix: str) -> dict[str, str]:
        """Return the environment variables that store an installation's files under `prefix`."""
        return {
            "MICRO_PROJECTS_STORAGE_URL": f"s3://{NAME}/{prefix}",
            "MICRO_PROJECTS_STORAGE_ENDPOINT": f"http://{self.server}",
            "MICRO_PROJECTS_STORAGE_KEY": KEY,
            "MICRO_PROJECTS_STORAGE_SECRET": SECRET,
        }

    def client(self) -> Minio:
        """Return an S3 client for direct access to the server."""
        once = PoolManager(retries=False, timeout=30)
        return Minio(
            self.server, access_key=KEY, secret_key=SECRET, secure=False, region="us-east-1", http_client=once
        )


class Providers(ThreadingHTTPServer):
    """An HTTP proxy to the storage, which refuses what Tencent COS and Aliyun OSS refuse to new accounts."""

    def __init__(self, storage: Storage) -> None:
        super().__init__(("127.0.0.1", 0), _ProviderRequest)
        self.storage = storage
        self.keeps_locks = False
        """Whether restic's locks stay, as when it is killed."""


class _ProviderRequest(BaseHTTPRequestHandler):
    def answer(self):
        url = urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if url.hostname == COS:
            self.refuse(
                "PathStyleDomainForbidden", "The bucket must be addressed using COS virtual-styled domain."
            )
        elif url.hostname == f"{NAME}.{OSS}" and url.path != "/":
            self.refuse(
                "PublicEndpointForbidden", "Not allowed using the OSS public endpoint, please use CNAME."
            )
        elif url.hostname == f"{NAME}.{OSS}":
            self.reply(200, {}, b"")
        elif self.server.keeps_locks and self.command == "DELETE" and "/locks/" in url.path:
            self.reply(204, {}, b"")
        else:
            with closing(HTTPConnection(self.server.storage.server)) as storage:
                storage.request(self.command, f"{url.path}?{url.query}", body, dict(self.headers))
                response = storage.getresponse()
                headers = {
                    name: value for name, value in response.getheaders() if name != "Transfer-Encoding"
                }
                self.reply(response.status, headers, response.read())

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = answer  # noqa: N815

    def refuse(self, code, message):
        self.reply(400, {}, f"<Error><Code>{code}</Code><Message>{message}</Message></Error>".encode())

    def reply(self, status, headers, body):
        self.send_response_only(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(b"" if self.command == "HEAD" else body)


@contextmanager
def running(folder: Path) -> Iterator[Storage]:
    """Run a SeaweedFS server in `folder` during the block. Its first volume takes about ten seconds."""
    identity = {"name": KEY, "credentials": [{"accessKey": KEY, "secretKey": SECRET}], "actions": ["Admin"]}
    (folder / "s3.json").write_text(json.dumps({"identities": [identity]}))
    with ExitStack() as held:
        free = [held.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(2 * len(SERVERS))]
        ports = [listener.getsockname()[1] for listener in free]
    port_options = [f"-{name}.port={port}" for name, port in zip(SERVERS, ports, strict=False)]
    port_options += [
        f"-{name}.port.grpc={port}" for name, port in zip(SERVERS, ports[len(SERVERS) :], strict=True)
    ]
    alone = ["-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-s3.port.iceberg=0"]
    alone.append(f"-s3.domainName={COS},{OSS_INTERNAL}")
    small = ["-master.volumeSizeLimitMB=64", "-volume.max=20", f"-dir={folder}"]
    with (folder / "log").open("wb") as log:
        server = subprocess.Popen(
            [str(program()), "server", "-s3", f"-s3.config={folder}/s3.json", *alone, *small, *port_options],
            cwd=folder,
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
        )
    try:
        storage = Storage(ports[SERVERS.index("s3")])
        _wait_and_create_bucket(storage, server, folder)
        yield storage
    finally:
        server.kill()
        server.wait()


def _wait_and_create_bucket(storage: Storage, server: subprocess.Popen[bytes], folder: Path) -> None:
    """Wait until the server accepts requests and create the bucket; raise `RuntimeError` on timeout."""
    client, until = storage.client(), time.monotonic() + TIMEOUT
    while server.poll() is None and time.monotonic() < until:
        try:
            if not client.bucket_exists(NAME):
                client.make_bucket(NAME)
            return
        except HTTPError, MinioException:
            time.sleep(0.1)
    raise RuntimeError("the storage did not start:\n" + (folder / "log").read_text()[-4000:])
