"""A standalone council's people are told what is recorded in their name, and can dispute it."""

import re
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders import joining
from builders.sole_community import PLACE, activate, run_wizard
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.inbox.disputes.models import Dispute
from micro_projects.community.next_steps.collector import build_area_scope, collect_steps
from micro_projects.community.next_steps.substitutes.actions import name_substitute
from micro_projects.community.next_steps.substitutes.queries import Purpose
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.integrity import check_transition_roles
from micro_projects.community.people.models import Person, RoleHolding, RollEntry
from micro_projects.community.people.roll.restore_actions import restore_resident
from micro_projects.community.places.models import Place
from micro_projects.disclosure.log.models import Log, LogEntry
from micro_projects.extensions import db
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

BANNER = "data-own-record"


@pytest.fixture
def admin(app, clock, inside):
    browser = run_wizard(app)
    clock.forward(timedelta(minutes=1))
    return browser


def find_person(name):
    db.session.rollback()
    return db.session.scalars(select(Person).where(Person.public_name == name)).one()


def list_examiners(clock):
    """Return, for each open dispute, the names of those who have its task."""
    db.session.rollback()
    steps = collect_steps(build_area_scope("", clock.now()), ["disputes"])
    return [sorted(people_queries.names(list(step.people)).values()) for step in steps]


def open_task(browser):
    return browser.get(re.search(r"/disputes/\d+", browser.get("/desk").text)[0])


def resign(admin, clock, name):
    path = f"/c/{PLACE}/council/{find_person(name).token}/end"
    admin.submit(path, why="resigned", on=f"{clock.now() + timedelta(days=2):%Y-%m-%d}")


def remove(admin, flat, reason):
    db.session.rollback()
    code = db.session.scalars(
        select(RollEntry.code).filter_by(household=flat).order_by(-RollEntry.id)
    ).first()
    admin.submit(f"/c/{PLACE}/roll/{code}", "/remove", reason=reason)


def test_resigned_member_disputes_to_the_reviewer_who_gives_the_seat_back(app, admin, clock):
    member = activate(app, "林二")
    reviewer = activate(app, "钱复")
    resign(admin, clock, "林二")
    inbox = member.get("/letters")
    assert "陈一已登记您自3月4日" in inbox.text.replace("2026年", "")
    assert "本人辞任" in inbox.text
    form = inbox.form("/dispute")
    assert "提交后不能撤回" in member.client.post(form.action, data=form.values).text
    assert list_examiners(clock) == []
    assert "已交核查" in member.submit(inbox, "/dispute").text
    member.submit(inbox, "/dispute")
    assert list_examiners(clock) == [["钱复"]]
    assert len(db.session.scalars(select(RoleHolding).filter_by(person_id=find_person("林二").id)).all()) == 1
    task = open_task(reviewer)
    assert admin.client.get(task.path).status_code == 403
    assert read_refusal(activate(app, "李监").client.get(task.path).text) == "not_examiner"
    reviewer.submit(task, outcome="upheld", answer="本人<b>未</b>辞任")
    assert "本人&lt;b&gt;未&lt;/b&gt;辞任" in member.get("/letters").text
    assert list_examiners(clock) == []
    terms = db.session.scalars(
        select(RoleHolding).filter_by(person_id=find_person("林二").id).order_by("id")
    ).all()
    assert [term.until_on and term.until_on.day for term in terms[:1]] == [4]
    assert [term.from_on for term in terms[1:]] == [terms[0].until_on]
    assert "钱复已查实一项记录有误" in admin.get("/letters").text
    assert list(check_transition_roles()) == []
    assert db.session.scalars(select(AuditEntry.person_id).filter_by(act="letters.dispute")).all() == [None]


def test_substitute_whom_the_recorder_named_does_not_examine_alone(app, admin, clock):
    member = activate(app, "林二")
    for name in ("黄三", "周四"):
        activate(app, name)
    with begin_write() as now:
        place = db.session.scalars(select(Place).filter_by(code=PLACE)).one()
        by = people_queries.actor(db.session.scalar(select(Person.id).filter_by(public_name="陈一")), now)
        person_id = db.session.scalar(select(Person.id).filter_by(public_name="黄三"))
        name_substitute(by, place, Purpose(role="district"), person_id, now.date() + timedelta(days=20), now)
    clock.forward(timedelta(days=8))
    resign(admin, clock, "林二")
    member.submit("/letters", "/dispute")
    assert list_examiners(clock) == [["周四", "黄三"]]


def test_member_who_cannot_sign_in_is_asked_in_person(app, admin, clock):
    reviewer = activate(app, "钱复")
    resign(admin, clock, "黄三")
    task = open_task(reviewer)
    assert "无法登录" in task.text
    assert "黄三" in task.text


def test_reviewer_whose_role_was_ended_is_heard_by_the_affairs_supervisor(app, admin, clock):
    reviewer = activate(app, "钱复")
    activate(app, "李监")
    holding = db.session.scalars(select(RoleHolding).filter_by(role="district")).one()
    by = people_queries.actor(find_person("陈一").id, clock.now())
    with begin_write() as now:
        place = db.session.get_one(Place, holding.place_id)
        people_actions.end_role(by, place, holding, now.date() + timedelta(days=9), now)
    assert "不再担任复核人" in reviewer.get("/letters").text
    reviewer.submit("/letters", "/dispute")
    assert list_examiners(clock) == [["李监"]]


