"""Somebody registered twice who is made one person while a round is under way keeps their one vote."""

from __future__ import annotations

import pytest
from click.testing import CliRunner
from sqlalchemy import select

from micro_projects.community.people import commands
from micro_projects.community.people import queries as people
from micro_projects.community.people.actions import enrol
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.extensions import db
from micro_projects.voting import checks
from micro_projects.voting.rounds import casting_queries, queries
from micro_projects.web.acting import act
from support.voting import Story

pytestmark = pytest.mark.each_database


def joined(story: Story, *logins: str) -> str:
    tokens = [db.session.get_one(Person, story.actor(login).id).token for login in logins]
    with story.app.test_request_context():
        answer = CliRunner().invoke(commands.join_people, tokens)
    assert answer.exit_code == 0, answer.output
    db.session.rollback()
    return answer.output


@pytest.mark.parametrize("since", ["nothing", "kept was put on the roll", "double was taken off"])
def test_the_place_on_the_frozen_roll_goes_to_who_is_kept(voting: Story, since: str) -> None:
    kept, double = voting.actor("finance").id, voting.actor("resident40").id
    voter = casting_queries.voter_of(voting.round.id, double)
    with act() as now:
        if since == "kept was put on the roll":
            enrol(voting.round.place_id, None, kept, "9-901", now)
        elif since == "double was taken off":
            people.entry_of(double).removed_at = now
    assert "twice" not in joined(voting, "finance", "resident40")
    assert [casting_queries.voter_of(voting.round.id, one) for one in (kept, double)] == [voter, None]
    assert (people.entry_of(kept) is None) == (since == "double was taken off")
    (left,) = db.session.scalars(select(RollEntry).filter_by(person_id=double))
    assert left.removed_at is not None  # from when their name is no longer needed
    voting.cast("finance", voting.codes[0])
    assert queries.turnout(voting.round.id) == {"web": 1}
    assert list(checks.one_ballot()) == []


def test_who_was_frozen_twice_keeps_their_own_place_and_the_operator_is_told(voting: Story) -> None:
    kept = voting.actor("resident01").id
    voter = casting_queries.voter_of(voting.round.id, kept)
    assert f"twice on the frozen roll of {voting.round.code}" in joined(voting, "resident01", "resident40")
    assert [one.id for one in db.session.scalars(select(RollEntry).filter_by(person_id=kept))] == [voter]
