"""Commands to reverse wrongly recorded income. Postings are never edited: opposite ones are added."""

from __future__ import annotations

from datetime import datetime
from itertools import groupby

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people import second_person
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.execution.money.funds.actions import Move, post
from micro_projects.execution.money.funds.income_reversals import queries, rules
from micro_projects.execution.money.funds.income_reversals.models import IncomeReversal
from micro_projects.execution.money.funds.income_reversals.queries import IncomeEntry
from micro_projects.execution.money.funds.rules import REASON_NEEDED
from micro_projects.execution.on_screen.payments import advance_actions
from micro_projects.execution.on_screen.payments.recovery_queries import find_finding_code
from micro_projects.execution.papers import booking
from micro_projects.execution.project.refusals import HAS_INTEREST
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

STRUCK = {
    "contribute": N_("项目%(code)s登记到账的出资%(amount)s（第%(number)d号分录）记错了，已冲销。"),
    "reclaim": N_(
        "项目%(code)s登记收回的预付款%(amount)s（第%(number)d号分录）记错了，已冲销，承接单位仍要退回。"
    ),
    "return": N_("%(code)s年度交还财政的%(amount)s（第%(number)d号分录）来自一笔记错的登记，一并冲销。"),
    "unspent": N_("%(code)s年度的未使用结余%(amount)s（第%(number)d号分录）来自一笔记错的登记，一并冲销。"),
    "remit": N_("%(code)s年度登记退回财政的%(amount)s（第%(number)d号分录）记错了，已冲销，仍为未使用结余。"),
    "cut": N_("%(code)s年度的资金调减%(amount)s（第%(number)d号分录）记错了，已冲销。"),
    "gift": N_("%(code)s年度的捐赠%(amount)s（第%(number)d号分录）记错了，已冲销。"),
    "top_up": N_("%(code)s年度的追加拨款%(amount)s（第%(number)d号分录）记错了，已冲销。"),
}
RECOVERY_STRUCK = N_("项目%(code)s登记的追回款%(amount)s（第%(number)d号分录）记错了，已冲销。")
TO_CONFIRM = N_("财务认为%(code)s登记到账的%(amount)s有误，已提出冲销。请对照银行流水确认或退回。")
NOBODY = N_("%(code)s登记到账的%(amount)s已提请冲销，但目前没有符合条件的确认人，请管理员增设一名区专员。")
CONFIRMED = N_("%(code)s登记到账的%(amount)s已冲销。实际到账的款项，请按凭据重新登记。")
_ABOUT_RETURN = N_("%(code)s登记退回财政的%(amount)s，其冲销申请有新进展，请查看并办理。")
_ABOUT_CUT = N_("%(code)s登记的资金调减%(amount)s，其冲销申请有新进展，请查看并办理。")
DECLINED = N_("您提出的冲销被退回，%(code)s登记到账的%(amount)s仍然有效。")


def propose(by: Actor, cycle: Cycle, number: int, reason: str, now: datetime) -> None:
    """Propose reversing the income entry that starts at posting `number`; nothing is posted until confirmed."""
    permit(by, "funds.propose_strike", cycle.place_id, cycle.path)
    entry = queries.income_entry(cycle.id, number)
    require(entry.open is None, rules.OPEN_ALREADY, number=number)
    if refused := queries.obstacle(cycle, entry):
        raise refused
    require(reason.strip(), REASON_NEEDED)
    first = entry.first.posting
    repaid = (
        advance_actions.get_repaid_contract(first, entry.amount)
        if first.act == "reclaim" and not find_finding_code(first.id)
        else None
    )
    reversal = IncomeReversal(
        cycle_id=cycle.id,
        number=number,
        last_number=entry.parts[-1].posting.number,
        amount=entry.amount,
        contract_id=repaid.id if repaid else None,
        reason=reason.strip(),
        proposed_by=by.id,
        proposed_at=now,
        decided_by=None,
        decided_at=None,
        confirmed=None,
        decided_reason=None,
    )
    db.session.add(reversal)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "funds.propose_strike", cycle.ref, now, posting=number, fen=entry.amount.fen
    )
    if confirmers := queries.find_confirmers(reversal, entry.first.subject, now):
        _notify_about_reversal(confirmers, TO_CONFIRM, cycle, entry, now)
    else:
        admins = {holder.person_id for holder in people_queries.holders(cycle.path, now, ("admin",))}
        _notify_about_reversal({by.id, *admins}, NOBODY, cycle, entry, now)


