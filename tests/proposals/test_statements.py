"""What proposals' pages and lists ask of the database does not grow with them, nor with their state."""

from __future__ import annotations

from dataclasses import replace

import pytest
from proposals.test_consequences import NO

from makers.objecting import Objecting, newest
from makers.proposals import TEXT, Story
from micro_projects.cycles import hookspecs as cycle_hooks
from micro_projects.disclosure.log import queries as notices
from micro_projects.extensions import db
from micro_projects.proposals import desk_queries
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.screening import decision_actions
from micro_projects.web.transactions import begin_write
from support.statements import VISITOR, counted

pytestmark = [pytest.mark.founded, pytest.mark.integration, pytest.mark.database_specific]
OTHER = replace(TEXT, title="东门口加装夜间照明")


def read(story: Story, proposal: Proposal) -> tuple[str, int]:
    client, address = story.app.test_client(), f"/proposals/{proposal.code}"
    client.get(address)
    with counted() as asked:
        return client.get(address).text, len(asked)


@pytest.mark.each_database
def test_the_page_of_one_that_the_council_deferred(story: Story) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        cycle_hooks.apply_motion_decision(
            "proposal.advance", proposal.id, "defer", story.as_("moderator"), now
        )
    page, asked = read(story, proposal)
    assert "居民议事会决定顺延" in page
    assert "还缺：" in page
    assert asked <= VISITOR


@pytest.mark.each_database
def test_the_page_of_a_refused_one(story: Story) -> None:
    proposal = story.selected()
    with begin_write() as now:
        decision_actions.decide(story.as_("officer"), proposal, NO, now)
    assert read(story, proposal)[1] <= VISITOR


def test_the_days_to_ask_the_district_are_read_once_for_all(story: Story) -> None:
    both = [story.submitted(), story.submitted(OTHER)]
    each = {one.id: decision_actions.ask_until(one) for one in both}
    with counted() as asked:
        assert decision_actions.ask_untils(both) == each
    assert len(asked) <= 3  # calendar, cycle, days made up


def test_an_authors_desk_asks_no_more_for_a_second_text_that_is_owed(story: Story) -> None:
    both, visits = [story.screened(), story.screened(True, OTHER)], Objecting(story)
    while notices.newest(both[1].id, "D1") is None:
        story.pass_days(1)
    author, statements = story.as_("resident01"), []
    for who, one in zip(("resident02", "resident03"), both, strict=True):
        visits.decides(visits.takes_up(visits.objects(who, newest(one, "D1"), one.code)))
        db.session.rollback()
        with counted() as asked:
            lines = desk_queries.desk(author, story.now)
        statements.append(len(asked))
    owed = [queries.rerun_until(queries.pending_reruns(one.id)[0]) for one in both]
    assert [line.deadline for line in lines] == owed
    assert statements[0] == statements[1]
