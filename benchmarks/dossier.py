"""A demo project's dossier with 6 and with 60 phone photographs. Targets: 30 s of CPU, 300 MB more memory, 25 MB.

Each photograph is a signed paper's scan, which gets a whole page and so costs most. Memory includes the subprocesses.
With a path as its argument, it keeps the last PDF there.
"""

from __future__ import annotations

import os
import re
import sys
import threading
from contextlib import suppress
from io import BytesIO
from pathlib import Path

import numpy as np
from pages import application
from PIL import Image, ImageDraw

from builders import papers
from builders.projects import Works
from machine import progress, table
from micro_projects.demo import snapshot
from micro_projects.demo.founding import again
from micro_projects.ops.startup import migrate
from micro_projects.web.pdf import compiler
from support import rundir

PROJECT = "FT-LH-2025-001"
SIZE = (1920, 2560)
"""What the product keeps of any phone's photograph."""


def photograph_paper(seed: int) -> bytes:
    """Return a full page of small print under uneven light, with a sensor's noise."""
    random = np.random.default_rng(seed)
    page = Image.new("L", SIZE, 225)
    for top in range(200, 2400, 60):
        line = " ".join(map(str, random.integers(10**6, size=11)))
        ImageDraw.Draw(page).text((160, top), line, fill=40, font_size=38)
    light = np.linspace(0.7, 1, SIZE[0], dtype=np.float32)[:, None] * np.float32([1, 0.96, 0.88])
    noise = 10 * random.standard_normal((*SIZE[::-1], 3), dtype=np.float32)
    pixels = np.asarray(page.rotate(random.uniform(-4, 4), fillcolor=90))[..., None] * light + noise
    output = BytesIO()
    Image.fromarray(pixels.clip(0, 255).astype("uint8")).save(output, "JPEG", quality=90)
    return output.getvalue()


def read_memory(pid: int | str) -> int:
    """Return the resident bytes of a process and its children. One that has not started its program counts once."""
    total = 0
    with suppress(OSError, IndexError):
        total = 1024 * int(re.findall(r"VmRSS:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())[0])
        for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
            if Path(f"/proc/{child}/cmdline").read_bytes() != Path(f"/proc/{pid}/cmdline").read_bytes():
                total += read_memory(child)
    return total


def download(works: Works) -> tuple[bytes, float, int]:
    """Return the staff's dossier, with the CPU seconds and the additional bytes of memory that it took."""
    client = works.app.test_client()
    assert (
        client.post("/sign-in", data={"login": "worker1", "password": snapshot.PASSWORD}).status_code == 303
    )
    done, samples = threading.Event(), [read_memory(os.getpid())]

    def watch() -> None:
        while not done.wait(0.02):
            samples.append(read_memory(os.getpid()))

    threading.Thread(target=watch).start()
    start = sum(os.times()[:4])
    try:
        response = client.get(f"/projects/{PROJECT}/dossier.pdf?scans=1")
    finally:
        done.set()
    assert response.status_code == 200
    return response.data, sum(os.times()[:4]) - start, max(samples) - samples[0]


def main() -> None:
    home, rows, count = rundir.make(on_disk=True), [], 0
    try:
        app = application(f"sqlite:///{home / snapshot.DATABASE}", home, snapshot.unpack(home))
        app.config["WTF_CSRF_ENABLED"] = False
        compiler.own_process = True  # as in a web worker
        for wanted in (6, 60):
            progress(f"{wanted} photographs")
            with app.app_context():
                migrate()
                works = Works(app, app.extensions["clock"], again())
                works.code = PROJECT
                notes = (
                    papers.paper(works, "note", text="移交记录", signers=(), content=photograph_paper(seed))
                    for seed in range(count, wanted)
                )
                papers.record(works, *notes)
            count = wanted
            pdf, seconds, memory = download(works)
            rows.append(
                [
                    count,
                    f"{seconds:.1f}",
                    memory // 10**6,
                    f"{len(pdf) / 1e6:.1f}",
                    f"{download(works)[1]:.2f}",
                ]
            )
            if sys.argv[1:]:
                Path(sys.argv[1]).write_bytes(pdf)
    finally:
        rundir.remove(home)
    print(table(["photographs", "CPU, s", "more memory, MB", "PDF, MB", "CPU again, s"], rows))


if __name__ == "__main__":
    main()
