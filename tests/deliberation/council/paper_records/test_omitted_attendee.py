"""A six-person council records a vote of 3 to 2, and leaves out a sixth member who was there."""

import io
import re
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.sole_community import HOLDERS, PLACE, activate, run_wizard
from micro_projects.community.inbox.disputes.actions import dispute_record
from micro_projects.community.inbox.disputes.queries import list_records
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.actions import add_role_holding
from micro_projects.community.people.leave.models import Substitution
from micro_projects.community.people.leave.rules import MACHINE
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.demo.invoices import draw_receipt
from micro_projects.demo.visitor import Stuck, Visitor
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.ops.doctor import examine
from micro_projects.server.scheduler import tick
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.ballot import stamp_newest_migration
from support.client import read_refusal

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]
NAMES = list(dict.fromkeys(HOLDERS.values()))
OMITTED = HOLDERS["officer"]


class Council:
    """Its first meeting, announced for 19:00 and begun at 19:10, with the record entered but not yet confirmed."""

    def __init__(self, app, clock, omitted=OMITTED, activated_days_later=0):
        self.app, self.clock, self._forms = app, clock, {}
        browsers = {NAMES[0]: run_wizard(app, members="\n".join(NAMES))}
        starts = (clock.at + timedelta(days=8)).astimezone(ZONE).replace(hour=19, minute=0)
        moderator = Visitor(browsers[NAMES[0]].client)
        self.url = moderator.submit(
            f"/c/{PLACE}/sessions/new", starts_at=f"{starts:%FT%R}", venue="活动室"
        ).path
        self.history = self.url.replace("/sessions/", "/corrections/")
        clock.forward(timedelta(days=activated_days_later))
        browsers |= {name: activate(app, name) for name in NAMES[1:]}
        self.staff = {role: Visitor(browsers[name].client) for role, name in HOLDERS.items()}
        self.wait(starts - clock.at + timedelta(hours=2))
        form = moderator.get(f"{self.url}/paper")
        token = {
            name: re.search(rf'name="present"[^>]*value="([^"]+)"[^>]*><span>{name}', form.html)[1]
            for name in NAMES
        }
        fields = {
            "started_at": f"{starts:%F}T19:10",
            "ended_at": f"{starts:%F}T20:10",
            "present": [token[name] for name in NAMES if name != omitted],
            "item-1-no": [token[HOLDERS[role]] for role in ("worker", "finance")],
        }
        browsers[NAMES[0]].submit(
            f"{self.url}/paper", "/paper", {"scan": ("a.jpg", draw_receipt("1"))}, **fields
        )

    def wait(self, period=timedelta(minutes=1)):
        self.clock.forward(period)
        tick(self.app)

    def confirm_record(self):
        self.staff["finance"].submit(f"{self.url}/paper/review", "/paper/confirm")
        self.wait()

    def read_minutes(self):
        return self.staff["worker"].get(f"{self.url}/minutes").text

    def find_input(self, kind, name, prefix):
        """Return the name of a member's input on a correction form."""
        if kind not in self._forms:
            self._forms[kind] = self.staff["moderator"].get(f"{self.history}/{kind}/1").html
        with self.app.app_context():
            person_id = find_id(name)
        return re.search(rf'name="(new-{prefix}:(\d+:)?{person_id})"', self._forms[kind])[1]

    def request(self, kind, **values):
        self.staff["moderator"].submit(f"{self.history}/{kind}/1", reason="录入有误。", **values)

    def add_omitted(self, vote, **values):
        values[self.find_input("attendance", OMITTED, "present")] = "y"
        if vote:
            values[self.find_input("attendance", OMITTED, "cast")] = vote
        self.request("attendance", **values)

    def list_confirmers(self):
        """Return who is offered the button of the pending correction."""
        return {
            HOLDERS[role]
            for role, visitor in self.staff.items()
            if 'value="confirm"' in visitor.get(self.history).html
        }

    def confirm(self, role):
        page = self.staff[role].get(self.history)
        self.staff[role].send(
            page, next(form.action for form in page.forms if self.history in form.action)[-2:]
        )
        self.wait()

    def list_dispute_tasks(self):
        return {
            (HOLDERS[role], task)
            for role in ("moderator", "affairs")
            for task in re.findall(r"dispute\.\w+", self.staff[role].get("/desk").html)
        }

    def dispute(self, role, **values):
        """Follow the link under the member's message, and fill in the form."""
        member = self.staff[role]
        return member.submit(member.get("/letters").link("/disputes"), "/new", **values)

    def list_examiners(self):
        return {
            HOLDERS[role]
            for role, visitor in self.staff.items()
            if "dispute.answer" in visitor.get("/desk").html
        }

    def uphold(self, vote):
        examiner = self.staff["affairs"]
        page = examiner.get(examiner.get("/desk").link("/disputes/"))
        facts = {
            name: "present" if name.startswith("present") else vote
            for name in page.form().offered
            if ":" in name
        }
        examiner.send(page, outcome="upheld", answer="签到表上有<b>本人</b>签名", **facts)
        self.wait()


def find_id(name):
    return db.session.scalars(select(Person.id).filter_by(public_name=name)).one()


@pytest.fixture
def council(app, clock):
    return Council(app, clock)


