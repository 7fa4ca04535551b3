"""Commands to request and confirm acceptance, record the handover and post notice E3 (X8)."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime

from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.places import queries as place_queries
from micro_projects.db.copying import copy_columns
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections.answers import upheld_answer
from micro_projects.execution.activities import delivery_record
from micro_projects.execution.activities.project_changes import cancel_coming_activities
from micro_projects.execution.on_screen.acceptance import checklist_actions
from micro_projects.execution.on_screen.acceptance import rules as acceptance_rules
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.acceptance.queries import find_last_check, find_skip_reasons
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.on_screen.services_and_goods import rules as goods_rules
from micro_projects.execution.on_screen.services_and_goods.actions import validate_feedback
from micro_projects.execution.on_screen.services_and_goods.queries import list_lines
from micro_projects.execution.on_screen.services_and_goods.rules import Feedback
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.project import parties, queries, refusals, rules, step_days, task_actions
from micro_projects.execution.project.actions import get_ruleset, get_warranty_months
from micro_projects.execution.project.disclosure_actions import (
    disclose,
    is_latest_notice,
    post,
    to_date_argument,
    transition_and_disclose,
)
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import TO_COSIGN, url
from micro_projects.execution.project.obstacle_queries import require_unblocked
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.recusal import require_unbarred
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

ACCEPTED = N_(
    "项目%(code)s“%(title)s”验收合格，%(in_use)s启用，由%(maintainer)s管养。任何人可以在公示期内提出异议。"
)
_ACCEPTED_UNDATED = N_(
    "项目%(code)s“%(title)s”验收合格，由%(maintainer)s管养。任何人可以在公示期内提出异议。"
)
GOODS_ACCEPTED = N_(
    "项目%(code)s“%(title)s”验收合格：到货%(total)d件，由%(custodian)s保管。任何人可以在公示期内提出异议。"
)
SERVICE_ACCEPTED = N_(
    "项目%(code)s“%(title)s”验收合格：服务%(count)d场，%(total)d人次参加；%(asked)d人反馈，%(satisfied)d人满意。"
    "服务不留下设施，管养和保修不适用。任何人可以在公示期内提出异议。"
)
_UNSURVEYED_ACCEPTED = N_(
    "项目%(code)s“%(title)s”验收合格：服务%(count)d场，%(total)d人次参加；未登记参加者反馈。"
    "服务不留下设施，管养和保修不适用。任何人可以在公示期内提出异议。"
)
REQUESTED = N_("项目%(code)s“%(title)s”申请验收。")
SEE_DECISION = N_("见异议的处理决定。")
_NOT_REPEATED = (
    "number because requested_at failed_at cosigned_by cosigned_at confirmed_by confirmed_at "
    "maintainer signed_by signed_on in_use_on accepted_on"
).split()
"""A repeated acceptance keeps the contractor's request, but is inspected and handed over afresh."""


@dataclass(frozen=True, slots=True)
class HandOver:
    """Handover details: the maintaining organisation, who signed for it and when, and the first day of use."""

    maintainer: str
    signed_by: str
    signed_on: date
    in_use_on: date | None
    """If None, none is published, and the warranty and evaluations count from the acceptance."""
    reason: str = ""
    """Why a service is accepted; required if too few participants were satisfied."""
    accepted_on: date | None = None


def request_acceptance(
    by: Actor,
    project: Project,
    text: str,
    now: datetime,
    *,
    before_file_id: int | None = None,
    after_file_id: int | None = None,
    feedback: Feedback | None = None,
) -> Acceptance:
    """Request acceptance as the contractor, create the checklist and notify the supervisors."""
    permit_step(by, "project.request_acceptance", project)
    contract = parties.require_contractor(by, project)
    require_unblocked(project, "request_acceptance")
    apply_transition(project, MACHINE, "request_acceptance", by=by, at=now)
    acceptance = Acceptance(
        because="", text=text, requested_by=by.id, before_file_id=before_file_id, after_file_id=after_file_id
    )
    _add_acceptance(project, acceptance, now)
    if project.paperwork == "service":
        feedback = validate_feedback(contract, feedback)
        delivery_record.check_feedback(project, feedback, now)
        acceptance.participants_asked, acceptance.participants_satisfied = feedback
    _create_checklist(project, acceptance, now)
    task_actions.complete_task(project, "request_acceptance", now)
    _ask_to_cosign(project, now)
    message = build_message(REQUESTED, code=project.code, title=project.title)
    disclose(project, "acceptance_requested", message, now, {"number": acceptance.number})
    cancel_coming_activities(project, "finished", now)
    return acceptance


