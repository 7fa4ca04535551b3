"""The next steps of redactions: the other authority confirms, and somebody uninvolved decides an appeal."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace

from flask_babel import gettext as _
from sqlalchemy import Nullable, Select, select

from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.masks.deadlines import compute_deadline
from micro_projects.disclosure.redactions import overdue, queries, rules
from micro_projects.disclosure.redactions.models import Redaction, RedactionAppeal
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

CONFIRM = N_("确认遮盖%(code)s")
DECIDE = N_("裁决对遮盖%(code)s的申诉")
OTHER_CONFIRMS = N_("由另一个部门确认")
OTHER_DECIDES = N_("由未参与此事的专员裁决")
APPEAL_PERIOD = N_("待申诉期满后销毁原文")

label_task("redaction.confirm", NC_("task", "确认遮盖申请"), Button.CHECK)
label_task("redaction.decide_appeal", NC_("task", "裁决遮盖申诉"), Button.DECIDE)
label_task("redaction.wait", NC_("task", "等待遮盖结果"), Button.VIEW)


def list_redaction_steps(scope: Scope) -> list[NextStep]:
    appeals: dict[Redaction, list[RedactionAppeal]] = defaultdict(list)
    first_requests: dict[tuple[object, ...], Redaction] = {}
    for redaction, appeal in db.session.execute(*_select_open_redactions(scope.place_ids)):
        if first_requests.setdefault(redaction.group, redaction) is not redaction:
            continue  # it is confirmed and decided with the first
        appeals[redaction] += [appeal] if appeal is not None else []
    steps = [_build_step(redaction, own_appeals, scope) for redaction, own_appeals in appeals.items()]
    return steps + [wait for step in steps if (wait := _build_own_wait(step, scope))]


def _build_own_wait(step: NextStep, scope: Scope) -> NextStep | None:
    """Tell an officer who may not take the step what the redaction waits for."""
    onlookers = scope.find_people(rules.OFFICES, step.record.place_id, excluding=step.people)
    if not (step.roles and scope.viewer and scope.viewer.id in onlookers):
        return None
    reason = OTHER_CONFIRMS if step.what == CONFIRM else OTHER_DECIDES
    return replace(step, name="redaction.wait", people=onlookers, blocked=(reason,), optional=True)


def _build_step(redaction: Redaction, appeals: Sequence[RedactionAppeal], scope: Scope) -> NextStep:
    facts = {"code": redaction.code}
    record = OpenRecord(
        kind="redaction",
        code=redaction.code,
        title=_("遮盖已公开内容（%(ground)s）", ground=_(rules.GROUNDS[redaction.ground])),
        stage=rules.STATES[redaction.state],
        place_id=redaction.place_id,
        page=Link("notices.redaction", facts),
        confidential=redaction.state not in rules.SHOWN_STATES,
    )
    roles = get_roles("redaction.confirm")
    officers = scope.find_people(roles, redaction.place_id)
    if redaction.state == "requested":
        people = frozenset(
            officer for officer in officers if queries.may_confirm(redaction, scope.actors[officer])
        )
        return NextStep(
            "redaction.confirm",
            record,
            CONFIRM,
            facts=facts,
            roles=roles - {redaction.office},
            people=people,
            due=compute_deadline(redaction.requested_at),
        )
    deadlines = [overdue.due_of(appeal) for appeal in appeals if appeal.decided_at is None]
    if not deadlines:
        return NextStep("redaction.destroy", record, APPEAL_PERIOD, not_before=redaction.due_at)
    people = officers - queries.list_involved(redaction, appeals)
    return NextStep(
        "redaction.decide_appeal",
        record,
        DECIDE,
        facts=facts,
        roles=roles if people else frozenset({"district"}),  # a substitute needs no say over projects
        people=people,
        due=min(deadlines),
    )


@built_once
def _select_open_redactions(place_ids: Sequence[int]) -> Select[Redaction, RedactionAppeal | None]:
    return (
        select(Redaction, Nullable(RedactionAppeal))
        .outerjoin(RedactionAppeal, RedactionAppeal.redaction_id == Redaction.id)
        .where(Redaction.state.in_(("requested", "hidden")), Redaction.place_id.in_(place_ids))
        .order_by(Redaction.id)
    )
