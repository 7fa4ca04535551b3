"""What a second round selects waits for that round's notice, and has its own time to be approved."""

from __future__ import annotations

import pytest

from builders.objections import Objecting
from micro_projects.disclosure.log.queries import entries_of
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.outstanding_queries import load_outstanding
from support import voids
from support.plain_sql import assert_sql_rejected
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def year(inside, clock, founded) -> VotingScenario:
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    story.freeze()
    return story


def selected_anew(story: VotingScenario, late: bool = False) -> str:
    """The winner was let go, an objection to another voided the round, and the next is counted."""
    a, _b, c = story.codes
    notice = voids.adopted(story, [[a]] * 20)
    story.to(notice.gate_unconfirmed_at)
    story.pass_days(25 if late else 1)
    visits = Objecting(story)
    visits.decides(visits.takes_up(visits.letter(notice, c)), "procedure")
    story.pass_days(1)
    story.to(story.round.opens_at)
    story.cast_many([[a]] * 20)
    story.close()
    assert (story.round.number, proposal_queries.by_code(a).state) == (2, "selected")
    return a


def overdue(story: VotingScenario, code: str) -> tuple[int, int]:
    """How often that was disclosed, and whether the home page says it."""
    proposal = proposal_queries.by_code(code)
    times = sum(entry.kind == "proposal.overdue" for entry in entries_of(proposal.ref))
    return times, len(load_outstanding(proposal.path, story.clock.now()).approvals)


def test_void_rounds_notice_neither_permits_approval_nor_starts_its_deadline(year: VotingScenario) -> None:
    code = selected_anew(year)
    with pytest.raises(Refused) as caught:
        voids.approve(year, code)
    assert caught.value.refusal.code == "no_notice"
    year.pass_days(15)
    assert overdue(year, code) == (0, 0)
    year.adopt()
    year.pass_days(21)
    voids.approve(year, code)


@pytest.mark.each_database
def test_an_approval_that_is_late_a_second_time_is_disclosed_again(year: VotingScenario) -> None:
    code = selected_anew(year, late=True)
    assert overdue(year, code) == (1, 0)
    year.adopt()
    year.pass_days(45)
    assert overdue(year, code) == (2, 1)


@pytest.mark.each_database
def test_database_rejects_approval_based_on_void_rounds_notice(year: VotingScenario) -> None:
    code = selected_anew(year)
    for state in ("approved", "refused"):
        statement = f"UPDATE proposal SET state = '{state}' WHERE id = :id"
        assert_sql_rejected(f"proposal_d3_{state}", statement, id=proposal_queries.by_code(code).id)