def confirm(by: Actor, cycle: Cycle, number: int, now: datetime) -> None:
    """Confirm a reversal and write the opposite postings.

    A second person confirms. If the entry recorded a repaid advance, that advance is owed again.
    """
    permit(by, "funds.confirm_strike", cycle.place_id, cycle.path)
    entry = queries.income_entry(cycle.id, number)
    reversal = require_found(entry.open, rules.NOT_OPEN)
    require(not queries.is_recused(by.id, entry, now), HAS_INTEREST)
    require(queries.may_confirm(by, cycle, entry, now), rules.OTHER_PERSON)
    second_person.require_independent(by, [reversal.proposed_by], now, rules.OTHER_PERSON)
    if refused := queries.obstacle(cycle, entry):
        raise refused
    reversal.decided_by = by.id
    reversal.decided_at = now
    reversal.confirmed = True
    db.session.flush()
    _post_reversal(by, reversal, entry, now)
    if reversal.contract_id is not None:
        advance_actions.owe_again(reversal.contract_id, now, reversal.amount)
    booking.rebalance(by, entry.first.subject.id, now)
    _notify_about_reversal({reversal.proposed_by}, CONFIRMED, cycle, entry, now)


def _post_reversal(by: Actor, reversal: IncomeReversal, entry: IncomeEntry, now: datetime) -> None:
    """Write the opposite ledger postings that reverse the income entry `entry`, and publish them.

    They are written last to first, so money set aside as unspent is back in the cycle's funds before it is taken
    out.
    """
    names = people_queries.names([reversal.proposed_by, by.id])
    acts = [(act, list(parts)) for act, parts in groupby(entry.parts, lambda part: part.posting.act)]
    for act, parts in reversed(acts):
        subject = parts[0].subject
        numbers = [part.posting.number for part in parts]
        moves = [
            Move(queries.find_reversal_source(part), part.gives, part.posting.amount, part.posting.id)
            for part in parts
        ]
        amount = Money.sum(move.amount for move in moves)
        facts = {
            "confirmed_by": mark_person_name(names.get(by.id, "")),
            "proposed_by": mark_person_name(names.get(reversal.proposed_by, "")),
            "reason": mark_user_text(reversal.reason),
            "struck": numbers,
        }
        text = STRUCK[act]
        if finding := find_finding_code(parts[0].posting.id):
            text = RECOVERY_STRUCK
            facts["finding"] = finding
        message = build_message(text, code=subject.code, amount=amount, number=numbers[0])
        post(by, "strike", subject, moves, message, now, facts=facts)


def decline(by: Actor, cycle: Cycle, number: int, reason: str, now: datetime) -> None:
    """Reject a proposed reversal, or withdraw it as its proposer; the income entry remains valid."""
    permit(by, "funds.confirm_strike", cycle.place_id, cycle.path)
    entry = queries.income_entry(cycle.id, number)
    reversal = require_found(entry.open, rules.NOT_OPEN)
    require(queries.may_decline(by, cycle, entry, now), HAS_INTEREST)
    require(reason.strip(), REASON_NEEDED)
    reversal.decided_by = by.id
    reversal.decided_at = now
    reversal.confirmed = False
    reversal.decided_reason = reason.strip()
    db.session.flush()
    audit_trail.write_audit_entry(by, "funds.decline_strike", cycle.ref, now, posting=number)
    _notify_about_reversal({reversal.proposed_by} - {by.id}, DECLINED, cycle, entry, now)


def _notify_about_reversal(
    recipients: set[int], text: str, cycle: Cycle, entry: IncomeEntry, now: datetime
) -> None:
    page = f"/c/{cycle.code.rpartition('-')[0]}/{cycle.slug}/money/strikes/{entry.first.posting.number}"
    wording = {"remit": _ABOUT_RETURN, "cut": _ABOUT_CUT}.get(entry.first.posting.act, text)
    message = build_message(wording, code=entry.first.subject.code, amount=entry.amount)
    inbox.send_notification(recipients, message, page, now, at_once=text in (TO_CONFIRM, NOBODY))
