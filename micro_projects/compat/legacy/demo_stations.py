"""The fixed scripts with which `demo.stations` skipped ahead; `demo.skipping` replaces them."""

from __future__ import annotations

from collections.abc import Callable

from flask import Flask

from micro_projects.cycles import queries as cycle_queries
from micro_projects.demo import (
    carrying_out,
    meeting,
    notice_stops,
    phases,
    resolving,
)
from micro_projects.demo.casting import Cast
from micro_projects.demo.ideas import Idea
from micro_projects.demo.known_ideas import KNOWN
from micro_projects.demo.skipping.runner import skip_phase
from micro_projects.demo.stage import Stage
from micro_projects.demo.stations import (
    find_round_code,
    finish_session,
    to_council,
    to_proposals_notice,
    to_talks,
    to_vote,
)
from micro_projects.demo.year import Year
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.context import now


def again(stage: Stage, year: int) -> Year:
    """Rebuild the demo script object for a community's annual cycle from the database, including proposals made by
    visitors.
    """
    found = Year(stage, year)
    with stage.app.app_context():
        cycle = cycle_queries.cycle(stage.cast.code, year)
        found.codes = {one.code: _idea(one.code) for one in proposal_queries.of_cycle(cycle.id)}
    return found


def _idea(code: str) -> Idea:
    """Return the demo's scripted details (price, popularity) for a proposal, or minimal ones if a visitor wrote it."""
    one = proposal_queries.by_code(code)
    text = proposal_queries.text_of(proposal_queries.version(one.id, one.version))
    price = max(text.estimate.fen // 100, 1)
    return KNOWN.get(text.title) or Idea(text.title, "", "", "", "", "works", price, price)


def standing(app: Flask, of: Cast, year: int) -> str:
    """Return the phase that the first batch of a demo community's year has reached."""
    with app.app_context():
        return phases.locate_batch(cycle_queries.cycle(of.code, year), now()).phase


def to_council_notice(year: Year) -> None:
    """Demo step: finish the council session and post its notice; if that is already over, open the vote."""
    finish_session(year)
    if not notice_stops.find_pending(year.stage.app, year.code):
        to_vote(year)


def to_count(year: Year) -> None:
    """Demo step: cast the residents' ballots and count the round (P11)."""
    liked = {code: year.codes[code] for code in year.in_state("on_ballot")}
    resolving.vote(year.stage, find_round_code(year.stage.app, year.stage.cast, year.year), liked, voters=40)


def to_result_notice(year: Year) -> None:
    """Demo step: adopt the vote's result and post its notice (P12, P13)."""
    session = meeting.hold(year.stage, year.place, lambda text: (15, 0, 1))
    year.stage.step("P12", "议事会采纳投票结果", f"/sessions/{session}")  # zh only
    notice_stops.post(year.stage, f"{year.code}-D3")


def to_approval(year: Year) -> None:
    """Demo step: adopt, publish and approve the vote's result (P12–P14)."""
    if standing(year.stage.app, year.stage.cast, year.year) == "counted":
        to_result_notice(year)
    notice_stops.finish(year.stage, year.code)
    for number, code in enumerate(year.in_state("selected"), 7):
        resolving.approve(year.stage, code, number)


def to_building(year: Year) -> None:
    """Demo step: take the approved projects to the start of construction (X1–X5)."""
    carrying_out.build(year.stage, year.in_state("approved"))


def to_use(year: Year) -> None:
    """Demo step: complete, accept and settle the approved projects (X5–X9)."""
    carrying_out.hand_over(year.stage, year.in_state("approved"))


def to_end(year: Year) -> None:
    """Demo step: evaluate the projects and end the cycle (X10, C3)."""
    lessons = {code: idea.lesson for code, idea in year.codes.items()}
    carrying_out.look_back(year.stage, year.in_state("approved"), lessons, year.year)


NEXT: dict[str, Callable[[Year], None] | None] = {
    "proposing": to_proposals_notice,
    "proposals_notice": to_talks,
    "talking": to_council,
    "council": to_council_notice,
    "council_notice": to_vote,
    "voting": to_count,
    "counted": to_result_notice,
    "result_notice": to_approval,
    "decided": to_building,
    "building": to_use,
    "in_use": to_end,
    "evaluating": to_end,
    "ended": None,
}
"""The stages in order, each with the function that advances to the next."""


def go_on(stage: Stage) -> None:
    """Demo step: advance the community to its next phase, if there is one."""
    skip_phase(stage)
