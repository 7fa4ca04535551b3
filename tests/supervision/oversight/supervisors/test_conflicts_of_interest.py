"""People with a conflict of interest are neither invited nor drawn as supervisors."""

from __future__ import annotations

import pytest
from execution.contractors.test_conflict_of_interest import make_shareholder

from builders.oversight import VOLUNTEERS, SupervisionScenario
from builders.projects import link_to_bidder
from builders.visitors import Visits
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.models import RollEntry
from micro_projects.execution.project import parties
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight import next_steps, queries
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.supervision.oversight.models import Finding
from micro_projects.supervision.oversight.supervisors import seat_actions, supervision_actions
from micro_projects.web.transactions import begin_write
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def has_task(works: SupervisionScenario, login: str, what: str) -> bool:
    return what in [item.what for item in list_package_tasks("oversight", works.as_(login), works.now)]


def is_invited_by_task_and_form(works: SupervisionScenario, login: str) -> tuple[bool, bool]:
    """On the desk, and by a form."""
    page = Visits(works.app, works.clock).opens(login, f"/projects/{works.code}/supervise")
    return has_task(works, login, next_steps.CALL), 'name="declared"' in page.html


@pytest.mark.each_database
def test_supervisor_linked_to_contractor_is_offered_only_resignation(works: SupervisionScenario) -> None:
    works.drawn().registered().procuring().quoted().awarded().contracted().executing().requested(
        "advance", 4_000
    )
    finding, at = f"/findings/{works.found().code}", f"/projects/{works.code}"
    visits, (first, second) = Visits(works.app, works.clock), works.seated()
    link_to_bidder(works, first)
    with begin_write() as now:  # of another project
        seat = (works.person("resident20"), "supervisor", works.today(), None)
        people_actions.add_role_holding(works.as_("admin"), works.founded.community, *seat, now)
    offers = (
        (finding, "/hold"),
        (f"{at}/payments/1", "/findings/new"),
        (f"{at}/oversight", "/findings/new"),
        (f"{at}/oversight", f'{works.code}/visit"'),
        ("/supervise", f'{works.code}/visit"'),
    )
    for login, may in ((first, False), (second, True), ("resident20", False)):
        assert [link in visits.opens(login, page).html for page, link in offers] == [may] * len(offers)
        assert has_task(works, login, next_steps.SERVE) is may
    assert "与该项目有利害关系" in visits.sees(first, f"{at}/oversight")
    visits.presses(first, f"{at}/oversight", "/leave")


@pytest.mark.each_database
def test_supervisor_at_project_limit_is_not_invited_to_volunteer(works: SupervisionScenario) -> None:
    first = works.drawn().seated()[0]
    works.born()
    assert is_invited_by_task_and_form(works, first) == (True, True)
    with begin_write():
        db.session.execute(db.text("UPDATE supervision SET load = 1"))
    assert (is_invited_by_task_and_form(works, first), is_invited_by_task_and_form(works, "resident21")) == (
        (False, False),
        (True, True),
    )


@pytest.mark.each_database
def test_authors_household_is_not_invited_to_volunteer(works: SupervisionScenario) -> None:
    works.born()
    with pytest.raises(Refused, match="interested"), begin_write() as now:
        supervision_actions.consent(works.as_("resident02"), works.project, now)
    assert (
        is_invited_by_task_and_form(works, "resident02"),
        is_invited_by_task_and_form(works, "resident03"),
    ) == ((False, False), (True, True))


def test_council_members_in_authors_household_are_excluded_from_draw(works: SupervisionScenario) -> None:
    works.born(who="council01").pass_days(5)
    drawn = queries.candidates(works.prepared().id)
    assert [works.person(f"council0{n}") in drawn for n in (1, 2, 3)] == [False, False, True]


def test_supervisor_who_joins_authors_household_cannot_raise_findings(works: SupervisionScenario) -> None:
    first = works.drawn().seated()[0]
    author, serving = (
        db.session.query(RollEntry).filter_by(person_id=works.person(login)).one()
        for login in ("resident01", first)
    )
    with begin_write():
        serving.household = author.household
    with pytest.raises(Refused, match="interested"):
        works.found()
    Visits(works.app, works.clock).presses(first, f"/projects/{works.code}/oversight", "/leave")


@pytest.mark.each_database
def test_conflicted_supervisors_are_removed_even_without_reserves(works: SupervisionScenario) -> None:
    works.drawn(VOLUNTEERS[:4]).registered().procuring().quoted().awarded().contracted().executing()
    for login in works.seated() + works.standing_by():
        link_to_bidder(works, login)
    works.delivered(1).pass_days(10)
    assert {seat.left_for for seat in queries.seats(works.project.id)} == {"conflict"}
    works.numbered(works.prepared())
    assert len(works.seated()) == 2
    assert "查验节点" in Visits(works.app, works.clock).sees(works.seated()[0], "/supervise")


def test_conflicted_supervisor_is_replaced_before_an_inactive_one(works: SupervisionScenario) -> None:
    works.drawn(VOLUNTEERS[:4]).registered().procuring().quoted().awarded().contracted().executing()
    (first, second), (third, fourth) = works.seated(), works.standing_by()
    link_to_bidder(works, second)
    link_to_bidder(works, fourth)
    works.delivered(1).pass_days(10)
    assert works.seated() == [first, third]
    assert {seat.left_for for seat in queries.seats(works.project.id) if seat.state == "ended"} == {
        "conflict"
    }


def raise_finding_with_hold(works: SupervisionScenario) -> Finding:
    """The first supervisor holds the payments of a project whose work has begun."""
    works.drawn(VOLUNTEERS[:4]).registered().procuring().quoted().awarded().contracted().executing()
    finding = works.found()
    with begin_write() as now:
        finding_actions.hold_payments(works.as_(works.seated()[0]), finding, now)
    return finding


def test_conflicted_raiser_cannot_lift_hold_and_another_supervisor_reviews(
    works: SupervisionScenario,
) -> None:
    finding, visits = raise_finding_with_hold(works), Visits(works.app, works.clock)
    at, (first, second) = f"/findings/{finding.code}", works.seated()
    link_to_bidder(works, first)
    assert "/drop" not in visits.opens(first, at).html
    with pytest.raises(Refused, match="interested"), begin_write() as now:
        finding_actions.drop(works.as_(first), finding, "看错了", now)
    visits.presses("worker1", at, "/answer", text="已经拧紧")
    assert (first in works.seated(), len(parties.holds(works.project))) == (False, 1)
    visits.presses(second, at, "/review", outcome="close")
    assert parties.holds(works.project) == []


def test_review_passes_to_another_supervisor_when_raiser_becomes_conflicted(
    works: SupervisionScenario,
) -> None:
    finding = works.answered(raise_finding_with_hold(works))
    first, second = works.seated()
    link_to_bidder(works, first)
    with pytest.raises(Refused, match="interested"), begin_write() as now:
        finding_actions.close(works.as_(first), finding, "好了", now)
    works.pass_days(20)
    with begin_write() as now:
        finding_actions.close(works.as_(second), finding, "好了", now)


def test_reserve_linked_to_contractor_is_not_seated_after_award(works: SupervisionScenario) -> None:
    (first, second), (tied_one, next_one, *_) = works.drawn().seated(), works.standing_by()
    make_shareholder(works.registered(), tied_one).procuring().quoted().awarded()
    with begin_write() as now:
        seat_actions.leave(works.as_(first), works.project, now)
    assert tied_one not in works.seated() + works.standing_by()
    assert set(works.seated()) == {second, next_one}
