"""A six-person council's first year, through the pages, within a budget of submissions and typed fields.

There are no volunteers and no objection box. A submission is any POST by the six after set-up, confirmations included.
A typed field is any text, number, date or time that they enter; ticks, choices, uploads and prefilled values are not.
All receipts are on paper, so none fills in its own fields.
"""

import io
import re
from collections import Counter
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.papers import load_marks
from builders.purchases import make_uploads
from builders.sole_community import HOLDERS, PLACE, activate, issue_codes, join, run_wizard
from micro_projects.community.people.models import Person
from micro_projects.cycles.models import Phase
from micro_projects.demo.invoices import draw_receipt
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import PostingReport
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.papers.printing.rules import FORMS
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.ops.doctor import examine
from micro_projects.server.scheduler import tick
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.formatting import ZONE
from support.ballot import stamp_newest_migration

pytestmark = [pytest.mark.integration, pytest.mark.not_posted, pytest.mark.essential]
BATCH = f"{PLACE}-2026"
TEA, STEPS, BENCHES = (f"{BATCH}-00{number}" for number in range(1, 4))
STAGES = {TEA: "tea party", STEPS: "step repair", BENCHES: "benches"}
# Submissions and typed fields, as in docs/development/effort.md.
EFFORT = {
    "open the year": (8, 4),
    "batch to approval": (14, 9),
    "shared by the projects": (2, 0),
    "tea party": (4, 13),
    "step repair": (2, 9),
    "benches": (2, 9),
    "evaluation": (0, 0),
    "unspent money": (1, 1),
}
IDEAS = (
    ("邻里茶话会", "service", "3000"),
    ("修补东门台阶", "works", "3400"),
    ("添置四张长椅", "goods", "8000"),
    ("购买广场音响", "goods", "2000"),
)