def _add_acceptance(project: Project, acceptance: Acceptance, now: datetime) -> None:
    acceptance.project_id = project.id
    acceptance.requested_at = now
    acceptance.number = queries.next_number(Acceptance, project.id)
    db.session.add(acceptance)
    db.session.flush()


def _create_checklist(project: Project, acceptance: Acceptance, now: datetime) -> None:
    """Create the acceptance checklist from the project's kind and its contract's milestones."""
    contract = parties.contract_in_force(project)
    titles = [milestone.title for milestone in queries.milestones(contract.id)]
    items = acceptance_rules.build_checklist(project.checklist_kind, titles, by_kind=project.by_kind)
    if not acceptance.participants_asked:
        items = [item for item in items if item != acceptance_rules.FEEDBACK]
    checklist_actions.add_items(acceptance, items, now)


def _ask_to_cosign(project: Project, now: datetime) -> None:
    due = place_queries.due_after(now, get_ruleset(project).inspect_days)
    task_actions.open_task(project, "cosign", "supervisor", now, due=due)
    inbox.send_notification(
        parties.supervisors(project),
        build_message(TO_COSIGN, title=project.title, at=due),
        f"{url(project)}/acceptance/cosign",
        now,
    )


def accept(by: Actor, project: Project, hand_over: HandOver, now: datetime) -> Acceptance:
    """Confirm a co-signed acceptance as the officer, record the handover and post notice E3.

    Returns the acceptance. Raises `Refused` if it is not co-signed, the officer took an earlier step or has a
    conflict of interest, a variation is open, or the dates are invalid.
    """
    permit_step(by, "project.accept", project)
    acceptance = require_found(queries.acceptance(project.id), refusals.NO_SUCH_PART)
    require(acceptance.cosigned_by is not None, refusals.NOT_COSIGNED)
    MACHINE.target(project.state, "accept")
    require_unbarred(by, project, "accept", acceptance)
    require_unblocked(project, "accept")
    _validate_for_project_kind(project, acceptance, hand_over)
    counts_from = hand_over.in_use_on or now.astimezone(ZONE).date()
    require(hand_over.signed_on <= counts_from, acceptance_rules.SIGNED_WHEN)
    # The retention period starts on the first day of use, so that date is bounded.
    requested_at = queries.get_first_acceptance_request_time(project.id)
    first, today = (at.astimezone(ZONE).date() for at in (requested_at, now))
    last_check = find_last_check(acceptance.id)
    accepted_on = step_days.check_earlier_day(hand_over.accepted_on, now, last_check or requested_at)
    require(
        min(first, accepted_on or first) <= counts_from <= today,
        acceptance_rules.IN_USE_WHEN,
        asked=requested_at,
    )
    only_delivery = queries.milestone(project.id, 1)
    if is_unverified := only_delivery.state == "inspected":
        milestone_actions.mark_verified(by, project, only_delivery, "", now, accepted_on)
    acceptance.confirmed_by = by.id
    acceptance.confirmed_at = now
    acceptance.accepted_on = accepted_on
    acceptance.maintainer = hand_over.maintainer
    acceptance.signed_by = hand_over.signed_by
    acceptance.signed_on = hand_over.signed_on
    acceptance.in_use_on = hand_over.in_use_on
    project.in_use_on = counts_from
    if project.paperwork != "service":
        project.retention_until = rules.add_months(counts_from, get_warranty_months(project))
    apply_transition(project, MACHINE, "accept", by=by, at=now)
    task_actions.complete_task(project, "accept", now)
    _post_acceptance_notice(by, project, acceptance, now, reason=hand_over.reason)
    if is_unverified:
        milestone_actions.notify_payment_available(project, only_delivery, now)
    return acceptance


