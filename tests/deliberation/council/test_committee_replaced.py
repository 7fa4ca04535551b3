"""A standing committee that is replaced in the middle of a vote."""

from __future__ import annotations

import pytest
from deliberation.council.test_committee import carry, seconded_before_replacing

from makers.council import Council, Waiting

pytestmark = pytest.mark.founded


@pytest.mark.parametrize("form", ["open", "secret"])
def test_its_running_vote_decides_nothing(
    council: Council, waiting: Waiting, monkeypatch: pytest.MonkeyPatch, form: str
) -> None:
    sitting, whole = seconded_before_replacing(council, waiting, monkeypatch)
    council.call(form=form)
    council.vote(yes=range(1, 8))
    council.code = whole
    carry(council)
    council.code = sitting
    assert council.declare() == "put_off"
    assert (council.item().state, council.motion().state) == ("put_off", "lapsed")
    assert council.close()
    assert "已由新一届取代" in council.app.test_client().get(f"/sessions/{sitting}/minutes").text
    page = council.app.test_client().get(f"/sessions/{sitting}").text
    assert ("已由新一届取代" in page, "这件事有了变化" in page) == (True, False)
