"""Without a district, a council's own approver and reviewer take a proposal through an appeal to approval."""

import io
import re
from datetime import timedelta

import pytest
from onboarding.first_vote import Town
from sqlalchemy import select

from builders.sole_community import HOLDERS, MEMBERS, PLACE, activate, issue_codes, join, run_wizard
from micro_projects.community.people.models import Person
from micro_projects.disclosure.log.models import DrawEntrant, RandomDraw
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.ops.doctor import examine
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web import sole_community
from support.ballot import stamp_newest_migration

pytestmark = pytest.mark.integration
REJECTION = {"outcome": "rejected", "answer": "到现场看过，是公共地方。"}
CYCLE = f"{PLACE}-2026"


class Council(Town):
    def __init__(self, app, clock, **setup):
        self.app, self.clock, self.place = app, clock, PLACE
        browsers = {HOLDERS["admin"]: run_wizard(app, **setup)}
        browsers |= {
            name: activate(app, name) for name in sorted({*HOLDERS.values(), *MEMBERS} - browsers.keys())
        }
        self.people = {role: browsers[name] for role, name in HOLDERS.items()}
        self.people |= {f"member{n}": browsers[MEMBERS[n % len(MEMBERS)]] for n in range(1, 10)}
        codes = issue_codes(self.people["worker"], 3)
        self.residents = [
            join(app, code, f"郑居{'民安平宁康乐'[n - 1]}", f"5栋{n}01", login=f"resident{n}")
            for n, code in enumerate(codes, 1)
        ]

    def wait(self, days):
        self.go(self.clock.at + timedelta(days=days))

    def open_year(self):
        moderator = self.people["moderator"]
        moderator.submit(
            moderator.submit(f"/c/{PLACE}/cycles/new", proposing_to="2026-03-27", preview="1"), confirm="1"
        )
        self.sitting()
        self.people["officer"].submit(f"/c/{PLACE}/2026/open")
        self.see_through(f"{CYCLE}-C1")

    def reject_by_panel(self, objection):
        self.wait(2)
        draw_url = re.search(r"/lots/[\w.-]+", self.people["worker"].get(objection).text)[0]
        for witness in ("worker", "affairs"):
            self.people[witness].submit(draw_url, number="385")
        for member in (self.people[f"member{n}"] for n in range(1, 6)):
            for step, fields in (("/acknowledge", {}), ("/vote", REJECTION)):
                if member.get(objection).form(step):
                    member.submit(objection, step, **fields)

    def import_project(self):
        worker, ledger = (
            self.people["worker"],
            "项目名称,立项时间,预算（元）,状态\n凉亭翻新,2026.1.5,18000,待采购",
        )
        worker.submit(worker.submit("/imported-projects", pasted=ledger), "/confirm")
        self.people["finance"].submit(f"/imported-projects/{CYCLE}-TZ001", "/confirm", source="budget")

    def file_objection(self, notice):
        resident = self.residents[2]
        page = resident.get(f"/notices/{notice}/object")
        url = resident.submit(
            page, "/object", about=page.form("/object").choices["about"][-1], text="地点不是公共地方。"
        ).path
        return resident, url


def test_panel_leaves_out_the_approver_who_acted_and_the_reviewer_who_hears_the_appeal(app, clock):
    council = Council(app, clock, members="\n".join((*MEMBERS, HOLDERS["officer"], HOLDERS["district"])))
    council.sitting()
    council.people["officer"].submit(f"/c/{PLACE}/2026/open")
    council.file_objection(f"{CYCLE}-C1")
    with app.app_context():
        entrants = select(DrawEntrant.member_id).join(RandomDraw).where(RandomDraw.purpose == "panel")
        assert set(db.session.scalars(select(Person.public_name).where(Person.id.in_(entrants)))) == set(
            MEMBERS
        )


