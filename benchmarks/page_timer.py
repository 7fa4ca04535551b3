"""Time single requests for `page_comparison.py`, inside one checkout: JSON lines in, JSON lines out.

It also runs in older checkouts, so it imports only what every release has.
"""

from __future__ import annotations

import json
import re
import sys
import time
from datetime import datetime
from pathlib import Path

from flask import Flask
from flask.testing import FlaskClient

import micro_projects
import wsgi
from config import from_environment
from micro_projects.app import create_app
from micro_projects.demo.snapshot import PASSWORD
from micro_projects.kernel.clock import ManualClock
from support.routes import addresses


def sign_in(app: Flask, login: str) -> FlaskClient:
    """Return a client signed in as `login`; an empty login stays anonymous."""
    client = app.test_client()
    if login:
        token = re.search(r'name="csrf_token"[^>]*value="([^"]+)"', client.get("/sign-in").text)
        assert token is not None
        form = {"login": login, "password": PASSWORD, "next": "", "csrf_token": token[1]}
        assert client.post("/sign-in", data=form).status_code == 303, login
    return client


def main(now: str, *logins: str) -> None:
    """Migrate, list the pages, then answer each ``[login, path]`` with its CPU seconds and bytes (null: no page)."""
    assert Path.cwd() in Path(micro_projects.__file__).parents, "another checkout was imported"
    answers = sys.stdout
    sys.stdout = sys.stderr
    migrated = wsgi.app.test_cli_runner().invoke(args=["init"])
    assert migrated.exit_code == 0, migrated.output
    app = create_app(from_environment(), ManualClock(datetime.fromisoformat(now)))
    clients = {login: sign_in(app, login) for login in logins}
    print(json.dumps(sorted({path for _, path in addresses(app) if path})), file=answers, flush=True)
    for line in sys.stdin:
        login, path = json.loads(line)
        start = time.process_time()
        with clients[login].get(path) as response:
            is_page = response.status_code == 200 and response.mimetype == "text/html"
            size = len(response.data) if is_page else 0
        cpu = time.process_time() - start
        print(json.dumps([cpu, size] if is_page else None), file=answers, flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
