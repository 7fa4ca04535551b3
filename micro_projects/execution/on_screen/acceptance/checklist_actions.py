"""Commands for the acceptance checklist (X8): pass or fail items, rectify them and reinspect them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.execution.on_screen.acceptance import queries as acceptance_queries
from micro_projects.execution.on_screen.acceptance import rules
from micro_projects.execution.on_screen.acceptance.models import Acceptance, CheckItem, CheckItemEvent
from micro_projects.execution.on_screen.acceptance.rules import ITEM, CheckDefinition
from micro_projects.execution.on_screen.milestones.actions import mark_inspected
from micro_projects.execution.on_screen.services_and_goods.rules import SKIP_REASON_NEEDED
from micro_projects.execution.on_screen.settlement.queries import build_completion_facts
from micro_projects.execution.project import (
    award_queries,
    parties,
    queries,
    real_days,
    refusals,
    step_days,
    task_actions,
)
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import TO_RECTIFY, TO_REINSPECT, url
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.recusal import require_unbarred
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

RECTIFY = N_("项目%(code)s“%(title)s”验收有%(count)d项不合格，要整改：%(items)s。")
RECTIFIED = N_("项目%(code)s“%(title)s”不合格的项目已全部整改，监督员复验合格并签署。")


@dataclass(frozen=True, slots=True)
class Fault:
    """A fault in a checklist item.

    `days` is the working days allowed to rectify it; None uses the cycle's `rectify_days`.
    """

    text: str
    file_id: int | None = None
    days: int | None = None
    found_on: date | None = None


def add_items(acceptance: Acceptance, looks: Sequence[CheckDefinition], now: datetime) -> list[CheckItem]:
    """Append items to an acceptance's checklist and return the new rows."""
    items = [
        CheckItem(
            acceptance_id=acceptance.id,
            number=number,
            text=definition.text,
            pictured=definition.pictured,
            due_at=None,
            state=ITEM.start,
            state_since=now,
        )
        for number, definition in enumerate(looks, queries.last_item(acceptance.id) + 1)
    ]
    db.session.add_all(items)
    db.session.flush()
    return items


def tick(
    by: Actor,
    project: Project,
    ticks: Mapping[int, str],
    now: datetime,
    reason: str = "",
    day: date | None = None,
) -> None:
    """Record a supervisor's results for checklist items.

    `ticks` maps item numbers to `passed` or `not_applicable`. The acceptance is co-signed once no item is left
    unchecked or open. Rules by kind require the `reason` why items do not apply.
    """
    acceptance = _require_inspectable_acceptance(by, project)
    require(ticks, rules.NOTHING_TICKED)
    for number, kind in ticks.items():
        require(kind in rules.TICKS, refusals.NO_SUCH_PART)
        item = acceptance_queries.item(acceptance.id, number)
        require(
            rules.is_result_allowed(item.text, kind),
            rules.ALWAYS_APPLIES,
            number=number,
        )
        skipped = kind == "not_applicable"
        require(reason.strip() or not (skipped and project.by_kind), SKIP_REASON_NEEDED)
        _record_item_event(
            by, project, item, kind, text=reason if skipped else "", file_id=None, now=now, day=day
        )
    _advance_acceptance(by, project, acceptance, [], now)


def fail(by: Actor, project: Project, number: int, fault: Fault, now: datetime) -> None:
    """Fail a checklist item as a supervisor, at inspection or reinspection, and set its rectification deadline."""
    acceptance = _require_inspectable_acceptance(by, project)
    item = acceptance_queries.item(acceptance.id, number)
    _fail_item(by, project, item, fault, now)
    _advance_acceptance(by, project, acceptance, [item], now)


def pass_again(
    by: Actor,
    project: Project,
    number: int,
    text: str,
    file_id: int | None,
    now: datetime,
    day: date | None = None,
) -> None:
    """Pass a rectified checklist item after a supervisor has reinspected it."""
    acceptance = _require_inspectable_acceptance(by, project)
    item = acceptance_queries.item(acceptance.id, number)
    _record_item_event(by, project, item, kind="passed", text=text, file_id=file_id, now=now, day=day)
    _advance_acceptance(by, project, acceptance, [], now)


