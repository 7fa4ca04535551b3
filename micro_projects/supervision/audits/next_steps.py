"""The next steps of running audits and their follow-up checks."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date

from sqlalchemy import (
    Executable,
    func,
    select,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.scope import Scope
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.supervision.audits import queries, rules
from micro_projects.supervision.audits.machine import STATES
from micro_projects.supervision.audits.models import Audit, AuditResponse, FollowUp
from micro_projects.web.formatting import ZONE

RUNS = N_("完成审计，起草报告")
WAITS = N_("报告草稿征求意见中")
REPORT = N_("审计报告待公开")
AGAIN = N_("%(n)d条发现事项待后续检查")
HEARD = N_("对审计报告草稿提出书面意见")
_AUDITOR = frozenset({"auditor"})

label_task("audit.hear", NC_("task", "起草审计报告"), Button.WRITE, detail="")
label_task("audit.follow_up", NC_("task", "开展后续检查"), Button.CHECK)
label_task("audit.report", NC_("task", "公开审计报告"), Button.OPEN)
label_task("audit.respond", NC_("task", "反馈审计意见"), Button.WRITE)


def list_steps(scope: Scope) -> list[NextStep]:
    if scope.viewer and not scope.viewer.roles:
        return []
    respondents: dict[tuple[Audit, int], set[int]] = defaultdict(set)
    for audit, follow_ups, person_id in db.session.execute(
        *_select_audits(scope.place_ids, scope.now.astimezone(ZONE).date())
    ):
        respondents[audit, follow_ups] |= {person_id} - {None}
    return [
        step
        for (audit, follow_ups), people in respondents.items()
        for step in _list_audit_steps(scope, audit, follow_ups, people)
    ]


def _list_audit_steps(
    scope: Scope, audit: Audit, follow_ups: int, respondents: set[int]
) -> Iterator[NextStep]:
    page = Link("audits.audit", {"code": audit.code})
    record = OpenRecord(
        kind="audit",
        code=audit.code,
        title=audit.title,
        stage=STATES[audit.state],
        place_id=audit.place_id,
        page=page,
    )
    auditors = frozenset(
        key
        for key in scope.find_people(_AUDITOR, audit.place_id)
        if queries.is_independent_auditor(scope.actors[key], audit)
    )
    step = NextStep("audit.hear", record, RUNS, roles=_AUDITOR, people=auditors, due=audit.ends_at)
    if follow_ups:
        yield replace(step, name="audit.follow_up", what=AGAIN, facts={"n": follow_ups}, due=None)
    if audit.state == "open":
        yield step
    if audit.state != "hearing":
        return
    responses = 0 if rules.covers_several_communities(audit.path) else len(respondents)
    if rules.is_hearing_complete(responses, audit.hear_until, scope.now):
        yield replace(step, name="audit.report", what=REPORT)
    else:
        yield replace(step, name="audit.report", what=WAITS, not_before=audit.hear_until)
    if audit.hear_until and audit.hear_until > scope.now:
        heard = {
            key
            for key, actor in scope.actors.items()
            if any(
                path.startswith(audit.path) or audit.path.startswith(path)
                for path in actor.paths(*rules.HEARD_ARE)
            )
        }
        people = scope.filter_available(heard - respondents)
        yield NextStep(
            "audit.respond",
            record,
            HEARD,
            roles=frozenset(rules.HEARD_ARE),
            people=people,
            due=audit.hear_until,
            optional=True,
        )


@built_once
def _select_audits(place_ids: Sequence[int], today: date) -> Executable:
    """Select (audit, number of due follow-up checks, a respondent to its draft or NULL)."""
    follow_ups = (
        select(func.count())
        .where(FollowUp.audit_id == Audit.id, FollowUp.due_on <= today, FollowUp.done_at.is_(None))
        .scalar_subquery()
    )
    return (
        select(Audit, follow_ups, AuditResponse.by_id)
        .join_from(Audit, SubjectRow, SubjectRow.id == Audit.id)
        .outerjoin(
            AuditResponse, (AuditResponse.audit_id == Audit.id) & (AuditResponse.at >= Audit.state_since)
        )
        .where(SubjectRow.place_id.in_(place_ids), Audit.state.in_(("open", "hearing")) | (follow_ups > 0))
        .order_by(Audit.id)
    )
