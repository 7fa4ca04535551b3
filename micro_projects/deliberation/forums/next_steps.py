"""The next steps of forums: choosing participants, holding them and giving feedback."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from functools import partial

from sqlalchemy import Executable, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.assignment import (
    assign_step,
    offer_to_viewer,
)
from micro_projects.community.next_steps.scope import Scope
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.forums import rules
from micro_projects.deliberation.forums.models import Forum, ForumParticipant
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

RUN = N_("举行协商会并做好签到、记录")
DRAW = N_("约定公开号码，抽取参加人")
CONFIRM = N_("核实报名人是否直接受影响")
FEEDBACK = N_("就每条意见公开反馈")
REPLY = N_("您被抽中参加协商会，请答复是否参加")
RUNNERS = frozenset(rules.RUN.split())

label_task("forum.feedback", NC_("task", "反馈协商意见"), Button.ANSWER)
label_task("forum.confirm", NC_("task", "核实报名人"), Button.CHECK)
label_task("forum.run", NC_("task", "举行协商会"), Button.CHAIR)
label_task("forum.draw", NC_("task", "抽取参加人"), Button.ARRANGE)
label_task("forum.reply", NC_("task", "答复协商会邀请"), Button.ANSWER)


def list_steps(scope: Scope) -> list[NextStep]:
    rows = db.session.execute(*_select_forums(scope.place_ids, scope.viewer.id if scope.viewer else 0))
    return [step for row in rows for step in _iter_forum_steps(scope, *row)]


@built_once
def _select_forums(place_ids: Sequence[int], viewer_id: int) -> Executable:
    """Select unfinished forums, whether any participant is unconfirmed, and the viewer's deadline for replying."""
    asked = select(ForumParticipant.reply_until).where(
        ForumParticipant.forum_id == Forum.id, ForumParticipant.state == "asked"
    )
    return (
        select(
            Forum,
            asked.exists(),
            asked.where(ForumParticipant.person_id == viewer_id).limit(1).scalar_subquery(),
        )
        .join(SubjectRow, SubjectRow.id == Forum.id)
        .where(Forum.state.in_(("called", "drawing", "open", "held")), SubjectRow.place_id.in_(place_ids))
        .order_by(Forum.starts_at)
    )


def _iter_forum_steps(
    scope: Scope, forum: Forum, has_unconfirmed: bool, reply_until: datetime | None
) -> Iterator[NextStep]:
    args = {"code": forum.code}
    is_ahead = scope.now < forum.starts_at
    record = OpenRecord(
        kind="forum",
        code=forum.code,
        title=forum.topic,
        stage=rules.STATES[forum.state],
        place_id=forum.place_id,
        page=Link("forums.forum", args),
    )
    assign = partial(assign_step, scope, record, RUNNERS, page=Link("forums.run", args), due=forum.starts_at)
    if forum.state == "held":
        yield assign_step(
            scope,
            record,
            {forum.responsible},
            name="forum.feedback",
            what=FEEDBACK,
            page=Link("forums.feedback", args),
            since=forum.held_at,
            due=forum.feedback_due_at,
        )
    elif (forum.chosen, forum.state) != ("lot", "called"):
        if has_unconfirmed and forum.chosen == "affected":
            yield assign("forum.confirm", CONFIRM)
        yield assign("forum.run", RUN, begins=True, not_before=forum.starts_at - rules.BEGIN_EARLY)
    elif is_ahead:
        yield assign("forum.draw", DRAW)
    else:
        yield NextStep(
            "forum.wait",
            record,
            N_("未按时抽取参加人，协商会将自动结束"),
            not_before=forum.starts_at + rules.FORGOTTEN,
        )
    if reply_until and is_ahead and forum.state == "drawing":
        yield offer_to_viewer(scope, record, "resident", "forum.reply", REPLY, due=reply_until)
