"""Send activation codes by message to people with a known phone number or address."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime, timedelta

from sqlalchemy import update

from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.activation import actions, queries, rules
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.hookspecs import Outgoing
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit


def send(by: Actor, place: Place, person_ids: Collection[int], now: datetime, *, waited_for: bool) -> int:
    """Send a new activation code to each reachable person, cancelling earlier ones; return the count. Raises
    `Refused` if nobody is reachable or `by` may not issue it.

    With `waited_for`, the recipient is waiting, so quiet hours do not apply.
    """
    permit(by, "people.print_slips", place.id, place.path)
    actions.require_help(by, place, person_ids, now)
    return _issue_and_send_codes(by, place, person_ids, now, waited_for=waited_for, lifetime=rules.LIFE)


def batch_waiting_residents(place: Place, now: datetime) -> list[list[int]]:
    """Return the ids of reachable residents who need a code, in batches of one transaction each."""
    return _split_into_batches(
        [person.person_id for person in queries.residents(place.id, now, None, by_message=True)]
    )


def _split_into_batches(person_ids: list[int]) -> list[list[int]]:
    return [person_ids[start : start + rules.AT_ONCE] for start in range(0, len(person_ids), rules.AT_ONCE)]


def send_to_waiting(by: Actor, place: Place, person_ids: Sequence[int], now: datetime) -> int:
    """Send activation codes to those residents of a batch who still need one, and return the count."""
    waiting_ids = [
        person.person_id
        for person in queries.residents(place.id, now, None, by_message=True, among=person_ids)
    ]
    return send(by, place, waiting_ids, now, waited_for=False) if waiting_ids else 0


def batch_waiting_officials(by: Actor, place: Place, now: datetime) -> list[list[int]]:
    """Return, in batches, the ids of reachable role holders who need a code that `by` may issue."""
    permit(by, "people.print_slips", place.id, place.path)
    return _split_into_batches(
        list(queries.reached_by(_list_ids_needing_code(queries.own_officials(by, place.path, now))))
    )


def send_to_officials(by: Actor, place: Place, person_ids: Sequence[int], now: datetime) -> int:
    """Send activation codes to those role holders of a batch who still need one, and return the count."""
    waiting_ids = _list_ids_needing_code(queries.officials(place.path, now, among=person_ids))
    return send(by, place, waiting_ids, now, waited_for=False) if waiting_ids else 0


def _list_ids_needing_code(officials: Sequence[queries.PersonWithoutAccount]) -> list[int]:
    """Leave out role holders who have a valid code or a recent delivery failure."""
    return [official.person_id for official in officials if not (official.slip_until or official.undelivered)]


def send_to_asker(by: Actor, place: Place, person_id: int, now: datetime) -> None:
    """Send a short-lived code to a person whose self-service request matched the roll, at their registered address."""
    _issue_and_send_codes(by, place, [person_id], now, waited_for=True, lifetime=rules.ASKED_LIFE)


def _issue_and_send_codes(
    by: Actor,
    place: Place,
    person_ids: Collection[int],
    now: datetime,
    *,
    waited_for: bool,
    lifetime: timedelta,
) -> int:
    """Queue codes for the people who can be reached by message, and return the count."""
    channels = queries.reached_by(list(person_ids))
    require(channels, rules.NOT_REACHED)
    new_codes = actions.generate_codes(channels)
    macs = {person_id: queries.mac(code) for person_id, code in new_codes.items()}
    activations = actions.store_codes(by, place.id, macs, now, channels=channels, life=lifetime)
    outgoing = [Outgoing(activation, new_codes[activation.person_id]) for activation in activations]
    people_hookspecs.send_activation_codes(outgoing, now, waited_for=waited_for)
    return len(activations)


def record_delivery(activation_ids: Sequence[int], now: datetime, *, arrived: bool) -> None:
    """Record whether these activation codes' messages were delivered; undelivered codes are cancelled."""
    changes = {"sent_at": now} if arrived else {"undelivered_at": now, "ended_at": now}
    db.session.execute(
        update(Activation)
        .where(Activation.id.in_(activation_ids), Activation.used_at.is_(None), Activation.ended_at.is_(None))
        .values(**changes)
        .execution_options(synchronize_session=False)
    )
