"""A standing committee that is replaced in the middle of a vote."""

from __future__ import annotations

import pytest
from deliberation.council.committee.test_committee import carry, draft, refused, set_up

from builders.council import Council, FakeAgendaSource

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def seconded_before_replacing(council: Council, waiting: FakeAgendaSource) -> tuple[str, str]:
    """A committee's session with a motion to vote on, and the council's that is called to replace it."""
    set_up(council, waiting, may=("free",))
    sitting = council.convene("门禁", committee=True).code
    draft(council, range(8, 15), may=("free",))
    council_session = council.convene().code
    council.code = sitting
    council.open(7)
    council.open_item()
    council.move("main", "加装门禁。")
    council.second(1)
    return sitting, council_session


def test_a_committee_that_is_replaced_while_it_sits_calls_no_vote(
    council: Council, waiting: FakeAgendaSource
) -> None:
    sitting, council_session = seconded_before_replacing(council, waiting)
    council.code = council_session
    carry(council)
    council.code = sitting
    with refused("committee_replaced"):
        council.call()
    assert council.close()


@pytest.mark.parametrize("form", ["open", "secret"])
def test_open_vote_of_replaced_committee_has_no_effect(
    council: Council, waiting: FakeAgendaSource, form: str
) -> None:
    sitting, council_session = seconded_before_replacing(council, waiting)
    council.call(form=form)
    council.vote(yes=range(1, 8))
    council.code = council_session
    carry(council)
    council.code = sitting
    assert council.declare() == "put_off"
    assert (council.item().state, council.motion().state) == ("put_off", "lapsed")
    assert council.close()
    assert "已由新一届取代" in council.app.test_client().get(f"/sessions/{sitting}/minutes").text
    page = council.app.test_client().get(f"/sessions/{sitting}").text
    assert ("已由新一届取代" in page, "这件事有了变化" in page) == (True, False)
