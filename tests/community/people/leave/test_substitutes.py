"""Leave and substitutes, through the pages of a six-person council and of a district."""

import re
from datetime import timedelta
from html import unescape

import pytest
from sqlalchemy import select

from builders.cycles import opened
from builders.projects import Works
from builders.sole_community import HOLDERS, PLACE, activate, open_browser, run_wizard
from micro_projects.community.audit_trail.integrity import transitions
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.next_steps.substitutes.actions import name_substitute
from micro_projects.community.next_steps.substitutes.queries import Purpose
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.integrity import check_substitutions, check_transition_roles
from micro_projects.community.people.leave import actions as leave_actions
from micro_projects.community.people.leave.models import Substitution
from micro_projects.community.people.models import Person
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council.seats.member_actions import end_member
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.notices.display import sentence
from micro_projects.execution.project.termination import termination_actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = pytest.mark.integration
WEEK = timedelta(days=7)


def read_choices(page):
    """Return the form's person tokens by name."""
    options = re.findall(r'<option[^>]* value="([^"]+)"[^>]*>([^<]+?) ·', page.text)
    return {name: token for token, name in options}


def find_remedy_url(browser, step):
    match = re.search(rf'href="([^"]*/substitutes/new\?step={step}[^"]*)"', browser.get("/desk").text)
    return match and unescape(match[1])


def sign_in(app, login):
    browser = open_browser(app)
    browser.submit("/sign-in", login=login, password=PASSWORD)
    return browser


def send_moderators_on_leave(founded, now):
    admin, place = founded.actor("admin", now), founded.place()
    for holder in people_queries.holders(place.path, now, ["moderator"]):
        leave_actions.record_leave(admin, place, holder.person_id, now.date() + WEEK, now)


def test_six_people_cover_each_others_leave(app, clock):
    browsers = {"陈一": run_wizard(app)}
    browsers |= {name: activate(app, name) for name in sorted(set(HOLDERS.values()) - {"陈一"})}
    leave_page = f"/people/{PLACE}/leave"
    tokens = read_choices(browsers["陈一"].get(leave_page))
    for role, appointer, offered in (
        ("worker", "陈一", {"钱复"}),
        ("officer", "陈一", {"钱复"}),
        ("finance", "陈一", {"钱复"}),
        ("district", "李监", {"陈一"}),
        ("affairs", "陈一", {"赵批", "钱复"}),
        ("admin", "李监", {"钱复"}),
        ("moderator", "李监", {"王工", "钱复", "孙财"}),
    ):
        colleague, form_url = browsers[appointer], f"/people/{PLACE}/substitutes/new?role={role}"
        assert form_url in colleague.submit(leave_page, "/leave", person=tokens[HOLDERS[role]]).text
        form = colleague.get(form_url)
        assert set(read_choices(form)) == offered, role
        assert "正在代理" in colleague.submit(form, "/new").text
        assert "正在代理" not in browsers[HOLDERS[role]].submit(leave_page, "/leave/end").text

    # Everybody else handles projects, so only an outsider can audit them.
    browsers["李监"].submit(leave_page, "/leave")
    form_url = f"/people/{PLACE}/substitutes/new?role=auditor"
    assert "授予角色" in browsers["陈一"].get(form_url).text
    activate(app, "林二")
    assert set(read_choices(browsers["陈一"].get(form_url))) == {"林二"}
    with app.app_context():
        entry = db.session.scalars(
            select(LogEntry).filter_by(kind="people.substitute_named").order_by(LogEntry.index)
        ).first()
        assert "陈一指定钱复代理社区工作者" in sentence(entry)
        assert [*transitions(), *check_transition_roles(), *check_substitutions()] == []


@pytest.mark.founded
@pytest.mark.each_database
@pytest.mark.not_posted
def test_stuck_step_passes_to_a_substitute_until_the_term_ends(inside, founded, clock):
    opened(founded, clock.now())
    moderator, place = sign_in(inside, "moderator"), founded.place()
    assert not find_remedy_url(moderator, "notice.post")
    with begin_write() as now:
        for worker in people_queries.holders(place.path, now, ["worker"]):
            leave_actions.record_leave(
                founded.actor("admin", now), place, worker.person_id, now.date() + WEEK, now
            )
    tasks = sign_in(inside, "worker1").get("/desk").text
    assert ("您正在休假" in tasks, "notice.post" in tasks) == (True, False)

    url = find_remedy_url(moderator, "notice.post")
    names = {
        login: founded.actor(login, clock.now()).name
        for login in ("worker9", "officer", "finance", "moderator")
    }
    choices = read_choices(moderator.get(url))
    assert [login for login, name in names.items() if name in choices] == ["worker9"]
    moderator.submit(url, "/new")
    neighbour = sign_in(inside, "worker9")
    assert "/notices/FT-LH-2026-C1/report" in neighbour.get("/desk").text
    assert "无需代理人" in moderator.get(url).text

    db.session.rollback()
    neighbour.submit("/people/FT-LH/leave", f"/{db.session.scalars(select(Substitution.id)).one()}/end")
    assert neighbour.client.get("/c/FT-LH/roll").status_code == 403
    moderator.submit(find_remedy_url(moderator, "notice.post"), "/new")
    clock.forward(WEEK)
    tick(inside)
    db.session.rollback()
    assert not founded.actor("worker9", clock.now()).roles_in(place.path)
    assert db.session.scalars(select(Substitution.state)).all() == ["ended", "ended"]
    assert [*transitions(), *check_transition_roles(), *check_substitutions()] == []


