"""A six-person council buys a ¥26,000 slide, and finishes other work, with suppliers who use paper.

Submissions are counted as in `test_small_council_year`: every POST by the six, confirmations included.
"""

import io
import re
from datetime import timedelta

import pytest
from journeys.test_small_council_year import BATCH, Year
from sqlalchemy import select

from builders.ledgers import write_ledger
from builders.papers import load_marks
from builders.purchases import make_uploads
from builders.sole_community import PLACE
from micro_projects.cycles.models import Phase
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.ops.doctor import examine
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.formatting import ZONE
from support.ballot import stamp_newest_migration

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]
SLIDE = f"{BATCH}-001"
FIRM = "童乐游乐设备有限公司"
# As in docs/development/effort.md.
SUBMISSIONS = {"to approval": 14, "to award": 4, "to settlement": 2}


class PaperYear(Year):
    def finish(self, code, party, amount, total=None, **papers):
        """Type and confirm the last papers, which are a week old or more."""
        invoice = {"lines-0-day": str(self.today - timedelta(days=8)), "lines-0-amount": amount}
        self.enter(
            code,
            delivery=self.sign(9),
            acceptance=self.sign(8, is_passed="yes"),
            payment=self.sign(7, party=party, amount=amount, **invoice),
            account=self.sign(7, amount=total or amount),
            **papers,
        )
        self.confirm(code)
        self.wait(days=14)

    def ask_residents(self, code):
        self.wait(days=8)
        for resident in self.residents[1:]:
            resident.submit(f"/projects/{code}/evaluate", solved="yes", satisfaction="5")
        self.wait(days=16)
        return self.residents[0].get(f"/projects/{code}/evaluation").text

    def check_records(self, tmp_path):
        self.wait(minutes=5)
        make_due(self.app)
        with self.app.app_context():
            stamp_newest_migration(self.app.extensions["settings"].database_url)
            assert examine(self.app) == []
            (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make(f"{PLACE}/2026")))
        assert not verify(str(tmp_path / "bundle.zip"), to=io.StringIO()).faults


@pytest.fixture
def year(app, clock):
    year = PaperYear(app, clock)
    year.open()
    year.submissions.clear()
    return year


def approve_slide(year, kind="goods"):
    """Take the proposal to approval, and return the days from the end of proposing to the vote."""
    text = {
        "title": "添置儿童滑梯",
        "problem": "孩子没处玩。",
        "wish": "装一座滑梯。",
        "location": "中心花园",
    }
    year.residents[0].submit(f"/c/{PLACE}/2026/proposals/new", kind=kind, estimate="26000", send="1", **text)
    for neighbour in year.residents[-2:]:
        neighbour.submit(f"/proposals/{SLIDE}", "/second")
    with year.app.app_context():
        cut_off = db.session.scalars(select(Phase.ends_at).filter_by(name="proposing")).one()
    year.wait_until(cut_off + timedelta(hours=9))

    year.stage = "to approval"
    signature = {"party": "manager", "who": "柳荫物业", "signed_by": "周经理", "signed_on": str(year.today)}
    fields = {
        f"{kind}-{name}": value for kind in ("consent", "maintainer") for name, value in signature.items()
    }
    fields |= {
        "risk-none_else": "y",
        f"{SLIDE}-consent": "signed",
        f"{SLIDE}-maintainer": "signed",
        f"{SLIDE}-yearly_cost": "300",
        "maintainer-starts_on": str(year.today),
    }
    documents = make_uploads("consent-document", "maintainer-document")
    year.submit("officer", f"/bulk/{BATCH}/screening", "/screening", documents, **fields)
    year.wait_until(year.post(f"{BATCH}-D1"))
    year.submit("moderator", f"/c/{PLACE}/2026/summary", "/summary")
    year.meet(year.post(f"{BATCH}-D2"))
    days_to_vote = (year.today - cut_off.astimezone(ZONE).date()).days + 1  # proposing ends at midnight
    year.wait_until(year.post(f"{BATCH}-D3"))
    year.submit("officer", f"/bulk/{BATCH}/approval")
    year.wait(minutes=1)
    return days_to_vote


def test_slide_takes_one_meeting_and_two_rounds_of_typing(year, tmp_path):
    days_to_vote = approve_slide(year)

    year.stage = "to award"
    year.submit("moderator", f"/projects/{SLIDE}/supervise/stand-in", agreed="y")
    year.enter(SLIDE, comparison=year.sign(party=FIRM, amount="26000"))
    year.confirm(SLIDE)
    year.wait_until(year.post(f"{SLIDE}-E1"))

    year.stage = "to settlement"
    contract = year.sign(warranty_months="12")
    year.wait(days=14)
    year.finish(SLIDE, FIRM, "26000", contract=contract)
    year.stage = "evaluation"
    assert "名册上的全体居民" in year.ask_residents(SLIDE)

    assert +year.submissions == SUBMISSIONS
    assert days_to_vote == 14
    with year.app.app_context():
        project = project_queries.project(SLIDE)
        standing = load_standing(project.id)
        assert (project.state, standing.paid, standing.retention) == ("closed", Money.yuan(26_000), ZERO)
        assert not load_marks([project.id])
        assert project.retention_until == project.in_use_on.replace(year=project.in_use_on.year + 1)
        assert len(db.session.scalars(select(CouncilSession)).all()) == 2  # the other opened the year
    year.check_records(tmp_path)


