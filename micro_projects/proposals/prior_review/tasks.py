"""Task list entries for prior reviews."""

from __future__ import annotations

from datetime import datetime

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem
from micro_projects.proposals.prior_review import queries, rules

RECORD = N_("%(cycle)s：登记%(body)s的前置审议")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return an entry for each batch that waits for its review."""
    paths = actor.paths(*rules.RECORDERS, *rules.STAND_INS)
    return [
        TaskItem(
            RECORD,
            "proposals.show_prior_review",
            cycle.url_args,
            wait.until,
            {"cycle": cycle.code, "body": cycle.pack.prior_review_body},
            waits=now < wait.until and not actor.holds(frozenset(rules.RECORDERS), cycle.path),
        )
        for cycle, wait in (queries.list_waiting_batches(now, paths) if paths else {}).items()
    ]
