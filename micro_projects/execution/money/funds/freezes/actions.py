"""Commands to freeze and unfreeze funds: the district records the order and finance confirms it."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.labels import OF_BATCH
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import list_batches
from micro_projects.disclosure.log.writer import disclose
from micro_projects.execution.money.funds import actions, notifications, real_days, rules, two_person_rule
from micro_projects.execution.money.funds.freezes import queries
from micro_projects.execution.money.funds.freezes import rules as freeze_rules
from micro_projects.execution.money.funds.freezes.models import MoneyFreeze
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.subject import Subject
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.execution.papers import booking

FROZEN = {
    ("cycle", "court"): N_(
        "%(year)d年的资金，连同各个项目的，按人民法院的裁定（%(document)s）冻结，解冻以前一分钱也不能动。"
    ),
    ("cycle", "audit"): N_(
        "%(year)d年的资金，连同各个项目的，按审计机关的决定（%(document)s）冻结，解冻以前一分钱也不能动。"
    ),
    ("project", "court"): N_(
        "项目%(code)s的资金按人民法院的裁定（%(document)s）冻结，解冻以前一分钱也不能动。"
    ),
    ("project", "audit"): N_(
        "项目%(code)s的资金按审计机关的决定（%(document)s）冻结，解冻以前一分钱也不能动。"
    ),
}
THAWED = {
    "cycle": N_("%(year)d年的资金已经解冻，依据%(document)s，可以照常使用。"),
    "project": N_("项目%(code)s的资金已经解冻，依据%(document)s，可以照常使用。"),
}


def ask(
    by: Actor,
    cycle: Cycle,
    owner: SubjectRow,
    ground: str,
    document: str,
    now: datetime,
    day: date | None = None,
) -> MoneyFreeze:
    """Record an order to freeze a cycle's or project's funds; it has no effect until confirmed."""
    permit(by, "funds.ask_freeze", cycle.place_id, cycle.path)
    require(owner.id == cycle.id or owner.cycle_id == cycle.id, freeze_rules.NO_OWNER)
    require(document.strip(), rules.GROUNDS_NEEDED)
    is_duplicate = queries.is_known(owner.id, document.strip())
    require(not is_duplicate, freeze_rules.ASKED_ALREADY, document=document.strip())
    row = MoneyFreeze(
        cycle_id=cycle.id,
        number=queries.next_number(cycle.id),
        owner_id=owner.id,
        ground=ground,
        document=document.strip(),
        asked_by=by.id,
        asked_at=now,
        ordered_on=real_days.check_day(day, cycle.year, now),
        confirmed_by=None,
        confirmed_at=None,
        thaw_document="",
        thaw_asked_by=None,
        thawed_by=None,
        state=freeze_rules.MACHINE.start,
        state_since=now,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "funds.ask_freeze", Subject(owner.kind, owner.id), now, number=row.number
    )
    return row


def confirm(by: Actor, cycle: Cycle, row: MoneyFreeze, now: datetime) -> None:
    """Confirm and publish a recorded freeze; from then on no money can leave the affected accounts."""
    permit(by, "funds.confirm_freeze", cycle.place_id, cycle.path)
    freeze_rules.MACHINE.target(row.state, "confirm")
    confirming_office = two_person_rule.confirming_office(by, cycle.path, "district", row.asked_by, now)
    row.confirmed_by = by.id
    row.confirmed_at = now
    audit_trail.apply_transition(row, freeze_rules.MACHINE, "confirm", by=by, at=now, owner=row.owner_id)
    _disclose_freeze_change(cycle, row, confirming_office, now)


def decline(by: Actor, cycle: Cycle, row: MoneyFreeze, now: datetime) -> None:
    permit(by, "funds.confirm_freeze", cycle.place_id, cycle.path)
    freeze_rules.MACHINE.target(row.state, "decline")
    two_person_rule.require_may_send_back(by, row.asked_by, now)
    audit_trail.apply_transition(row, freeze_rules.MACHINE, "decline", by=by, at=now, owner=row.owner_id)
    message = build_message(notifications.FREEZE_DECLINED, document=row.document)
    notifications.notify_rejected(by, row.asked_by, message, cycle, f"freezes/{row.number}", now)


def ask_thaw(
    by: Actor, cycle: Cycle, row: MoneyFreeze, document: str, now: datetime, day: date | None = None
) -> None:
    """Record the document that lifts a freeze; the funds stay frozen until it is confirmed."""
    permit(by, "funds.ask_freeze", cycle.place_id, cycle.path)
    require(document.strip(), rules.GROUNDS_NEEDED)
    freeze_rules.MACHINE.target(row.state, "ask_thaw")
    earliest = row.ordered_on or real_days.to_day(row.asked_at)
    row.thaw_ordered_on = check_real_day(day, real_days.to_day(now), earliest)
    row.thaw_asked_by = by.id
    row.thaw_document = document.strip()
    audit_trail.apply_transition(row, freeze_rules.MACHINE, "ask_thaw", by=by, at=now, owner=row.owner_id)


def thaw(by: Actor, cycle: Cycle, row: MoneyFreeze, now: datetime) -> None:
    """Confirm the lifting of a freeze, and release a voided round's budget if the freeze held it up."""
    permit(by, "funds.confirm_freeze", cycle.place_id, cycle.path)
    freeze_rules.MACHINE.target(row.state, "thaw")
    confirming_office = two_person_rule.confirming_office(by, cycle.path, "district", row.thaw_asked_by, now)
    row.thawed_by = by.id
    audit_trail.apply_transition(row, freeze_rules.MACHINE, "thaw", by=by, at=now, owner=row.owner_id)
    _disclose_freeze_change(cycle, row, confirming_office, now)
    booking.rebalance(by, row.owner_id, now)
    cycle_rounds = round_queries.of_cycle(cycle.id) if row.owner_id == cycle.id else ()
    if cycle_rounds and cycle_rounds[-1].state == "void":
        actions.release_voided(by, cycle_rounds[-1].subject, now)


