"""A standalone council approves a ¥90,000 ramp on its plan's default dates, and is reminded without being nagged."""

import html
import re
from datetime import datetime, timedelta

import pytest
from journeys.test_small_council_year import BATCH, Year, make_uploads
from sqlalchemy import select

from builders.sole_community import HOLDERS, PLACE
from micro_projects.cycles.models import Phase
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.ops.doctor import examine
from micro_projects.web.formatting import ZONE
from support.ballot import stamp_newest_migration

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]
RAMP = f"{BATCH}-001"
PLAN = f"/c/{PLACE}/cycles/new"


def read_reminder(year):
    page = year.staff["worker"].get(f"/board/{PLACE}?part=reminder").text
    return html.unescape(re.search(r"<textarea[^>]*>(.*?)</textarea>", page, re.DOTALL)[1])


def read_tasks(year, role):
    return year.staff[role].get("/desk").text


def propose_ramp(year):
    """Return the cut-off."""
    text = {"title": "修建无障碍坡道", "problem": "轮椅上不去。", "wish": "修一条坡道。", "location": "东门"}
    year.residents[0].submit(
        f"/c/{PLACE}/2026/proposals/new", kind="works", estimate="90000", send="1", **text
    )
    for neighbour in year.residents[-2:]:
        neighbour.submit(f"/proposals/{RAMP}", "/second")
    with year.app.app_context():
        return db.session.scalars(select(Phase.ends_at).filter_by(name="proposing")).one()


def screen_ramp(year):
    signature = {"party": "manager", "who": "柳荫物业", "signed_by": "周经理", "signed_on": str(year.today)}
    fields = {f"maintainer-{name}": value for name, value in signature.items()} | {
        "maintainer-starts_on": str(year.today),
        "risk-none_else": "y",
        f"{RAMP}-items": "坡道，米，20，4000\n扶手，米，40，250",
        f"{RAMP}-consent": "none",
        f"{RAMP}-maintainer": "signed",
        f"{RAMP}-yearly_cost": "300",
    }
    year.submit(
        "officer", f"/bulk/{BATCH}/screening", "/screening", make_uploads("maintainer-document"), **fields
    )


def meet_soonest(year):
    year.wait(minutes=5)
    year.meet(year.clock.at + timedelta(days=3))


def approve_ramp(year):
    year.wait_until(year.post(f"{BATCH}-D1"))
    meet_soonest(year)
    year.wait_until(year.post(f"{BATCH}-D2"))
    meet_soonest(year)
    year.wait_until(year.post(f"{BATCH}-D3"))
    year.submit("officer", f"/bulk/{BATCH}/approval")
    with year.app.app_context():
        return db.session.scalars(select(Project.born_at)).one()


def test_a_large_project_waits_only_for_its_notices_and_meetings(app, clock):
    year = Year(app, clock)
    moderator = year.staff["moderator"]
    moderator.submit(
        moderator.submit(PLAN, pool="600000", proposing_to="2026-05-10", preview="1"), confirm="1"
    )
    year.open()
    cut_off = propose_ramp(year)
    assert f"{HOLDERS['officer']}：\n- 初审提案 · 修建无障碍坡道 · 截止：" in read_reminder(year)
    assert "申报利害关系" not in read_tasks(year, "finance")
    year.wait_until(cut_off + timedelta(hours=9))
    screen_ramp(year)
    assert (approve_ramp(year) - cut_off).days <= 35

    year.wait_until(datetime(2026, 6, 30, 9, tzinfo=ZONE))
    assert "资金使用偏慢" not in read_tasks(year, "moderator")
    year.wait(days=1)
    assert "还有¥510,000" in read_tasks(year, "moderator")
    assert f'href="/c/{PLACE}/2026/batches/new"' in read_tasks(year, "moderator")
    moderator.submit(f"/c/{PLACE}/2026/batches/new")
    assert "资金使用偏慢" not in read_tasks(year, "moderator")
    with app.app_context():
        stamp_newest_migration(app.extensions["settings"].database_url)
        assert examine(app) == []
