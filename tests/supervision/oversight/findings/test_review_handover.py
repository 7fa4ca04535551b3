"""If a finding's author has left, a publicly named successor reviews the answer."""

from __future__ import annotations

import inspect

import pytest

from builders import projects as project_makers
from builders.oversight import VOLUNTEERS, SupervisionScenario
from builders.projects import link_to_bidder
from builders.visitors import Visits
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.server import scheduler
from micro_projects.supervision.oversight import queries, rules
from micro_projects.supervision.oversight.findings import actions
from micro_projects.supervision.oversight.findings import queries as finding_queries
from micro_projects.supervision.oversight.models import Finding
from micro_projects.supervision.oversight.supervisors import seat_actions
from micro_projects.web.transactions import begin_write
from support.notifications import count_notifications
from support.statements import record_statements
from support.terms import end_staff_role, takes_office

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]


def leaves_office(works: SupervisionScenario, role: str) -> None:
    """Whoever holds it, from today."""
    with begin_write() as now:
        for term in db.session.scalars(db.select(RoleHolding).filter_by(role=role)).all():
            people_actions.end_role(
                works.as_("admin"), place_queries.by_id(term.place_id), term, works.today(), now
            )


def raised_by(works: SupervisionScenario, login: str) -> str:
    """The code of a finding of somebody in office."""
    with begin_write() as now:
        return actions.raise_finding(works.as_(login), works.project.subject, "defect", "单据不全", now).code


def test_review_passes_to_serving_supervisors_after_raiser_resigns(works: SupervisionScenario) -> None:
    code, visits = works.drawn().found().code, Visits(works.app, works.clock)
    raiser, at = works.seated()[0], f"/findings/{code}"
    with begin_write() as now:
        seat_actions.leave(works.as_(raiser), works.project, now)
    other = works.seated()[0]
    assert "撤回误提的发现事项" not in visits.sees(other, at)
    visits.sends(other, f"{at}/drop", 403, text="不是我提的")
    visits.presses(other, at, "/hold")
    works.answered(finding_queries.finding(code))
    for who in works.seated():
        assert f'data-step="finding.review" data-code="{code}"' in visits.opens(who, "/desk").html
        assert "提出人已经卸任，请您" in visits.sees(who, "/letters")
        assert at in visits.opens(who, "/supervise").html
    for who in (raiser, "affairs", "auditor"):
        assert "复查" not in visits.sees(who, "/letters") + visits.sees(who, "/desk")
    assert "由在任的居民监督员在" in visits.sees("", at)
    works.pass_days(20)
    assert "已逾期，应由在任的居民监督员在" in visits.sees("", at)
    sentences = {
        entry.kind: entry.sentence + entry.sentence_facts
        for entry in log_queries.entries_of(works.project.ref)
    }
    for kind in ("finding.answered", "finding.overdue"):
        assert "在任的居民监督员" in sentences[kind]


