"""Task-list items for auditors and audited staff."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from sqlalchemy import Select, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import MOST, TaskItem
from micro_projects.supervision.audits import queries, rules
from micro_projects.supervision.audits.flags.scope import overlapping
from micro_projects.supervision.audits.models import Audit, AuditResponse, FollowUp
from micro_projects.web.formatting import ZONE

LOOK = N_("审计工作台：先看疑点")
RUNS = N_("审计%(code)s“%(title)s”正在进行")
WAITS = N_("审计%(code)s“%(title)s”：报告草稿征求意见中")
REPORT = N_("审计%(code)s“%(title)s”：可以公开报告了")
AGAIN = N_("审计%(code)s：%(n)d条发现事项该做后续检查了")
HEARD = N_("对审计%(code)s的报告草稿提书面意见")
HEARD_ARE = rules.HEARD_ARE


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's audit tasks: running audits and due follow-ups for auditors, draft reports to answer for
    audited staff.
    """
    items = [TaskItem(LOOK, "audits.desk", {})] if "auditor" in actor.roles else []
    audited_paths = actor.paths("auditor")
    if not actor.paths("auditor", *HEARD_ARE):
        return items
    for audit, answers, must_respond in db.session.execute(*_select_running_audits(actor, now)):
        facts, url_args = {"code": audit.code, "title": audit.title}, {"code": audit.code}
        if queries.is_independent_auditor(actor, audit):
            enough = 0 if rules.covers_several_communities(audit.path) else answers
            waits = audit.state == "hearing" and not rules.is_hearing_complete(enough, audit.hear_until, now)
            until = audit.hear_until if waits else audit.ends_at
            label = WAITS if waits else RUNS if audit.state == "open" else REPORT
            items.append(TaskItem(label, "audits.audit", url_args, until, facts, waits=waits))
        elif must_respond:
            items.append(TaskItem(HEARD, "audits.audit", url_args, audit.hear_until, facts))
    if audited_paths:
        handled = tuple(sorted({holding.path for holding in actor.bound_by if holding.role in rules.HANDLES}))
        today = now.astimezone(ZONE).date()
        for code, number in db.session.execute(
            *_select_due_follow_ups(audited_paths, today, handled=handled)
        ):
            items.append(TaskItem(AGAIN, "audits.audit", {"code": code}, None, {"code": code, "n": number}))
    return items


@built_once
def _select_due_follow_ups(
    below: Sequence[str], today: date, *, handled: tuple[str, ...]
) -> Select[str, int]:
    """Build the query for (audit code, number of due follow-up checks) in the areas `below`.

    Excludes areas that overlap `handled`, where the auditor has an operational role.
    """
    return (
        select(SubjectRow.code, func.count())
        .join(FollowUp, FollowUp.audit_id == SubjectRow.id)
        .where(FollowUp.due_on <= today, FollowUp.done_at.is_(None), in_or_below(SubjectRow.path, below))
        .where(~overlapping(SubjectRow.path, handled))
        .group_by(SubjectRow.code)
        .order_by(SubjectRow.code)
        .limit(MOST)
    )


@built_once
def _select_running_audits(actor: Actor, now: datetime) -> Select[Audit, int, bool]:
    """Build the task list query for running audits that the actor conducts or must comment on.

    Selects the audit, the number of responses to its draft and whether the actor still owes one.
    """
    answers = select(func.count()).where(
        AuditResponse.audit_id == Audit.id, AuditResponse.at >= Audit.state_since
    )
    own_answers = answers.where(AuditResponse.by_id == actor.person_id).scalar_subquery()
    audits = Audit.state.in_(("open", "hearing")) & in_or_below(SubjectRow.path, actor.paths("auditor"))
    must_respond = (Audit.state == "hearing") & (Audit.hear_until > now) & (own_answers == 0)
    must_respond &= overlapping(SubjectRow.path, actor.paths(*HEARD_ARE))
    return (
        select(Audit, answers.scalar_subquery(), must_respond.label("asked"))
        .join(SubjectRow, SubjectRow.id == Audit.id)
        .where(audits | must_respond)
        .order_by(Audit.id.desc())
        .limit(MOST)
    )