class Year:
    def __init__(self, app, clock, **setup):
        self.app = app
        self.clock = clock
        names = list(dict.fromkeys(HOLDERS.values()))
        browsers = {names[0]: run_wizard(app, members="\n".join(names), budget="8万", **setup)}
        browsers |= {name: activate(app, name) for name in names[1:]}
        self.staff = {role: browsers[name] for role, name in HOLDERS.items()}
        codes = issue_codes(self.staff["worker"], 6)
        self.residents = [
            join(app, code, f"郑居{'民安平宁康乐'[n - 1]}", f"5栋{n}01") for n, code in enumerate(codes, 1)
        ]
        self.stage = ""
        self.submissions = Counter()
        self.typed = Counter()
        for browser in browsers.values():
            browser.client.event_hooks["request"].append(self._count_request)

    def _count_request(self, request):
        self.submissions[self.stage] += request.method == "POST"

    def submit(self, role, path, end="", files=None, **fields):
        page = self.staff[role].get(path)
        result = self.staff[role].submit(page, end, files, **fields)
        form = page.form(end, frozenset(fields))
        self.typed[self.stage] += sum(
            name not in form.choices and form.values.get(name) != [value] for name, value in fields.items()
        )
        return result

    @property
    def today(self):
        return self.clock.at.astimezone(ZONE).date()

    def wait(self, **period):
        self.clock.forward(timedelta(**period))
        tick(self.app)
        sign_due(self.app)
        if "days" in period:
            for browser in (*self.staff.values(), *self.residents):
                browser.get("/account")  # keeps the session alive

    def post(self, notice, **fields):
        """Record a notice as posted, and return when it takes effect."""
        self.wait(minutes=5)
        make_due(self.app)
        self.submit("worker", f"/notices/{notice}/report", **fields)
        with self.app.app_context():
            return log_queries.notice(notice).gate_confirmed_at

    def wait_until(self, moment):
        self.wait(days=(moment - self.clock.at) / timedelta(days=1), minutes=1)

    def meet(self, day, rejected=None):
        """Call a meeting for the evening, hold it on paper, and enter and confirm its record."""
        starts = day.astimezone(ZONE).replace(hour=19, minute=0)
        session = self.submit(
            "moderator", f"/c/{PLACE}/sessions/new", starts_at=f"{starts:%FT%R}", venue="活动室"
        ).path
        self.wait_until(starts - timedelta(hours=1))
        self.wait(minutes=55)
        self.wait(hours=2)
        members = self.staff["moderator"].get(f"{session}/paper").form("/paper").choices["present"]
        fields = {"present": members, "ended_at": f"{self.today}T20:10"}
        if rejected:
            fields[f"item-{rejected}-no"] = members
        scan = {"scan": ("record.jpg", draw_receipt(session))}
        self.submit("moderator", f"{session}/paper", "/paper", scan, **fields)
        self.submit("affairs", f"{session}/paper/review", "/paper/confirm")
        self.wait(minutes=5)

    def open(self):
        self.stage = "open the year"
        self.meet(self.clock.at + timedelta(days=7))
        self.submit("officer", f"/c/{PLACE}/2026/open")
        self.wait_until(self.post(f"{BATCH}-C1", board="东门公告栏"))

    def propose(self):
        for number, (title, kind, estimate) in enumerate(IDEAS, 1):
            text = {
                "title": title,
                "problem": "老人不方便。",
                "wish": f"{title}。",
                "location": f"{number}栋楼前",
            }
            self.residents[number - 1].submit(
                f"/c/{PLACE}/2026/proposals/new", kind=kind, estimate=estimate, send="1", **text
            )
            for neighbour in self.residents[-2:]:
                neighbour.submit(f"/proposals/{BATCH}-00{number}", "/second")
        with self.app.app_context():
            cut_off = db.session.scalars(select(Phase.ends_at).filter_by(name="proposing")).one()
        self.wait_until(cut_off + timedelta(hours=9))

    def screen(self):
        fields = {
            "risk-none_else": "y",
            f"{TEA}-hazard": "none",
            f"{TEA}-consent": "none",
            f"{BENCHES}-maintainer": "none",
            f"{BATCH}-004-consent": "none",
            f"{BATCH}-004-maintainer": "none",
            f"{STEPS}-consent": "signed",
            f"{BENCHES}-consent": "signed",
            f"{STEPS}-maintainer": "signed",
            f"{STEPS}-yearly_cost": "100",
            "maintainer-starts_on": str(self.today),
        }
        signature = {
            "party": "manager",
            "who": "柳荫物业",
            "signed_by": "周经理",
            "signed_on": str(self.today),
        }
        fields |= {
            f"{kind}-{name}": value for kind in ("consent", "maintainer") for name, value in signature.items()
        }
        documents = make_uploads("consent-document", "maintainer-document")
        return self.submit("officer", f"/bulk/{BATCH}/screening", "/screening", documents, **fields)

    def decide(self):
        self.stage = "batch to approval"
        self.screen()
        self.wait_until(self.post(f"{BATCH}-D1"))
        self.submit("moderator", f"/c/{PLACE}/2026/summary", "/summary")
        self.meet(self.post(f"{BATCH}-D2"), rejected=4)
        self.wait_until(self.post(f"{BATCH}-D3"))
        self.submit("officer", f"/bulk/{BATCH}/approval")
        self.wait(minutes=1)

    def sign(self, days_ago=0, **fields):
        """Return the fields of a paper that three members signed, among them the stand-in supervisor."""
        names = [HOLDERS[role] for role in ("officer", "district", "moderator")]
        with self.app.app_context():
            signers = db.session.scalars(select(Person.id).where(Person.public_name.in_(names))).all()
        return {"day": str(self.today - timedelta(days=days_ago)), "signers": signers, **fields}

    def enter(self, code, **papers):
        """Type one paper of each kind, with its scan."""
        fields = {f"{kind}1-{name}": value for kind in papers for name, value in papers[kind].items()}
        scans = {f"{kind}1-scans": ("scan.jpg", draw_receipt(f"{code}/{papers[kind]}")) for kind in papers}
        self.submit("worker", f"/projects/{code}/papers", "/papers", scans, **fields)

    def confirm(self, code, role="finance"):
        return self.submit(role, f"/projects/{code}/papers", "/papers/confirm")

    def claim(self, code, seller, bought, amount):
        """Record that the work was accepted, and the worker repaid for its receipt."""
        receipt = {"lines-0-seller": seller, "lines-0-day": str(self.today), "lines-0-amount": amount}
        self.enter(
            code,
            acceptance=self.sign(is_passed="yes"),
            reimbursement=self.sign(party=HOLDERS["worker"], text=bought, **receipt),
            account=self.sign(amount=amount),
        )
        self.confirm(code)

    def deliver(self):
        self.stage = "shared by the projects"
        assert "指定成员代任" in self.staff["moderator"].get("/desk").text
        self.submit("moderator", f"/projects/{TEA}/supervise/stand-in", agreed="y")

        self.stage = STAGES[TEA]
        plan = {
            "day": str(self.today + timedelta(days=5)),
            "starts": "09:00",
            "ends": "11:00",
            "contact": "王工",
        }
        self.submit("worker", f"/projects/{TEA}/activities/new", **plan)
        self.wait(days=6)
        self.claim(TEA, "街坊茶点铺", "茶点和桌布", "2910")

        self.stage = STAGES[STEPS]
        self.claim(STEPS, "何师傅", "人工和水泥", "3400")

        self.stage = STAGES[BENCHES]
        self.claim(BENCHES, "青禾家具店", "长椅", "7800")

        self.stage = "shared by the projects"
        self.wait_until(self.post(f"{TEA}-E3"))

    def evaluate(self):
        self.stage = "evaluation"
        self.wait(minutes=5)
        make_due(self.app)
        self.wait(days=14)
        self.wait(days=14)
        for code, residents in (
            (TEA, self.residents[3:]),
            (STEPS, self.residents),
            (BENCHES, self.residents),
        ):
            for resident in residents:
                resident.submit(f"/projects/{code}/evaluate", solved="yes", satisfaction="5")
        self.wait(days=16)

    def return_unspent(self):
        self.stage = "unspent money"
        while make_due(self.app):  # as the scheduler would; `doctor` reports sheets that stay missing
            pass
        while self.today.year == 2026:
            self.wait(days=14)
        reader = self.residents[0]
        self.wait(minutes=5)
        assert "未使用结余¥65,890" in reader.get(f"/c/{PLACE}/2026/money/statement").text
        assert "登记日期和凭证号" in self.staff["finance"].get("/desk").text
        self.submit("finance", f"/c/{PLACE}/2026/batches/return", sent_on=str(self.today), voucher="HD270105")
        assert "财务已登记退回财政¥65,890" in reader.get(f"/c/{PLACE}/2026/money/statement").text


