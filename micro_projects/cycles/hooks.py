"""Hook implementations for cycles: the council's opening motion (C1), task items and links."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from datetime import datetime

from flask import url_for
from sqlalchemy import select

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.cycles import actions, hookspecs, next_steps, queries
from micro_projects.cycles.labels import name_batch
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.tasks import empty_offices
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import SubjectLink
from micro_projects.web import hookspecs as web_hookspecs
from micro_projects.web.i18n.messages import AgendaDue, build_message

OPENING_MOTION = N_("同意按公布的实施细则和日程，启动%(year)d年度民生微实事。")


def describe(ids: Sequence[int]) -> dict[int, SubjectLink]:
    rows = db.session.scalars(select(Cycle).where(Cycle.id.in_(ids)))
    return {
        cycle.id: SubjectLink(
            cycle.label,
            url_for("front.cycle", **cycle.url_args),
        )
        for cycle in rows
    }


def agenda_due(place_id: int, now: datetime) -> list[AgendaDue]:
    """Return an opening motion for each of the community's planned cycles."""
    query = select(Cycle).join(SubjectRow, SubjectRow.id == Cycle.id)
    rows = db.session.scalars(query.where(SubjectRow.place_id == place_id, Cycle.state == "planned"))
    return [
        AgendaDue(
            cycle.ref,
            cycle.code,
            name_batch(cycle.batch, build_message(N_("启动%(year)d年度民生微实事"), year=cycle.year)),
            name_batch(cycle.batch, build_message(OPENING_MOTION, year=cycle.year)),
            hashlib.sha256(cycle.pack_json.encode()).digest(),
        )
        for cycle in rows
        if not queries.is_plan_expired(cycle, now)
    ]


def motion_decided(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    """Apply the council's decision on opening a cycle. If carried, the officer may open it."""
    actions.apply_council_decision(subject_id, choice == "carry", by, now)


def interested(subject_id: int) -> set[int]:
    """Return an empty set: nobody has a conflict of interest with a cycle."""
    return set()


BINDINGS = (
    inbox_hookspecs.describe_subjects.bind("cycle", describe),
    hookspecs.list_due_motions.bind("cycle.open", agenda_due),
    hookspecs.apply_motion_decision.bind("cycle.open", motion_decided),
    audit_trail_hookspecs.find_interested_people.bind("cycle", interested),
    next_step_hookspecs.list_next_steps.bind("cycles", next_steps.list_steps),
    hookspecs.collect_awaited_motions.bind(next_steps.list_awaited_motions),
    web_hookspecs.list_desk_items.bind("cycles.offices", empty_offices),
)
