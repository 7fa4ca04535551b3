"""Commands for top-ups, gifts and budget cuts: one department records the change, and the other confirms it."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.execution.money.funds import notifications, real_days, rules, two_person_rule
from micro_projects.execution.money.funds.actions import Move, post, transfer_between_batches
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.freezes.rules import FROZEN
from micro_projects.execution.money.funds.top_ups import cut_queries, queries
from micro_projects.execution.money.funds.top_ups import rules as top_up_rules
from micro_projects.execution.money.funds.top_ups.models import TopUp
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

POSTED = N_("区财政为%(year)d年度资金追加拨款%(amount)s，依据%(document)s。理由：%(reason)s")
_GIFT = N_("%(year)d年度资金收到捐赠%(amount)s。")
_CUT = N_("%(year)d年度资金调减%(amount)s，依据%(document)s。")
_DECLINED = {
    "top_up": notifications.TOP_UP_DECLINED,
    "gift": N_("您登记的捐赠（%(document)s）被退回，未入账。请核对凭据，必要时重新登记。"),
    "cut": N_("您登记的资金调减（%(document)s）已被退回，年度资金未变。"),
}


def record(
    by: Actor,
    cycle: Cycle,
    amount: Money,
    document: str,
    reason: str,
    now: datetime,
    *,
    is_cut: bool = False,
    donor: str = "",
    day: date | None = None,
) -> TopUp:
    """Record and return a top-up, a cut or a `donor`'s gift. It is neither posted nor public until confirmed."""
    permit(by, "funds.record_top_up", cycle.place_id, cycle.path)
    donor = donor.strip()
    _require_possible(cycle, amount, is_cut=is_cut, donor=donor)
    require(amount > ZERO, rules.NOTHING_TO_MOVE)
    require(document.strip() and reason.strip(), rules.GROUNDS_NEEDED)
    known = top_up_rules.GIFT_KNOWN if donor else top_up_rules.KNOWN
    require(not queries.is_known(cycle.id, document.strip()), known, document=document.strip())
    row = TopUp(
        cycle_id=cycle.id,
        number=queries.next_number(cycle.id),
        amount=amount,
        is_cut=is_cut,
        donor=donor,
        happened_on=real_days.check_day(day, cycle.year, now),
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
        by,
        "funds.record_top_up",
        cycle.ref,
        now,
        number=row.number,
        fen=-amount.fen if is_cut else amount.fen,
    )
    return row


def confirm(by: Actor, cycle: Cycle, row: TopUp, now: datetime) -> None:
    """Confirm a top-up, gift or cut as a member of the other department, post it and publish it."""
    permit(by, "funds.confirm_top_up", cycle.place_id, cycle.path)
    top_up_rules.MACHINE.target(row.state, "confirm")
    _require_possible(cycle, row.amount, is_cut=row.is_cut, donor=row.donor)
    row.decided_office = two_person_rule.confirming_office(by, cycle.path, row.office, row.recorded_by, now)
    row.decided_by = by.id
    audit_trail.apply_transition(
        row, top_up_rules.MACHINE, "confirm", by=by, at=now, cycle=cycle.id, fen=row.amount.fen
    )
    entered_on = real_days.to_day(row.recorded_at)
    facts: dict[str, object] = {
        "entered_on": entered_on.isoformat(),
        "offices": [row.office, row.decided_office],
        "reason": row.reason if row.act == "top_up" else mark_user_text(row.reason),
        "reference": row.document,
    }
    params = {"year": cycle.year, "amount": row.amount}
    match row.act:
        case "cut":
            moves = _gather_cut(by, cycle, row.amount, now)
            message = build_message(_CUT, **params, document=row.document)
        case "gift":
            moves = [Move("donated", "pool", row.amount)]
            message = build_message(_GIFT, **params)
            facts["donor"] = mark_person_name(row.donor)
        case _:
            moves = [Move("grant", "pool", row.amount)]
            message = build_message(POSTED, **params, document=row.document, reason=row.reason)
    post(
        by,
        row.act,
        cycle.subject,
        moves,
        message,
        now,
        facts=facts,
        voucher_id=row.id,
        happened_at=real_days.to_happened_at(row.happened_on or entered_on, now),
    )


def _require_possible(cycle: Cycle, amount: Money, *, is_cut: bool, donor: str) -> None:
    """A top-up or gift needs an open batch, and a cut enough uncommitted money."""
    if not is_cut:
        require(cycle.state == "open", top_up_rules.GIFT_NOT_RUNNING if donor else top_up_rules.NOT_RUNNING)
        return
    if freezes := freeze_queries.list_in_force(cycle.id):
        raise Refused(FROZEN, document=freezes[0].document)
    limit = cut_queries.find_largest_cut(cycle)
    require(amount <= limit, top_up_rules.COMMITTED, limit=limit)


def _gather_cut(by: Actor, cycle: Cycle, amount: Money, now: datetime) -> list[Move]:
    """Transfer what a cut takes from other batches, and return its moves. It leaves in one sum, as at the bank."""
    taken = dict.fromkeys(rules.SHARED, ZERO)
    for batch, kind, free in cut_queries.list_free_money(cycle):
        part = min(free, amount - Money.sum(taken.values()))
        taken[kind] += part
        if part and batch.id != cycle.id:
            transfer_between_batches(by, batch, taker=cycle, kind=kind, amount=part, now=now)
    reserves = [Move(kind, "pool", part) for kind, part in taken.items() if kind != "pool"]
    return [*reserves, Move("pool", "grant", amount)]


def decline(by: Actor, cycle: Cycle, row: TopUp, now: datetime) -> None:
    """Reject a recorded top-up and notify the person who recorded it; either department may do so."""
    permit(by, "funds.confirm_top_up", cycle.place_id, cycle.path)
    top_up_rules.MACHINE.target(row.state, "decline")
    two_person_rule.require_may_send_back(by, row.recorded_by, now)
    row.decided_by = by.id
    audit_trail.apply_transition(row, top_up_rules.MACHINE, "decline", by=by, at=now, cycle=cycle.id)
    message = build_message(_DECLINED[row.act], document=row.document)
    notifications.notify_rejected(
        by, row.recorded_by, message, cycle, page=f"top-ups/{row.number}", now=now, office=row.office
    )
