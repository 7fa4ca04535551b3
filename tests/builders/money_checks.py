"""Follow money tasks through the pages, and compare a project's figures wherever they are published."""

from __future__ import annotations

import io
from decimal import Decimal
from urllib.parse import urlsplit

from sqlalchemy import func, select

from builders.visitors import Visits
from micro_projects.execution.money.funds.models import LedgerAccount
from micro_projects.extensions import db
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import run
from support.integrity_checks import findings
from support.task_lists import find_task_lines

FIGURES = ("paid", "sent", "unsent", "sending_unrecorded", "owed", "written_off")


def load_balances(cycle_id):
    """Return a batch's balances by account kind, including the accounts of its projects."""
    query = select(LedgerAccount.kind, func.sum(LedgerAccount.balance)).filter_by(cycle_id=cycle_id)
    return dict(db.session.execute(query.group_by(LedgerAccount.kind)).all())


def list_steps(works, login, words):
    return [line["step"] for line in find_task_lines(works.as_(login), works.now, words) if not line["waits"]]


def take_step(works, login, step, status=200, **typed):
    """Open a task's link and submit the form there."""
    (line,) = find_task_lines(works.as_(login), works.now, step)
    path = urlsplit(line["url"]).path
    return Visits(works.app, works.clock).presses(login, path, path, status, **typed).text


def read_figures(works):
    """Return the project's non-zero figures in fen, after checking that the API and open data agree."""
    works.pass_days(0.001)
    client = works.app.test_client()
    project = client.get(f"/api/v1/projects/{works.code}").json
    (row,) = client.get("/open-data/FT-LH/2026/projects.json").json["rows"]
    figures = {name: project[f"{name}_fen"] for name in FIGURES}
    assert {name: Decimal(row[f"{name}_cny"]) * 100 for name in FIGURES} == figures
    return {name: fen for name, fen in figures.items() if fen}


def assert_records_are_sound(works, folder):
    assert findings() == []
    year, output = folder / "year.zip", io.StringIO()
    year.write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert run([str(year)], output, output) == 3, output.getvalue()