def test_year_takes_at_most_33_submissions_and_45_typed_fields(app, clock, tmp_path):
    year = Year(app, clock)
    for play in (year.open, year.propose, year.decide, year.deliver, year.evaluate, year.return_unspent):
        play()
    counts = {stage: (count, year.typed[stage]) for stage, count in year.submissions.items()}
    assert counts == EFFORT
    assert year.submissions.total() <= 33
    assert year.typed.total() <= 45

    worker = year.staff["worker"]
    for kind, name in FORMS.items():
        assert name in worker.get(f"/projects/{STEPS}/papers/forms/{kind}").text
    gaps = f"/projects/{TEA}/dossier"
    correction = f"/corrections/{PLACE}-2026-D1/posting/1"
    assert correction in worker.get(gaps).text
    assert "张贴后的照片" in worker.get(correction).text

    assert "均未发现疑点" in year.staff["auditor"].get("/audit").text

    reader = year.residents[0]
    assert "记录齐全、按时3个，不合规0个，未核查0个" in reader.get(f"/reports/{PLACE}/2026/disclosures").text
    for tail, too_few in (("", "只有3人回答"), ("/evaluation", "仅3人回答")):
        text = reader.get(f"/projects/{TEA}{tail}").text
        assert too_few in text
    assert "邀请了全部" in reader.get(f"/projects/{STEPS}/evaluation").text
    for tail in ("", "/evaluation"):
        content = reader.get(f"/projects/{TEA}{tail}").text.partition("<main")[2].partition("</main")[0]
        assert re.findall(".{0,9}(?:承接单位|合同公开|请款|会签|节点|抽签).{0,9}", content) == [], tail

    with app.app_context():
        projects = [project_queries.project(code) for code in STAGES]
        assert {project.state for project in projects} == {"closed"}
        assert not load_marks([project.id for project in projects])
        assert Money.sum(load_standing(project.id).paid for project in projects) == Money.yuan(14_110)
        stamp_newest_migration(app.extensions["settings"].database_url)
        assert [finding for finding in examine(app) if finding.check != "holidays"] == []  # of the new year
        (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make(f"{PLACE}/2026")))
        boards = db.session.scalars(select(PostingReport.board)).all()
    assert not verify(str(tmp_path / "bundle.zip"), to=io.StringIO()).faults
    assert boards == ["东门公告栏"] * 7
