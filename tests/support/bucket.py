"""A local SeaweedFS server for testing S3-compatible storage."""

from __future__ import annotations

import json
import shutil
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from minio import Minio
from minio.error import MinioException
from urllib3 import PoolManager
from urllib3.exceptions import HTTPError

NAME, KEY, SECRET = "photos", "tests", "a secret that only tests know"
SERVERS = ("master", "volume", "filer", "s3")
TIMEOUT = 120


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
        except (HTTPError, MinioException):
            time.sleep(0.1)
    raise RuntimeError("the storage did not start:\n" + (folder / "log").read_text()[-4000:])