def test_standalone_council_runs_from_setup_through_appeal_to_approval(app, clock, tmp_path):
    council, code = Council(app, clock), f"{CYCLE}-001"
    approver, reviewer = council.people["officer"], council.people["district"]
    council.open_year()
    council.wait(3)
    text = {
        "title": "坡道加装扶手",
        "problem": "老人上下不方便。",
        "wish": "装上扶手。",
        "location": "三号楼前",
    }
    council.residents[0].submit(
        f"/c/{PLACE}/2026/proposals/new", kind="works", estimate="6000", send="1", **text
    )
    for resident in council.residents[1:]:
        resident.submit(f"/proposals/{code}", "/second")
    approver.submit(f"/bulk/{CYCLE}/screening", "/screening")
    council.see_through(f"{CYCLE}-D1")
    council.wait(3)
    council.people["moderator"].submit(f"/c/{PLACE}/2026/summary", "/summary", text="没有人提出不同意见。")
    council.make_ready(code)

    council.wait(1)
    resident, objection = council.file_objection(f"{CYCLE}-D2")
    council.reject_by_panel(objection)  # the only approver screened the proposal, and is recused
    resident.submit(objection, "/appeal", text="请再到现场看看。")
    reviewer.submit(objection, "/acknowledge")
    reviewer.submit(objection, "/decide", **REJECTION)
    resident.submit(objection, "/accept")
    council.see_through(f"{CYCLE}-D2")
    council.sitting()
    council.see_through(f"{CYCLE}-D3")
    for form in (f"/proposals/{code}/decision", f"/bulk/{CYCLE}/approval"):
        page = approver.get(form).text
        assert 'name="meeting_number"' not in page
        assert "审定日期" in page
    decided = approver.submit(f"/proposals/{code}/decision", approved="yes", reason="程序完备。")
    assert "会议文号" not in decided.text
    council.import_project()
    council.wait(1)

    with app.app_context():
        assert project_queries.project(code).state == "funded"
        sole_community.forget()  # as in a process of its own
        stamp_newest_migration(app.extensions["settings"].database_url)
        assert examine(app) == []
        (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make(f"{PLACE}/2026")))
    assert not verify(str(tmp_path / "bundle.zip"), to=io.StringIO()).faults
    pages = {objection: resident}
    for browser in (resident, *(council.people[role] for role in HOLDERS)):
        for start in ("/desk", f"/projects/{code}", f"/c/{PLACE}/2026"):
            pages |= dict.fromkeys(
                re.findall(r'<a [^>]*href="(/[^"#?.]*)"', browser.get(start).text), browser
            )
    texts = {url: browser.client.get(url).text for url, browser in pages.items()}
    assert "居民议事会</p>" in resident.get(f"/notices/{CYCLE}-D1").text
    # The policies keep their wording, which identifies the version that people accepted.
    assert {url for url, text in texts.items() if re.search("(?<!新)窗口|一个部门", text)} <= {
        "/privacy",
        "/terms",
    }
    mentions = {
        url: re.findall(r".{0,9}(?:街道(?!平安办)|区专员).{0,9}", text) for url, text in texts.items()
    }
    assert {url: found for url, found in mentions.items() if found} == {}


def test_hiding_is_reviewed_and_appealed_within_the_council(app, clock):
    council, title = Council(app, clock), "赶走三栋的无赖"
    author, hiding = council.residents[0], {"ground": "insult", "reason": "辱骂邻居。"}
    council.open_year()
    council.wait(3)
    text = {"title": title, "problem": "楼下太吵了。", "wish": "装上隔音板。", "location": "三号楼前"}
    author.submit(f"/c/{PLACE}/2026/proposals/new", kind="works", estimate="6000", send="1", **text)
    with app.app_context():
        proposal_id = db.session.scalars(select(Proposal.id)).one()
    review = council.people["moderator"].submit(f"/words/proposal.{proposal_id}/hide", **hiding).path
    council.people["affairs"].submit(review, outcome="hide", **hiding)
    assert title not in council.residents[1].get(f"/proposals/{CYCLE}-001").text
    author.submit(review, "/appeal", text="没有点名。")
    council.people["officer"].submit(review, upheld="yes", reason="确实没有点名。")
    assert title in council.residents[1].get(f"/proposals/{CYCLE}-001").text
