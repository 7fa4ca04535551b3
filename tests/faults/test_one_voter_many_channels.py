"""One voter using every channel from four processes of fifty threads is counted once."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from itertools import cycle, islice
from typing import Any

import pytest
from sqlalchemy import select

from micro_projects.extensions import db
from micro_projects.kernel import base32, sealing
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.booths import actions as booth_actions
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.codes import integrity as code_integrity
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.codes import rules as code_rules
from micro_projects.voting.codes.models import BoothCheckin, VotingCode
from micro_projects.voting.codes.rules import VerifiedCode
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import actions, casting, queries, record_content
from micro_projects.voting.rounds import keys as round_keys
from micro_projects.web.group_commit import write_in_group
from micro_projects.web.transactions import begin_write
from support.concurrency import run_in_processes
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.each_database]

PROCESSES, THREADS = 4, 50
Work = Callable[[], str]


def capture_outcome(press: Callable[[], Any]) -> Work:
    """What a press was answered: ``in``, or the refusal's code."""

    def pressed() -> str:
        try:
            press()
        except Refused as refused:
            return refused.refusal.code
        return "in"

    return pressed


class Voter:
    """resident01, with an account, a letter, and a code at a booth."""

    def __init__(self, story: VotingScenario) -> None:
        self.code, self.projects = story.round.code, story.codes
        self.by, worker = story.actor("resident01"), story.actor("worker1")
        entry = self.by.roll_entry(story.round.place_id)
        assert entry is not None
        self.entry: int = entry
        with begin_write() as now:
            code_actions.issue(
                worker, story.round, {entry: base32.generate_code(code_rules.LETTER_LENGTH)}, now
            )
        starts, ends = story.round.opens_at, story.round.closes_at
        with begin_write() as now:
            shift = booth_actions.open_shift(worker, story.round, "南门", starts, ends, now)
        with begin_write() as now:
            booth_actions.check_in(worker, story.round, shift, entry, now)
        self.letter = VerifiedCode("letter_code", db.session.scalars(select(VotingCode.id)).one())
        self.checkin = VerifiedCode("booth", db.session.scalars(select(BoothCheckin.id)).one())

    def web(self, n: int) -> Work:
        sent = actions.BallotSubmission(
            self.by, self.code, lambda form: Ballot((self.projects[n % 3],)), "", ""
        )
        return capture_outcome(lambda: write_in_group(sent, actions.cast_all))

    def by_code(self, proof: VerifiedCode, n: int) -> Work:
        def press() -> None:
            round_ = queries.round_or_404(self.code)
            with begin_write(shared=True) as now:
                code_actions.cast_by_code(
                    code_actions.VISITOR, proof, round_, Ballot((self.projects[n % 3],)), "", now
                )

        return capture_outcome(press)

    def paper(self) -> Work:
        def press() -> None:
            round_ = queries.round_or_404(self.code)
            with begin_write() as now:
                casting.hand_in(round_, self.entry, now)

        return capture_outcome(press)


def at_once(story: VotingScenario, works: list[Work]) -> Counter[str]:
    """All of them, dealt out to the processes; how often which answer came."""
    crowd = list(islice(cycle(works), PROCESSES * THREADS))
    return Counter(run_in_processes(story.app, [crowd[n::PROCESSES] for n in range(PROCESSES)]))


def test_concurrent_web_letter_and_booth_votes_count_as_one_ballot(voting: VotingScenario) -> None:
    voter = Voter(voting)
    works = [voter.web(n) for n in range(3)] + [voter.by_code(voter.letter, n) for n in range(3)]
    answers = at_once(voting, [*works, voter.by_code(voter.checkin, 1)])
    assert answers == {"in": 1, "already_voted": PROCESSES * THREADS - 1}
    round_ = voting.round
    assert sum(queries.turnout(round_.id).values()) == 1
    (sealed,) = queries.sealed(round_.id)
    opened = sealing.unseal(round_keys.private(round_.code), sealed)
    assert record_content.opened(opened, round_.frozen_hash).ballot.projects[0] in voter.projects
    figures = code_queries.count_codes(round_.id)
    assert figures.letters_used + figures.checkins_used == ("web" not in queries.turnout(round_.id))
    voting.cast_many([[voter.projects[0]]] * 16, first=2)
    assert voting.close().ballots == 17
    assert not list(code_integrity.marks())


def test_concurrent_paper_and_electronic_ballots_count_as_one(voting: VotingScenario) -> None:
    voter = Voter(voting)
    works = [voter.web(0), voter.by_code(voter.letter, 1), voter.paper(), voter.web(2)]
    answers = at_once(voting, [*works, voter.by_code(voter.checkin, 2)])
    assert answers == {"in": 1, "already_voted": PROCESSES * THREADS - 1}
    (channel,) = queries.turnout(voting.round.id)
    assert queries.sealed_count(voting.round.id) == (channel != "paper")
    assert not list(code_integrity.marks())
