"""What the council had to pass on is late with the sub-district, and by the limit that was disclosed for it."""

from __future__ import annotations

from datetime import timedelta

import pytest
from deliberation.council.test_passed_on import too_few

from makers.council import Council
from makers.objecting import Objecting
from makers.project_pages import ProjectPages
from makers.projects import Works
from makers.proposals import Story
from micro_projects.disclosure.log import queries as log
from micro_projects.kernel import canonical
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.web.acting import act
from micro_projects.web.sentence import fill
from micro_projects.web.show import last_minute

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


def late(subject) -> list[str]:
    entries = [one for one in log.entries_of(subject.ref) if one.kind.endswith(".overdue")]
    return [fill(one.sentence, canonical.load(one.sentence_facts.encode()), "zh") for one in entries]


def test_an_appeal_against_screening(council: Council) -> None:
    story = Story(council.app, council.clock, council.founded).begin()
    proposal, visits = story.screened(passed=False), Objecting(story)
    with act() as now:
        screening_actions.appeal(story.as_("resident01"), proposal, "不服。", now)
    assert too_few(council) == "to_office"
    council.close()
    until, page = council.motion().due_at, f"/proposals/{proposal.code}"
    assert f"等待街道代为决定，期限 {last_minute(until)}" in visits.sees("", page)
    assert "召集议事会决定申诉" not in visits.sees("moderator", "/desk")
    council.clock.move_to(until - timedelta(seconds=1))
    council.tick()
    assert late(proposal) == []
    story.pass_days(25)
    [said] = late(proposal)
    assert f"应在{last_minute(until)}前由街道" in said
    assert "街道逾期没有决定" in visits.sees("", page)
    assert "请尽快召集会议" not in visits.sees("moderator", "/letters")


def test_the_end_of_a_project(council: Council, monkeypatch: pytest.MonkeyPatch) -> None:
    works = Works(council.app, council.clock, council.founded)
    works.begin()
    works.oversee(monkeypatch)
    works.born().put_to_terminate()
    assert too_few(council) == "to_office"
    council.close()
    until = council.motion().due_at
    works.pass_days(45)
    [said] = [one for one in late(works.project) if "表决终止" in one]
    assert f"由街道专员办理，期限是{last_minute(until)}" in said
    assert "由居民议事会办理" not in ProjectPages(works).read("")
