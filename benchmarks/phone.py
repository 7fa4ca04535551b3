"""The home page, the ballot and the main records on a slow phone. Target: readable in under 3 s."""

from __future__ import annotations

import os
import socket
import subprocess
import sys
import tempfile
import time
from typing import TYPE_CHECKING

import httpx
from playwright.sync_api import sync_playwright

from machine import format_duration, progress, table
from support.browser import ARGUMENTS, chromium

if TYPE_CHECKING:
    from playwright.sync_api import Browser

RUNS = 3
PATIENCE = 60
COMMAND = [sys.executable, "-c", "from micro_projects.cli.main import main; main()"]
SLOWER = 6
"""Times slower than this machine: what a phone of 2019 at 1,000 yuan computes."""
NETWORK = {"latency": 150, "downloadThroughput": 200_000, "uploadThroughput": 94_000}
"""Milliseconds, and bytes a second: 1.6 Mbit/s down."""
BARE = "<!doctype html><meta name=viewport content=width=device-width><title>bare</title><p>bare"
ROUND = "/rounds/FT-GY-2026-R1/vote"
RECORDS = {
    "a proposal": "/proposals/FT-LH-2025-001",
    "a session": "/sessions/FT-LH-2025-S02",
    "its minutes": "/sessions/FT-LH-2025-S02/minutes",
    "a notice": "/notices/FT-ZY-2026-D1",
    "the list of notices": "/c/FT-LH/notices",
    "a result": "/rounds/FT-LH-2025-R1/result",
    "a project": "/projects/FT-LH-2025-001",
}
PAINTED = "performance.getEntriesByName('first-contentful-paint')[0]?.startTime"


def main() -> None:
    """The demo served by itself; each page in a browser that has seen nothing yet."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    address = f"http://127.0.0.1:{port}"
    with tempfile.TemporaryDirectory() as home, sync_playwright() as playwright:
        environment = {k: v for k, v in os.environ.items() if not k.startswith("MICRO_PROJECTS_")} | {
            "MICRO_PROJECTS_HOME": home,
            "MICRO_PROJECTS_DEMO": "1",
            "MICRO_PROJECTS_PORT": str(port),
        }
        server = subprocess.Popen([*COMMAND, "serve"], env=environment, stdout=subprocess.DEVNULL)
        try:
            _wait(address)
            browser = playwright.chromium.launch(executable_path=chromium(), args=ARGUMENTS)
            rows = [
                _row(browser, "the first page", "3 s", f"{address}/"),
                _row(browser, "the ballot, signed in", "3 s", address + ROUND, login="gy-resident01"),
                *(_row(browser, what, "3 s", address + path) for what, path in RECORDS.items()),
                _row(browser, "a bare page of one line", "", f"data:text/html,{BARE}"),
            ]
            browser.close()
        finally:
            server.terminate()
            server.wait(PATIENCE)
    print(
        f"Processor {SLOWER} times slower, 1.6 Mbit/s, 150 ms; {RUNS} times each, nothing kept from before.\n"
    )
    print(table(["what", "target", "first words (least / median / most)", "whole", "kB"], rows))


def _wait(address: str) -> None:
    until = time.monotonic() + PATIENCE
    while True:
        try:
            httpx.get(address, timeout=PATIENCE, verify=False).raise_for_status()
            return
        except httpx.TransportError:
            if time.monotonic() > until:
                sys.exit("the demo did not start")
            time.sleep(0.05)


def _row(browser: Browser, what: str, target: str, url: str, login: str = "") -> list[str]:
    progress(f"loading {what}")
    paint_times = []
    load_times = []
    weight = 0
    for _ in range(RUNS):
        context = browser.new_context(viewport={"width": 390, "height": 760}, device_scale_factor=2)
        page = context.new_page()
        if login:
            page.goto(url)
            page.fill("[name=login]", login)
            page.fill("[name=password]", "micro-projects-demo")
            page.click("main form button[type=submit]")
            page.wait_for_load_state()
        phone = context.new_cdp_session(page)
        phone.send("Network.enable")
        phone.send("Network.clearBrowserCache")
        phone.send("Network.emulateNetworkConditions", {"offline": False, **NETWORK})
        phone.send("Emulation.setCPUThrottlingRate", {"rate": SLOWER})
        seen: list[float] = []
        phone.on("Network.loadingFinished", lambda event, seen=seen: seen.append(event["encodedDataLength"]))
        began = time.perf_counter()
        response = page.goto(url, wait_until="load")
        if response and not response.ok:
            sys.exit(f"{url} answered {response.status}")
        load_times.append(time.perf_counter() - began)
        page.wait_for_function(PAINTED)
        paint_times.append(page.evaluate(PAINTED) / 1000)
        weight = round(sum(seen) / 1000)
        context.close()
    return [
        what,
        target,
        " / ".join(map(format_duration, sorted(paint_times))),
        " / ".join(map(format_duration, sorted(load_times))),
        str(weight),
    ]


if __name__ == "__main__":
    main()
