"""Codes that leave in a message, for those whose telephone or address is known; the others get a slip."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime, timedelta

from sqlalchemy import update

from micro_projects.community.people import hookspecs as people_hooks
from micro_projects.community.people.activation import actions, queries, rules
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.hookspecs import Outgoing
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit


def send(by: Actor, place: Place, person_ids: Collection[int], now: datetime, *, waited_for: bool) -> int:
    """Send a code to each of these people who can be reached: how many. Earlier codes of theirs end.

    `waited_for`: they are at the counter or on the telephone; others are not disturbed at night.
    """
    permit(by, "people.print_slips", place.id, place.path)
    actions.require_help(by, place, person_ids, now)
    return _send(by, place, person_ids, now, waited_for=waited_for, life=rules.LIFE)


def in_turns(place: Place, now: datetime) -> list[list[int]]:
    """All residents who wait for a code and can be reached, as many together as one act takes."""
    return _turns([one.person_id for one in queries.residents(place.id, now, None, by_message=True)])


def _turns(all_: list[int]) -> list[list[int]]:
    return [all_[start : start + rules.AT_ONCE] for start in range(0, len(all_), rules.AT_ONCE)]


def send_to_waiting(by: Actor, place: Place, person_ids: Sequence[int], now: datetime) -> int:
    """`send`, to those of one turn who still wait: somebody else may have pressed too."""
    still = [
        one.person_id for one in queries.residents(place.id, now, None, by_message=True, among=person_ids)
    ]
    return send(by, place, still, now, waited_for=False) if still else 0


def officials_in_turns(by: Actor, place: Place, now: datetime) -> list[list[int]]:
    """`in_turns`, of those in office whom `by` may help."""
    permit(by, "people.print_slips", place.id, place.path)
    return _turns(list(queries.reached_by(_unsent(queries.own_officials(by, place.path, now)))))


def send_to_officials(by: Actor, place: Place, person_ids: Sequence[int], now: datetime) -> int:
    """`send_to_waiting`, of those in office."""
    still = _unsent(queries.officials(place.path, now, among=person_ids))
    return send(by, place, still, now, waited_for=False) if still else 0


def _unsent(officials: Sequence[queries.Waiting]) -> list[int]:
    return [one.person_id for one in officials if not (one.slip_until or one.undelivered)]


def send_to_asker(by: Actor, place: Place, person_id: int, now: datetime) -> None:
    """Whom the roll confirms has a code sent to the telephone on the roll."""
    _send(by, place, [person_id], now, waited_for=True, life=rules.ASKED_LIFE)


def _send(
    by: Actor, place: Place, person_ids: Collection[int], now: datetime, *, waited_for: bool, life: timedelta
) -> int:
    channels = queries.reached_by(list(person_ids))
    require(channels, rules.NOT_REACHED)
    drawn = actions.draw(channels)
    macs = {person_id: queries.mac(code) for person_id, code in drawn.items()}
    made = actions.let_serve(by, place.id, macs, now, channels=channels, life=life)
    leaving = [Outgoing(one, drawn[one.person_id]) for one in made]
    people_hooks.send_activation_codes(leaving, now, waited_for=waited_for)
    return len(made)


def note_all(activation_ids: Sequence[int], now: datetime, *, arrived: bool) -> None:
    """`note`, of many messages."""
    came = {"sent_at": now} if arrived else {"undelivered_at": now, "ended_at": now}
    db.session.execute(
        update(Activation)
        .where(Activation.id.in_(activation_ids), Activation.used_at.is_(None), Activation.ended_at.is_(None))
        .values(**came)
        .execution_options(synchronize_session=False)
    )
