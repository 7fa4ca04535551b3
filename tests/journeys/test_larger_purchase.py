"""A six-person council buys a ¥26,000 slide, and finishes other work, with suppliers who use paper.

Submissions are counted as in `test_small_council_year`: every POST by the six, confirmations included.
"""

import io
import re
from datetime import timedelta

import pytest
from journeys.test_small_council_year import BATCH, Year
from pypdf import PdfReader
from sqlalchemy import select

from builders.ledgers import write_ledger
from builders.projects import credit
from builders.purchases import make_uploads
from builders.sole_community import PLACE
from micro_projects.cycles.models import Phase
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.ops.doctor import examine
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.formatting import ZONE
from support.ballot import stamp_newest_migration
from support.client import read_refusal

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]
SLIDE = f"{BATCH}-001"
FIRM = {"credit_code": credit(1), "owner": "何建", "phone": "075588880001"}
# As in docs/procedure/simplified.md.
SUBMISSIONS = {"to approval": 14, "to contract": 6, "to acceptance": 6, "to settlement": 6}


class PaperYear(Year):
    def follow(self, role, end, files=(), **fields):
        """Submit the form that the role's task list links to."""
        link = re.search(f'href="([^"#?]*{end})["#?]', self.staff[role].get("/desk").text)
        assert link, (role, end)
        return self.submit(role, link[1], end, make_uploads(*files), **fields)

    def sign_acceptance(self, code):
        items = self.staff["district"].get(f"/projects/{code}/acceptance/cosign").form("/cosign").choices
        self.follow("district", "/cosign", **dict.fromkeys(items, "passed"))
        self.follow("officer", "/accept", maintainer="柳荫物业", signed_by="周经理")
        self.wait_until(self.post(f"{code}-E3"))

    def pay(self, code):
        self.follow("worker", "/payments/new", ["paper", "invoice"], number="26442000000012345678")
        self.submit("district", f"/projects/{code}/payments/1", "/verify")
        self.submit("finance", f"/projects/{code}/payments/1", "/release")
        self.wait(days=12)
        self.wait(days=12)
        self.submit("finance", f"/projects/{code}/settle", "/settle", text="已付清。")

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


def test_slide_takes_one_meeting_one_delivery_and_one_payment(year, tmp_path):
    days_to_vote = approve_slide(year)

    year.stage = "to contract"
    assert (
        read_refusal(year.staff["worker"].client.get(f"/projects/{SLIDE}/purchase")) == "not_small_purchase"
    )
    year.submit("moderator", f"/projects/{SLIDE}/supervise/stand-in", agreed="y")
    bid = {"bidder": "童乐游乐设备有限公司", "amount": "26000", "won": "y", **FIRM}
    year.submit(
        "officer",
        f"/projects/{SLIDE}/external-award",
        files=make_uploads("scan"),
        source="paper_quotations",
        awarded_on=str(year.today),
        days="30",
        reason="金额低于比价起点。",
        **{f"bids-0-{name}": value for name, value in bid.items()},
    )
    year.wait_until(year.post(f"{SLIDE}-E1"))
    year.follow("officer", "/contract")

    year.stage = "to acceptance"
    year.wait(days=10)
    line = {"lines-0-delivered_on": str(year.today), "lines-0-title": "滑梯", "lines-0-quantity": "1"}
    year.follow("worker", "/deliver", ["paper"], text="已安装。", **line)
    year.sign_acceptance(SLIDE)

    year.stage = "to settlement"
    year.pay(SLIDE)
    year.stage = "evaluation"
    assert "名册上的全体居民" in year.ask_residents(SLIDE)

    assert +year.submissions == SUBMISSIONS
    assert days_to_vote == 14
    with year.app.app_context():
        project = project_queries.project(SLIDE)
        assert project.state == "closed"
        assert project_queries.settlement(project.id).paid == Money.yuan(26_000)
        assert project_queries.contract(project.id).retention == 0
        assert project.retention_until == project.in_use_on.replace(year=project.in_use_on.year + 1)
        assert len(db.session.scalars(select(CouncilSession)).all()) == 2  # the other opened the year
    year.check_records(tmp_path)