@pytest.mark.founded
def test_nobody_gains_power_alone_needlessly_or_for_long(inside, founded, clock):
    place, today = founded.place(), clock.now().date()

    def attempt(action, login, *args):
        try:
            with begin_write() as now:
                action(founded.actor(login, now), place, *args, now)
        except Refused as refused:
            return refused.refusal.code
        return "done"

    def get_id(login):
        return founded.actor(login, clock.now()).id

    def name(by, role, login, term=WEEK):
        return attempt(name_substitute, by, Purpose(role=role), get_id(login), today + term)

    assert name("officer", "admin", "district") == "substitute_not_needed"
    assert (
        attempt(leave_actions.record_leave, "moderator", get_id("admin"), today + WEEK) == "not_a_colleague"
    )
    assert attempt(leave_actions.record_leave, "admin", get_id("admin"), today) == "wrong_end_date"
    assert attempt(leave_actions.end_leave, "admin", get_id("admin")) == "not_on_leave"
    assert attempt(leave_actions.record_leave, "district", get_id("admin"), today + WEEK) == "done"
    assert name("district", "admin", "district") == "not_oneself"
    assert name("moderator", "admin", "district") == "not_allowed"
    assert name("district", "admin", "finance") == "unsuitable_substitute"
    assert name("district", "council_member", "worker1") == "substitute_not_needed"
    assert name("officer", "admin", "district", 5 * WEEK) == "wrong_end_date"
    assert name("officer", "admin", "district") == "done"
    assert (
        attempt(people_actions.give_role, "district", get_id("district"), "admin", today, None)
        == "not_oneself"
    )
    substitute, admin = founded.actor("district", clock.now()), frozenset({"admin"})
    assert substitute.paths("admin") == [place.path]
    assert not substitute.holds_own(admin, place.path)


@pytest.mark.founded
def test_people_without_a_usable_account_are_not_available(inside, founded, clock):
    place, ids = (
        founded.place(),
        [founded.actor(login, clock.now()).id for login in ("worker1", "resident01")],
    )
    with begin_write() as now:
        offline = people_actions.add_person(CLOCK_ACTOR, "周没号", now).id
        people_queries.account("worker1").password_hash = ""
    assert Scope({place.id: place.path}, now).filter_available([*ids, offline, None]) == {ids[1]}


@pytest.mark.founded
def test_doctor_reports_an_acting_role_that_nobody_named(inside, founded):
    with begin_write() as now:
        person_id = founded.actor("council01", now).id
        people_actions.add_role_holding(
            CLOCK_ACTOR,
            founded.place().id,
            person_id,
            "finance",
            now.date(),
            now.date() + WEEK,
            now,
            acting=True,
        )
    assert len(list(check_substitutions())) == 1


def test_whoever_left_an_office_is_not_offered_to_stand_in_for_it(app, clock):
    admin = run_wizard(app)
    for name in ("钱复", "孙财", "林二"):
        activate(app, name)
    with app.app_context(), begin_write() as now:
        member = db.session.scalars(select(Person).where(Person.public_name == "林二")).one()
        term = now.date() - WEEK, now.date()
        people_actions.add_role_holding(
            CLOCK_ACTOR, place_queries.place(PLACE).id, member.id, "worker", *term, now
        )
    assert set(read_choices(admin.get(f"/people/{PLACE}/substitutes/new?role=worker"))) == {"钱复"}


@pytest.mark.founded
def test_task_to_name_a_chair_for_a_projects_motion_opens_its_form(inside, founded, clock):
    works = Works(inside, clock, founded)
    works.begin()
    works.born()
    with begin_write() as now:
        termination_actions.propose_termination(
            works.as_("officer"), works.project, "场地被征用", "nobody", now
        )
    with begin_write() as now:
        send_moderators_on_leave(founded, now)
    officer = sign_in(inside, "officer")
    url = find_remedy_url(officer, "session.convene")
    assert read_choices(officer.get(url))
    assert "正在代理" in officer.submit(url, "/new").text


@pytest.mark.founded
def test_substitute_who_leaves_their_own_seat_stops_standing_in(inside, founded, clock):
    place, member = founded.place(), founded.actor("council01", clock.now())
    with begin_write() as now:
        admin = founded.actor("admin", now)
        send_moderators_on_leave(founded, now)
        name_substitute(admin, place, Purpose(role="moderator"), member.id, now.date() + WEEK, now)
    tick(inside)
    db.session.rollback()
    assert "moderator" in founded.actor("council01", clock.now()).roles
    with begin_write() as now:
        end_member(admin, place, member.id, now.date(), now)
    tick(inside)
    db.session.rollback()
    assert not founded.actor("council01", clock.now()).roles
