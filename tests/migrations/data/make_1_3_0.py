"""How `1.3.0.tar.xz` and `1.3.0-bundle.zip` were made, by the code of release 1.3.0 itself.

    git archive 865ffbe | tar -x -C OLD              its packages: OLD/requirements/run.txt
    cd OLD && PYTHONPATH=. python …/tests/migrations/data/make_1_3_0.py HOME

The release opens its demo, cuts the year's budget, raises a finding from a lead, corrects a contract's end date, hides
one proposal, and hides and redacts another of the contract's batch. It then exports the corrected project's evidence.
"""

from __future__ import annotations

import sys
from datetime import date, timedelta
from pathlib import Path

from sqlalchemy import text

from micro_projects.app import create_app
from micro_projects.demo import filling, snapshot
from micro_projects.demo.stage import Stage
from micro_projects.extensions import db
from micro_projects.ops import migrations
from micro_projects.settings import from_environment
from micro_projects.verification.evidence import bundle

HERE = Path(__file__).parent
HIDDEN = "proposal.74"  # FT-LH-2026B3-001
REDACTED = "proposal.35"  # FT-LH-2026-004


def cut_budget(stage: Stage) -> None:
    cut = stage.by("finance").submit(
        "/c/FT-LH/2026/money/cuts/new", amount="1000", document="青财预〔2026〕31号", reason="区级预算调减。"
    )
    stage.by("district").submit(cut.path, "/confirm")


def raise_finding(stage: Stage) -> None:
    auditor = stage.by("auditor")
    review = auditor.get("/audit/projects/FT-LH-2026-003")
    form = next(link for link in review.links if "/findings/new/" in link and "overdue_step" in link)
    auditor.submit(form, severity="defect")


def correct_contract(stage: Stage) -> None:
    officer = stage.by("officer")
    page = officer.get("/corrections/FT-LH-2026-001/contract/1")
    ends_on = date.fromisoformat(page.form("", frozenset({"new-ends_on"})).values["new-ends_on"])
    officer.send(page, reason="完成日期抄错了。", **{"new-ends_on": str(ends_on + timedelta(days=10))})
    stage.by("officer2").submit("/corrections/FT-LH-2026-001", "/1", choice="confirm")


def main(home: Path) -> None:
    app = create_app(from_environment({"MICRO_PROJECTS_HOME": str(home), "MICRO_PROJECTS_DEMO": "1"}))
    with app.app_context():
        assert filling.load(app, lambda: migrations.upgrade(db.engine))
    stage = Stage(app, app.extensions["clock"], lambda: filling.browser(app), snapshot.PASSWORD, print)
    cut_budget(stage)
    raise_finding(stage)
    correct_contract(stage)
    stage.by("officer").submit(f"/words/{HIDDEN}/hide", ground="advertising", reason="夹带了广告。")
    stage.by("officer").submit(f"/words/{REDACTED}/hide", ground="personal", reason="写了邻居的住址。")
    with app.app_context():
        code = db.session.scalar(text("SELECT code FROM redaction ORDER BY id"))
    stage.by("district").submit(f"/redactions/{code}", "/confirm")
    stage.go(stage.clock.at + timedelta(minutes=5))
    stage.close()
    with app.app_context():
        (HERE / "1.3.0-bundle.zip").write_bytes(b"".join(bundle.make("FT-LH-2026-001")))
    snapshot.pack(home, home / snapshot.DATABASE, stage.clock.at, HERE / "1.3.0.tar.xz")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
