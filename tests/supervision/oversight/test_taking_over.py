"""Whoever raised a finding has left: somebody else is told, looks at the answer, and is named in public."""

from __future__ import annotations

import inspect

import pytest

from makers import projects as project_makers
from makers.oversight import Watched
from makers.visits import Visits
from micro_projects import clockwork
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.places import queries as places
from micro_projects.disclosure.log import queries as log
from micro_projects.extensions import db
from micro_projects.supervision.oversight.findings import actions
from micro_projects.supervision.oversight.findings import queries as findings
from micro_projects.supervision.oversight.supervisors import seat_actions
from micro_projects.web.acting import act
from support.statements import counted
from support.terms import leaves, takes_office

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


def leaves_office(works: Watched, role: str) -> None:
    """Whoever holds it, from today."""
    with act() as now:
        for term in db.session.scalars(db.select(RoleHolding).filter_by(role=role)).all():
            people_actions.end_role(works.as_("admin"), places.by_id(term.place_id), term, works.today(), now)


def raised_by(works: Watched, login: str) -> str:
    """The code of a finding of somebody in office."""
    with act() as now:
        return actions.raise_finding(works.as_(login), works.project.subject, "defect", "单据不全", now).code


def test_the_others_in_the_seat_are_told_and_not_who_left(works: Watched) -> None:
    code, visits = works.drawn().found().code, Visits(works.app, works.clock)
    raiser, at = works.seated()[0], f"/findings/{code}"
    with act() as now:
        seat_actions.leave(works.as_(raiser), works.project, now)
    other = works.seated()[0]
    assert "提错了，撤回" not in visits.sees(other, at)
    visits.sends(other, f"{at}/drop", 403, text="不是我提的")
    visits.presses(other, at, "/hold")
    works.answered(findings.finding(code))
    for who in works.seated():
        assert f"复查发现事项{code}" in visits.sees(who, "/desk")
        assert "提出人已经卸任，请您" in visits.sees(who, "/letters")
        assert at in visits.opens(who, "/supervise").html
    for who in (raiser, "affairs", "auditor"):
        assert "复查" not in visits.sees(who, "/letters") + visits.sees(who, "/desk")
    assert "由在任的居民监督员在" in visits.sees("", at)
    works.pass_days(20)
    assert "应由在任的居民监督员办理" in visits.sees("", at)
    said = {one.kind: one.sentence + one.sentence_facts for one in log.entries_of(works.project.ref)}
    for kind in ("finding.answered", "finding.overdue"):
        assert "在任的居民监督员" in said[kind]


def test_after_the_project_s_end_affairs_review_and_the_retention_goes_back(
    works: Watched, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(project_makers, "SUPERVISOR", works.drawn().seated()[0])
    works.registered().to_the_end()
    works.evaluating()
    works.pass_days(10)
    code = works.found().code
    works.pass_days(6)
    assert works.project.state == "closed_with_reservations"
    works.pass_days(1)
    works.answered(findings.finding(code))
    works.pass_days(400)
    visits, at = Visits(works.app, works.clock), f"/findings/{code}"
    assert "应由居务监督委员会办理" in visits.sees("", at)
    assert "您来复查" not in visits.sees("auditor", at)
    assert code in visits.sees("affairs", "/desk")
    assert "已经了结" in visits.presses("affairs", at, "/review", outcome="close").text
    works.requested("retention", 300)


@pytest.mark.parametrize(("raiser", "other"), [("auditor", "affairs"), ("affairs", "auditor")])
def test_an_office_that_nobody_holds_any_more_leaves_it_to_the_other(
    works: Watched, raiser: str, other: str
) -> None:
    code, visits = raised_by(works.drawn(), raiser), Visits(works.app, works.clock)
    works.answered(findings.finding(code))
    assert code not in visits.sees(other, "/desk")
    leaves_office(works, raiser)
    assert code not in visits.sees(works.seated()[0], "/desk")
    assert code in visits.sees(other, "/desk")
    assert "已经了结" in visits.presses(other, f"/findings/{code}", "/review", outcome="close").text


def test_a_successor_in_the_office_reviews_but_never_their_own_answer(works: Watched) -> None:
    code, visits = raised_by(works.drawn(), "affairs"), Visits(works.app, works.clock)
    leaves_office(works, "affairs")
    with act() as now:
        for login in ("worker1", "resident30"):
            person = works.person(login)
            people_actions.hold(
                works.as_("admin"), works.founded.community, person, "affairs", works.today(), None, now
            )
    at = f"/findings/{code}"
    assert "您来复查" not in visits.presses("worker1", at, "/answer", text="已经补齐").text
    visits.sends("worker1", f"{at}/review", 403, outcome="close")
    assert [who for who in ("worker1", "resident30", "auditor") if code in visits.sees(who, "/desk")] == [
        "resident30"
    ]
    assert "请您在" in visits.sees("resident30", "/letters")
    visits.presses("resident30", at, "/review", outcome="close")


@pytest.mark.parametrize("role", ["worker", "officer"])
def test_a_supervisor_gives_way_on_the_day_they_begin_to_handle_the_project(
    works: Watched, role: str
) -> None:
    first, other, *_ = before = works.drawn().seated()
    takes_office(works.founded, first, role, "FT-LH" if role == "worker" else "FT", in_days=2)
    takes_office(works.founded, other, "committee", "FT-LH")
    works.pass_days(1)
    assert works.seated() == before
    works.pass_days(1)
    assert (first in works.seated(), other in works.seated(), len(works.seated())) == (
        False,
        True,
        len(before),
    )


def test_a_supervisor_whose_term_was_ended_does_not_keep_the_seat(works: Watched) -> None:
    before = works.drawn().seated()
    leaves(works.founded, before[0], "supervisor")
    works.pass_days(1)
    assert (before[0] in works.seated(), len(works.seated())) == (False, len(before))


def test_a_tick_goes_through_the_seats_only_after_somebody_acted(works: Watched) -> None:
    due_of = inspect.unwrap(clockwork.due_of)
    (job,) = (one for one in clockwork.jobs() if one.name == "oversight.discharge")
    first = works.drawn().seated()[0]
    assert due_of(job, works.now) == []
    with counted() as asked:
        assert due_of(job, works.now) == []
    assert [one for one in asked if "supervisor" in one] == []
    leaves(works.founded, first, "supervisor")
    assert len(due_of(job, works.now)) == 1
