"""Query counts of proposal pages and lists do not depend on size or state."""

from __future__ import annotations

from dataclasses import replace

import pytest
from proposals.test_upheld_objections_and_approval import NO

from builders.objections import Objecting, latest_notice
from builders.proposals import TEXT, Story
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.screening import decision_actions
from micro_projects.web.transactions import begin_write
from support.statements import PROPOSAL, record_statements
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]
OTHER = replace(TEXT, title="东门口加装夜间照明")


def get_page_and_query_count(story: Story, proposal: Proposal) -> tuple[str, int]:
    client, address = story.app.test_client(), f"/proposals/{proposal.code}"
    client.get(address)
    with record_statements() as asked:
        return client.get(address).text, len(asked)


@pytest.mark.each_database
def test_deferred_proposal_page_stays_within_query_budget(story: Story) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "defer", story.as_("moderator"), now
        )
    page, asked = get_page_and_query_count(story, proposal)
    assert "居民议事会决定顺延" in page
    assert "尚缺：" in page
    assert asked <= PROPOSAL


@pytest.mark.each_database
def test_refused_proposal_page_stays_within_query_budget(story: Story) -> None:
    proposal = story.selected()
    with begin_write() as now:
        decision_actions.decide(story.as_("officer"), proposal, NO, now)
    assert get_page_and_query_count(story, proposal)[1] <= PROPOSAL


def test_district_review_deadlines_are_loaded_in_bulk(story: Story) -> None:
    both = [story.submitted(), story.submitted(OTHER)]
    each = {one.id: decision_actions.get_referral_deadline(one) for one in both}
    with record_statements() as asked:
        assert decision_actions.get_referral_deadlines(both) == each
    assert len(asked) <= 3  # calendar, cycle, days made up


def test_author_task_list_query_count_does_not_grow_with_pending_amendments(story: Story) -> None:
    both, visits = [story.screened(), story.screened(True, OTHER)], Objecting(story)
    while log_queries.newest(both[1].id, "D1") is None:
        story.pass_days(1)
    author, statements = story.as_("resident01"), []
    for who, one in zip(("resident02", "resident03"), both, strict=True):
        visits.decides(visits.takes_up(visits.objects(who, latest_notice(one, "D1"), one.code)))
        db.session.rollback()
        with record_statements() as asked:
            lines = list_package_tasks("proposals", author, story.now)
        statements.append(len(asked))
    owed = [queries.rerun_until(queries.pending_reruns(one.id)[0]) for one in both]
    assert [line.deadline for line in lines] == owed
    assert statements[0] == statements[1]