@pytest.mark.parametrize("kind", ["goods", "works"])
def test_winner_pulls_out_and_work_typed_a_week_late_is_in_time(year, tmp_path, kind):
    approve_slide(year, kind)
    year.submit("moderator", f"/projects/{SLIDE}/supervise/stand-in", agreed="y")
    bids = (
        {"bidder": "何大力", "amount": "24000", "won": "y", "kind": "individual", "phone": "075588880002"},
        {"bidder": "童乐游乐设备有限公司", "amount": "25500", **FIRM},
    )
    fields = {f"bids-{index}-{name}": value for index, bid in enumerate(bids) for name, value in bid.items()}
    fields |= {"source": "paper_quotations", "awarded_on": str(year.today), "days": "10"}
    year.wait(days=7)
    year.follow("officer", "/external-award", ["scan"], **fields)
    year.wait_until(year.post(f"{SLIDE}-E1"))
    year.submit("officer", f"/projects/{SLIDE}/withdrawal", reason="何师傅来电放弃。")
    year.follow("finance", "/withdrawal/decide", confirmed="yes")
    year.follow("officer", "/award", contractor="2", reason="顺延第二名。")
    year.wait_until(year.post(f"{SLIDE}-E1.2"))

    signed_on = str(year.today)
    due_on = year.today + timedelta(days=10)
    done_on = str(due_on - timedelta(days=2))
    year.wait(days=7)
    terms = {
        "signed_on": signed_on,
        "starts_on": signed_on,
        "ends_on": str(due_on),
        "milestones-0-due_on": str(due_on),
    }
    if kind == "goods":
        terms |= {"daily_penalty": "0.05", "most_penalty": "5"}
    path = f"/projects/{SLIDE}/contract"
    form = year.staff["officer"].get(path).form("/contract")
    too_early = year.staff["officer"].client.post(path, data=form.values | {"signed_on": "2026-04-14"})
    assert "点击“更正”" in too_early.text
    year.follow("officer", "/contract", **terms)
    year.wait(days=8)
    line = {"lines-0-delivered_on": done_on, "lines-0-title": "滑梯", "lines-0-quantity": "1"}
    delivery = line if kind == "goods" else {"done_on": done_on}
    year.follow("worker", "/deliver", ["paper"], text="已安装。", **delivery)
    checklist = year.staff["district"].get(f"/projects/{SLIDE}/acceptance/cosign").form("/cosign")
    assert checklist.values["done_on"] == [done_on]
    year.wait(days=7)
    year.sign_acceptance(SLIDE)
    year.pay(SLIDE)

    visitor = year.residents[0]
    for notice in ("E3", "E4"):
        facts = visitor.client.get(f"/notices/{SLIDE}-{notice}.json").json()["facts"]
        assert (facts["days_late"], facts["done_on"]) == (0, done_on)
        assert "in_use_on" not in facts
        assert facts["entered_on"] == str(due_on + timedelta(days=5))
    assert ("每逾期一天" in visitor.get(f"/projects/{SLIDE}/plan").text) == (kind == "goods")
    assert "合同未约定修复时限" in visitor.get(f"/projects/{SLIDE}/warranty").text
    with year.app.app_context():
        assert project_queries.settlement(project_queries.project(SLIDE).id).paid == Money.yuan(25_500)
    for page in ("", "/acceptance", "/warranty"):
        assert "启用" not in visitor.get(f"/projects/{SLIDE}{page}").text
    assert "验收合格（2026年5月22日登记）" in visitor.get(f"/projects/{SLIDE}").text
    assert "已支付（2026年5月28日 周四登记）" in visitor.get(f"/projects/{SLIDE}/payments/1").text
    assert "12:01登记" in visitor.client.get(f"/projects/{SLIDE}/milestones/1").text
    review = year.staff["auditor"].get(f"/audit/projects/{SLIDE}").text
    assert "何大力的中选结果已撤回" in review
    assert "¥24,000.00的报价随撤回失效后" in review
    dossier = visitor.client.get(f"/projects/{SLIDE}/dossier.pdf").content
    printed = "".join(page.extract_text() for page in PdfReader(io.BytesIO(dossier)).pages).replace("\n", "")
    assert all(text in printed for text in ("何师傅来电放弃", "实际完成日期", "录入日期"))
    year.check_records(tmp_path)


@pytest.mark.each_database
def test_large_imported_project_needs_no_substitute_and_no_lottery_number(year, tmp_path):
    year.submit(
        "officer",
        "/contractors/invite",
        name="新彩涂装有限公司",
        address="柳荫路1号",
        channel="paper",
        **FIRM,
    )
    ledger = write_ledger("柳荫社区,粉刷楼道,工程类,55000,55000,20000,新彩涂装有限公司,2025.12.18,实施中")
    year.staff["worker"].submit(
        year.submit("worker", "/imported-projects", files={"file": ("ledger.csv", ledger)}), "/confirm"
    )
    line = re.search(r'href="(/imported-projects/[^"#?]+)', year.staff["finance"].get("/desk").text)[1]
    dates = {
        "signed_on": str(year.today - timedelta(days=30)),
        "ends_on": str(year.today + timedelta(days=30)),
    }
    year.submit("finance", line, "/confirm", source="budget", contractor=FIRM["credit_code"], **dates)
    code = f"{BATCH}-{line.rpartition('-')[2]}"
    year.wait(days=7)
    year.submit("moderator", f"/projects/{code}/supervise/stand-in", agreed="y")

    year.follow("worker", "/deliver", ["paper"], text="已刷完。")
    year.follow("district", "/inspect", passed="yes")
    year.follow("officer", "/verify", passed="no", text="三楼漏刷。")
    year.follow("worker", "/deliver", ["paper"], text="已补刷。")
    year.follow("district", "/inspect", passed="yes")
    year.follow("officer", "/verify", passed="yes")
    path = f"/projects/{code}/acceptance/request"
    officer = year.staff["officer"]
    form = officer.get(path).form(names=frozenset({"text"}))
    own_request = officer.client.post(
        path, data=form.values | {"text": "完工。"}, files=make_uploads("paper")
    )
    assert read_refusal(own_request) == "nobody_to_accept"
    year.follow("worker", "/acceptance/request", ["paper"], text="完工。")
    year.sign_acceptance(code)
    year.pay(code)

    assert "名册上的全体居民" in year.ask_residents(code)
    with year.app.app_context():
        project = project_queries.project(code)
        assert (project.simplified, project.state) == (False, "closed")
    year.check_records(tmp_path)


def test_urgent_repair_starts_from_the_task_list_and_needs_no_lottery_number(year, tmp_path):
    assert "/matters/new" not in year.staff["finance"].get("/desk").text.partition("<main")[2]
    matter = year.follow("worker", "/matters/new", text="3栋水管爆裂。", dangerous="yes").path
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
    year.claim(code, ["before", "after"], [("何师傅", "人工和水管", "900")])
    year.sign_acceptance(code)
    year.submit("finance", f"/projects/{code}/purchase/settle", "/settle")
    year.wait(days=12)
    year.wait(days=12)

    assert "名册上的全体居民" in year.ask_residents(code)
    with year.app.app_context():
        assert project_queries.project(code).state == "closed"
    assert "项逾期" not in year.residents[0].get("/").text
    year.check_records(tmp_path)
