"""Commands for top-ups: one department records the grant, and it is posted once the other confirms."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.cycles.models import Cycle
from micro_projects.execution.funds import notifications, rules, two_person_rule
from micro_projects.execution.funds.actions import post
from micro_projects.execution.funds.top_ups import queries
from micro_projects.execution.funds.top_ups import rules as top_up_rules
from micro_projects.execution.funds.top_ups.models import TopUp
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

POSTED = N_("区财政为%(year)d年度资金追加拨款%(amount)s，依据%(document)s。理由：%(reason)s")


def record(by: Actor, cycle: Cycle, amount: Money, document: str, reason: str, now: datetime) -> TopUp:
    """Record and return a top-up for an open cycle. It is neither posted nor public until confirmed."""
    permit(by, "funds.record_top_up", cycle.place_id, cycle.path)
    require(cycle.state == "open", top_up_rules.NOT_RUNNING)
    require(amount > ZERO, rules.NOTHING_TO_MOVE)
    require(document.strip() and reason.strip(), rules.GROUNDS_NEEDED)
    require(not queries.is_known(cycle.id, document.strip()), top_up_rules.KNOWN, document=document.strip())
    row = TopUp(
        cycle_id=cycle.id,
        number=queries.next_number(cycle.id),
        amount=amount,
        document=document.strip(),
        reason=reason.strip(),
        office=two_person_rule.recording_office(by, cycle.path),
        recorded_by=by.id,
        recorded_at=now,
        decided_office=None,
        decided_by=None,
        state=top_up_rules.MACHINE.start,
        state_since=now,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "funds.record_top_up", cycle.ref, now, number=row.number, fen=amount.fen
    )
    return row


def confirm(by: Actor, cycle: Cycle, row: TopUp, now: datetime) -> None:
    """Confirm a top-up as a member of the other department, post it to the pool and publish it."""
    permit(by, "funds.confirm_top_up", cycle.place_id, cycle.path)
    require(cycle.state == "open", top_up_rules.NOT_RUNNING)
    top_up_rules.MACHINE.target(row.state, "confirm")
    row.decided_office = two_person_rule.confirming_office(by, cycle.path, row.office, row.recorded_by)
    row.decided_by = by.id
    audit_trail.apply_transition(
        row, top_up_rules.MACHINE, "confirm", by=by, at=now, cycle=cycle.id, fen=row.amount.fen
    )
    params = {"amount": row.amount, "document": row.document, "reason": row.reason}
    facts = {
        "offices": [row.office, row.decided_office],
        "reason": row.reason,
        "reference": row.document,
    }
    message = build_message(POSTED, year=cycle.year, **params)
    post(
        by,
        "top_up",
        cycle.subject,
        [("grant", "pool", row.amount)],
        message,
        now,
        facts=facts,
        voucher_id=row.id,
    )


def decline(by: Actor, cycle: Cycle, row: TopUp, now: datetime) -> None:
    """Reject a recorded top-up and notify the person who recorded it; either department may do so."""
    permit(by, "funds.confirm_top_up", cycle.place_id, cycle.path)
    top_up_rules.MACHINE.target(row.state, "decline")
    row.decided_by = by.id
    audit_trail.apply_transition(row, top_up_rules.MACHINE, "decline", by=by, at=now, cycle=cycle.id)
    message = build_message(notifications.TOP_UP_DECLINED, document=row.document)
    notifications.notify_rejected(
        by, row.recorded_by, message, cycle, page=f"top-ups/{row.number}", now=now, office=row.office
    )
