"""Queries for who has seconded a proposal."""

from __future__ import annotations

from collections.abc import Collection

from sqlalchemy import Exists, ScalarSelect, Select, func, select
from sqlalchemy.orm import InstrumentedAttribute

from micro_projects.community.people.models import RollEntry
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.extensions import db
from micro_projects.proposals.proposal.author_queries import select_authors
from micro_projects.proposals.proposal.models import (
    Proposal,
    Second,
)


def has_seconded(proposal_id: int, entry_id: int) -> bool:
    return bool(seconding(proposal_id, [entry_id]))


def seconding(proposal_id: int, entries: Collection[int]) -> set[int]:
    return set(db.session.scalars(_select_supporter_entries(proposal_id).where(RollEntry.id.in_(entries))))


def seconded_by(entry_id: int) -> Exists:
    return _select_supporter_entries(Proposal.id).where(RollEntry.id == entry_id).correlate(Proposal).exists()


def _select_supporter_entries(proposal_id: int | InstrumentedAttribute[int]) -> Select[int]:
    """Build a query for all roll entry ids of a proposal's supporters; someone who re-enrolled has several."""
    original_entry = get_alias(RollEntry, "seconded_as")
    query = select(RollEntry.id).join(original_entry, original_entry.person_id == RollEntry.person_id)
    return query.join(Second, Second.entry_id == original_entry.id).where(Second.proposal_id == proposal_id)


def seconders(proposal_id: int) -> set[int]:
    return set(load_supporters(proposal_id))


def load_supporters(proposal_id: int) -> dict[int, bool]:
    """Return whether a worker entered each supporter's second, by person id."""
    return {row[0]: row[1] for row in db.session.execute(*_select_supporters(proposal_id))}


@built_once
def _select_supporters(proposal_id: int) -> Select[int, bool]:
    query = select(RollEntry.person_id, Second.by_staff).join(Second, Second.entry_id == RollEntry.id)
    return query.where(Second.proposal_id == proposal_id, Second.disowned_at.is_(None))


def find_second(proposal_id: int, person_id: int) -> Second | None:
    """Return a resident's second, even if it no longer counts.

    An author has none: the one that a merge ended must not be given again.
    """
    return db.session.scalar(*_select_second(proposal_id, person_id))


@built_once
def _select_second(proposal_id: int, person_id: int) -> Select[Second]:
    query = select(Second).join(RollEntry, RollEntry.id == Second.entry_id)
    query = query.where(Second.proposal_id == proposal_id, RollEntry.person_id == person_id)
    return query.where(RollEntry.person_id.not_in(select_authors(proposal_id)))


def select_assisted_count(*, disowned: bool) -> ScalarSelect[int]:
    """Build the count of a `Proposal`'s seconds that workers entered, and that were or were not disowned."""
    matches = Second.disowned_at.is_not(None) if disowned else Second.disowned_at.is_(None)
    return (
        select(func.count())
        .where(Second.proposal_id == Proposal.id, Second.by_staff, matches)
        .correlate(Proposal)
        .scalar_subquery()
    )