def reject(by: Actor, project: Project, number: int, fault: Fault, now: datetime) -> None:
    """Fail an item and clear any co-signature; `number` 0 adds an item that is not on the checklist."""
    permit_step(by, "project.accept", project)
    acceptance = _require_current_acceptance(project)
    require_unbarred(by, project, "cosign", acceptance)
    if acceptance.cosigned_by is not None:
        acceptance.cosigned_by = acceptance.cosigned_at = None
        db.session.flush()
    task_actions.complete_task(project, "accept", now)
    if number:
        item = acceptance_queries.item(acceptance.id, number)
        rectifiers = {
            event.turn.by_id for event in acceptance_queries.history(item.id) if event.turn.kind == "answered"
        }
        require(
            by.id not in rectifiers, refusals.OWN_WORK
        )  # an officer may have entered the provider's answer
    else:
        [item] = add_items(acceptance, [CheckDefinition(rules.BESIDES, fault.file_id is not None)], now)
    _fail_item(by, project, item, fault, now)
    _advance_acceptance(by, project, acceptance, [item], now)


def fault_of_objection(
    by: Actor, project: Project, acceptance: Acceptance, words: str, now: datetime
) -> None:
    """Add a failed item for an upheld objection. The project must already be `rectifying`."""
    items = add_items(acceptance, [CheckDefinition(rules.OBJECTION, pictured=False)], now)
    _fail_item(by, project, items[0], Fault(words), now)
    _disclose_faults(project, acceptance, items, now)


def report_rectified(
    by: Actor,
    project: Project,
    number: int,
    text: str,
    file_id: int | None,
    now: datetime,
    *,
    done_on: date | None = None,
) -> CheckItem:
    """Report a failed checklist item as rectified (contractor), ask the supervisors to reinspect and return it."""
    permit_step(by, "project.mend_item", project)
    contract = parties.require_contractor(by, project)
    item = acceptance_queries.item(_require_current_acceptance(project).id, number)
    require(text.strip(), refusals.EVIDENCE_NEEDED)
    _record_item_event(by, project, item, kind="answered", text=text, file_id=file_id, now=now)
    # The fault may have been entered late too, so only the delivery sets a limit.
    delivered_at = max(row.completed_at or contract.at for row in queries.milestones(contract.id))
    first = max(delivered_at, item.done_at or delivered_at).astimezone(ZONE).date()
    real_days.store_day(project, item, real_days.validate_day(done_on, first, now))
    task_actions.complete_task(project, "rectify", now, item.id)
    due = place_queries.due_after(now, get_ruleset(project).inspect_days)
    task_actions.open_task(project, "reinspect", "supervisor", now, due=due, ref_id=item.id, title=item.text)
    message = build_message(TO_REINSPECT, title=project.title, item=item.text, at=due)
    link = f"{url(project)}/acceptance/items/{item.number}/again"
    inbox.send_notification(parties.supervisors(project), message, link, now)
    return item


def _require_current_acceptance(project: Project) -> Acceptance:
    require(project.state in ("acceptance", "rectifying"), refusals.NOT_RUNNING)
    return require_found(queries.acceptance(project.id), refusals.NO_SUCH_PART)


def _require_inspectable_acceptance(by: Actor, project: Project) -> Acceptance:
    """Return the acceptance in progress after checking that `by` may inspect it.

    Raises `Refused` unless `by` is one of the project's supervisors, did not request the acceptance, and it is not
    yet co-signed.
    """
    permit_step(by, "project.cosign", project)
    parties.require_supervisor(by, project)
    acceptance = _require_current_acceptance(project)
    require(acceptance.cosigned_at is None, refusals.ALREADY_COSIGNED)
    require_unbarred(by, project, "cosign", acceptance)
    return acceptance


def _record_item_event(
    by: Actor,
    project: Project,
    item: CheckItem,
    kind: str,
    text: str,
    file_id: int | None,
    now: datetime,
    day: date | None = None,
) -> None:
    """Add an inspection result or a rectification to the item's history, and update its state."""
    has_required_photo = kind not in ("failed", "answered") or file_id is not None or not item.pictured
    require(has_required_photo, rules.PHOTO_NEEDED)
    step = {**rules.TICKS, "failed": "fail", "answered": "answer"}[kind]
    day = day and step_days.check_earlier_day(day, now, *_list_earlier_days(project, item))
    apply_transition(item, ITEM, step, by=by, at=now, project=project.id)
    db.session.add(
        CheckItemEvent(
            item_id=item.id, kind=kind, text=text, file_id=file_id, by_id=by.id, at=now, checked_on=day
        )
    )
    if kind != "answered":
        task_actions.complete_task(project, "reinspect", now, item.id)


