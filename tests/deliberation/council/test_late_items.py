"""Late agenda items: an objection after the resolution, and a proposal from the previous year."""

from __future__ import annotations

from pathlib import Path

import pytest

from builders import cycles
from builders.council import Council
from builders.objections import Objecting, latest_notice
from builders.resolving import (
    carry_first_item,
    close_and_sign_minutes,
    priced_proposal,
    read_open_data_table,
    verify_bundle,
)
from micro_projects.deliberation.council.sessions import queries

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_late_d2_objection_voids_advancing_vote_but_not_resolving_vote(
    council: Council,
) -> None:
    story, proposal = priced_proposal(council)
    story.pass_days(14)  # so that the round freezes as D2 ends: a letter found after that still counts
    advancing = carry_first_item(council)
    story.pass_until(proposal, "on_ballot")
    visits = Objecting(story)
    late = visits.takes_up(visits.letter(latest_notice(proposal, "D2"), proposal.code))
    resolving = carry_first_item(council)
    story.pass_days(1)
    visits.decides(
        visits.takes_up(visits.objects("resident05", latest_notice(proposal, "D3"), proposal.code))
    )
    assert proposal.state == "deferred"
    visits.decides(late, "procedure")
    states = [queries.motion(queries.session(code).id, 1).state for code in (advancing, resolving)]
    assert states == ["voided", "carried"]


def test_open_data_shows_proposal_outcome_while_next_cycle_is_open(council: Council, tmp_path: Path) -> None:
    _, proposal = priced_proposal(council, "residents")
    cycles.opened(council.founded, council.now, year=2027)
    council.convene()
    council.open()
    council.open_item()
    council.call()
    council.vote(no=range(1, 17))
    council.declare()
    close_and_sign_minutes(council)
    for code in ("FT-LH/2026", "FT-LH/2027", proposal.code):
        assert verify_bundle(council, code, tmp_path) == []
    assert [row["stage"] for row in read_open_data_table("proposals.csv")] == ["not_advanced"]
