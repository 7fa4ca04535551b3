"""Task list entries for open discussions."""

from __future__ import annotations

from datetime import datetime

from micro_projects.deliberation.council.summaries import queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem

WRITE = N_("%(cycle)s：写商议小结")
FOLLOW = N_("%(cycle)s：小额提案正在公开讨论，需要时可以要求开会商议")
NO_WRITER = N_("%(cycle)s：没有人可以写小结，请要求开会商议")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return a moderator's or member's entry for each batch in open discussion."""
    paths, tasks = actor.paths("moderator", "council_member"), []
    for cycle in queries.list_open_cycles(paths) if paths else ():
        rows = queries.list_open_proposals(cycle, now)
        if all(row.status == "missed" for row in rows):
            continue
        msgid, due_at = FOLLOW, queries.find_summary_deadline(rows)
        if due_at:
            writers = queries.load_writers(cycle, rows, now)
            person_ids = writers.council.moderator_ids | writers.council.member_ids
            if writers.select_for(actor.id, rows):
                msgid = WRITE
            elif not any(writers.select_for(person_id, rows) for person_id in person_ids):
                msgid = NO_WRITER
        tasks.append(
            TaskItem(
                msgid,
                "council.show_summary",
                cycle.url_args,
                due_at,
                {"cycle": cycle.code},
                waits=msgid == FOLLOW,
            )
        )
    return tasks
