"""From a fresh clone to the demo's first page, with `make run`. Target: at most 1.4 times `1a2058a`.

Both commits download their dependencies without a cache, on a machine without uv. Uncommitted changes are left out.
"""

from __future__ import annotations

import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from urllib.request import ProxyHandler, build_opener

from machine import Times, progress, table

ROOT = Path(__file__).resolve().parent.parent
BASELINE = "1a2058a"
RUNS = 3


def _time_first_page(commit: str) -> float:
    """Return the seconds from `make run` in a new copy of `commit` until its home page has arrived."""
    progress(commit)
    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = unused.getsockname()[1]
    with tempfile.TemporaryDirectory() as folder:
        archive = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True, check=True)
        subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
        environment = {name: value for name, value in os.environ.items() if not name.startswith("PYTHON")}
        environment |= {"PORT": str(port), "PIP_NO_CACHE_DIR": "1", "UV_NO_CACHE": "1"}
        started = time.perf_counter()
        with subprocess.Popen(
            ["make", "run"], cwd=folder, env=environment, stdout=subprocess.DEVNULL, start_new_session=True
        ) as server:
            try:
                _wait_for_page(server, f"http://127.0.0.1:{port}/")
                return time.perf_counter() - started
            finally:
                if server.poll() is None:
                    os.killpg(server.pid, signal.SIGTERM)


def _wait_for_page(server: subprocess.Popen[bytes], url: str) -> None:
    while server.poll() is None:
        try:
            with build_opener(ProxyHandler({})).open(url, timeout=60) as page:
                page.read()
        except OSError:
            time.sleep(0.1)
        else:
            return
    sys.exit("make run ended before it served a page")


def main() -> None:
    if shutil.which("uv"):
        sys.exit("Take uv off the PATH: a newcomer does not have it.")
    pairs = [(_time_first_page("HEAD"), _time_first_page(BASELINE)) for _ in range(RUNS)]
    ours, baseline = (Times(runs, warm_up=0) for runs in zip(*pairs, strict=True))
    ratio = f"{ours.median / baseline.median:.2f} ×"
    print(table(["this commit", BASELINE, "ratio", "target"], [[ours, baseline, ratio, "1.4 ×"]]))


if __name__ == "__main__":
    main()
