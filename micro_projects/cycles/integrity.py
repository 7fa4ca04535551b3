"""The `doctor` check that a batch skips the council's vote only under unchanged rules."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import exists, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import select_year_ids
from micro_projects.db.query_cache import get_alias
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding


def check_repeated_rules() -> Iterator[Finding]:
    """Yield a finding for each batch opened without a vote whose rules are not those of an earlier batch."""
    earlier = get_alias(Cycle, "earlier batch")
    repeated = exists().where(AuditEntry.subject_id == Cycle.id, AuditEntry.act == "cycle.repeat")
    has_same_rules = exists().where(
        earlier.id.in_(select_year_ids(Cycle.id)),
        earlier.batch < Cycle.batch,
        earlier.pack_hash == Cycle.pack_hash,
    )
    for cycle in db.session.scalars(select(Cycle).where(repeated, ~has_same_rules)):
        yield Finding("batches", f"cycle {cycle.code} has new rules, but the council did not vote on them")


CHECKS = (check_repeated_rules,)
