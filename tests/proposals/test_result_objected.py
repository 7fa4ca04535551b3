"""Objections to the notice of a result, and the end of the year."""

from __future__ import annotations

from datetime import timedelta

import pytest
from sqlalchemy import literal, select

from makers.objecting import Objecting, newest
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections import queries as objections
from micro_projects.extensions import db
from micro_projects.proposals import answers, due_queries
from micro_projects.proposals.proposal import queries
from micro_projects.voting.rounds import queries as rounds
from support.voting import Story

pytestmark = pytest.mark.founded


@pytest.fixture
def year(inside, clock, founded) -> Story:
    return Story(inside, clock, founded)


def voted(year: Story, *votes: int) -> Notice:
    """The notice of a round's result."""
    year.to(year.round.opens_at)
    year.cast_many([[code] for code, count in zip(year.codes, votes, strict=False) for _ in range(count)])
    year.close()
    year.adopt()
    notice = rounds.notice_of(year.round.id)
    assert notice is not None
    return notice


def frozen(year: Story, **pack: int) -> Objecting:
    year.open_cycle(**pack)
    year.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    year.freeze()
    return Objecting(year)


def taken_up_late(year: Story, visits: Objecting, at: str) -> None:
    year.to(objections.find(at.rpartition("/")[2]).objection.due_at - timedelta(hours=1))
    visits.takes_up(at)


@pytest.mark.each_database
def test_a_cycle_does_not_end_under_an_open_objection(year: Story) -> None:
    visits = frozen(year, min_score_floor=10)
    notice = voted(year, 9, 5, 4)
    at = visits.objects("resident02", notice, year.codes[0])
    taken_up_late(year, visits, at)
    year.to(notice.gate_unconfirmed_at)
    year.pass_days(1)
    assert year.cycle.state == "open"
    visits.decides(at, "procedure")
    year.pass_days(35)
    assert year.round.number == 2


def test_a_letter_found_after_the_cycle_ended_is_no_objection(year: Story) -> None:
    visits = frozen(year, min_score_floor=10)
    notice = voted(year, 9, 5, 4)
    year.to(notice.gate_unconfirmed_at)
    year.pass_days(1)
    assert year.cycle.state == "ended"
    assert "请按信访来信登记" in visits.letter(notice, year.codes[0], 409)


def test_winners_that_are_all_deferred_hold_the_year_no_longer(year: Story) -> None:
    visits = frozen(year)
    notice = voted(year, 7, 7, 6)
    visits.decides(visits.takes_up(visits.objects("resident02", notice, "procedure")))
    codes = year.codes
    assert {queries.by_code(code).state for code in codes} <= {"deferred", "lapsed"}
    year.pass_days(30)
    assert not answers.unfinished(year.cycle.id)
    assert not db.session.scalar(select(due_queries.cycle_waits(literal(year.cycle.id))))
    assert year.cycle.state == "ended"
    assert all(queries.waits_to_be_carried(queries.by_code(code)) for code in codes)


@pytest.mark.parametrize("outcome", ["fact", "substance", "procedure"])
def test_an_objection_to_a_void_round_leaves_the_next_alone(year: Story, outcome: str) -> None:
    visits = frozen(year)
    notice, winner = voted(year, 20), year.codes[0]
    first, second = (visits.objects(who, notice, winner) for who in ("resident02", "resident03"))
    visits.decides(visits.takes_up(first), "procedure")
    assert "本轮投票作废，重新投票。" in visits.sees("", first)
    year.to(objections.find(second.rpartition("/")[2]).objection.due_at)
    taken_up_late(year, visits, second)
    year.cast_many([[winner]] * 20)
    year.close()
    year.adopt()
    in_force = newest(queries.by_code(winner), "D3")
    visits.decides(second, outcome)
    assert (queries.by_code(winner).state, year.round.number, year.round.state) == ("selected", 2, "adopted")
    assert newest(queries.by_code(winner), "D3") == in_force
    assert "已经作废" in visits.sees("", second)
