"""The next steps of a re-election: confirming it, issuing its slips and waiting for the successors."""

from __future__ import annotations

from dataclasses import replace

from flask_babel import gettext as _

from micro_projects.community.next_steps.assignment import get_place_code
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.deaths.rules import DECEASED
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord, Remedy
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.onboarding.handover import rules
from micro_projects.onboarding.handover.conditions import Conditions, compute_deadline, compute_slips_deadline
from micro_projects.onboarding.handover.models import Handover
from micro_projects.web.formatting import ZONE

_SUFFIX = "-HJ"

label_task("handover.confirm", NC_("task", "核对并确认换届"), Button.CHECK)
label_task("handover.return", NC_("task", "退回换届登记"), Button.RETURN)
label_task("handover.issue_slips", NC_("task", "发放激活单"), Button.ISSUE)


def list_steps(scope: Scope) -> list[NextStep]:
    if (scope.code and _SUFFIX not in scope.code) or (scope.viewer and not scope.viewer.roles):
        return []
    conditions = Conditions(scope)
    steps = []
    for handover in conditions.handovers:
        place = get_place_code(scope, handover.place_id)
        record = OpenRecord(
            kind="handover",
            code=f"{place}{_SUFFIX}{handover.id}",
            title=_("换届交接"),
            stage=N_("正在交接") if handover.confirmed else N_("换届待确认"),
            place_id=handover.place_id,
            page=Link("founding.show_handover", {"place": place}),
        )
        build_step = _build_slips_step if handover.confirmed else _build_decision_step
        steps.append(build_step(conditions, handover, record))
    return steps


def _build_decision_step(conditions: Conditions, handover: Handover, record: OpenRecord) -> NextStep:
    people = conditions.find_confirmers(handover)
    held = {role for key in people for role in conditions.scope.actors[key].roles}
    step = NextStep(
        "handover.confirm",
        record,
        N_("核对并确认换届"),
        roles=frozenset(held.intersection(rules.CONFIRMERS) or {"affairs"}),
        people=people,
        due=compute_deadline(handover),
    )
    obstacle = conditions.find_obstacle(handover)
    if obstacle is None:
        return step
    if obstacle.refusal == rules.TERM_OVER:
        return replace(step, name="handover.return", what=N_("退回任期已结束的换届登记"))
    if obstacle.refusal == DECEASED:
        return replace(step, name="handover.return", what=N_("退回列有已故人员的换届登记"))
    if obstacle.refusal == rules.TOO_EARLY:
        first_day = conditions.find_first_day(handover)
        return replace(step, not_before=midnight(first_day, ZONE), wait_reason=obstacle.refusal.why)
    return replace(step, blocked=(obstacle.refusal.why,), facts=obstacle.facts)


def _build_slips_step(conditions: Conditions, handover: Handover, record: OpenRecord) -> NextStep:
    scope = conditions.scope
    living = [person for person in conditions.successors[handover.id] if person.id not in conditions.deceased]
    if not any(person.lacks_slip(scope.now) for person in living):
        return NextStep("handover.wait", record, N_("等待接任人开通账号"), not_before=handover.closes_at)
    # People who have left office can still issue slips, but have no task list for it.
    issuers = conditions.find_issuers(handover).intersection(scope.actors)
    people = frozenset(key for key in issuers if conditions.suggest_slips(handover, key))
    return NextStep(
        "handover.issue_slips",
        record,
        N_("向新一届人员发放激活单"),
        roles=frozenset({role for key in people for role in scope.actors[key].roles} or {"council_member"}),
        people=people,
        due=compute_slips_deadline(handover),
        remedy=Remedy(
            N_("请已卸任或请假的同事在“换届交接”页发放激活单，或重新登记换届"),
            record.page,
            frozenset(rules.RECORDERS),
            scope.find_people(rules.RECORDERS, handover.place_id),
        ),
    )
