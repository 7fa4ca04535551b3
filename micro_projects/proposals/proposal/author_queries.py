"""Subqueries for a proposal's authors, including those of merged proposals, and their households."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from sqlalchemy import CTE, ColumnElement, Select, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.household_queries import select_households as select_households
from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.proposals.proposal.models import Proposal


def select_authors(proposal_id: Any) -> Select[int]:
    """Build a subquery for the authors of a proposal and of all proposals merged into it, in any batch."""
    part = get_alias(Proposal, "part")
    parts = select(part.id, part.author_id, part.carried_from_id)
    merged = parts.where(part.id == proposal_id).cte(recursive=True)
    merged = merged.union(parts.where(is_part_of(part, merged)))
    return select(merged.c.author_id)


def select_lineage(code: str) -> Select[int]:
    """Build a subquery for the proposal with this code, and for those that it was carried over from."""
    part = get_alias(Proposal, "part")
    parts = select(part.id, part.carried_from_id)
    own_id = select(SubjectRow.id).filter_by(kind="proposal", code=code).scalar_subquery()
    lineage = parts.where(part.id == own_id).cte(recursive=True)
    return select(lineage.union(parts.where(part.id == lineage.c.carried_from_id)).c.id)


def is_part_of(part: type[Proposal], whole: CTE) -> ColumnElement[bool]:
    """Build the step of a recursive query: `part` was merged into a row of `whole`, or carried over to it."""
    return (part.merged_into_id == whole.c.id) | (part.id == whole.c.carried_from_id)


def select_merged(proposal_ids: Sequence[int]) -> CTE:
    """Build the rows (whole, id) that pair each proposal with itself and with every proposal merged into it."""
    part = get_alias(Proposal, "part")
    parts = select(part.id.label("whole"), part.id).where(part.id.in_(proposal_ids)).cte(recursive=True)
    return parts.union(select(parts.c.whole, part.id).where(part.merged_into_id == parts.c.id))


@built_once
def select_housemates(proposal_id: int) -> Select[int]:
    """Build a query for the people who share a household with one of a proposal's authors."""
    return select_households(select_authors(proposal_id))


def select_written(person_id: int | None) -> Select[int]:
    """Build a subquery for the proposals written, wholly or in a merged part, by the person or their household."""
    part = get_alias(Proposal, "part")
    reader = get_alias(Person, "reader")
    person = select(reader.id).where(reader.id == person_id)
    parts = select(part.id, part.merged_into_id)
    authored = parts.where(part.author_id.in_(select_households(person).union(person))).cte(recursive=True)
    continues = (part.id == authored.c.merged_into_id) | (part.carried_from_id == authored.c.id)
    authored = authored.union(parts.where(continues))
    return select(authored.c.id)


def has_written(person_id: int, proposal_id: Any) -> ColumnElement[bool]:
    """Build the SQL condition that the person or their household wrote the proposal in column `proposal_id`."""
    written: ColumnElement[bool] = proposal_id.in_(select_written(person_id))
    return written
