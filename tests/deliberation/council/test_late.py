"""What reaches the council late: an objection after it has resolved, a proposal of the year before."""

from __future__ import annotations

from pathlib import Path

import pytest

from makers import cycles
from makers.council import Council
from makers.objecting import Objecting, newest
from makers.resolving import carries, faults, minuted, priced, table
from micro_projects.deliberation.council.sessions import queries

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_a_late_objection_to_d2_voids_the_vote_that_advanced_and_not_the_one_that_resolved(
    council: Council,
) -> None:
    story, proposal = priced(council)
    story.pass_days(14)  # so that the round freezes as D2 ends: a letter found after that still counts
    advancing = carries(council)
    story.pass_until(proposal, "on_ballot")
    visits = Objecting(story)
    late = visits.takes_up(visits.letter(newest(proposal, "D2"), proposal.code))
    resolving = carries(council)
    story.pass_days(1)
    visits.decides(visits.takes_up(visits.objects("resident05", newest(proposal, "D3"), proposal.code)))
    assert proposal.state == "deferred"
    visits.decides(late, "procedure")
    states = [queries.motion(queries.session(code).id, 1).state for code in (advancing, resolving)]
    assert states == ["voided", "carried"]


def test_open_data_knows_what_became_of_a_proposal_while_the_next_year_is_open(
    council: Council, tmp_path: Path
) -> None:
    _, proposal = priced(council, "residents")
    cycles.opened(council.founded, council.now, year=2027)
    council.convene()
    council.open()
    council.open_item()
    council.call()
    council.vote(no=range(1, 17))
    council.declare()
    minuted(council)
    for code in ("FT-LH/2026", "FT-LH/2027", proposal.code):
        assert faults(council, code, tmp_path) == []
    assert [row["stage"] for row in table("proposals.csv")] == ["not_advanced"]
