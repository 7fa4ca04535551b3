"""Redacted text disappears from the pages of findings, supervisors' visits and site visits."""

from __future__ import annotations

import pytest
from deliberation.discussion.test_site_visits import SOON, planned

from builders.oversight import SupervisionScenario
from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.community.people.actions import unmask_name
from micro_projects.community.people.models import Person
from micro_projects.deliberation.discussion.site_visits import actions as site_visit_actions
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.redactions import queries
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject
from micro_projects.supervision.oversight import hooks, rules
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.supervision.oversight.visits import actions as visit_actions
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]


@pytest.fixture
def pages(inside, clock) -> Visits:
    return Visits(inside, clock)


def withhold(pages: Visits, ref: Subject, text: str) -> str:
    ((index, name),) = (
        (entry.index, name)
        for entry in log_queries.entries_of(ref)
        for name, part in queries.content(entry.log_id, entry.index).items()
        if part.body == text.encode()
    )
    why = {"ground": "personal", "reference": "第四十七条"}
    case = pages.sends("officer", f"/disclosures/QH/{index}/withhold", parts=name, **why)
    pages.sends("district", f"{case}/confirm")
    return case


def test_redacted_finding_answer_and_visit_texts_are_hidden(inside, clock, founded, pages: Visits) -> None:
    works = SupervisionScenario(inside, clock, founded)
    works.begin()
    gone = ("老张有病，没有来", "老张下周住院", "老张住502")
    finding, who = works.drawn().found(text=gone[0]), works.as_(works.seated()[0])
    other = works.answered(works.found(text="螺丝\\松了"), "已经拧紧")
    with begin_write() as now:
        finding_actions.hold_payments(who, finding, now)
        visit = visit_actions.record(
            who, works.project, works.today(), dict.fromkeys(rules.CHECKS, "yes"), gone[2], [], now
        )
    works.answered(finding, gone[1])
    about = f"/projects/{works.project.code}"
    own = (f"/findings/{finding.code}", f"/findings/{other.code}", f"/inspections/{visit.code}")
    everywhere = (*own, about, f"{about}/oversight", "/c/FT-LH/oversight")
    cases = [withhold(pages, works.project.ref, text) for text in gone]
    shown = "".join(pages.sees("", at) for at in everywhere)
    assert ("老张" in shown, "螺丝\\松了" in shown, "已经拧紧" in shown) == (False, True, True)
    with inside.test_request_context():
        assert "（已遮盖）" in hooks.payment_holds(works.project.id)[0]
    pages.sends("resident01", f"{cases[0]}/appeal", text="应当公开。")
    pages.sends("officer2", f"{cases[0]}/decide", upheld="yes")
    assert gone[0] in pages.sees("", own[0])


def test_redacted_site_visit_text_is_hidden(inside, clock, founded, pages: Visits) -> None:
    story = Story(inside, clock, founded).begin()
    proposal = story.deliberating()
    visit, at = planned(story, proposal), f"/proposals/{proposal.code}/visits"
    clock.forward(SOON)
    found = site_visit_actions.VisitFindings("老张家堆满了东西。", [], ["王阿婆", "市政科"])
    with begin_write() as now:
        site_visit_actions.report(story.as_("worker1"), visit, proposal, found, now)
    for text in (found.text, "王阿婆", visit.leader):
        assert text in pages.sees("", at)
        withhold(pages, proposal.ref, text)
        assert text not in pages.sees("", at)
    planned(story, proposal)
    assert all(text in pages.sees("", at) for text in ("市政科", visit.leader))


def test_redacting_one_visit_attendee_spares_another_whose_public_name_changed(
    inside, clock, founded, pages
) -> None:
    story = Story(inside, clock, founded).begin()
    proposal, who = story.deliberating(), story.as_("resident30")
    visit, at = planned(story, proposal), f"/proposals/{proposal.code}/visits"
    with begin_write() as now:
        site_visit_actions.join(who, visit, proposal, now)
    clock.forward(SOON)
    with begin_write() as now:
        found = site_visit_actions.VisitFindings("堆满了东西。", [who.id], ["王阿婆"])
        site_visit_actions.report(story.as_("worker1"), visit, proposal, found, now)
    masked = db.session.get_one(Person, who.id).public_name
    withhold(pages, proposal.ref, "王阿婆")
    with begin_write():
        name = unmask_name(who.id)
    assert name != masked
    assert f"{name}、（已遮盖）" in pages.sees("", at)
    withhold(pages, proposal.ref, masked)
    assert "（已遮盖）、（已遮盖）" in pages.sees("", at)
