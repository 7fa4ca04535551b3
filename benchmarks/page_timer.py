"""Time single requests for `page_comparison.py`, inside one checkout: JSON lines in, JSON lines out.

It also runs in the baseline's checkout, so it imports only what 1.5.0 has.
"""

from __future__ import annotations

import gc
import json
import re
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from datetime import datetime
from functools import partial
from pathlib import Path

from flask import Flask
from flask.testing import FlaskClient

import micro_projects
import wsgi
from config import from_environment
from micro_projects.app import create_app
from micro_projects.community.people.roll.blind_index_rules import initials
from micro_projects.demo.snapshot import PASSWORD
from micro_projects.kernel.clock import ManualClock
from micro_projects.proposals.similar.rules import weights
from micro_projects.server.supervisor import GARBAGE
from support.routes import addresses

SCRIPT_HEADERS = {"X-Page-Part": "outcome", "X-Page-Parts": "1"}
"""What the pages' script sends, in 1.5.0 and since."""


def sign_in(app: Flask, login: str) -> FlaskClient:
    """Return a client signed in as `login`; an empty login stays anonymous."""
    client = app.test_client()
    if login:
        token = re.search(r'name="csrf_token"[^>]*value="([^"]+)"', client.get("/sign-in").text)
        assert token is not None
        form = {"login": login, "password": PASSWORD, "next": "", "csrf_token": token[1]}
        assert client.post("/sign-in", data=form).status_code == 303, login
    return client


def prepare_post(client: FlaskClient, path: str, action: str, values: dict[str, str]) -> Callable | None:
    """Fill in the page's form whose address contains `action`; return what sends it and follows any redirect."""
    form = re.search(rf'<form[^>]* action="([^"]*{action}[^"]*)".*?</form>', client.get(path).text, re.DOTALL)
    if form is None:
        return None
    hidden = re.findall(r'<input(?=[^>]*type="hidden")[^>]*name="([^"]+)"[^>]*value="([^"]*)"', form[0])
    headers = SCRIPT_HEADERS if "data-in-place" in form[0] or action == "/second" else {}
    return partial(client.post, form[1], data=dict(hidden) | values, headers=headers, follow_redirects=True)


def prepare_as_served(app: Flask) -> None:
    """Do what `serve` does before its first request."""
    with suppress(ImportError):  # since 2.0
        from micro_projects.web import template_cache

        template_cache.init(app, app.extensions["settings"].home)
    weights("路灯", "")
    initials("路灯")
    gc.freeze()
    gc.set_threshold(*GARBAGE)


def main(now: str, *logins: str) -> None:
    """Migrate, list the pages, then answer each ``[login, path, *post]`` with CPU seconds and bytes (null: no page)."""
    assert Path.cwd() in Path(micro_projects.__file__).parents, "another checkout was imported"
    answers = sys.stdout
    sys.stdout = sys.stderr
    migrated = wsgi.app.test_cli_runner().invoke(args=["init"])
    assert migrated.exit_code == 0, migrated.output
    app = create_app(from_environment(), ManualClock(datetime.fromisoformat(now)))
    prepare_as_served(app)
    clients = {login: sign_in(app, login) for login in logins}
    print(json.dumps(sorted({path for _, path in addresses(app) if path})), file=answers, flush=True)
    for line in sys.stdin:
        login, path, *post = json.loads(line)
        send = prepare_post(clients[login], path, *post) if post else partial(clients[login].get, path)
        if send is None:
            print("null", file=answers, flush=True)
            continue
        start = time.process_time()
        with send() as response:
            is_page = response.status_code == 200 and response.mimetype == "text/html"
            size = len(response.data) if is_page else 0
        cpu = time.process_time() - start
        print(json.dumps([cpu, size] if is_page else None), file=answers, flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