def _list_earlier_days(project: Project, item: CheckItem) -> list[date | datetime | None]:
    """Return what an inspection of this item must follow: the deliveries, its rectification and earlier checks."""
    contract = parties.contract_in_force(project)
    rectified_at = (item.done_at or item.state_since) if item.state == "answered" else None
    checks = (entry.turn for entry in acceptance_queries.history(item.id) if entry.turn.kind != "answered")
    return [
        contract.signed_on,
        *(milestone.completed_at for milestone in queries.milestones(contract.id)),
        rectified_at,
        *(check.checked_on or check.at for check in checks),
    ]


def _fail_item(by: Actor, project: Project, item: CheckItem, fault: Fault, now: datetime) -> None:
    """Mark a checklist item as failed and give the contractor a task with a rectification deadline."""
    require(fault.text.strip(), refusals.REASON_NEEDED)
    max_days = get_ruleset(project).rectify_days
    days = max_days if fault.days is None else fault.days
    require(1 <= days <= max_days, rules.DAYS_OVER, most=max_days)
    _record_item_event(
        by, project, item, kind="failed", text=fault.text, file_id=fault.file_id, now=now, day=fault.found_on
    )
    item.due_at = place_queries.due_after(now, days)
    task_actions.open_task(
        project, "rectify", "contractor", now, due=item.due_at, ref_id=item.id, title=item.text
    )


def _advance_acceptance(
    by: Actor, project: Project, acceptance: Acceptance, failed: Sequence[CheckItem], now: datetime
) -> None:
    """Advance a project's acceptance once every checklist item has been inspected; until then do nothing.

    If items await rectification, the project enters that state and the newly `failed` items are published.
    Otherwise `by` co-signs and the officer gets a task to confirm.
    """
    items = queries.check_items(acceptance.id)
    status = rules.checklist_status([item.state for item in items])
    if status == "looking":
        return
    task_actions.complete_task(project, "cosign", now)
    if status == "open":
        if project.state == "acceptance":
            acceptance.failed_at = acceptance.failed_at or now
            apply_transition(project, MACHINE, "rectify", by=by, at=now)
            failed = [item for item in items if item.state in rules.OPEN]
        if failed:
            _disclose_faults(project, acceptance, failed, now)
        return
    day = _find_earlier_check(acceptance, now)
    if (milestone := queries.milestone(project.id, 1)).state == "delivered":
        mark_inspected(by, project, milestone, text="", file_id=None, now=now, day=day)
    acceptance.cosigned_by = by.id
    acceptance.cosigned_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.cosign", project.ref, now, number=acceptance.number)
    due = place_queries.due_after(now, get_ruleset(project).accept_days)
    task_actions.open_task(project, "accept", "officer", now, due=due)
    if project.state == "rectifying":
        apply_transition(project, MACHINE, "rectified", by=by, at=now)
        message = build_message(RECTIFIED, code=project.code, title=project.title)
        days = build_completion_facts(parties.contract_in_force(project), now)
        disclose(
            project,
            "rectified",
            message,
            now,
            {"number": acceptance.number, **days, **step_days.to_facts(day)},
        )


def _find_earlier_check(acceptance: Acceptance, now: datetime) -> date | None:
    day = acceptance_queries.find_last_check(acceptance.id)
    return day if day != now.astimezone(ZONE).date() else None


def _disclose_faults(
    project: Project, acceptance: Acceptance, failed: Sequence[CheckItem], now: datetime
) -> None:
    """Notify the contractor of the failed checklist items and publish them with reasons and deadlines."""
    contract = parties.contract_in_force(project)
    contractor_person = award_queries.get_representative_id(contract.contractor_id)
    inbox.send_notification(
        [contractor_person],
        build_message(TO_RECTIFY, title=project.title),
        f"{url(project)}/acceptance",
        now,
        at_once=True,
    )
    names = [item.text for item in failed]
    message = build_message(
        RECTIFY, code=project.code, title=project.title, count=len(names), items={"names": names}
    )
    faults = acceptance_queries.newest_faults([item.id for item in failed])
    facts = {
        "failed": names,
        "faults": [
            {
                "due_at": item.due_at.isoformat() if item.due_at else None,
                "item": item.text,
                "reason": mark_user_text(faults[item.id]),
            }
            for item in failed
        ],
        "number": acceptance.number,
        **step_days.to_facts(_find_earlier_check(acceptance, now)),
    }
    disclose(project, "rectify", message, now, facts)