def test_phone_signed_out_by_a_recovery_disputes_it_whatever_the_new_holder_reads(app, admin, clock):
    supervisor = activate(app, "李监")
    phone = joining.admit(app, admin, "郑桂英", "5栋501")
    impostor, line = joining.apply(app, "郑桂英", "5栋501")
    joining.confirm_one(admin, line)
    impostor.get("/join/status")
    impostor.submit("/letters", "/letters/read")
    impostor.submit("/", "/seen")
    home = phone.get("/")
    assert "可以用您的名义投票" in home.text
    phone.submit(home, "/dispute")
    assert list_examiners(clock) == [["李监"]]
    assert BANNER not in phone.submit(home, "/seen").text
    supervisor.submit(open_task(supervisor), outcome="upheld", answer="已上门核实")
    assert "已有答复" in phone.get("/").text
    assert "已上门核实" in phone.get("/letters/own").text


def test_stranger_neither_reads_nor_disputes_a_record(app, admin, clock, client):
    phone = joining.admit(app, admin, "郑桂英", "5栋501")
    remove(admin, "5栋501", "迁出本社区")
    page = phone.get("/letters/own")
    assert "移出名册，您不能" in page.text
    assert "移出名册，您不能" not in admin.get("/letters/own").text
    assert client.post(page.form("/dispute").action).refusal == "no_letter"
    assert db.session.scalars(select(Dispute)).all() == []


def test_resident_removed_as_dead_loses_the_account_so_the_reviewer_asks(app, admin, clock):
    activate(app, "钱复")
    joining.admit(app, admin, "郑桂英", "5栋501")
    remove(admin, "5栋501", "去世")
    assert list_examiners(clock) == [["钱复"]]


def test_resident_sees_how_many_are_listed_at_their_flat_but_not_who(app, admin, clock):
    supervisor = activate(app, "李监")
    joining.import_list(admin, [("郑桂英", "5栋501"), ("冯小旭", "5栋501"), ("何琳", "5栋502")])
    phone = joining.admit(app, admin, "郑桂英", "5栋501")
    page = phone.get("/roll")
    assert "您家登记有 2 位成年人" in page.text
    assert "另一位" in page.text
    assert "冯" not in page.text
    phone.submit(page, "/roll/dispute")
    phone.submit("/roll", "/roll/dispute")
    assert list_examiners(clock) == [["李监"]]
    assert "冯小旭" in open_task(supervisor).text


def test_removal_passes_over_a_reviewer_who_was_just_reset_and_leads_to_its_repair(app, admin, clock):
    activate(app, "钱复")
    supervisor = activate(app, "李监")
    phone = joining.admit(app, admin, "郑桂英", "5栋501")
    remove(admin, "5栋501", "迁出本社区")
    phone.submit("/", "/dispute")
    assert list_examiners(clock) == [["钱复"]]
    activate(app, "钱复")
    assert list_examiners(clock) == [["李监"]]
    supervisor.submit(open_task(supervisor), outcome="upheld", answer="仍住在本楼")
    assert "核查人李监答复" in phone.get("/letters/own").text
    assert "请更正，涉及：郑** 5栋501" in admin.get("/letters").text
    assert "dispute.correct" in admin.get("/desk").text
    by = people_queries.actor(find_person("陈一").id, clock.now())
    with begin_write() as now:
        entry = db.session.scalars(select(RollEntry).filter_by(household="5栋501")).one()
        restore_resident(by, db.session.get_one(Place, entry.place_id), entry, now)
    assert "您已重新列入名册" in phone.get("/").text


def test_upheld_dispute_closes_when_the_role_is_given_back(app, admin, clock):
    reviewer, supervisor = activate(app, "钱复"), activate(app, "李监")
    holding = db.session.scalars(select(RoleHolding).filter_by(role="district")).one()
    by, ends_on = (
        people_queries.actor(find_person("陈一").id, clock.now()),
        clock.now().date() + timedelta(days=9),
    )
    with begin_write() as now:
        people_actions.end_role(by, db.session.get_one(Place, holding.place_id), holding, ends_on, now)
    reviewer.submit("/letters", "/dispute")
    supervisor.submit(open_task(supervisor), outcome="upheld", answer="本人未辞任")
    tick(app)
    assert "等待更正" in reviewer.get("/letters/own").text
    with begin_write() as now:
        people_actions.add_role_holding(
            by, holding.place_id, holding.person_id, "district", ends_on, None, now
        )
    tick(app)
    assert "已经更正" in reviewer.get("/letters/own").text
    assert list_examiners(clock) == []


def test_two_members_decide_openly_and_what_cannot_be_corrected_is_marked(app, admin, clock):
    members = [activate(app, name) for name in ("林二", "黄三")]
    phone = joining.admit(app, admin, "郑桂英", "5栋501")
    remove(admin, "5栋501", "迁出本社区")
    phone.submit("/", "/dispute")
    assert list_examiners(clock) == [["林二", "黄三"]]
    for member in members:
        task = open_task(member)
        member.submit(task, outcome="upheld", answer="仍住在本楼")
    assert "dispute.correct" in admin.get("/desk").text
    for member in members:
        assert list_examiners(clock) != []
        member.submit(task.path, outcome="marked")
    assert list_examiners(clock) == []
    assert "无法更正" in phone.get("/letters/own").text
    entries = db.session.scalars(select(LogEntry).filter_by(kind="people.record_examined").order_by("index"))
    log = db.session.scalars(select(Log.code)).one()
    pages = [app.test_client().get(f"/disclosures/{log}/{entry.index}").text for entry in entries.all()]
    assert [[name in page for name in ("林二", "黄三", "郑")] for page in pages] == [
        [True, True, False],
        [True, True, False],
    ]