def reject_thaw(by: Actor, cycle: Cycle, row: MoneyFreeze, now: datetime) -> None:
    """Reject a request to lift a freeze and notify the requester; the funds stay frozen."""
    permit(by, "funds.confirm_freeze", cycle.place_id, cycle.path)
    freeze_rules.MACHINE.target(row.state, "keep")
    two_person_rule.require_may_send_back(by, row.thaw_asked_by, now)
    message = build_message(notifications.FREEZE_KEPT, document=row.thaw_document)
    notifications.notify_rejected(by, row.thaw_asked_by, message, cycle, f"freezes/{row.number}", now)
    row.thaw_asked_by = row.thaw_ordered_on = None
    row.thaw_document = ""
    audit_trail.apply_transition(row, freeze_rules.MACHINE, "keep", by=by, at=now, owner=row.owner_id)


def _disclose_freeze_change(cycle: Cycle, row: MoneyFreeze, confirming_office: str, now: datetime) -> None:
    owner = db.session.get_one(SubjectRow, row.owner_id)
    thawed = row.state == "thawed"
    document = row.thaw_document if thawed else row.document
    facts = {"cycle": cycle.code, "offices": ["district", confirming_office], "reference": document}
    if ordered_on := row.thaw_ordered_on if thawed else row.ordered_on:
        facts["happened_on"] = ordered_on.isoformat()
    params = {"year": cycle.year} if owner.kind == "cycle" else {"code": owner.code}
    message = build_message(
        THAWED[owner.kind] if thawed else FROZEN[owner.kind, row.ground], document=document, **params
    )
    if owner.kind == "cycle" and len(list_batches(cycle.place_id, cycle.year)) > 1:
        message = build_message(OF_BATCH, batch=cycle.batch, text=message)  # a freeze covers one batch
    disclose(
        "money.thawed" if thawed else "money.frozen",
        message,
        place_id=owner.place_id,
        path=owner.path,
        at=now,
        ref=Subject(owner.kind, owner.id),
        code=owner.code,
        facts=facts if thawed else {**facts, "ground": row.ground},
    )