def test_affairs_committee_reviews_after_project_closes_and_unblocks_retention(
    works: SupervisionScenario, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(project_makers, "SUPERVISOR", works.drawn().seated()[0])
    works.registered().to_the_end()
    works.evaluating()
    works.pass_days(10)
    code = works.found().code
    works.pass_days(6)
    assert works.project.state == "closed_with_reservations"
    works.pass_days(1)
    works.answered(finding_queries.finding(code))
    works.pass_days(400)
    visits, at = Visits(works.app, works.clock), f"/findings/{code}"
    assert "已逾期，应由居务监督委员会在" in visits.sees("", at)
    assert "请您复查" not in visits.sees("auditor", at)
    assert code in visits.opens("affairs", "/desk").html
    assert "该事项已办结" in visits.presses("affairs", at, "/review", outcome="close").text
    works.requested("retention", 300)


@pytest.mark.parametrize(("raiser", "other"), [("auditor", "affairs"), ("affairs", "auditor")])
def test_review_passes_between_auditor_and_affairs_when_role_is_vacant(
    works: SupervisionScenario, raiser: str, other: str
) -> None:
    code, visits = raised_by(works.drawn(), raiser), Visits(works.app, works.clock)
    works.answered(finding_queries.finding(code))
    assert code not in visits.opens(other, "/desk").html
    leaves_office(works, raiser)
    assert code not in visits.opens(works.seated()[0], "/desk").html
    assert code in visits.opens(other, "/desk").html
    assert "该事项已办结" in visits.presses(other, f"/findings/{code}", "/review", outcome="close").text


def test_successor_in_role_reviews_but_not_their_own_answer(works: SupervisionScenario) -> None:
    code, visits = raised_by(works.drawn(), "affairs"), Visits(works.app, works.clock)
    leaves_office(works, "affairs")
    with begin_write() as now:
        for login in ("worker1", "resident30"):
            person = works.person(login)
            people_actions.add_role_holding(
                works.as_("admin"), works.founded.community, person, "affairs", works.today(), None, now
            )
    at = f"/findings/{code}"
    assert "请您复查" not in visits.presses("worker1", at, "/answer", text="已经补齐").text
    visits.sends("worker1", f"{at}/review", 403, outcome="close")
    assert [
        who
        for who in ("worker1", "resident30", "auditor")
        if code in visits.opens(who, "/desk").html.partition("待他人办理")[0]
    ] == ["resident30"]
    assert "请您在" in visits.sees("resident30", "/letters")
    visits.presses("resident30", at, "/review", outcome="close")


@pytest.mark.parametrize("role", ["worker", "officer"])
def test_supervisor_is_replaced_on_the_day_they_become_project_staff(
    works: SupervisionScenario, role: str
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


def test_supervisor_loses_seat_when_role_is_ended(works: SupervisionScenario) -> None:
    before = works.drawn().seated()
    end_staff_role(works.founded, before[0], "supervisor")
    works.pass_days(1)
    assert (before[0] in works.seated(), len(works.seated())) == (False, len(before))


def test_ending_role_removes_only_the_seat_on_that_project(works: SupervisionScenario) -> None:
    both = VOLUNTEERS[:2]
    first = works.drawn(both).code
    works.drawn(both)
    who = works.seated()[0]
    with begin_write() as now:
        term = db.session.get_one(
            RoleHolding, queries.seat_of(works.project.id, works.person(who)).holding_id
        )
        people_actions.end_role(
            works.as_("admin"), place_queries.by_id(term.place_id), term, works.today(), now
        )
    works.pass_days(1)
    assert who not in works.seated()
    works.code = first
    assert who in works.seated()


def test_discharge_job_queries_seats_only_after_a_change(works: SupervisionScenario) -> None:
    due_of = inspect.unwrap(scheduler.due_of)
    (job,) = (candidate for candidate in scheduler.jobs() if candidate.name == "oversight.discharge")
    first = works.drawn().seated()[0]
    assert due_of(job, works.now) == []
    with record_statements() as asked:
        assert due_of(job, works.now) == []
    assert [statement for statement in asked if "supervisor" in statement] == []
    end_staff_role(works.founded, first, "supervisor")
    assert len(due_of(job, works.now)) == 1


def held_and_answered(works: SupervisionScenario) -> Finding:
    """The first supervisor holds the payments of a project whose work has begun, and has an answer."""
    works.drawn(VOLUNTEERS[:4]).registered().procuring().quoted().awarded().contracted().executing()
    finding = works.found()
    with begin_write() as now:
        actions.hold_payments(works.as_(works.seated()[0]), finding, now)
    return works.answered(finding)


def resigns(works: SupervisionScenario) -> None:
    with begin_write() as now:
        seat_actions.leave(works.as_(works.seated()[0]), works.project, now)


def test_new_reviewer_is_notified_once_and_gets_full_review_period(works: SupervisionScenario) -> None:
    finding = held_and_answered(works)
    works.pass_days(3)
    resigns(works)
    due = place_queries.due_after(works.now, rules.REVIEW_DAYS)
    assert finding_queries.finding(finding.code).due_at == due
    works.pass_days(3)
    resigns(works)  # the other had it already
    assert finding_queries.finding(finding.code).due_at == due
    assert [count_notifications(who, "提出人已经卸任，请您") for who in works.seated()] == [1, 1]


def test_hold_does_not_expire_while_reviewer_is_conflicted(works: SupervisionScenario) -> None:
    finding, visits = held_and_answered(works), Visits(works.app, works.clock)
    first, second = works.seated()
    link_to_bidder(works, first)
    tasks = visits.opens(first, "/desk")
    assert f'href="/findings/{finding.code}"' not in tasks.html
    assert "有利害关系的监督员辞任" in tasks.text
    while first in works.seated() and finding_queries.holds(works.project.id):
        works.pass_days(1)
    assert len(finding_queries.holds(works.project.id)) == 1
    assert "finding.overdue" not in [entry.kind for entry in log_queries.entries_of(works.project.ref)]
    assert "提出人已经卸任，请您" in visits.sees(second, "/letters")
    works.pass_days(20)
    assert not finding_queries.holds(works.project.id)


def test_new_reviewer_is_not_notified_of_an_expired_deadline(works: SupervisionScenario) -> None:
    finding, visits = held_and_answered(works), Visits(works.app, works.clock)
    resigns(works)
    before = works.seated()
    link_to_bidder(works, before[0])
    works.pass_days(20)
    [new] = set(works.seated()) - set(before)
    assert finding_queries.finding(finding.code).unreviewed
    assert "提出人已经卸任，请您" not in visits.sees(new, "/letters")
    assert finding.code in visits.opens(new, "/desk").html


def test_conflicted_official_reviews_only_their_own_findings(works: SupervisionScenario) -> None:
    code, visits = raised_by(works.drawn(), "auditor"), Visits(works.app, works.clock)
    takes_office(works.founded, "resident01", "affairs", "FT-LH")  # the author
    leaves_office(works, "auditor")
    own = raised_by(works, "resident01")
    for finding_code in (code, own):
        works.answered(finding_queries.finding(finding_code))
    visits.sends("resident01", f"/findings/{code}/review", 403, outcome="close")
    shown = visits.sees("resident01", "/desk") + visits.sees("resident01", "/letters")
    assert (f"发现事项{code}已有" in shown, f"复查发现事项{code}" in shown, own in shown) == (
        False,
        False,
        True,
    )
    visits.presses("resident01", f"/findings/{own}", "/review", outcome="close")
    visits.presses("affairs", f"/findings/{code}", "/review", outcome="close")


@pytest.mark.parametrize("answered_first", [False, True])
def test_administrator_is_notified_when_no_reviewer_remains(
    works: SupervisionScenario, answered_first: bool
) -> None:
    code, visits = raised_by(works.drawn(), "auditor"), Visits(works.app, works.clock)
    if answered_first:
        works.answered(finding_queries.finding(code))
    for role in ("auditor", "affairs"):
        leaves_office(works, role)
    if answered_first:
        works.pass_days(20)
    else:
        works.answered(finding_queries.finding(code))
    for who in ("admin", "officer"):
        inbox_text = visits.sees(who, "/letters")
        assert "复查，但当前无人可以办" in inbox_text.partition(f"发现事项{code}的答复应由")[2]
    takes_office(works.founded, "resident30", "affairs", "FT-LH")
    visits.presses("resident30", f"/findings/{code}", "/review", outcome="close")


def test_affairs_committee_is_notified_of_pending_review_at_project_close(
    works: SupervisionScenario, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(project_makers, "SUPERVISOR", works.drawn().seated()[0])
    works.registered().to_the_end()
    works.evaluating()
    works.pass_days(10)
    other = works.seated()[1]
    works.answered(works.found())
    works.pass_days(6)
    works.pass_days(1)
    counts = [count_notifications(who, "提出人已经卸任，请您") for who in ("affairs", other)]
    assert counts == [1, 0]


def test_auditor_on_area_staff_cannot_raise_finding_as_auditor(works: SupervisionScenario) -> None:
    visits, at = Visits(works.drawn().app, works.clock), f"/findings/new/project/{works.code}"
    takes_office(works.founded, "worker2", "auditor", "FT-LH")
    assert at not in visits.opens("worker2", f"/projects/{works.code}/oversight").html
    assert "不得对其进行审计" in visits.sees("worker2", at, 403)
    with pytest.raises(Refused, match="not_independent"):
        raised_by(works, "worker2")
    takes_office(works.founded, "worker2", "affairs", "FT-LH")
    assert finding_queries.finding(raised_by(works, "worker2")).raised_as == "affairs"


def test_auditor_on_area_staff_cannot_take_over_review(works: SupervisionScenario) -> None:
    code, visits = raised_by(works.drawn(), "auditor"), Visits(works.app, works.clock)
    leaves_office(works, "auditor")
    takes_office(works.founded, "worker2", "auditor", "FT-LH")
    works.answered(finding_queries.finding(code))
    visits.sends("worker2", f"/findings/{code}/review", 403, outcome="close")
    assert code not in visits.opens("worker2", "/desk").html
    assert "提出人已经卸任，请您" in visits.sees("affairs", "/letters")
    visits.presses("affairs", f"/findings/{code}", "/review", outcome="close")


def test_language_switch_on_a_review_preview_leads_to_the_finding(works: SupervisionScenario) -> None:
    code, visits = raised_by(works.drawn(), "auditor"), Visits(works.app, works.clock)
    works.answered(finding_queries.finding(code))
    at = f"/findings/{code}"
    visits.browser("auditor").confirms = False

    def preview(referrer: str, **carried: str) -> str:
        typed = {"outcome": "close", "text": "已补齐", "preview-wanted": "1", **carried}
        headers = {"Referer": works.app.extensions["settings"].base_url + referrer}
        answer = visits.browser("auditor").post(f"{at}/review", data=typed, headers=headers)
        assert answer.status_code == 200
        return answer.text

    first = preview(at)
    assert f'name="next" value="{at}"' in first
    assert "答复次数" in first
    assert f'name="next" value="{at}"' in preview(f"{at}/review", **{"preview-from": at})
    assert 'name="next" value="/"' in preview(f"{at}/review")
