"""Start an installed server with the demo, use it over HTTP, run its doctor and stop it; exit 1 on a failure.

check_image.sh and check_bundle.sh run this with the installation's own Python.
"""

from __future__ import annotations

import argparse
import os
import re
import socket
import subprocess
import sys
import time
from contextlib import suppress
from io import BytesIO

import httpx
from lxml import html
from openpyxl import load_workbook

START_SECONDS = 600
PASSWORD = "micro-projects-demo"
PREVIEW = "[.//*[@name='preview-seen']]"


def check(passed: object, claim: str) -> None:
    """Print a claim that holds, or exit."""
    if not passed:
        sys.exit(f"FAILED: {claim}")
    print(f"ok: {claim}", flush=True)


def find_free_port() -> int:
    """Return an unused port on the loopback interface."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


def wait_until_ready(client: httpx.Client, server: subprocess.Popen[bytes]) -> bool:
    """Return whether the server became ready before it exited or the time ran out."""
    deadline = time.monotonic() + START_SECONDS
    while server.poll() is None and time.monotonic() < deadline:
        with suppress(httpx.TransportError):
            if client.get("/readyz").is_success:
                return True
        time.sleep(1)
    return False


def submit(client: httpx.Client, page: httpx.Response, condition: str, **fields: str) -> httpx.Response:
    """Post the page's first form that meets an XPath condition, confirm its preview and wait for any simulation."""
    form = html.fromstring(page.text).xpath(f"//form{condition}")[0]
    values = httpx.QueryParams(form.form_values()).merge(fields)
    page = client.post(
        page.url.join(form.action or ""), data={name: values.get_list(name) for name in values}
    )
    page.raise_for_status()
    if html.fromstring(page.text).xpath(f"//form{PREVIEW}"):
        return submit(client, page, PREVIEW)
    deadline = time.monotonic() + START_SECONDS
    while page.url.path == "/demo" and time.monotonic() < deadline:
        time.sleep(1)
        page = client.get(page.url)
    return page


def follow_story(client: httpx.Client, page: httpx.Response, address: str = "") -> httpx.Response:
    """Open the guide strip's link that contains `address`, or else take its next step."""
    (strip,) = html.fromstring(page.text).find_class("demo-story")
    if not address and strip.xpath(".//form"):
        return submit(client, page, "[ancestor::*[@class='demo-story']]")
    links = strip.xpath(".//a[contains(@href, $address)]/@href", address=address)
    return client.get(links[0]).raise_for_status()


def check_workers_story(client: httpx.Client) -> bytes:
    """Play the story, which needs the libraries for Word, QR codes, PDF and Excel, and return its filled table."""
    page = submit(client, client.get("/"), "[.//*[@name='demo_role']]", demo_role="worker")
    page = follow_story(client, submit(client, page, "[.//*[@value='print']]", button="print"))
    (day,) = html.fromstring(page.text).xpath("//input[contains(@name, '-account1-day')]")
    prefix = day.name.removesuffix("day")
    signer = html.fromstring(page.text).xpath("//input[@name=$name]/@value", name=f"{prefix}signers")[0]
    typed = {day.name: "2026-05-17", f"{prefix}signers": signer}
    page = follow_story(client, submit(client, page, "[.//*[@value='enter']]", button="enter", **typed))
    page = follow_story(client, submit(client, page, "[contains(@action, '/confirm')]"))
    check(follow_story(client, page, "dossier.pdf").content.startswith(b"%PDF"), "a worker gets a dossier")
    table = follow_story(client, follow_story(client, page), "/tables/").content
    rows = load_workbook(BytesIO(table)).active.values
    is_listed = any({"西门垃圾桶站加雨棚和洗手池", "已办结"} <= set(row) for row in rows)
    check(is_listed, "the sub-district's table lists the project as settled")
    return table


def check_pages(client: httpx.Client) -> None:
    """Open the home page with its static files, and sign in."""
    home = client.get("/")
    check(home.is_success and "民生微实事" in home.text, "the home page opens")
    files = re.findall(r'"(/static/[^"]+)"', home.text)
    check(files and all(client.get(path).is_success for path in files), "its static files are served")
    submit(client, client.get("/account"), "[.//*[@name='password']]", login="resident01", password=PASSWORD)
    check(client.get("/account", follow_redirects=False).is_success, "a resident signs in")


def main() -> None:
    """Run the checks."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--health-check", help="a shell command that succeeds only while the server runs")
    parser.add_argument("command", nargs="+", help="the command that starts the server")
    options = parser.parse_args()
    port = find_free_port()
    os.environ.update(
        MICRO_PROJECTS_DEMO="1", MICRO_PROJECTS_PORT=str(port), MICRO_PROJECTS_LISTEN="127.0.0.1"
    )
    health_check = ["sh", "-c", options.health_check]
    client = httpx.Client(
        base_url=f"http://127.0.0.1:{port}", follow_redirects=True, timeout=120, trust_env=False
    )
    with subprocess.Popen(options.command) as server, client:
        try:
            check(wait_until_ready(client, server), "the server is ready")
            check_pages(client)
            check_workers_story(client)
            if options.health_check:
                check(subprocess.call(health_check) == 0, "the health check passes")
        finally:
            client.close()
            server.terminate()
    check(server.returncode == 0, "the server stops cleanly")
    if options.health_check:
        check(subprocess.call(health_check, stderr=subprocess.DEVNULL) == 1, "the health check then fails")
    check(subprocess.call([options.command[0], "doctor"]) == 0, "doctor finds nothing")


if __name__ == "__main__":
    main()