def test_winner_pulls_out_and_work_typed_after_its_deadline_is_in_time(year, tmp_path):
    approve_slide(year, "works")
    year.submit("moderator", f"/projects/{SLIDE}/supervise/stand-in", agreed="y")
    runner_up = {"lines-0-seller": FIRM, "lines-0-amount": "25500"}
    year.enter(SLIDE, comparison=year.sign(party="何大力", amount="24000", **runner_up))
    year.confirm(SLIDE)
    year.wait_until(year.post(f"{SLIDE}-E1"))
    year.enter(SLIDE, comparison=year.sign(party=FIRM, amount="25500", text="何师傅来电放弃。"))
    year.confirm(SLIDE)
    year.wait_until(year.post(f"{SLIDE}-E1.2"))

    due_on = year.today + timedelta(days=6)
    year.enter(SLIDE, contract=year.sign(until=str(due_on), daily_penalty_share="0.05"))
    year.confirm(SLIDE)
    year.wait(days=14)
    visitor = year.residents[0]
    assert "项逾期" not in visitor.get("/").text
    entered_on = year.today
    year.finish(SLIDE, FIRM, "25500")

    facts = visitor.client.get(f"/notices/{SLIDE}-E3.json").json()["facts"]
    assert (facts["accepted_on"], facts["entered_on"]) == (str(due_on), str(entered_on))
    assert "何师傅来电放弃" in visitor.get(f"/projects/{SLIDE}").text
    with year.app.app_context():
        project = project_queries.project(SLIDE)
        standing = load_standing(project.id)
        assert (standing.party, standing.paid) == (FIRM, Money.yuan(25_500))
        assert not load_marks([project.id])
    year.check_records(tmp_path)


@pytest.mark.each_database
def test_large_imported_project_finishes_on_papers_without_a_substitute_or_lottery_number(year, tmp_path):
    ledger = write_ledger("柳荫社区,粉刷楼道,工程类,55000,55000,20000,新彩涂装有限公司,2025.12.18,实施中")
    year.staff["worker"].submit(
        year.submit("worker", "/imported-projects", files={"file": ("ledger.csv", ledger)}), "/confirm"
    )
    line = re.search(r'href="(/imported-projects/[^"#?]+)', year.staff["finance"].get("/desk").text)[1]
    year.submit("finance", line, "/confirm", source="budget")
    code = f"{BATCH}-{line.rpartition('-')[2]}"
    year.wait(days=7)
    year.submit("moderator", f"/projects/{code}/supervise/stand-in", agreed="y")
    year.wait(days=10)
    year.finish(code, "新彩涂装有限公司", "35000", total="55000")

    assert "名册上的全体居民" in year.ask_residents(code)
    with year.app.app_context():
        project = project_queries.project(code)
        assert (project.simplified, project.state) == (False, "closed")
        assert load_standing(project.id).paid == Money.yuan(55_000)
    year.check_records(tmp_path)


def test_urgent_repair_starts_from_the_task_list_and_needs_no_lottery_number(year, tmp_path):
    link = re.search(
        r'href="([^"#?]*/matters/new)', year.staff["worker"].get("/desk").text.partition("<main")[2]
    )
    assert "/matters/new" not in year.staff["finance"].get("/desk").text.partition("<main")[2]
    matter = year.submit("worker", link[1], "/new", text="3栋水管爆裂。", dangerous="yes").path
    details = {
        "title": "抢修水管",
        "why": "正在漏水。",
        "wish": "更换水管。",
        "kind": "works",
        "estimate": "900",
    }
    year.submit(
        "worker", matter, "/urgent/request", **{f"urgent-{name}": value for name, value in details.items()}
    )
    year.submit("officer", matter, "/urgent")
    code = f"{BATCH}-001"
    year.wait_until(year.post(f"{BATCH}-E8"))
    year.meet(year.clock.at + timedelta(days=7))
    year.submit("moderator", f"/projects/{code}/supervise/stand-in", agreed="y")
    year.claim(code, "何师傅", "人工和水管", "900")
    year.wait(days=12)
    year.wait(days=12)

    assert "名册上的全体居民" in year.ask_residents(code)
    with year.app.app_context():
        assert project_queries.project(code).state == "closed"
    assert "项逾期" not in year.residents[0].get("/").text
    year.check_records(tmp_path)