def _validate_for_project_kind(project: Project, acceptance: Acceptance, hand_over: HandOver) -> None:
    """Raise `Refused` for goods without a custodian, or for unexplained poor feedback."""
    if project.paperwork == "goods":
        require(hand_over.maintainer.strip() and hand_over.signed_by.strip(), goods_rules.CUSTODIAN_NEEDED)
    if goods_rules.is_poorly_rated(
        acceptance.participants_asked, acceptance.participants_satisfied, get_ruleset(project)
    ):
        require(hand_over.reason.strip(), goods_rules.POOR_FEEDBACK)


def build_delivery_figures(contract: Contract, at: datetime) -> dict[str, int]:
    """Return the figures of an acceptance notice that follow from correctable records."""
    total = sum(line.quantity for line in list_lines(contract))
    return {"days_late": settlement_queries.delay(contract, at).days, "total": total}


def _describe_acceptance(project: Project, acceptance: Acceptance, total: int) -> Sentence:
    params = {"code": project.code, "title": project.title}
    if project.paperwork == "works":
        if acceptance.in_use_on is None:
            return build_message(_ACCEPTED_UNDATED, **params, maintainer=acceptance.maintainer)
        return build_message(
            ACCEPTED,
            **params,
            in_use=to_date_argument(acceptance.in_use_on),
            maintainer=acceptance.maintainer,
        )
    lines = list_lines(parties.contract_in_force(project))
    if project.paperwork == "goods":
        return build_message(GOODS_ACCEPTED, **params, total=total, custodian=acceptance.maintainer)
    if not acceptance.participants_asked:
        return build_message(_UNSURVEYED_ACCEPTED, **params, count=len(lines), total=total)
    feedback = {"asked": acceptance.participants_asked, "satisfied": acceptance.participants_satisfied}
    return build_message(SERVICE_ACCEPTED, **params, **feedback, count=len(lines), total=total)


def _post_acceptance_notice(
    by: Actor,
    project: Project,
    acceptance: Acceptance,
    now: datetime,
    corrects: Notice | None = None,
    reason: str = "",
) -> None:
    """Post notice E3; `corrects` is the earlier notice that this one corrects, if any."""
    figures = build_delivery_figures(parties.contract_in_force(project), now)
    message = _describe_acceptance(project, acceptance, figures["total"])
    items = queries.check_items(acceptance.id)
    reasons = find_skip_reasons(items)
    facts = {
        **({"reason": mark_user_text(reason)} if reason else {}),
        "checks": [
            {"passed": True if item.state == "passed" else None, "text": item.text}
            | ({"reason": mark_user_text(reasons[item.id])} if item.id in reasons else {})
            for item in items
        ],
        "days_late": figures["days_late"],
        **settlement_queries.build_completion_facts(parties.contract_in_force(project), now),
        **({"in_use_on": acceptance.in_use_on.isoformat()} if acceptance.in_use_on else {}),
        **({"accepted_on": acceptance.accepted_on.isoformat()} if acceptance.accepted_on else {}),
        "maintainer": acceptance.maintainer,
        "number": acceptance.number,
    }
    post(by, "E3", project, message, facts, now, corrects)


def acceptance_upheld(by: Actor, project: Project, outcome: str, notice: Notice, now: datetime) -> None:
    """Apply an upheld objection to the latest acceptance notice (E3).

    Outcome `fact` posts a corrected notice, `substance` orders rectification of what the objection names, and
    `procedure` repeats the whole checklist.
    """
    if not MACHINE.can(project.state, "accept_again") or not is_latest_notice(notice, project):
        return
    last = require_found(queries.acceptance(project.id), refusals.NO_SUCH_PART)
    task_actions.complete_task(project, "settle", now)
    if outcome == "fact":
        _post_acceptance_notice(by, project, last, now, notice)
        return
    transition_and_disclose(
        project, "return_to_rectify" if outcome == "substance" else "accept_again", by=by, at=now
    )
    project.in_use_on = None  # `retention_until` stays set: it shows that an acceptance was overturned.
    for task in ("reply_account", "answer_account", "decide_account"):
        task_actions.complete_task(project, task, now)
    repeat = Acceptance(because=outcome)
    copy_columns(last, repeat, exclude=_NOT_REPEATED)
    _add_acceptance(project, repeat, now)
    if outcome == "substance":
        fault_text = upheld_answer(notice.id, project.id, outcome) or SEE_DECISION
        checklist_actions.fault_of_objection(by, project, repeat, fault_text, now)
    else:
        _create_checklist(project, repeat, now)
        _ask_to_cosign(project, now)
