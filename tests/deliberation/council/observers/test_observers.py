"""Observer seats: order of registration, waiting list, cancellation and a race for the last seat."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from sqlalchemy import select, text

from builders.council import Council, FakeAgendaSource
from builders.cycles import opened
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.observers import actions as observer_actions
from micro_projects.deliberation.council.observers import queries as observer_queries
from micro_projects.deliberation.council.sessions import queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.concurrency import TIMEOUT

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@contextmanager
def refused(code: str) -> Iterator[None]:
    """Refused by that code."""
    with pytest.raises(Refused) as caught:
        yield
    assert caught.value.refusal.code == code


def run_action(action: Callable[..., Any], *args: Any, **more: Any) -> Any:
    """One act."""
    with begin_write() as now:
        return action(*args, now, **more)


@pytest.fixture
def two_seats(council: Council, waiting: FakeAgendaSource) -> Council:
    """A session with two seats for observers."""
    opened(council.founded, council.now, Ruleset(observers=2))
    council.convene()
    return council


def test_observers_are_seated_in_sign_up_order_with_waiting_list(two_seats: Council) -> None:
    council = two_seats
    sign_up, cancel = observer_actions.sign_up, observer_actions.cancel
    assert [run_action(sign_up, council.as_(f"resident0{n}"), council.session) for n in (1, 2, 3, 4)] == [
        1,
        2,
        None,
        None,
    ]
    with refused("already_observer"):
        run_action(sign_up, council.as_("resident01"), council.session)
    with refused("not_on_roll"):
        run_action(sign_up, council.as_("neighbour01"), council.session)
    with refused("member_is_no_observer"):
        run_action(sign_up, council.member(1), council.session)
    entry = db.session.query(RollEntry).filter_by(person_id=council.as_("resident05").id).one().code
    with refused("counter_only"):
        run_action(sign_up, council.as_("resident06"), council.session, entry_code=entry)
    assert run_action(sign_up, council.as_("worker1"), council.session, entry_code=entry) is None
    places = observer_queries.places(council.session, council.as_("resident04").id)
    assert places == (2, 2, 3, "waiting", 1)
    with refused("not_observer"):
        run_action(cancel, council.as_("resident07"), council.session)
    run_action(cancel, council.as_("resident01"), council.session)
    third = council.as_("resident03").id
    assert observer_queries.places(council.session, third).mine == "seat"
    notified = db.session.scalars(select(Notification.id).where(Notification.person_id == third)).all()
    assert len(notified) == 1
    council.open(16)
    with refused("observers_closed"):
        run_action(sign_up, council.as_("resident01"), council.session)
    with refused("observers_closed"):
        run_action(cancel, council.as_("resident02"), council.session)
    with pytest.raises(Exception, match="session_observer_no_delete"), begin_write():
        db.session.execute(text("DELETE FROM session_observer"))
    with pytest.raises(Exception, match="session_observer_kept"), begin_write():
        db.session.execute(
            text("UPDATE session_observer SET at = cancelled_at WHERE cancelled_at IS NOT NULL")
        )


@pytest.mark.each_database
def test_concurrent_observers_cannot_both_take_last_seat(two_seats: Council) -> None:
    council = two_seats
    people = [council.as_(f"resident{n:02d}") for n in range(1, 7)]
    code, seats, together = council.code, [], threading.Barrier(6)
    db.session.rollback()

    def sign_up(by: Any) -> None:
        with council.app.app_context():
            together.wait()
            with begin_write() as now:
                seats.append(observer_actions.sign_up(by, queries.session(code), now))
            db.session.remove()

    threads = [threading.Thread(target=sign_up, args=(by,)) for by in people]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(TIMEOUT)
    assert sorted(s for s in seats if s) == [1, 2]
    assert seats.count(None) == 4
    assert observer_queries.places(council.session, None) == (2, 2, 4, "", 0)
