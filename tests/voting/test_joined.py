"""Somebody registered twice who is made one person while a round is under way keeps their one vote."""

from __future__ import annotations

import pytest
from click.testing import CliRunner
from sqlalchemy import select

from micro_projects.community.people import commands
from micro_projects.community.people import queries as people
from micro_projects.community.people.actions import enrol
from micro_projects.community.people.joining_actions import join
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.community.people.roll.actions import remove_from_roll
from micro_projects.community.people.rules import VOTE_JOINED
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.voting import checks
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.codes import typing
from micro_projects.voting.codes.rules import LETTER_LENGTH, Proof
from micro_projects.voting.counting import Ballot
from micro_projects.voting.paper import sheet_queries
from micro_projects.voting.rounds import casting, casting_queries, queries
from micro_projects.web.transactions import begin_write
from support import papers
from support.voting import Story

pytestmark = [pytest.mark.each_database, pytest.mark.integration]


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
    with begin_write() as now:
        if since == "kept was put on the roll":
            enrol(voting.round.place_id, None, kept, "9-901", now)
        elif since == "double was taken off":
            people.entry_of(double).removed_at = now
    assert "twice" not in joined(voting, "finance", "resident40")
    assert [casting_queries.voter_of(voting.round.id, person_id) for person_id in (kept, double)] == [
        voter,
        None,
    ]
    assert (people.entry_of(kept) is None) == (since == "double was taken off")
    (left,) = db.session.scalars(select(RollEntry).filter_by(person_id=double))
    assert left.removed_at is not None  # from when their name is no longer needed
    voting.cast("finance", voting.codes[0])
    assert queries.turnout(voting.round.id) == {"web": 1}
    assert list(checks.one_ballot()) == []


def letter(story: Story, voter: int) -> str:
    code = base32.generate_code(LETTER_LENGTH)
    with begin_write() as now:
        code_actions.issue(story.actor("worker1"), story.round, {voter: code}, now)
    return code


def voted_by_letter(story: Story, login: str) -> None:
    code = letter(story, casting_queries.voter_of(story.round.id, story.actor(login).id))
    proof, ballot = Proof("letter_code", code_queries.typed(code).id), Ballot((story.codes[0],))
    with begin_write(shared=True) as now:
        code_actions.cast_by_code(code_actions.VISITOR, proof, story.round, ballot, "", now)


def opened(story: Story, **ruleset: str) -> Story:
    story.open_cycle(channels="web paper booth letter_code", **ruleset)
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    story.freeze()
    story.to(story.round.opens_at)
    return story


def test_who_was_frozen_twice_keeps_their_own_place_and_no_other(story: Story) -> None:
    voting = opened(story)
    round_, double = voting.round, papers.entry_of(voting, "resident40")
    own, second = papers.entry_of(voting, "resident01").id, double.id
    waiting = sum(area.waiting for area in code_queries.areas(round_.id))
    code = letter(voting, second)
    assert "twice" not in joined(voting, "resident01", "resident40")
    assert casting_queries.voter_of(round_.id, voting.actor("resident01").id) == own
    with pytest.raises(Refused, match="code_of_double"):
        typing.letter(code, "127.0.0.1")
    with pytest.raises(Refused, match="not_voter"), begin_write() as now:
        casting.hand_in(round_, second, now)
    assert code_queries.voters(round_.id, code=double.code) == []
    assert [match.voter for match in sheet_queries.find_voters(round_, double.code)] == [False]
    assert sum(area.waiting for area in code_queries.areas(round_.id)) == waiting
    voting.cast("resident01", voting.codes[0])
    assert queries.turnout(round_.id) == {"web": 1}
    assert list(checks.one_ballot()) == []


def test_the_one_that_has_voted_is_kept_and_a_ballot_once_cast_stays(story: Story) -> None:
    voting = opened(story)
    for login in ("resident40", "resident38", "resident37"):
        voted_by_letter(voting, login)
    kept, double = (
        db.session.get_one(Person, voting.actor(name).id) for name in ("resident39", "resident40")
    )
    with pytest.raises(Refused, match="double_has_acted"), begin_write() as now:
        join(CLOCK_ACTOR, kept, double, now)
    assert "twice" not in joined(voting, "resident40", "resident39")
    assert f"twice on the frozen roll of {voting.round.code}" in joined(voting, "resident38", "resident37")
    assert queries.turnout(voting.round.id) == {"letter_code": 3}


def test_the_doubles_household_keeps_its_ballot(story: Story) -> None:
    voting = opened(story, unit="household")
    assert "twice on the frozen roll" in joined(voting, "resident01", "resident39")
    voting.cast("resident40", voting.codes[0])
    assert queries.turnout(voting.round.id) == {"web": 1}


def test_no_reason_that_a_worker_types_ends_a_vote(voting: Story) -> None:
    entry = papers.entry_of(voting, "resident40")
    with begin_write() as now:
        place = db.session.get_one(Place, entry.place_id)
        remove_from_roll(voting.actor("worker1"), place, entry, VOTE_JOINED, now)
    assert casting_queries.voter_of(voting.round.id, entry.person_id) == entry.id


def test_joined_back_the_other_way_round_it_is_one_vote_still(voting: Story) -> None:
    first, other = (db.session.get_one(Person, voting.actor(who).id) for who in ("resident39", "resident40"))
    voter = casting_queries.voter_of(voting.round.id, first.id)
    for kept, double in ((first, other), (other, first)):
        with begin_write() as now:
            join(CLOCK_ACTOR, kept, double, now)
    assert [casting_queries.voter_of(voting.round.id, who.id) for who in (first, other)] == [None, voter]
    assert list(checks.one_ballot()) == []


def test_a_round_with_a_vote_ended_is_counted_and_in_order(voting: Story) -> None:
    joined(voting, "resident01", "resident40")
    voting.cast_many([[voting.codes[0]]] * 20)
    assert voting.close().ballots == 20
    assert [finding for check in checks.CHECKS for finding in check()] == []
