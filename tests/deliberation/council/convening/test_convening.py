"""Convening a session: agenda order, omissions, additions, papers and residents' petitions."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import timedelta
from typing import Any

import pytest
from sqlalchemy import select, text

from builders.council import Council, FakeAgendaSource
from builders.cycles import dates, opened
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.convening import agenda_additions
from micro_projects.deliberation.council.convening import rules as convening_rules
from micro_projects.deliberation.council.petitions import actions as petition_actions
from micro_projects.deliberation.council.petitions import rules as petition_rules
from micro_projects.deliberation.council.sessions import petition_queries, queries
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import ContentPart
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.founded import PASSWORD
from support.lookups import list_latest_entries
from support.statements import record_statements

pytestmark = pytest.mark.founded


@contextmanager
def refused(code: str) -> Iterator[None]:
    """Refused by that code."""
    with pytest.raises(Refused) as caught:
        yield
    assert caught.value.refusal.code == code


def run_action(action: Callable[..., Any], *args: Any, **more: Any) -> Any:
    """One act."""
    with begin_write() as now:
        return action(*args, now, **more)


WAITING = [("proposal.advance", "A"), ("project.vary", "B"), ("cycle.open", "C"), ("proposal.advance", "D")]


def test_moderator_orders_agenda_and_deadline_items_remain() -> None:
    key = convening_rules.key_of
    assert convening_rules.order_agenda(WAITING, {}, {}) == ([0, 1, 2, 3], [])
    order = {key("proposal.advance", "D"): 1, key("cycle.open", "C"): 2}
    assert convening_rules.order_agenda(WAITING, order, {}) == ([3, 2, 0, 1], [])
    out = {key("project.vary", "B"): "等报价"}
    assert convening_rules.order_agenda(WAITING, order, out) == ([3, 2, 0], [1])
    with refused("left_out_without_reason"):
        convening_rules.order_agenda(WAITING, {}, {key("project.vary", "B"): " "})
    for purpose in ("proposal.advance", "proposal.readmit", "result.adopt", "something.new"):
        with refused("may_not_leave_out"):
            convening_rules.order_agenda([(purpose, "A")], {}, {key(purpose, "A"): "太多了"})


def test_item_with_deadline_cannot_be_omitted(council: Council, waiting: FakeAgendaSource) -> None:
    with refused("may_not_leave_out"):
        council.convene(left_out={"proposal.advance:X-1": "太多了"})
    assert queries.on_live_agendas(council.founded.community) == set()


def test_authors_are_notified_of_session(council: Council, waiting: FakeAgendaSource) -> None:
    author = council.as_("resident01").id
    waiting.interested = {author}
    session = council.convene()
    letters = db.session.scalars(select(Notification.url).where(Notification.person_id == author)).all()
    assert letters == [f"/sessions/{session.code}"]


def test_late_agenda_supplement_is_refused(council: Council, waiting: FakeAgendaSource) -> None:
    waiting.due = False
    session = council.convene("垃圾分类", days=4)
    waiting.due = True
    with refused("nothing_to_add"):
        run_action(agenda_additions.supplement, council.moderator, session, [], [])
    with refused("not_allowed"):
        run_action(agenda_additions.supplement, council.member(1), session, ["proposal.advance:X-1"], [])
    run_action(agenda_additions.supplement, council.moderator, session, ["proposal.advance:X-1"], ["电梯"])
    items = agenda_additions.items_of(council.session)
    assert [(i.number, i.purpose) for i in items] == [(1, "free"), (2, "proposal.advance"), (3, "free")]
    kinds = [e.kind for e in log_queries.entries_of(session.ref)]
    assert kinds == ["session.called", "session.supplemented"]
    council.clock.forward(timedelta(days=1, minutes=1))
    with refused("too_late_to_supplement"):
        run_action(agenda_additions.supplement, council.moderator, council.session, [], ["停车"])


def test_session_papers_are_frozen_and_flag_changed_subject(
    council: Council, waiting: FakeAgendaSource
) -> None:
    session = council.convene()
    (paper,) = agenda_additions.papers(session, council.now)
    assert not paper.changed
    assert paper.item.text_zh == waiting.text
    called, waiting.text = waiting.text, "同意提案一（第2版）交付居民表决。"
    (paper,) = agenda_additions.papers(session, council.now)
    assert paper.changed
    assert paper.item.text_zh == called


# -- residents require a session ----------------------------------------------------------------------


@pytest.mark.parametrize(("members", "needed"), [(21, 5), (20, 4), (5, 1), (0, 1)])
def test_petition_signature_threshold(members: int, needed: int) -> None:
    assert petition_rules.needed("members", members, 50) == needed
    assert petition_rules.needed("residents", members, 50) == 50


def test_residents_can_petition_for_session(council: Council, waiting: FakeAgendaSource) -> None:
    opened(council.founded, council.now, Ruleset(residents_require=3, require_days=2))
    place = council.founded.place()
    with refused("not_on_roll"):
        run_action(petition_actions.start, council.as_("neighbour01"), place, "电梯停运", who="residents")
    with refused("wrong_choice"):
        run_action(petition_actions.start, council.as_("resident01"), place, "电梯停运", who="shops")
    with refused("members_sign"):
        run_action(petition_actions.start, council.as_("resident01"), place, "电梯停运")
    petition = run_action(
        petition_actions.start, council.as_("resident01"), place, "电梯停运", who="residents"
    )
    run_action(petition_actions.start, council.member(1), place, "门禁")
    with refused("one_at_a_time"):
        run_action(petition_actions.start, council.as_("resident02"), place, "停车", who="residents")
    with refused("already_signed"):
        run_action(petition_actions.sign, council.as_("resident01"), petition)
    entry = db.session.query(RollEntry).filter_by(person_id=council.as_("resident02").id).one().code
    with refused("counter_only"):
        run_action(petition_actions.sign, council.as_("resident03"), petition, entry_code=entry)
    with refused("name_the_resident"):
        run_action(petition_actions.sign, council.as_("worker1"), petition)
    run_action(petition_actions.sign, council.as_("worker1"), petition, entry_code=entry)
    with refused("already_signed"):
        run_action(petition_actions.sign, council.as_("resident02"), petition)
    with pytest.raises(Exception, match="requirement_reached"), begin_write():
        db.session.execute(text("UPDATE requirement SET state = 'reached' WHERE by = 'residents'"))
    petition = petition_queries.requirements(place.id)[1][0]
    run_action(petition_actions.sign, council.as_("resident03"), petition)
    assert (petition.state, petition.days) == ("reached", 2)
    kinds = [e.kind for e in list_latest_entries(place.path, 5)]
    assert "session.required" in kinds
    council.pass_days(4)
    db.session.rollback()
    assert petition_queries.requirements(place.id)[1][0].overdue_at is not None
    session = run_action(
        convening_actions.convene, council.as_("officer"), place, council.now + timedelta(days=4), "二楼"
    )
    assert "电梯停运" in "".join(i.text_zh for i in agenda_additions.items_of(session))


# -- pages --------------------------------------------------------------------------------------------


def test_omission_reason_requires_checkbox(council: Council, waiting: FakeAgendaSource) -> None:
    browser, new = council.app.test_client(), "/c/FT-LH/sessions/new"
    browser.post("/sign-in", data={"login": "moderator", "password": PASSWORD, "next": ""})
    when, why = {"starts_at": "2026-03-07T19:00", "venue": "二楼会议室"}, "why-proposal.advance:X-1"
    kept = browser.post(new, data=when | {why: "材料没齐"})
    assert (kept.status_code, "写了不列入的理由“材料没齐”" in kept.text) == (422, True)
    assert browser.post(new, data=when | {why: "无"}).status_code == 303


def test_overlong_omission_reason_is_refused_not_truncated(council, waiting):
    browser, key = council.app.test_client(), "proposal.advance:X-1"
    browser.post("/sign-in", data={"login": "moderator", "password": PASSWORD, "next": ""})
    typed = {"starts_at": "2026-03-07T19:00", "venue": "二楼", f"out-{key}": "y", f"why-{key}": "缺" * 201}
    page = browser.post("/c/FT-LH/sessions/new", data=typed)
    assert (page.status_code, "超过了200个字" in page.text) == (422, True)


@pytest.mark.parametrize("venue", ["", "二楼会议室"])
def test_rejected_form_hides_pending_items_from_other_community(
    council: Council, waiting: FakeAgendaSource, venue: str
) -> None:
    browser = council.app.test_client()
    browser.post("/sign-in", data={"login": "moderator9", "password": PASSWORD, "next": ""})
    answer = browser.post("/c/FT-LH/sessions/new", data={"starts_at": "2026-03-07T19:00", "venue": venue})
    assert (answer.status_code, "X-1" in answer.text) == (403, False)


def test_convening_pages_work(council: Council, waiting: FakeAgendaSource) -> None:
    browsers: dict[str, Any] = {}

    def browser_for(login: str) -> Any:
        if login not in browsers:
            browsers[login] = council.app.test_client()
            if login:
                browsers[login].post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})
        return browsers[login]

    def get(login: str, path: str, status: int = 200, most: int = 0) -> str:
        browser = browser_for(login)  # signing in is no part of the page
        with record_statements() as seen:
            answer = browser.get(path)
        assert answer.status_code == status, (path, answer.status_code)
        assert len(seen) <= (most or (12 if login else 8)), (path, len(seen), seen)
        return str(answer.get_data(as_text=True)) if answer.mimetype.startswith("text/") else ""

    def post(login: str, path: str, status: int = 303, /, **data: Any) -> str:
        answer = browser_for(login).post(path, data=data)
        assert answer.status_code == status, (path, answer.status_code, answer.get_data(as_text=True)[-3000:])
        return str(answer.get_data(as_text=True))

    assert "居民要求开会" in get("", "/c/FT-LH/sessions")
    where = "/c/FT-LH/sessions/requirement"
    post("resident01", where, by="residents", topic="电梯停运")
    assert "电梯停运" in get("resident02", "/c/FT-LH/sessions")
    post("resident02", where + "/sign", by="residents")
    assert "已有2人联署，需要50人" in get("worker1", "/c/FT-LH/sessions")
    assert "提交失败" in post("resident03", where, 409, by="residents", topic="停车")
    page = get("moderator", "/c/FT-LH/sessions/new", most=20)
    assert "有办理时限，必须列入" in page
    when = {"starts_at": "2026-03-07T19:00", "venue": "二楼会议室", "topics": "楼道堆物怎么办"}
    kept = post("moderator", "/c/FT-LH/sessions/new", 422, **when, **{"out-proposal.advance:X-1": "1"})
    assert read_refusal(kept) == "may_not_leave_out"
    kept = post("moderator", "/c/FT-LH/sessions/new", 422, **when, **{"number-proposal.advance:X-1": "第2"})
    assert "填写的“第2”不是数字" in kept
    assert 'value="第2"' in kept
    post("moderator", "/c/FT-LH/sessions/new", **when, **{"number-proposal.advance:X-1": "１ "})
    at = "/sessions/FT-LH-2026-S01"  # it also says who acts next, and what can be voted on
    assert "旁听席共20个，剩余20个" in get("", at, most=14)
    assert "会议材料" in get("", at + "/papers")
    assert "BEGIN:VEVENT" in get("", at + ".ics", most=20)
    assert "URL:http" in get("", "/c/FT-LH/sessions.ics", most=20)
    get("moderator", at + "/supplement", most=20)
    get("resident01", at + "/supplement", 403)
    post("moderator", at + "/supplement", 422)
    post("moderator", at + "/supplement", topics="停车")
    assert "停车" in get("", at, most=14)
    post("resident01", at + "/observe")
    post("resident01", at + "/observe", 409)
    assert "您已成功报名旁听" in get("resident01", at, most=18)
    get("resident01", at + "/observers", 403)
    assert "旁听名单" in get("moderator", at + "/observers")
    get("moderator", at + "/observers.pdf")
    get("", at + "/agenda.pdf", most=14)
    get("", at + "/sign-in-sheet.pdf")
    post("resident01", at + "/observe/cancel")
    assert "剩余20个" in get("", at, most=14)


def test_observer_sign_up_is_unavailable_when_no_seats_are_reserved(
    council: Council, waiting: FakeAgendaSource
) -> None:
    opened(council.founded, council.now, Ruleset(observers=0), year=2025)
    at, visits = f"/sessions/{council.convene().code}", Visits(council.app, council.clock)
    for who in ("resident01", "worker1"):
        page = visits.sees(who, at)
        assert ("不预留旁听席" in page, "候补" in page, f"{at}/observe" in page) == (True, False, False)
    assert read_refusal(visits.sends("resident01", f"{at}/observe", 409)) == "no_observer_seats"
    assert visits.browser("moderator").get(f"{at}/sign-in-sheet.pdf").mimetype == "application/pdf"


def test_planned_ruleset_does_not_apply_to_session_adopting_it(
    council: Council, waiting: FakeAgendaSource
) -> None:
    """Before the first cycle opens the default holds; then the opened one's rules, whatever is planned after."""
    place, start = council.founded.place(), council.now
    planned = Ruleset(quorum=9_000, majority=7_500, convene_days=20)
    run_action(cycle_actions.plan, council.moderator, place, 2026, planned, dates(start))
    session = council.convene()
    assert (session.quorum, session.majority) == (Ruleset().quorum, Ruleset().majority)
    opened(council.founded, council.now, Ruleset(quorum=7_500), year=2025)
    run_action(cycle_actions.plan, council.moderator, place, 2027, planned, dates(start))
    assert cycle_queries.ruleset_of(place.id).quorum == 7_500
    here = cycle_queries.current(place.id)
    assert here is not None
    assert here.year == 2025  # a session called now belongs there
    cycle = cycle_queries.cycle(place.code, 2026)
    assert cycle_queries.ruleset_for(cycle).quorum == 7_500
    run_action(cycle_actions.apply_council_decision, cycle.id, True, CLOCK_ACTOR)
    run_action(cycle_actions.open_cycle, council.as_("officer"), cycle)
    assert cycle_queries.ruleset_of(place.id).quorum == 9_000


def test_omission_reason_can_be_redacted_separately(
    council: Council, waiting: FakeAgendaSource, monkeypatch: pytest.MonkeyPatch
) -> None:
    waiting.answer("project.vary", monkeypatch)
    why = "老刘住院了，等他回来"
    council.convene("楼道", left_out={"project.vary:X-1": why})
    parts = db.session.scalars(select(ContentPart))
    (holder,) = [part for part in parts if why.encode() in (part.body or b"")]
    assert (holder.name.startswith("said-"), holder.body) == (True, why.encode())
