"""Days that an outage took and the clock gave back: the journal keeps the new end."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping
from datetime import datetime

from sqlalchemy import ScalarSelect, select

from micro_projects.community.journal.models import JournalEntry
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal


def made_up(ids: Collection[int]) -> dict[int, datetime]:
    """Of these proposals, those whose author or council got days back after an outage, and until when at last."""
    query = select(JournalEntry.subject_id, JournalEntry.facts).order_by(JournalEntry.id)
    query = query.where(JournalEntry.subject_id.in_(ids), JournalEntry.act == "proposal.extend")
    rows = db.session.execute(query).all() if ids else []
    return {row[0] or 0: until_in(row[1]) for row in rows}


def end_of(proposal_id: int, until: datetime) -> datetime:
    """The end of a time to rewrite or to ask the district that was first given `until` then."""
    return ends_of({proposal_id: until})[proposal_id]


def ends_of(first_given: Mapping[int, datetime]) -> dict[int, datetime]:
    """The same of several, by proposal: one statement."""
    longer = made_up(list(first_given))
    return {one: max(until, longer.get(one, until)) for one, until in first_given.items()}


def newest() -> ScalarSelect[str]:
    """For another statement: the facts of the last time that a `Proposal` got days back."""
    query = select(JournalEntry.facts).order_by(JournalEntry.id.desc()).limit(1).correlate(Proposal)
    query = query.where(JournalEntry.subject_id == Proposal.id, JournalEntry.act == "proposal.extend")
    return query.scalar_subquery()


def until_in(facts: str) -> datetime:
    """The new end that such facts name."""
    return datetime.fromisoformat(json.loads(facts)["until"])
