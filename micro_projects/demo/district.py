"""The demo district: four communities, which are proposing, giving notice, in council session and voting."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.community.people.actions import hash_password
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.demo import (
    batches,
    listing,
    neighbours,
    proposing,
    resolving,
    side_by_side,
    stations,
    tea_party,
)
from micro_projects.demo.casting import GUIYUAN, LIANHUA, MEILIN, ZHUYUAN, Cast
from micro_projects.demo.founding import found, found_another
from micro_projects.demo.ideas_nearby import GUIYUAN_IDEAS, MEILIN_IDEAS, ZHUYUAN_IDEAS
from micro_projects.demo.stage import Stage
from micro_projects.demo.year import FIRST_DAYS, FIT, MONEY, Year
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write

BEFORE = timedelta(days=400)
"""How long before the present the district is founded."""
BEGAN = {
    LIANHUA: timedelta(days=33),
    MEILIN: timedelta(days=55),
    GUIYUAN: timedelta(days=80),
    ZHUYUAN: timedelta(days=38),
}
"""How long ago each community's cycle was planned, so that it is at its stage now."""
VOTED = 47
"""Residents of Guiyuan who have voted already."""
_BUDGETS = {LIANHUA: 450_000, GUIYUAN: 300_000, MEILIN: 150_000, ZHUYUAN: 100_000}
"""This year's, in yuan."""
_DELIVERY_FROM = 145
"""Days after the plan. Communities that wait during the Resident story are then still on schedule."""


def play(stage: Stage, present: datetime) -> None:
    """Create the demo district and simulate it up to within hours of `present`."""
    play_last_year(stage, present)
    play_this_year(stage, present)


def play_last_year(stage: Stage, present: datetime) -> None:
    """Create the district and simulate Lianhua's previous cycle and, if the year has room, Meilin's tea party."""
    password = hash_password(stage.password)
    with stage.app.app_context(), begin_write() as at:
        found(at, password)
        for cast in (GUIYUAN, MEILIN, ZHUYUAN):
            found_another(cast, at, password)
    start = stage.clock.at
    year = _get_cycle_start(LIANHUA, present).year - 1

    def play_lianhua(part: Stage) -> None:
        script = Year(part, year)
        script.money = MONEY | {"carry_over": "0"}  # leaves this year's budget round
        script.play()

    stories: list[tuple[Cast, datetime, side_by_side.Story]] = [(LIANHUA, start, play_lianhua)]
    if (
        (start + tea_party.LEAD_TIME).astimezone(ZONE).year
        == start.astimezone(ZONE).year
        < _get_cycle_start(MEILIN, present).year
    ):
        stories.append((MEILIN, start, tea_party.play))
    side_by_side.play(stage, stories)


def play_this_year(stage: Stage, present: datetime) -> None:
    """Simulate the current cycles of the demo communities in parallel, leaving each at a different stage."""
    stories = (
        (LIANHUA, _simulate_until_proposals),
        (MEILIN, _simulate_until_session),
        (GUIYUAN, _simulate_until_vote),
        (ZHUYUAN, _simulate_until_notice),
    )
    side_by_side.play(stage, [(cast, _get_cycle_start(cast, present), story) for cast, story in stories])


def _prepare_year(stage: Stage) -> Year:
    """Return the script of a community's current year, with its own budget."""
    year = Year(stage, stage.clock.at.astimezone(ZONE).year)
    year.money = batches.build_money_rules(_BUDGETS[stage.cast])
    year.first_days = FIRST_DAYS | {"executing_from": _DELIVERY_FROM}
    return year


def _get_cycle_start(cast: Cast, present: datetime) -> datetime:
    """Return when a community's current cycle starts in the demo."""
    return morning(present - BEGAN[cast])


def morning(at: datetime) -> datetime:
    """Return 09:00 local time on the day of `at`, or on the Friday before if that is a weekend."""
    local = at.astimezone(ZONE).replace(hour=9, minute=0, second=0, microsecond=0)
    while local.weekday() > 4:
        local -= timedelta(days=1)
    return local


def _simulate_until_proposals(stage: Stage) -> None:
    """Demo step: simulate a community up to the proposal stage, with its lists and an open service request."""
    listing.publish(stage)
    _prepare_year(stage).play_proposing()
    neighbours.wonder(stage)


def _simulate_until_notice(stage: Stage) -> None:
    """Demo step: simulate a community up to a notice of proposals that is open to objection."""
    year = _prepare_year(stage)
    year.open_cycle()
    year.propose(ZHUYUAN_IDEAS)
    stations.to_proposals_notice(year)


def _simulate_until_session(stage: Stage) -> None:
    """Demo step: simulate a community up to a council session in progress."""
    year = _prepare_year(stage)
    year.open_cycle()
    year.propose(MEILIN_IDEAS)
    stations.to_talks(year)
    batches.fill_pool(stage, year.base, batches.WAITING)
    stations.to_council(year)


def _screen_waiting_proposals(stage: Stage) -> None:
    """Demo step: screen what the newest batch took from the pool, before it is overdue."""
    with stage.app.app_context():
        batch = cycle_queries.of_place(place_queries.place(stage.cast.code).id)[0]
        codes = [proposal.code for proposal in proposal_queries.of_cycle(batch.id, ["seconded"])]
    for code in codes:
        proposing.screen(stage, code, reason=FIT)


def _simulate_until_vote(stage: Stage) -> None:
    """Demo step: simulate a community up to an open vote with some ballots cast, while a second batch collects."""
    year = _prepare_year(stage)
    year.open_cycle()
    year.propose(GUIYUAN_IDEAS)
    stations.to_talks(year)
    batches.fill_pool(stage, year.base, batches.SECOND_BATCH)
    if stage.clock.at.astimezone(ZONE).year == year.year:
        batches.open_second_batch(stage, year.base)
    stations.to_council(year)
    _screen_waiting_proposals(stage)
    stations.to_vote(year)
    stage.to_hour(10)  # ballots cast at night would raise a lead
    ballot_codes = year.in_state("on_ballot")
    for n, login in enumerate(resolving.VOTERS[:VOTED]):
        resolving.cast(
            stage,
            f"{year.code}-R1",
            login,
            [ballot_codes[n % len(ballot_codes)], ballot_codes[(n * n + 1) % len(ballot_codes)]],
        )
