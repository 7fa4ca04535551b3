"""Papers that somebody whom they name has disputed with success."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from sqlalchemy import Select, select

from micro_projects.community.inbox.disputes.models import OwnDispute
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.models import Paper
from micro_projects.extensions import db


def list_upheld(project_ids: Collection[int] | Select[int]) -> set[int]:
    """Return the ids of these projects' papers with an upheld dispute. They count until they are withdrawn."""
    query = select(Paper.id).join(OwnDispute, OwnDispute.paper_id == Paper.id)
    return set(
        db.session.scalars(query.where(Paper.project_id.in_(project_ids), OwnDispute.outcome == "upheld"))
    )


def is_withdrawn(_person_id: int, _code: str, told: Mapping[str, Any]) -> bool:
    """Return whether the paper of which somebody was told has been withdrawn or replaced."""
    return db.session.scalar(select(Paper.id).where(Paper.id == told["paper_id"], STANDS)) is None
