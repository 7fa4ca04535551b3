"""The `doctor` check that a batch skips the council's vote only under unchanged rules."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import exists, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import list_batches
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding


def check_repeated_rules() -> Iterator[Finding]:
    """Yield a finding for each batch opened without a vote whose rules are not those of an earlier batch."""
    repeated = exists().where(AuditEntry.subject_id == Cycle.id, AuditEntry.act == "cycle.repeat")
    for cycle in db.session.scalars(select(Cycle).where(repeated)).all():
        earlier = [
            other.pack
            for other in list_batches(cycle.place_id, cycle.year)
            if other.pack_hash and other.batch < cycle.batch
        ]
        if not any(cycle.pack in (rules, rules.for_new_batch()) for rules in earlier):
            yield Finding(
                "batches", f"cycle {cycle.code} has new rules, but the council did not vote on them"
            )


CHECKS = (check_repeated_rules,)
