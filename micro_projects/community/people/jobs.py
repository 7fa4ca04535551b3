"""Scheduled jobs for people: index the roll, end requests, substitutions and sign-ins, and erase old personal data."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import select, true

from micro_projects.community.audit_trail.time_placeholders import NOW, TODAY, any_of
from micro_projects.community.people.data_retention import actions as data_retention_actions
from micro_projects.community.people.data_retention import queries as data_retention_queries
from micro_projects.community.people.data_retention import rules as data_retention_rules
from micro_projects.community.people.encrypted_field_queries import vault
from micro_projects.community.people.leave import actions as leave_actions
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.community.people.leave.models import Substitution
from micro_projects.community.people.models import PersonKey, RollEntry
from micro_projects.community.people.requests.actions import lapse
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.requests.rules import LAPSES
from micro_projects.community.people.roll import blind_index, change_detection
from micro_projects.community.people.sign_in import pending_sign_outs, tokens
from micro_projects.community.people.sign_in.token_models import SignInToken
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.web.formatting import ZONE

AT_ONCE = 150
"""Rows per transaction, to keep the write lock short."""
_UNINDEXED = RollEntry.has_clues.is_(None) & RollEntry.removed_at.is_(None)


def list_due_indexing(now: datetime) -> Iterator[Due]:
    first = db.session.scalar(select(RollEntry.id).where(_UNINDEXED).order_by(RollEntry.id).limit(1))
    if first is not None:
        yield Due(f"{first}:{now.isoformat()}", now)


def prepare_blind_indexes(due: Due) -> blind_index.PreparedIndex:
    """Decrypt the next batch of roll entries and compute their blind indexes, before the write lock is taken."""
    query = select(RollEntry).where(_UNINDEXED).order_by(RollEntry.id).limit(AT_ONCE)
    return blind_index.prepare(db.session.scalars(query).all())


def store_blind_indexes(due: Due, now: datetime, ready: blind_index.PreparedIndex) -> None:
    """Store the prepared blind indexes. Refuse if an entry changed meanwhile, so that the next pass retries."""
    change_detection.require_same(ready.seen)
    blind_index.put(ready)


_UNDECIDED = PersonRequest.decided_at.is_(None)


def old_requests(now: datetime) -> Iterator[Due]:
    """Yield a due item for each request left undecided for `LAPSES`, after which its data must not be retained."""
    query = select(PersonRequest.id, PersonRequest.asked_at).where(
        _UNDECIDED, PersonRequest.asked_at <= now - LAPSES
    )
    for key, asked_at in db.session.execute(query.order_by(PersonRequest.id).limit(AT_ONCE)):
        yield Due(str(key), asked_at + LAPSES)
    if vault().is_former_lost:  # nobody can decide an unreadable request
        for key, wrapped in db.session.execute(
            select(PersonRequest.id, PersonRequest.wrapped).where(_UNDECIDED)
        ):
            if vault().is_lost(wrapped):
                yield Due(str(key), now)


def lapse_request(due: Due, now: datetime) -> None:
    lapse(CLOCK_ACTOR, db.session.get_one(PersonRequest, int(due.key)), now)


def list_due_erasures(now: datetime) -> Iterator[Due]:
    cutoff = now - data_retention_rules.KEPT
    day = cutoff.astimezone(ZONE).date()
    for person_id, since in db.session.execute(
        data_retention_queries.select_forgotten(cutoff, day).limit(AT_ONCE)
    ):
        assert since is not None
        yield Due(str(person_id), since + data_retention_rules.KEPT)
    for person_id in db.session.scalars(
        data_retention_queries.select_forgotten_staff(day).distinct().limit(AT_ONCE)
    ):
        yield Due(str(person_id), now)


def forget(due: Due, now: datetime) -> None:
    """Erase the personal data of the person named by `due`, after rechecking that its retention period is over."""
    cutoff = now - data_retention_rules.KEPT
    day = cutoff.astimezone(ZONE).date()
    is_person = PersonKey.person_id == int(due.key)
    require_due(
        db.session.scalar(data_retention_queries.select_forgotten(cutoff, day).where(is_person))
        or db.session.scalar(data_retention_queries.select_forgotten_staff(day).where(is_person))
    )
    data_retention_actions.forget_person(CLOCK_ACTOR, int(due.key), now)


def list_expired_substitutions(now: datetime) -> Iterator[Due]:
    for term in leave_queries.list_expired_terms(now):
        yield Due(str(term.substitution.id), midnight(now.astimezone(ZONE).date(), ZONE))


def expire_substitution(due: Due, now: datetime) -> None:
    leave_actions.expire_substitution(CLOCK_ACTOR, leave_queries.get_acting_term(int(due.key)), now)


def list_pending_sign_outs(now: datetime) -> Iterator[Due]:
    for key in pending_sign_outs.list_keys():
        yield Due(f"{key.hex()}:{now.isoformat()}", now)


def _read_sign_in_key(due: Due) -> bytes:
    return bytes.fromhex(due.key.partition(":")[0])


def delete_signed_out(due: Due, now: datetime) -> bool:
    """A piece of its own, because the file may go only once the deletion is committed."""
    is_ended = tokens.match_keys([_read_sign_in_key(due)])
    has_rows = db.session.scalar(select(SignInToken.id).where(is_ended).limit(1)) is not None
    tokens.end_tokens(is_ended)
    return has_rows


def finish_sign_out(due: Due, now: datetime) -> None:
    pending_sign_outs.remove(_read_sign_in_key(due))


_RESIDENTS = any_of(
    data_retention_queries.select_forgotten(
        NOW - data_retention_rules.KEPT, TODAY - data_retention_rules.KEPT
    )
)
_STAFF = any_of(data_retention_queries.select_forgotten_staff(TODAY - data_retention_rules.KEPT))
JOBS = (
    Job(
        "roll.clues",
        list_due_indexing,
        store_blind_indexes,
        ahead=prepare_blind_indexes,
        among=_UNINDEXED,
        affects=(),
    ),
    Job(
        "substitution.expire",
        list_expired_substitutions,
        expire_substitution,
        among=Substitution.state == "acting",
    ),
    Job("people.sign_outs", list_pending_sign_outs, finish_sign_out, piece=delete_signed_out),
    Job("people.requests", old_requests, lapse_request, among=_UNDECIDED),
    Job(
        "people.forget",
        list_due_erasures,
        forget,
        among=any_of(select(true()).where(_RESIDENTS | _STAFF)),
    ),
)
