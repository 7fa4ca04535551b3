"""A duplicate person merged during a round keeps exactly one vote."""

from __future__ import annotations

import pytest
from click.testing import CliRunner
from sqlalchemy import select

from micro_projects.community.people import commands
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.actions import enrol
from micro_projects.community.people.merge_actions import join
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.community.people.roll.actions import remove_from_roll
from micro_projects.community.people.rules import VOTE_JOINED
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.voting import integrity
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.codes import validation
from micro_projects.voting.codes.rules import LETTER_LENGTH, VerifiedCode
from micro_projects.voting.counting import Ballot
from micro_projects.voting.paper import sheet_queries
from micro_projects.voting.rounds import casting, casting_queries, queries
from micro_projects.web.transactions import begin_write
from support import papers
from support.voting import VotingScenario

pytestmark = [pytest.mark.each_database, pytest.mark.integration]


def merge_people(story: VotingScenario, *logins: str) -> str:
    tokens = [db.session.get_one(Person, story.actor(login).id).token for login in logins]
    with story.app.test_request_context():
        answer = CliRunner().invoke(commands.join_people, tokens)
    assert answer.exit_code == 0, answer.output
    db.session.rollback()
    return answer.output


@pytest.mark.parametrize("since", ["nothing", "kept was put on the roll", "double was taken off"])
def test_merge_moves_frozen_roll_entry_to_kept_person(voting: VotingScenario, since: str) -> None:
    kept, double = voting.actor("finance").id, voting.actor("resident40").id
    voter = casting_queries.voter_of(voting.round.id, double)
    with begin_write() as now:
        if since == "kept was put on the roll":
            enrol(voting.round.place_id, None, kept, "9-901", now)
        elif since == "double was taken off":
            people_queries.entry_of(double).removed_at = now
    assert "twice" not in merge_people(voting, "finance", "resident40")
    assert [casting_queries.voter_of(voting.round.id, person_id) for person_id in (kept, double)] == [
        voter,
        None,
    ]
    assert (people_queries.entry_of(kept) is None) == (since == "double was taken off")
    (left,) = db.session.scalars(select(RollEntry).filter_by(person_id=double))
    assert left.removed_at is not None  # from when their name is no longer needed
    voting.cast("finance", voting.codes[0])
    assert queries.turnout(voting.round.id) == {"web": 1}
    assert list(integrity.one_ballot()) == []


def issue_letter(story: VotingScenario, voter: int) -> str:
    code = base32.generate_code(LETTER_LENGTH)
    with begin_write() as now:
        code_actions.issue(story.actor("worker1"), story.round, {voter: code}, now)
    return code


def voted_by_letter(story: VotingScenario, login: str) -> None:
    code = issue_letter(story, casting_queries.voter_of(story.round.id, story.actor(login).id))
    proof, ballot = (
        VerifiedCode("letter_code", code_queries.find_letter_code(code).id),
        Ballot((story.codes[0],)),
    )
    with begin_write(shared=True) as now:
        code_actions.cast_by_code(code_actions.VISITOR, proof, story.round, ballot, "", now)


def open_round(story: VotingScenario, **ruleset: str) -> VotingScenario:
    story.open_cycle(channels="web paper booth letter_code", **ruleset)
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    story.freeze()
    story.to(story.round.opens_at)
    return story


def test_merge_of_two_frozen_voters_disables_duplicates_vote(story: VotingScenario) -> None:
    voting = open_round(story)
    round_, double = voting.round, papers.entry_of(voting, "resident40")
    own, second = papers.entry_of(voting, "resident01").id, double.id
    waiting = sum(area.waiting for area in code_queries.areas(round_.id))
    code = issue_letter(voting, second)
    assert "twice" not in merge_people(voting, "resident01", "resident40")
    assert casting_queries.voter_of(round_.id, voting.actor("resident01").id) == own
    with pytest.raises(Refused, match="code_of_double"):
        validation.letter(code, "127.0.0.1")
    with pytest.raises(Refused, match="not_voter"), begin_write() as now:
        casting.hand_in(round_, second, now)
    assert code_queries.voters(round_.id, code=double.code) == []
    assert [match.voter for match in sheet_queries.find_voters(round_, double.code)] == [False]
    assert sum(area.waiting for area in code_queries.areas(round_.id)) == waiting
    voting.cast("resident01", voting.codes[0])
    assert queries.turnout(round_.id) == {"web": 1}
    assert list(integrity.one_ballot()) == []


def test_merge_must_keep_person_who_voted_and_preserves_cast_ballots(story: VotingScenario) -> None:
    voting = open_round(story)
    for login in ("resident40", "resident38", "resident37"):
        voted_by_letter(voting, login)
    kept, double = (
        db.session.get_one(Person, voting.actor(name).id) for name in ("resident39", "resident40")
    )
    with pytest.raises(Refused, match="double_has_acted"), begin_write() as now:
        join(CLOCK_ACTOR, kept, double, now)
    assert "twice" not in merge_people(voting, "resident40", "resident39")
    assert f"on the frozen roll of {voting.round.code} twice" in merge_people(
        voting, "resident38", "resident37"
    )
    assert queries.turnout(voting.round.id) == {"letter_code": 3}


def test_merged_duplicates_household_keeps_its_ballot(story: VotingScenario) -> None:
    voting = open_round(story, unit="household")
    assert "still on the frozen roll" in merge_people(voting, "resident01", "resident39")
    voting.cast("resident40", voting.codes[0])
    assert queries.turnout(voting.round.id) == {"web": 1}


def test_typing_merge_marker_as_removal_reason_does_not_disable_vote(voting: VotingScenario) -> None:
    entry = papers.entry_of(voting, "resident40")
    with begin_write() as now:
        place = db.session.get_one(Place, entry.place_id)
        remove_from_roll(voting.actor("worker1"), place, entry, VOTE_JOINED, now)
    assert casting_queries.voter_of(voting.round.id, entry.person_id) == entry.id


def test_merging_back_in_reverse_still_leaves_one_vote(voting: VotingScenario) -> None:
    first, other = (db.session.get_one(Person, voting.actor(who).id) for who in ("resident39", "resident40"))
    voter = casting_queries.voter_of(voting.round.id, first.id)
    for kept, double in ((first, other), (other, first)):
        with begin_write() as now:
            join(CLOCK_ACTOR, kept, double, now)
    assert [casting_queries.voter_of(voting.round.id, who.id) for who in (first, other)] == [None, voter]
    assert list(integrity.one_ballot()) == []


def test_round_with_merged_voter_is_counted_and_passes_integrity_checks(voting: VotingScenario) -> None:
    merge_people(voting, "resident01", "resident40")
    voting.cast_many([[voting.codes[0]]] * 20)
    assert voting.close().ballots == 20
    assert [finding for check in integrity.CHECKS for finding in check()] == []
