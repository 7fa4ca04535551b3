"""The next step of a random draw: two people enter its public number."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from sqlalchemy import Select, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure import task_queries
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.disclosure.notices import page_queries
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.subject import Subject
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.web.i18n.messages import build_message

ENTER = N_("%(purpose)s：录入公开抽签的号码")
CONFIRM = N_("%(purpose)s：由第二人录入公开抽签的号码")
RANKING = N_("%(purpose)s：号码已录入，正在排序")
STAGE = N_("等待公开抽签")
STATED_ELSEWHERE = ("panel", "signers")
"""Draws that are steps of their objection or session."""
TITLES_SHOWN = 3

label_task("draw.enter_number", NC_("task", "录入抽签号码"), Button.ENTER)


def list_draw_steps(scope: Scope) -> list[NextStep]:
    """Return a step for each draw that is still needed; draws that share a number share a step."""
    rows = db.session.execute(*_select_pending_draws(scope.place_ids)).all()
    links = page_queries.described(Subject(subject.kind, subject.id) for _draw, subject in rows)
    groups: dict[object, list[tuple[RandomDraw, SubjectRow]]] = defaultdict(list)
    for draw, subject in rows:
        number = draw.place_id, draw.purpose, draw.number_source, draw.number_due_at, draw.number
        groups[number if draw.purpose in random_draws.TOGETHER else draw.id].append((draw, subject))
    steps = []
    for group in groups.values():
        draw = group[0][0]
        subjects = [subject for _draw, subject in group]
        titles = [links[subject.id].title if subject.id in links else subject.code for subject in subjects]
        record = OpenRecord(
            kind="draw",
            code=draw.code,
            title=" · ".join(titles[:TITLES_SHOWN]) + ("…" if titles[TITLES_SHOWN:] else ""),
            stage=STAGE,
            place_id=draw.place_id,
            page=Link("notices.lot", {"code": draw.code}),
            cycle_id=subjects[0].cycle_id,
            concerns=tuple(subject.code for subject in subjects if subject.kind in ("proposal", "project")),
        )
        steps.append(build_draw_step(draw, record, scope))
    return steps


def build_draw_step(draw: RandomDraw, record: OpenRecord, scope: Scope) -> NextStep:
    """Return what an unfinished draw needs next, as a step of `record`."""
    facts = {"purpose": build_message(random_draws.PURPOSES.get(draw.purpose, draw.purpose))}
    if draw.second_entered_by:
        return NextStep("draw.rank", record, RANKING, facts=facts, not_before=scope.now)
    roles = get_roles("lot.enter_number")
    return NextStep(
        name="draw.enter_number",
        record=record,
        what=CONFIRM if draw.first_entered_by else ENTER,
        page=Link("notices.lot", {"code": draw.code}),
        facts=facts,
        roles=roles,
        people=scope.find_people(roles, draw.place_id, excluding=[draw.first_entered_by]),
        not_before=draw.number_due_at,
    )


@built_once
def _select_pending_draws(place_ids: Sequence[int]) -> Select[RandomDraw, SubjectRow]:
    pending = select(RandomDraw.id).where(
        RandomDraw.drawn_at.is_(None),
        RandomDraw.place_id.in_(place_ids),
        RandomDraw.purpose.not_in(STATED_ELSEWHERE),
        task_queries.is_draw_needed(),
    )
    return (
        select(RandomDraw, SubjectRow)
        .join(SubjectRow, SubjectRow.id == RandomDraw.subject_id)
        .where(RandomDraw.id.in_(pending.correlate(None)))
        .order_by(RandomDraw.number_due_at, RandomDraw.id)
    )
