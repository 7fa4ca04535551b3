"""Casting: one voter one ballot, in time, final, and only by those on the frozen roll."""

from __future__ import annotations

import threading
from datetime import timedelta

import pytest
from sqlalchemy import event, text
from sqlalchemy.exc import IntegrityError

from micro_projects.community.people.models import RollEntry
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import actions, queries
from micro_projects.voting.rounds.models import MissingBallot, RollMark
from micro_projects.web.transactions import begin_write
from support.concurrency import TIMEOUT
from support.voting import VotingScenario

pytestmark = pytest.mark.fast


def refusal_code(story: VotingScenario, login: str, *codes: str) -> str:
    with pytest.raises(Refused) as caught:
        story.cast(login, *codes)
    return caught.value.refusal.code


def insert_row(row: RollMark | MissingBallot) -> None:
    with begin_write():
        db.session.add(row)
        db.session.flush()


def test_first_ballot_is_final(voting: VotingScenario) -> None:
    a, b, c = voting.codes
    voting.cast("resident01", a)
    first = queries.sealed(voting.round.id)
    assert refusal_code(voting, "resident01", b, c) == "already_voted"
    assert queries.sealed(voting.round.id) == first
    voting.cast_many([[a]] * 20, first=2)
    round_ = voting.close()
    assert round_.ballots == 21
    votes = {line.project.code: line.tally.votes for line in queries.result(round_.id) if line.tally}
    assert votes == {a: 21, b: 0, c: 0}


def test_ballot_is_accepted_until_just_before_closing_time(voting: VotingScenario) -> None:
    a = voting.codes[0]
    closes = voting.round.closes_at
    voting.clock.move_to(closes - timedelta(microseconds=1))
    voting.cast("resident01", a)
    voting.clock.move_to(closes)
    assert voting.round.state == "open"  # the clock has not come by yet
    assert refusal_code(voting, "resident02", a) == "round_closed"
    assert refusal_code(voting, "resident01", a) == "round_closed"


def test_ballot_before_opening_is_refused(frozen: VotingScenario) -> None:
    assert refusal_code(frozen, "resident01", frozen.codes[0]) == "round_not_open"


def test_empty_ballot_and_unknown_project_are_refused(voting: VotingScenario) -> None:
    a, b, c = voting.codes
    assert refusal_code(voting, "resident01") == "nothing_chosen"
    assert refusal_code(voting, "resident01", a, "FT-LH-2020-001") == "not_on_ballot"
    voting.cast("resident01", a, b, c, a)  # the same twice is once
    assert not queries.get_voter_status(voting.round.id, None).voter


def test_ballot_with_too_many_choices_is_refused(story: VotingScenario) -> None:
    story.open_cycle(ballot_choices=2)
    story.advance({"一": 10_000, "二": 20_000, "三": 30_000})
    story.freeze()
    story.to(story.round.opens_at)
    assert refusal_code(story, "resident01", *story.codes) == "too_many"
    assert not queries.turnout(story.round.id)


def test_only_residents_on_frozen_roll_can_vote(voting: VotingScenario) -> None:
    a = voting.codes[0]
    assert refusal_code(voting, "neighbour01", a) == "not_voter"
    assert refusal_code(voting, "officer", a) == "not_voter"
    with begin_write() as now:
        person = voting.actor("worker1")
        entry = RollEntry(
            code="late", place_id=voting.founded.community, person_id=person.id, household="", added_at=now
        )
        db.session.add(entry)
    assert refusal_code(voting, "worker1", a) == "not_voter"


def test_resident_removed_from_roll_after_freezing_can_still_vote(voting: VotingScenario) -> None:
    with begin_write() as now:
        entry = db.session.get_one(RollEntry, voting.actor("resident01").rolls[0].entry_id)
        entry.removed_at = now
    assert not voting.actor("resident01").rolls
    voting.cast("resident01", voting.codes[0])
    assert queries.turnout(voting.round.id) == {"web": 1}


def test_database_rejects_invalid_ballot_rows_and_round_changes(voting: VotingScenario) -> None:
    round_ = voting.round
    voting.cast("resident01", voting.codes[0])
    entry = voting.actor("resident01").roll_entry(round_.place_id)
    stranger = voting.actor("neighbour01").rolls[0].entry_id
    twice = RollMark(round_id=round_.id, entry_id=entry, channel="web", salt=b"")
    unlisted = RollMark(round_id=round_.id, entry_id=stranger, channel="web", salt=b"")
    unmarked = MissingBallot(round_id=round_.id, entry_id=entry + 5)
    for row in (twice, unlisted, unmarked):
        with pytest.raises(IntegrityError):
            insert_row(row)
        db.session.expunge_all()
    for statement in (
        "DELETE FROM roll_mark",
        "UPDATE roll_mark SET channel = 'paper'",
        "DELETE FROM ballot_box",
        "UPDATE round SET budget = budget + 1",
        "UPDATE round SET closes_at = opens_at",
        "UPDATE round_project SET cost = 1",
        "INSERT INTO cast_vote_record (round_id, id, content) SELECT id, 'x', '{}' FROM round",
    ):
        with pytest.raises(IntegrityError, match="refused"), begin_write():
            db.session.execute(text(statement))


def test_database_rejects_voter_mark_after_closing(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 16)
    round_ = voting.close()
    entry = voting.actor("resident20").roll_entry(round_.place_id)
    with pytest.raises(IntegrityError, match="roll_mark_cast"):
        insert_row(RollMark(round_id=round_.id, entry_id=entry, channel="web", salt=b""))


def test_casting_needs_at_most_twelve_queries(voting: VotingScenario) -> None:
    by, round_, codes = voting.actor("resident01"), voting.round, voting.codes
    statements: list[str] = []
    event.listen(db.engine, "before_cursor_execute", lambda *a: statements.append(a[2]))
    with begin_write(shared=True) as now:
        actions.cast(by, round_, Ballot(tuple(codes[:1])), "", now)
    assert len(statements) <= 12, statements


@pytest.mark.each_database
def test_concurrent_submissions_by_one_voter_store_one_ballot(voting: VotingScenario) -> None:
    by, code, codes, app = voting.actor("resident01"), voting.round.code, voting.codes, voting.app
    barrier, faults = threading.Barrier(8), []

    def press(n: int) -> None:
        with app.app_context():
            try:
                round_ = queries.round_or_404(code)
                barrier.wait(TIMEOUT)
                with begin_write(shared=True) as now:
                    actions.cast(by, round_, Ballot((codes[n % 3],)), "", now)
            except Exception as fault:
                faults.append(fault)

    threads = [threading.Thread(target=press, args=(n,)) for n in range(8)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(TIMEOUT)
    db.session.rollback()
    assert [fault.refusal.code for fault in faults] == ["already_voted"] * 7
    assert queries.turnout(voting.round.id) == {"web": 1}
    assert len(queries.sealed(voting.round.id)) == 1
