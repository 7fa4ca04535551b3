"""Delays on referred items are attributed to the sub-district, under the published deadline."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from deliberation.council.test_referred_items import call_vote_with_four_eligible

from builders.council import Council
from builders.objections import Objecting
from builders.project_pages import ProjectPages
from builders.projects import Works
from builders.proposals import Story
from micro_projects.deliberation.council.motions import vote_effects
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.kernel import canonical
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.proposals.screening import decision_actions
from micro_projects.web.formatting import last_minute
from micro_projects.web.i18n.messages import format_message
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]


def overdue_messages(subject) -> list[str]:
    entries = [entry for entry in log_queries.entries_of(subject.ref) if entry.kind.endswith(".overdue")]
    return [
        format_message(entry.sentence, canonical.load(entry.sentence_facts.encode()), "zh")
        for entry in entries
    ]


def test_referred_screening_appeal_delay_is_attributed_to_subdistrict(council: Council) -> None:
    story = Story(council.app, council.clock, council.founded).begin()
    proposal, visits = story.screened(passed=False), Objecting(story)
    with begin_write() as now:
        screening_actions.appeal(story.as_("resident01"), proposal, "不服。", now)
    assert call_vote_with_four_eligible(council) == "to_office"
    council.close()
    until, page = council.motion().due_at, f"/proposals/{proposal.code}"
    assert f"等待街道代为决定，应于 {last_minute(until)}" in visits.sees("", page)
    assert f"改由街道在{last_minute(until)}前代为决定" in visits.sees("resident01", "/letters")
    assert 'data-step="session.convene"' not in visits.opens("moderator", "/desk").html
    council.clock.move_to(until - timedelta(seconds=1))
    council.tick()
    assert overdue_messages(proposal) == []
    story.pass_days(25)
    [message] = overdue_messages(proposal)
    assert f"应在{last_minute(until)}前由街道" in message
    assert "到期未登记街道的决定" in visits.sees("", page)
    assert "请尽快召集会议" not in visits.sees("moderator", "/letters")


@pytest.mark.parametrize(("grant", "state"), [(True, "reconsidering"), (False, "refused_finally")])
def test_refusal_stays_reviewable_when_subdistrict_misses_deadline(
    council: Council, grant: bool, state: str
) -> None:
    story = Story(council.app, council.clock, council.founded).begin()
    proposal = story.selected()
    no = decision_actions.Ruling(False, "街办纪〔2026〕12号", None, "")
    with begin_write() as now:
        decision_actions.decide(
            story.as_("officer"), proposal, replace(no, ground="safety", reason="不合消防标准。"), now
        )
    assert call_vote_with_four_eligible(council) == "to_office"
    council.close()
    until = last_minute(council.motion().due_at)
    story.pass_days(45)
    assert proposal.state == "refused"
    [message] = overdue_messages(proposal)
    assert f"是否提请区里复议，应在{until}前由街道" in message
    assert "前代为决定是否提请区里复议" in Objecting(story).sees("", f"/proposals/{proposal.code}")
    with begin_write() as now:
        vote_effects.decide_in_office(
            story.as_("district"), council.session, council.motion(), grant, "已研究。", now
        )
    story.pass_days(1)
    assert proposal.state == state


def test_referred_termination_delay_is_attributed_to_subdistrict(council: Council) -> None:
    works = Works(council.app, council.clock, council.founded)
    works.begin()
    works.oversee()
    works.born().put_to_terminate()
    assert call_vote_with_four_eligible(council) == "to_office"
    council.close()
    until = council.motion().due_at
    works.pass_days(45)
    [message] = [text for text in overdue_messages(works.project) if "表决终止" in text]
    assert f"截至{last_minute(until)}，“表决终止”尚无办理记录，由街道专员负责" in message
    assert "由居民议事会办理" not in ProjectPages(works).read("")