def test_omitted_member_is_added_with_her_vote_and_only_that_closes_her_dispute(council, tmp_path):
    council.confirm_record()
    council.dispute("officer", reason="我到会了。")
    council.uphold("yes")
    task = council.staff["moderator"].get(council.staff["moderator"].get("/desk").link("/corrections/"))
    assert "签到表上有<b>本人</b>签名" in task.text
    with pytest.raises(Stuck, match=f"422.*{OMITTED}"):
        council.add_omitted(vote=None)
    with pytest.raises(Stuck, match=r"422.*核查结果"):
        council.add_omitted(vote="none")
    council.add_omitted(vote="yes")
    assert council.list_confirmers() == set(NAMES) - {HOLDERS["moderator"], OMITTED}
    assert "签到表上有" in council.staff["finance"].get(council.history).text
    assert "记录有误，等待更正" in council.read_minutes()
    assert (HOLDERS["moderator"], "dispute.correct") in council.list_dispute_tasks()

    council.confirm("finance")
    minutes = council.read_minutes()
    assert "赞成4票，反对2票" in minutes
    assert "记录有误，已经更正" in minutes
    assert not re.search("未表态|表决无效", minutes)
    assert council.list_dispute_tasks() == set()
    sign_due(council.app)
    with council.app.app_context():
        stamp_newest_migration(council.app.extensions["settings"].database_url)
        assert examine(council.app) == []
        (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make(f"{PLACE}/2026")))
    assert not verify(str(tmp_path / "bundle.zip"), to=io.StringIO()).faults


def test_real_start_is_shown_and_nobody_confirms_their_own_record_and_a_wrong_repair_closes_nothing(council):
    member = council.staff["finance"]
    form = member.get(f"{council.url}/paper/review").form("/paper/confirm")
    preview = member.client.post(form.action, data=form.values).text
    council.confirm_record()
    for html in (preview, member.get(council.url).html):
        assert ("19:10" in html, "19:00" in html) == (True, False)

    council.request("votes", **{council.find_input("votes", HOLDERS["worker"], "cast"): "abstain"})
    assert council.list_confirmers() == set(NAMES) - {HOLDERS["moderator"], HOLDERS["worker"]}
    council.confirm("finance")

    page = f"{council.url}/disputes"
    assert "我到会并投了" in council.staff["officer"].submit(page, "/new", reason="我到会并投了赞成票。").text
    assert "我到会并投了" not in council.staff["moderator"].get(page).text
    reviewer_absent = {council.find_input("attendance", HOLDERS["district"], "present"): ""}
    with pytest.raises(Stuck, match="分两次"):
        council.add_omitted("no", **reviewer_absent)
    council.add_omitted("no")
    assert council.list_confirmers() == {HOLDERS["district"]}  # the vote falls, and the approver is concerned
    council.confirm("district")
    council.uphold("yes")
    assert "记录有误，等待更正" in council.read_minutes()


def test_member_and_housemate_get_neither_task_nor_button_and_are_refused(council):
    council.confirm_record()
    with council.app.app_context(), begin_write() as now:
        place_id = place_queries.place(PLACE).id
        for role in ("officer", "worker"):
            listed = {"person_id": find_id(HOLDERS[role]), "place_id": place_id, "household": "1栋101"}
            db.session.add(RollEntry(code=role, added_at=now, **listed))
    council.add_omitted("yes")
    allowed = {HOLDERS[role] for role in ("district", "finance", "affairs")}
    tasked = {
        HOLDERS[role] for role, one in council.staff.items() if "correction.confirm" in one.get("/desk").html
    }
    assert (council.list_confirmers(), tasked) == (allowed, allowed)
    for role in ("officer", "worker"):
        member = council.staff[role]
        values = {**member.get(council.history).forms[0].values, "choice": "confirm"}
        answer = member.client.post(f"{council.history}/1", data=values)
        assert read_refusal(answer.text) == "correction_second_person"


def test_members_of_a_new_council_decide_and_the_typists_appointee_is_only_one_of_them(app, clock):
    council = Council(app, clock, omitted=HOLDERS["affairs"], activated_days_later=5)
    council.confirm_record()
    council.dispute("officer", about="setting", reason="不在活动室。")
    members = {HOLDERS[role] for role in ("worker", "district", "affairs")}
    assert council.list_examiners() == members
    with app.app_context(), begin_write() as now:
        typist, chosen = people_queries.actor(find_id(HOLDERS["moderator"]), now), find_id(HOLDERS["affairs"])
        term = (now.date(), now.date() + timedelta(days=9))
        holding = add_role_holding(
            typist, place_queries.place(PLACE).id, chosen, "officer", *term, now, acting=True
        )
        db.session.flush()
        named = {"holding_id": holding.id, "person_id": chosen, "named_by": typist.id, "cause": "recusal"}
        db.session.add(Substitution(**named, state=MACHINE.start, state_since=now))
    assert council.list_examiners() == members

    for role, outcome in (("affairs", "upheld"), ("worker", "stands"), ("worker", "stands")):
        council.staff[role].submit("/disputes/1", outcome=outcome, answer="问了到会的人")
        assert "等待核实" in council.read_minutes()
    council.staff["district"].submit("/disputes/1", outcome="upheld", answer="在二楼开的")
    assert "记录有误，等待更正" in council.read_minutes()


def test_dispute_by_the_button_leaves_the_venue_to_be_disputed(council):
    council.confirm_record()
    with council.app.app_context(), begin_write() as now:
        dispute_record(list_records(Notification.person_id == find_id(HOLDERS["worker"]))[0], now)
    member, page = council.staff["worker"], f"{council.url}/disputes"
    assert re.findall(r'name="about"[^>]*value="(\w+)"', member.get(page).html) == [
        "others",
        "setting",
        "text",
    ]
    answer = member.submit(page, "/new", about="setting", reason="不在活动室。")
    assert ("不在活动室" in answer.text, 'name="reason"' in answer.html) == (True, False)
    examined = council.staff["officer"].get("/disputes/1").text
    assert ("已到会" in examined, "不要询问" in examined) == (True, False)
