"""The chair alone cannot stop, shorten or exclude members from a vote, or divide another's motion."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime

import pytest

from builders.council import Council, FakeAgendaSource
from micro_projects.deliberation.council.motions import actions as motion_actions
from micro_projects.deliberation.council.motions import vote_actions, vote_rules
from micro_projects.deliberation.council.recusals import actions as recusal_actions
from micro_projects.deliberation.council.sessions import actions
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@contextmanager
def refused(code: str) -> Iterator[None]:
    """Refused by that code."""
    with pytest.raises(Refused) as caught:
        yield
    assert caught.value.refusal.code == code


@pytest.fixture
def voting(council: Council, waiting: FakeAgendaSource) -> Council:
    """Sixteen in the room and one online; a proposal's motion is being voted on, and nine have said no."""
    council.convene()
    council.open(16)
    council.come(17, channel="online")
    council.open_item()
    council.call()
    council.vote(no=range(1, 10))
    return council


def run_action(action: Callable[..., object], *args: object) -> None:
    """One act, now."""
    with begin_write() as now:
        action(*args, now)


def leave(council: Council, n: int, by: Actor | None = None) -> None:
    """Somebody is noted as gone."""
    run_action(actions.leave, by or council.moderator, council.session, council.member(n).id)


def record_recusal(council: Council, n: int, by: Actor | None = None) -> None:
    """Somebody is noted as standing aside."""
    run_action(
        recusal_actions.recuse,
        *(by or council.moderator, council.session, council.item(), council.member(n).id, "亲属"),
    )


def declare(council: Council) -> str:
    """Declared at once, nobody waited for."""
    with begin_write() as now:
        return vote_actions.declare(council.moderator, council.session, council.motion(), now)


def test_vote_with_visible_tally_cannot_be_stopped(voting: Council) -> None:
    with refused("vote_running"):
        voting.put_off()
    assert declare(voting) == "lost"


def test_only_member_can_remove_own_vote(voting: Council) -> None:
    with refused("voted_now"):
        leave(voting, 1)
    with refused("voted_now"):
        record_recusal(voting, 2)
    assert len(voting.hall.voted(voting.motion())) == 9
    leave(voting, 16)  # who has not voted, and went
    leave(voting, 1, voting.member(1))
    record_recusal(voting, 2, voting.member(2))
    assert len(voting.hall.voted(voting.motion())) == 7


def test_chair_records_recusal_only_for_member_in_room(voting: Council) -> None:
    for n in (17, 18):  # online; not here at all
        with refused("word_only_in_room"):
            record_recusal(voting, n)
    record_recusal(voting, 10)
    assert voting.member(10).id in voting.hall.recused(voting.item())


def test_chair_cannot_close_vote_prematurely(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open(16)
    council.open_item()
    council.call()
    with refused("too_soon"):
        declare(council)
    council.vote(yes=range(1, 9), no=[9])
    with refused("too_soon"):
        declare(council)
    council.vote(yes=[10])
    assert declare(council) == "carried"  # nine of sixteen: nobody else can change it


def test_silent_member_does_not_block_result(council: Council, waiting: FakeAgendaSource) -> None:
    council.convene()
    council.open(16)
    council.open_item()
    council.call()
    council.vote(yes=[1])
    council.clock.forward(vote_rules.PATIENCE)
    assert declare(council) == "lost"


@pytest.mark.parametrize(
    ("yes", "cast", "settled"), [(9, 9, True), (8, 9, False), (0, 8, True), (0, 7, False), (0, 16, True)]
)
def test_vote_can_close_when_remaining_votes_cannot_change_result(yes: int, cast: int, settled: bool) -> None:
    assert vote_rules.is_settled(yes, cast, 16, 9) is settled


def test_dividing_motion_for_mover_requires_mover_present(
    council: Council, waiting: FakeAgendaSource
) -> None:
    waiting.due = False
    council.convene("楼道")
    council.open(16)
    council.come(17, channel="online")
    council.open_item()
    council.move("main", "修路；但不得超过五万元。", by=17)
    council.second(1)
    parts = ["修路；", "但不得超过五万元。"]

    def divide(by: Actor, now: datetime) -> None:
        motion_actions.divide(by, council.session, council.motion(1), parts, now)

    with refused("word_only_in_room"):
        run_action(divide, council.moderator)
    with refused("not_mover"):
        run_action(divide, council.member(3))
    run_action(divide, council.member(17))
    assert council.motion(1).state == "split"


def test_motion_cannot_be_withdrawn_during_vote_on_its_amendment(council: Council) -> None:
    council.convene("楼道")
    council.open(16)
    council.open_item()
    council.move("main", "修路。")
    council.second(1)
    council.move("amendment", "不得超过五万元。", by=3)
    council.second(2)
    council.call(2)
    council.vote(2, yes=range(2, 12))
    with refused("vote_running"), begin_write() as now:
        mover = council.member(1).id
        motion_actions.withdraw(council.moderator, council.session, council.motion(1), now, mover_id=mover)
    assert council.declare(2) == "carried"
