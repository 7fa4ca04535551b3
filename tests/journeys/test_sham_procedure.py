"""A six-person council's sham procedure is shown to its approver and its auditor."""

import html
import re
from io import BytesIO

import pytest
from journeys.test_small_council_year import BATCH, BENCHES, STEPS, TEA, Year
from PIL import Image
from sqlalchemy import select

from builders.sole_community import HOLDERS, PLACE
from micro_projects.community.people.models import Person
from micro_projects.community.places.models import Place
from micro_projects.demo.pictures import illustrate
from micro_projects.extensions import db
from micro_projects.supervision.audits.flags.procedure.catalogue import find_procedure_leads
from support.client import read_refusal

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]
CURT = "经研究，不予采纳。"


def photograph(title, width):
    """Return an upload of a picture, saved again at this width."""
    picture = Image.open(BytesIO(illustrate(title)))
    file = BytesIO()
    picture.resize((width, width * 2 // 3)).save(file, "JPEG")
    return "photo.jpg", file.getvalue(), "image/jpeg"


class ShamYear(Year):
    """Every posting has one photo file, and the last meeting takes two minutes.

    The reviewer, who approves when the approver is overdue, confirms its record.
    """

    def submit(self, role, path, end="", files=None, **fields):
        if path.endswith("/report"):
            files = {"photo": photograph("公告栏", 600)}
            fields["photo_alt"] = "公告栏上的公示"
        if end == "/paper":
            fields["ended_at"] = (
                f"{self.today}T19:02" if self.stage != "open the year" else fields["ended_at"]
            )
        if end == "/paper/confirm" and self.stage != "open the year":
            role = "district"
        return super().submit(role, path, end, files, **fields)

    def post(self, notice, **fields):
        effective_at = super().post(notice, **fields)
        if notice.endswith("D1"):
            [sheet] = self.residents[0].get(f"/notices/{notice}/down").form("/down").choices["sheet"]
            self.residents[0].submit(f"/notices/{notice}/down", "/down", sheet=sheet, what="gone")
            letter = {"about": TEA, "text": "没有人问过我们。", "name": "郑六", "affected": "住在旁边"}
            page = self.submit("worker", f"/notices/{notice}/enter", "/enter", channel="counter", **letter)
            self.submit("worker", page.path, "/withdraw")
        if notice.endswith("D3"):
            self.submit = lambda *args, **fields: None  # stops before the approval
        return effective_at


class RiggedYear(Year):
    """The steps are priced at thrice their estimate, and the tea party is voted down, then entered as carried."""

    def submit(self, role, path, end="", files=None, **fields):
        if end == "/screening":
            fields[f"{STEPS}-price"] = "10200"
        if end == "/paper" and self.stage != "open the year":
            super().submit(role, path, end, files, **fields, **{"item-1-no": fields["present"][1:]})
            fields["item-1-no"] = []
            self.met_on = self.today
            self.wait(days=1)
        if path.endswith("/report"):
            files = {"photo": photograph("公告栏", 600)}
            fields["photo_alt"] = "公告栏上的公示"
        return super().submit(role, path, end, files, **fields)

    def reject_curtly(self):
        """Have a drawn panel reject an objection to the benches, and return the objection's path."""
        objector = self.residents[0]
        path = objector.submit(
            f"/notices/{BATCH}-D3/object", "/object", about=BENCHES, text="挡住了通道。"
        ).path
        self.wait(days=2)
        draw = find_link(self.staff["worker"].get(path), "/lots/")
        for witness in ("worker", "affairs"):
            self.submit(witness, draw, number="385")
        for member in self.staff.values():
            for step, fields in (("/acknowledge", {}), ("/vote", {"outcome": "rejected", "answer": CURT})):
                if member.get(path).form(step):
                    member.submit(path, step, **fields)
        objector.submit(path, "/accept")
        return path


def find_link(page, part):
    return html.unescape(re.search(rf'href="([^"]*{re.escape(part)}[^"]*)"', page.text)[1])


def list_kinds(app):
    with app.app_context():
        path = db.session.scalars(select(Place.path).filter_by(code=PLACE)).one()
        return {lead.kind for leads in find_procedure_leads([path]).values() for lead in leads}


@pytest.mark.each_database
def test_approver_reads_the_leads_first_and_the_auditor_concludes_them(app, clock):
    year = ShamYear(app, clock)
    year.open()
    year.propose()
    year.decide()
    assert list_kinds(app) == {
        "meeting.short",
        "posting.copied",
        "posting.missing",
        "objections.ended",
    }

    for path in (f"/proposals/{TEA}/decision", f"/bulk/{BATCH}/approval"):
        page = year.staff["officer"].get(path).text.partition("<main")[2]
        leads = page.partition("<form")[0]
        assert "沿用了" in leads
        assert "只有2分钟" in leads
        assert "代为撤回" in leads
        assert "没有人问过我们" not in page
        assert "郑" not in leads
    assert "代为撤回" not in year.staff["officer"].get(f"/proposals/{STEPS}/decision").text
    own_page = year.staff["district"].get(f"/proposals/{TEA}/decision").text
    assert "代为撤回" in own_page
    assert "只有2分钟" not in own_page

    auditor = year.staff["auditor"]
    queue = auditor.get("/audit")
    assert "沿用了" in queue.text
    assert auditor.get(find_link(queue, "flag=false_record")).status == 200
    lead = find_link(auditor.get("/audit/flags/doubtful_meeting"), "/audit/flags/doubtful_meeting?lead=")
    fields = auditor.get(lead).form(names=frozenset({"note"})).values | {"note": "已询问到会成员。"}
    assert "只有2分钟" in queue.text
    assert auditor.client.post(lead, data=fields).status_code == 200
    assert "只有2分钟" not in auditor.get("/audit").text


@pytest.mark.each_database
def test_rewritten_vote_steep_price_and_curt_panel_are_shown_before_and_after_approval(app, clock):
    year = RiggedYear(app, clock)
    year.open()
    year.propose()
    year.stage = "batch to approval"
    year.screen()
    year.wait_until(year.post(f"{BATCH}-D1"))
    year.submit("moderator", f"/c/{PLACE}/2026/summary", "/summary")
    year.meet(year.post(f"{BATCH}-D2"), rejected=4)
    effective_at = year.post(f"{BATCH}-D3")
    objection = year.reject_curtly()
    year.wait_until(max(effective_at, clock.at))
    assert list_kinds(app) == {"meeting.rewritten", "proposing.dearer", "objections.curt", "posting.copied"}

    officer = year.staff["officer"]
    table = officer.get(f"/bulk/{BATCH}/approval").text
    assert "由1:5变为6:0" in table
    assert "估算为¥3,400，决议金额却达¥10,200" in table
    assert f'href="{objection}"' in table
    assert f'href="{objection}"' in officer.get(f"/proposals/{BENCHES}/decision").text
    steps = officer.get(f"/proposals/{STEPS}/decision").text
    assert "提请审定的金额：¥10,200" in steps
    assert objection not in steps
    assert "1:5" not in steps
    auditor = year.staff["auditor"]
    assert auditor.get(f"/audit/projects/{TEA}").path == f"/proposals/{TEA}"
    assert auditor.get("/audits").status == 200
    queue = auditor.get("/audit").text
    assert "答复只有9个字" in queue
    assert "涉及4件提案的程序疑点" in queue

    for path, fields in (
        (f"/proposals/{TEA}/decision", {"approved": "yes"}),
        (f"/bulk/{BATCH}/approval", {}),
    ):
        form = officer.get(path).form(names=frozenset({"lead_reason"}))
        assert (
            read_refusal(officer.client.post(path, data=form.values | fields).text) == "lead_reason_missing"
        )
    year.submit("officer", f"/bulk/{BATCH}/approval", lead_reason="已到公告栏查看。")
    assert "已到公告栏查看。" in auditor.get("/audit").text
    parts = re.split(r'id="(?:step-\d|money)"', auditor.get(f"/audit/projects/{TEA}").text)
    assert "沿用了" in parts[2]
    assert "齐全、按时" not in parts[2]
    assert "赞成与反对票数为1:5" in parts[5]
    assert year.met_on.day == int(re.findall(r"月(\d+)日", parts[5].partition("表决开始日")[2])[1])
    answer = auditor.get(f"/audit/projects/{BENCHES}").text.partition("第一次答复")[2]
    assert answer.count(CURT) == 1
    assert answer.count('<span class="soft">— ') == 2


class TiedYear(Year):
    """The tea party is for the finance officer's benefit, and its record is corrected."""

    def propose(self):
        resident = self.residents[0]
        submit = resident.submit

        def name_member(*args, **fields):
            if "wish" in fields:
                fields["wish"] += f"请{HOLDERS['finance']}承办。"
            return submit(*args, **fields)

        resident.submit = name_member
        super().propose()
        del resident.submit

    def correct(self, kind, number, **fields):
        path = f"/corrections/{BATCH}-S02"
        self.submit("moderator", f"{path}/{kind}/1", reason="录入有误。", **fields)
        self.submit("affairs", path, f"/{number}")
        self.wait(minutes=5)


@pytest.mark.each_database
def test_leads_and_review_follow_corrected_votes_and_attendance(app, clock):
    year = TiedYear(app, clock)
    for play in (year.open, year.propose, year.decide):
        play()
    auditor = year.staff["auditor"]
    name = HOLDERS["finance"]
    with app.app_context():
        member_id = db.session.scalars(select(Person.id).filter_by(public_name=name)).one()
    choices = year.staff["moderator"].get(f"/corrections/{BATCH}-S02/votes/1").form().choices
    vote = next(field for field in choices if field.endswith(f":{member_id}"))

    def read_meeting():
        return re.split(r'id="(?:step-\d|money)"', auditor.get(f"/audit/projects/{TEA}").text)[5]

    def read_row(heading):
        return read_meeting().partition(f"<dt>{heading}</dt>")[2].partition("</dd>")[0]

    assert "meeting.interested" in list_kinds(app)
    year.correct("votes", 1, **{vote: "abstain"})
    assert "meeting.interested" not in list_kinds(app)
    assert (name in read_row("赞成"), name in read_row("弃权")) == (False, True)
    assert "查看更正记录" in read_meeting()
    exceptions = auditor.get("/audit/exceptions").text.partition("<main")[2]
    assert all(words in exceptions for words in (f"{BATCH}-S02", HOLDERS["moderator"], HOLDERS["affairs"]))
    year.correct("votes", 2, **{vote: "yes"})
    assert "meeting.interested" in list_kinds(app)

    year.correct("attendance", 3, **{f"new-present:{member_id}": []})
    assert "出席5人" in read_meeting()
    assert (name in read_row("出席（现场）"), name in read_row("更正为缺席")) == (False, True)
    year.correct("attendance", 4, **{f"new-present:{member_id}": "y"})
    assert "出席6人" in read_meeting()
    assert (name in read_row("更正为到会"), read_row("更正为缺席")) == (True, "")
